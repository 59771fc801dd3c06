/*  reply.h - replies to clients: status, the request's id, and the op's fields (protocol.md,
 *  Replies).
 */
#ifndef CARTWHEEL_REPLY_H
#define CARTWHEEL_REPLY_H

#include "coordinator_state.h"
#include "core/region.h"

/*  Sends the operation's client a status other than `ok` and `not_found`, with a sentence for
 *  people. For a time-out and for `unknown`, the reply has `acks`. */
void reply_send_failure (coordinator_t *self, operation_t *operation, status_t status,
                         const char *format, ...) __attribute__ ((format (printf, 4, 5)));

/*  Works like reply_send_failure, for a request that never became an operation. `id` is RAW and
 *  may be empty. */
void reply_send_refusal (coordinator_t *self, bytes_t client, bytes_t id, status_t status,
                         const char *format, ...) __attribute__ ((format (printf, 5, 6)));

/*  These work like the two functions above, with a reason and its status. */
void reply_send_failure_for (coordinator_t *self, operation_t *operation, reason_t reason,
                             const char *format, ...) __attribute__ ((format (printf, 4, 5)));
void reply_send_refusal_for (coordinator_t *self, bytes_t client, bytes_t id, reason_t reason,
                             const char *text);

/*  These send the same replies and give STEP_DONE, for a caller that has nothing left to repair or
 *  to replicate. */
#define reply_failure(...) (reply_send_failure (__VA_ARGS__), STEP_DONE)
#define reply_failure_for(...) (reply_send_failure_for (__VA_ARGS__), STEP_DONE)
#define reply_refusal(...) (reply_send_refusal (__VA_ARGS__), STEP_DONE)
#define reply_refusal_for(...) (reply_send_refusal_for (__VA_ARGS__), STEP_DONE)

/*  Sends a reply with the op's own record. REPLY fills its `status` and `id` first: REPLY (self,
 *  operation, got, &reply, STATUS_OK). */
#define REPLY(self, operation, record, reply, outcome)                    \
    do {                                                                  \
        bytes_t answer_id_ = (operation)->reply_id;                       \
        GIVE (record, reply, status, bytes_text (status_name (outcome))); \
        if (answer_id_.size > 0)                                          \
            GIVE (record, reply, id, bytes_lend (answer_id_));            \
        reply_send (self, operation, outcome, &record##_schema, reply);   \
    } while (0)

/*  Gives the reply to a read or write this node's clock and region. */
#define REPLY_ORIGIN(self, record, reply, now_us)                                              \
    do {                                                                                       \
        GIVE (record, reply, clock, (now_us) / 1000);                                          \
        if (ring_has_regions ((self)->ring))                                                   \
            GIVE (record, reply, region, region_shown (ring_identity ((self)->ring)->region)); \
    } while (0)

void reply_send (coordinator_t *self, operation_t *operation, status_t status,
                 const schema_t *schema, const void *reply);

/*  The result of each replica that was asked, for `explain`. The caller owns the list. */
attempt_list_t reply_explain (const coordinator_t *self, const operation_t *operation);

/*  A member's name, borrowed from the ring. */
bytes_t reply_node_name (const coordinator_t *self, uint64_t node);
/*  If the operation is `out_of_room` (memory_budget.h) and its client has no reply yet, sends
 *  `overloaded`, and ends it. */
step_t reply_fail_if_starved (coordinator_t *self, operation_t *operation);

#endif
