/*  test_removal.c - a dead member is removed for good. All nodes agree on that, its slots are
 *  rebuilt elsewhere, and it cannot return with its folder.
 */
#include "removal_rig.h"

/*  A cluster whose members all hold records. The node with the index `dead` has been down for a
 *  while. */
static uint64_t s_mourn (mesh_t *mesh, size_t count, uint8_t n, size_t dead)
{
    mesh_open (mesh, count + 1, 16, n);
    for (size_t i = 0; i < count + 1; i++)
        mesh_seed (mesh, i, 0);
    for (size_t i = 0; i < count; i++)
        mesh_start (mesh, i);
    cr_assert (mesh_settle (mesh, 0, count, 15 * SECOND));
    for (size_t i = 0; i < count; i++)
        for (uint32_t partition = 0; partition < 16; partition++)
            mesh_fill (mesh, i, partition);
    mesh_run (mesh, 3 * SECOND);
    uint64_t id = mesh_id (mesh, dead);
    mesh_stop (mesh, dead);
    mesh_run (mesh, 7 * SECOND);
    return id;
}

/*  Whether all that run have equal tables, in which `gone` is removed. */
static void s_check_agreement (const mesh_t *mesh, uint64_t gone)
{
    const snapshot_t *one = NULL;
    for (size_t i = 0; i < mesh->count; i++) {
        const snapshot_t *ring = mesh->nodes[i].up ? mesh_ring (mesh, i) : NULL;
        if (ring == NULL)
            continue;
        cr_assert_eq (removal_row (mesh, i, gone)->state, MEMBER_REMOVED);
        cr_assert_gt (removal_row (mesh, i, gone)->left, removal_row (mesh, i, gone)->joined);
        one = one != NULL ? one : ring;
        cr_assert_eq (ring->version, one->version);
        cr_assert_eq (ring->slots.count, one->slots.count);
        for (size_t k = 0; k < ring->slots.count; k++)
            cr_assert (codec_equal (&slot_schema, &ring->slots.items[k], &one->slots.items[k]));
        for (size_t k = 0; k < ring->members.count; k++)
            cr_assert_eq (ring->members.items[k].left, one->members.items[k].left);
    }
    cr_assert_not_null (one);
}

/*  Slots that the rows of `viewer` still name as that node's. */
static size_t s_named (const mesh_t *mesh, size_t viewer, uint64_t id)
{
    size_t named = 0;
    const snapshot_t *ring = mesh_ring (mesh, viewer);
    for (size_t i = 0; i < ring->slots.count; i++)
        named += ring->slots.items[i].owner == id;
    return named;
}

Test (removal, only_of_a_member_that_does_not_answer)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    cr_assert_eq (removal_answer (&mesh, 0, "node3", "node3 answers"), STATUS_BAD_REQUEST);
    cr_assert_eq (removal_answer (&mesh, 0, "node1", "itself"), STATUS_BAD_REQUEST);
    cr_assert_eq (removal_answer (&mesh, 0, "node9", "no member named node9"), STATUS_BAD_REQUEST);
    uint64_t dead = mesh_id (&mesh, 2);
    mesh_stop (&mesh, 2);
    mesh_stop (&mesh, 0);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 2 * SECOND);
    unsigned events = mesh.nodes[1].member_events;
    removal_wish (&mesh, 0, "node3");
    mesh_run (&mesh, SECOND);
    cr_assert_null (mesh.nodes[0].answer, "it is not known yet whether that is dead");
    mesh_run (&mesh, 3500 * MS);
    cr_assert_eq (removal_status (&mesh, 0), STATUS_OK);
    cr_assert_eq (removal_answer (&mesh, 0, "node3", ""), STATUS_OK, "asked again");
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (removal_answer (&mesh, 1, "node3", ""), STATUS_OK, "asked elsewhere");
    s_check_agreement (&mesh, dead);
    cr_assert_eq (mesh.nodes[1].member_events, events + 1);
    cr_assert (mesh_said (&mesh, 1, "node3 is removed"));
    cr_assert (mesh_ring (&mesh, 0)->settled, "there is nobody who could hold its slots");
    cr_assert (mesh_ring (&mesh, 0)->heard && mesh_ring (&mesh, 1)->heard);
    mesh_close (&mesh);
}

