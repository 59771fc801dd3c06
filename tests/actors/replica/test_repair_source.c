/*  test_repair_source.c - a replica serves roots, branches, leaves and states to anti-entropy, each
 *  in a bounded step. A request for data that does not exist gets none.
 */
#include "replica_rig.h"

#include <stdio.h>

#include "store/record.h"

#define PARTITIONS 4u

/* ---- requests ---- */

static const root_t *s_roots (rig_t *rig, const slot_id_t *ids, size_t count)
{
    message_t *roots = message_new (MESSAGE_roots);
    roots->roots.request = ++rig->request;
    roots->roots.ids.items = memory_new (count, sizeof *ids);
    roots->roots.ids.count = count;
    for (size_t i = 0; i < count; i++)
        roots->roots.ids.items[i] = ids[i];
    rig_ask (rig, roots);
    const roots_reply_t *reply = &rig_only (rig, MESSAGE_roots_reply)->roots_reply;
    cr_assert_eq (reply->request, rig->request);
    cr_assert_eq (reply->roots.count, count);
    return reply->roots.items;
}

static void s_numbers (number_list_t *list, const uint32_t *numbers, size_t count)
{
    list->items = memory_new (count, sizeof *list->items);
    list->count = count;
    for (size_t i = 0; i < count; i++)
        list->items[i].number = numbers[i];
}

static message_t *s_branches (rig_t *rig, slot_id_t id, unsigned depth, const uint32_t *nodes,
                              size_t count)
{
    message_t *branches = message_new (MESSAGE_branches);
    branches->branches.request = ++rig->request;
    branches->branches.id = id;
    branches->branches.depth = (uint8_t) depth;
    s_numbers (&branches->branches.nodes, nodes, count);
    return branches;
}

static message_t *s_leaves (rig_t *rig, slot_id_t id, const uint32_t *leaves, size_t count)
{
    message_t *message = message_new (MESSAGE_leaves);
    message->leaves.request = ++rig->request;
    message->leaves.id = id;
    s_numbers (&message->leaves.leaves, leaves, count);
    return message;
}

static message_t *s_fetch (rig_t *rig, slot_id_t id, const uint64_t *hashes, size_t count)
{
    message_t *fetch = message_new (MESSAGE_fetch);
    fetch->fetch.request = ++rig->request;
    fetch->fetch.id = id;
    fetch->fetch.keys.items = memory_new (count, sizeof (hash_t));
    fetch->fetch.keys.count = count;
    for (size_t i = 0; i < count; i++)
        fetch->fetch.keys.items[i].hash = hashes[i];
    return fetch;
}

static status_t s_asked_branches (rig_t *rig, slot_id_t id, unsigned depth, const uint32_t *nodes,
                                  size_t count)
{
    rig_ask (rig, s_branches (rig, id, depth, nodes, count));
    const branches_reply_t *reply = &rig_only (rig, MESSAGE_branches_reply)->branches_reply;
    cr_assert_eq (reply->request, rig->request);
    cr_assert_eq (reply->result, reply->status == STATUS_OK ? RESULT_FOUND : RESULT_REFUSED);
    cr_assert_eq (reply->hashes.count, reply->status == STATUS_OK ? count * LIMIT_TREE_WIDTH : 0);
    return reply->status;
}

static const leaves_reply_t *s_asked_leaves (rig_t *rig, slot_id_t id, const uint32_t *leaves,
                                             size_t count)
{
    rig_ask (rig, s_leaves (rig, id, leaves, count));
    const leaves_reply_t *reply = &rig_only (rig, MESSAGE_leaves_reply)->leaves_reply;
    cr_assert_eq (reply->request, rig->request);
    cr_assert_eq (reply->result, reply->status == STATUS_OK ? RESULT_FOUND : RESULT_REFUSED);
    cr_assert_eq (reply->covered > 0, reply->status == STATUS_OK);
    cr_assert_leq (reply->covered, count);
    return reply;
}

