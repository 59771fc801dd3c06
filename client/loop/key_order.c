/*  key_order.c - see key_order.h. A turn is in one of these states:
 *
 *      waiting   It lacks a claim. Like sets may join it.
 *      granted   It holds all, and is listed in `granted`. No turn is so between two public calls.
 *      running   Its last task is ready or in flight, and `tasks` has the skipped ones.
 */
#include "key_order.h"

#include <assert.h>
#include <stdlib.h>
#include <xxhash.h>

#include "client/member_name.h"
#include "messages/memory.h"
#include "messages/minmax.h"

#define BUCKETS_COUNT 64u         /* at first; a power of 2 */
constexpr uint64_t SWEEP_MS = 10; /* between two walks through all turns */
#define SILENCES_COUNT 2u /* After so many calls in a row without an answer, a key is stalled. */

typedef struct key_order_turn call_turn_t;
typedef struct key_line line_t;

/*  Claims of the same mode share a line, except those of CLAIM_ALONE. An increment with a ttl
 *  claims its whole key, in the mode CLAIM_ADD plus that ttl. */
typedef uint64_t claim_mode_t;
enum { CLAIM_ALONE, CLAIM_READ, CLAIM_FIELDS, CLAIM_ADD };

typedef struct claim {
    call_turn_t *turn;
    line_t *line;
    claim_mode_t mode;
    bool is_held;
    TAILQ_ENTRY (claim) link; /* while it is not held */
} claim_t;

/*  The claims on a key, on a field, or on a kind of blocking set. If two of these have the same
 *  hash, their calls only wait for each other needlessly. */
struct key_line {
    uint64_t hash;
    line_t *next; /* in its bucket */
    size_t holders;
    claim_mode_t mode; /* of the holders */
    TAILQ_HEAD (, claim) waiting;
    call_turn_t *last; /* that has come; NULL: it has left */
    unsigned silences;
};

typedef enum {
    TURN_STARTED,  /* of cw_start */
    TURN_BLOCKING, /* It waits for started calls, and ends as soon as it is granted. */
    TURN_OF_SETS,  /* of blocking sets */
} turn_kind_t;

struct key_order_turn {
    turn_kind_t kind;
    size_t bytes;       /* of its memory */
    loop_tasks_t tasks; /* that are not sent, in their order; several are like sets */
    size_t lacking;     /* claims that are not held */
    TAILQ_ENTRY (key_order_turn) link;
    STAILQ_ENTRY (key_order_turn) granted;
    size_t count;
    claim_t claims[]; /* The first one is on a key, or on a kind of set. */
};

/* ---- memory ---- */

/*  Lines and most turns fit a block of this size. Many are freed at once, more than malloc
 *  caches. */
constexpr uint64_t TURN_BYTES = sizeof (call_turn_t) + 2 * sizeof (claim_t);
constexpr uint64_t BLOCK_BYTES = sizeof (line_t) > TURN_BYTES ? sizeof (line_t) : TURN_BYTES;

static void *s_allocate (key_order_t *self, size_t bytes)
{
    if (bytes <= BLOCK_BYTES && self->spares_count > 0)
        return self->spares[--self->spares_count];
    return memory_resize (NULL, 1, MAX_OF (bytes, BLOCK_BYTES));
}

static void s_free (key_order_t *self, void *block, size_t bytes)
{
    if (bytes <= BLOCK_BYTES && self->spares_count < KEY_ORDER_SPARES_COUNT)
        self->spares[self->spares_count++] = block;
    else
        free (block);
}

/* ---- lines ---- */

static uint64_t s_hash (bytes_t bytes, uint64_t seed)
{
    return XXH3_64bits_withSeed (bytes.data, bytes.size, seed);
}

/*  The seed keeps the authors of keys from filling one bucket. */
static uint64_t s_key_hash (const key_order_t *self, const loop_job_t *job)
{
    return s_hash (job->key, (uintptr_t) self);
}

/*  Returns the place of the pointer to the line, which is NULL if there is none. */
static line_t **s_find (const key_order_t *self, uint64_t hash)
{
    line_t **place = &self->buckets[hash & (self->buckets_count - 1)];
    while (*place && (*place)->hash != hash)
        place = &(*place)->next;
    return place;
}

