/*  blocking.h - one request of any op, for which the calling thread waits. */
#ifndef CARTWHEEL_CLIENT_BLOCKING_H
#define CARTWHEEL_CLIENT_BLOCKING_H

#include "call.h"

/*  Sends the request, and waits for its outcome. It sets the thread's error. */
cw_status_t blocking_call (cw_client_t *client, call_t *call);
/*  Returns how long this thread's last such call has waited for started calls on its key. A call of
 *  several requests postpones its deadline by that. */
uint64_t blocking_queued_ms (void);

#endif
