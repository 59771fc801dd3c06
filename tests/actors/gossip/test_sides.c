/*  test_sides.c - two sides of a partition remove each other's members, and meet again. All nodes
 *  agree on the remaining members.
 */
#include "removal_rig.h"

static void s_open (mesh_t *mesh)
{
    mesh_open (mesh, 6, 16, 3);
    mesh_seed_selfishly (mesh);
    for (size_t i = 0; i < 6; i++) {
        mesh->nodes[i].settings.repair_s = 1;
        mesh->nodes[i].settings.grace_s = 1000;
        mesh_start (mesh, i);
    }
    cr_assert (mesh_settle (mesh, 0, 6, 30 * SECOND));
}

/*  The first three nodes do not reach the others, and know it. */
static void s_cut (mesh_t *mesh)
{
    for (size_t i = 0; i < 36; i++)
        mesh->cut[i / 6][i % 6] = i / 6 / 3 != i % 6 / 3;
    mesh_run (mesh, 8 * SECOND);
}

static void s_divide (mesh_t *mesh)
{
    s_open (mesh);
    s_cut (mesh);
}

/*  Ends the partition. The remaining nodes, a bit each, must have equal tables in which they are up
 *  and hold all slots. */
static unsigned s_reunite (mesh_t *mesh)
{
    unsigned left = 0;
    const snapshot_t *one = NULL;
    memset (mesh->cut, 0, sizeof mesh->cut);
    mesh_run (mesh, 60 * SECOND);
    for (size_t i = 0; i < 6; i++) {
        const snapshot_t *ring = mesh_ring (mesh, i);
        if (!mesh->nodes[i].up)
            continue;
        left |= 1u << i;
        one = one != NULL ? one : ring;
        cr_assert_eq (ring->members.count, 6);
        cr_assert_eq (ring->slots.count, 48);
        for (size_t k = 0; k < 6; k++) {
            uint64_t id = mesh->nodes[k].folder.identity.node;
            cr_assert_eq (removal_row (mesh, i, id)->state,
                          mesh->nodes[k].up ? MEMBER_UP : MEMBER_REMOVED);
        }
        for (size_t k = 0; k < 48; k++) {
            const slot_t *row = &ring->slots.items[k];
            cr_assert (codec_equal (&slot_schema, row, &one->slots.items[k]));
            cr_assert_eq (removal_row (mesh, i, row->owner)->state, MEMBER_UP);
        }
    }
    return left;
}

Test (sides, of_two_sides_that_remove_each_other_one_stays)
{
    static const char *const names[] = {"node1", "node2", "node3", "node4", "node5", "node6"};
    for (unsigned round = 0; round < 10; round++) {
        mesh_t mesh;
        s_divide (&mesh);
        for (size_t i = 0; i < 3; i++) { /* by one operator, or by one at each node */
            removal_answer (&mesh, round % 2 ? i : 0, names[3 + i], "");
            removal_answer (&mesh, round % 2 ? 3 + i : 3, names[i], "");
            mesh_run (&mesh, round * 100 * MS);
        }
        unsigned left = s_reunite (&mesh);
        cr_assert (left == 7 || left == 56, "%x", left);
        mesh_close (&mesh);
    }
}

/*  Members of the other side that were not removed stay too, and learn the membership. */
Test (sides, who_was_removed_by_the_other_side_is_a_member_again_with_its_slots)
{
    for (unsigned seed = 0; seed < 10; seed++) {
        mesh_t mesh;
        s_divide (&mesh);
        mesh_run (&mesh, seed * 77 * MS);
        removal_answer (&mesh, seed % 2 ? 0 : 2, "node5", "");
        removal_answer (&mesh, 3, seed % 2 ? "node2" : "node1", "");
        mesh_run (&mesh, 5 * SECOND);
        unsigned left = s_reunite (&mesh);
        unsigned first = 63 & ~16u, other = 63 & ~(seed % 2 ? 2u : 1u);
        cr_assert (left == first || left == other, "%x", left);
        mesh_close (&mesh);
    }
}

/*  A member that is gone for good needs no greeting, but these members still run. */
Test (sides, sides_that_have_no_seed_in_common_meet_too)
{
    mesh_t mesh;
    s_divide (&mesh);
    for (size_t i = 0; i < 36; i++) /* seeds of the other side: the node itself, in their place */
        if (i / 6 / 3 != i % 6 / 3)
            for (size_t seed = 0; seed < mesh.nodes[i / 6].settings.seeds_count; seed++)
                if (strcmp (mesh.nodes[i / 6].seeds[seed], mesh.nodes[i % 6].settings.gossip) == 0)
                    memcpy (mesh.nodes[i / 6].seeds[seed], mesh.nodes[i / 6].settings.gossip,
                            sizeof mesh.nodes[0].seeds[0]);
    for (size_t i = 0; i < 3; i++) {
        char one[] = "node1", other[] = "node4";
        one[4] = (char) (one[4] + i);
        other[4] = (char) (other[4] + i);
        removal_answer (&mesh, 0, other, "");
        removal_answer (&mesh, 3, one, "");
    }
    unsigned left = s_reunite (&mesh);
    cr_assert (left == 7 || left == 56, "%x", left);
    mesh_close (&mesh);
}

/*  Some removed nodes learn of their removal later. Data that is handed over to them would be
 *  lost. */
Test (sides, the_side_that_goes_hands_over_to_the_one_that_stays)
{
    for (unsigned round = 0; round < 10; round++) {
        mesh_t mesh;
        unsigned gone = 0;
        s_open (&mesh);
        for (size_t i = 0; i < 6; i++)
            mesh_fill (&mesh, i, 1);
        mesh_run (&mesh, 10 * SECOND + round * 77 * MS);
        s_cut (&mesh);
        for (size_t i = 0; i < 3; i++) {
            char one[] = "node1", other[] = "node4";
            one[4] = (char) (one[4] + i);
            other[4] = (char) (other[4] + i);
            removal_answer (&mesh, 0, other, "");
            removal_answer (&mesh, 3, one, "");
        }
        memset (mesh.cut, 0, sizeof mesh.cut);
        mesh_run (&mesh, 25 * SECOND);
        for (size_t i = 0; i < 6; i++)
            cr_assert (mesh.nodes[i].up, "node%zu holds a record: %s", i + 1, mesh.nodes[i].halted);
        for (size_t i = 0; i < 6; i++)
            mesh.nodes[i].keys = 0; /* the owners have all records: actors/antientropy/cleanup.h */
        mesh_run (&mesh, 25 * SECOND);
        for (size_t i = 0; i < 6; i++) {
            gone += !mesh.nodes[i].up;
            cr_assert (mesh.nodes[i].up || strstr (mesh.nodes[i].halted, "has handed over all"),
                       "%s", mesh.nodes[i].halted);
        }
        cr_assert_eq (gone, 3);
        mesh_close (&mesh);
    }
}
