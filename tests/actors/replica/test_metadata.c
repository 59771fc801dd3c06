/*  test_metadata.c - rows of another cluster replace the replica's rows. Stored keys stay. */
#include "replica_rig.h"

static result_t s_read_result (rig_t *rig)
{
    rig_ask (rig, rig_read (rig, KEY));
    return rig_only (rig, MESSAGE_read_reply)->read_reply.result;
}

Test (metadata, rows_of_another_cluster_come_in_the_place_of_the_old_ones)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    const uint64_t actors[] = {5};
    rig_ask (&rig, rig_replicate (actors, 1, "v"));
    message_t *table = drive_snapshot (&rig.settings, 3),
              *persist = message_new (MESSAGE_persist_rows);
    codec_copy (&identity_schema, &table->snapshot.identity, &persist->persist_rows.identity);
    persist->persist_rows.slots.items = memory_new (1, sizeof (slot_t));
    persist->persist_rows.slots.items[persist->persist_rows.slots.count++] =
        (slot_t){.version = 7, .owner = 1};
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (persist));
    persist->persist_rows.identity.cluster++;
    persist->persist_rows.slots.count = 0;
    for (int twice = 0; twice < 2; twice++) { /* its answer may be lost */
        drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (persist));
        drive_kind (&rig.drive, EVENT_DRAINED);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, message_new (MESSAGE_load_rows));
        const load_rows_reply_t *now =
            &drive_sent (&rig.drive, MESSAGE_load_rows_reply, 0)->message->load_rows_reply;
        cr_assert_eq (now->identity.cluster, persist->persist_rows.identity.cluster);
        cr_assert_eq (now->slots.count, 0, "they were the other cluster's");
        cr_assert_eq (s_read_result (&rig), RESULT_REFUSED, "until there is a ring");
    }
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (table));
    cr_assert_eq (s_read_result (&rig), RESULT_REFUSED, "the old one comes late");
    table->snapshot.identity.cluster++;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (table));
    cr_assert_eq (s_read_result (&rig), RESULT_FOUND, "what was stored stays");
    message_destroy (&table);
    message_destroy (&persist);
    rig_close (&rig);
}
