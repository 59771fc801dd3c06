/*  shop_space.c - see shop_space.h. */
#include "shop_space.h"

#include "actors/replica/replica_state.h"
#include "core/key/counter_fold.h"
#include "core/key/key_expiry.h"
#include "shop_history.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/membership.h"

constexpr uint64_t WATCH_US = 3'000'000;
/* The wait for two folds and their contexts, one purge after another. */
constexpr uint64_t WAIT_US = 900'000'000;

typedef struct {
    const sim_t *sim;
    const records_t *records; /* of the node that is searched */
    uint64_t ended_ms;
    const char *checker;
    const char *what; /* NULL: nothing was found */
    uint32_t key;
} search_t;

static bool s_is_past (const sim_t *sim, uint32_t partition, uint64_t actor)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const replica_t *replica = sim->nodes[i].actors[ROLE_REPLICA].core;
        if (sim->nodes[i].up && replica != NULL &&
            minter_actor (&replica->minter, partition) == actor)
            return false;
    }
    return true;
}

/*  Whether a record has a later form of the share. */
static bool s_has_grown (const object_t *states, size_t count, bytes_t field, dot_t part)
{
    for (const object_t *state = states; state < states + count; state++)
        for (size_t i = 0; i < state->siblings.count; i++) {
            const sibling_t *share = &state->siblings.items[i];
            if ((share->flags & SIBLING_SHARE) && bytes_equal (share->field, field) &&
                counter_share_continues (share, part))
                return true;
        }
    return false;
}

static void s_watch (sim_t *sim, uint32_t key)
{
    char text[32];
    mint_t about = {.key = names_key (key, text, sizeof text)};
    uint32_t partition = place_of (sim->plan.settings.partitions, about.key).partition;
    object_t states[SIM_NODES];
    size_t count = 0;
    dot_t part;
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (node->up && membership_has (node))
            count += object_decode (inventory_state (sim, node, &about), &states[count]) == 0;
    for (const object_t *state = states; state < states + count; state++)
        for (size_t i = 0; i < state->siblings.count; i++)
            for (size_t k = 0; counter_fold_part (&state->siblings.items[i], k, &part); k++) {
                if (shop_history_key (sim, key)->planned_us == 0)
                    shop_history_key (sim, key)->planned_us = sim->now_us;
                if (!s_is_past (sim, partition, part.actor) ||
                    s_has_grown (states, count, state->siblings.items[i].field, part))
                    sim_fail (sim, "final", "a fold of key-%u names a share that is not final",
                              key);
            }
    for (size_t i = 0; i < count; i++)
        object_clear (&states[i]);
}

/*  Checks the plans after a step of a replica, every few seconds. */
static void s_after_step (sim_t *sim, const node_t *, role_id_t role, const event_t *)
{
    for (uint32_t key = 0; role == ROLE_REPLICA && key < sim->plan.keys_count; key++) {
        if (sim->now_us < shop_history_key (sim, key)->watched_us + WATCH_US)
            return;
        shop_history_key (sim, key)->watched_us = sim->now_us;
        s_watch (sim, key);
    }
}

/*  Returns true if a fold may take the share or mark. It leaves those of the newest decider. */
static bool s_is_foldable (const search_t *search, uint32_t partition, const object_t *object,
                           const sibling_t *sibling)
{
    uint64_t actor = counter_share_read (sibling).dot.actor;
    return s_is_past (search->sim, partition, actor) &&
           (!counter_share_is_decided ((dot_t){.actor = actor}) ||
            counter_share_newest_decided (&object->context, actor).actor != actor);
}

/*  Counts the shares of a field that a fold would take: those that expire last. */
static size_t s_count_foldable (const search_t *search, uint32_t partition, const object_t *object,
                                bytes_t field)
{
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    size_t count = 0;
    uint64_t last_ms = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *share = &object->siblings.items[i];
        if (!(share->flags & SIBLING_SHARE) || (share->flags & SIBLING_MARK) ||
            !bytes_equal (share->field, field) || !s_is_foldable (search, partition, object, share))
            continue;
        uint64_t its_ms = key_expiry_of (&ends, share);
        if (its_ms > last_ms) {
            last_ms = its_ms;
            count = 0;
        }
        count += its_ms == last_ms;
    }
    return count;
}

/*  The part that a fold should have removed, or NULL. */
static const char *s_unfolded (const search_t *search, uint32_t partition, const object_t *object)
{
    if (records_is_wide (search->records, object))
        return "idle entries";
    for (uint8_t field = 0; field < NAMES_FIELDS; field++) {
        size_t shares = 0, marks = 0;
        for (size_t i = 0; i < object->siblings.count; i++) {
            const sibling_t *sibling = &object->siblings.items[i];
            if (sibling->flags == (SIBLING_FOLD | SIBLING_DELETED))
                return "a plan";
            if (!(sibling->flags & (SIBLING_SHARE | SIBLING_MARK)) ||
                !bytes_equal (sibling->field, names_field (field)) ||
                !s_is_foldable (search, partition, object, sibling))
                continue;
            ++*(sibling->flags & SIBLING_MARK ? &marks : &shares);
        }
        if (s_count_foldable (search, partition, object, names_field (field)) >
            search->records->shares_max)
            return "shares of past actors";
        if (shares == 0 && marks > search->records->shares_max)
            return "marks of past actors";
    }
    return NULL;
}

static bool s_look (void *argument, bytes_t key, bytes_t value)
{
    search_t *search = argument;
    stored_t record;
    object_t object;
    if (record_decode (value, &record, NULL) != 0 || record.live == 0 ||
        object_decode (record.object, &object) != 0)
        return true;
    bool ended = key_expiry_first (&object) <= search->ended_ms;
    search->what = ended ? "values after its end"
                         : s_unfolded (search, (uint32_t) bytes_read_number (key.data, 2), &object);
    search->checker = ended ? "space" : "folded";
    search->key = names_key_number (search->sim, bytes_view (key.data + RECORD_KEY_PREFIX_BYTES,
                                                             key.size - RECORD_KEY_PREFIX_BYTES));
    object_clear (&object);
    return search->what == NULL;
}

/*  Waits until all stores have given the space back. All clocks are right by now. */
static void s_at_rest (sim_t *sim)
{
    uint64_t began_us = sim->now_us;
    while (sim->plan.purges && !sim->plan.purges_expired_only && !sim->failed) {
        search_t search = {.sim = sim, .ended_ms = sim->wall_ms + began_us / 1000};
        for (size_t i = 0; i < sim->plan.nodes_count && search.what == NULL; i++) {
            const node_t *node = &sim->nodes[i];
            if (!node->up || !membership_has (node))
                continue;
            search.records = &((const replica_t *) node->actors[ROLE_REPLICA].core)->records;
            (void) store_scan (node->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_look,
                               &search);
        }
        if (search.what == NULL ||
            exemptions_apply (sim, EXEMPT_DAMAGED_RECORD, inventory_damaged_header (sim)))
            return;
        if (sim->now_us > began_us + WAIT_US) {
            sim_fail (sim, search.checker, "key-%u keeps %s, with all members up", search.key,
                      search.what);
            return;
        }
        sim_pass (sim, sim->now_us + 5000000, false);
    }
}

void shop_space_begin (sim_t *sim, bool folds)
{
    static const hooks_t space = {.at_rest = s_at_rest}, plans = {.after_step = s_after_step};
    hooks_add (sim, &space, 0);
    if (folds)
        hooks_add (sim, &plans, 0);
}
