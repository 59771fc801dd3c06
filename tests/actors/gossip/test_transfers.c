/*  test_transfers.c - slots with data move between nodes: each step, with refusals, lost messages
 *  and restarts.
 */
#include "actors/gossip/moves/slot_phase.h"
#include "transfers_rig.h"

#define GIVER 0u
#define JOINER 3u

/* ---- what is waited for ---- */

/*  The fourth node has its share, and nothing goes on. */
static bool s_joined (const rig_t *rig)
{
    for (size_t node = 0; node < 4; node++)
        if (rig_load (rig, node) != 12 || rig_table (rig, 0) == NULL ||
            rig_state (rig, 0, node) != MEMBER_UP)
            return false;
    return rig_at_rest (rig);
}

static const slot_t *s_pending (const rig_t *rig, size_t viewer)
{
    const cluster_state_t *table = rig_table (rig, viewer);
    for (uint32_t p = 0; table != NULL && p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++)
            if (cluster_state_slot (table, p, slot)->pending != 0 &&
                cluster_state_slot (table, p, slot)->owner == rig_id (rig, GIVER))
                return cluster_state_slot (table, p, slot);
    return NULL;
}

static bool s_offered (const rig_t *rig)
{
    return strstr (rig->mesh.nodes[GIVER].moves, " offer\n") != NULL;
}

static bool s_promised (const rig_t *rig)
{
    return rig->mesh.nodes[JOINER].accepted > 0;
}

static bool s_dual_at_giver (const rig_t *rig)
{
    return s_pending (rig, GIVER) != NULL;
}

static bool s_dual_at_taker (const rig_t *rig)
{
    return s_pending (rig, JOINER) != NULL;
}

static bool s_retired (const rig_t *rig)
{
    return strstr (rig->mesh.nodes[GIVER].moves, " retire\n") != NULL;
}

static bool s_owns_one (const rig_t *rig)
{
    return rig_load (rig, JOINER) > 0;
}

static bool s_aborted (const rig_t *rig)
{
    return strstr (rig->mesh.nodes[GIVER].moves, " aborted\n") != NULL;
}

/* ---- the way of a slot ---- */

Test (transfers, the_whole_way)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    slot_t before[RIG_PARTITIONS][3];
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++)
            before[p][slot] = *cluster_state_slot (rig_table (&rig, 0), p, slot);
    mesh_start (&rig.mesh, JOINER);
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    unsigned moved = 0;
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++) {
            const slot_t *row = cluster_state_slot (rig_table (&rig, 1), p, slot);
            bool same = row->owner == before[p][slot].owner;
            moved += !same;
            cr_assert_eq (row->version, before[p][slot].version + (same ? 0 : 2));
            cr_assert_eq (row->force, before[p][slot].force);
        }
    cr_assert_eq (moved, 12, "no more than its share, and %u went", moved);
    cr_assert_eq (rig.rebuilt, 0, "what comes whole is not rebuilt");
    for (size_t giver = 0; giver < 3; giver++) {
        const char *offer = strstr (rig.mesh.nodes[giver].moves, " offer\n");
        const char *dual = strstr (rig.mesh.nodes[giver].moves, " dual\n");
        const char *retire = strstr (rig.mesh.nodes[giver].moves, " retire\n");
        cr_assert (offer != NULL && dual != NULL && retire != NULL && offer < dual &&
                   dual < retire);
        cr_assert_null (strstr (rig.mesh.nodes[giver].moves, "aborted"));
        cr_assert_not_null (strstr (rig.mesh.nodes[giver].moves, " > node4 "));
    }
    cr_assert_eq (rig.mesh.nodes[JOINER].declined, 0);
    rig_close (&rig);
}

/*  A rebuild would answer no reads, and need all other owners. */
Test (transfers, a_copy_is_whole_also_at_a_node_that_once_lost_its_disk)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    mesh_start (&rig.mesh, JOINER);
    cr_assert (rig_until (&rig, s_offered, 60 * SECOND));
    ((gossip_t *) rig.mesh.nodes[JOINER].drive.core)->table.identity.adopted = true;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    cr_assert_eq (rig.rebuilt, 0);
    rig_close (&rig);
}

