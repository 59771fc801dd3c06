/*  shop_mints.c - see shop_mints.h. */
#include "shop_mints.h"

#include "actors/coordinator/lookup.h"
#include "blind_writes.h"
#include "core/hash.h"
#include "core/key/changes.h"
#include "core/key/counter_share.h"
#include "one_server.h"
#include "shop_replies.h"
#include "simulator/checkers/excuses.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/inventory.h"
#include "simulator/clocks.h"

/*  A home's record before a mint. */
typedef struct {
    uint64_t hash;
    size_t unseen;                /* versions that only the home's own context can remove */
    bool complete;                /* no owner has more */
    size_t expired[NAMES_FIELDS]; /* versions by field, if the key has expired here and overall */
} shop_home_t;

typedef struct {
    bool resets;        /* The clients only race for counts that do not end. */
    const mint_t *mint; /* the mint that the present step carries out, or NULL */
    shop_home_t home;   /* the home's record before that mint */
} shop_mints_t;

static const hooks_t s_hooks;

static shop_mints_t *s_self (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

static bool s_has_expired (bytes_t state, uint64_t time_ms)
{
    object_t object;
    object_decode_or_empty (state, &object);
    const sibling_t *expiry = key_expiry_find (&object);
    bool expired = expiry != NULL && key_expiry_read (expiry) <= time_ms;
    object_clear (&object);
    return expired;
}

/*  Returns the number of shares, and of values without a `ttl`, in one field. */
static size_t s_versions (bytes_t state, uint8_t field)
{
    object_t object;
    size_t count = 0;
    object_decode_or_empty (state, &object);
    for (size_t i = 0; i < object.siblings.count; i++) {
        const sibling_t *one = &object.siblings.items[i];
        count += !(one->flags & (SIBLING_DELETED | SIBLING_DAMAGED)) &&
                 (one->ends == 0 || one->ends == SIBLING_SPARES) &&
                 bytes_equal (one->field, names_field (field));
    }
    object_clear (&object);
    return count;
}

/*  Counts the versions that a mint without a context can remove only by the home's own context.
 *  These are the versions of other writes that do not expire before `from_ms`. */
static size_t s_unseen (const sim_t *sim, const node_t *node, const mint_t *mint, uint64_t from_ms)
{
    object_t object;
    key_expiries_t expiries;
    size_t count = 0;
    if (mint->lease_ms == 0 || mint->context.vv.count + mint->context.scopes.count > 0)
        return 0;
    bytes_t all = inventory_merge (sim, names_key_number (sim, mint->key), 1u << node->index);
    bytes_t more = object_merge_states (all, mint->found); /* What that removes, others have. */
    object_decode_or_empty (more.size > 0 ? more : all, &object);
    key_expiry_collect (&object, &expiries);
    for (size_t i = 0; i < object.siblings.count; i++) {
        const sibling_t *one = &object.siblings.items[i];
        count += !(one->flags & (SIBLING_DELETED | SIBLING_DAMAGED | SIBLING_LATEST)) &&
                 !bytes_equal (one->put_id, mint->put_id) &&
                 key_expiry_visible_until (&expiries, one) >= from_ms;
    }
    object_clear (&object);
    bytes_clear (&more);
    bytes_clear (&all);
    return count;
}

/*  Returns true if the mint's lookup has ended without r owners. That is not known once its
 *  coordinator has stopped waiting for it. */
static bool s_may_lack_read_quorum (const sim_t *sim, const mint_t *mint)
{
    size_t place = mint->request & ((1u << LIMIT_PLACE_BITS) - 1);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const coordinator_t *its = sim->nodes[i].actors[ROLE_COORDINATOR].core;
        const operation_t *operation = its && place < its->capacity ? its->table[place] : NULL;
        if (operation != NULL && operation->id == mint->request &&
            bytes_equal (operation->key, mint->key))
            return operation->write.lookup.done_ms > 0 && !lookup_is_quorum (operation);
    }
    return true;
}

