/*  test_cleanup.c - records of former slots are deleted when the owners have them, and no sooner.
 */
#include "antientropy_rig.h"

#include "actors/antientropy/cleanup.h"
#include "core/capabilities.h"
#include "messages/minmax.h"

#define COUNT 100u
#define SLICE 16u /* records that are deleted at once */

/* ---- the replica here ---- */

static uint64_t s_record_bytes; /* that it reports for each deleted record */

/*  Whether a slot of the partition is ours, or on its way to us. */
static bool s_concerns (const rig_t *rig, uint32_t partition)
{
    for (uint8_t slot = 0; slot < 2; slot++)
        if (rig_slot (rig, partition, slot)->owner == 1 ||
            rig_slot (rig, partition, slot)->pending == 1)
            return true;
    return false;
}

/*  Records of a partition here, from the first on. */
static size_t s_records (const rig_t *rig, uint32_t partition, size_t *first)
{
    const fake_t *node = &rig->nodes[1];
    size_t count = 0;
    for (size_t i = node->count; i-- > 0;)
        if (ring_partition (2, node->items[i].hash) == partition) {
            *first = i;
            count++;
        }
    return count;
}

static message_t *s_list (const rig_t *rig, const list_orphans_t *stats)
{
    message_t *reply = message_new (MESSAGE_list_orphans_reply);
    number_list_t *list = &reply->list_orphans_reply.partitions;
    reply->list_orphans_reply.request = stats->request;
    list->items = memory_new (2, sizeof *list->items);
    for (uint32_t p = stats->partition; p < 2; p++) {
        size_t first;
        if (!s_concerns (rig, p) && s_records (rig, p, &first) > 0)
            list->items[list->count++].number = p;
    }
    return reply;
}

static message_t *s_discard (rig_t *rig, const discard_t *discard)
{
    fake_t *node = &rig->nodes[1];
    size_t first = 0, count = s_records (rig, discard->partition, &first);
    message_t *reply = message_new (MESSAGE_discard_reply);
    if (s_concerns (rig, discard->partition))
        count = 0; /* it has come back */
    size_t max = MIN_OF (discard->limit, SLICE);
    size_t slice = MIN_OF (count, max);
    for (size_t i = first; i < first + slice; i++) {
        merkle_toggle (&node->merkle, discard->partition, node->items[i].hash,
                       hash_bytes (node->items[i].state));
        bytes_clear (&node->items[i].key);
        bytes_clear (&node->items[i].state);
    }
    memmove (node->items + first, node->items + first + slice,
             (node->count - first - slice) * sizeof *node->items);
    node->count -= slice;
    reply->discard_reply.request = discard->request;
    reply->discard_reply.done = slice == count;
    reply->discard_reply.deleted = (uint32_t) slice;
    reply->discard_reply.bytes = slice * s_record_bytes;
    return reply;
}

static message_t *s_answer (void *rig, uint64_t node, const message_t *message)
{
    cr_assert_eq (node, 1);
    if (message->type == MESSAGE_list_orphans)
        return s_list (rig, &message->list_orphans);
    cr_assert_eq (message->type, MESSAGE_discard);
    return s_discard (rig, &message->discard);
}

static void s_prepare (rig_t *rig)
{
    rig_open (rig, 2, 2, 3);
    rig->leaves = true;
    rig->others = s_answer;
}

/* ---- what is left ---- */

/*  Two partitions of two slots on three nodes. Nodes 2 and 3 own partition 1, and records of it are
 *  left here. */
static void s_open (rig_t *rig)
{
    s_prepare (rig);
    for (unsigned i = 0; i < COUNT; i++) {
        char text[32];
        if (ring_partition (2, hash_bytes (fake_key (i, text))) == 0) {
            rig_write (rig, 1, i, 1); /* ours, as it is at the others */
            rig_write (rig, 2, i, 1);
            continue;
        }
        rig_write (rig, 1, i, i % 3 == 0 ? 2 : 1);
        if (i % 3 != 1) /* some are not there, and some have another sibling there */
            rig_write (rig, 2, i, 1);
    }
}

static size_t s_left (const rig_t *rig)
{
    size_t first;
    return s_records (rig, 1, &first);
}

static size_t s_ours (const rig_t *rig)
{
    size_t first;
    return s_records (rig, 0, &first);
}

