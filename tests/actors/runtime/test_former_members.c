/*  test_former_members.c - a store that is moved aside leaves a record of its cluster, with the
 *  members if they are known.
 */
#include "tests/store/bdb_rig.h"

#include "actors/runtime/folder/former_members.h"
#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "store/folder.h"

static settings_t s_settings (void)
{
    settings_t settings = {.n = 3};
    snprintf (settings.name, sizeof settings.name, "node1");
    snprintf (settings.cluster, sizeof settings.cluster, "shop");
    snprintf (settings.gossip, sizeof settings.gossip, "tcp://n1:3");
    return settings;
}

/*  A store whose node is in a cluster with another. */
static void s_fill (const char *folder)
{
    member_t rows[2];
    for (uint64_t i = 0; i < 2; i++)
        rows[i] = (member_t){.node = i + 1,
                             .name = bytes_text (i == 0 ? "node1" : "node2"),
                             .client = bytes_text ("tcp://n:1"),
                             .peer = bytes_text ("tcp://n:2"),
                             .gossip = bytes_text (i == 0 ? "tcp://n1:3" : "tcp://n2:3"),
                             .weight = 1,
                             .state = MEMBER_UP,
                             .version = 1};
    const persist_rows_t persist = {.identity = {.cluster = 7,
                                                 .cluster_name = bytes_text ("shop"),
                                                 .node = 1,
                                                 .node_name = bytes_text ("node1"),
                                                 .partitions = 16,
                                                 .n = 3},
                                    .members = {.items = rows, .count = 2}};
    store_t *store = bdb_rig_open (folder);
    cr_assert_eq (metadata_store_persist (store, &persist), STORE_OK);
    cr_assert_eq (store_commit (store), STORE_OK);
    store_destroy (&store);
}

Test (former_members, the_next_folder_knows_the_members)
{
    char folder[FOLDER_PATH_BYTES], name[64];
    folder_make (folder);
    settings_t settings = s_settings ();
    load_rows_reply_t former;
    former_members_read (folder, &former);
    cr_assert_eq (former.identity.cluster, 0);
    for (int round = 0; round < 2; round++) {
        s_fill (folder);
        cr_assert_eq (former_members_write (folder, NULL, &settings, false), 0);
        cr_assert_eq (folder_aside (folder, name, sizeof name), 0);
        former_members_read (folder, &former);
        cr_assert_eq (former.identity.cluster, 7);
        cr_assert_eq (former.members.count, 2);
        cr_assert (bytes_equal (former.members.items[1].gossip, bytes_text ("tcp://n2:3")));
        codec_clear (&load_rows_reply_schema, &former);
    }
    folder_remove (folder);
}

Test (former_members, that_there_was_a_cluster_is_known_at_least)
{
    char folder[FOLDER_PATH_BYTES], path[FOLDER_PATH_BYTES + 16];
    folder_make (folder);
    settings_t settings = s_settings ();
    load_rows_reply_t former;
    s_fill (folder);
    snprintf (path, sizeof path, "%s/members.db", folder);
    cr_assert_eq (truncate (path, 100), 0);
    cr_assert_eq (former_members_write (folder, NULL, &settings, false), 0);
    former_members_read (folder, &former);
    cr_assert_neq (former.identity.cluster, 0);
    cr_assert_eq (former.members.count, 0);
    codec_clear (&load_rows_reply_schema, &former);
    folder_remove (folder);
}
