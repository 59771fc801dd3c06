/*  overdue.c - see overdue.h. */
#include "overdue.h"

#include "aging.h"
#include "expiry.h"
#include "messages/minmax.h"
#include "messages/purge_cause.h"

constexpr uint64_t SECOND_US = 1'000'000;
/* The time between two passes, while purges are blocked or overdue. */
constexpr uint64_t SOON_US = 15 * SECOND_US;
constexpr uint64_t SELDOM_US = 300 * SECOND_US; /* otherwise */
constexpr uint64_t LEAF_REST_US = 200; /* and so much longer for each leaf that a pass has read */
#define SLICE_COUNT 256u               /* leaves and records that a slice reads */
#define LEAF_COUNT 8192u               /* records that are read of one leaf */
constexpr uint64_t SAMPLE_US = 300 * SECOND_US; /* between two samples of the files' size */
/* A shorter time says too little about their growth. */
constexpr uint64_t GROWTH_US = 60 * SECOND_US;
constexpr double FORECAST_S = 30 * 86400.0; /* A disk that lasts longer is not reported. */

static const due_kind_t KINDS[] = {DUE_ENDS, DUE_KEYS, DUE_AGED};
#define KINDS_COUNT (sizeof KINDS / sizeof *KINDS)

/* ---- causes ---- */

typedef struct {
    purge_cause_t cause;
    uint64_t member; /* The member that the cause names, or 0 if it names none. */
} finding_t;

/*  The cluster's time, or this node's if that is earlier: its clock has dated the records. */
static uint64_t s_now_ms (const replica_t *self, uint64_t wall_ms)
{
    uint64_t cluster_ms = wall_clocks_time_ms (&self->clocks, wall_ms, self->now_us);
    return MIN_OF (cluster_ms, wall_ms);
}

/*  Finds a member that blocks the purges of all partitions. */
static finding_t s_find_blocker (const replica_t *self, uint64_t wall_ms)
{
    const member_t *down = ring_unreachable (self->ring), *slow;
    if (down != NULL)
        return (finding_t){PURGE_CAUSE_DOWN, down->node};
    uint64_t slowest_ms = wall_clocks_slowest_ms (self->ring, wall_ms, self->now_us, &slow);
    if (slowest_ms > 0 && slowest_ms + LIMIT_CLOCK_MS < s_now_ms (self, wall_ms))
        return (finding_t){PURGE_CAUSE_CLOCK, slow->node};
    return (finding_t){PURGE_CAUSE_SLOW, 0};
}

static finding_t s_find_cause (const replica_t *self, uint64_t wall_ms)
{
    finding_t blocker = s_find_blocker (self, wall_ms);
    if (blocker.member != 0)
        return blocker;
    if (!ring_calm (self->ring, self->overdue.found.partition))
        return (finding_t){PURGE_CAUSE_MOVE, 0};
    if (hints_oldest_s (&self->hints, wall_ms) >= OVERDUE_TOLERATED_S)
        return (finding_t){PURGE_CAUSE_HINTS, 0};
    if (aging_checkpoints_are_slow (self))
        return (finding_t){PURGE_CAUSE_CHECKPOINTS, 0};
    return blocker;
}

/* ---- a pass ---- */

/*  The seconds from a time of that kind until its record is due. */
static uint64_t s_delay_s (const replica_t *self, due_kind_t kind)
{
    if (kind == DUE_AGED)
        return self->settings.grace_s;
    return EXPIRY_PERIOD_MS / 1000;
}

/*  Selects the leaves that may have waited longer than all records that the pass has found. */
static due_span_t s_span (const replica_t *self, due_kind_t kind)
{
    const overdue_t *overdue = &self->overdue;
    uint64_t waited_s = overdue->longest.waited_s;
    uint64_t ago_s = s_delay_s (self, kind) + (waited_s > 0 ? waited_s + 1 : OVERDUE_TOLERATED_S);
    return due_span (overdue->now_s > ago_s ? (overdue->now_s - ago_s) * 1000 : 0, UINT64_MAX);
}