static const fetch_reply_t *s_asked_fetch (rig_t *rig, slot_id_t id, const uint64_t *hashes,
                                           size_t count)
{
    rig_ask (rig, s_fetch (rig, id, hashes, count));
    const fetch_reply_t *reply = &rig_only (rig, MESSAGE_fetch_reply)->fetch_reply;
    cr_assert_eq (reply->request, rig->request);
    cr_assert_eq (reply->result, reply->status == STATUS_OK ? RESULT_FOUND : RESULT_REFUSED);
    cr_assert_eq (reply->covered > 0, reply->status == STATUS_OK);
    if (reply->status != STATUS_OK)
        cr_assert_eq (reply->copies.count, 0);
    return reply;
}

/* ---- stored data ---- */

/*  The slot of a partition that node 1 owns. */
static slot_id_t s_ours (uint32_t partition)
{
    return (slot_id_t){.partition = partition, .slot = (uint8_t) ((3 - partition % 3) % 3)};
}

/*  Merges a state into the key's slot. Returns the stored state, which the caller owns. */
static bytes_t s_store (rig_t *rig, const char *key, uint64_t actor, bytes_t value)
{
    message_t *replicate = rig_replicate (&actor, 1, "");
    bytes_clear (&replicate->replicate.key);
    bytes_clear (&replicate->replicate.state);
    replicate->replicate.key = bytes_copy (key, strlen (key));
    replicate->replicate.state = drive_state (&actor, 1, value);
    place_t place = place_of (rig->settings.partitions, replicate->replicate.key);
    replicate->replicate.slot = s_ours (place.partition).slot;
    rig_ask (rig, replicate);
    rig_silent (rig);
    stored_t record;
    records_t *records = &((replica_t *) rig->drive.core)->records;
    place = place_of (rig->settings.partitions, bytes_text (key));
    cr_assert_eq (records_load (records, place, &record), STORE_OK);
    return bytes_copy (record.object.data, record.object.size);
}

static void s_settle (rig_t *rig)
{
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
}

/*  A record with a key hash of the test's choice, which no request could have made. */
static void s_plant (rig_t *rig, uint32_t partition, uint64_t hash, const char *key)
{
    const uint64_t actors[] = {9};
    bytes_t state = drive_state (actors, 1, bytes_text ("v"));
    stored_t record = {.live = 1, .hash = hash ^ 1, .object = state};
    uint8_t data[RECORD_KEY_BYTES];
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (record_encode (&record, &buffer), 0);
    cr_assert_eq (store_put (rig->store, STORE_DATA,
                             record_key (data, partition, hash, bytes_text (key)),
                             buffer_view (&buffer)),
                  STORE_OK);
    buffer_clear (&buffer);
    bytes_clear (&state);
}

/* ---- roots and branches ---- */

Test (repair_source, roots_are_served_for_slots_of_ours_alone)
{
    rig_t rig;
    rig_open_wide (&rig, DURABILITY_BATCH, PARTITIONS);
    bytes_t state = s_store (&rig, KEY, 5, bytes_text ("milk"));
    s_settle (&rig);
    uint32_t held = place_of (PARTITIONS, bytes_text (KEY)).partition;
    slot_id_t ids[PARTITIONS + 3];
    for (uint32_t i = 0; i < PARTITIONS; i++)
        ids[i] = s_ours (i);
    ids[PARTITIONS] = (slot_id_t){.partition = 0, .slot = 1};
    ids[PARTITIONS + 1] = (slot_id_t){.partition = PARTITIONS, .slot = 0};
    ids[PARTITIONS + 2] = (slot_id_t){.partition = UINT32_MAX, .slot = LIMIT_N - 1};
    const root_t *roots = s_roots (&rig, ids, PARTITIONS + 3);
    for (uint32_t i = 0; i < PARTITIONS + 3; i++) {
        cr_assert_eq (roots[i].served, i < PARTITIONS, "%u", i);
        cr_assert_eq (roots[i].hash != 0, i == held, "%u", i);
    }
    s_roots (&rig, ids, 0); /* A request for no roots is answered too. */
    bytes_clear (&state);
    rig_close (&rig);
}

