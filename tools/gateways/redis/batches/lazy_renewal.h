/*  lazy_renewal.h - answers a slight renewal from a read, on the keys of --lazy-renewal.
 *
 *  A *lazy* job is an EXPIRE, PEXPIRE or GETEX on its own, with a relative time and no condition.
 *  Its batch reads the whole key, in place of the write of fast_path.h. The renewal is *slight* if
 *  it moves the expiry time later by less than a hundredth of its argument. It is then *spared*: it
 *  gets its usual reply, and stores nothing.
 *
 *  The base is the stored time, and not the gateway's memory. So the error does not add up, and a
 *  logout through another gateway is seen. One owner may have missed a shorter time, so the read
 *  needs a majority, also on a relaxed key. Without one, the jobs run as if they were not lazy.
 */
#ifndef CARTWHEEL_LAZY_RENEWAL_H
#define CARTWHEEL_LAZY_RENEWAL_H

#include "batch.h"

/*  Returns true if a batch that begins has a lazy job. */
bool lazy_renewal_is_wanted (const batch_t *batch);
/*  Returns true if the job, which runs next on the batch's copy, is spared. */
bool lazy_renewal_spares (const batch_t *batch, const job_t *job);
/*  Takes a lazy batch on a relaxed key whose read has failed. Its jobs are no longer lazy. */
void lazy_renewal_give_up (batch_t *batch);

#endif
