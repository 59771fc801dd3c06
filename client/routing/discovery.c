/*  discovery.c - see discovery.h. */
#include "discovery.h"

#include "greeting.h"

/*  discovery_read takes at most this many messages, so that a flood cannot delay the caller. */
#define READ_COUNT 16

int discovery_send (cw_client_t *client, link_t *link, link_query_t kind, const char *op,
                    const request_t *fields)
{
    link_discovery_t *query = &link->queries[kind];
    request_t request = fields ? *fields : (request_t){.has = 0};
    GIVE (request, &request, op, bytes_text (op));
    uint8_t id[LINK_ID_BYTES];
    link_give_id (&request, query->id = ++client->id, id);
    bytes_clear (&query->answer);
    query->sent_ms = clock_now_ms ();
    query->pending = link_connected (link) && link_ask (link, &request) == 0;
    link_edit_connection (link)->asked[kind] = true;
    return query->pending ? 0 : -1;
}

static bool s_take_answer (link_t *link, bytes_t id, bytes_t reply)
{
    for (link_discovery_t *query = link->queries; query < link->queries + QUERY_COUNT; query++)
        if (query->pending && link_read_id (id) == query->id) {
            query->pending = false;
            query->answer = bytes_copy (reply.data, reply.size);
            return true;
        }
    return false;
}

void discovery_take (cw_client_t *client, link_t *link, bytes_t reply)
{
    write_reply_t head;
    if (codec_decode (&write_reply_schema, reply, &head, NULL))
        client->traffic.refused++;
    else if (!s_take_answer (link, head.id, reply) && !greeting_take (link, reply))
        client->traffic.late++;
    uint64_t id = link_read_id (head.id);
    if (id > link->watch.answered_id && id <= client->id)
        link->watch.answered_id = id;
    codec_clear (&write_reply_schema, &head);
}

bool discovery_read (cw_client_t *client, link_t *link)
{
    int count = 0;
    for (; count < READ_COUNT; count++) {
        bytes_t reply;
        int got = link_receive (link, &reply);
        if (got == 0)
            break;
        if (got < 0)
            client->traffic.refused++;
        else
            discovery_take (client, link, reply);
    }
    return count > 0;
}