Test (repair_source, a_descent_finds_the_one_leaf_that_changed)
{
    rig_t rig;
    rig_open_wide (&rig, DURABILITY_BATCH, PARTITIONS);
    char key[24];
    for (unsigned i = 0; i < 500; i++) {
        snprintf (key, sizeof key, "key %u", i);
        bytes_t state = s_store (&rig, key, 5, bytes_text ("milk"));
        bytes_clear (&state);
    }
    s_settle (&rig);
    place_t place = place_of (PARTITIONS, bytes_text ("key 77"));
    slot_id_t id = s_ours (place.partition);
    uint64_t before[LIMIT_TREE_DEPTH][LIMIT_TREE_WIDTH];
    for (int round = 0; round < 2; round++) {
        uint32_t node = 0;
        uint64_t above = s_roots (&rig, &id, 1)->hash;
        for (unsigned depth = 0; depth < LIMIT_TREE_DEPTH; depth++) {
            cr_assert_eq (s_asked_branches (&rig, id, depth, &node, 1), STATUS_OK);
            effect_t *effect = drive_sent (&rig.drive, MESSAGE_branches_reply, 0);
            const hash_list_t *hashes = &effect->message->branches_reply.hashes;
            uint64_t sum = 0;
            uint32_t child = merkle_node (PARTITIONS, depth + 1, place.hash);
            for (uint32_t i = 0; i < LIMIT_TREE_WIDTH; i++) {
                uint64_t hash = hashes->items[i].hash;
                sum ^= hash;
                if (round == 0)
                    before[depth][i] = hash;
                else
                    cr_assert_eq (hash != before[depth][i], node * LIMIT_TREE_WIDTH + i == child);
            }
            cr_assert_eq (sum, above, "round %d, depth %u", round, depth);
            above = hashes->items[child % LIMIT_TREE_WIDTH].hash;
            node = child;
        }
        bytes_t state = s_store (&rig, "key 77", 6, bytes_text ("eggs"));
        bytes_clear (&state);
    }
    const uint32_t both[] = {3, 200};
    cr_assert_eq (s_asked_branches (&rig, id, 2, both, 2), STATUS_OK);
    rig_close (&rig);
}

/* ---- leaves and states ---- */

Test (repair_source, leaves_and_states_cover_each_key_exactly)
{
    enum { COUNT = 400 };
    rig_t rig;
    rig_open_wide (&rig, DURABILITY_BATCH, PARTITIONS);
    static bytes_t states[COUNT];
    bool seen[COUNT] = {false};
    char key[24];
    for (unsigned i = 0; i < COUNT; i++) {
        snprintf (key, sizeof key, "key %u", i);
        states[i] = s_store (&rig, key, 1 + i % 7, bytes_text (key));
    }
    size_t found = 0;
    for (uint32_t partition = 0; partition < PARTITIONS; partition++)
        for (uint32_t first = 0; first < 4096; first += LIMIT_LEAVES_COUNT) {
            uint32_t leaves[LIMIT_LEAVES_COUNT];
            uint64_t hashes[COUNT], last = 0;
            size_t count = 0;
            for (uint32_t i = 0; i < LIMIT_LEAVES_COUNT; i++)
                leaves[i] = first + i;
            const leaves_reply_t *listed =
                s_asked_leaves (&rig, s_ours (partition), leaves, LIMIT_LEAVES_COUNT);
            cr_assert_eq (listed->covered, LIMIT_LEAVES_COUNT);
            for (size_t i = 0; i < listed->entries.count; i++) {
                const leaf_entry_t *entry = &listed->entries.items[i];
                cr_assert_geq (entry->key_hash, last);
                last = hashes[count++] = entry->key_hash;
                bool known = false;
                for (unsigned k = 0; k < COUNT && !known; k++)
                    known = entry->hash == hash_bytes (states[k]);
                cr_assert (known);
            }
            if (count == 0)
                continue;
            const fetch_reply_t *fetched = s_asked_fetch (&rig, s_ours (partition), hashes, count);
            cr_assert_eq (fetched->covered, count);
            cr_assert_eq (fetched->copies.count, count);
            for (size_t i = 0; i < count; i++) {
                const key_state_t *copy = &fetched->copies.items[i];
                cr_assert_eq (hash_bytes (copy->key), hashes[i]);
                char text[24];
                unsigned number;
                memcpy (text, copy->key.data, copy->key.size);
                text[copy->key.size] = 0;
                cr_assert_eq (sscanf (text, "key %u", &number), 1);
                cr_assert_not (seen[number]);
                cr_assert (bytes_equal (copy->state, states[number]));
                seen[number] = true;
                found++;
            }
        }
    cr_assert_eq (found, COUNT);
    for (unsigned i = 0; i < COUNT; i++)
        bytes_clear (&states[i]);
    rig_close (&rig);
}