static void s_run (rig_t *rig, unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        rig_peers (rig);
        rig_run (rig, 1 * SECOND);
    }
}

/*  All that was left here is with an owner of the partition. */
static void s_check_there (const rig_t *rig, uint64_t node)
{
    for (unsigned i = 0; i < COUNT; i++) {
        char text[32];
        bytes_t key = fake_key (i, text);
        if (ring_partition (2, hash_bytes (key)) == 0)
            continue;
        const item_t *item = fake_find (&rig->nodes[node], key);
        cr_assert_not_null (item);
        object_t object;
        cr_assert_eq (object_decode (item->state, &object), 0);
        cr_assert_eq (object.siblings.count, i % 3 == 0 ? 2 : 1);
        object_clear (&object);
    }
}

Test (cleanup, what_an_owner_has_is_deleted)
{
    rig_t rig;
    s_open (&rig);
    size_t ours = s_ours (&rig);
    cr_assert_gt (s_left (&rig), SLICE);
    rig_start (&rig);
    s_run (&rig, 5);
    cr_assert_eq (s_left (&rig), 0);
    s_check_there (&rig, 2);
    for (unsigned i = 0; i < COUNT; i++) { /* each owner has all keys */
        char text[32];
        bytes_t key = fake_key (i, text);
        if (ring_partition (2, hash_bytes (key)) == 1)
            cr_assert_not_null (fake_find (&rig.nodes[3], key));
    }
    cr_assert_eq (s_ours (&rig), ours);
    cr_assert_eq (rig.nodes[1].replicates, 0, "nothing comes back");
    cr_assert_gt (rig.nodes[1].asked[MESSAGE_discard], 2, "in slices");
    rig_close (&rig);
}

Test (cleanup, with_regions_the_records_count_as_a_lag_until_they_are_compared)
{
    for (unsigned away = 0; away < 2; away++) {
        rig_t rig;
        s_open (&rig);
        rig.ring->snapshot.identity.used |= CAPABILITY_REGIONS;
        rig.reachable &= ~(away << 3);
        rig_allow (&rig, LIMIT_SLICES_COUNT, false, true);
        uint64_t start_us = rig.drive.now_us;
        rig_start (&rig);
        s_run (&rig, 5);
        cr_assert_eq (rig.progress->repair_progress.orphans_us, start_us);
        rig_allow (&rig, LIMIT_SLICES_COUNT, false, false);
        s_run (&rig, 5);
        cr_assert_eq (rig.progress->repair_progress.orphans_us, 0);
        cr_assert_eq (rig.progress->repair_progress.unsent, away);
        rig_close (&rig);
    }
}

Test (cleanup, a_start_without_records_is_no_lag_while_transfers_are_paused)
{
    rig_t rig;
    s_prepare (&rig);
    rig.ring->snapshot.identity.used |= CAPABILITY_REGIONS;
    rig_allow (&rig, LIMIT_SLICES_COUNT, false, true);
    rig_start (&rig);
    s_run (&rig, 5);
    cr_assert_eq (rig.progress->repair_progress.orphans_us, 0);
    rig_close (&rig);
}

Test (cleanup, with_one_slice_a_request_deletes_eight_records)
{
    rig_t rig;
    s_open (&rig);
    size_t left = s_left (&rig);
    rig_start (&rig);
    rig_allow (&rig, 1, false, false);
    s_run (&rig, 5);
    cr_assert_eq (s_left (&rig), 0);
    cr_assert_eq (rig.nodes[1].asked[MESSAGE_discard], (left + 7) / 8);
    rig_close (&rig);
}

/*  One slice of the rate limit allows 64 KB in 100 ms, and a record costs 128 bytes. */
Test (cleanup, the_rate_limit_counts_the_deleted_records)
{
    rig_t rig;
    s_prepare (&rig);
    for (unsigned i = 0; i < 10 * COUNT; i++)
        for (uint64_t node = 1; node <= 3; node++)
            rig_write (&rig, node, i, 1);
    double wanted_ms = (double) s_left (&rig) * 128 * 100 / 65536;
    rig_start (&rig);
    rig_allow (&rig, 1, false, false);
    unsigned deleting_ms = 0;
    for (unsigned ms = 0; ms < 10000 && s_left (&rig) > 0; ms++) {
        rig_run (&rig, 1000);
        deleting_ms += rig.nodes[1].asked[MESSAGE_discard] > 0;
    }
    cr_assert_float_eq (deleting_ms, wanted_ms, 20, "%u ms, not %.0f", deleting_ms, wanted_ms);
    rig_close (&rig);
}