/*  node1 and node4 share a zone, and so no partition. node1 is down. */
static void s_mourn_in_zones (mesh_t *mesh)
{
    mesh_open (mesh, 4, 16, 3);
    mesh_seed_first (mesh);
    for (size_t i = 0; i < 4; i++) {
        settings_t *settings = &mesh->nodes[i].settings;
        settings->r = settings->w = 2;
        snprintf (settings->zone, sizeof settings->zone, "zone%zu", i % 3);
        mesh_start (mesh, i);
    }
    cr_assert (mesh_settle (mesh, 0, 4, 15 * SECOND));
    mesh_stop (mesh, 0);
    mesh_run (mesh, 7 * SECOND);
}

/*  Asks node2 to remove node1 without consent to a loss. Returns true if the reply has `what`. */
static bool s_spare_says (mesh_t *mesh, uint32_t patience_ms, const char *what)
{
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin = (admin_t){.op = OP_REMOVE,
                             .node = bytes_copy ("node1", 5),
                             .patience_ms = patience_ms,
                             .replicated = true};
    message_destroy (&mesh->nodes[1].answer);
    mesh_tell (mesh, 1, ROLE_COORDINATOR, admin);
    mesh_run (mesh, patience_ms * MS);
    cr_assert_not_null (mesh->nodes[1].answer);
    char text[LIMIT_SENTENCE_BYTES];
    return strstr (hello_clean (mesh->nodes[1].answer->admin_reply.message, text), what) != NULL;
}

Test (removal, only_the_asked_node_judges_who_else_is_down)
{
    for (size_t blind = 1; blind < 3; blind++) {
        mesh_t mesh;
        s_mourn_in_zones (&mesh);
        mesh.cut[blind][3] = mesh.cut[3][blind] = true;
        mesh_run (&mesh, 7 * SECOND);
        cr_assert_eq (s_spare_says (&mesh, 1000, "node1 and node4 may have the only"), blind == 1);
        cr_assert_eq (removal_status (&mesh, 1), blind == 1 ? STATUS_UNAVAILABLE : STATUS_OK);
        mesh_close (&mesh);
    }
}

/*  A node that has just started may find the first member down before another has answered. */
Test (removal, waits_for_a_member_that_may_still_answer)
{
    mesh_t mesh;
    s_mourn_in_zones (&mesh);
    gossip_t *gossip = mesh.nodes[1].drive.core;
    watched_peer_t *peer = failure_detector_edit (&gossip->detector, mesh_id (&mesh, 3));
    mesh.cut[1][3] = mesh.cut[3][1] = true;
    mesh_run (&mesh, 10 * MS);
    peer->settled = peer->reachable = false;
    cr_assert (s_spare_says (&mesh, 500, "which members are down: try again"));
    mesh.cut[1][3] = mesh.cut[3][1] = false;
    s_spare_says (&mesh, 3000, "");
    cr_assert_eq (removal_status (&mesh, 1), STATUS_OK);
    mesh_close (&mesh);
}

Test (removal, not_while_another_member_reaches_it)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 4);
    uint64_t cut = mesh_id (&mesh, 2);
    mesh.cut[0][2] = mesh.cut[2][0] = true;
    mesh_run (&mesh, 7 * SECOND);
    cr_assert_not (mesh_reaches (&mesh, 0, 2));
    cr_assert_eq (removal_answer (&mesh, 0, "node3", "reaches it"), STATUS_BAD_REQUEST);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (removal_row (&mesh, 0, cut)->state, MEMBER_UP);
    cr_assert (mesh.nodes[2].up);
    mesh_close (&mesh);
}

/*  Members that may reach the node are busy for a moment. Their silence is no consent. */
Test (removal, not_while_a_witness_is_silent)
{
    for (unsigned dead = 0; dead < 2; dead++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 4, 4);
        mesh.cut[0][2] = mesh.cut[2][0] = true;
        if (dead)
            mesh_stop (&mesh, 2);
        mesh_run (&mesh, 7 * SECOND);
        cr_assert (!mesh_reaches (&mesh, 0, 2) && mesh_reaches (&mesh, 0, 1));
        mesh.cut[1][0] = mesh.cut[3][0] = true;
        removal_wish (&mesh, 0, "node3");
        mesh_run (&mesh, 4500 * MS);
        cr_assert_null (mesh.nodes[0].answer);
        mesh_run (&mesh, 500 * MS);
        cr_assert_eq (removal_status (&mesh, 0), STATUS_UNAVAILABLE, "that is said in time");
        const bytes_t why = mesh.nodes[0].answer->admin_reply.message;
        cr_assert_not_null (memmem (why.data, why.size, "did not confirm that", 20));
        mesh.cut[1][0] = mesh.cut[3][0] = false;
        mesh_run (&mesh, 3 * SECOND);
        removal_wish (&mesh, 0, "node3");
        mesh_run (&mesh, 200 * MS);
        cr_assert_eq (removal_status (&mesh, 0), dead ? STATUS_OK : STATUS_BAD_REQUEST);
        mesh_close (&mesh);
    }
}

