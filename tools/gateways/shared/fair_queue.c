/*  fair_queue.c - see fair_queue.h. */
#include "fair_queue.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

#define CLASS_FACTOR 4u /* between the sizes of two classes */
#define LATE_SHARE 4u   /* A plain request is late after this share of its time-out. */
constexpr int64_t LOOK_MS = 10;
#define READS_SHARE 16u /* of the places of waiting patient writes, which their reads keep */
/*  A flow is overloaded for so long. If its own refusals prolonged that time, a pool of workers
 *  that needs more patience would be refused for ever. */
constexpr uint64_t OVERLOADED_MS = 1'000;
/*  After so long a wait, the oldest of a two-ended flow has its turn even in an overload. */
#define STARVING_TIMEOUTS 3u
#define GROWTH_SHARE 8u              /* A backlog grows if it gains more than this share. */
constexpr uint64_t REFUSED_MS = 100; /* A request follows a refusal if it comes within this time. */

/*  The windows for large values begin at so many places, and grow beyond them only while they are
 *  used. Otherwise a burst would fill the links before its first reply has told of the delay. */
static const double s_first_places[FLOW_KINDS_COUNT] = {
    [FLOW_LARGE_READS] = FAIR_QUEUE_FIRST_PLACES,
    [FLOW_LARGE_WRITES] = 4 * FAIR_QUEUE_FIRST_PLACES};

void fair_queue_init (fair_queue_t *self, size_t max_places, uint64_t timeout_ms)
{
    TAILQ_INIT (&self->flows);
    self->timeout_ms = timeout_ms;
    for (size_t kind = 0; kind < FLOW_KINDS_COUNT; kind++) {
        window_init (&self->windows[kind], max_places);
        if (kind != FLOW_SMALL)
            self->windows[kind].size = MIN_OF (s_first_places[kind], (double) max_places);
    }
}

void fair_queue_clear (fair_queue_t *self)
{
    for (flow_t *flow = TAILQ_FIRST (&self->flows), *next; flow; flow = next) {
        next = TAILQ_NEXT (flow, link);
        free (flow);
    }
}

/* ---- waiting ---- */

/*  Sets the entry's bytes by the latest guess, and finds or makes the flow for them. */
static flow_t *s_classify (fair_queue_t *self, fair_entry_t *entry)
{
    uint64_t read_bytes = reply_sizes_guess (&self->sizes, entry->read);
    entry->bytes = MAX_OF (entry->sent_bytes, read_bytes);
    flow_t wanted = {.user = entry->user, .bulk = entry->bulk}, *flow;
    wanted.patient = entry->patient;
    wanted.two_ended = entry->two_ended;
    wanted.patient_writes = entry->patient && entry->writes && !entry->two_ended;
    for (uint64_t bytes = entry->bytes; bytes >= REPLY_SIZES_LARGE_BYTES; bytes /= CLASS_FACTOR)
        wanted.size_class++;
    if (wanted.size_class > 0)
        wanted.kind = entry->writes ? FLOW_LARGE_WRITES : FLOW_LARGE_READS;
    for (flow = TAILQ_FIRST (&self->flows); flow; flow = TAILQ_NEXT (flow, link))
        if (flow->user == wanted.user && flow->kind == wanted.kind &&
            flow->size_class == wanted.size_class && flow->bulk == wanted.bulk &&
            flow->patient == wanted.patient && flow->patient_writes == wanted.patient_writes &&
            flow->two_ended == wanted.two_ended)
            return flow;
    flow = memory_resize (NULL, 1, sizeof *flow);
    *flow = wanted;
    TAILQ_INIT (&flow->waiting);
    TAILQ_INSERT_TAIL (&self->flows, flow, link);
    return flow;
}