Test (repair_source, a_hash_that_nobody_has_is_covered_by_nothing)
{
    rig_t rig;
    rig_open_wide (&rig, DURABILITY_BATCH, PARTITIONS);
    bytes_t state = s_store (&rig, KEY, 5, bytes_text ("milk"));
    place_t place = place_of (PARTITIONS, bytes_text (KEY));
    const uint64_t hashes[] = {place.hash ^ 1, place.hash, place.hash ^ 2};
    const fetch_reply_t *reply = s_asked_fetch (&rig, s_ours (place.partition), hashes, 3);
    cr_assert_eq (reply->covered, 3);
    cr_assert_eq (reply->copies.count, 1);
    cr_assert (bytes_equal (reply->copies.items[0].key, bytes_text (KEY)));
    cr_assert (bytes_equal (reply->copies.items[0].state, state));
    bytes_clear (&state);
    rig_close (&rig);
}

/*  A replica with a tree of one partition of many, whose leaves are wide. */
static void s_open_planted (rig_t *rig, const uint64_t *hashes, size_t count)
{
    rig_open_wide (rig, DURABILITY_BATCH, 32768);
    drive_close (&rig->drive);
    for (size_t i = 0; i < count; i++) {
        char key[32];
        snprintf (key, sizeof key, "key %zu", i);
        s_plant (rig, ring_partition (32768, hashes[i]), hashes[i], key);
    }
    cr_assert_eq (store_commit (rig->store), STORE_OK);
    rig_restart (rig, 1);
}

Test (repair_source, leaves_are_whole_and_end_when_enough_was_looked_at)
{
    enum { LARGE = LIMIT_LEAVES_RECORDS / 2 + 1, COUNT = 2 * LARGE + 10 };
    static uint64_t hashes[COUNT];
    for (unsigned i = 0; i < COUNT; i++) /* two leaves of many, and one of ten */
        hashes[i] = merkle_first (32768, 3, 1, i / LARGE) + i * 7;
    rig_t rig;
    s_open_planted (&rig, hashes, COUNT);
    const uint32_t leaves[] = {0, 1, 2};
    slot_id_t id = s_ours (3);
    const leaves_reply_t *reply = s_asked_leaves (&rig, id, leaves, 3);
    cr_assert_eq (reply->covered, 2);
    cr_assert_eq (reply->entries.count, 2 * LARGE);
    for (size_t i = 0; i < 2 * LARGE; i++) {
        cr_assert_eq (reply->entries.items[i].key_hash, hashes[i]);
        cr_assert_eq (reply->entries.items[i].hash, hashes[i] ^ 1);
    }
    reply = s_asked_leaves (&rig, id, leaves + 2, 1);
    cr_assert_eq (reply->covered, 1);
    cr_assert_eq (reply->entries.count, 10);
    cr_assert_eq (s_asked_leaves (&rig, s_ours (4), leaves, 3)->entries.count, 0);
    rig_close (&rig);
}

Test (repair_source, keys_that_share_a_hash_are_fetched_together)
{
    enum { SHARED = 600 };
    static uint64_t hashes[3 * SHARED];
    uint64_t first = merkle_first (32768, 3, 1, 5);
    for (unsigned i = 0; i < 3 * SHARED; i++)
        hashes[i] = first + i / SHARED;
    rig_t rig;
    s_open_planted (&rig, hashes, 3 * SHARED);
    const uint64_t wanted[] = {first, first + 1, first + 2};
    const fetch_reply_t *reply = s_asked_fetch (&rig, s_ours (3), wanted, 3);
    cr_assert_eq (reply->covered, 1, "two of them are more than an answer may have");
    cr_assert_eq (reply->copies.count, SHARED);
    /* So many keys with one hash are no accident. They are refused together, not listed in part. */
    char key[24];
    for (unsigned i = 0; i < 2 * SHARED; i++) {
        snprintf (key, sizeof key, "other %u", i);
        s_plant (&rig, 3, first, key);
    }
    cr_assert_eq (s_asked_fetch (&rig, s_ours (3), wanted, 3)->status, STATUS_TOO_LARGE);
    cr_assert_eq (s_asked_fetch (&rig, s_ours (3), wanted + 1, 2)->covered, 1);
    rig_close (&rig);
}

