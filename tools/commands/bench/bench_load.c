/*  bench_load.c - see bench_load.h. */
#include "bench_load.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "tools/cli/command.h"
#include "tools/cli/pipeline.h"
#include "tools/cli/interrupt.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/progress_bar.h"
#include "zipf.h"

constexpr uint64_t SECOND_US = 1'000'000;

/*  A key's context, from the last put or from a get that was sent after it. */
typedef struct {
    uint8_t *context;
    uint32_t size;
    bool writing;
    uint64_t written_us;
} target_t;

/*  The request in one place of pipeline.h. */
typedef struct {
    unsigned key;
    bench_load_kind_t kind;
    uint64_t due_us;
} task_t;

struct load {
    const options_t *options;
    bench_t bench;
    pipeline_t *pipeline;
    int signals;
    target_t *keys;
    task_t *tasks; /* one for each place */
    size_t *free;  /* places without a request */
    size_t free_count;
    uint8_t *value;
    rng_t rng;
    zipf_t zipf;
    uint64_t sent; /* requests of this run */
};

bench_load_t *bench_load_new (const options_t *options, const bench_t *bench)
{
    pipeline_t *pipeline =
        pipeline_new (options, bench->clients, bench->depth, (unsigned) options->timeout_ms);
    if (!pipeline)
        return NULL;
    pipeline_rush (pipeline);
    /* An open loop needs only a few places, and a few clients reach only a few nodes. */
    if (bench->rate || bench->clients < pipeline_nodes (pipeline))
        pipeline_rotate (pipeline);
    bench_load_t *self = memory_new (1, sizeof *self);
    self->options = options;
    self->bench = *bench;
    self->pipeline = pipeline;
    self->signals = interrupt_open (0);
    self->keys = memory_new (bench->keys, sizeof *self->keys);
    self->free_count = pipeline_places (pipeline);
    self->tasks = memory_new (self->free_count, sizeof *self->tasks);
    self->free = memory_new (self->free_count, sizeof *self->free);
    for (size_t i = 0; i < self->free_count; i++)
        self->free[i] = i;
    rng_seed (&self->rng, clock_now_us ());
    zipf_init (&self->zipf, bench->keys);
    self->value = memory_new (bench->value_bytes + 1u, 1);
    for (unsigned i = 0; i < bench->value_bytes; i++)
        self->value[i] = (uint8_t) rng_next (&self->rng);
    /* With the default slack of 50 us, an open loop would count late wake-ups as latency. */
    prctl (PR_SET_TIMERSLACK, 1, 0, 0, 0);
    return self;
}

void bench_load_destroy (bench_load_t **self_p)
{
    bench_load_t *self = *self_p;
    if (!self)
        return;
    pipeline_destroy (&self->pipeline);
    close (self->signals);
    for (unsigned i = 0; i < self->bench.keys; i++)
        free (self->keys[i].context);
    free (self->keys);
    free (self->tasks);
    free (self->free);
    free (self->value);
    free (self);
    *self_p = NULL;
}

void bench_load_result_clear (bench_load_result_t *result)
{
    free (result->series);
    *result = (bench_load_result_t){0};
}

/* ---- one request ---- */

/*  Sends the task of an occupied place. */
static void s_send (bench_load_t *self, size_t place)
{
    const task_t *task = &self->tasks[place];
    target_t *key = &self->keys[task->key];
    char name[32];
    snprintf (name, sizeof name, "bench/%u", task->key);
    uint64_t put_id[2];
    request_t request = {0};
    if (task->kind == BENCH_LOAD_PUT) {
        if (key->size)
            GIVE (request, &request, context, bytes_view (key->context, key->size));
        /* Each value is unique, and its put_id keeps a retry from adding a second version. */
        put_id[0] = rng_next (&self->rng);
        put_id[1] = rng_next (&self->rng);
        GIVE (request, &request, put_id, bytes_view (put_id, sizeof put_id));
        size_t size = self->bench.value_bytes;
        memcpy (self->value, put_id, MIN_OF (size, sizeof put_id));
        GIVE (request, &request, value, bytes_view (self->value, size));
        key->writing = true;
    }
    pipeline_send (self->pipeline, place, task->kind == BENCH_LOAD_PUT ? "put" : "get",
                   bytes_text (name), &request);
}