/*  Whether the partition may have such a leaf. */
static bool s_may_have (const replica_t *self, uint32_t partition, due_kind_t kind)
{
    const census_t *census = &self->records.census[partition];
    uint64_t node = ring_self (self->ring);
    if (census->tombstones + census->ending == 0 ||
        !due_any (&self->records.due, kind, partition, s_span (self, kind)) ||
        ring_slot_of (self->ring, partition, node) < 0)
        return false;
    /* The grace counts at the owner that purges. It may have got the tombstone a day later, or have
     * a longer grace. So the others can judge only while no owner purges. */
    return kind != DUE_AGED ||
           (census->tombstones > 0 &&
            (self->overdue.blocked || ring_first (self->ring, partition) == node));
}

/*  Moves on to the next row of due times that may have such a leaf. Returns false at the end. */
static bool s_seek (replica_t *self)
{
    overdue_t *overdue = &self->overdue;
    for (; overdue->row < self->records.merkle.partitions * KINDS_COUNT;
         overdue->row++, overdue->leaf = 0)
        if (s_may_have (self, overdue->row / KINDS_COUNT, KINDS[overdue->row % KINDS_COUNT]))
            return true;
    return false;
}

/*  The times and the count that a scan finds in the records of one leaf. */
typedef struct {
    due_kind_t kind;
    uint32_t time;    /* the leaf's true time */
    uint32_t waiting; /* the earliest time of a record that is to be removed */
    uint32_t count;
} reading_t;

static bool s_read_one (void *argument, place_t place, const stored_t *header)
{
    (void) place;
    reading_t *reading = argument;
    uint32_t time = header != NULL ? due_time_of (reading->kind, header) : DUE_NEVER;
    reading->time = due_earlier (reading->time, time);
    /* This leaves out WIDE records, and tombstones whose grace a search will begin again. */
    if (time >= DUE_SET)
        reading->waiting = due_earlier (reading->waiting, time);
    return ++reading->count < LEAF_COUNT;
}

/*  Reads the leaf at which the pass is. Adds its work to `read`. Returns as records_try_visit. */
static int s_read_leaf (replica_t *self, uint32_t partition, due_kind_t kind, uint32_t *read)
{
    overdue_t *overdue = &self->overdue;
    due_t *due = &self->records.due;
    uint64_t first = merkle_first (due->partitions, partition, due->depth, overdue->leaf);
    uint64_t last = merkle_first (due->partitions, partition, due->depth, overdue->leaf + 1ull) - 1;
    reading_t reading = {.kind = kind};
    int rc = records_try_visit (&self->records, first, last, s_read_one, &reading);
    if (rc != STORE_OK)
        return rc;
    if (reading.count < LEAF_COUNT)
        due_raise (due, kind, partition, overdue->leaf, reading.time);
    if (due_is (reading.waiting, s_span (self, kind)))
        overdue->longest =
            (overdue_wait_t){overdue->now_s - reading.waiting - s_delay_s (self, kind), partition};
    *read += 1 + reading.count;
    overdue->rest_us += LEAF_REST_US;
    overdue->leaf++;
    return STORE_OK;
}

static void s_end_pass (replica_t *self)
{
    overdue_t *overdue = &self->overdue;
    overdue->running = false;
    overdue->passed_us = self->now_us;
    overdue->found = overdue->longest;
}

static void s_begin_pass (replica_t *self, uint64_t wall_ms)
{
    overdue_t *overdue = &self->overdue;
    uint64_t last_us = overdue->passed_us > 0 ? overdue->passed_us : self->started_us;
    if (overdue->running || self->now_us < last_us + overdue->rest_us + SOON_US)
        return;
    overdue->blocked = s_find_blocker (self, wall_ms).member != 0;
    if (!overdue->blocked && overdue->found.waited_s == 0 && self->now_us < last_us + SELDOM_US)
        return;
    overdue->now_s = s_now_ms (self, wall_ms) / 1000;
    overdue->longest = (overdue_wait_t){0};
    overdue->row = overdue->leaf = 0;
    overdue->rest_us = 0;
    overdue->running = true;
    if (!s_seek (self))
        s_end_pass (self);
}

