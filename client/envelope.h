/*  envelope.h - the fields that a client adds to requests: an id, the quorum and time limits. */
#ifndef CARTWHEEL_CLIENT_ENVELOPE_H
#define CARTWHEEL_CLIENT_ENVELOPE_H

#include "client.h"

/*  Gives a request an id that is unique within this client. The request borrows `wire`, and the
 *  reply repeats it. */
void envelope_id (cw_client_t *client, request_t *request, uint8_t wire[LINK_ID_BYTES]);

/*  Gives a read, write or listing the client's quorum, unless it has its own. */
void envelope_quorum (const cw_client_t *client, request_t *request);

/*  Sets the limits so that the node replies shortly before `until_ms`, and executes no write after
 *  it. `now_ms` is the time of sending. */
void envelope_limit (request_t *request, bool write, const link_t *link, uint64_t now_ms,
                     uint64_t until_ms);

#endif
