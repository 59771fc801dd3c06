/*  one_redis.c - see one_redis.h. */
#include "one_redis.h"

#include <stdlib.h>
#include <string.h>

#include "chosen_writes.h"
#include "core/hash.h"
#include "core/key/backdating.h"
#include "core/key/key_expiry.h"
#include "core/key/paxos.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/checkers/membership.h"
#include "simulator/names.h"

constexpr uint64_t TIMELY_US = (BACKDATING_MS - 2 * REDIS_SKEW_MS - 2) * UINT64_C (1'000);
#define DEAD_ENDS_COUNT (1u << 16) /* A search that meets half as many gives no verdict. */
#define EFFECTS_MAX 3u             /* of one SET */
#define TWINS_COUNT (63u - REDIS_COMMANDS_COUNT) /* Each step of a search has a bit. */
constexpr int64_t ROUNDING_MS = 2;               /* The nodes and the gateways count whole ms. */
constexpr int64_t NEVER_MS = INT64_MAX / 2;

static const hooks_t s_hooks;

redis_history_t *one_redis_history (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

bool one_redis_is_native (const redis_request_t *request)
{
    return request->steps[0].verb == REDIS_ADD || request->steps[0].verb == REDIS_LOOK;
}

int64_t one_redis_value (unsigned number)
{
    return ((int64_t) number + 1) * REDIS_VALUES_APART;
}

int64_t one_redis_number (bytes_t text)
{
    int64_t number = 0;
    for (size_t i = 0; i < text.size && text.data[i] >= '0' && text.data[i] <= '9'; i++)
        number = number * 10 + text.data[i] - '0';
    return number;
}

static bool s_is (const redis_command_t *command, redis_verb_t verb)
{
    return command->request.count == 1 && command->request.steps[0].verb == verb;
}

static bool s_is_plain_set (const redis_command_t *command)
{
    return s_is (command, REDIS_SET) || s_is (command, REDIS_PSETEX);
}

static const redis_step_t *s_last_step (const redis_command_t *command)
{
    return &command->request.steps[command->request.count - 1];
}

static bool s_is_renewal (const redis_command_t *command)
{
    return s_is (command, REDIS_PEXPIRE);
}

bool one_redis_is_emptied (const redis_command_t *command)
{
    return s_is_renewal (command) && command->mints > 0 && command->reply.count > 0 &&
           command->reply.numbers[0] == 0;
}

/*  Returns true if the command writes without a decision. */
static bool s_is_plain_write (const redis_command_t *command)
{
    return command->outcome >= REDIS_UNSURE && (s_is_plain_set (command) || s_is_renewal (command));
}

/* ---- times ---- */

static bool s_is_write (const redis_command_t *command)
{
    return command->outcome >= REDIS_UNSURE;
}

static uint64_t s_end_us (const redis_command_t *command)
{
    return command->outcome == REDIS_UNSURE ? UINT64_MAX : command->ended_us;
}

static int64_t s_min_ms (uint64_t us)
{
    return (int64_t) (us / 1000) - ROUNDING_MS;
}

static int64_t s_max_ms (uint64_t us)
{
    return us == UINT64_MAX ? NEVER_MS : (int64_t) (us / 1000) + ROUNDING_MS;
}

/*  Returns true if both commands were answered on one connection, and so have that order. */
static bool s_share_order (const redis_command_t *one, const redis_command_t *other)
{
    return one->connection == other->connection && one->outcome != REDIS_UNSURE &&
           other->outcome != REDIS_UNSURE;
}

/*  Returns true if `write` is a write, and may come before or after the command. */
static bool s_races (const redis_command_t *write, const redis_command_t *command)
{
    return write != command && s_is_write (write) && !s_share_order (write, command) &&
           write->began_us <= s_end_us (command) && command->began_us <= s_end_us (write);
}

static bool s_overlaps_write (const redis_key_t *key, const redis_command_t *command)
{
    for (const redis_command_t *other = key->commands; other < key->commands + key->count; other++)
        if (s_races (other, command))
            return true;
    return false;
}

static bool s_is_late (const sim_t *sim, const redis_key_t *key, const redis_command_t *command)
{
    return s_is_plain_write (command) && s_overlaps_write (key, command) &&
           (s_end_us (command) - command->wrote_us > TIMELY_US ||
            one_redis_history (sim)->misled_us >= key->commands[0].began_us);
}

/*  Returns true if a racing write sets an expiry time that may pass before this undecided write is
 *  stored. For a SET, a third write must have found the key expired. */
static bool s_races_at_expiry (const redis_key_t *key, const redis_command_t *plain)
{
    if (!s_is_plain_write (plain) || plain->mints == 0 ||
        !(s_is_renewal (plain) || plain->met_expiry))
        return false;
    for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++)
        if (s_races (one, plain) && redis_model_sets_expiry (s_last_step (one)) &&
            s_min_ms (one->began_us) + s_last_step (one)->ttl_ms <= s_max_ms (s_end_us (plain)))
            return true;
    return false;
}

/*  The time up to which a key must behave as in one Redis, and the exemption that ends it. */
typedef struct {
    uint64_t until_us;
    exemption_t by;
} judged_t;

static void s_shorten (judged_t *self, uint64_t until_us, exemption_t by)
{
    if (until_us < self->until_us)
        *self = (judged_t){until_us, by};
}

static judged_t s_judged (const sim_t *sim, const redis_key_t *key)
{
    judged_t judged = {key->forfeit_us, key->forfeit_by};
    if ((key->uses & REDIS_EXPIRY) && one_redis_history (sim)->misled_first_us > 0)
        s_shorten (&judged, one_redis_history (sim)->misled_first_us, EXEMPT_REDIS_WRONG_CLOCK);
    /* A late write may lose only a part of a hash, or only its expiry time. */
    for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++)
        if (key->uses != REDIS_STRING && s_is_late (sim, key, one))
            s_shorten (&judged, one->began_us, EXEMPT_LATE_PARTIAL_WRITE);
        else if (s_races_at_expiry (key, one))
            s_shorten (&judged, one->began_us, EXEMPT_RACE_AT_EXPIRY);
    return judged;
}

