/*  admin.c - inspection, membership, backup and background work. */
#include "admin.h"
#include "blocking.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "call_report.h"
#include "messages/memory.h"

/* ---- whole replies ---- */

void cw_reply_clear (cw_reply_t *reply)
{
    assert (reply);
    free ((void *) reply->data);
    *reply = (cw_reply_t){0};
}

cw_status_t admin_ask (cw_client_t *self, const char *op, const request_t *request,
                       cw_reply_t *reply)
{
    assert (self && reply);
    call_report_t *report = call_report_begin (self, op, request->key.data, request->key.size);
    error_reply_t head;
    call_t call = {.request = *request, .schema = &error_reply_schema, .reply = &head};
    GIVE (request, &call.request, op, bytes_text (op));
    cw_status_t status = blocking_call (self, &call);
    if (call.frame.data)
        codec_clear (&error_reply_schema, &head);
    cw_reply_clear (reply);
    *reply = (cw_reply_t){.data = call.frame.data, .size = call.frame.size};
    return call_report_end (report, status);
}

/*  Ends a call whose arguments are bad. Like any failure, it leaves the reply empty. */
#define REFUSE(self, op, reply, ...) \
    (cw_reply_clear (reply),         \
     call_report_end (call_report_new (self, op, NULL, 0), call_fail (self, __VA_ARGS__)))

cw_status_t cw_ping (cw_client_t *self, cw_reply_t *reply)
{
    return admin_ask (self, "ping", &(request_t){0}, reply);
}

cw_status_t cw_inspect (cw_client_t *self, const void *key, size_t key_size, cw_reply_t *reply)
{
    assert (self && key && reply);
    if (key_size == 0 || key_size > LIMIT_KEY_BYTES)
        return REFUSE (self, "inspect", reply, key_size ? CW_TOO_LARGE : CW_BAD_REQUEST,
                       "a key has 1 to %" PRIu64 " bytes; this one has %zu", LIMIT_KEY_BYTES,
                       key_size);
    request_t request = {0};
    GIVE (request, &request, key, bytes_view (key, key_size));
    return admin_ask (self, "inspect", &request, reply);
}

cw_status_t cw_ring (cw_client_t *self, cw_reply_t *reply)
{
    return admin_ask (self, "ring", &(request_t){0}, reply);
}

cw_status_t cw_status (cw_client_t *self, cw_reply_t *reply)
{
    return admin_ask (self, "status", &(request_t){0}, reply);
}

cw_status_t cw_stats (cw_client_t *self, cw_reply_t *reply)
{
    return admin_ask (self, "stats", &(request_t){0}, reply);
}

cw_status_t cw_events (cw_client_t *self, uint64_t since_ms, unsigned limit, cw_reply_t *reply)
{
    request_t request = {0};
    GIVE_ADMIN (&request, since, since_ms);
    if (limit)
        GIVE (request, &request, limit, limit);
    return admin_ask (self, "events", &request, reply);
}

/* ---- plan ---- */

/*  NULL passes too. */
static bool s_is_name (const char *text)
{
    return !text || (*text && strlen (text) <= LIMIT_NAME_BYTES);
}

/*  Fills a request's list, which borrows the names. Returns -1 for a bad size or too many names. */
static int s_plan_names (const char *const *names, size_t count, label_list_t *list)
{
    if (count > LIMIT_MEMBERS_COUNT)
        return -1;
    list->items = memory_new (count, sizeof *list->items);
    for (; list->count < count; list->count++) {
        if (!s_is_name (names[list->count]))
            return -1;
        list->items[list->count].name = bytes_text (names[list->count]);
    }
    return 0;
}

static int s_plan_candidates (const cw_candidate_t *nodes, size_t count, const char *region,
                              const char *machine, candidate_list_t *list)
{
    if (count > LIMIT_CANDIDATES_COUNT || !s_is_name (region) || !s_is_name (machine))
        return -1;
    list->items = memory_new (count, sizeof *list->items);
    for (; list->count < count; list->count++) {
        const cw_candidate_t *node = &nodes[list->count];
        candidate_t *candidate = &list->items[list->count];
        if (!s_is_name (node->name) || (node->zone && strlen (node->zone) > LIMIT_NAME_BYTES))
            return -1;
        GIVE (candidate, candidate, name, bytes_text (node->name));
        if (node->zone)
            GIVE (candidate, candidate, zone, bytes_text (node->zone));
        if (region)
            GIVE (candidate, candidate, region, bytes_text (region));
        if (machine)
            GIVE (candidate, candidate, machine, bytes_text (machine));
        if (node->weight != 0)
            GIVE (candidate, candidate, weight, node->weight);
    }
    return 0;
}

cw_status_t cw_plan (cw_client_t *self, const cw_plan_t *plan, cw_reply_t *reply)
{
    return admin_plan (self, plan, NULL, NULL, reply);
}