/*  Returns whether the request succeeded. Keeps its context, unless a put came between. */
static bool s_take (bench_load_t *self, const completion_t *completion)
{
    const task_t *task = &self->tasks[completion->place];
    target_t *key = &self->keys[task->key];
    bool good = completion->status == STATUS_OK || completion->status == STATUS_NOT_FOUND;
    bool put = task->kind == BENCH_LOAD_PUT;
    bool newest = put || (!key->writing && key->written_us < completion->sent_us);
    if (put) {
        key->writing = false;
        key->written_us = completion->ended_us;
    }
    bytes_t context = completion->context;
    if (good && newest && !bytes_equal (context, bytes_view (key->context, key->size))) {
        key->context = memory_resize (key->context, context.size + 1, 1);
        if (context.size)
            memcpy (key->context, context.data, context.size);
        key->size = (uint32_t) context.size;
    }
    return good;
}

/* ---- filling ---- */

/*  Whether the reply to a get has exactly one value, of the wanted size. */
static bool s_filled (const bench_load_t *self, bytes_t reply)
{
    get_reply_t got;
    if (codec_decode (&get_reply_schema, reply, &got, NULL) != 0)
        return false;
    bool filled =
        got.values.count == 1 && got.values.items[0].bytes.size == self->bench.value_bytes;
    codec_clear (&get_reply_schema, &got);
    return filled;
}

/*  Handles a reply. Returns whether the key is filled, or -1 on failure. */
static int s_fill_key (bench_load_t *self, const completion_t *completion)
{
    task_t *task = &self->tasks[completion->place];
    if (!s_take (self, completion)) {
        AUTO_FREE char *why = memory_text (completion->message.data, completion->message.size);
        command_say ("%s: the key bench/%u could not be written: %s",
                     status_name (completion->status), task->key, why);
        return -1;
    }
    if (task->kind == BENCH_LOAD_PUT || s_filled (self, completion->reply))
        return 1;
    task->kind = BENCH_LOAD_PUT;
    s_send (self, completion->place);
    return 0;
}

int bench_load_fill (bench_load_t *self)
{
    unsigned keys = self->bench.keys;
    unsigned begun = 0, done = 0;
    progress_bar_t progress;
    progress_bar_begin (&progress, "filling", keys);
    int rc = 0;
    while (done < keys && rc != -1 && !interrupt_take (self->signals)) {
        for (; self->free_count && begun < keys; begun++) {
            size_t place = self->free[--self->free_count];
            self->tasks[place] = (task_t){.key = begun, .kind = BENCH_LOAD_GET};
            s_send (self, place);
        }
        completion_t completion;
        if (!pipeline_next (self->pipeline, &completion, clock_now_us () + SECOND_US))
            continue;
        rc = s_fill_key (self, &completion);
        if (rc == 1) {
            self->free[self->free_count++] = completion.place;
            progress_bar_show (&progress, ++done);
        }
    }
    progress_bar_break (&progress);
    if (rc != -1 && done < keys)
        command_say ("interrupted while writing the keys for the benchmark; nothing was measured");
    return done == keys ? 0 : -1;
}

/* ---- the run ---- */

typedef struct {
    bench_load_t *load;
    bench_load_result_t *result;
    histogram_t second[BENCH_LOAD_KINDS];
    uint64_t failures; /* before this second */
    uint64_t began_us;
    uint64_t second_us; /* when this second began */
    uint64_t end_us;
    bool interrupted;
} run_t;

/*  When the next request is due. Without a rate, it is due now. */
static uint64_t s_due_us (const run_t *run, uint64_t now_us)
{
    unsigned rate = run->load->bench.rate;
    return rate ? run->began_us + run->load->sent * SECOND_US / rate : now_us;
}

static void s_begin (bench_load_t *self, uint64_t due_us)
{
    const bench_t *bench = &self->bench;
    size_t place = self->free[--self->free_count];
    task_t *task = &self->tasks[place];
    task->kind =
        rng_below (&self->rng, 100) < bench->read_percent ? BENCH_LOAD_GET : BENCH_LOAD_PUT;
    task->key = bench->zipfian ? zipf_draw (&self->zipf, &self->rng)
                               : (unsigned) rng_below (&self->rng, bench->keys);
    /* There are more keys than places, so one is free. */
    while (task->kind == BENCH_LOAD_PUT && self->keys[task->key].writing)
        task->key = (task->key + 1) % bench->keys;
    task->due_us = due_us;
    self->sent++;
    s_send (self, place);
}

static void s_end (run_t *run, const completion_t *completion)
{
    bench_load_t *self = run->load;
    const task_t *task = &self->tasks[completion->place];
    bench_load_result_t *result = run->result;
    if (s_take (self, completion)) {
        uint64_t took_us = completion->ended_us - task->due_us;
        histogram_add (&run->second[task->kind], took_us);
    } else {
        result->failed[completion->status]++;
        result->failures++;
        snprintf (result->why, sizeof result->why, "%.*s", (int) completion->message.size,
                  (const char *) completion->message.data);
    }
    self->free[self->free_count++] = completion->place;
}