/*  Returns true if the command ends too late to be judged. One that has failed has no end. */
static bool s_is_exempt (const sim_t *sim, judged_t judged, const redis_command_t *command)
{
    static const exemption_t causes[] = {EXEMPT_REDIS_LOST_MAJORITY, EXEMPT_REDIS_POWER_CUT,
                                         EXEMPT_MERGED_WRITE,        EXEMPT_REDIS_WRONG_CLOCK,
                                         EXEMPT_LATE_PARTIAL_WRITE,  EXEMPT_RACE_AT_EXPIRY};
    bool beyond = judged.until_us < UINT64_MAX && s_end_us (command) >= judged.until_us;
    for (size_t i = 0; i < sizeof causes / sizeof *causes; i++)
        if (exemptions_apply (sim, causes[i], beyond && judged.by == causes[i]))
            return true;
    return false;
}

/* ---- the search for an order ---- */

typedef struct {
    const redis_command_t *command;
    bool optional, late;
    uint64_t end_us;
    bool again;      /* It is a further effect of a plain write. */
    uint64_t behind; /* the steps that its pipeline puts before it, as bits */
} order_step_t;

typedef struct {
    order_step_t steps[REDIS_COMMANDS_COUNT + TWINS_COUNT];
    size_t count;
    uint64_t *dead_ends; /* a set of hashes */
    size_t dead_ends_count;
} search_t;

/*  Returns true if the search was here before. */
static bool s_revisits (search_t *self, uint64_t left, const redis_state_t *state)
{
    uint64_t words[] = {left, hash_bytes (bytes_view (state, sizeof *state))};
    uint64_t hash = hash_bytes (bytes_view (words, sizeof words)) | 1;
    size_t at = hash / 2 % DEAD_ENDS_COUNT;
    while (self->dead_ends[at] != 0 && self->dead_ends[at] != hash)
        at = (at + 1) % DEAD_ENDS_COUNT;
    bool known = self->dead_ends[at] == hash;
    self->dead_ends[at] = hash;
    self->dead_ends_count += !known;
    return known;
}

static bool s_has_two_homes (const redis_command_t *command)
{
    return __builtin_popcountll (command->homes) > 1;
}

