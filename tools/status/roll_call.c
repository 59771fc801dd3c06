/*  roll_call.c - see roll_call.h. */
#include "roll_call.h"

#include <poll.h>
#include <stdlib.h>

#include "client/link.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "tools/common/print.h"

#define DOWN_MS 1000
#define UP_MS 5000
#define POLL_MS 20

static bool s_open (link_t *link, const options_t *options, const member_status_t *member)
{
    uint8_t key[CW_KEY_BYTES] = {0};
    bool known = !options->certificate || certificate_decode (member->key, key) == 0;
    char *endpoint = print_text (member->client, false);
    link_init (link, endpoint, options->certificate, options->certificate ? key : NULL);
    free (endpoint);
    return known && link_open (link) == 0;
}

static void s_ask (link_t *link, const char *op)
{
    static const uint8_t id[LINK_ID_BYTES] = {0xc4, 8}; /* MessagePack: bin of 8 bytes */
    request_t request = {0};
    GIVE (request, &request, op, bytes_text (op));
    GIVE (request, &request, id, bytes_view (id, sizeof id));
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_SENTENCE_BYTES);
    codec_encode (&request_schema, &request, &buffer);
    link_ask (link, buffer_view (&buffer), id);
    buffer_clear (&buffer);
}

/*  Returns whether the reply is still to come. It is filed under the name that it gives, since
 *  another node may have the member's address by now. */
static bool s_work (link_t *link, const char *op, json_t *replies)
{
    uint64_t ignored = 0;
    bytes_t frame;
    if (link_connected (link) && !link->asked)
        s_ask (link, op);
    if (!link->asked || !link_answer (link, &frame, &ignored, &ignored))
        return true;
    json_t *reply = print_json (frame);
    const char *name = json_string_value (json_object_get (reply, "node"));
    if (name)
        json_object_set (replies, name, reply);
    json_decref (reply);
    bytes_clear (&frame);
    return false;
}

json_t *roll_call (const options_t *options, const status_reply_t *view)
{
    return roll_call_with (options, view, "status");
}

json_t *roll_call_with (const options_t *options, const status_reply_t *view, const char *op)
{
    size_t count = view->members.count;
    json_t *replies = json_object ();
    link_t *links = memory_new (count, sizeof *links);
    struct pollfd *items = memory_new (count, sizeof *items);
    uint64_t *until_ms = memory_new (count, sizeof *until_ms);
    uint64_t up_ms = options->timeout_ms < UP_MS ? (uint64_t) options->timeout_ms : UP_MS;
    for (size_t i = 0; i < count; i++)
        if (s_open (&links[i], options, &view->members.items[i]))
            until_ms[i] = clock_now_ms () + (view->members.items[i].reachable ? up_ms : DOWN_MS);
    for (;;) {
        nfds_t waiting = 0;
        for (size_t i = 0; i < count; i++)
            if (until_ms[i] > 0 && s_work (&links[i], op, replies) && clock_now_ms () < until_ms[i])
                items[waiting++] = link_pollfd (&links[i]);
            else
                until_ms[i] = 0;
        if (waiting == 0)
            break;
        poll (items, waiting, POLL_MS);
    }
    for (size_t i = 0; i < count; i++)
        link_clear (&links[i]);
    free (until_ms);
    free (items);
    free (links);
    return replies;
}