Test (transfers, not_before_the_membership_is_quiet)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    mesh_start (&rig.mesh, JOINER);
    while (cluster_state_member (rig_table (&rig, GIVER), rig_id (&rig, JOINER)) == NULL ||
           rig_id (&rig, JOINER) == 0)
        rig_step (&rig);
    rig_run (&rig, 900 * MS);
    cr_assert_not (s_offered (&rig));
    cr_assert (rig_until (&rig, s_offered, 5 * SECOND));
    rig_close (&rig);
}

Test (transfers, a_slot_that_has_moved_makes_room_for_the_next)
{
    rig_t rig;
    rig_open (&rig, 4, 4);
    rig.mesh.nodes[GIVER].bytes = UINT64_C (1) << 40;
    rig_leave (&rig, GIVER);
    cr_assert (rig_until (&rig, s_offered, 5 * SECOND));
    cr_assert_gt (rig_load (&rig, GIVER), TRANSFERS_WINDOW_MIN);
    rig_run (&rig, 500 * MS);
    cr_assert_eq (rig_load (&rig, GIVER), 0);
    rig_close (&rig);
}

Test (transfers, the_bytes_of_the_slots_decide_how_many_move_at_once)
{
    static const struct {
        uint64_t slot_bytes;
        unsigned going;
    } cases[] = {
        {UINT64_C (1) << 40, TRANSFERS_WINDOW_MIN}, {TRANSFERS_WINDOW_BYTES / 10, 10}, {100, 12}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        rig_t rig;
        rig_open (&rig, 5, 4);
        rig.streams = false;
        rig.mesh.nodes[2].bytes = 12 * cases[i].slot_bytes;
        rig_run (&rig, 2 * SECOND);
        mesh_start (&rig.mesh, 4);
        rig_leave (&rig, 2); /* which has twelve, all to be given */
        rig_run (&rig, 15 * SECOND);
        cr_assert_eq (rig_going (&rig, 2), cases[i].going, "case %zu", i);
        rig_close (&rig);
    }
}

static void s_pause (rig_t *rig, size_t node, bool paused)
{
    message_t *allowance = message_new (MESSAGE_allowance);
    allowance->allowance.slices = 1;
    allowance->allowance.transfers_paused = paused;
    mesh_tell (&rig->mesh, node, ROLE_COORDINATOR, allowance);
}

Test (transfers, what_a_paused_node_has_stays)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.streams = false;
    mesh_start (&rig.mesh, JOINER);
    cr_assert (rig_until (&rig, s_dual_at_giver, 60 * SECOND));
    s_pause (&rig, GIVER, true);
    rig_run (&rig, SECOND);
    cr_assert_eq (rig_going (&rig, GIVER), 0, "what was on its way is given up");
    size_t load = rig_load (&rig, GIVER);
    rig.streams = true;
    rig_run (&rig, 30 * SECOND);
    cr_assert_eq (rig_going (&rig, GIVER), 0);
    cr_assert_eq (rig_load (&rig, GIVER), load);
    cr_assert_not (s_joined (&rig));
    s_pause (&rig, GIVER, false);
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    cr_assert_lt (rig_load (&rig, GIVER), load);
    rig_close (&rig);
}

Test (transfers, what_is_being_rebuilt_stays)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mends = false;
    slot_t row = *cluster_state_slot (rig_table (&rig, GIVER), 3, 0);
    message_t *doubt = message_new (MESSAGE_slot_damaged);
    doubt->slot_damaged.id = (slot_id_t){.partition = row.partition, .slot = row.slot};
    doubt->slot_damaged.version = row.version;
    mesh_tell (&rig.mesh, rig_index (&rig, row.owner), ROLE_REPLICA, doubt);
    mesh_start (&rig.mesh, JOINER);
    rig_run (&rig, 30 * SECOND);
    for (uint8_t slot = 0; slot < 3; slot++) {
        const slot_t *now = cluster_state_slot (rig_table (&rig, GIVER), 3, slot);
        cr_assert (now->pending == 0 && now->owner != rig_id (&rig, JOINER),
                   "a partition that is being rebuilt stays as it is");
    }
    cr_assert_gt (rig_load (&rig, JOINER), 0);
    rig.mends = true;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    rig_close (&rig);
}

/*  An empty slot is given away. During the owner's flush another node stores the first record, so
 *  slots are offered. This slot is not: the empty move and the move would have the same version. */
