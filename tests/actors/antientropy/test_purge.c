/*  test_purge.c - the steps of a purge: their receivers, order and waits, and when a purge stops.
 */
#include "antientropy_rig.h"
#include "messages/minmax.h"

#include <inttypes.h>

constexpr uint64_t WAIT_US = LIMIT_PURGE_WAIT_MS * 1'000;
#define WHOLE "L1 L2 L3 P1 P2 P3 C1 C2 C3 R2 R3 R1 "

typedef struct {
    rig_t rig;                          /* the first, so that a pointer to it is one to all */
    bool list_tombstones;               /* there is a tombstone of partition 0 that is old enough */
    unsigned refuses_step;              /* steps that node 2 refuses: a bit for each */
    char steps[1024];                   /* the requests and their receivers, as text */
    uint64_t step_us[PURGE_STEP_COUNT]; /* when, the last time */
    uint32_t searched;                  /* the partition of the last search, ... */
    uint8_t busy;                       /* ... and the first bits of those that it left out */
    bool prunes;                        /* the key has entries to prune, and is no tombstone */
    uint8_t verdict;                    /* of node 2 at a step that it refuses */
    bool has_hints;                     /* a member that is no owner wants the keys */
    bool endless;                       /* the search of partition 1 gets no valid reply */
} purging_t;

static message_t *s_search (purging_t *self, const list_tombstones_t *query)
{
    message_t *message = message_new (MESSAGE_list_tombstones_reply);
    if (!self->endless || query->partition == 0)
        message->list_tombstones_reply.request = query->request;
    message->list_tombstones_reply.ended = !self->endless;
    message->list_tombstones_reply.next = self->endless;
    self->searched = query->partition;
    self->busy = query->busy.data[0];
    if (!self->list_tombstones || self->busy != 0)
        return message;
    message->list_tombstones_reply.entries.items = memory_new (1, sizeof (purge_entry_t));
    message->list_tombstones_reply.entries.items[0] =
        (purge_entry_t){.key = bytes_copy ("cart", 4), .hash = 5};
    if (self->prunes) {
        dot_t *idle = memory_new (1, sizeof *idle);
        *idle = (dot_t){.actor = 7, .counter = 1};
        message->list_tombstones_reply.entries.items[0].idle = (dot_list_t){idle, 1};
    }
    message->list_tombstones_reply.entries.count = 1;
    return message;
}

static message_t *s_answer (void *rig, uint64_t node, const message_t *asked)
{
    static const char names[] = "LPCRFDE";
    purging_t *self = rig;
    const purge_t *purge = &asked->purge;
    if (asked->type == MESSAGE_list_tombstones)
        return s_search (self, &asked->list_tombstones);
    size_t used = strlen (self->steps);
    snprintf (self->steps + used, sizeof self->steps - used, "%c%u%s ", names[purge->step],
              (unsigned) node, purge->entries.count == 0 ? "?" : "");
    self->step_us[purge->step] = self->rig.drive.now_us;
    message_t *message = message_new (MESSAGE_purge_reply);
    message->purge_reply.request = purge->request;
    message->purge_reply.result = RESULT_STORED;
    if (purge->entries.count == 0) {
        message->purge_reply.result = self->has_hints ? RESULT_FOUND : RESULT_STORED;
        return message;
    }
    uint8_t *held = memory_new (1, 1);
    *held = node == 2 && self->refuses_step >> purge->step & 1 ? self->verdict : PURGE_AGREED;
    if ((purge->step == PURGE_REMOVE || purge->step == PURGE_DROP) && node == 1)
        self->list_tombstones = false;
    message->purge_reply.held = bytes_own (held, 1);
    return message;
}

/*  Three nodes with one partition, and a key whose context is to be pruned in steps. */
static void s_open (purging_t *self, unsigned refuses_step)
{
    memset (self, 0, sizeof *self);
    rig_open (&self->rig, 1, 3, 3);
    self->rig.others = s_answer;
    self->refuses_step = refuses_step;
    self->list_tombstones = self->prunes = true;
    rig_start (&self->rig);
}

static void s_expect (const purging_t *self, const char *steps)
{
    cr_assert_eq (strcmp (self->steps, steps), 0, "%s", self->steps);
}

Test (purge, a_context_is_pruned_step_by_step)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 0);
    rig_run (rig, 20 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 ");
    cr_assert_eq (purging.busy, 1, "the search leaves its partition out");
    rig_run (rig, 100 * SECOND);
    s_expect (&purging, WHOLE);
    cr_assert_eq (purging.busy, 0);
    cr_assert_geq (purging.step_us[PURGE_CLEAR] - purging.step_us[PURGE_PREPARE], WAIT_US);
    rig_close (rig);
}