static bool s_search (search_t *self, uint64_t left, const redis_state_t *state);

/*  Returns true if the step can take effect now, and the steps in the set `rest` after it. */
static bool s_try (search_t *self, const order_step_t *step, uint64_t rest,
                   const redis_state_t *before)
{
    const redis_command_t *command = step->command;
    redis_range_t when = {s_min_ms (command->began_us), s_max_ms (step->end_us)};
    redis_state_t state = *before;
    if (before->expiry.max != 0 && before->expiry.max < when.min)
        return false;
    /* A second home may have missed the delete of the first try's value. And the reply 0 of a
     * renewal says nothing of an earlier try. */
    if (step->again && before->type != 0 &&
        (s_has_two_homes (command) || one_redis_is_emptied (command))) {
        state.expiry = redis_model_expiry (s_last_step (command), when);
        if (s_search (self, rest, &state))
            return true;
        state = *before;
    }
    if (!redis_model_run (&state, &command->request, when, &command->reply))
        return false;
    if (s_search (self, rest, &state))
        return true;
    for (int64_t kept = step->late ? before->items[0].count : 0; kept > 0; kept--) {
        state.items[0].count = kept;
        if (s_search (self, rest, &state))
            return true;
    }
    return false;
}

/*  Returns true if the steps in the set `left` have an order that begins with this state. */
static bool s_search (search_t *self, uint64_t left, const redis_state_t *state)
{
    uint64_t first_end_us = UINT64_MAX;
    for (size_t i = 0; i < self->count; i++)
        if ((left >> i & 1) && self->steps[i].end_us < first_end_us)
            first_end_us = self->steps[i].end_us;
    if (first_end_us == UINT64_MAX || self->dead_ends_count > DEAD_ENDS_COUNT / 2)
        return true;
    if (s_revisits (self, left, state))
        return false;
    for (size_t i = 0; i < self->count; i++) {
        const order_step_t *step = &self->steps[i];
        uint64_t rest = left & ~(UINT64_C (1) << i);
        if (rest == left || step->command->began_us > first_end_us || (step->behind & left))
            continue;
        if (s_try (self, step, rest, state) ||
            (step->optional && step->end_us == first_end_us && s_search (self, rest, state)))
            return true;
    }
    return state->expiry.max != 0 && state->expiry.min <= s_max_ms (first_end_us) &&
           s_search (self, left, &(redis_state_t){0});
}

/*  Returns until when a SET may take effect a second time. That is its reply, unless a write beside
 *  it may have removed its first version. A later write then ends the time, an increment only with
 *  its own reply. */
static uint64_t s_twin_end_us (const redis_key_t *key, const redis_command_t *set)
{
    uint64_t end_us = UINT64_MAX;
    if (!s_is_plain_set (set) || !s_overlaps_write (key, set))
        return s_end_us (set);
    for (const redis_command_t *by = key->commands; by < key->commands + key->count; by++) {
        uint64_t by_us = s_is (by, REDIS_INCR) ? by->ended_us : by->began_us - 1;
        if (by->outcome == REDIS_WRITTEN && by->began_us > s_end_us (set) && by_us < end_us)
            end_us = by_us;
    }
    return end_us;
}

/*  Returns how often the command may take effect. A renewal that answers 0 may have had an earlier
 *  try that found the key. */
static unsigned s_effects (const redis_key_t *key, const redis_command_t *command)
{
    if (!s_is_plain_write (command))
        return 1;
    if (!s_is_renewal (command))
        return MIN_OF (command->mints, EFFECTS_MAX);
    if (one_redis_is_emptied (command))
        return 2;
    return command->mints > 1 && s_overlaps_write (key, command) ? 2 : 1;
}

/*  Returns true if this read at rest may miss a write in doubt, which is still an open proposal.
 *  Only an expiry time, or a late SET to which the write may be added, can put such a write before
 *  the read. Otherwise it fits behind. */
static bool s_misses_proposal (const sim_t *sim, const redis_key_t *key,
                               const redis_command_t *read)
{
    if (!read->left_proposal)
        return false;
    bool precedes = key->uses & REDIS_EXPIRY;
    for (size_t i = 0; i < key->count; i++)
        precedes |= s_is_late (sim, key, &key->commands[i]);
    return precedes;
}

