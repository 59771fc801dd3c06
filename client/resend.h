/*  resend.h - sets the field `again` in a write if an earlier try may have been stored
 *  (docs/consistency.md, Retries).
 *
 *  A client remembers the put_ids of its last calls with an unknown outcome, so a resend by its
 *  caller gets the field too. Nodes before 0.6.0 refuse the field, and get the write again without
 *  it. A conditional write keeps it: only then does `changed` prove that no earlier try took
 *  effect.
 */
#ifndef CARTWHEEL_CLIENT_RESEND_H
#define CARTWHEEL_CLIENT_RESEND_H

#include "call.h"

/*  The state of one call, which begins as all zeros. */
typedef struct {
    uint64_t id;    /* a digest of its put_id; 0: it has none */
    bool has_again; /* The last try had `again`. */
    bool refused;   /* A node has refused `again`. */
    bool conditional;
} resend_t;

/*  Takes the call's request. Returns whether it is a conditional write that an earlier call has
 *  left in doubt. */
bool resend_prepare (resend_t *self, const cw_client_t *client, const request_t *request);

/*  Sets or removes `again` before a try. `doubtful` says that an earlier try is in doubt. */
void resend_set_again (resend_t *self, const cw_client_t *client, request_t *request,
                       bool doubtful);

/*  Returns true if the reply refuses `again`. The next try then goes without it. */
bool resend_is_refused (resend_t *self, cw_status_t status, const char *message);

/*  Remembers the call's put_id if `status` leaves its outcome unknown. Returns `status`. */
cw_status_t resend_conclude (const resend_t *self, cw_client_t *client, cw_status_t status);

#endif