static void s_grow (key_order_t *self)
{
    line_t **old = self->buckets;
    size_t count = self->buckets_count;
    self->buckets_count = MAX_OF (2 * count, BUCKETS_COUNT);
    self->buckets = memory_new (self->buckets_count, sizeof *self->buckets);
    for (size_t i = 0; i < count; i++)
        for (line_t *line; (line = old[i]);) {
            old[i] = line->next;
            line->next = NULL;
            *s_find (self, line->hash) = line;
        }
    free (old);
}

static line_t *s_open_line (key_order_t *self, uint64_t hash)
{
    if (self->lines_count == self->buckets_count)
        s_grow (self);
    line_t **place = s_find (self, hash);
    if (!*place) {
        *place = s_allocate (self, sizeof **place);
        **place = (line_t){hash, .waiting = TAILQ_HEAD_INITIALIZER ((*place)->waiting)};
        self->lines_count++;
    }
    return *place;
}

/* ---- claims ---- */

static bool s_admits (const line_t *line, claim_mode_t mode)
{
    return line->holders == 0 || (mode == line->mode && mode != CLAIM_ALONE);
}

static void s_hold (claim_t *claim)
{
    claim->is_held = true;
    claim->line->mode = claim->mode;
    claim->line->holders++;
}

/*  A turn's first claim on a line is its only one. */
static void s_claim (call_turn_t *turn, line_t *line, claim_mode_t mode)
{
    if (line->last == turn)
        return;
    line->last = turn;
    claim_t *claim = &turn->claims[turn->count++];
    *claim = (claim_t){turn, line, .mode = mode};
    if (TAILQ_EMPTY (&line->waiting) && s_admits (line, mode))
        s_hold (claim);
    else {
        TAILQ_INSERT_TAIL (&line->waiting, claim, link);
        turn->lacking++;
    }
}

static void s_grant (key_order_t *self, claim_t *claim)
{
    TAILQ_REMOVE (&claim->line->waiting, claim, link);
    s_hold (claim);
    if (--claim->turn->lacking > 0)
        return;
    self->waiting--;
    STAILQ_INSERT_TAIL (&self->granted, claim->turn, granted);
}

static void s_release (key_order_t *self, claim_t *claim)
{
    line_t *line = claim->line;
    if (claim->is_held)
        line->holders--;
    else
        TAILQ_REMOVE (&line->waiting, claim, link);
    if (line->last == claim->turn)
        line->last = NULL;
    for (claim_t *next; (next = TAILQ_FIRST (&line->waiting)) && s_admits (line, next->mode);)
        s_grant (self, next);
    if (line->holders > 0)
        return;
    *s_find (self, line->hash) = line->next;
    self->lines_count--;
    s_free (self, line, sizeof *line);
}

/* ---- what a call claims ---- */

static bool s_adds (const change_t *change)
{
    return bytes_equal (change->op, bytes_text ("add"));
}

static claim_mode_t s_key_mode (const loop_job_t *job)
{
    for (size_t i = 0; i < job->changes.count; i++)
        if (job->changes.items[i].field.size == 0 && !s_adds (&job->changes.items[i]))
            return CLAIM_ALONE;
    if (job->use == USE_ADDS && job->ttl > 0)
        return CLAIM_ADD + (claim_mode_t) job->ttl;
    return job->use == USE_READS ? CLAIM_READ : job->use == USE_KEY ? CLAIM_ALONE : CLAIM_FIELDS;
}

static void s_claim_field (key_order_t *self, call_turn_t *turn, bytes_t field, bool adds)
{
    uint64_t hash = s_hash (member_name_plain (MEMBER_OF_SET, field), turn->claims->line->hash);
    s_claim (turn, s_open_line (self, hash), adds ? CLAIM_ADD : CLAIM_ALONE);
}

/*  The increments come last, so that a field which has another change too is not shared. */
static void s_claim_all (key_order_t *self, call_turn_t *turn, line_t *key, const loop_job_t *job)
{
    s_claim (turn, key, s_key_mode (job));
    if (turn->claims->mode != CLAIM_FIELDS)
        return;
    if (job->changes.count == 0)
        s_claim_field (self, turn, job->field, job->use == USE_ADDS);
    for (int adds = 0; adds < 2; adds++)
        for (size_t i = 0; i < job->changes.count; i++)
            if (s_adds (&job->changes.items[i]) == adds)
                s_claim_field (self, turn, job->changes.items[i].field, adds);
}