Test (purge, an_objection_at_the_first_step_ends_it)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 1u << PURGE_LOOK);
    rig_run (rig, 20 * SECOND);
    s_expect (&purging, "L1 L2 L3 L1 L2 L3 ");
    purging.refuses_step = 0;
    rig_run (rig, 100 * SECOND);
    s_expect (&purging, "L1 L2 L3 L1 L2 L3 " WHOLE);
    rig_close (rig);
}

Test (purge, one_that_a_member_has_a_hint_of_stays)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 1u << PURGE_CLEAR);
    rig_run (rig, 43 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 C1 C2 C3 ");
    rig_close (rig);
}

Test (purge, one_that_has_changed_stays_here)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 1u << PURGE_REMOVE);
    rig_run (rig, 43 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 C1 C2 C3 R2 R3 ");
    rig_close (rig);
}

Test (purge, while_a_member_is_away_nothing_is_done)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 0);
    rig_run (rig, 20 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 ");
    rig->reachable &= ~(1u << 3);
    rig_peers (rig);
    rig_run (rig, 200 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 ");
    rig->reachable |= 1u << 3;
    rig_peers (rig);
    rig_run (rig, 100 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 " WHOLE);
    rig_close (rig);
}

Test (purge, a_move_or_a_rebuild_stops_it)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 0);
    rig_run (rig, 20 * SECOND);
    rig_slot (rig, 0, 1)->pending = 9;
    rig_slot (rig, 0, 1)->version++;
    rig_snapshot (rig);
    rig_run (rig, 200 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 ");
    rig_slot (rig, 0, 1)->pending = 0;
    rig_phase (rig, 0, 1, SLOT_REBUILD);
    rig_snapshot (rig);
    rig_run (rig, 200 * SECOND);
    s_expect (&purging, "L1 L2 L3 P1 P2 P3 ");
    rig_close (rig);
}

Test (purge, it_is_paused_with_anti_entropy_and_left_to_the_first_slot)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 0);
    rig_allow (rig, LIMIT_SLICES_COUNT, true, false);
    purging.steps[0] = '\0';
    rig_run (rig, 200 * SECOND);
    s_expect (&purging, "");
    rig_slot (rig, 0, 0)->owner = 2;
    rig_slot (rig, 0, 1)->owner = 1;
    rig_snapshot (rig);
    rig_allow (rig, LIMIT_SLICES_COUNT, false, false);
    rig_run (rig, 200 * SECOND);
    s_expect (&purging, "");
    rig_close (rig);
}

/*  With fewer nodes than slots, the first slot may stay vacant for good. */
Test (purge, a_vacant_first_slot_leaves_it_to_the_next)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 0);
    rig_slot (rig, 0, 0)->owner = 0;
    rig_slot (rig, 0, 1)->owner = 1;
    rig_slot (rig, 0, 1)->version++;
    rig_snapshot (rig);
    purging.steps[0] = '\0';
    rig_run (rig, 200 * SECOND);
    s_expect (&purging, "L1 L3 P1 P3 C1 C2 C3 R3 R1 ");
    rig_close (rig);
}

Test (purge, what_is_lost_is_asked_again)
{
    purging_t purging;
    rig_t *rig = &purging.rig;
    s_open (&purging, 0);
    rig->nodes[3].loses = true;
    rig_run (rig, 3 * SECOND);
    rig->nodes[3].loses = false;
    rig_run (rig, 100 * SECOND);
    cr_assert_not_null (strstr (purging.steps, "P1 P2 P3 C1 C2 C3 R2 R3 R1 "), "%s", purging.steps);
    rig_close (rig);
}

Test (purge, a_pass_that_breaks_off_goes_on_where_it_was)
{
    purging_t purging = {.endless = true};
    rig_t *rig = &purging.rig;
    rig_open (rig, 2, 3, 3);
    rig->others = s_answer;
    rig_start (rig);
    rig_run (rig, 7 * SECOND);
    cr_assert_eq (purging.searched, 0, "a pass is spread over 15 s");
    rig_run (rig, 3 * SECOND);
    cr_assert_eq (purging.searched, 1);
    rig_allow (rig, 1, true, false);
    purging.endless = false;
    purging.searched = UINT32_MAX;
    rig_allow (rig, 1, false, false);
    rig_run (rig, 6 * SECOND);
    cr_assert_eq (purging.searched, 1);
    rig_run (rig, 15 * SECOND);
    cr_assert_eq (purging.searched, 0);
    rig_close (rig);
}

/*  Three nodes that purge by age, of which `n` own the partition. */
static void s_open_aged (purging_t *self, uint8_t n)
{
    rig_open (&self->rig, 1, n, 3);
    self->rig.others = s_answer;
    self->list_tombstones = true;
    rig_start (&self->rig);
    rig_run (&self->rig, SECOND);
}

