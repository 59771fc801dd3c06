/*  admin.h - requests with all of their fields, for the programs. */
#ifndef CARTWHEEL_ADMIN_LIST_H
#define CARTWHEEL_ADMIN_LIST_H

#include "cartwheel.h"
#include "messages/codec.h"

/*  As in docs/protocol.md. A field that is 0 or empty is left out. */
typedef struct {
    uint32_t partition;
    bytes_t prefix;
    uint64_t start;
    cw_bytes_t after;
    unsigned limit;
} admin_listing_t;

/*  Like cw_keys_with_prefix. */
cw_status_t admin_list (cw_client_t *self, const admin_listing_t *listing, cw_page_t *page);

/*  Sends the fields of `request` as that op. The reply is like that of cw_status. */
cw_status_t admin_ask (cw_client_t *self, const char *op, const request_t *request,
                       cw_reply_t *reply);

/*  Like cw_plan. New nodes are in `region`; NULL: in that of the node that answers. */
cw_status_t admin_plan (cw_client_t *self, const cw_plan_t *plan, const char *region,
                        cw_reply_t *reply);

#endif