Test (removal, waits_until_it_is_known_that_it_has_died)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 4);
    uint64_t dead = mesh_id (&mesh, 2);
    mesh_stop (&mesh, 2);
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.request = 9;
    admin->admin.op = OP_REMOVE;
    admin->admin.node = bytes_copy ("node3", 5);
    admin->admin.patience_ms = 20000;
    mesh_tell (&mesh, 0, ROLE_COORDINATOR, admin);
    mesh_run (&mesh, SECOND);
    cr_assert_null (mesh.nodes[0].answer);
    mesh_run (&mesh, 7 * SECOND);
    cr_assert_eq (removal_status (&mesh, 0), STATUS_OK);
    mesh_run (&mesh, SECOND);
    s_check_agreement (&mesh, dead);
    mesh_close (&mesh);
}

/*  Two members got one name on two sides of a cut; the later one ended when they met. */
Test (removal, of_two_of_one_name_the_dead_one_goes)
{
    for (unsigned when = 0; when < 4; when++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 4, 4);
        uint64_t ids[2] = {mesh_id (&mesh, 2), mesh_id (&mesh, 3)};
        size_t dead = 2 + when % 2;
        mesh_stop (&mesh, 2);
        mesh_stop (&mesh, 3);
        memcpy (mesh.nodes[2].settings.name, "twin", 5);
        memcpy (mesh.nodes[3].settings.name, "twin", 5);
        for (size_t i = 0; i < 4; i++) /* as their folders have it */
            for (size_t k = 0; k < mesh.nodes[i].folder.members.count; k++) {
                member_t *row = &mesh.nodes[i].folder.members.items[k];
                if (row->node != ids[0] && row->node != ids[1])
                    continue;
                bytes_clear (&row->name);
                row->name = bytes_copy ("twin", 4);
            }
        for (size_t i = 0; i < 4; i++) {
            mesh_stop (&mesh, i);
            bytes_clear (&mesh.nodes[i].folder.identity.node_name);
            mesh.nodes[i].folder.identity.node_name =
                bytes_copy (mesh.nodes[i].settings.name, strlen (mesh.nodes[i].settings.name));
            if (i != dead)
                mesh_start (&mesh, i);
        }
        mesh_run (&mesh, when < 2 ? 10 * SECOND : SECOND);
        message_t *admin = message_new (MESSAGE_admin);
        admin->admin.op = OP_REMOVE;
        admin->admin.node = bytes_copy ("twin", 4);
        admin->admin.patience_ms = 20000;
        mesh_tell (&mesh, 0, ROLE_COORDINATOR, admin);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_eq (removal_status (&mesh, 0), STATUS_OK);
        cr_assert_eq (removal_row (&mesh, 0, ids[dead - 2])->state, MEMBER_REMOVED);
        cr_assert_eq (removal_row (&mesh, 0, ids[3 - dead])->state, MEMBER_UP);
        mesh_close (&mesh);
    }
}

Test (removal, is_answered_when_it_is_on_disk)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 2, 3, 1);
    removal_wish (&mesh, 0, "node2");
    cr_assert_null (mesh.nodes[0].answer, "there is nobody to ask, but a disk to wait for");
    while (mesh.nodes[0].answer == NULL)
        mesh_run (&mesh, 100);
    const member_list_t *kept = &mesh.nodes[0].folder.members;
    for (size_t i = 0; i < kept->count; i++)
        cr_assert (kept->items[i].node != dead || kept->items[i].state == MEMBER_REMOVED);
    mesh_close (&mesh);
}

Test (removal, not_when_it_comes_back_while_others_are_asked)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 3, 3, 2);
    mesh.cut[1][0] = true;
    mesh_start (&mesh, 2);
    removal_wish (&mesh, 0, "node3");
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (mesh.nodes[0].answer->admin_reply.status, STATUS_BAD_REQUEST);
    cr_assert_eq (removal_row (&mesh, 0, dead)->state, MEMBER_UP);
    mesh_close (&mesh);
}