/*  Starts a node with about 500 leftover records of that size, and the default `repair/rate`. */
static void s_open_large (rig_t *rig, uint64_t record_bytes)
{
    s_prepare (rig);
    s_record_bytes = record_bytes;
    rig->rate = 32u << 20;
    for (unsigned i = 0; i < 10 * COUNT; i++)
        for (uint64_t node = 1; node <= 3; node++)
            rig_write (rig, node, i, 1);
}

/*  Returns the seconds from the first delete to the last, in steps of `step_us`. */
static double s_time_deletes (rig_t *rig, uint32_t slices, uint64_t step_us)
{
    uint64_t deleting_us = 0;
    rig_start (rig);
    for (unsigned i = 0; i < 1000 && s_left (rig) > 0; i++) {
        rig_peers (rig);
        rig_allow (rig, slices, false, false);
        rig_run (rig, step_us);
        deleting_us += rig->nodes[1].asked[MESSAGE_discard] > 0 ? step_us : 0;
    }
    cr_assert_eq (s_left (rig), 0);
    rig_close (rig);
    return (double) deleting_us / SECOND;
}

/*  A 32nd of the rate needs two slices. Further slices of the allowance count as usual. */
Test (cleanup, deletes_yield_to_clients)
{
    for (uint32_t slices = 1; slices <= 4; slices *= 4) {
        rig_t rig;
        s_open_large (&rig, 4000);
        double wanted = (double) s_left (&rig) * (4000 + 128) / (slices == 1 ? 2 : 4) / 655360;
        double took = s_time_deletes (&rig, slices, 10000);
        cr_assert_float_eq (took, wanted, 0.1, "%.2f s, not %.2f", took, wanted);
    }
}

Test (cleanup, deletes_do_not_yield_when_idle_or_leaving_or_with_regions)
{
    for (unsigned cause = 0; cause < 3; cause++) {
        rig_t rig;
        s_open_large (&rig, 4000);
        if (cause == 1)
            rig.ring->snapshot.members.items[0].state = MEMBER_LEAVING;
        if (cause == 2)
            rig.ring->snapshot.identity.used |= CAPABILITY_REGIONS;
        double took = s_time_deletes (&rig, cause == 0 ? LIMIT_SLICES_COUNT : 1, 10000);
        cr_assert_lt (took, 0.05);
    }
}

Test (cleanup, deletes_do_not_yield_on_a_node_that_is_short_of_space)
{
    rig_t rig;
    s_prepare (&rig);
    ring_t *ring = ring_new (&rig.ring->snapshot);
    cleanup_t cleanup = {0};
    for (int low = 0; low < 2; low++) {
        cleanup_allow (&cleanup, &(allowance_t){.slices = 1}, ring, low);
        cr_assert_eq (cleanup.yields, !low);
    }
    ring_destroy (&ring);
    rig_close (&rig);
}

/*  At their own pace, these deletes would take over 12 minutes. */
Test (cleanup, deletes_yield_for_five_minutes_at_most)
{
    rig_t rig;
    s_open_large (&rig, 2000000);
    double took = s_time_deletes (&rig, 1, SECOND);
    cr_assert_float_eq (took, 310, 12, "%.0f s", took);
}

/*  Both partitions are left here, and their owners hold back their answers to states. */
Test (cleanup, partitions_are_handed_over_side_by_side_unless_clients_wait)
{
    for (uint32_t slices = 1; slices <= LIMIT_SLICES_COUNT; slices *= LIMIT_SLICES_COUNT) {
        rig_t rig;
        s_prepare (&rig);
        for (unsigned i = 0; i < 20; i++)
            rig_write (&rig, 1, i, 1);
        for (uint32_t place = 0; place < 2 * 2; place++)
            rig_slot (&rig, place / 2, (uint8_t) (place % 2))->owner = 2 + place % 2;
        size_t one = s_left (&rig);
        rig.nodes[2].holds = rig.nodes[3].holds = true;
        rig_start (&rig);
        rig_allow (&rig, slices, false, false);
        s_run (&rig, 3); /* the first scan knows no owner's stamp */
        cr_assert_eq (rig.held_count, slices == 1 ? one : 20);
        rig.nodes[2].holds = rig.nodes[3].holds = false;
        rig_release (&rig);
        s_run (&rig, 5);
        cr_assert_eq (rig.nodes[1].count, 0);
        cr_assert_eq (rig.nodes[3].count, 20);
        rig_close (&rig);
    }
}