cw_status_t admin_plan (cw_client_t *self, const cw_plan_t *plan, const char *region,
                        const char *machine, cw_reply_t *reply)
{
    assert (self && plan && reply);
    request_t whole = {0}, *request = &whole;
    cw_status_t status;
    if (s_plan_candidates (plan->join, plan->join_count, region, machine, &request->admin.join) ||
        s_plan_names (plan->leave, plan->leave_count, &request->admin.leave) ||
        s_plan_names (plan->lose, plan->lose_count, &request->admin.lose))
        status = REFUSE (self, "plan", reply, CW_BAD_REQUEST,
                         "a name has 1 to %" PRIu64
                         " bytes, a zone at most as many, and at most %u nodes "
                         "join in one plan",
                         LIMIT_NAME_BYTES, LIMIT_CANDIDATES_COUNT);
    else {
        request->has |= CODEC_BIT (request, admin);
        request->admin.has |= CODEC_BIT (admin_request, join) | CODEC_BIT (admin_request, leave) |
                              CODEC_BIT (admin_request, lose);
        status = admin_ask (self, "plan", request, reply);
    }
    codec_clear (&request_schema, request);
    return status;
}

/* ---- membership ---- */

static cw_status_t s_join (cw_client_t *self, const char *seed, bool merge, cw_reply_t *reply)
{
    assert (self && reply);
    request_t request = {0};
    if (seed && strlen (seed) > LIMIT_ENDPOINT_BYTES)
        return REFUSE (self, "join", reply, CW_BAD_REQUEST,
                       "an endpoint has at most %" PRIu64 " bytes", LIMIT_ENDPOINT_BYTES);
    if (seed)
        GIVE_ADMIN (&request, seed, bytes_text (seed));
    if (merge)
        GIVE (request, &request, merge, true);
    return admin_ask (self, "join", &request, reply);
}

cw_status_t cw_join (cw_client_t *self, const char *seed, cw_reply_t *reply)
{
    return s_join (self, seed, false, reply);
}

cw_status_t cw_merge (cw_client_t *self, const char *seed, cw_reply_t *reply)
{
    return s_join (self, seed, true, reply);
}

cw_status_t cw_leave (cw_client_t *self, cw_reply_t *reply)
{
    return admin_ask (self, "leave", &(request_t){0}, reply);
}

static cw_status_t s_remove (cw_client_t *self, const char *node, bool replicated,
                             cw_reply_t *reply)
{
    request_t request = {0};
    if (!s_is_name (node))
        return REFUSE (self, "remove", reply, CW_BAD_REQUEST,
                       "a node's name has 1 to %" PRIu64 " bytes", LIMIT_NAME_BYTES);
    GIVE_ADMIN (&request, node, bytes_text (node));
    if (replicated)
        GIVE_ADMIN (&request, replicated, true);
    return admin_ask (self, "remove", &request, reply);
}

cw_status_t cw_remove (cw_client_t *self, const char *node, cw_reply_t *reply)
{
    assert (self && node && reply);
    return s_remove (self, node, false, reply);
}

cw_status_t cw_remove_replicated (cw_client_t *self, const char *node, cw_reply_t *reply)
{
    assert (self && node && reply);
    return s_remove (self, node, true, reply);
}

/* ---- backup, disk space and background work ---- */

cw_status_t cw_backup (cw_client_t *self, const char *folder, cw_reply_t *reply)
{
    assert (self && folder && reply);
    request_t request = {0};
    if (*folder != '/' || strlen (folder) > LIMIT_PATH_BYTES)
        return REFUSE (self, "backup", reply, CW_BAD_REQUEST,
                       "folder: an absolute path of at most %" PRIu64 " bytes is needed",
                       LIMIT_PATH_BYTES);
    GIVE_ADMIN (&request, folder, bytes_text (folder));
    return admin_ask (self, "backup", &request, reply);
}

cw_status_t cw_compact (cw_client_t *self, bool watch, cw_reply_t *reply)
{
    request_t request = {0};
    if (watch)
        GIVE_ADMIN (&request, watch, true);
    return admin_ask (self, "compact", &request, reply);
}

cw_status_t cw_background (cw_client_t *self, const char *work, bool run, cw_reply_t *reply)
{
    assert (self && work && reply);
    request_t request = {0};
    if (!s_is_name (work))
        return REFUSE (self, "background", reply, CW_BAD_REQUEST,
                       "work: transfers, hints, anti_entropy or all is needed");
    GIVE_ADMIN (&request, work, bytes_text (work));
    GIVE_ADMIN (&request, state, bytes_text (run ? "run" : "pause"));
    return admin_ask (self, "background", &request, reply);
}

cw_status_t cw_repair_rate (cw_client_t *self, uint64_t rate, cw_reply_t *reply)
{
    assert (self && reply);
    request_t request = {0};
    if (rate == 0 || rate > LIMIT_RATE_BYTES)
        return REFUSE (self, "background", reply, CW_BAD_REQUEST,
                       "rate: 1 to %" PRIu64 " bytes a second are needed", LIMIT_RATE_BYTES);
    GIVE_ADMIN (&request, rate, rate);
    return admin_ask (self, "background", &request, reply);
}
