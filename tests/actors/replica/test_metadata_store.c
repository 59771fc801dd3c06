/*  test_metadata_store.c - stored rows of ring and membership: written, replaced, read, damaged. */
#include "tests/core/drive.h"

#include "actors/replica/metadata_store.h"
#include "actors/gossip/join/identity.h"
#include "core/capabilities.h"
#include "store/memory/memory_store.h"

static void s_persist (store_t *store, const snapshot_t *table)
{
    persist_rows_t rows = {
        .identity = table->identity, .members = table->members, .slots = table->slots};
    cr_assert_eq (metadata_store_persist (store, &rows), STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
}

/*  Checks that the store returns this table, in any order, and frees the result. */
static void s_check (store_t *store, const snapshot_t *table)
{
    load_rows_reply_t reply = {0};
    cr_assert_eq (metadata_store_load (store, &reply), STORE_OK);
    cr_assert (codec_equal (&identity_schema, &reply.identity, &table->identity));
    cr_assert_eq (reply.members.count, table->members.count);
    cr_assert_eq (reply.slots.count, table->slots.count);
    for (size_t i = 0; i < table->members.count; i++) {
        bool found = false;
        for (size_t j = 0; j < reply.members.count && !found; j++)
            found = codec_equal (&member_schema, &table->members.items[i], &reply.members.items[j]);
        cr_assert (found, "member %zu", i);
    }
    for (size_t i = 0; i < table->slots.count; i++) {
        bool found = false;
        for (size_t j = 0; j < reply.slots.count && !found; j++)
            found = codec_equal (&slot_schema, &table->slots.items[i], &reply.slots.items[j]);
        cr_assert (found, "slot %zu", i);
    }
    codec_clear (&load_rows_reply_schema, &reply);
}

Test (metadata_store, only_a_new_member_asks_for_a_checkpoint)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    store_t *store = memory_store_new (DURABILITY_BATCH);
    uint64_t now_us = 60'000'000;
    const struct {
        uint32_t members;
        bool asks;
    } steps[] = {{3, true}, {3, false}, {4, true}};
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        message_t *table = drive_snapshot (&settings, steps[i].members);
        store_note_time (store, ++now_us);
        s_persist (store, &table->snapshot);
        if (i > 0) /* as a purge does, which an older checkpoint satisfies */
            store_ask_checkpoint (store, 20'000'000);
        bool done;
        cr_assert_eq (store_checkpoint (store, false, &done), STORE_OK);
        cr_assert_eq (done, steps[i].asks, "step %zu", i);
        message_destroy (&table);
    }
    store_destroy (&store);
}

Test (metadata_store, a_copy_without_a_clock_owes_no_checkpoint) /* as in a salvage */
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    store_t *store = memory_store_new (DURABILITY_BATCH);
    message_t *table = drive_snapshot (&settings, 3);
    s_persist (store, &table->snapshot);
    cr_assert_not (store_owes_checkpoint (store));
    message_destroy (&table);
    store_destroy (&store);
}

Test (metadata_store, a_release_refuses_a_folder_whose_versions_it_does_not_know)
{
    char why[LIMIT_SENTENCE_BYTES];
    cr_assert (identity_is_readable (&(identity_t){.used = CAPABILITIES_KNOWN}, why));
    cr_assert_not (identity_is_readable (&(identity_t){.used = CAPABILITIES_KNOWN + 1}, why));
    cr_assert (strstr (why, "newer release"));
}

Test (metadata_store, the_guard_in_an_identity_of_0_13_is_removed)
{
    const identity_t guarded[] = {
        {.node = 1,
         .n = 1,
         .policy = 1,
         .node_name =
             bytes_text ("n of Cartwheel 0.5.0 or later (this older release cannot read it)")},
        {.node = 1, .n = 1, .policy = 0x81, .node_name = bytes_text ("n")}};
    for (size_t i = 0; i < 2; i++) {
        store_t *store = memory_store_new (DURABILITY_BATCH);
        s_persist (store, &(snapshot_t){.identity = guarded[i]});
        s_check (store,
                 &(snapshot_t){
                     .identity = {.node = 1, .n = 1, .policy = 1, .node_name = bytes_text ("n")}});
        store_destroy (&store);
    }
}

Test (metadata_store, an_empty_store_remembers_nothing)
{
    store_t *store = memory_store_new (DURABILITY_BATCH);
    load_rows_reply_t reply = {0};
    cr_assert_eq (metadata_store_load (store, &reply), STORE_OK);
    cr_assert_eq (reply.identity.node + reply.members.count + reply.slots.count, 0);
    codec_clear (&load_rows_reply_schema, &reply);
    store_destroy (&store);
}