Test (transfers, what_is_being_given_away_is_not_offered)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 3);
    mesh_start (&mesh, JOINER);
    const gossip_t *giver = mesh.nodes[GIVER].drive.core;
    mesh.nodes[GIVER].flush_us = 8 * SECOND;
    while (giver->persist.in_flight == NULL ||
           giver->persist.in_flight->persist_rows.empty_moves.count == 0)
        mesh_run (&mesh, 10 * MS);
    const slot_t empty_move = giver->persist.in_flight->persist_rows.empty_moves.items[0];
    mesh_fill (&mesh, 1, 0);
    mesh_run (&mesh, 7 * SECOND);
    cr_assert (gossip_data (giver));
    cr_assert_not_null (giver->persist.in_flight);
    cr_assert_eq (
        cluster_state_newest_slot (&giver->table, empty_move.partition, empty_move.slot)->version,
        empty_move.version - 1, "the next version is the empty move's");
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (cluster_state_slot (&giver->table, empty_move.partition, empty_move.slot)->owner,
                  empty_move.owner);
    mesh_close (&mesh);
}

/*  Meanwhile the owner finds that all its slots lack data, because another process of it took
 *  writes. */
Test (transfers, what_is_being_given_away_is_to_be_rebuilt_only_where_it_stays)
{
    for (int stays = 0; stays < 2; stays++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 4, 3);
        mesh_start (&mesh, JOINER);
        gossip_t *giver = mesh.nodes[GIVER].drive.core;
        mesh.nodes[GIVER].flush_us = SECOND / 2;
        for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
            mesh.nodes[GIVER].full[p] = stays; /* since the last store_stats */
        while (giver->persist.in_flight == NULL ||
               giver->persist.in_flight->persist_rows.empty_moves.count == 0)
            mesh_run (&mesh, 10 * MS);
        const slot_t empty_move = giver->persist.in_flight->persist_rows.empty_moves.items[0];
        const slot_t *newest =
            cluster_state_newest_slot (&giver->table, empty_move.partition, empty_move.slot);
        slot_phase_set_all (giver, SLOT_REBUILD);
        cr_assert_eq (newest->version, empty_move.version - 1, "one version would have two owners");
        mesh_run (&mesh, SECOND);
        cr_assert_eq (newest->owner, stays ? giver->node : empty_move.owner);
        cr_assert (!stays || newest->phase == SLOT_REBUILD);
        mesh_close (&mesh);
    }
}

/*  The slot of a partition that the node owns; 3: none. */
static uint8_t s_slot_of (const cluster_state_t *table, uint32_t partition, uint64_t node)
{
    uint8_t slot = 0;
    while (slot < 3 && cluster_state_slot (table, partition, slot)->owner != node)
        slot++;
    return slot;
}

/*  Two owners that do not reach each other each give an empty slot of one partition to the same
 *  node. */
Test (transfers, a_second_slot_that_is_given_is_not_ready)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 4);
    const gossip_t *taker = mesh.nodes[JOINER].drive.core;
    uint32_t p = 0;
    while (s_slot_of (&taker->table, p, taker->node) == 3 ||
           s_slot_of (&taker->table, p, mesh_id (&mesh, GIVER)) == 3)
        p++;
    uint8_t own = s_slot_of (&taker->table, p, taker->node);
    uint8_t given = s_slot_of (&taker->table, p, mesh_id (&mesh, GIVER));
    message_t *rows = message_new (MESSAGE_rows);
    rows->rows.slots.items = memory_new (1, sizeof (slot_t));
    rows->rows.slots.items[rows->rows.slots.count++] =
        (slot_t){.partition = p, .slot = given, .version = 100, .owner = taker->node};
    mesh_tell (&mesh, JOINER, ROLE_COORDINATOR, rows);
    const slot_t *taken = cluster_state_newest_slot (&taker->table, p, given);
    cr_assert (taken->owner == taker->node && taken->version == 101);
    cr_assert_eq (taken->phase, SLOT_REBUILD);
    cr_assert_eq (cluster_state_newest_slot (&taker->table, p, own)->phase, SLOT_READY);
    mesh_run (&mesh, 10 * SECOND);
    unsigned slots = 0;
    for (uint8_t slot = 0; slot < 3; slot++)
        slots += cluster_state_slot (&taker->table, p, slot)->owner == taker->node;
    cr_assert_eq (slots, 1, "the other goes to who should have it");
    mesh_close (&mesh);
}

/* ---- no, and no answer ---- */

