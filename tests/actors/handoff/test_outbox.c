/*  test_outbox.c - hints for another region, whose owners are nodes 4 and 5. */
#include "handoff_rig.h"

#include "core/capabilities.h"

#define NODES 5u
#define FIRST_FAR 3u /* slot */

static void s_open (rig_t *rig)
{
    rig_open (rig);
    rig_keep (rig, 0, FIRST_FAR, 1, 10);
    rig->settings.n = NODES;
    rig->reachable = UINT64_MAX;
    message_t *message = drive_snapshot (&rig->settings, NODES);
    message->snapshot.identity.used = CAPABILITY_REGIONS;
    for (size_t i = FIRST_FAR; i < NODES; i++) {
        message->snapshot.members.items[i].region = bytes_text ("us");
        message->snapshot.slots.items[i].region = region_id (bytes_text ("us"));
    }
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    rig_react (rig);
    rig_peers_up_to (rig, NODES);
}

/*  The relay stores the state, and refuses any hint. The other owner follows `owner_stores`. */
static void s_answer (rig_t *rig, bool owner_stores)
{
    const replicate_t *sent = &rig->sent[0]->replicate;
    cr_assert_eq (sent->relays.count, 1);
    uint64_t relay = rig->to[0];
    const relay_t *stop = &sent->relays.items[0];
    message_t *reply = message_new (MESSAGE_replicate_reply);
    reply->replicate_reply = (replicate_reply_t){
        .request = sent->request,
        .slot = stop->slot,
        .node = stop->node,
        .result = owner_stores && stop->node != relay ? RESULT_STORED : RESULT_REFUSED,
        .hash = rig_state_hash (&rig->kept[0])};
    rig_answer (rig, true, 0);
    drive_message (&rig->drive, relay, ROLE_REPLICA, reply);
    rig_react (rig);
    rig_drained (rig);
}

Test (outbox, it_drains_after_one_failure_although_no_owner_has_room_for_hints)
{
    rig_t rig;
    s_open (&rig);
    unsigned answers = 0;
    for (unsigned second = 0; second < 600 && rig_held (&rig) > 0; second++) {
        rig_tick (&rig, 1000000);
        rig_peers_up_to (&rig, NODES);
        if (rig.sent_count > 0)
            s_answer (&rig, answers++ > 0);
    }
    cr_assert_eq (rig_held (&rig), 0);
    cr_assert_eq (answers, 3, "the failure, the refused hint, and the delivery");
    rig_close (&rig);
}
