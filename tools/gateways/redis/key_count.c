/*  key_count.c - see key_count.h. */
#include "key_count.h"

#include "client/clock.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "scan_page.h"

#define SAMPLE_COUNT 10000u
constexpr uint64_t SAMPLE_MS = 500;
#define REST_FACTOR 50u /* Unless a client waits, rest so many times as long as a count took. */

typedef struct key_count {
    task_t task;
    service_t *service;
    job_list_t served, later; /* These jobs wait for the present count, and for the next. */
    uint64_t due_ms;          /* It is UINT64_MAX while the count runs. */
    uint64_t began_ms;
    scan_page_t page;
    uint64_t keys[REDIS_LAYOUT_DATABASES_COUNT];
} key_count_t;

static void s_run (task_t *task, cw_client_t *client)
{
    key_count_t *self = (key_count_t *) task;
    scan_page_t *page = &self->page;
    size_t listed = 0;
    do {
        unsigned database;
        page->wanted = SAMPLE_COUNT - listed;
        scan_page_fill (page, client);
        for (size_t i = 0; i < page->count; i++)
            if (redis_layout_read_key (page->keys[i], &database, &(bytes_t){0}))
                self->keys[database]++;
        listed += page->count;
        scan_page_clear (page);
    } while (page->status == CW_OK && page->cursor != 0 && listed < SAMPLE_COUNT &&
             clock_now_ms () < self->began_ms + SAMPLE_MS);
}

static void s_begin (key_count_t *self)
{
    self->due_ms = UINT64_MAX;
    self->began_ms = clock_now_ms ();
    self->page = (scan_page_t){.everywhere = true,
                               .pattern = bytes_text ("*"),
                               .partitions = self->service->cluster.partitions};
    memset (self->keys, 0, sizeof self->keys);
    TAILQ_CONCAT (&self->served, &self->later, waiting);
    workers_submit (self->service->workers, &self->task);
}

/*  Scales the sample up to all keys. After a failure, `keys` stays as it is. */
static void s_estimate (const key_count_t *self, uint64_t *keys)
{
    uint64_t cursor = self->page.cursor;
    double scale = cursor == 0 ? 1 : (double) SCAN_PAGE_CURSORS_COUNT / (double) cursor;
    for (size_t i = 0; i < REDIS_LAYOUT_DATABASES_COUNT && self->page.status == CW_OK; i++)
        keys[i] = (uint64_t) ((double) self->keys[i] * scale);
}

static void s_done_for_user (task_t *task)
{
    key_count_t *self = (key_count_t *) task;
    job_list_t served = TAILQ_HEAD_INITIALIZER (served); /* The job may free its state. */
    s_estimate (self, self->keys);
    TAILQ_CONCAT (&served, &self->served, waiting);
    job_resume_all (&served);
}

static void s_done (task_t *task)
{
    key_count_t *self = (key_count_t *) task;
    uint64_t now_ms = clock_now_ms ();
    s_estimate (self, self->service->keys);
    job_resume_all (&self->served);
    self->due_ms = now_ms + REST_FACTOR * (1 + MIN_OF (now_ms - self->began_ms, SAMPLE_MS));
    if (!TAILQ_EMPTY (&self->later))
        s_begin (self);
}

void key_count_start (job_t *job, bool waits)
{
    service_t *service = job->caller->service;
    login_t *login = job->caller->login;
    key_count_t *self = login ? NULL : service->key_count;
    if (!service_has_node (service, login != NULL) || (login && !waits))
        return;
    if (!self) {
        self = memory_new (1, sizeof *self);
        if (login)
            job->verb_state = self;
        else
            service->key_count = self;
        *self = (key_count_t){
            .task = {.run = s_run, .done = login ? s_done_for_user : s_done, .login = login},
            .service = service};
        TAILQ_INIT (&self->served);
        TAILQ_INIT (&self->later);
    }
    if (waits)
        job_suspend (job, &self->later);
    if (waits ? self->due_ms != UINT64_MAX : self->due_ms <= clock_now_ms ())
        s_begin (self);
}

const uint64_t *key_count_result (const job_t *job)
{
    const key_count_t *own = job->verb_state;
    if (!job->caller->login)
        return job->caller->service->keys;
    return own && own->page.status == CW_OK ? own->keys : NULL;
}