Test (removal, what_it_owned_is_rebuilt_by_others)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 4, 3, 1);
    size_t owned = s_named (&mesh, 0, dead);
    cr_assert_gt (owned, 0);
    cr_assert_eq (removal_answer (&mesh, 3, "node2", ""), STATUS_OK);
    mesh_run (&mesh, 3 * SECOND);
    s_check_agreement (&mesh, dead);
    cr_assert_eq (s_named (&mesh, 0, dead), 0);
    cr_assert (mesh_ring (&mesh, 0)->settled);
    const snapshot_t *ring = mesh_ring (&mesh, 0);
    cr_assert_eq (ring->slots.count, 48);
    for (size_t i = 0; i < ring->slots.count; i++) {
        const slot_t *row = &ring->slots.items[i];
        for (size_t k = i + 1; k < ring->slots.count; k++)
            cr_assert (row->partition != ring->slots.items[k].partition ||
                       row->owner != ring->slots.items[k].owner);
        if (row->force == 0)
            continue;
        owned--;
        cr_assert_eq (row->force, 1);
        cr_assert_eq (row->phase, SLOT_REBUILD, "the toy does not rebuild");
        cr_assert_eq (row->pending, 0);
    }
    cr_assert_eq (owned, 0, "and nothing else was written by force");
    mesh_close (&mesh);
}

Test (removal, one_after_the_other)
{
    mesh_t mesh;
    uint64_t first = s_mourn (&mesh, 5, 3, 1), second = mesh_id (&mesh, 0);
    mesh_stop (&mesh, 0); /* the founder has most of the lowest slots */
    mesh_run (&mesh, 7 * SECOND);
    cr_assert_eq (removal_answer (&mesh, 2, "node2", ""), STATUS_OK);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_gt (s_named (&mesh, 2, first), 0, "some wait for the other, who decides");
    cr_assert_not (mesh_ring (&mesh, 2)->settled);
    cr_assert_eq (removal_answer (&mesh, 4, "node1", ""), STATUS_OK);
    mesh_run (&mesh, 10 * SECOND);
    s_check_agreement (&mesh, first);
    s_check_agreement (&mesh, second);
    cr_assert_eq (s_named (&mesh, 2, first) + s_named (&mesh, 2, second), 0);
    cr_assert (mesh_ring (&mesh, 2)->settled && mesh_ring (&mesh, 4)->heard);
    for (size_t i = 2; i < 5; i++)
        cr_assert_eq (mesh_load (&mesh, 2, i), 16, "three are left, with n = 3");
    mesh_close (&mesh);
}

Test (removal, two_may_remove_the_same_at_once)
{
    for (unsigned same = 0; same < 2; same++) {
        mesh_t mesh;
        uint64_t dead = s_mourn (&mesh, 4, 3, 3);
        mesh.cut[0][1] = mesh.cut[1][0] = mesh.cut[2][1] = mesh.cut[1][2] = true;
        mesh_run (&mesh, 7 * SECOND);
        if (!same) { /* else both write the same row */
            uint64_t other = mesh_id (&mesh, 2);
            mesh_stop (&mesh, 2);
            mesh_run (&mesh, 7 * SECOND);
            cr_assert_eq (removal_answer (&mesh, 0, "node3", ""), STATUS_OK);
            cr_assert_neq (other, dead);
        }
        cr_assert_eq (removal_answer (&mesh, 0, "node4", ""), STATUS_OK);
        cr_assert_eq (removal_answer (&mesh, 1, "node4", ""), STATUS_OK);
        mesh_run (&mesh, 2 * SECOND);
        memset (mesh.cut, 0, sizeof mesh.cut);
        mesh_run (&mesh, 10 * SECOND);
        s_check_agreement (&mesh, dead);
        cr_assert_eq (s_named (&mesh, 0, dead), same ? 0 : s_named (&mesh, 1, dead));
        cr_assert (mesh_ring (&mesh, 1)->heard, "each has seen the other's table");
        mesh_close (&mesh);
    }
}

Test (removal, who_comes_back_is_told_and_ends)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 4, 3, 3);
    cr_assert_eq (removal_answer (&mesh, 0, "node4", ""), STATUS_OK);
    mesh_run (&mesh, 3 * SECOND);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_not (mesh.nodes[3].up);
    cr_assert_not_null (strstr (mesh.nodes[3].halted, "move its data directory aside"));
    cr_assert_eq (mesh.nodes[3].asides, 0);
    bool refused = false;
    for (size_t i = 0; i < 3; i++)
        refused |= mesh_said (&mesh, i, "refused node4");
    cr_assert (refused);
    s_check_agreement (&mesh, dead);
    for (size_t i = 0; i < 3; i++)
        mesh_stop (&mesh, i);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 100 * MS);
    cr_assert_not (mesh.nodes[3].up, "it is written down, and nobody needs to tell it again");
    mesh_close (&mesh);
}

