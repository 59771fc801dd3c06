/*  resend.h - marks a write with `again` if an earlier try may have been stored
 *  (docs/consistency.md, Retries).
 *
 *  A client remembers the put_ids of its last calls that ended in doubt, so its caller's own resend
 *  is marked too. Nodes before 0.6.0 refuse the field, and are asked again without it.
 */
#ifndef CARTWHEEL_CLIENT_RESEND_H
#define CARTWHEEL_CLIENT_RESEND_H

#include "call.h"

/*  Of one call. Zeroed: no try was sent. */
typedef struct {
    uint64_t id;  /* a digest of its put_id; 0: it has none */
    bool marked;  /* the last try had the field */
    bool refused; /* a node does not know the field */
} resend_t;

/*  Sets or removes the field before a try. `doubtful`: an earlier try has an unknown outcome. */
void resend_mark (resend_t *self, const cw_client_t *client, request_t *request, bool doubtful);

/*  Whether the reply refuses the field. The next try then goes without it. */
bool resend_is_refused (resend_t *self, cw_status_t status, const char *message);

/*  Notes the final status of the call, and returns it. */
cw_status_t resend_conclude (const resend_t *self, cw_client_t *client, cw_status_t status);

#endif