void fair_queue_add (fair_queue_t *self, fair_entry_t *entry)
{
    flow_t *flow = entry->flow = s_classify (self, entry);
    entry->backlog = ++flow->backlog;
    entry->follows_refusal = flow->refused_ms > 0 && entry->came_ms < flow->refused_ms + REFUSED_MS;
    if (entry->urgent)
        TAILQ_INSERT_HEAD (&flow->waiting, entry, link);
    else
        TAILQ_INSERT_TAIL (&flow->waiting, entry, link);
}

void fair_queue_remove (fair_entry_t *entry)
{
    TAILQ_REMOVE (&entry->flow->waiting, entry, link);
    entry->flow->backlog--;
}

/*  Returns true if a flow of patient reads has to let its user's writes catch up. Each read begins
 *  a page whose write takes much longer, so with equal shares those writes would pile up. */
static bool s_yields (const fair_queue_t *self, const flow_t *own)
{
    for (flow_t *flow = TAILQ_FIRST (&self->flows); flow; flow = TAILQ_NEXT (flow, link))
        if (flow->patient_writes && flow->user == own->user && !flow->bulk &&
            !TAILQ_EMPTY (&flow->waiting) && own->places * READS_SHARE > flow->places)
            return !own->patient_writes;
    return false;
}

bool fair_queue_serves_newest (const fair_queue_t *self, const flow_t *flow, uint64_t now_ms)
{
    const fair_entry_t *oldest = TAILQ_FIRST (&flow->waiting);
    return flow->two_ended && oldest &&
           (now_ms < flow->overloaded_ms || now_ms > oldest->came_ms + self->timeout_ms / 2);
}

/*  Returns the entry that the flow serves next, or NULL. */
static fair_entry_t *s_first (const fair_queue_t *self, const flow_t *flow, uint64_t now_ms)
{
    fair_entry_t *oldest = TAILQ_FIRST (&flow->waiting);
    if (!oldest || oldest->urgent || !flow->patient)
        return oldest;
    if (!flow->two_ended && s_yields (self, flow))
        return NULL;
    bool starves =
        flow->two_ended && now_ms > oldest->came_ms + STARVING_TIMEOUTS * self->timeout_ms;
    bool newest = (now_ms < flow->overloaded_ms && !starves) ||
                  (flow->newest_is_next && fair_queue_serves_newest (self, flow, now_ms));
    return newest ? TAILQ_LAST (&flow->waiting, fair_entries) : oldest;
}

static bool s_is_idle (const flow_t *flow)
{
    return flow->places == 0 && TAILQ_EMPTY (&flow->waiting);
}

/*  Returns the places that the entry's flow would have with it. */
static size_t s_claim (const fair_entry_t *entry)
{
    return entry->flow->places + window_places (1, entry->bytes);
}

/*  A flow shares with those of other users, and with the other sizes in its window. */
static bool s_is_within_share (const fair_queue_t *self, const fair_entry_t *entry)
{
    const flow_t *own = entry->flow;
    size_t count = 0, places = 0;
    for (flow_t *flow = TAILQ_FIRST (&self->flows); flow; flow = TAILQ_NEXT (flow, link))
        if (flow->user != own->user || (flow->kind == own->kind && flow->bulk == own->bulk)) {
            count += !s_is_idle (flow);
            places += flow->places;
        }
    return s_claim (entry) * count <= places;
}

bool fair_queue_has_room (const fair_queue_t *self, flow_kind_t kind)
{
    return window_has_room (&self->windows[kind], self->places[kind]);
}

fair_entry_t *fair_queue_next (fair_queue_t *self, bool (*admits) (fair_entry_t *, uint64_t now_ms),
                               uint64_t now_ms)
{
    for (;;) {
        fair_entry_t *best = NULL, *min = NULL;
        for (flow_t *flow = TAILQ_FIRST (&self->flows), *next; flow; flow = next) {
            fair_entry_t *first = s_first (self, flow, now_ms);
            next = TAILQ_NEXT (flow, link);
            if (first && (!min || s_claim (first) < s_claim (min)))
                min = first;
            if (first && (!best || flow->places < best->flow->places) &&
                fair_queue_has_room (self, flow->kind) && (!admits || admits (first, now_ms)))
                best = first;
            if (s_is_idle (flow) && now_ms >= flow->overloaded_ms) {
                TAILQ_REMOVE (&self->flows, flow, link);
                free (flow);
            }
        }
        if (!best && min && s_is_within_share (self, min))
            best = min;
        if (!best || s_classify (self, best) == best->flow)
            return best;
        fair_queue_remove (best); /* A reply has told its size while it waited. */
        fair_queue_add (self, best);
    }
}