Test (metadata_store, rows_are_read_back_and_replaced)
{
    settings_t settings = drive_settings (512, 3, 2, 2); /* partitions of two bytes */
    store_t *store = memory_store_new (DURABILITY_BATCH);
    message_t *message = drive_snapshot (&settings, 5);
    snapshot_t *table = &message->snapshot;
    table->members.items[3].node = 0xff00ff00ff00ff00u;
    s_persist (store, table);
    s_check (store, table);
    table->identity.boots = 7;
    table->members.items[3].version = 9;
    table->members.items[3].state = MEMBER_LEAVING;
    table->slots.items[1000].version = 4;
    table->slots.items[1000].owner = 5;
    s_persist (store, table);
    s_check (store, table);
    message_destroy (&message);
    store_destroy (&store);
}

Test (metadata_store, rows_alone_leave_the_identity)
{
    settings_t settings = drive_settings (4, 1, 1, 1);
    store_t *store = memory_store_new (DURABILITY_BATCH);
    message_t *message = drive_snapshot (&settings, 1);
    s_persist (store, &message->snapshot);
    slot_t slot = {.partition = 3, .slot = 0, .version = 8, .owner = 1};
    persist_rows_t rows = {.slots = {&slot, 1}};
    cr_assert_eq (metadata_store_persist (store, &rows), STORE_OK);
    message->snapshot.slots.items[3].version = 8;
    s_check (store, &message->snapshot);
    message_destroy (&message);
    store_destroy (&store);
}

Test (metadata_store, a_row_that_is_none_is_damage)
{
    static const struct {
        store_database_t database;
        const char *key;
    } places[] = {{STORE_MEMBERS, "charter"}, {STORE_MEMBERS, "member123"}, {STORE_SLOTS, "abc"}};
    for (size_t i = 0; i < 3; i++) {
        settings_t settings = drive_settings (4, 1, 1, 1);
        store_t *store = memory_store_new (DURABILITY_BATCH);
        message_t *message = drive_snapshot (&settings, 1);
        s_persist (store, &message->snapshot);
        cr_assert_eq (store_put (store, places[i].database, bytes_text (places[i].key),
                                 bytes_text ("what is this")),
                      STORE_OK);
        load_rows_reply_t reply = {0};
        cr_assert_eq (metadata_store_load (store, &reply), METADATA_STORE_DAMAGED, "%s",
                      places[i].key);
        codec_clear (&load_rows_reply_schema, &reply);
        message_destroy (&message);
        store_destroy (&store);
    }
}

Test (metadata_store, a_folder_of_version_0_2_is_known_as_such)
{
    static const char identity[] = "\x98\x63\xa4"
                                   "demo"
                                   "\x01\xa5"
                                   "node1"
                                   "\x10\x03\x00\x02";
    store_t *store = memory_store_new (DURABILITY_BATCH);
    cr_assert_eq (store_put (store, STORE_MEMBERS, bytes_text ("charter"),
                             bytes_view (identity, sizeof identity - 1)),
                  STORE_OK);
    load_rows_reply_t reply = {0};
    cr_assert_eq (metadata_store_load (store, &reply), METADATA_STORE_FORMER);
    codec_clear (&load_rows_reply_schema, &reply);
    store_destroy (&store);
}

Test (metadata_store, what_is_dissolved_is_forgotten)
{
    settings_t settings = drive_settings (512, 3, 2, 2);
    store_t *store = memory_store_new (DURABILITY_BATCH);
    message_t *message = drive_snapshot (&settings, 5);
    s_persist (store, &message->snapshot);
    cr_assert_eq (store_put (store, STORE_DATA, bytes_text ("k"), bytes_text ("v")), STORE_OK);
    cr_assert_eq (metadata_store_dissolve (store), STORE_OK);
    load_rows_reply_t reply = {0};
    cr_assert_eq (metadata_store_load (store, &reply), STORE_OK);
    cr_assert_eq (reply.identity.node + reply.members.count + reply.slots.count, 0);
    codec_clear (&load_rows_reply_schema, &reply);
    bytes_t value;
    cr_assert_eq (store_get (store, STORE_DATA, bytes_text ("k"), &value), STORE_OK, "rows alone");
    message_destroy (&message);
    store_destroy (&store);
}

Test (metadata_store, a_store_that_fails_is_no_absence)
{
    settings_t settings = drive_settings (4, 1, 1, 1);
    store_t *store = memory_store_new (DURABILITY_BATCH);
    message_t *message = drive_snapshot (&settings, 1);
    memory_store_fail_commit (store);
    cr_assert_eq (store_commit (store), STORE_FAILED);
    load_rows_reply_t reply = {0};
    cr_assert_eq (metadata_store_load (store, &reply), STORE_FAILED);
    codec_clear (&load_rows_reply_schema, &reply);
    persist_rows_t rows = {.identity = message->snapshot.identity};
    cr_assert_eq (metadata_store_persist (store, &rows), STORE_FAILED);
    message_destroy (&message);
    store_destroy (&store);
}