uint64_t overdue_due_us (const replica_t *self)
{
    return self->overdue.running && self->ring != NULL ? 0 : UINT64_MAX;
}

int overdue_walk (replica_t *self, uint64_t wall_ms)
{
    (void) wall_ms;
    overdue_t *overdue = &self->overdue;
    due_t *due = &self->records.due;
    if (!s_seek (self)) {
        s_end_pass (self);
        return STORE_OK;
    }
    uint32_t partition = overdue->row / KINDS_COUNT;
    due_kind_t kind = KINDS[overdue->row % KINDS_COUNT];
    int rc = STORE_OK;
    for (uint32_t read = 0; read < SLICE_COUNT && rc == STORE_OK;) {
        overdue->leaf = due_find (due, kind, partition, overdue->leaf, s_span (self, kind));
        if (overdue->leaf == due->leaves) {
            due_settle (due, kind, partition);
            overdue->row++;
            overdue->leaf = 0;
            break;
        }
        rc = s_read_leaf (self, partition, kind, &read);
    }
    return rc;
}

/* ---- the report ---- */

uint64_t overdue_forecast_s (overdue_sample_t *samples, overdue_sample_t now, uint64_t room)
{
    if (samples[1].at_us == 0 || now.at_us - samples[1].at_us >= SAMPLE_US) {
        samples[0] = samples[1].at_us == 0 ? now : samples[1];
        samples[1] = now;
    }
    uint64_t passed_us = now.at_us - samples[0].at_us;
    if (passed_us < GROWTH_US || now.bytes <= samples[0].bytes || room == 0)
        return 0;
    double lasts_s =
        (double) room * (double) passed_us / (double) (now.bytes - samples[0].bytes) / 1e6;
    return lasts_s < FORECAST_S ? (uint64_t) lasts_s + 1 : 0;
}

static uint64_t s_disk_lasts_s (replica_t *self)
{
    uint64_t bytes = store_size (self->store, STORE_DATA) + store_size (self->store, STORE_HINTS);
    uint64_t reserve = store_reserve (self->store);
    return overdue_forecast_s (self->overdue.samples, (overdue_sample_t){self->now_us, bytes},
                               self->disk_free > reserve ? self->disk_free - reserve : 0);
}

/*  Returns for how long the purges have made no progress, although nothing has blocked them.
 *  Progress is a new low of the records' bytes. Under steady writes, that becomes rare. */
static uint64_t s_stalled_s (replica_t *self, bool blocked)
{
    overdue_sample_t *low = &self->overdue.low;
    if (blocked || low->at_us == 0 || self->records.bytes < low->bytes)
        *low = (overdue_sample_t){self->now_us, self->records.bytes};
    return (self->now_us - low->at_us) / SECOND_US;
}

void overdue_report (replica_t *self, uint64_t wall_ms, store_stats_reply_t *stats)
{
    overdue_t *overdue = &self->overdue;
    if (self->ring == NULL || !self->records.counted)
        return;
    s_begin_pass (self, wall_ms);
    uint64_t waited_s = overdue->found.waited_s;
    if (waited_s == 0) {
        overdue->low = overdue->samples[1] = (overdue_sample_t){0};
        return;
    }
    finding_t finding = s_find_cause (self, wall_ms);
    bool blocked = finding.cause >= PURGE_CAUSE_MOVE;
    uint64_t stalled_s = s_stalled_s (self, blocked), lasts_s = s_disk_lasts_s (self);
    if (!blocked && stalled_s < OVERDUE_STALLED_S)
        return;
    uint64_t seen_s = OVERDUE_TOLERATED_S + stalled_s;
    stats->purge_overdue = blocked || waited_s < seen_s ? waited_s : seen_s;
    stats->purge_cause = (uint8_t) finding.cause;
    stats->purge_member = finding.member;
    stats->disk_lasts = lasts_s;
}