Test (cleanup, they_are_looked_for_at_any_time)
{
    rig_t rig;
    s_prepare (&rig);
    rig_start (&rig);
    s_run (&rig, 10);
    cr_assert_gt (rig.nodes[1].asked[MESSAGE_list_orphans], 2);
    cr_assert_lt (rig.nodes[1].asked[MESSAGE_list_orphans], 10);
    cr_assert_eq (rig.nodes[1].asked[MESSAGE_discard], 0);
    rig_close (&rig);
}

Test (cleanup, scans_are_rare_until_the_ring_changes)
{
    rig_t rig;
    s_prepare (&rig);
    rig_start (&rig);
    s_run (&rig, 200);
    size_t before = rig.nodes[1].asked[MESSAGE_list_orphans];
    s_run (&rig, 130);
    cr_assert_eq (rig.nodes[1].asked[MESSAGE_list_orphans], before + 2);
    for (unsigned i = 0; i < COUNT; i++)
        rig_write (&rig, 1, i, 1);
    cr_assert_gt (s_left (&rig), 0);
    rig_snapshot (&rig);
    s_run (&rig, 3);
    cr_assert_eq (s_left (&rig), 0);
    rig_close (&rig);
}

static void s_refuse (rig_t *rig)
{
    rig->nodes[2].refuses = rig->nodes[3].refuses = true;
}

static void s_lose (rig_t *rig)
{
    rig->nodes[2].loses = rig->nodes[3].loses = true;
}

static void s_hold (rig_t *rig)
{
    rig->nodes[2].holds = rig->nodes[3].holds = true;
}

static void s_cut (rig_t *rig)
{
    rig->reachable = 1u << 1;
}

static void s_move (rig_t *rig)
{
    rig_slot (rig, 1, 0)->pending = 3;
}

static void s_rebuild (rig_t *rig)
{
    rig_slot (rig, 1, 1)->phase = SLOT_REBUILD;
}

static void s_return (rig_t *rig)
{
    rig_slot (rig, 1, 0)->pending = 1;
}

static void s_mend (rig_t *rig)
{
    for (uint64_t node = 2; node <= 3; node++)
        rig->nodes[node].refuses = rig->nodes[node].loses = rig->nodes[node].holds = false;
    rig->reachable = 0xe;
    rig_slot (rig, 1, 0)->pending = 0;
    rig_slot (rig, 1, 1)->phase = SLOT_READY;
    for (uint8_t slot = 0; slot < 2; slot++)
        rig_slot (rig, 1, slot)->version += 2;
}

/*  The first owner may have all records already, from a comparison that a move interrupted. */
Test (cleanup, each_owner_gets_what_it_lacks)
{
    rig_t rig;
    s_open (&rig);
    for (unsigned i = 0; i < COUNT; i++)
        rig_write (&rig, 2, i, i % 3 == 0 ? 2 : 1);
    rig_start (&rig);
    s_run (&rig, 5);
    cr_assert_eq (s_left (&rig), 0);
    for (unsigned i = 0; i < COUNT; i++) {
        char text[32];
        bytes_t key = fake_key (i, text);
        if (ring_partition (2, hash_bytes (key)) == 1)
            cr_assert_not_null (fake_find (&rig.nodes[3], key));
    }
    rig_close (&rig);
}

/*  Nothing is deleted while no owner is reachable, no owner confirms the records, or a slot of the
 *  partition moves. */
Test (cleanup, they_stay_until_an_owner_has_them)
{
    void (*const troubles[]) (rig_t *) = {s_refuse, s_lose,    s_hold,  s_cut,
                                          s_move,   s_rebuild, s_return};
    for (size_t i = 0; i < sizeof troubles / sizeof *troubles; i++) {
        rig_t rig;
        s_open (&rig);
        size_t left = s_left (&rig);
        troubles[i](&rig);
        rig_start (&rig);
        s_run (&rig, 20);
        cr_assert_eq (s_left (&rig), left, "trouble %zu", i);
        cr_assert_eq (rig.nodes[1].asked[MESSAGE_discard], 0);
        s_mend (&rig);
        rig_snapshot (&rig);
        rig_release (&rig);
        s_run (&rig, 20);
        cr_assert_eq (s_left (&rig), 0, "after trouble %zu", i);
        s_check_there (&rig, 2);
        rig_close (&rig);
    }
}