/*  A read at rest comes long after each write, also after one that has failed. */
static bool s_is_in_order (const sim_t *sim, const redis_key_t *key, const redis_command_t *read)
{
    return (read->at_rest && !s_misses_proposal (sim, key, read)) || !s_overlaps_write (key, read);
}

/*  Returns true if the commands up to `until_us` have an order. With `read`, that is the only read
 *  among them, and it needs to show only the writes that have ended before it began. */
static bool s_has_order (const sim_t *sim, const redis_key_t *key, uint64_t until_us,
                         const redis_command_t *read)
{
    search_t search = {.dead_ends = memory_new (DEAD_ENDS_COUNT, sizeof *search.dead_ends)};
    size_t twins = 0;
    for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++) {
        bool late = s_is_late (sim, key, one), ends = s_end_us (one) < until_us;
        if (read != NULL && one != read)
            ends = s_end_us (one) < read->began_us || (one < read && s_share_order (one, read));
        bool counts =
            one->outcome == REDIS_READ && ends && read == NULL && s_is_in_order (sim, key, one);
        if (one != read && !counts && !(s_is_write (one) && one->began_us < until_us))
            continue;
        order_step_t step = {one, late, late, ends ? s_end_us (one) : UINT64_MAX, false, 0};
        for (size_t i = 0; i < search.count; i++)
            if (!search.steps[i].optional && s_share_order (search.steps[i].command, one))
                step.behind |= UINT64_C (1) << i;
        search.steps[search.count++] = step;
        for (unsigned i = 1; i < s_effects (key, one) && twins++ < TWINS_COUNT; i++)
            search.steps[search.count++] = (order_step_t){
                one, true, late, ends ? s_twin_end_us (key, one) : UINT64_MAX, true, 0};
    }
    bool found = s_search (&search, (UINT64_C (1) << search.count) - 1, &(redis_state_t){0});
    free (search.dead_ends);
    exemptions_apply (sim, EXEMPT_NO_VERDICT,
                      found && search.dead_ends_count > DEAD_ENDS_COUNT / 2);
    return found;
}

/* ---- the tally ---- */

/*  Returns true if the run can lose no write that a single node has acknowledged. */
static bool s_keeps_merges (const sim_t *sim)
{
    const scenario_t *plan = &sim->plan;
    return one_redis_history (sim)->all_types && !scenario_loses (plan) &&
           !scenario_reconfigures (plan) && plan->settings.durability == DURABILITY_BATCH;
}

static void s_check_tally (sim_t *sim, const redis_key_t *key, const redis_command_t *read)
{
    int64_t shown = read->reply.numbers[0] == REDIS_NIL ? 0 : read->reply.numbers[0];
    uint64_t rest = (uint64_t) (shown - (s_is_write (read) ? read->request.steps[0].argument : 0));
    for (unsigned i = 0; i < key->count; i++, rest >>= 2) {
        const redis_command_t *one = &key->commands[i];
        bool must = one->outcome == REDIS_WRITTEN &&
                    (one->ended_us < read->began_us || (one < read && s_share_order (one, read)));
        must |= one->acknowledged && read->at_rest && s_keeps_merges (sim);
        if ((rest & 3) > s_is_write (one) || (rest & 3) < must)
            sim_fail (sim, "tally", "increment %u counts %u times in the read of command %td", i,
                      (unsigned) (rest & 3), read - key->commands);
    }
}

static uint64_t s_starts (const sim_t *sim)
{
    uint64_t starts = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        starts += sim->nodes[i].life;
    return starts;
}

/*  Decodes the node's state of the key. Returns false if the node is no running member, or has no
 *  state. Otherwise the caller clears `state`. */
static bool s_load (const sim_t *sim, const node_t *node, unsigned key, object_t *state)
{
    char name[32];
    mint_t about = {.key = names_redis (key, name, sizeof name)};
    return node->up && membership_has (node) &&
           object_decode (inventory_state (sim, node, &about), state) == 0;
}