/*  Runs turns and ends reads until a fetch is answered. Returns the number of turns. */
static unsigned s_turns (rig_t *rig)
{
    unsigned turns = 0;
    for (; drive_sent_count (&rig->drive, MESSAGE_fetch_reply) == 0; turns++) {
        cr_assert_lt (turns, 10000);
        while (memory_store_reads (rig->store) > 0)
            memory_store_end_read (rig->store, 0);
        cr_assert_null (replica_role.unpark (rig->drive.core, rig->drive.now_us));
        drive_tick (&rig->drive, 0);
    }
    return turns;
}

Test (repair_source, a_fetch_takes_several_turns_and_has_each_state_once)
{
    enum { COUNT = 64 };
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    char key[24];
    uint64_t hashes[COUNT];
    for (unsigned i = 0; i < COUNT; i++) {
        snprintf (key, sizeof key, "key %u", i);
        bytes_t state = s_store (&rig, key, 5, bytes_text ("milk"));
        hashes[i] = hash_bytes (bytes_text (key));
        bytes_clear (&state);
    }
    for (unsigned share = 0; share <= 1024; share += 64) {
        memory_store_set_cold_share (rig.store, share, share);
        drive_message (&rig.drive, PEER, ROLE_COORDINATOR,
                       s_fetch (&rig, s_ours (0), hashes, COUNT));
        cr_assert_geq (s_turns (&rig), 4);
        const fetch_reply_t *reply = &rig_only (&rig, MESSAGE_fetch_reply)->fetch_reply;
        cr_assert (reply->covered == COUNT && reply->copies.count == COUNT);
        for (unsigned i = 0; i < COUNT; i++)
            cr_assert_eq (hash_bytes (reply->copies.items[i].key), hashes[i]);
    }
    rig_close (&rig);
}

Test (repair_source, states_end_when_they_are_large_enough)
{
    enum { COUNT = 6, LARGE = 1500000 };
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    char key[24], *value = memory_new (1, LARGE);
    uint64_t hashes[COUNT];
    for (unsigned i = 0; i < COUNT; i++) {
        snprintf (key, sizeof key, "key %u", i);
        bytes_t state = s_store (&rig, key, 5, bytes_view (value, LARGE));
        hashes[i] = hash_bytes (bytes_text (key));
        bytes_clear (&state);
    }
    const fetch_reply_t *reply = s_asked_fetch (&rig, s_ours (0), hashes, COUNT);
    cr_assert_eq (reply->covered, 3);
    cr_assert_eq (reply->copies.count, 3);
    reply = s_asked_fetch (&rig, s_ours (0), hashes + 3, COUNT - 3);
    cr_assert_eq (reply->covered, 3);
    free (value);
    rig_close (&rig);
}

/* ---- refusals ---- */

Test (repair_source, nothing_is_shown_before_the_trees_are_built_or_of_slots_of_others)
{
    enum { COUNT = 8000 };
    static uint64_t hashes[COUNT];
    for (unsigned i = 0; i < COUNT; i++)
        hashes[i] = (uint64_t) i << 48;
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    drive_close (&rig.drive);
    for (unsigned i = 0; i < COUNT; i++)
        s_plant (&rig, 0, hashes[i], KEY);
    drive_open (&rig.drive, &replica_role, &rig.settings, rig.store, 1);
    drive_kind (&rig.drive, EVENT_START);
    const uint32_t node = 0;
    const slot_id_t ours = {0}, theirs = {.slot = 1};
    cr_assert_not (s_roots (&rig, &ours, 1)->served, "there is no ring");
    cr_assert_eq (s_asked_branches (&rig, ours, 0, &node, 1), STATUS_UNAVAILABLE);
    rig_message (&rig, 0, ROLE_GOSSIP, drive_snapshot (&rig.settings, 3));
    cr_assert_not (s_roots (&rig, &ours, 1)->served);
    cr_assert_eq (s_asked_branches (&rig, ours, 0, &node, 1), STATUS_UNAVAILABLE);
    cr_assert_eq (s_asked_leaves (&rig, ours, &node, 1)->status, STATUS_UNAVAILABLE);
    cr_assert_eq (s_asked_fetch (&rig, ours, hashes, 1)->status, STATUS_UNAVAILABLE);
    for (unsigned i = 0; i < 50; i++)
        drive_tick (&rig.drive, 0);
    cr_assert (s_roots (&rig, &ours, 1)->served);
    cr_assert_eq (s_asked_branches (&rig, ours, 0, &node, 1), STATUS_OK);
    cr_assert_eq (s_asked_leaves (&rig, ours, &node, 1)->status, STATUS_OK);
    cr_assert_eq (s_asked_fetch (&rig, ours, hashes, 1)->status, STATUS_OK);
    cr_assert_not (s_roots (&rig, &theirs, 1)->served);
    cr_assert_eq (s_asked_branches (&rig, theirs, 0, &node, 1), STATUS_UNAVAILABLE);
    cr_assert_eq (s_asked_leaves (&rig, theirs, &node, 1)->status, STATUS_UNAVAILABLE);
    cr_assert_eq (s_asked_fetch (&rig, theirs, hashes, 1)->status, STATUS_UNAVAILABLE);
    rig_close (&rig);
}

