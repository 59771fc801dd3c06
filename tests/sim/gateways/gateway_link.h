/*  gateway_link.h - a gateway's connections to one endpoint, one after another.
 *
 *  As in TCP, frames keep their order, and are lost only with their connection. FAULT_LOSS delays a
 *  frame by a retransmission, and a short cut delays it until its end. A connection breaks with its
 *  node's process, in a long cut, and by FAULT_IMPATIENT soon after a request.
 */
#ifndef CARTWHEEL_SIM_GATEWAY_LINK_H
#define CARTWHEEL_SIM_GATEWAY_LINK_H

#include "gateway_state.h"
#include "simulator/sim_state.h"

typedef struct gateway_link gateway_link_t;

/*  It connects on first use. */
gateway_link_t *gateway_link_new (sim_gateway_t *gateway, const char *endpoint);
void gateway_link_destroy (gateway_link_t **self_p);

/*  Advances connecting. Returns whether frames can be sent. */
bool gateway_link_open (gateway_link_t *self);
/*  Returns a number that differs for each connection, and 0 while none is open. */
uint64_t gateway_link_number (const gateway_link_t *self);
/*  Returns true if a connection is open, or is being opened. */
bool gateway_link_has_socket (const gateway_link_t *self);
/*  Returns true if the last attempt to connect has found no process. */
bool gateway_link_is_refused (const gateway_link_t *self);
/*  Returns true if a reply has arrived, or the connection has broken. */
bool gateway_link_is_readable (const gateway_link_t *self);

/*  Sends a request or a bundle on the open connection. */
void gateway_link_send (gateway_link_t *self, bytes_t message);
/*  Returns false if no reply has arrived. The reply is valid until the next call. */
bool gateway_link_receive (gateway_link_t *self, bytes_t *reply);
/*  Returns the requests that the gateway's links have sent to the node since the last call. */
unsigned gateway_link_take_count (sim_gateway_t *gateway, const struct node *node);

/*  Returns true if the connection, as a node names it, belongs to a gateway. */
bool gateway_link_has (bytes_t connection);
/*  Carries a coordinator's reply to such a connection. */
void gateway_link_answer (sim_t *sim, const gateways_t *all, bytes_t connection, bytes_t frame);

#endif