Test (removal, who_was_only_cut_off_ends_when_it_hears_of_it)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 4);
    uint64_t cut = mesh_id (&mesh, 2);
    for (size_t i = 0; i < 4; i++)
        mesh.cut[i][2] = mesh.cut[2][i] = i != 2;
    mesh_run (&mesh, 7 * SECOND);
    cr_assert_eq (removal_answer (&mesh, 0, "node3", ""), STATUS_OK);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert (mesh.nodes[2].up);
    memset (mesh.cut, 0, sizeof mesh.cut);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert_not (mesh.nodes[2].up);
    cr_assert_not_null (strstr (mesh.nodes[2].halted, "was removed"));
    s_check_agreement (&mesh, cut);
    cr_assert_eq (s_named (&mesh, 0, cut), 0);
    mesh_close (&mesh);
}

Test (removal, its_name_comes_back_with_an_empty_folder)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 3, 3, 2);
    cr_assert_eq (removal_answer (&mesh, 0, "node3", ""), STATUS_OK);
    mesh_run (&mesh, SECOND);
    cr_assert_eq (s_named (&mesh, 0, dead), 16, "nobody is left who could take them");
    mesh_wipe (&mesh.nodes[2]);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 8 * SECOND);
    cr_assert (mesh.nodes[2].up, "%s", mesh.nodes[2].halted);
    uint64_t fresh = mesh_id (&mesh, 2);
    cr_assert_neq (fresh, 0);
    cr_assert_neq (fresh, dead);
    cr_assert_eq (removal_row (&mesh, 0, fresh)->state, MEMBER_UP);
    cr_assert_gt (removal_row (&mesh, 0, fresh)->joined, removal_row (&mesh, 0, dead)->left);
    s_check_agreement (&mesh, dead);
    cr_assert_eq (s_named (&mesh, 0, dead), 0);
    cr_assert_eq (s_named (&mesh, 0, fresh), 16);
    const snapshot_t *ring = mesh_ring (&mesh, 0);
    for (size_t i = 0; i < ring->slots.count; i++)
        cr_assert (ring->slots.items[i].owner != fresh ||
                   ring->slots.items[i].phase == SLOT_REBUILD);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 8 * SECOND);
    cr_assert_not_null (mesh_ring (&mesh, 3), "others may come too: slots with data move");
    mesh_close (&mesh);
}

Test (removal, what_nobody_holds_any_more_begins_anew_and_is_named)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 3, 1, 1);
    size_t owned = s_named (&mesh, 0, dead);
    mesh_stop (&mesh, 2);
    mesh_run (&mesh, 7 * SECOND);
    cr_assert_eq (removal_answer (&mesh, 0, "node2", ""), STATUS_OK);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_eq (s_named (&mesh, 0, dead), owned, "who is down might know better");
    cr_assert (mesh_said (&mesh, 0, "declared lost when all members answer"));
    cr_assert_not (mesh_ring (&mesh, 0)->settled);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 10 * SECOND);
    s_check_agreement (&mesh, dead);
    cr_assert_eq (s_named (&mesh, 0, dead), 0);
    const snapshot_t *ring = mesh_ring (&mesh, 0);
    for (size_t i = 0; i < ring->slots.count; i++) {
        owned -= ring->slots.items[i].force == 1;
        cr_assert_eq (ring->slots.items[i].phase, SLOT_READY);
    }
    cr_assert_eq (owned, 0);
    size_t named = 0;
    for (size_t i = 0; i < 3; i += 2)
        for (const char *at = mesh.nodes[i].log; (at = strstr (at, "are now empty")); at++)
            named++;
    cr_assert (named == 1 || named == 2, "%zu lines: each that gave some up says so, once", named);
    mesh_close (&mesh);
}

