/*  one_redis.c - see one_redis.h. */
#include "one_redis.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/key/object.h"
#include "core/key/backdating.h"
#include "inventory.h"
#include "membership.h"
#include "messages/memory.h"
#include "simulator/names.h"

#define TIMELY_US ((BACKDATING_MS - 2 * REDIS_SKEW_MS - 2) * UINT64_C (1000))
#define DEAD_ENDS_COUNT (1u << 16) /* A search that meets half as many gives no verdict. */
#define EFFECTS_MAX 3u             /* of one SET */
#define TWINS_COUNT (63u - REDIS_COMMANDS_COUNT) /* Each step of a search has a bit. */
#define ABSENT INT64_MIN

const char *one_redis_verb (redis_verb_t verb)
{
#define VERB(name) #name,
    static const char *const names[] = {REDIS_VERBS (VERB)};
#undef VERB
    return names[verb];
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

static int64_t s_shown (redis_string_t string)
{
    return string.has_value || string.has_count ? string.value + string.count : ABSENT;
}

bool one_redis_writes (redis_verb_t verb, redis_string_t seen)
{
    if (verb == REDIS_DEL || verb == REDIS_GETDEL || verb == REDIS_SETXX || verb == REDIS_SETNX)
        return (s_shown (seen) == ABSENT) == (verb == REDIS_SETNX);
    return verb != REDIS_GET && verb != REDIS_LOOK;
}

/*  Returns true if one Redis with this key gives the command's reply. */
static bool s_fits (const redis_command_t *command, int64_t shown)
{
    int64_t seen = s_shown (command->seen);
    switch ((int) command->verb) {
    case REDIS_SET: return true;
    case REDIS_DEL:
    case REDIS_SETNX:
    case REDIS_SETXX: return (seen == ABSENT) == (shown == ABSENT);
    default: return seen == shown;
    }
}

static redis_string_t s_apply (const redis_command_t *command, redis_string_t string)
{
    if (command->outcome == REDIS_READ)
        return string;
    if (command->verb == REDIS_DEL || command->verb == REDIS_GETDEL)
        return (redis_string_t){0};
    if (command->verb != REDIS_INCR)
        return (redis_string_t){.has_value = true, .value = command->argument};
    string.has_count = true;
    string.count += command->argument;
    return string;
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

static bool s_overlaps_write (const redis_key_t *key, const redis_command_t *command)
{
    for (const redis_command_t *other = key->commands; other < key->commands + key->count; other++)
        if (other != command && s_is_write (other) && other->began_us <= s_end_us (command) &&
            command->began_us <= s_end_us (other))
            return true;
    return false;
}

static bool s_is_late (const sim_t *sim, const redis_key_t *key, const redis_command_t *command)
{
    return command->verb == REDIS_SET && s_overlaps_write (key, command) &&
           (s_end_us (command) - command->wrote_us > TIMELY_US ||
            sim->redis->misled_us >= key->commands[0].began_us);
}

/* ---- the search for an order ---- */

typedef struct {
    const redis_command_t *command;
    bool optional, late;
    uint64_t end_us;
} order_step_t;

typedef struct {
    order_step_t steps[REDIS_COMMANDS_COUNT + TWINS_COUNT];
    size_t count;
    uint64_t *dead_ends; /* a set of hashes */
    size_t dead_ends_count;
} search_t;

/*  Returns true if the search was here before. */
static bool s_revisits (search_t *self, uint64_t left, redis_string_t string)
{
    int64_t words[] = {(int64_t) left, s_shown (string), string.has_value};
    uint64_t hash = hash_bytes (bytes_view (words, sizeof words)) | 1;
    size_t at = hash / 2 % DEAD_ENDS_COUNT;
    while (self->dead_ends[at] != 0 && self->dead_ends[at] != hash)
        at = (at + 1) % DEAD_ENDS_COUNT;
    bool known = self->dead_ends[at] == hash;
    self->dead_ends[at] = hash;
    self->dead_ends_count += !known;
    return known;
}

/*  Returns true if the steps in the set `left` have an order that begins with this string. */
static bool s_search (search_t *self, uint64_t left, redis_string_t string)
{
    uint64_t first_end_us = UINT64_MAX;
    for (size_t i = 0; i < self->count; i++)
        if ((left >> i & 1) && self->steps[i].end_us < first_end_us)
            first_end_us = self->steps[i].end_us;
    if (first_end_us == UINT64_MAX || self->dead_ends_count > DEAD_ENDS_COUNT / 2)
        return true;
    if (s_revisits (self, left, string))
        return false;
    for (size_t i = 0; i < self->count; i++) {
        const order_step_t *step = &self->steps[i];
        const redis_command_t *command = step->command;
        uint64_t rest = left & ~(UINT64_C (1) << i);
        if (rest == left || command->began_us > first_end_us)
            continue;
        if ((s_fits (command, s_shown (string)) &&
             s_search (self, rest, s_apply (command, string))) ||
            (step->optional && step->end_us == first_end_us && s_search (self, rest, string)))
            return true;
        for (int64_t kept = step->late ? string.count : 0; kept > 0; kept--)
            if (s_search (self, rest, (redis_string_t){true, true, command->argument, kept}))
                return true;
    }
    return false;
}

/*  Returns until when a SET may take effect a second time. That is its reply, unless a write beside
 *  it may have removed its first version. A later write then ends the time, an increment only with
 *  its own reply. */
static uint64_t s_twin_end_us (const redis_key_t *key, const redis_command_t *set)
{
    uint64_t end_us = UINT64_MAX;
    if (!s_overlaps_write (key, set))
        return s_end_us (set);
    for (const redis_command_t *by = key->commands; by < key->commands + key->count; by++) {
        uint64_t by_us = by->verb == REDIS_INCR ? by->ended_us : by->began_us - 1;
        if (by->outcome == REDIS_WRITTEN && by->began_us > s_end_us (set) && by_us < end_us)
            end_us = by_us;
    }
    return end_us;
}

static bool s_has_order (const sim_t *sim, const redis_key_t *key)
{
    search_t search = {.dead_ends = memory_new (DEAD_ENDS_COUNT, sizeof *search.dead_ends)};
    size_t twins = 0;
    for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++) {
        bool late = s_is_late (sim, key, one);
        if (one->outcome == REDIS_READ ? one->verb == REDIS_LOOK || !s_overlaps_write (key, one)
                                       : s_is_write (one))
            search.steps[search.count++] = (order_step_t){one, late, late, s_end_us (one)};
        for (unsigned mint = 1; s_is_write (one) && one->verb == REDIS_SET && mint < one->mints &&
                                mint < EFFECTS_MAX && twins++ < TWINS_COUNT;
             mint++)
            search.steps[search.count++] =
                (order_step_t){one, true, late, s_twin_end_us (key, one)};
    }
    bool found = s_search (&search, (UINT64_C (1) << search.count) - 1, (redis_string_t){0});
    free (search.dead_ends);
    return found;
}

/* ---- other reads ---- */

/*  Returns true if a write began after `since_us`, and was answered before the read. */
static bool s_is_replaced (const sim_t *sim, const redis_key_t *key, uint64_t since_us,
                           const redis_command_t *read)
{
    for (const redis_command_t *by = key->commands; by < key->commands + key->count; by++)
        if (by->outcome == REDIS_WRITTEN && by->began_us > since_us &&
            by->ended_us < read->began_us && !s_is_late (sim, key, by))
            return true;
    return false;
}

static bool s_is_fresh (const sim_t *sim, const redis_key_t *key, const redis_command_t *read)
{
    bool fresh = s_fits (read, ABSENT) && !s_is_replaced (sim, key, 0, read);
    for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++) {
        if (!s_is_write (one) || one->began_us > read->ended_us)
            continue;
        fresh |= s_fits (read, s_shown (s_apply (one, one->seen))) &&
                 !s_is_replaced (sim, key, s_end_us (one), read);
        fresh |= s_is_late (sim, key, one) && read->seen.value == one->argument;
    }
    return fresh;
}

