/*  report.h - a node's reports: ping, slow, ring, plan, status, stats, and the `stats` event. */
#ifndef CARTWHEEL_REPORT_H
#define CARTWHEEL_REPORT_H

#include "actors/coordinator/coordinator_state.h"

/*  Answered at once from the coordinator's own state. */
void report_ping (coordinator_t *self, operation_t *operation);
void report_slow (coordinator_t *self, operation_t *operation);
void report_ring (coordinator_t *self, operation_t *operation);
/*  The reply to `plan`: the effect of a change of the membership (plan.h). */
void report_plan (coordinator_t *self, operation_t *operation, const request_t *request);

/*  report_begin asks this node's replica for store_stats. report_reply then answers `status` or
 *  `stats`, or publishes the event if the operation has no client. If a slow disk delays the
 *  answer, report_tick uses the previous one. */
step_t report_begin (coordinator_t *self, operation_t *operation);
step_t report_reply (coordinator_t *self, operation_t *operation);
step_t report_tick (coordinator_t *self, operation_t *operation);

/*  Keeps the event's overlap_report for `status`. It expires unless gossip repeats it. */
void report_take_overlap (coordinator_t *self, const event_t *event);

#endif