Test (transfers, an_offer_is_declined)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mesh.nodes[JOINER].read_only = true;
    mesh_start (&rig.mesh, JOINER);
    rig_run (&rig, 15 * SECOND);
    cr_assert_eq (rig.mesh.nodes[JOINER].accepted, 0);
    cr_assert_gt (rig.mesh.nodes[JOINER].declined, 3);
    cr_assert_lt (rig.mesh.nodes[JOINER].declined, 12 * 15, "each is asked about once a second");
    cr_assert_str_eq (rig.mesh.nodes[JOINER].objection, "its disk is nearly full");
    cr_assert (rig_at_rest (&rig));
    rig.mesh.nodes[JOINER].read_only = false;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    rig_close (&rig);
}

Test (transfers, who_takes_may_change_its_mind)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.streams = false;
    mesh_start (&rig.mesh, JOINER);
    cr_assert (rig_until (&rig, s_dual_at_taker, 20 * SECOND));
    rig.mesh.nodes[JOINER].read_only = true;
    cr_assert (rig_until (&rig, rig_at_rest, 5 * SECOND), "the moves are given up");
    cr_assert (s_aborted (&rig));
    cr_assert_eq (rig_load (&rig, GIVER), 16);
    rig.mesh.nodes[JOINER].read_only = false;
    rig.streams = true;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    rig_close (&rig);
}

Test (transfers, an_offer_is_not_answered)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mesh.lost[MESSAGE_offer_reply] = true;
    mesh_start (&rig.mesh, JOINER);
    rig_run (&rig, 15 * SECOND);
    cr_assert (s_promised (&rig));
    cr_assert (rig_at_rest (&rig));
    cr_assert_eq (rig_load (&rig, JOINER), 0);
    rig.mesh.lost[MESSAGE_offer_reply] = false;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    rig_close (&rig);
}

/*  An offer as a member's gossip sends it. Whether it was taken. */
static bool s_ask (rig_t *rig, size_t owner, size_t taker, const slot_t *row, uint64_t version)
{
    mesh_node_t *to = &rig->mesh.nodes[taker];
    unsigned accepted = to->accepted, declined = to->declined;
    message_t *offer = message_new (MESSAGE_offer);
    offer->from = (address_t){.node = rig_id (rig, owner), .role = ROLE_GOSSIP};
    offer->origin = (origin_t){.cluster = rig_table (rig, owner)->identity.cluster,
                               .nonce = rig->mesh.nodes[owner].nonce,
                               .clock_ms = rig->mesh.now_us / 1000};
    offer->offer.id = (slot_id_t){.partition = row->partition, .slot = row->slot};
    offer->offer.version = version;
    mesh_step (&rig->mesh, to, (event_t){.kind = EVENT_MESSAGE, .message = offer});
    message_destroy (&offer);
    cr_assert_eq (to->accepted + to->declined, accepted + declined + 1);
    return to->accepted > accepted;
}

Test (transfers, never_two_slots_of_a_partition)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mesh.lost[MESSAGE_offer] = true; /* but for those of the test */
    mesh_start (&rig.mesh, JOINER);
    rig_run (&rig, 3 * SECOND);
    const slot_t first = *cluster_state_slot (rig_table (&rig, 0), 5, 0);
    const slot_t second = *cluster_state_slot (rig_table (&rig, 0), 5, 1);
    const slot_t elsewhere = *cluster_state_slot (rig_table (&rig, 0), 6, 1);
    size_t one = rig_index (&rig, first.owner), other = rig_index (&rig, second.owner);
    cr_assert (s_ask (&rig, one, JOINER, &first, first.version));
    cr_assert_not (s_ask (&rig, other, JOINER, &second, second.version), "one is promised");
    cr_assert_str_eq (rig.mesh.nodes[JOINER].objection, "it has another slot of that partition");
    cr_assert (s_ask (&rig, one, JOINER, &first, first.version), "the same again is the same");
    cr_assert (
        s_ask (&rig, rig_index (&rig, elsewhere.owner), JOINER, &elsewhere, elsewhere.version));
    cr_assert_not (s_ask (&rig, one, other, &first, first.version), "it owns one");
    mesh_run (&rig.mesh, 6 * SECOND);
    cr_assert (s_ask (&rig, other, JOINER, &second, second.version), "a promise does not last");
    rig_close (&rig);
}