/*  Only the tally has plain increments. A process whose clock jumps seems to have started later. */
static void s_check_shares (sim_t *sim, unsigned key)
{
    if (one_redis_history (sim)->misled_us > 0)
        return;
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        object_t state;
        size_t shares = 0;
        if (!s_load (sim, node, key, &state))
            continue;
        for (size_t i = 0; i < state.siblings.count; i++)
            shares += sibling_is (&state.siblings.items[i], KINDS_COUNTED);
        if (shares > 1 + s_starts (sim) - one_redis_history (sim)->starts)
            sim_fail (sim, "tally", "node%zu has %zu shares of redis-%u", node->index + 1, shares,
                      key);
        object_clear (&state);
    }
}

/*  The search for an order meets a plain write many times, so this counts its exemptions. */
static void s_count_freedoms (const sim_t *sim, const redis_key_t *key,
                              const redis_command_t *write)
{
    bool twice = s_effects (key, write) > 1;
    if (s_is_renewal (write)) {
        if (!exemptions_apply (sim, EXEMPT_EMPTIED_RENEWAL, one_redis_is_emptied (write)))
            exemptions_apply (sim, EXEMPT_TWIN_RENEWAL, twice);
        return;
    }
    exemptions_apply (sim, EXEMPT_LATE_SET, s_is_late (sim, key, write));
    exemptions_apply (sim, EXEMPT_TWIN_SET, twice);
    exemptions_apply (sim, EXEMPT_TWIN_SET_EXPIRY, twice && s_has_two_homes (write));
}

static void s_check_key (sim_t *sim, unsigned number)
{
    const redis_key_t *key = &one_redis_history (sim)->keys[number];
    judged_t judged = s_judged (sim, key);
    for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++) {
        if (one->outcome == REDIS_VOID || s_is_exempt (sim, judged, one))
            continue;
        sim->score.commands++;
        if (number != REDIS_TALLY && s_is_plain_write (one))
            s_count_freedoms (sim, key, one);
        if (number != REDIS_TALLY && one->at_rest)
            exemptions_apply (sim, EXEMPT_OPEN_PROPOSAL, !s_is_in_order (sim, key, one));
        if (number == REDIS_TALLY && !one->merged && !s_is (one, REDIS_ADD))
            s_check_tally (sim, key, one);
        else if (number != REDIS_TALLY && one->outcome == REDIS_READ &&
                 !s_has_order (sim, key, one->ended_us + 1, one))
            sim_fail (sim, "redis-read", "command %td of redis-%u shows no recent write",
                      one - key->commands, number);
    }
    if (number == REDIS_TALLY)
        return;
    if (!s_has_order (sim, key, judged.until_us, NULL))
        sim_fail (sim, "one-redis", "no order of the commands of redis-%u gives their replies",
                  number);
    if (key->uses == REDIS_STRING && key->forfeit_us == UINT64_MAX)
        s_check_shares (sim, number);
}

bool one_redis_has_proposal (const sim_t *sim, unsigned key)
{
    bool open = false;
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        object_t state, base;
        if (!s_load (sim, node, key, &state))
            continue;
        paxos_base (&state, &base);
        open |= !bytes_equal (base.revisions, state.revisions);
        object_clear (&base);
        object_clear (&state);
    }
    return open;
}

void one_redis_check (sim_t *sim)
{
    for (unsigned number = 0; number < one_redis_history (sim)->used && !sim->failed; number++)
        s_check_key (sim, number);
}

/* ---- faults ---- */

static bool s_has_lost_majority (const sim_t *sim, const redis_key_t *key)
{
    unsigned lost = 0, n = sim->plan.first_n > 0 ? sim->plan.min_n : sim->plan.settings.n;
    unsigned vacated = key->count > 0 ? chosen_writes_vacated (sim, key->commands[0].began_us) : 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        lost |= (unsigned) (sim->nodes[i].lost || (vacated >> i & 1)) << sim->nodes[i].first;
    return (unsigned) __builtin_popcount (lost) > n / 2;
}