long fair_queue_wait_ms (const fair_queue_t *self, long max_ms)
{
    for (flow_t *flow = TAILQ_FIRST (&self->flows); flow; flow = TAILQ_NEXT (flow, link))
        if (!TAILQ_EMPTY (&flow->waiting))
            return MIN_OF (max_ms, LOOK_MS);
    return max_ms;
}

void fair_queue_note_overload (flow_t *flow, uint64_t now_ms)
{
    if (now_ms >= flow->overloaded_ms)
        flow->overloaded_ms = now_ms + OVERLOADED_MS;
}

void fair_queue_note_refusal (const fair_entry_t *entry, uint64_t now_ms)
{
    flow_t *flow = entry->flow;
    if (entry->follows_refusal || flow->backlog > entry->backlog + entry->backlog / GROWTH_SHARE)
        fair_queue_note_overload (flow, now_ms);
    flow->refused_ms = now_ms;
}

/* ---- in flight ---- */

void fair_queue_open (fair_queue_t *self, fair_entry_t *entry)
{
    flow_t *flow = entry->flow = s_classify (self, entry);
    flow->backlog++;
    flow->newest_is_next = !flow->newest_is_next;
    flow->places += window_places (1, entry->bytes);
    self->places[flow->kind] += window_places (1, entry->bytes);
    TAILQ_REMOVE (&self->flows, flow, link);
    TAILQ_INSERT_TAIL (&self->flows, flow, link);
}

void fair_queue_close (fair_queue_t *self, const fair_entry_t *entry)
{
    entry->flow->backlog--;
    entry->flow->places -= window_places (1, entry->bytes);
    self->places[entry->flow->kind] -= window_places (1, entry->bytes);
}

void fair_queue_take (fair_queue_t *self, const fair_entry_t *entry, const dispatch_t *job,
                      uint64_t began_ms, uint64_t now_ms)
{
    flow_kind_t kind = entry->flow->kind;
    window_t *window = &self->windows[kind];
    uint64_t timeout_ms = MAX_OF (self->timeout_ms, job->timeout_ms);
    const window_sample_t sample = {.began_ms = began_ms,
                                    .ended_ms = now_ms,
                                    .limit_ms = timeout_ms / LATE_SHARE,
                                    .flying = self->places[kind],
                                    .bytes = entry->bytes,
                                    .write =
                                        job->request.write || job->request.prefers_first_owner};
    bool served = job->status == CW_OK || job->status == CW_NOT_FOUND;
    bool needs_time = job->request.prefers_first_owner || window_places (1, entry->bytes) > 1;
    double size = window->size;
    if (job->status == CW_OVERLOADED)
        window_take (window, WINDOW_REFUSAL, &sample);
    else if (served && kind == FLOW_LARGE_READS)
        window_take (window, WINDOW_DELAY, &sample);
    else if (now_ms > began_ms + sample.limit_ms &&
             (job->status == CW_TIMEOUT || job->in_doubt || (served && !needs_time)))
        window_take (window, WINDOW_TIMEOUT, &sample);
    else if (served &&
             (job->request.write || kind == FLOW_SMALL)) /* A read proves no room for a write. */
        window_take (window, WINDOW_SUCCESS, &sample);
    if (kind != FLOW_SMALL && 2 * (double) sample.flying < size)
        window->size = MIN_OF (window->size, MAX_OF (size, s_first_places[kind]));
}