static loop_job_t *s_job (const loop_task_t *task)
{
    return (loop_job_t *) TAILQ_FIRST (&task->jobs);
}

static bool s_is_skippable (const loop_task_t *task)
{
    const replace_t *replace = s_job (task)->job.replace;
    return replace && replace->is_skippable && !task->batch;
}

static bool s_are_like_sets (const loop_task_t *one, const loop_task_t *other)
{
    const loop_job_t *a = s_job (one), *b = s_job (other);
    if (!s_is_skippable (one) || !s_is_skippable (other))
        return false;
    const cw_options_t *x = &a->job.replace->get.options, *y = &b->job.replace->get.options;
    return bytes_equal (a->key, b->key) && bytes_equal (a->field, b->field) && a->ttl == b->ttl &&
           a->job.quorum == b->job.quorum && a->job.timeout_ms == b->job.timeout_ms &&
           x->r == y->r && x->w == y->w && x->strict == y->strict;
}

/* ---- turns ---- */

static call_turn_t *s_new_turn (key_order_t *self, turn_kind_t kind, loop_task_t *task,
                                size_t claims)
{
    size_t bytes = sizeof (call_turn_t) + claims * sizeof (claim_t);
    call_turn_t *turn = s_allocate (self, bytes);
    *turn = (call_turn_t){kind, bytes, .tasks = TAILQ_HEAD_INITIALIZER (turn->tasks)};
    TAILQ_INSERT_TAIL (&turn->tasks, task, stage);
    TAILQ_INSERT_TAIL (&self->turns, turn, link);
    self->started_count += kind == TURN_STARTED;
    return turn;
}

static void s_end_turn (key_order_t *self, call_turn_t *turn)
{
    for (size_t i = 0; i < turn->count; i++)
        s_release (self, &turn->claims[i]);
    self->waiting -= turn->lacking > 0;
    self->started_count -= turn->kind == TURN_STARTED;
    TAILQ_REMOVE (&self->turns, turn, link);
    s_free (self, turn, turn->bytes);
}

/*  Lets a set share the turn of the call before it, if that is a like set which waits. */
static bool s_joins (const line_t *line, turn_kind_t kind, loop_task_t *task)
{
    call_turn_t *turn = line->last;
    if (!turn || turn->kind != kind || turn->lacking == 0 ||
        !s_are_like_sets (TAILQ_FIRST (&turn->tasks), task))
        return false;
    TAILQ_INSERT_TAIL (&turn->tasks, task, stage);
    return true;
}

/*  Returns when the wait of a task in this turn ends, and the list for it; NULL: it is sent. */
static uint64_t s_limit_ms (key_order_t *self, const call_turn_t *turn, const loop_task_t *task,
                            loop_tasks_t **list_p)
{
    uint32_t timeout_ms = s_job (task)->job.timeout_ms;
    *list_p = NULL;
    if (task->batch) /* Its other keys must not fail with this one. */
        return UINT64_MAX;
    if (turn->kind == TURN_OF_SETS)
        return task->came_ms +
               MIN_OF (KEY_ORDER_PATIENCE_MS, timeout_ms / KEY_ORDER_PATIENCE_SHARE);
    uint64_t late_ms = task->queue_ms > 0 ? task->came_ms + task->queue_ms : UINT64_MAX;
    bool stalls = turn->claims->line->silences >= SILENCES_COUNT;
    uint64_t stalled_ms = stalls ? task->came_ms + timeout_ms : UINT64_MAX;
    *list_p = late_ms <= stalled_ms ? &self->late : &self->stalled;
    return MIN_OF (late_ms, stalled_ms);
}

static void s_plan_expiry (key_order_t *self, const call_turn_t *turn, uint64_t earliest_ms)
{
    uint64_t limit_ms = s_limit_ms (self, turn, TAILQ_FIRST (&turn->tasks), &(loop_tasks_t *){});
    self->due_ms = MIN_OF (self->due_ms, MAX_OF (limit_ms, earliest_ms));
}

