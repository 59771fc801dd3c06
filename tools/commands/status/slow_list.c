/*  slow_list.c - see slow_list.h. */
#include "slow_list.h"

#include <stdlib.h>

#include "client/call.h"
#include "core/release.h"
#include "event_text.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/broadcast.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define FIRST_RELEASE "0.15.0" /* that has the op */

static bool s_is_too_old (const member_status_t *member)
{
    AUTO_FREE char *version = memory_text (member->version.data, member->version.size);
    uint32_t release = release_parse (version);
    return release > 0 && release < release_parse (FIRST_RELEASE);
}

static void s_add_name (json_t *names, const callee_t *member)
{
    AUTO_FREE char *name = print_text (bytes_text (member->name), true);
    json_array_append_new (names, json_string (name));
}

static void s_add_requests (json_t *requests, const answer_t *answer, uint64_t since_ms)
{
    json_auto_t *reply = print_json (answer->frame);
    json_t *request;
    size_t index;
    json_array_foreach (json_object_get (reply, "requests"), index, request)
    {
        if (event_number (request, "time") >= since_ms)
            json_array_append (requests, request);
    }
}

static int s_slowest_first (const void *left, const void *right)
{
    uint64_t one = event_number (*(json_t *const *) left, "took");
    uint64_t other = event_number (*(json_t *const *) right, "took");
    return (one < other) - (one > other);
}

static json_t *s_rank (const json_t *requests, size_t max_count)
{
    size_t count = json_array_size (requests);
    AUTO_FREE json_t **all = memory_new (count + 1, sizeof (json_t *));
    json_t *ranked = json_array ();
    for (size_t i = 0; i < count; i++)
        all[i] = json_array_get (requests, i);
    qsort (all, count, sizeof (json_t *), s_slowest_first);
    for (size_t i = 0; i < MIN_OF (count, max_count); i++)
        json_array_append (ranked, all[i]);
    return ranked;
}

static json_t *s_merge (const broadcast_t *all, slow_list_filter_t filter)
{
    json_auto_t *requests = json_array ();
    json_t *missing = json_array (), *too_old = json_array ();
    json_int_t nodes = 0;
    for (size_t i = 0; i < all->count; i++) {
        const callee_t *member = all->members[i];
        const answer_t *answer = &member->contact.answer;
        /* Another member may have this one's address, and its requests would count twice. */
        if (member->answered && bytes_equal (answer->slow.node, bytes_text (member->name))) {
            s_add_requests (requests, answer, filter.since_ms);
            nodes++;
        } else if (member->skipped || member->contact.status == CW_BAD_REQUEST)
            s_add_name (too_old, member);
        else
            s_add_name (missing, member);
    }
    json_t *ranked = s_rank (requests, filter.max_count);
    size_t more = json_array_size (requests) - json_array_size (ranked);
    return json_pack ("{s:o,s:I,s:I,s:o,s:o}", "requests", ranked, "more", (json_int_t) more,
                      "nodes", nodes, "missing", missing, "too_old", too_old);
}

cw_status_t slow_list_gather (const options_t *options, cw_client_t *client,
                              slow_list_filter_t filter, json_t **list_p)
{
    AUTO (answer_clear) answer_t view = {0};
    *list_p = NULL;
    cw_status_t status = answer_ask (&view, client, "status", NULL);
    if (status != CW_OK)
        return status;
    AUTO (broadcast_clear) broadcast_t all = {.options = options};
    broadcast_update (&all, &view.status, false);
    for (size_t i = 0; i < all.count; i++)
        all.members[i]->skipped = s_is_too_old (&view.status.members.items[i]);
    broadcast_run (&all, "slow",
                   (uint32_t) MIN_OF ((uint32_t) options->timeout_ms, BROADCAST_REPORT_MS));
    const cw_client_t *refuser = broadcast_refuser (&all);
    if (refuser != NULL)
        return call_fail (client, CW_FORBIDDEN, "%s", cw_error (refuser));
    *list_p = s_merge (&all, filter);
    return CW_OK;
}
