/*  tasks.c - see tasks.h. */
#include "tasks.h"

#include <string.h>
#include <time.h>

#include "client/answer.h"
#include "tools/common/cleanup.h"

constexpr uint64_t TASK_LOOK_MS = 20;

bool tasks_write (worker_t *self, const record_t *record)
{
    cw_options_t options = {.w = 2};
    cw_status_t status = cw_put (self->client, record->key, strlen (record->key), record->value,
                                 record->size, &options, NULL);
    if (status == CW_OK)
        return true;
    load_note_error (self, record, "could not be written: %s: %s", cw_status_name (status),
                     cw_error (self->client));
    atomic_store (&self->load->stopped, true);
    return false;
}

bool tasks_read (worker_t *self, const record_t *record)
{
    cw_options_t options = {.r = 2};
    AUTO (cw_result_clear) cw_result_t result = {0};
    cw_status_t status =
        cw_get (self->client, record->key, strlen (record->key), &options, &result);
    if (status == CW_NOT_FOUND)
        load_note_error (self, record, "was acknowledged, and is not there");
    else if (status != CW_OK) {
        load_note_error (self, record, "could not be read: %s: %s", cw_status_name (status),
                         cw_error (self->client));
        atomic_store (&self->load->stopped, true);
    } else if (result.count != 1)
        load_note_error (self, record, "has %zu different values, and one was written",
                         result.count);
    else if (result.values[0].size != record->size)
        load_note_error (self, record, "has %zu bytes, and %zu were written", result.values[0].size,
                         record->size);
    else if (memcmp (result.values[0].data, record->value, record->size))
        load_note_error (self, record, "has other bytes than were written");
    else
        return true;
    return false;
}

/* ---- comparing replicas ---- */

/*  Whether exactly the three owners hold the key, in equal states. */
static bool s_equal (const inspect_reply_t *inspected)
{
    if (inspected->replicas.count != CLUSTER_NODES)
        return false;
    bytes_t first = inspected->replicas.items[0].digest;
    if (first.size == 0 || first.data[0] == 0xc0) /* nil: the replica did not reply */
        return false;
    for (size_t i = 0; i < inspected->replicas.count; i++) {
        const replica_status_t *replica = &inspected->replicas.items[i];
        if (!bytes_equal (replica->role, bytes_text ("owner")) ||
            !bytes_equal (replica->digest, first))
            return false;
    }
    return true;
}

/*  Inspects the replicas. `agree` receives whether their states are equal. */
static cw_status_t s_inspect (worker_t *self, const record_t *record, bool *agree)
{
    AUTO (answer_clear) answer_t answer = {0};
    request_t request = {0};
    GIVE (request, &request, key, bytes_text (record->key));
    cw_status_t status = answer_ask (&answer, self->client, "inspect", &request);
    *agree = status == CW_OK && s_equal (&answer.inspect);
    return status;
}

bool tasks_compare (worker_t *self, const record_t *record)
{
    uint64_t limit_us = clock_now_us () + (uint64_t) self->load->tour->wait_s * 1000000;
    cw_options_t all = {.r = CLUSTER_NODES};
    AUTO (cw_result_clear) cw_result_t result = {0};
    bool agree;
    bool differed = false;
    for (;;) {
        cw_status_t status = s_inspect (self, record, &agree);
        if (agree || atomic_load (&self->load->stopped))
            break;
        if (clock_now_us () > limit_us) {
            load_note_error (self, record, "has replicas that do not agree: %s",
                             status == CW_OK ? "their digests differ, or a hint is left"
                                             : cw_error (self->client));
            atomic_store (&self->load->stopped, true);
            break;
        }
        if (differed)
            nanosleep (&(struct timespec){.tv_nsec = TASK_LOOK_MS * 1000000L}, NULL);
        differed = true;
        cw_get (self->client, record->key, strlen (record->key), &all, &result);
    }
    self->repaired += agree && differed;
    return agree;
}
