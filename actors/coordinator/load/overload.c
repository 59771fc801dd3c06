/*  overload.c - see overload.h. */
#include "overload.h"

#include "core/hash.h"
#include "messages/minmax.h"
#include "pings.h"

#define BUSY_COUNT 16u /* With fewer small requests in progress, none is refused, ... */
#define SLOW_COUNT 4u  /* ... unless there are so many, and a recent write has taken ... */
#define SLOW_SHARE 4u  /* ... this share of its time-out. */
constexpr uint64_t WINDOW_US = 1'000'000; /* Older replies count half. */
constexpr uint64_t PING_US = 50'000; /* From this wait on, owners are pinged at this interval. */
/* A shorter time-out is a client's search for a fast node. */
constexpr uint64_t TIMEOUT_MIN_US = 500'000;
constexpr uint64_t LASTS_US = 1'000'000;    /* after the last refusal */
constexpr uint64_t REPORTED_US = 5'000'000; /* likewise, for `status` */
#define LEAD_COUNT 16u                   /* So many votes replace the cause that `status` names. */
constexpr uint64_t TIGHT_US = 3'000'000; /* of the lower limits on the wait */
#define MANY_REQUESTS_COUNT 16u /* A client with so many in progress is refused before others. */

/*  The limits, of which three are percentages of a request's time-out. */
typedef struct {
    /* The limit on the wait for the requests in progress, in percent of the time-out. */
    unsigned wait;
    /* The limit that replaces `wait` if many of the requests in progress are the client's own. */
    unsigned wait_heavy;
    /* The limit on the delay in an owner's queue, in percent of the time-out. */
    unsigned delay;
    /* The limit on an owner's delay is at least this, which exceeds what pings.h makes of a
     * pause. */
    uint64_t delay_min_us;
} shares_t;

static const shares_t s_begins = {
    .wait = 60, .wait_heavy = 60, .delay = 20, .delay_min_us = 200000};
static const shares_t s_lasts = {.wait = 40, .wait_heavy = 33, .delay = 3};

static bool s_is_heavy (const overload_t *self, size_t unanswered)
{
    return unanswered > 1 && self->bytes >= OVERLOAD_LARGE_BYTES;
}

static bool s_is_busy (const overload_t *self, size_t unanswered)
{
    return unanswered >= BUSY_COUNT || s_is_heavy (self, unanswered) ||
           (unanswered >= SLOW_COUNT && self->counted_us < self->slow_us);
}

/*  Adds the time since the last call, if the node was busy in it. */
static void s_count_time (overload_t *self, size_t unanswered, uint64_t now_us)
{
    if (s_is_busy (self, unanswered)) {
        self->busy_us += now_us - self->counted_us;
        self->busy_until_us = now_us;
    } else if (now_us > self->busy_until_us + WINDOW_US)
        self->busy_us = self->replies = self->replied_bytes = 0;
    for (; self->busy_us > WINDOW_US; self->busy_us /= 2) {
        self->replies /= 2;
        self->replied_bytes /= 2;
    }
    self->counted_us = now_us;
}

void overload_note_start (overload_t *self, operation_t *operation, uint64_t usual_bytes)
{
    operation->work_bytes = operation->op == OP_GET ? usual_bytes : operation->kept;
    self->bytes += operation->work_bytes;
}

void overload_note_reply (overload_t *self, size_t unanswered, const operation_t *operation,
                          uint64_t now_us)
{
    s_count_time (self, unanswered, now_us);
    if (s_is_busy (self, unanswered) && now_us < operation->deadline_us) {
        self->replies++;
        self->replied_bytes +=
            operation->op == OP_GET ? operation->key_bytes : operation->work_bytes;
    }
    if (operation_writes (operation) && operation->handler->measures_load &&
        SLOW_SHARE * (now_us - operation->began_us) > operation->deadline_us - operation->began_us)
        self->slow_us = now_us + WINDOW_US;
    self->bytes -= operation->work_bytes;
}

/*  Returns how long the requests in progress will take. Quick reads may hide slow writes from their
 *  number, but hardly from their bytes. */
static uint64_t s_wait_us (const overload_t *self, size_t unanswered, bool write)
{
    uint64_t by_count_us = unanswered * self->busy_us / (self->replies + 1);
    if (!s_is_heavy (self, unanswered) && !(write && self->counted_us < self->slow_us))
        return by_count_us;
    uint64_t by_bytes_us =
        self->bytes * self->busy_us / (1 + self->replied_bytes + self->bytes / unanswered);
    return MAX_OF (by_bytes_us, by_count_us);
}

static bool s_needs_flush (op_t op)
{
    return op != OP_GET && op != OP_TTL;
}

/*  Returns how many owners in this region have to answer the request. */
static unsigned s_need (const coordinator_t *self, op_t op, const request_t *request)
{
    uint32_t given = HAS (request, request, w) ? request->w : request->r;
    if (request->decided || HAS (request, request, if_unchanged))
        return self->rule.n / 2u + 1;
    return given > 0 ? given : op == OP_GET || op == OP_TTL ? self->rule.r : self->rule.w;
}

/*  Pings the owners of the key. Returns an owner whose delay is at least `limit_us`, if the request
 *  cannot do without such owners, and otherwise 0. */
