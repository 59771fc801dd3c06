/*  user_lookup.h - GET /api/users: the cluster's users, as in `cartwheel user list --json`. */
#ifndef CARTWHEEL_USER_LOOKUP_H
#define CARTWHEEL_USER_LOOKUP_H

#include "tools/gateways/http/gateway.h"

/*  Asks a node, and responds. The dashboard needs an operator's rights for that. */
void user_lookup_begin (exchange_t *exchange);

#endif