Test (purge, by_age_it_has_two_steps_and_no_wait)
{
    purging_t purging = {0};
    s_open_aged (&purging, 3);
    s_expect (&purging, "F1 F2 F3 D2 D3 D1 ");
    rig_close (&purging.rig);
}

Test (purge, by_age_only_an_owner_that_differs_is_compared)
{
    size_t asked[2];
    for (int differs = 0; differs < 2; differs++) {
        purging_t purging = {.refuses_step = 1u << PURGE_CONFIRM,
                             .verdict = differs ? PURGE_DIFFERS : PURGE_LATER};
        s_open_aged (&purging, 3);
        rig_run (&purging.rig, 20 * SECOND);
        s_expect (&purging, "F1 F2 F3 F1 F2 F3 ");
        asked[differs] = purging.rig.nodes[2].asked[MESSAGE_roots];
        rig_close (&purging.rig);
    }
    cr_assert_gt (asked[1], asked[0]);
}

Test (purge, a_key_that_is_not_due_at_another_owner_is_deferred_here)
{
    purging_t purging = {.refuses_step = 1u << PURGE_CONFIRM, .verdict = PURGE_NOT_DUE};
    s_open_aged (&purging, 3);
    s_expect (&purging, "F1 F2 F3 E1 ");
    rig_close (&purging.rig);
}

Test (purge, by_age_a_member_that_is_no_owner_gets_the_keys_only_if_it_asks)
{
    for (int has_hints = 0; has_hints < 2; has_hints++) {
        purging_t purging = {.has_hints = has_hints};
        s_open_aged (&purging, 2);
        s_expect (&purging, has_hints ? "F1 F2 F3? F3 D2 D1 " : "F1 F2 F3? D2 D1 ");
        rig_close (&purging.rig);
    }
}

Test (purge, it_goes_on_while_anti_entropy_waits_for_hints)
{
    purging_t purging = {0};
    s_open_aged (&purging, 3);
    message_t *message = message_new (MESSAGE_allowance);
    message->allowance = (allowance_t){.slices = 1, .anti_entropy_paused = true, .yields = true};
    drive_message (&purging.rig.drive, 0, ROLE_COORDINATOR, message);
    purging.list_tombstones = true;
    rig_run (&purging.rig, 15 * SECOND);
    s_expect (&purging, "F1 F2 F3 D2 D3 D1 F1 F2 F3 D2 D3 D1 ");
    rig_close (&purging.rig);
}

/* ---- the pace ---- */

/*  A cluster whose one partition has keys that are due. Node 1 leads all its purges. */
typedef struct {
    rig_t rig;         /* the first, so that a pointer to it is one to all */
    uint64_t due;      /* purges that the search can find */
    uint64_t objected; /* Each pass first finds so many keys to which node 2 objects. */
    uint64_t passed;   /* of those, in this pass */
    uint64_t needed;   /* as in the search's reply */
    uint64_t purged;
    bool disk_low;
} backlog_t;

static message_t *s_find_backlog (backlog_t *self, const list_tombstones_t *query)
{
    message_t *message = message_new (MESSAGE_list_tombstones_reply);
    list_tombstones_reply_t *reply = &message->list_tombstones_reply;
    bool in_vain = self->passed < self->objected;
    uint64_t left = in_vain ? self->objected - self->passed : self->due;
    size_t count = MIN_OF (left, LIMIT_PURGE_COUNT);
    *reply =
        (list_tombstones_reply_t){.request = query->request,
                                  .entries = {memory_new (count, sizeof (purge_entry_t)), count},
                                  .ended = !in_vain && count == left,
                                  .needed = self->needed,
                                  .disk_low = self->disk_low};
    for (size_t i = 0; i < count; i++)
        reply->entries.items[i] =
            (purge_entry_t){.key = bytes_copy (in_vain ? "held" : "cart", 4), .hash = 5};
    self->due -= in_vain ? 0 : count;
    self->passed = reply->ended ? 0 : self->passed + (in_vain ? count : 0);
    return message;
}

static message_t *s_answer_backlog (void *rig, uint64_t node, const message_t *asked)
{
    backlog_t *self = rig;
    if (asked->type == MESSAGE_list_tombstones)
        return s_find_backlog (self, &asked->list_tombstones);
    const purge_entry_list_t *entries = &asked->purge.entries;
    bool objects = node == 2 && bytes_equal (entries->items[0].key, bytes_text ("held"));
    uint8_t *held = memory_new (entries->count, 1);
    memset (held, objects ? PURGE_LATER : PURGE_AGREED, entries->count);
    self->purged += asked->purge.step == PURGE_DROP && node == 1 ? entries->count : 0;
    message_t *message = message_new (MESSAGE_purge_reply);
    message->purge_reply = (purge_reply_t){.request = asked->purge.request,
                                           .result = RESULT_STORED,
                                           .held = bytes_own (held, entries->count)};
    return message;
}