static shop_home_t s_look_at_home (const sim_t *sim, const node_t *node, const mint_t *mint)
{
    bytes_t state = inventory_state (sim, node, mint);
    shop_home_t home = {.hash = hash_bytes (state), .complete = !mint->hint};
    home.unseen = s_unseen (sim, node, mint, clocks_reached_ms (sim) + 1);
    for (size_t i = 0; i < sim->plan.nodes_count && home.complete; i++) {
        if (i == node->index)
            continue;
        bytes_t more = object_merge_states (state, inventory_state (sim, &sim->nodes[i], mint));
        home.complete = more.size == 0;
        bytes_clear (&more);
    }
    uint64_t time_ms = clocks_used_ms (sim, node, ROLE_REPLICA);
    if (mint->looked_ms > 0 || !s_has_expired (inventory_state (sim, node, mint), time_ms))
        return home;
    bytes_t all = inventory_merge (sim, names_key_number (sim, mint->key), INVENTORY_ALL);
    for (uint8_t field = 0; field < NAMES_FIELDS && s_has_expired (all, time_ms); field++)
        home.expired[field] = s_versions (all, field);
    bytes_clear (&all);
    return home;
}

/*  Whether the mint, which has no put_id, may be of this delete. */
static bool s_is_delete (const shop_write_t *write, const mint_t *mint)
{
    context_t context = {0};
    seen_times_t seen;
    bool same = write->op == OP_DELETE &&
                bytes_equal (mint->field, names_field ((uint8_t) __builtin_ctz (write->deletes))) &&
                context_open (write->basis.context, hash_bytes (mint->key), &context, &seen) == 0 &&
                seen.is_void == mint->over &&
                codec_equal (&context_schema, &context, &mint->context);
    context_clear (&context);
    return same;
}

/*  The write of a mint, or NULL. */
static shop_write_t *s_find (shop_key_t *key, const mint_t *mint, const changes_t *changes)
{
    int64_t amount = mint->add ? mint->amount : 0;
    for (size_t i = 0; i < changes->edits.count; i++)
        if (changes->edits.items[i].kind == EDIT_ADD)
            amount = changes->edits.items[i].amount;
    for (uint32_t i = key->count; i-- > 0;) {
        shop_write_t *write = &key->writes[i];
        if (amount == (int64_t) 1 << 2 * i ||
            bytes_equal (mint->put_id, bytes_view (write->id, sizeof write->id)) ||
            (mint->remove && mint->put_id.size == 0 && s_is_delete (write, mint)))
            return write;
    }
    return NULL;
}

static void s_note_end (sim_t *sim, const shop_write_t *write, shop_end_t *end, uint64_t at_ms)
{
    if (end->ttl_ms == 0)
        return;
    if (end->ttl_ms == SHOP_NEVER)
        at_ms = SHOP_NEVER;
    else if (!shop_history_was_wrong (sim, write->sent_us) &&
             (at_ms < sim->wall_ms + write->sent_us / 1000 + end->ttl_ms ||
              at_ms > clocks_reached_ms (sim) + end->ttl_ms))
        sim_fail (sim, "key-end", "write %u of key-%u has an end that does not fit its ttl",
                  write->id[1], write->id[0]);
    if (end->at_ms == 0 || at_ms < end->at_ms)
        end->at_ms = at_ms;
    if (at_ms > end->last_ms)
        end->last_ms = at_ms;
}

static void s_note_ends (sim_t *sim, shop_write_t *write, const mint_t *mint,
                         const changes_t *changes)
{
    uint64_t value_ms = mint->ends;
    for (size_t i = 0; i < changes->edits.count; i++)
        if (changes->edits.items[i].kind == EDIT_PUT)
            value_ms = changes->edits.items[i].ends;
    s_note_end (sim, write, &write->key_end, changes->ends);
    s_note_end (sim, write, &write->value_end, value_ms);
    if (write->keep_ttl) /* if the key is gone, this end holds although it was renewed */
        write->value_end.at_ms = write->basis.ends_ms;
}

/*  Checks the counts in the merge of all records and hints of the key. Reads alone would miss most
 *  wrong counts, because the next delete removes them. */
static void s_check_counts (sim_t *sim, uint32_t key)
{
    bytes_t all = inventory_merge (sim, key, INVENTORY_ALL);
    object_t object;
    object_decode_or_empty (all, &object);
    for (uint8_t field = 0; field < NAMES_FIELDS; field++) {
        int64_t count;
        counter_share_sum (&object, names_field (field), &count);
        shop_replies_count (sim, key, field, count);
    }
    object_clear (&object);
    bytes_clear (&all);
}