Test (transfers, an_offer_goes_by_the_row)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mesh.lost[MESSAGE_offer] = true;
    mesh_start (&rig.mesh, JOINER);
    rig_run (&rig, 3 * SECOND);
    const slot_t row = *cluster_state_slot (rig_table (&rig, 0), 5, 0);
    size_t owner = rig_index (&rig, row.owner);
    cr_assert_not (s_ask (&rig, owner, JOINER, &row, row.version + 1));
    cr_assert_not (s_ask (&rig, owner, JOINER, &row, row.version - 1));
    cr_assert_not (s_ask (&rig, (owner + 1) % 3, JOINER, &row, row.version), "not its own");
    const slot_t nowhere = {.partition = RIG_PARTITIONS, .slot = 0};
    cr_assert_not (s_ask (&rig, owner, JOINER, &nowhere, 0));
    cr_assert (s_ask (&rig, owner, JOINER, &row, row.version));
    rig_close (&rig);
}

/* ---- ends of processes, step by step ---- */

typedef struct {
    const char *name;
    bool (*at) (const rig_t *rig);
    message_type_t lost; /* so that it goes no further; MESSAGE_COUNT: nothing is */
    bool streams;
} stage_t;

static const stage_t STAGES[] = {
    {"offered", s_offered, MESSAGE_offer_reply, true},
    {"promised", s_promised, MESSAGE_offer_reply, true},
    {"dual at the giver", s_dual_at_giver, MESSAGE_COUNT, false},
    {"dual at both", s_dual_at_taker, MESSAGE_COUNT, false},
    {"transfer_done", s_dual_at_taker, MESSAGE_transfer_done, true},
    {"retired", s_retired, MESSAGE_COUNT, true},
    {"taken", s_owns_one, MESSAGE_COUNT, true},
};

#define STAGES_COUNT (sizeof STAGES / sizeof *STAGES)

/*  A cluster whose fourth node joins, up to the stage. */
static void s_open_at (rig_t *rig, const stage_t *stage)
{
    rig_open (rig, 4, 3);
    rig->streams = stage->streams;
    if (stage->lost != MESSAGE_COUNT)
        rig->mesh.lost[stage->lost] = true;
    mesh_start (&rig->mesh, JOINER);
    cr_assert (rig_until (rig, stage->at, 30 * SECOND), "never %s", stage->name);
}

static void s_go_on (rig_t *rig, const stage_t *stage)
{
    memset (rig->mesh.lost, 0, sizeof rig->mesh.lost);
    rig->streams = true;
    cr_assert (rig_until (rig, s_joined, 90 * SECOND), "not whole again after: %s", stage->name);
    rig_close (rig);
}

Test (transfers, the_taker_starts_again)
{
    for (size_t i = 0; i < STAGES_COUNT; i++) {
        rig_t rig;
        s_open_at (&rig, &STAGES[i]);
        rig_restart (&rig, JOINER);
        s_go_on (&rig, &STAGES[i]);
    }
}

Test (transfers, the_giver_starts_again)
{
    for (size_t i = 0; i < STAGES_COUNT; i++) {
        rig_t rig;
        s_open_at (&rig, &STAGES[i]);
        rig_restart (&rig, GIVER);
        s_go_on (&rig, &STAGES[i]);
    }
}

Test (transfers, the_taker_is_gone_for_a_while)
{
    for (size_t i = 0; i < STAGES_COUNT; i++) {
        rig_t rig;
        s_open_at (&rig, &STAGES[i]);
        rig_stop (&rig, JOINER);
        rig_run (&rig, 10 * SECOND);
        cr_assert_null (s_pending (&rig, GIVER), "it still waits, at: %s", STAGES[i].name);
        cr_assert (i < 2 || i > 4 || s_aborted (&rig), "%s", STAGES[i].name);
        mesh_start (&rig.mesh, JOINER);
        s_go_on (&rig, &STAGES[i]);
    }
}

Test (transfers, the_giver_is_gone_for_a_while)
{
    for (size_t i = 0; i < STAGES_COUNT; i++) {
        rig_t rig;
        s_open_at (&rig, &STAGES[i]);
        rig_stop (&rig, GIVER);
        rig_run (&rig, 10 * SECOND);
        mesh_start (&rig.mesh, GIVER);
        s_go_on (&rig, &STAGES[i]);
    }
}

