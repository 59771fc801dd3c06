/*  test_ledger.c - rows of another cluster replace the replica's rows. Stored keys stay. */
#include "replica_rig.h"

static result_t s_read_result (rig_t *rig)
{
    rig_ask (rig, rig_read (rig, KEY));
    return (result_t) rig_only (rig, MESSAGE_read_reply)->read_reply.result;
}

Test (ledger, rows_of_another_cluster_come_in_the_place_of_the_old_ones)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    const uint64_t actors[] = {5};
    rig_ask (&rig, rig_replicate (actors, 1, "v"));
    message_t *table = drive_snapshot (&rig.settings, 3), *enact = message_new (MESSAGE_enact);
    codec_copy (&charter_schema, &table->snapshot.charter, &enact->enact.charter);
    enact->enact.slots.items = memory_new (1, sizeof (slot_t));
    enact->enact.slots.items[enact->enact.slots.count++] = (slot_t){.version = 7, .owner = 1};
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (enact));
    enact->enact.charter.cluster++;
    enact->enact.slots.count = 0;
    for (int twice = 0; twice < 2; twice++) { /* its answer may be lost */
        drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (enact));
        drive_kind (&rig.drive, EVENT_DRAINED);
        drive_message (&rig.drive, 0, ROLE_GOSSIP, message_new (MESSAGE_recall));
        const recall_reply_t *now =
            &drive_sent (&rig.drive, MESSAGE_recall_reply, 0)->message->recall_reply;
        cr_assert_eq (now->charter.cluster, enact->enact.charter.cluster);
        cr_assert_eq (now->slots.count, 0, "they were the other cluster's");
        cr_assert_eq (s_read_result (&rig), RESULT_REFUSED, "until there is a ring");
    }
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (table));
    cr_assert_eq (s_read_result (&rig), RESULT_REFUSED, "the old one comes late");
    table->snapshot.charter.cluster++;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message_copy (table));
    cr_assert_eq (s_read_result (&rig), RESULT_FOUND, "what was stored stays");
    message_destroy (&table);
    message_destroy (&enact);
    rig_close (&rig);
}