/*  Takes the tasks out of a turn whose waits have ended. Returns false if that has ended it. */
static bool s_expire_tasks (key_order_t *self, call_turn_t *turn, uint64_t now_ms)
{
    loop_tasks_t *list;
    for (loop_task_t *task; (task = TAILQ_FIRST (&turn->tasks));) {
        if (s_limit_ms (self, turn, task, &list) > now_ms || !list)
            return true;
        TAILQ_REMOVE (&turn->tasks, task, stage);
        TAILQ_INSERT_TAIL (list, task, stage);
    }
    s_end_turn (self, turn);
    return false;
}

/*  Lets the task's time begin at another moment. */
static void s_move_start (loop_task_t *task, uint64_t start_ms)
{
    replace_t *replace = s_job (task)->job.replace;
    if (replace && replace->shares_time && !task->batch)
        replace->hot.deadline_ms += start_ms - task->came_ms;
    task->came_ms = start_ms;
}

static void s_send_last (key_order_t *self, call_turn_t *turn)
{
    loop_task_t *task = TAILQ_LAST (&turn->tasks, loop_tasks);
    TAILQ_REMOVE (&turn->tasks, task, stage);
    task->turn = turn;
    TAILQ_INSERT_TAIL (&self->ready, task, stage);
}

/*  Returns true if a turn that has made its claims has to wait. */
static bool s_waits (key_order_t *self, const call_turn_t *turn)
{
    if (turn->lacking == 0)
        return false;
    self->waiting++;
    s_plan_expiry (self, turn, 0);
    return true;
}

/*  Takes a blocking task that no started call holds up. */
static void s_pass (key_order_t *self, loop_task_t *task)
{
    if (!s_is_skippable (task)) {
        TAILQ_INSERT_TAIL (&self->ready, task, stage);
        return;
    }
    const loop_job_t *job = s_job (task);
    uint64_t kind = ~s_key_hash (self, job) + ((uint64_t) job->ttl << 32) + job->job.timeout_ms;
    line_t *line = s_open_line (self, s_hash (job->field, kind));
    if (s_joins (line, TURN_OF_SETS, task))
        return;
    call_turn_t *turn = s_new_turn (self, TURN_OF_SETS, task, 1);
    s_claim (turn, line, CLAIM_ALONE);
    if (!s_waits (self, turn))
        s_send_last (self, turn);
}

static void s_begin_granted (key_order_t *self, uint64_t now_ms)
{
    for (call_turn_t *turn; (turn = STAILQ_FIRST (&self->granted));) {
        STAILQ_REMOVE_HEAD (&self->granted, granted);
        if (!s_expire_tasks (self, turn, now_ms))
            continue;
        loop_task_t *last = TAILQ_LAST (&turn->tasks, loop_tasks);
        if (turn->kind == TURN_OF_SETS) /* None of them may outlast its time-out. */
            s_move_start (last, MIN_OF (last->came_ms, TAILQ_FIRST (&turn->tasks)->came_ms));
        else {
            last->queued_ms = now_ms - MIN_OF (now_ms, last->came_ms);
            s_move_start (last, last->came_ms + last->queued_ms);
        }
        if (turn->kind == TURN_BLOCKING) {
            s_end_turn (self, turn);
            s_pass (self, last);
        } else
            s_send_last (self, turn);
    }
}

/*  Returns the turn of a blocking task, or NULL if none of its keys has a started call. A batch
 *  waits for all of those. */
static call_turn_t *s_claim_blocking (key_order_t *self, loop_task_t *task)
{
    call_turn_t *turn = NULL;
    for (dispatch_t *each = TAILQ_FIRST (&task->jobs); each; each = TAILQ_NEXT (each, queue)) {
        const loop_job_t *job = (loop_job_t *) each;
        line_t *line = job->key.size > 0 ? *s_find (self, s_key_hash (self, job)) : NULL;
        if (line && !turn)
            turn = s_new_turn (self, TURN_BLOCKING, task, task->open + 1 + job->changes.count);
        if (line && task->open == 1)
            s_claim_all (self, turn, line, job);
        else if (line)
            s_claim (turn, line, CLAIM_ALONE);
    }
    return turn;
}

