/*  value_limit.c - see value_limit.h. */
#include "value_limit.h"

#include <inttypes.h>
#include <stdio.h>

#include "greeting.h"

uint64_t value_limit_get (cw_client_t *client, size_t node, uint64_t deadline_ms)
{
    link_t *link = &client->links[node];
    return greeting_exchange (client, link, deadline_ms) ? link->value_bytes : UINT64_MAX;
}

void value_limit_explain (char message[CALL_MESSAGE_CHARS], uint64_t size, uint64_t most)
{
    snprintf (message, CALL_MESSAGE_CHARS,
              "the value has %" PRIu64 " bytes, but the setting limits/value allows only %" PRIu64,
              size, most);
}
