/*  decided_get.h - when a decided get may answer with what a vote has shown (proposer.h).
 */
#ifndef CARTWHEEL_DECIDED_GET_H
#define CARTWHEEL_DECIDED_GET_H

#include "actors/coordinator/coordinator_state.h"

/*  Returns true if a part of `object` has expired since the get's first look began. A write that
 *  the look has missed may have renewed that part in time. So the get must look again, and that
 *  look then counts as its first. */
bool decided_get_restart_if_expired (const coordinator_t *self, operation_t *operation,
                                     const object_t *object);

/*  Returns true if each write that was proposed before the get began is committed, or never will
 *  be, and the get does not restart. Such a write has left its promise at a majority, so the first
 *  look shows that promise or a higher one. The get need not wait for later ballots. */
bool decided_get_take_look (const coordinator_t *self, operation_t *operation, const object_t *seen,
                            const object_t *base);

#endif
