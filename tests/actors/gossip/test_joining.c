/*  test_joining.c - a node that joins a cluster with one key has its slots within two seconds. */
#include "transfers_rig.h"

#define GIVER 0u
#define JOINER 3u

/*  Each copy is complete at once. The owners' next offers come before the rows that end their
 *  moves. */
Test (joining, empty_slots_move_without_a_pause)
{
    rig_t rig = {0};
    mesh_open (&rig.mesh, 4, 256, 3);
    mesh_seed_first (&rig.mesh);
    for (size_t node = 0; node < JOINER; node++)
        mesh_start (&rig.mesh, node);
    cr_assert (mesh_settle (&rig.mesh, 0, JOINER, 15 * SECOND));
    mesh_fill (&rig.mesh, GIVER, 0);
    mesh_run (&rig.mesh, 3 * SECOND);
    mesh_start (&rig.mesh, JOINER);
    for (uint64_t spent = 0; spent < 2 * SECOND; spent += RIG_STEP_US) {
        mesh_run (&rig.mesh, RIG_STEP_US);
        const cluster_state_t *table = rig_table (&rig, JOINER);
        for (size_t i = 0; table != NULL && i < 256 * 3; i++)
            if (table->slots[i].pending == rig_id (&rig, JOINER))
                rig_tell (&rig, JOINER, &table->slots[i]);
    }
    cr_assert_eq (rig.mesh.nodes[JOINER].declined, 0, "%s", rig.mesh.nodes[JOINER].objection);
    cr_assert_eq (rig_load (&rig, JOINER), 256 * 3 / 4);
    rig_close (&rig);
}

Test (joining, a_prompt_replacement_is_not_told_to_correct_its_address)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    settings_t *heir = &mesh.nodes[2].settings;
    memcpy (heir->peer, mesh.nodes[1].settings.peer, sizeof heir->peer);
    memcpy (heir->gossip, mesh.nodes[1].settings.gossip, sizeof heir->gossip);
    memcpy (mesh.nodes[1].settings.gossip, "gone", sizeof "gone");
    mesh_stop (&mesh, 1);
    mesh_run (&mesh, SECOND / 10);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 3, "%s", mesh.nodes[2].log);
    cr_assert_not (mesh_said (&mesh, 0, "correct"), "%s", mesh.nodes[0].log);
    cr_assert_not (mesh_said (&mesh, 2, "correct"), "%s", mesh.nodes[2].log);
    mesh_close (&mesh);
}

Test (joining, a_final_refusal_ends_only_the_process_that_it_answers)
{
    for (unsigned i = 0; i < 3; i++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 2, 1);
        mesh.lost[MESSAGE_ask_join] = true;
        mesh_start (&mesh, 1);
        mesh_run (&mesh, SECOND / 10);
        const uint64_t own = mesh.nodes[1].nonce, nonces[] = {own + 1, own, 0 /* from 0.7.0 */};
        message_t *message = message_new (MESSAGE_refusal);
        hello_fill (mesh.nodes[0].drive.core, &message->refusal.hello);
        message->refusal.final = true;
        message->refusal.nonce = nonces[i];
        mesh_tell (&mesh, 1, ROLE_GOSSIP, message);
        cr_assert_eq (mesh.nodes[1].up, i == 0, "case %u", i);
        mesh_close (&mesh);
    }
}

Test (joining, no_slot_comes_before_the_coordinator_has_checked_the_ports)
{
    static mesh_t mesh;
    mesh_open_cluster (&mesh, 2, 1);
    mesh_start (&mesh, 1);
    message_t *report = mesh.letters[--mesh.letters_count].message; /* It is held back. */
    cr_assert_eq (report->type, MESSAGE_path_report);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_eq (mesh_load (&mesh, 0, 1), 0);
    mesh_tell (&mesh, 1, ROLE_COORDINATOR, report);
    cr_assert (mesh_settle (&mesh, 0, 2, 15 * SECOND));
    mesh_close (&mesh);
}
