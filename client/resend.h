/*  resend.h - marks a write with `again` if an earlier try may have been stored
 *  (docs/consistency.md, Retries).
 *
 *  A client remembers the put_ids of its last calls that ended in doubt, so its caller's own resend
 *  is marked too. Nodes before 0.6.0 refuse the field, and are asked again without it. A
 *  conditional write never is: only with the field does `changed` speak for its earlier tries.
 */
#ifndef CARTWHEEL_CLIENT_RESEND_H
#define CARTWHEEL_CLIENT_RESEND_H

#include "call.h"

/*  Of one call. Zeroed: it has not begun. */
typedef struct {
    uint64_t id;  /* a digest of its put_id; 0: it has none */
    bool marked;  /* the last try had the field */
    bool refused; /* a node does not know the field */
    bool conditional;
} resend_t;

/*  Takes the call's request. Returns whether it is a conditional write that an earlier call has
 *  left in doubt. */
bool resend_prepare (resend_t *self, const cw_client_t *client, const request_t *request);

/*  Sets or removes the field before a try. `doubtful`: an earlier try has an unknown outcome. */
void resend_mark (resend_t *self, const cw_client_t *client, request_t *request, bool doubtful);

/*  Whether the reply refuses the field. The next try then goes without it. */
bool resend_is_refused (resend_t *self, cw_status_t status, const char *message);

/*  Notes the final status of the call, and returns it. */
cw_status_t resend_conclude (const resend_t *self, cw_client_t *client, cw_status_t status);

#endif
