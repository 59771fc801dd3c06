/*  stale_tokens.h - finds the tokens in use whose addresses are all gone, for `status`.
 *
 *  A running client learns new members, so it outlives the addresses in its token. But it cannot
 *  start again. The client need not tell anything: the token's row has the addresses that
 *  `cartwheel user` has put into the token. A row without addresses is never stale.
 */
#ifndef CARTWHEEL_COORDINATOR_STALE_TOKENS_H
#define CARTWHEEL_COORDINATOR_STALE_TOKENS_H

#include "actors/coordinator/coordinator_state.h"

/*  In a cluster with a secret, lists the stale tokens that this node has seen in about the last
 *  minute. The rows borrow their texts. */
void stale_tokens_report (const coordinator_t *self, status_reply_t *status);
/*  Omits the list unless the client may monitor the cluster, because it names other users. */
void stale_tokens_conceal (const operation_t *operation, status_reply_t *status);

#endif