void key_order_enter (key_order_t *self, loop_task_t *task, uint64_t now_ms)
{
    const loop_job_t *job = s_job (task);
    if (task->finish) {
        line_t *line = s_open_line (self, s_key_hash (self, job));
        if (s_joins (line, TURN_STARTED, task))
            return;
        call_turn_t *turn = s_new_turn (self, TURN_STARTED, task, 2 + job->changes.count);
        s_claim_all (self, turn, line, job);
        if (!s_waits (self, turn))
            s_send_last (self, turn);
        return;
    }
    call_turn_t *turn = self->started_count > 0 ? s_claim_blocking (self, task) : NULL;
    if (turn && s_waits (self, turn))
        return;
    if (turn)
        s_end_turn (self, turn);
    s_pass (self, task);
    s_begin_granted (self, now_ms);
}

void key_order_leave (key_order_t *self, loop_task_t *task, cw_status_t status, uint64_t now_ms)
{
    call_turn_t *turn = task->turn;
    assert (turn && turn->lacking == 0);
    task->turn = NULL;
    line_t *line = turn->claims->line;
    bool is_silent = status == CW_TIMEOUT || status == CW_NO_NODE || status == CW_UNKNOWN;
    line->silences = is_silent ? line->silences + 1 : 0;
    if (line->silences == SILENCES_COUNT)
        self->due_ms = MIN_OF (self->due_ms, now_ms);
    /* If the others were sent after a set in doubt, they could replace its value. */
    if (status == CW_OK || status == CW_UNKNOWN || status == CW_INTERNAL)
        TAILQ_CONCAT (&self->skipped, &turn->tasks, stage);
    else if (turn->kind == TURN_OF_SETS)
        TAILQ_CONCAT (&self->ready, &turn->tasks, stage);
    if (TAILQ_EMPTY (&turn->tasks))
        s_end_turn (self, turn);
    else
        STAILQ_INSERT_TAIL (&self->granted, turn, granted);
    s_begin_granted (self, now_ms);
}

void key_order_expire (key_order_t *self, uint64_t now_ms)
{
    if (now_ms < self->due_ms)
        return;
    self->due_ms = UINT64_MAX;
    for (call_turn_t *turn = TAILQ_FIRST (&self->turns), *next; turn; turn = next) {
        next = TAILQ_NEXT (turn, link);
        if (turn->lacking == 0 || !s_expire_tasks (self, turn, now_ms))
            continue;
        if (s_limit_ms (self, turn, TAILQ_FIRST (&turn->tasks), &(loop_tasks_t *){}) <= now_ms)
            s_grant (self, turn->claims); /* These sets go beside the one that is slow. */
        else
            s_plan_expiry (self, turn, now_ms + SWEEP_MS);
    }
    s_begin_granted (self, now_ms);
}

void key_order_abort (key_order_t *self)
{
    for (call_turn_t *turn; (turn = TAILQ_FIRST (&self->turns));) {
        TAILQ_CONCAT (&self->ready, &turn->tasks, stage);
        s_end_turn (self, turn);
        STAILQ_INIT (&self->granted);
    }
}

/* ---- creation and destruction ---- */

void key_order_init (key_order_t *self)
{
    *self = (key_order_t){.due_ms = UINT64_MAX};
    TAILQ_INIT (&self->ready);
    TAILQ_INIT (&self->skipped);
    TAILQ_INIT (&self->late);
    TAILQ_INIT (&self->stalled);
    TAILQ_INIT (&self->turns);
    STAILQ_INIT (&self->granted);
}

void key_order_clear (key_order_t *self)
{
    for (call_turn_t *turn = TAILQ_FIRST (&self->turns), *next; turn; turn = next) {
        next = TAILQ_NEXT (turn, link);
        free (turn);
    }
    for (size_t i = 0; i < self->buckets_count; i++)
        for (line_t *line; (line = self->buckets[i]);) {
            self->buckets[i] = line->next;
            free (line);
        }
    while (self->spares_count > 0)
        free (self->spares[--self->spares_count]);
    free (self->buckets);
}