Test (repair_source, what_is_no_sound_request_is_refused)
{
    rig_t rig;
    rig_open_wide (&rig, DURABILITY_BATCH, PARTITIONS);
    const slot_id_t id = s_ours (0);
    const slot_id_t nowhere[] = {{.partition = PARTITIONS, .slot = 0},
                                 {.partition = UINT32_MAX, .slot = 0},
                                 {.partition = 0, .slot = 3},
                                 {.partition = 0, .slot = UINT8_MAX}};
    const uint32_t none = 0, huge = UINT32_MAX, falling[] = {2, 1}, twice[] = {2, 2},
                   past[] = {0, 4096};
    const uint64_t hash = 0, other = UINT64_MAX;
    for (size_t i = 0; i < 4; i++) {
        cr_assert_eq (s_asked_branches (&rig, nowhere[i], 0, &none, 1), STATUS_UNAVAILABLE);
        cr_assert_eq (s_asked_leaves (&rig, nowhere[i], &none, 1)->status, STATUS_UNAVAILABLE);
        cr_assert_eq (s_asked_fetch (&rig, nowhere[i], &hash, 1)->status, STATUS_UNAVAILABLE);
    }
    cr_assert_eq (s_asked_branches (&rig, id, 0, &none, 0), STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_branches (&rig, id, 0, past, 2), STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_branches (&rig, id, 2, &huge, 1), STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_branches (&rig, id, 2, falling, 2), STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_branches (&rig, id, 2, twice, 2), STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_branches (&rig, id, 3, &none, 1), STATUS_BAD_REQUEST, "leaves");
    cr_assert_eq (s_asked_branches (&rig, id, UINT8_MAX, &none, 1), STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_leaves (&rig, id, &none, 0)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_leaves (&rig, id, past, 2)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_leaves (&rig, id, &huge, 1)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_leaves (&rig, id, falling, 2)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_leaves (&rig, id, twice, 2)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_fetch (&rig, id, &hash, 0)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_fetch (&rig, id, &other, 1)->status, STATUS_BAD_REQUEST);
    cr_assert_eq (s_asked_fetch (&rig, id, &hash, 1)->status, STATUS_OK, "a sound one is not");
    rig_close (&rig);
}

Test (repair_source, a_store_that_fails_halts_and_shows_nothing)
{
    for (int kind = 0; kind < 2; kind++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        bytes_t state = s_store (&rig, KEY, 5, bytes_text ("milk"));
        memory_store_fail_flush (rig.store);
        (void) store_flush (rig.store);
        const uint32_t leaf = 0;
        const uint64_t hash = hash_bytes (bytes_text (KEY));
        const slot_id_t id = {0};
        rig_ask (&rig, kind ? s_fetch (&rig, id, &hash, 1) : s_leaves (&rig, id, &leaf, 1));
        cr_assert_eq (rig.drive.effects.count, 1);
        cr_assert_eq (drive_count (&rig.drive, EFFECT_HALT), 1);
        bytes_clear (&state);
        rig_close (&rig);
    }
}