static void s_tell_second (const bench_load_second_t *second, size_t number)
{
    fprintf (stderr, "%4zu s", number);
    for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++)
        if (second->count[kind])
            fprintf (stderr, "   %s %7.0f/s, p50 %.2f ms, p99 %.2f ms",
                     kind == BENCH_LOAD_GET ? "get" : "put",
                     (double) second->count[kind] / second->seconds,
                     (double) second->p50_us[kind] / 1e3, (double) second->p99_us[kind] / 1e3);
    if (second->failed)
        fprintf (stderr, "   %" PRIu64 " failed", second->failed);
    else if (!second->count[BENCH_LOAD_GET] && !second->count[BENCH_LOAD_PUT])
        fputs ("   no answer", stderr);
    fputc ('\n', stderr);
}

/*  Appends the past second to the series. */
static void s_tick (run_t *run, uint64_t now_us)
{
    bench_load_result_t *result = run->result;
    bench_load_second_t second = {.seconds = (double) (now_us - run->second_us) / SECOND_US,
                                  .failed = result->failures - run->failures};
    for (int kind = 0; kind < BENCH_LOAD_KINDS; kind++) {
        histogram_t *latency = &run->second[kind];
        second.count[kind] = latency->count;
        second.p50_us[kind] = histogram_percentile (latency, 50);
        second.p99_us[kind] = histogram_percentile (latency, 99);
        second.max_us[kind] = histogram_max (latency);
        histogram_merge (&result->latency[kind], latency);
        histogram_clear (latency);
    }
    result->series = memory_grow (result->series, result->series_count, sizeof *result->series);
    result->series[result->series_count++] = second;
    s_tell_second (&second, result->series_count);
    run->failures = result->failures;
    run->second_us = now_us;
}

static uint64_t s_cpu_us (void)
{
    struct rusage usage;
    getrusage (RUSAGE_SELF, &usage);
    return (uint64_t) (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * SECOND_US +
           (uint64_t) (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

/*  Starts the due requests, and returns when the next one is due. `more` receives whether any
 *  remain. Requests that were due before the end are still sent, for at most --timeout. Dropping
 *  them would hide the longest waits. */
static uint64_t s_begin_due (run_t *run, uint64_t now_us, bool *more)
{
    bench_load_t *self = run->load;
    uint64_t last_us = run->end_us + (uint64_t) self->options->timeout_ms * 1000;
    while (*more && self->free_count) {
        uint64_t due_us = s_due_us (run, now_us);
        *more = due_us < run->end_us && now_us < last_us;
        if (*more && due_us > now_us)
            return due_us;
        if (*more)
            s_begin (self, due_us);
    }
    return UINT64_MAX;
}

static void s_loop (run_t *run)
{
    bench_load_t *self = run->load;
    size_t places = pipeline_places (self->pipeline);
    uint64_t now_us = run->began_us;
    bool more = true;
    while (more || self->free_count < places) {
        uint64_t due_us = s_begin_due (run, now_us, &more);
        if (!more && self->free_count == places)
            break; /* No request is in flight, and none will be. */
        uint64_t tick_us = run->second_us + SECOND_US;
        /* Requests that are in flight at the end count towards the last second. */
        if (tick_us >= run->end_us && tick_us < run->end_us + SECOND_US)
            tick_us = run->end_us + SECOND_US;
        completion_t completion;
        if (pipeline_next (self->pipeline, &completion, MIN_OF (due_us, tick_us)))
            s_end (run, &completion);
        now_us = clock_now_us ();
        if (now_us < tick_us)
            continue;
        s_tick (run, now_us);
        run->interrupted = run->interrupted || interrupt_take (self->signals);
        more = more && !run->interrupted;
    }
    s_tick (run, now_us);
}

void bench_load_run (bench_load_t *self, bench_load_result_t *result)
{
    const bench_t *bench = &self->bench;
    *result = (bench_load_result_t){0};
    uint64_t cpu_us = s_cpu_us (), now_us = clock_now_us ();
    AUTO_FREE run_t *run = memory_new (1, sizeof *run);
    *run = (run_t){.load = self,
                   .result = result,
                   .began_us = now_us,
                   .second_us = now_us,
                   .end_us = now_us + (uint64_t) bench->seconds * SECOND_US};
    s_loop (run);
    result->seconds = (double) (run->second_us - run->began_us) / SECOND_US;
    result->cpu_us = self->sent ? (double) (s_cpu_us () - cpu_us) / (double) self->sent : 0;
    uint64_t due = (uint64_t) bench->seconds * bench->rate;
    result->unsent = due > self->sent && !run->interrupted ? due - self->sent : 0;
}