/*  A slot went to another node just before its owner died, and only that one knows yet. */
Test (removal, what_was_given_away_in_time_is_not_lost)
{
    mesh_t mesh;
    uint64_t dead = s_mourn (&mesh, 3, 1, 1);
    mesh.lost[MESSAGE_rows] = true;
    message_t *rows = message_new (MESSAGE_rows);
    slot_list_t *given = &rows->rows.slots;
    const snapshot_t *ring = mesh_ring (&mesh, 2);
    given->items = memory_new (ring->slots.count, sizeof *given->items);
    for (size_t i = 0; i < ring->slots.count; i++) {
        if (ring->slots.items[i].owner != dead)
            continue;
        slot_t *row = &given->items[given->count++];
        *row = ring->slots.items[i];
        row->version++;
        row->owner = mesh_id (&mesh, 2);
    }
    cr_assert_gt (given->count, 0);
    mesh_tell (&mesh, 2, ROLE_COORDINATOR, rows);
    mesh_run (&mesh, SECOND);
    cr_assert_eq (removal_answer (&mesh, 0, "node2", ""), STATUS_OK);
    mesh_run (&mesh, 10 * SECOND);
    mesh.lost[MESSAGE_rows] = false;
    mesh_run (&mesh, 10 * SECOND);
    s_check_agreement (&mesh, dead);
    ring = mesh_ring (&mesh, 0);
    for (size_t i = 0; i < ring->slots.count; i++)
        cr_assert_eq (ring->slots.items[i].force, 0);
    cr_assert_not (mesh_said (&mesh, 0, "are now empty"));
    mesh_close (&mesh);
}

/*  A node joins through an isolated member, and loses its folder. The other members admit it as a
 *  new node. */
Test (removal, who_comes_with_an_empty_folder_takes_its_former_self_out)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 3);
    mesh.nodes[3].settings.seeds_count = 0;
    mesh_seed (&mesh, 3, 1);
    for (size_t i = 0; i < 3; i += 2)
        for (size_t k = 1; k < 4; k += 2)
            mesh.cut[i][k] = mesh.cut[k][i] = true;
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 3 * SECOND);
    uint64_t former = mesh_id (&mesh, 3);
    cr_assert_neq (former, 0);
    mesh_stop (&mesh, 3);
    mesh_wipe (&mesh.nodes[3]);
    mesh.nodes[3].settings.seeds_count = 0;
    mesh_seed (&mesh, 3, 0);
    for (size_t i = 0; i < 3; i++)
        mesh.cut[i][3] = mesh.cut[3][i] = i == 1;
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_neq (mesh_id (&mesh, 3), former);
    memset (mesh.cut, 0, sizeof mesh.cut);
    mesh_run (&mesh, 20 * SECOND);
    s_check_agreement (&mesh, former);
    cr_assert_eq (removal_row (&mesh, 0, mesh_id (&mesh, 3))->state, MEMBER_UP);
    cr_assert (mesh_ring (&mesh, 0)->settled);
    mesh_close (&mesh);
}

/*  Another member tells the first node of one that bears its name. */
static void s_tell_of (mesh_t *mesh, uint64_t id, uint64_t version, const char *endpoint)
{
    message_t *message = message_new (MESSAGE_rows);
    member_list_t *list = &message->rows.members;
    list->items = memory_new (1, sizeof (member_t));
    codec_copy (&member_schema, removal_row (mesh, 0, mesh_id (mesh, 0)),
                &list->items[list->count++]);
    list->items[0].node = id;
    list->items[0].version = version;
    bytes_clear (&list->items[0].gossip);
    list->items[0].gossip = bytes_copy (endpoint, strlen (endpoint));
    message->from = (address_t){.node = mesh_id (mesh, 1), .role = ROLE_GOSSIP};
    message->origin = (origin_t){.cluster = mesh_ring (mesh, 0)->identity.cluster,
                                 .nonce = mesh->nodes[1].nonce,
                                 .clock_ms = mesh->now_us / 1000};
    mesh_step (mesh, &mesh->nodes[0], (event_t){.kind = EVENT_MESSAGE, .message = message});
    message_destroy (&message);
}

Test (removal, who_has_moved_away_from_our_endpoint_is_not_our_former_self)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    s_tell_of (&mesh, 77, 1, mesh.nodes[0].settings.gossip);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (removal_row (&mesh, 0, 77)->state, MEMBER_UP, "newer rows may be on their way");
    s_tell_of (&mesh, 77, 2, "tcp://elsewhere:7103");
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_eq (removal_row (&mesh, 0, 77)->state, MEMBER_UP);
    s_tell_of (&mesh, 77, 3, mesh.nodes[0].settings.gossip);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (removal_row (&mesh, 0, 77)->state, MEMBER_REMOVED);
    mesh_close (&mesh);
}
