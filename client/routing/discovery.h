/*  discovery.h - the client's own questions about the cluster, for which no call waits. */
#ifndef CARTWHEEL_CLIENT_DISCOVERY_H
#define CARTWHEEL_CLIENT_DISCOVERY_H

#include "client/client.h"

/*  Sends an op with these fields, which may be NULL. The link's earlier query of this kind is
 *  given up. Returns -1 without a connection. */
int discovery_send (cw_client_t *client, link_t *link, link_query_t kind, const char *op,
                    const request_t *fields);
/*  Handles a reply that matches no try: the answer to a query or greeting, or a late reply. */
void discovery_take (cw_client_t *client, link_t *link, bytes_t reply);
/*  Reads the replies that have arrived, without waiting. No try may be in flight on the link.
 *  Returns whether there were any. */
bool discovery_read (cw_client_t *client, link_t *link);

#endif
