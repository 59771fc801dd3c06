/*  handlers.c - see handlers.h. */
#include "handlers.h"

#include "actors/coordinator/paxos/leases.h"
#include "actors/coordinator/paxos/proposer.h"
#include "actors/coordinator/reports/forward.h"
#include "actors/coordinator/reports/inspect.h"
#include "actors/coordinator/reports/report.h"
#include "delegate.h"
#include "disputes.h"
#include "get.h"
#include "key_listing.h"
#include "overwrite.h"
#include "put.h"
#include "script_op.h"

/*  Begins an op that takes its arguments from the request. */
static step_t s_begin_with_request (coordinator_t *self, operation_t *operation)
{
    char why[LIMIT_SENTENCE_BYTES];
    request_t request;
    request_decode (operation->request, &request, why, sizeof why); /* it was checked before */
    step_t step = STEP_DONE;
    if (operation->op == OP_PLAN)
        report_plan (self, operation, &request);
    else if (operation->op == OP_SCRIPT)
        step = script_op_begin (self, operation, &request);
    else
        step = delegate_change (self, operation, &request);
    request_clear (&request);
    return step;
}

static step_t s_begin_report (coordinator_t *self, operation_t *operation)
{
    switch (operation->op) {
    case OP_STATUS: return report_begin (self, operation);
    case OP_RING: report_ring (self, operation); return STEP_DONE;
    default: return s_begin_with_request (self, operation);
    }
}

static step_t s_reply_report (coordinator_t *self, operation_t *operation, message_t *message)
{
    (void) message; /* The coordinator has kept the store's figures. */
    if (operation->op != OP_STATUS && operation->op != OP_STATS)
        return STEP_CONTINUE;
    return report_reply (self, operation);
}

static step_t s_tick_report (coordinator_t *self, operation_t *operation)
{
    if (operation->forward.to != 0) /* Another member makes the report. */
        return forward_tick (self, operation);
    return report_tick (self, operation);
}

/*  A write with `replace` has its acknowledgements, and waits out an earlier try (overwrite.h). */
static bool s_awaits_earlier_try (const operation_t *operation)
{
    return operation->phase == PHASE_REPLICATE &&
           overwrite_is_early (operation, operation->waits.stepped_us) &&
           quorum_count (&operation->quorum, QUORUM_STORED, operation->strict) >= operation->need;
}

static const handler_t s_get = {.begin = get_begin,
                                .tick = get_tick,
                                .reply = get_on_reply,
                                .reply_type = MESSAGE_read_reply,
                                .only_reads = true,
                                .measures_load = true};

static const handler_t s_put = {.begin = put_begin,
                                .tick = put_tick,
                                .reply = put_reply,
                                .awaits_rival = s_awaits_earlier_try,
                                .retry_fields = "put_id and context",
                                .measures_load = true,
                                .spares_loaded = true,
                                .ends_at_until = true};

static const handler_t s_keys = {.begin = key_listing_begin,
                                 .tick = key_listing_tick,
                                 .reply = key_listing_reply,
                                 .reply_type = MESSAGE_scan_reply,
                                 .clear = disputes_clear};

static const handler_t s_inspect = {.begin = inspect_begin,
                                    .tick = inspect_tick,
                                    .reply = inspect_reply,
                                    .reply_type = MESSAGE_read_reply};

/*  leases_take gets its messages. */
static const handler_t s_turn = {.begin = leases_advance, .tick = leases_advance};

static const handler_t s_script = {.begin = s_begin_with_request,
                                   .tick = script_op_tick,
                                   .reply = script_op_reply,
                                   .reply_type = MESSAGE_shelve_reply};

/*  Gossip changes the members, the replicas or the access (delegate.h). */
static const handler_t s_change = {.begin = s_begin_with_request,
                                   .tick = delegate_change_tick,
                                   .reply = delegate_change_reply,
                                   .reply_type = MESSAGE_admin_reply};

/*  Another thread of this node does the work. That needs no ring, so it begins without a wait. */
static const handler_t s_delegated = {
    .tick = delegate_tick, .reply = delegate_take_reply, .reply_type = MESSAGE_delegated_reply};

/*  It runs `status`, `stats`, and the ops that answer as soon as they begin. */
static const handler_t s_report = {.begin = s_begin_report,
                                   .tick = s_tick_report,
                                   .reply = s_reply_report,
                                   .reply_type = MESSAGE_store_stats_reply};

static const handler_t *s_plain (const operation_t *operation)
{
    if (operation_writes (operation))
        return &s_put;
    switch (operation->op) {
    case OP_GET: return &s_get;
    case OP_KEYS: return &s_keys;
    case OP_INSPECT: return &s_inspect;
    case OP_TURN: return &s_turn;
    case OP_SCRIPT: return &s_script;
    default: break;
    }
    if (op_reconfigures (operation->op))
        return &s_change;
    return delegate_handles (operation->op) ? &s_delegated : &s_report;
}

void handlers_assign (coordinator_t *self, operation_t *operation, const request_t *request)
{
    if (request->decided || HAS (request, request, if_unchanged))
        proposer_take (self, operation, request);
    else
        operation->handler = s_plain (operation);
}
