/*  value_limit.c - see value_limit.h. */
#include "value_limit.h"

#include <inttypes.h>
#include <stdio.h>

#include "envelope.h"

uint64_t value_limit_get (cw_client_t *client, size_t node, uint64_t deadline_ms)
{
    link_t *link = &client->links[node];
    uint64_t number = link_number (link);
    if (number != 0 && link->measured == number)
        return link->value_bytes;
    uint8_t id[LINK_ID_BYTES];
    request_t request = {0};
    buffer_t buffer;
    bytes_t frame = {0};
    pong_t pong;
    GIVE (request, &request, op, bytes_text ("ping"));
    envelope_id (client, &request, id);
    buffer_init (&buffer, LIMIT_KEY_BYTES);
    uint64_t most = UINT64_MAX;
    if (codec_encode (&request_schema, &request, &buffer) == 0 &&
        link_exchange (link, buffer_view (&buffer), id, deadline_ms, &frame, &client->traffic.late,
                       &client->traffic.refused) == LINK_ANSWERED &&
        codec_decode (&pong_schema, frame, &pong, NULL) == 0) {
        if (HAS (pong, &pong, value_limit))
            most = pong.value_limit;
        link->measured = number;
        link->value_bytes = most;
        codec_clear (&pong_schema, &pong);
    }
    buffer_clear (&buffer);
    bytes_clear (&frame);
    return most;
}

void value_limit_explain (char message[CALL_MESSAGE_CHARS], uint64_t size, uint64_t most)
{
    snprintf (message, CALL_MESSAGE_CHARS,
              "value: %" PRIu64 " bytes are more than limits/value, %" PRIu64, size, most);
}