/*  The receiver reports a complete copy, and restarts before the row comes that makes it the
 *  owner. */
Test (transfers, a_new_process_does_not_know_what_the_old_one_had)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mends = false;
    mesh_start (&rig.mesh, JOINER);
    while (!s_dual_at_taker (&rig))
        rig_step (&rig);
    rig.mesh.lost[MESSAGE_rows] = rig.mesh.lost[MESSAGE_digest] = true;
    cr_assert (rig_until (&rig, s_retired, 10 * SECOND));
    rig_run (&rig, SECOND);
    rig_restart (&rig, JOINER);
    memset (rig.mesh.lost, 0, sizeof rig.mesh.lost);
    cr_assert (rig_until (&rig, s_owns_one, 20 * SECOND));
    unsigned waits = 0;
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++) {
            const slot_t *row = cluster_state_slot (rig_table (&rig, JOINER), p, slot);
            waits += row->owner == rig_id (&rig, JOINER) && row->phase == SLOT_REBUILD;
        }
    cr_assert_gt (waits, 0);
    rig.mends = true;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    cr_assert_geq (rig.rebuilt, waits);
    rig_close (&rig);
}

/*  A copy that was streamed under one row does not count for the next row. */
Test (transfers, what_was_said_of_a_former_row_does_not_count)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.mesh.lost[MESSAGE_transfer_done] = true;
    mesh_start (&rig.mesh, JOINER);
    cr_assert (rig_until (&rig, s_dual_at_taker, 20 * SECOND));
    const slot_t row = *s_pending (&rig, JOINER);
    rig_run (&rig, SECOND);
    rig.silent = true;
    memset (rig.mesh.lost, 0, sizeof rig.mesh.lost);
    message_t *streamed = message_new (MESSAGE_transfer_done);
    streamed->from = (address_t){.node = rig_id (&rig, JOINER), .role = ROLE_GOSSIP};
    streamed->origin = (origin_t){.cluster = rig_table (&rig, GIVER)->identity.cluster,
                                  .nonce = rig.mesh.nodes[JOINER].nonce,
                                  .clock_ms = rig.mesh.now_us / 1000};
    streamed->transfer_done.id = (slot_id_t){.partition = row.partition, .slot = row.slot};
    for (int off = -1; off <= 1; off += 2) {
        streamed->transfer_done.version = row.version + (uint64_t) (int64_t) off;
        mesh_step (&rig.mesh, &rig.mesh.nodes[GIVER],
                   (event_t){.kind = EVENT_MESSAGE, .message = streamed});
    }
    streamed->transfer_done.version = row.version;
    streamed->from.node = rig_id (&rig, 1);
    streamed->origin.nonce = rig.mesh.nodes[1].nonce;
    mesh_step (&rig.mesh, &rig.mesh.nodes[GIVER],
               (event_t){.kind = EVENT_MESSAGE, .message = streamed});
    message_destroy (&streamed);
    rig_run (&rig, SECOND);
    cr_assert_eq (cluster_state_slot (rig_table (&rig, GIVER), row.partition, row.slot)->version,
                  row.version);
    rig.silent = false;
    cr_assert (rig_until (&rig, s_joined, 60 * SECOND));
    rig_close (&rig);
}

/*  Processes end at any moment, both sides, again and again. */
Test (transfers, whatever_ends_when, .timeout = 300)
{
    for (uint64_t seed = 1; seed <= 24; seed++) {
        rig_t rig;
        rng_t rng;
        rng_seed (&rng, seed);
        rig_open (&rig, 4, 3);
        mesh_start (&rig.mesh, JOINER);
        rig_run (&rig, 3 * SECOND);
        for (unsigned round = 0; round < 6; round++) {
            rig_run (&rig, (1 + rng_below (&rng, 150)) * RIG_STEP_US);
            size_t victim = rng_below (&rng, 2) == 0 ? JOINER : (size_t) rng_below (&rng, 3);
            if (rng_below (&rng, 3) == 0) {
                rig_stop (&rig, victim);
                rig_run (&rig, rng_below (&rng, 800) * RIG_STEP_US);
                mesh_start (&rig.mesh, victim);
            } else
                rig_restart (&rig, victim);
        }
        cr_assert (rig_until (&rig, s_joined, 120 * SECOND), "seed %llu",
                   (unsigned long long) seed);
        rig_close (&rig);
    }
}