/*  A leaving node has vacated all its slots, and an owner that lost its disk waits for their
 *  records. */
Test (cleanup, a_slot_that_is_rebuilt_gets_what_it_waits_for)
{
    rig_t rig;
    s_open (&rig);
    rig.ring->snapshot.members.items[0].state = MEMBER_LEAVING;
    for (uint32_t partition = 0; partition < 2; partition++) {
        slot_t *given_up = rig_slot (&rig, partition, partition == 0 ? 0 : 1);
        given_up->owner = 0;
        given_up->version++;
        rig_phase (&rig, partition, partition == 0 ? 1 : 0, SLOT_REBUILD);
    }
    rig_start (&rig);
    s_run (&rig, 10);
    cr_assert_eq (s_left (&rig) + s_ours (&rig), 0);
    s_check_there (&rig, 2);
    rig_close (&rig);
}

/*  This node has vacated the third slot. Its copy may be one of the two of a write. */
Test (cleanup, the_records_of_a_vacated_slot_wait_a_while_for_each_owner)
{
    for (int returns = 0; returns < 2; returns++) {
        rig_t rig;
        rig_open (&rig, 2, 3, 3);
        rig.leaves = true;
        rig.others = s_answer;
        for (unsigned i = 0; i < COUNT; i++)
            rig_write (&rig, 1, i, 1);
        rig.ring->snapshot.members.items[0].state = MEMBER_LEAVING;
        for (uint32_t place = 0; place < 2 * 3; place++) {
            slot_t *row = rig_slot (&rig, place / 3, (uint8_t) (place % 3));
            row->owner = row->owner == 1 ? 0 : row->owner;
        }
        rig.reachable = 1u << 1 | 1u << 2;
        rig_start (&rig);
        s_run (&rig, 15);
        cr_assert_eq (rig.nodes[1].count, COUNT);
        cr_assert_eq (rig.nodes[2].count, COUNT);
        rig.reachable |= returns ? 1u << 3 : 0;
        rig_snapshot (&rig);
        s_run (&rig, returns ? 3 : 10);
        cr_assert_eq (rig.nodes[1].count, 0);
        cr_assert_eq (rig.nodes[3].count, returns ? COUNT : 0);
        rig_close (&rig);
    }
}

static void s_come_back (void *argument)
{
    rig_t *rig = argument;
    rig_slot (rig, 1, 1)->pending = 1;
    rig_slot (rig, 1, 1)->version++;
}

/*  The slot moves back to this node during the comparison. Its records are needed, and stay. */
Test (cleanup, what_comes_back_meanwhile_stays)
{
    rig_t rig;
    s_open (&rig);
    size_t left = s_left (&rig);
    rig.nodes[1].before_fetch = s_come_back;
    rig_start (&rig);
    rig_snapshot (&rig);
    s_run (&rig, 20);
    cr_assert_geq (s_left (&rig), left);
    cr_assert_leq (rig.nodes[1].asked[MESSAGE_discard], 1);
    rig_close (&rig);
}

Test (cleanup, not_while_transfers_are_paused)
{
    rig_t rig;
    s_open (&rig);
    size_t left = s_left (&rig);
    rig_allow (&rig, LIMIT_SLICES_COUNT, false, true);
    rig_start (&rig);
    s_run (&rig, 10);
    cr_assert_eq (s_left (&rig), left);
    rig_allow (&rig, LIMIT_SLICES_COUNT, false, false);
    s_run (&rig, 10);
    cr_assert_eq (s_left (&rig), 0);
    rig_close (&rig);
}

/*  Varying requests and answers get lost, also inside this node. */
Test (cleanup, losses_do_not_stop_it)
{
    rig_t rig;
    s_open (&rig);
    rig_start (&rig);
    for (unsigned second = 0; second < 120 && s_left (&rig) > 0; second++) {
        rig.nodes[1].loses_one_in = rig.nodes[2].loses_one_in = 2 + second % 5;
        s_run (&rig, 1);
    }
    cr_assert_eq (s_left (&rig), 0);
    s_check_there (&rig, 2);
    rig_close (&rig);
}