/* ---- the tally ---- */

static void s_check_tally (sim_t *sim, const redis_key_t *key, const redis_command_t *read)
{
    uint64_t rest = (uint64_t) (read->seen.value + read->seen.count);
    for (unsigned i = 0; i < key->count; i++, rest >>= 2) {
        const redis_command_t *one = &key->commands[i];
        bool must = one->outcome == REDIS_WRITTEN && one->ended_us < read->began_us;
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

/*  Only the tally has plain increments. A process whose clock jumps seems to have started later. */
static void s_check_shares (sim_t *sim, unsigned key)
{
    char name[32];
    mint_t about = {.key = names_redis (key, name, sizeof name)};
    if (sim->redis->misled_us > 0)
        return;
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        object_t state;
        size_t shares = 0;
        if (!node->up || !membership_has (node) ||
            object_decode (inventory_state (sim, node, &about), &state) != 0)
            continue;
        for (size_t i = 0; i < state.siblings.count; i++)
            shares += sibling_is (&state.siblings.items[i], KINDS_COUNTED);
        if (shares > 1 + s_starts (sim) - sim->redis->starts)
            sim_fail (sim, "tally", "node%zu has %zu shares of %s", node->index + 1, shares, name);
        object_clear (&state);
    }
}

void one_redis_check (sim_t *sim)
{
    for (unsigned number = 0; number < sim->redis->used && !sim->failed; number++) {
        const redis_key_t *key = &sim->redis->keys[number];
        if (key->forfeit)
            continue;
        for (const redis_command_t *one = key->commands; one < key->commands + key->count; one++) {
            bool has_read =
                one->outcome == REDIS_READ || (s_is_write (one) && one->verb > REDIS_ADD);
            has_read &= !one->merged;
            sim->score.commands += one->outcome != REDIS_VOID;
            if (number == REDIS_TALLY && has_read)
                s_check_tally (sim, key, one);
            else if (one->outcome == REDIS_READ && !s_is_fresh (sim, key, one))
                sim_fail (sim, "redis-read", "command %td of redis-%u shows no recent write",
                          one - key->commands, number);
        }
        if (number == REDIS_TALLY)
            continue;
        if (!s_has_order (sim, key))
            sim_fail (sim, "one-redis", "no order of the commands of redis-%u gives their replies",
                      number);
        s_check_shares (sim, number);
    }
}

/* ---- faults ---- */

static bool s_has_lost_majority (const sim_t *sim)
{
    unsigned lost = 0, n = sim->plan.first_n > 0 ? sim->plan.min_n : sim->plan.settings.n;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        lost |= (unsigned) sim->nodes[i].lost << sim->nodes[i].first;
    return (unsigned) __builtin_popcount (lost) > n / 2;
}

void one_redis_open_key (sim_t *sim)
{
    if (sim->redis->used == 0)
        sim->redis->starts = s_starts (sim);
    if (sim->redis->used < REDIS_KEYS_COUNT)
        sim->redis->keys[sim->redis->used++].forfeit = s_has_lost_majority (sim);
}

void one_redis_lose (sim_t *sim, bool only_unflushed)
{
    for (unsigned key = 0; sim->redis != NULL && key < sim->redis->used; key++)
        sim->redis->keys[key].forfeit |= only_unflushed || s_has_lost_majority (sim);
}

void one_redis_watch (sim_t *sim, const node_t *node, const message_t *message)
{
    if (sim->redis == NULL)
        return;
    if (node->clock_ms > REDIS_SKEW_MS || node->clock_ms < -REDIS_SKEW_MS)
        sim->redis->misled_us = sim->now_us;
    if (message == NULL || message->type != MESSAGE_mint || !message->mint.several)
        return;
    uint32_t key = names_redis_number (message->mint.key);
    changes_t changes;
    if (key >= REDIS_KEYS_COUNT ||
        codec_decode (&changes_schema, message->mint.value, &changes, NULL) != 0)
        return;
    redis_key_t *its = &sim->redis->keys[key];
    for (size_t i = 0; i < changes.edits.count; i++) {
        int64_t value = one_redis_number (changes.edits.items[i].value);
        for (unsigned number = 0; number < its->count; number++)
            its->commands[number].mints += value == one_redis_value (number);
    }
    codec_clear (&changes_schema, &changes);
}
