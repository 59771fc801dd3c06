/*  test_paths.c - whether a stalled store is blamed on the disk, or on the CPU. */
#include "coordinator_rig.h"

#include "actors/coordinator/load/paths.h"

static role_id_t s_runnable;

static bool s_is_runnable (role_id_t role)
{
    return role == s_runnable;
}

static void s_expect_fault (const rig_t *rig, uint64_t node, const char *fault)
{
    member_status_t member = {0};
    paths_describe (rig->drive.core, node, &member);
    cr_assert (!member.reachable && bytes_equal (member.fault, bytes_text (fault)), "%s", fault);
}

static void s_answer (rig_t *rig, uint64_t unflushed)
{
    message_t *message = message_new (MESSAGE_store_stats_reply);
    message->store_stats_reply.unflushed = unflushed;
    rig_from (rig, 1, message);
}

/*  The replica is silent, or `answers` while one flush does not end. */
static void s_stall (role_id_t runnable, bool answers, const char *fault)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    ((coordinator_t *) rig.drive.core)->paths.is_runnable = s_is_runnable;
    s_runnable = runnable;
    s_answer (&rig, 0);
    bool disk = false, cpu = false;
    for (unsigned second = 0; second < 10; second++) {
        if (answers)
            s_answer (&rig, 5);
        drive_tick (&rig.drive, 1000 * MS);
        for (size_t i = 0; i < rig.drive.effects.count; i++) {
            const effect_t *effect = &rig.drive.effects.items[i];
            disk |= effect->kind == EFFECT_LOG && strstr (effect->text, "the disk has not");
            cpu |= effect->kind == EFFECT_LOG && strstr (effect->text, "has lacked CPU time");
        }
    }
    cr_assert (disk == !strcmp (fault, "disk") && cpu == !disk, "%s", fault);
    s_expect_fault (&rig, 1, fault);
    rig_close (&rig);
}

Test (paths, a_stall_is_blamed_on_what_the_awaited_thread_waits_for)
{
    s_stall (ROLE_REPLICA, false, "cpu");
    s_stall (ROLE_CHECKPOINTER, false, "cpu");
    s_stall (ROLE_SYNCER, true, "cpu");
    s_stall (ROLE_GOSSIP, false, "disk");
    s_stall (ROLE_REPLICA, true, "disk");
}

Test (paths, a_peer_tells_the_cause_of_its_stall)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    message_t *message = message_new (MESSAGE_peers);
    peer_status_t *peers = memory_new (2, sizeof *peers);
    message->peers.peers = (peer_status_list_t){peers, 2};
    for (unsigned i = 0; i < 2; i++)
        peers[i] = (peer_status_t){
            .node = 2 + i, .reachable = true, .refuses = REFUSES_STALLED, .starved = i};
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    s_expect_fault (&rig, 2, "disk");
    s_expect_fault (&rig, 3, "cpu");
    rig_close (&rig);
}

Test (paths, a_short_link_keeps_the_word_that_released_tools_know)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    coordinator_t *coordinator = rig.drive.core;
    coordinator->overload.refused_us = coordinator->now_us;
    for (shortage_t shortage = SHORTAGE_CPU; shortage <= SHORTAGE_LINK; shortage++) {
        member_status_t member = {0};
        coordinator->overload.shortage = shortage;
        paths_describe (coordinator, 1, &member);
        const char *word = shortage == SHORTAGE_DISK ? "disk" : "cpu";
        cr_expect (bytes_equal (member.overload, bytes_text (word)));
        cr_expect_eq (member.link_bound, shortage == SHORTAGE_LINK);
    }
    rig_close (&rig);
}