/*  Returns the acknowledged writes as bits, or 0 if an expiry time of another write remains. */
static uint32_t s_outdated (const sim_t *sim, uint32_t number, const mint_t *mint)
{
    bytes_t all = inventory_merge (sim, number, INVENTORY_ALL);
    object_t object;
    uint32_t writes = 0;
    object_decode_or_empty (all, &object);
    for (uint32_t i = 0; i < shop_history_key (sim, number)->count; i++)
        writes |= (uint32_t) (shop_history_key (sim, number)->writes[i].acked_us > 0) << i;
    for (size_t i = 0; i < object.siblings.count; i++)
        if ((object.siblings.items[i].flags & SIBLING_EXPIRY) &&
            !bytes_equal (object.siblings.items[i].put_id, mint->put_id))
            writes = 0;
    object_clear (&object);
    bytes_clear (&all);
    return writes;
}

/*  Returns true if wrong clocks leave the order of writes and expiry open. Either the key has a
 *  version from after the home's time, or the write's expiry time has passed already. */
static bool s_times_disagree (const sim_t *sim, const node_t *node, const mint_t *mint,
                              const shop_write_t *write, uint64_t wall_ms)
{
    object_t object;
    if (!shop_history_is_skewed (sim, shop_history_key (sim, write->id[0])) ||
        object_decode (inventory_state (sim, node, mint), &object) != 0)
        return false;
    bool ahead = key_expiry_any (&object) && object_hlc (&object) >> 16 > wall_ms;
    object_clear (&object);
    return ahead || (write->key_end.ttl_ms > 0 && write->key_end.at_ms <= wall_ms);
}

/*  Returns true if the write keeps an expiry time that its writer has read, and no write has set
 *  another one since that read. */
static bool s_keeps_expiry (const shop_key_t *key, const shop_write_t *write, const mint_t *mint,
                            uint64_t wall_ms)
{
    for (const shop_write_t *other = key->writes; other < key->writes + key->count; other++)
        if (other->key_end.ttl_ms > 0 &&
            (other->acked_us == 0 || other->acked_us > write->basis.read_us))
            return false;
    return write->deletes != SHOP_ALL && mint->key_since != LIFETIME_EXPIRED &&
           mint->key_ends > wall_ms && mint->key_ends < SHOP_NEVER;
}

/*  Returns true if the key has expired at a time that the home knew, but the writer's stale read
 *  did not. The write then begins a new lifetime of the key. A missed `persist` counts too. */
static bool s_missed_expiry (bytes_t state, const mint_t *mint, uint64_t wall_ms)
{
    object_t object;
    object_decode_or_empty (state, &object);
    const sibling_t *expiry = key_expiry_find (&object);
    bool missed = expiry != NULL &&
                  (key_expiry_read (expiry) <= wall_ms || key_expiry_read (expiry) == SHOP_NEVER) &&
                  context_reach (&mint->context, expiry->dot.actor) < expiry->dot.counter;
    object_clear (&object);
    return missed;
}

/*  Checker `endless`: in the merge of all copies, a field whose writer saw an expiry time must
 *  expire, unless a `persist` holds. That applies even if a delete has removed that time. */
static void s_check_endless (sim_t *sim, uint32_t number)
{
    bytes_t all = inventory_merge (sim, number, INVENTORY_ALL);
    object_t object;
    key_expiries_t expiries;
    bool persists = false;
    object_decode_or_empty (all, &object);
    key_expiry_collect (&object, &expiries);
    for (size_t i = 0; i < expiries.count; i++)
        persists |= key_expiry_read (expiries.items[i]) == SHOP_NEVER;
    for (size_t i = 0; i < object.siblings.count && !persists; i++) {
        const sibling_t *value = &object.siblings.items[i];
        if (value->flags == 0 && value->field.size > 0 && value->note != SHOP_NEVER &&
            shop_history_key (sim, number)
                ->writes[value->value.data[1] % SHOP_WRITES_MAX]
                .keeps_expiry &&
            key_expiry_of (&expiries, value) == SHOP_NEVER)
            sim_fail (sim, "endless",
                      "write %u of key-%u has no end, although its writer had seen one",
                      value->value.data[1], number);
    }
    object_clear (&object);
    bytes_clear (&all);
}

/*  Checker `destroyed`: a write to some fields of an expired key must keep the other fields.
 *  Replies would show their loss only if a renewal arrived later. */
static void s_check_others (sim_t *sim, const shop_write_t *write, const shop_home_t *before)
{
    if (write->key_end.ttl_ms > 0 || (write->basis.context.size > 0 && !write->basis.expired))
        return;
    for (uint8_t field = 0; field < NAMES_FIELDS; field++) {
        if (before->expired[field] == 0 || ((write->puts | write->deletes) >> field & 1))
            continue;
        bytes_t all = inventory_merge (sim, write->id[0], INVENTORY_ALL);
        if (s_versions (all, field) < before->expired[field])
            sim_fail (sim, "destroyed",
                      "write %u of key-%u removes from field %u, because the key looks ended",
                      write->id[1], write->id[0], field);
        bytes_clear (&all);
    }
}

