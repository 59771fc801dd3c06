/*  prefix_sample.c - see prefix_sample.h. */
#include "prefix_sample.h"

#include <stdio.h>
#include <stdlib.h>

#include "client/key_pager.h"
#include "client/loop/loop.h"
#include "core/key/view.h"
#include "core/sealed_key.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/backup/shared/key_groups.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"

/*  Pages grow while they are quick, so that large values do not prolong the sample. */
#define FIRST_PAGE_COUNT 32u
#define MAX_PAGE_COUNT 1000u
constexpr uint64_t QUICK_MS = 250;
#define HASHES_COUNT 0x1p64

typedef struct {
    const prefix_sample_options_t *options;
    cw_page_t page;
    loop_job_t jobs[MAX_PAGE_COUNT]; /* one for each key of the page */
    cw_status_t status;              /* of the page's last read that has failed */
    char why[CALL_MESSAGE_CHARS];
    key_table_t groups;
    key_group_t rest;
    uint64_t sampled;
    double share;
} sample_t;

/* ---- one key ---- */

/*  Returns the key's database, and its name there. A foreign key counts as one of database 0. */
static unsigned s_read_name (cw_bytes_t key, bytes_t *name)
{
    unsigned database;
    if (redis_layout_read_key (bytes_view (key.data, key.size), &database, name))
        return database;
    *name = bytes_view (key.data, key.size);
    return 0;
}

/*  Returns the share of the key's visible bytes that never expire. */
static double s_lasting_share (const view_items_t *all)
{
    uint64_t bytes = 0, lasting = 0;
    for (const view_item_t *item = all->items; item < all->items + all->count; item++) {
        uint64_t its = 1 + item->field.size + item->value.size;
        bytes += its;
        lasting += view_item_until (item) == UINT64_MAX ? its : 0;
    }
    return (double) lasting / (double) bytes;
}

static void s_count (sample_t *self, cw_bytes_t key, const get_reply_t *reply)
{
    object_t object;
    if (object_decode (reply->object, &object) != 0)
        return;
    view_items_t all = view_items (&object, reply->now);
    if (all.count > 0) { /* Otherwise it has gone since the listing. */
        bytes_t name;
        unsigned database = s_read_name (key, &name);
        size_t unknown = MIN_OF (name.size, key.size - self->options->prefix.size);
        key_group_t *group =
            key_groups_find (&self->groups, &self->rest, database, name, name.size - unknown);
        uint64_t bytes = key.size + reply->object.size;
        group->keys++;
        group->bytes += bytes;
        group->lasting_bytes += (uint64_t) ((double) bytes * s_lasting_share (&all));
        self->sampled++;
    }
    free (all.items);
    object_clear (&object);
}

/* ---- pages ---- */

static cw_bytes_t s_key (const sample_t *self, const dispatch_t *job)
{
    return self->page.keys[(const loop_job_t *) job - self->jobs];
}

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    const sample_t *self = argument;
    data_request_init (prepared,
                       &(cw_call_t){.op = CW_GET, .key = s_key (self, job), .options.r = 1});
    GIVE (request, &prepared->call.request, whole, true);
    prepared->call.check = NULL; /* The reply has no values. */
}

static void s_take (void *argument, dispatch_t *job, const dispatch_outcome_t *outcome)
{
    sample_t *self = argument;
    if (outcome->decoded) {
        s_count (self, s_key (self, job), &outcome->decoded->reply.got);
        data_conclude (outcome->decoded, NULL, NULL);
    } else {
        self->status = outcome->status;
        snprintf (self->why, sizeof self->why, "%s", outcome->message);
    }
}

static cw_status_t s_read_page (sample_t *self, cw_client_t *client)
{
    loop_task_t task = {s_prepare, s_take, self, .batch = true};
    self->status = CW_OK;
    for (size_t i = 0; i < MIN_OF (self->page.count, MAX_PAGE_COUNT); i++) {
        int database = (int) s_read_name (self->page.keys[i], &(bytes_t){0});
        self->jobs[i] = (loop_job_t){0};
        if (self->options->database < 0 || database == self->options->database)
            loop_add (&task, &self->jobs[i]);
    }
    loop_run (client, &task);
    return self->status == CW_OK ? CW_OK : call_fail (client, self->status, "%s", self->why);
}

static cw_status_t s_walk (sample_t *self, cw_client_t *client)
{
    const prefix_sample_options_t *options = self->options;
    uint32_t partitions = 0;
    cw_status_t status = key_pager_count (client, &partitions);
    if (status == CW_OK && partitions == 0)
        return call_fail (client, CW_UNAVAILABLE, "the node is in no cluster yet");
    key_pager_t pager = {.prefix = options->prefix};
    uint64_t began_ms = clock_now_ms (), page_count = FIRST_PAGE_COUNT;
    while (status == CW_OK && pager.partition < partitions && self->sampled < options->max_keys &&
           (self->share == 0 || clock_now_ms () - began_ms < options->max_ms)) {
        uint64_t asked_ms = clock_now_ms ();
        pager.limit = (unsigned) MIN_OF (page_count, options->max_keys - self->sampled);
        status = key_pager_next (&pager, client, &self->page);
        if (status == CW_OK)
            status = s_read_page (self, client);
        self->share = pager.after.size > 0 ? (double) sealed_key_hash (pager.after) / HASHES_COUNT
                                           : (double) pager.partition / partitions;
        if (clock_now_ms () - asked_ms < QUICK_MS && self->page.count == page_count)
            page_count = MIN_OF (2 * page_count, MAX_PAGE_COUNT);
    }
    bytes_clear (&pager.after);
    return status;
}

/* ---- the result ---- */

static json_int_t s_scale (const sample_t *self, uint64_t figure)
{
    return (json_int_t) MIN_OF ((double) figure / MAX_OF (self->share, 1 / HASHES_COUNT) + 0.5,
                                0x1p62);
}

static json_t *s_describe_group (const sample_t *self, const key_group_t *group)
{
    return json_pack ("{s:I,s:I,s:I}", "keys", s_scale (self, group->keys), "bytes",
                      s_scale (self, group->bytes), "lasting_bytes",
                      s_scale (self, group->lasting_bytes));
}

static json_t *s_describe (sample_t *self)
{
    size_t count = PREFIX_SAMPLE_ROWS_COUNT;
    AUTO_FREE key_group_t *largest = key_groups_rank (&self->groups, &self->rest, &count);
    key_group_t total = self->rest;
    json_t *rows = json_array ();
    for (const key_group_t *group = largest; group < largest + count; group++) {
        AUTO_FREE char *prefix = key_print (group->prefix);
        json_t *row = json_pack ("{s:s,s:i}", "prefix", prefix, "database", (int) group->database);
        json_object_update_new (row, s_describe_group (self, group));
        json_array_append_new (rows, row);
        key_group_add (&total, group);
    }
    return json_pack ("{s:b,s:I,s:f,s:o,s:o,s:o}", "estimate", self->share < 1, "sampled",
                      (json_int_t) self->sampled, "share", self->share, "prefixes", rows, "others",
                      s_describe_group (self, &self->rest), "total",
                      s_describe_group (self, &total));
}

cw_status_t prefix_sample_run (cw_client_t *client, const prefix_sample_options_t *options,
                               json_t **result)
{
    AUTO_FREE sample_t *self = memory_new (1, sizeof *self);
    self->options = options;
    cw_status_t status = s_walk (self, client);
    *result = status == CW_OK ? s_describe (self) : NULL;
    cw_page_clear (&self->page);
    key_groups_clear (&self->groups);
    return status;
}