/*  Runs with so many slices, while writes make `rate` purges a second due. Returns those made. */
static uint64_t s_run_backlog (backlog_t *self, unsigned seconds, uint32_t slices, uint64_t rate)
{
    uint64_t before = self->purged;
    for (unsigned i = 0; i < seconds; i++) {
        self->due += rate;
        self->needed += rate;
        rig_allow (&self->rig, slices, false, false);
        rig_run (&self->rig, SECOND);
    }
    return self->purged - before;
}

/*  The next pass finds `due` keys. */
static void s_open_backlog (backlog_t *self, uint32_t slices, uint64_t due)
{
    self->needed = 1;
    rig_open (&self->rig, 1, 3, 3);
    self->rig.others = s_answer_backlog;
    rig_start (&self->rig);
    s_run_backlog (self, 14, slices, 0);
    self->due = due;
    s_run_backlog (self, 2, slices, 0);
}

Test (purge, beside_clients_the_slices_set_the_pace_of_a_backlog)
{
    backlog_t backlog = {0};
    s_open_backlog (&backlog, 1, 100000);
    uint64_t one = s_run_backlog (&backlog, 20, 1, 0) / 20;
    cr_assert (one >= 150 && one <= 170, "%" PRIu64 " a second", one);
    cr_assert (backlog.rig.progress->repair_progress.purges_busy, "so that the slices grow");
    uint64_t many = s_run_backlog (&backlog, 20, 16, 0) / 20;
    cr_assert (many >= 1050 && many <= 1200, "%" PRIu64 " a second", many);
    uint64_t before = backlog.purged;
    message_t *message = message_new (MESSAGE_allowance);
    message->allowance = (allowance_t){.slices = LIMIT_SLICES_COUNT, .withheld = 1};
    drive_message (&backlog.rig.drive, 0, ROLE_COORDINATOR, message);
    rig_collect (&backlog.rig);
    rig_run (&backlog.rig, SECOND);
    cr_assert_lt (backlog.purged - before, 5000, "all slices under a load are still a limit");
    s_run_backlog (&backlog, 1, LIMIT_SLICES_COUNT, 0);
    cr_assert_eq (backlog.purged, 100000, "without clients there is no limit");
    s_run_backlog (&backlog, 6, 1, 0);
    cr_assert_not (backlog.rig.progress->repair_progress.purges_busy);
    backlog.due = 100;
    cr_assert_eq (s_run_backlog (&backlog, 15, 1, 0), 100, "full speed has left no debt");
    rig_close (&backlog.rig);
}

Test (purge, with_one_slice_it_outruns_any_steady_expiry)
{
    for (uint64_t rate = 50; rate <= 5000; rate *= 10) {
        backlog_t backlog = {0};
        s_open_backlog (&backlog, 1, 30 * rate);
        s_run_backlog (&backlog, 120, 1, rate);
        cr_assert_leq (backlog.due, 16 * rate, "at %" PRIu64 " a second, more than a pass is left",
                       rate);
        rig_close (&backlog.rig);
    }
}

Test (purge, writes_during_a_long_pause_do_not_raise_the_pace)
{
    backlog_t backlog = {0};
    s_open_backlog (&backlog, 1, 0);
    rig_allow (&backlog.rig, 1, true, false);
    rig_run (&backlog.rig, 60 * SECOND);
    backlog.needed += backlog.due = 100000;
    cr_assert_leq (s_run_backlog (&backlog, 10, 1, 0), 2000);
    rig_close (&backlog.rig);
}

Test (purge, keys_to_which_a_member_objects_take_nothing_from_the_pace)
{
    backlog_t backlog = {.objected = 10000};
    s_open_backlog (&backlog, 1, 1000);
    s_run_backlog (&backlog, 20, 1, 0);
    cr_assert_eq (backlog.purged, 1000);
    rig_close (&backlog.rig);
}

Test (purge, it_has_full_speed_while_a_member_is_short_of_space)
{
    for (int here = 0; here < 2; here++) {
        backlog_t backlog = {0};
        s_open_backlog (&backlog, 1, 20000);
        cr_assert_lt (backlog.purged, 1000);
        backlog.disk_low = here;
        backlog.rig.refuses[3] = here ? 0 : REFUSES_COPIES;
        rig_peers (&backlog.rig);
        s_run_backlog (&backlog, 2, 1, 0);
        cr_assert_eq (backlog.purged, 20000);
        rig_close (&backlog.rig);
    }
}