static void s_minted (sim_t *sim, const node_t *node, const mint_t *mint, shop_home_t before)
{
    if (hash_bytes (inventory_state (sim, node, mint)) == before.hash)
        return;
    shop_key_t *key = shop_history_key (sim, names_key_number (sim, mint->key));
    changes_t changes = {0};
    if (mint->several)
        codec_decode_or_empty (&changes_schema, mint->value, &changes);
    shop_write_t *write = s_find (key, mint, &changes);
    if (write != NULL)
        s_note_ends (sim, write, mint, &changes);
    codec_clear (&changes_schema, &changes);
    if (write == NULL) {
        sim_fail (sim, "invented", "node%zu mints a write that no client sent", node->index + 1);
        return;
    }
    blind_writes_minted (sim, write, s_unseen (sim, node, mint, 0) < before.unseen);
    key->server.left |=
        write->replace && (mint->insists || mint->lease_ms == 0 || !before.complete);
    bool looked = mint->looked_ms > 0;
    bool sure = shop_history_is_sure (key, write->strict, write->sent_us);
    uint64_t wall_ms = looked ? mint->looked_ms : clocks_used_ms (sim, node, ROLE_REPLICA);
    excuses_note_time (sim, wall_ms);
    if (looked || excuses_misled (sim, sim->now_us))
        shop_history_lapse (sim, key, wall_ms, sure ? write->sent_us : 0);
    shop_mint_t how = {.wall_ms = wall_ms,
                       .weak = mint->hint || !(write->strict || shop_history_knows_quorums (sim)),
                       .uninformed = !before.complete && s_may_lack_read_quorum (sim, mint)};
    write->inherits_expiry |=
        write->basis.context.size == 0 && !before.complete && (how.weak || how.uninformed);
    key->server.left |= s_times_disagree (sim, node, mint, write, wall_ms);
    one_server_write (sim, key, write, &how);
    trace_say (&sim->trace, sim->now_us, "node%zu mints write %u of key-%u at %llu%s%s%s",
               node->index + 1, write->id[1], write->id[0], (unsigned long long) wall_ms,
               looked ? ", as of its lookup" : "", before.complete ? "" : ", and had missed some",
               key->server.left ? "" : ", as one server");
    if (write->op == OP_EXPIRE || write->op == OP_PERSIST)
        write->outdates = write->mints == 0 ? s_outdated (sim, write->id[0], mint) : 0;
    write->keeps_expiry = (write->mints == 0 || write->keeps_expiry) &&
                          s_keeps_expiry (key, write, mint, wall_ms) &&
                          !s_missed_expiry (inventory_state (sim, node, mint), mint, wall_ms);
    write->mints++;
    key->mints++;
    s_check_others (sim, write, &before);
    if (write->keeps_expiry || write->deletes == SHOP_ALL)
        s_check_endless (sim, write->id[0]);
    /* A restored folder may have what a purge has forgotten, until its node notices. */
    if (s_self (sim)->resets && !sim->plan.purges)
        s_check_counts (sim, write->id[0]);
}

/*  Returns the event's mint if that is of one of the shop's keys, or else NULL. */
static const mint_t *s_mint_of (const event_t *event)
{
    const message_t *message = event->message;
    bool mints = message && message->type == MESSAGE_mint && !names_is_aside (message->mint.key);
    return mints ? &message->mint : NULL;
}

static void s_before_step (sim_t *sim, const node_t *node, role_id_t, const event_t *event)
{
    s_self (sim)->mint = s_mint_of (event);
    if (s_self (sim)->mint != NULL)
        s_self (sim)->home = s_look_at_home (sim, node, s_self (sim)->mint);
}

static void s_after_step (sim_t *sim, const node_t *node, role_id_t, const event_t *)
{
    if (s_self (sim)->mint != NULL)
        s_minted (sim, node, s_self (sim)->mint, s_self (sim)->home);
}

static const hooks_t s_hooks = {.before_step = s_before_step, .after_step = s_after_step};

void shop_mints_begin (sim_t *sim, bool resets)
{
    shop_mints_t *self = hooks_add (sim, &s_hooks, sizeof *self);
    self->resets = resets;
}