void one_redis_open_key (sim_t *sim, unsigned uses)
{
    if (one_redis_history (sim)->used == 0)
        one_redis_history (sim)->starts = s_starts (sim);
    if (one_redis_history (sim)->used == REDIS_KEYS_COUNT)
        return;
    redis_key_t *key = &one_redis_history (sim)->keys[one_redis_history (sim)->used++];
    key->uses = uses;
    key->forfeit_us = s_has_lost_majority (sim, key) ? 0 : UINT64_MAX;
    key->forfeit_by = EXEMPT_REDIS_LOST_MAJORITY;
}

static void s_forfeit (redis_key_t *key, uint64_t since_us, exemption_t by)
{
    if (since_us < key->forfeit_us) {
        key->forfeit_us = since_us;
        key->forfeit_by = by;
    }
}

void one_redis_forfeit (redis_key_t *key, uint64_t since_us)
{
    s_forfeit (key, since_us, EXEMPT_MERGED_WRITE);
}

static void s_disk_lost (sim_t *sim, const disk_loss_t *loss)
{
    bool only_unflushed = loss->how == LOSS_UNCLEAN;
    for (unsigned key = 0; key < one_redis_history (sim)->used; key++)
        if (only_unflushed || s_has_lost_majority (sim, &one_redis_history (sim)->keys[key]))
            s_forfeit (&one_redis_history (sim)->keys[key], sim->now_us,
                       only_unflushed ? EXEMPT_REDIS_POWER_CUT : EXEMPT_REDIS_LOST_MAJORITY);
}

/*  Notes a mint in the commands that it may be for, unless its lookup has found another try. */
static void s_note_mint (sim_t *sim, const node_t *node, const mint_t *mint)
{
    uint32_t number = names_redis_number (mint->key);
    changes_t changes;
    if (!mint->several || mint->known || number >= REDIS_KEYS_COUNT ||
        codec_decode (&changes_schema, mint->value, &changes, NULL) != 0)
        return;
    redis_key_t *key = &one_redis_history (sim)->keys[number];
    for (unsigned i = 0; i < key->count; i++) {
        redis_command_t *one = &key->commands[i];
        bool its = s_is_renewal (one) && one->outcome == REDIS_UNSURE && changes.edits.count == 0;
        for (size_t k = 0; k < changes.edits.count; k++)
            its |= one_redis_number (changes.edits.items[k].value) == one_redis_value (i);
        one->mints += its;
        one->homes |= (uint64_t) its << node->index % 64;
    }
    codec_clear (&changes_schema, &changes);
}

/*  Notes in the open writes of a key that a decided one finds a part of it expired. */
static void s_note_dry_mint (sim_t *sim, const mint_t *mint)
{
    uint32_t number = names_redis_number (mint->key);
    object_t base;
    if (number >= REDIS_KEYS_COUNT || object_decode (mint->found, &base) != 0)
        return;
    redis_key_t *key = &one_redis_history (sim)->keys[number];
    bool expired = MIN_OF (key_expiry_first (&base), key_expiry_time (&base)) <= mint->looked_ms;
    for (redis_command_t *one = key->commands; one < key->commands + key->count; one++)
        one->met_expiry |= expired && one->outcome == REDIS_UNSURE;
    object_clear (&base);
}

/*  Notes wrong clocks and mints. The value of a SET tells the number of its command. */
static void s_before_step (sim_t *sim, const node_t *node, role_id_t, const event_t *event)
{
    const message_t *message = event->message;
    if (node->clock_ms > REDIS_SKEW_MS || node->clock_ms < -REDIS_SKEW_MS)
        one_redis_history (sim)->misled_us = sim->now_us;
    if (one_redis_history (sim)->misled_first_us == 0)
        one_redis_history (sim)->misled_first_us = one_redis_history (sim)->misled_us;
    if (message != NULL && message->type == MESSAGE_mint)
        s_note_mint (sim, node, &message->mint);
    if (message != NULL && message->type == MESSAGE_dry_mint)
        s_note_dry_mint (sim, &message->dry_mint.mint);
}

static const hooks_t s_hooks = {.before_step = s_before_step, .disk_lost = s_disk_lost};

void one_redis_begin (sim_t *sim, bool all_types)
{
    redis_history_t *self = hooks_add (sim, &s_hooks, sizeof *self);
    self->all_types = all_types;
}
