/*  envelope.c - see envelope.h. */
#include "envelope.h"

/*  The node should reply this long before the client's deadline. */
#define MARGIN_MS 10u

void envelope_id (cw_client_t *client, request_t *request, uint8_t wire[LINK_ID_BYTES])
{
    uint64_t number = ++client->id;
    wire[0] = 0xc4; /* MessagePack: bin of up to 255 bytes, here 8 */
    wire[1] = 8;
    bytes_write_number (wire + 2, number, 8);
    GIVE (request, request, id, bytes_view (wire, LINK_ID_BYTES));
}

void envelope_quorum (const cw_client_t *client, request_t *request)
{
    if (client->quorum == CW_QUORUM_EACH && !HAS (request, request, quorum) &&
        (HAS (request, request, key) || HAS (request, request, partition)) &&
        !bytes_equal (request->op, bytes_text ("inspect")))
        GIVE (request, request, quorum, bytes_text ("each"));
}

void envelope_limit (request_t *request, bool write, const link_t *link, uint64_t now_ms,
                     uint64_t until_ms)
{
    uint64_t time_ms = until_ms > now_ms ? until_ms - now_ms : 0;
    uint64_t least_ms = time_ms > 2 * MARGIN_MS ? time_ms - MARGIN_MS : 1 + time_ms / 2;
    uint32_t limit_ms = least_ms < LIMIT_TIMEOUT_MS ? (uint32_t) least_ms : LIMIT_TIMEOUT_MS;
    GIVE (request, request, timeout, limit_ms);
    request->has &= ~CODEC_BIT (request, until); /* it was computed for another node's clock */
    uint64_t until = write ? link_clock (link, now_ms + limit_ms) : 0;
    if (until > 0)
        GIVE (request, request, until, until);
}
