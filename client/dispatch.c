/*  dispatch.c - see dispatch.h. */
#include "dispatch.h"

#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"

bool dispatch_restores (const request_t *request)
{
    return bytes_equal (request->op, bytes_text ("restore"));
}

void dispatch_refuse (dispatch_t *job, cw_status_t status, const char *message)
{
    job->status = status;
    free (job->message);
    job->message = memory_string (message[0] ? message : cw_status_name (status));
}

cw_status_t dispatch_conclude (dispatch_t *job, cw_client_t *client, size_t nodes,
                               char message[CALL_MESSAGE_CHARS])
{
    const link_t *link = &client->links[job->link];
    const char *failure = link_failure (link);
    bool doubt = job->doubtful && call_leaves_doubt (job->status);
    if (doubt && job->holder.needed)
        snprintf (message, CALL_MESSAGE_CHARS, COUNTER_DOUBT);
    else if (doubt)
        snprintf (message, CALL_MESSAGE_CHARS, "the write may or may not have been stored: %s",
                  job->message ? job->message : "no answer came in time");
    else if (job->message)
        snprintf (message, CALL_MESSAGE_CHARS, "%s", job->message);
    else if (job->status == CW_TIMEOUT)
        snprintf (message, CALL_MESSAGE_CHARS, "%s did not answer in time", link->endpoint);
    else if (job->status == CW_NO_NODE)
        snprintf (message, CALL_MESSAGE_CHARS, "no node could be reached at %s%s%s%s",
                  link->endpoint, nodes > 1 ? " or the other endpoints" : "",
                  failure[0] ? ": " : "", failure);
    bytes_clear (&job->holder.ticket);
    free (job->message);
    return resend_conclude (&job->resend, client, doubt ? CW_UNKNOWN : job->status);
}
