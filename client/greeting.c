/*  greeting.c - see greeting.h. */
#include "greeting.h"

#define AGAIN_MS 1000u /* then a greeting without an answer is repeated */

/*  The id of greeting_send. A client's ids begin at random, so none of its tries has this one. */
static const uint8_t s_id[LINK_ID_BYTES] = {0xc4, 8, 0, 0, 0, 0, 0xff, 0xff, 0xff, 0xff};

bool greeting_is_answered (const link_t *link)
{
    return link->measured != 0 && link->measured == link_number (link);
}

bool greeting_is_due (const link_t *link)
{
    return link_clock (link, clock_now_ms ()) == 0 && !greeting_is_answered (link);
}

bool greeting_take (link_t *link, bytes_t frame)
{
    ping_reply_t pong;
    if (codec_decode (&ping_reply_schema, frame, &pong, NULL) != 0)
        return false;
    bool answers = bytes_equal (pong.id, bytes_view (s_id, sizeof s_id));
    if (answers) {
        link->measured = link_number (link);
        link->value_bytes = HAS (ping_reply, &pong, value_limit) ? pong.value_limit : UINT64_MAX;
        link->times_restores = HAS (ping_reply, &pong, clock) && HAS (ping_reply, &pong, version);
        if (pong.clock > 0)
            link_set_clock (link, pong.clock, link->greeted_ms);
    }
    codec_clear (&ping_reply_schema, &pong);
    return answers;
}

void greeting_send (link_t *link)
{
    if (link->greeted == link_number (link) && clock_now_ms () < link->greeted_ms + AGAIN_MS)
        return;
    request_t request = {0};
    GIVE (request, &request, id, bytes_view (s_id, sizeof s_id));
    GIVE (request, &request, op, bytes_text ("ping"));
    link->greeted = link_number (link);
    link->greeted_ms = clock_now_ms ();
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_KEY_BYTES);
    if (codec_encode (&request_schema, &request, &buffer) == 0)
        link_send (link, buffer_view (&buffer));
    buffer_clear (&buffer);
}
