/*  listing.c - see listing.h. */
#include "listing.h"

#include "messages/minmax.h"

#define SLICE_RECORDS 128u /* take about as long as a get's round trip */
constexpr uint64_t PAGE_US = 100'000;

/*  Whether the slot can be listed, and is the same as in the slices before. */
static bool s_may_list (replica_t *self, const task_t *task, scan_reply_t *reply)
{
    const scan_t *scan = &task->message->scan;
    uint64_t version = replica_version (self, scan->partition, scan->slot, false);
    bool same = task->examined == 0 || version == reply->version;
    reply->version = version;
    return !replica_fenced (self, scan->partition, &scan->versions, &reply->rows) && same &&
           scan->partition < self->settings.partitions &&
           replica_serves (self, scan->partition, scan->slot, false) &&
           replica_ready (self, scan->partition, scan->slot);
}

/*  Adds a slice to the reply. STORE_OK if that is complete. */
static int s_list (replica_t *self, task_t *task, scan_reply_t *reply)
{
    const scan_t *scan = &task->message->scan;
    uint32_t left = LIMIT_SCAN_RECORDS - task->examined;
    listing_t listing = {.after = task->examined > 0 ? reply->next : scan->after,
                         .prefix = scan->prefix,
                         .start = scan->start,
                         .wall_ms = scan->wall_ms,
                         .limit = scan->limit,
                         .max = MIN_OF (left, SLICE_RECORDS),
                         .keys = &reply->keys,
                         .digests = scan->digests ? &reply->digests : NULL};
    int rc = records_list (&self->records, scan->partition, &listing);
    budget_spend (&self->budget, ACCOUNT_LISTING, store_noted (self->store) * BUDGET_PAGE_US,
                  self->now_us);
    if (rc == STORE_FAILED || (rc == STORE_COLD && listing.examined == 0)) {
        bytes_clear (&listing.next);
        return rc;
    }
    bool ended = rc == STORE_OK && !listing.more;
    if (ended || listing.examined > 0) {
        bytes_clear (&reply->next);
        reply->next = listing.next;
    }
    task->examined += listing.examined;
    if (ended || reply->keys.count == scan->limit || task->examined == LIMIT_SCAN_RECORDS ||
        self->now_us >= task->since_us + PAGE_US)
        return STORE_OK;
    return BACKLOG_AGAIN;
}

int listing_slice (replica_t *self, task_t *task)
{
    if (task->reply == NULL)
        task->reply = message_new (MESSAGE_scan_reply);
    scan_reply_t *reply = &task->reply->scan_reply;
    reply->request = task->message->scan.request;
    reply->slot = task->message->scan.slot;
    reply->status = STATUS_UNAVAILABLE;
    reply->result = s_may_list (self, task, reply) ? RESULT_FOUND : RESULT_REFUSED;
    int rc = reply->result == RESULT_FOUND ? s_list (self, task, reply) : STORE_OK;
    if (rc == STORE_OK)
        replica_answer (self, task->message->from, &task->reply, &reply->rows);
    return rc;
}
