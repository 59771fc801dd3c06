/*  admin.h - requests with all of their fields, for the programs. */
#ifndef CARTWHEEL_ADMIN_LIST_H
#define CARTWHEEL_ADMIN_LIST_H

#include "cartwheel.h"
#include "messages/codec.h"

/*  Sends the fields of `request` as that op. The reply is like that of cw_status. */
cw_status_t admin_ask (cw_client_t *self, const char *op, const request_t *request,
                       cw_reply_t *reply);

/*  Like cw_plan. New nodes are in `region`; NULL: in that of the node that answers. They
 *  are on `machine`; NULL: each on one of its own. */
cw_status_t admin_plan (cw_client_t *self, const cw_plan_t *plan, const char *region,
                        const char *machine, cw_reply_t *reply);

#endif