static uint64_t s_find_queue (coordinator_t *self, op_t op, const request_t *request,
                              uint64_t limit_us)
{
    const ring_t *ring = self->ring;
    uint32_t partition = ring_partition (self->settings.partitions, hash_bytes (request->key));
    uint64_t queued = 0;
    unsigned prompt = 0;
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        if (!row_serves (row) || !ring_reachable (ring, row->owner))
            continue;
        const member_t *owner = ring_member (ring, row->owner);
        if (ring_has_regions (ring) &&
            region_id (owner->region) != ring_local_region (ring, partition))
            continue;
        pings_send (self, row->owner, PING_US);
        if (pings_delay_us (self, row->owner, s_needs_flush (op)) >= limit_us)
            queued = row->owner;
        else
            prompt += !peer_health_suspects (&self->peer_health, row->owner);
    }
    /* The replica here applies each conditional write, whether or not it is an owner. */
    if (HAS (request, request, if_unchanged)) {
        pings_send (self, ring_self (ring), PING_US);
        if (pings_delay_us (self, ring_self (ring), false) >= limit_us)
            return ring_self (ring);
    }
    return prompt < s_need (self, op, request) ? queued : 0;
}

/*  One ping may mistake the cause, so the majority of the last ones counts (Boyer and Moore).
 *  Each interval of the pings has one vote. */
static void s_note_cause (overload_t *self, shortage_t cause, uint64_t now_us)
{
    if (self->blamed_us != 0 && now_us < self->blamed_us + PING_US)
        return;
    if (self->lead == 0 || now_us > self->blamed_us + REPORTED_US) {
        self->shortage = cause;
        self->lead = 0;
    }
    if (cause != self->shortage)
        self->lead--;
    else if (self->lead < LEAD_COUNT)
        self->lead++;
    self->blamed_us = now_us;
}

/*  Returns true if a queue is a reason to refuse a request that would wait too long.
 *  Before pings show a long queue, a few large values have made it too long. Such a queue is also
 *  often empty for a moment, so it counts for a while. */
static bool s_detect_queue (coordinator_t *self, op_t op, const request_t *request,
                            uint64_t percent_us)
{
    overload_t *overload = &self->overload;
    bool heavy = s_is_heavy (overload, self->unanswered);
    const shares_t *shares =
        heavy || overload_lasts (overload, self->now_us) ? &s_lasts : &s_begins;
    uint64_t delay_us = shares->delay * percent_us;
    delay_us = MAX_OF (delay_us, shares->delay_min_us);
    uint64_t owner = s_find_queue (self, op, request, delay_us);
    if (owner != 0)
        s_note_cause (overload, pings_blame (self, owner, s_needs_flush (op)), self->now_us);
    if (!heavy || !s_needs_flush (op))
        return owner != 0;
    if (owner != 0)
        overload->queued_us = self->now_us + LASTS_US;
    return self->now_us < overload->queued_us;
}

bool overload_shed (coordinator_t *self, op_t op, const request_t *request, const event_t *event)
{
    overload_t *overload = &self->overload;
    s_count_time (overload, self->unanswered, self->now_us);
    bool busy = s_is_busy (overload, self->unanswered) && overload->busy_us >= PING_US / 2;
    /* Two large writes from each coordinator can fill the queues. */
    bool large =
        s_needs_flush (op) && event->frame.size >= OVERLOAD_LARGE_BYTES &&
        (overload->bytes >= OVERLOAD_LARGE_BYTES || overload_lasts (overload, self->now_us));
    if ((!busy && !large) || self->ring == NULL || !HAS (request, request, key) ||
        op == OP_INSPECT || op == OP_TURN)
        return false;
    uint64_t wait_us = busy ? s_wait_us (overload, self->unanswered, s_needs_flush (op)) : 0;
    if (!large && wait_us < PING_US && self->now_us >= overload->slow_us)
        return false;
    uint64_t timeout_us =
        1000 *
        (uint64_t) (HAS (request, request, timeout) ? request->timeout : self->settings.timeout_ms);
    uint64_t percent_us = MAX_OF (timeout_us, TIMEOUT_MIN_US) / 100;
    bool tight =
        overload_lasts (overload, self->now_us) && self->now_us < overload->wait_limit_until_us;
    const shares_t *waits = tight ? &s_lasts : &s_begins;
    uint64_t limit_us =
        percent_us * (event->unanswered >= MANY_REQUESTS_COUNT ? waits->wait_heavy : waits->wait);
    bool queue = s_detect_queue (self, op, request, percent_us);
    /* The queues alone may be too long for a write. */
    if (queue && wait_us < limit_us && s_needs_flush (op) &&
        s_find_queue (self, op, request, limit_us) != 0)
        wait_us = limit_us;
    if (!queue || wait_us < limit_us)
        return false;
    overload->until_us = self->now_us + LASTS_US;
    if (!tight)
        overload->wait_limit_until_us = self->now_us + TIGHT_US;
    overload->refused_us = self->now_us;
    return true;
}

void overload_note_full (coordinator_t *self)
{
    const store_stats_reply_t *stats = &self->store_stats;
    bool disk =
        self->paths.disk_ticks > 1 || 2 * stats->disk_waiting > self->unanswered ||
        (self->ring != NULL && pings_blame (self, ring_self (self->ring), true) == SHORTAGE_DISK);
    s_note_cause (&self->overload, disk ? SHORTAGE_DISK : SHORTAGE_CPU, self->now_us);
    self->overload.refused_us = self->now_us;
}

shortage_t overload_shortage (const overload_t *self, uint64_t now_us)
{
    if (self->refused_us == 0 || now_us > self->refused_us + REPORTED_US)
        return SHORTAGE_NONE;
    return self->shortage;
}
