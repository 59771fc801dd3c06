/*  mode.h - what follows from a client's mode, and from its setting for discovery (client.h). */
#ifndef CARTWHEEL_CLIENT_MODE_H
#define CARTWHEEL_CLIENT_MODE_H

#include "client.h"

static inline bool client_is_service (const cw_client_t *self)
{
    return self->mode >= CLIENT_SERVICE;
}

/*  Whether the client asks for the members, and fails over to them. */
static inline bool client_discovers (const cw_client_t *self)
{
    return self->discovery == DISCOVERY_ON &&
           (self->mode == CLIENT_LIBRARY || client_is_service (self));
}

/*  A service with discovery asks for the members before its first request, and may send every op to
 *  a learned member. */
static inline bool client_discovers_eagerly (const cw_client_t *self)
{
    return client_is_service (self) && self->discovery != DISCOVERY_OFF;
}

/*  Whether bulk requests may go to nodes that were not given. */
static inline bool client_seeks_owners (const cw_client_t *self)
{
    return self->discovery == DISCOVERY_ON || self->mode == CLIENT_DIRECT;
}

#endif
