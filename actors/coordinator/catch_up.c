/*  catch_up.c - see catch_up.h. */
#include "catch_up.h"

#include <stdlib.h>

#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/load/paths.h"
#include "actors/coordinator/load/pings.h"
#include "rpc.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "warmup.h"

/* After each such time, a ping shows whether a read is lost. */
constexpr uint64_t AGAIN_US = 50'000;
/*  The search may take these quarters of the remaining time. A write has more to do after it. */
#define READ_QUARTERS 3u
#define WRITE_QUARTERS 2u
#define LATE_SHARE 3u /* An informant is late after this share of the search's time. */

/*  How far the read of an informant has come. Of several reads, the highest counts. */
typedef enum {
    INFORMANT_ANSWERED,
    INFORMANT_FAILED,
    INFORMANT_LATE,
    INFORMANT_AWAITED
} informant_state_t;

static informant_state_t s_both (informant_state_t one, informant_state_t other)
{
    return MAX_OF (one, other);
}

static const slot_t *s_row (const coordinator_t *self, const operation_t *operation, unsigned slot)
{
    return ring_slot (self->ring, operation->partition, (uint8_t) slot);
}

static quorum_rule_t s_rule (const coordinator_t *self, const operation_t *operation,
                             uint32_t region)
{
    return quorum_rule_in (self->ring, &self->settings, operation->partition, region);
}

/*  Finds or adds an informant. The result is valid until the next call. */
static informant_t *s_informant (catch_up_t *search, uint64_t node, bool again)
{
    for (size_t i = 0; i < search->count; i++)
        if (search->informants[i].node == node && search->informants[i].reread == again)
            return &search->informants[i];
    search->informants =
        memory_grow (search->informants, search->count, sizeof *search->informants);
    search->informants[search->count] =
        (informant_t){.node = node, .reread = again, .result = RESULT_PENDING};
    return &search->informants[search->count++];
}

/* ---- answers ---- */

/*  Returns true if the request or cluster/r has chosen r = 1. In a region with one or two owners,
 *  that is only the default. */
static bool s_wants_one_owner (const coordinator_t *self, const operation_t *operation)
{
    if (operation->handler->needs_majority)
        return false;
    if (operation->op == OP_GET && operation->given_quorum > 0)
        return operation->given_quorum == 1;
    quorum_rule_t rule = quorum_rule (self->ring, &self->settings, operation->partition);
    return rule.r == 1 && rule.n > 2;
}

void catch_up_note (const coordinator_t *self, operation_t *operation, uint8_t slot,
                    const node_id_list_t *holders)
{
    if (holders->count == 0 || operation->answered || s_wants_one_owner (self, operation))
        return;
    if (operation->catch_up == NULL)
        operation->catch_up = memory_new (1, sizeof *operation->catch_up);
    catch_up_t *search = operation->catch_up;
    if (search->behind >> slot & 1)
        return;
    search->behind |= 1u << slot;
    if (holders->count == LIMIT_HOLDERS_COUNT)
        search->too_many_holders |= 1u << slot;
    else
        for (size_t i = 0; i < holders->count; i++)
            s_informant (search, holders->items[i].node, false)->holds |= 1u << slot;
}

bool catch_up_take (coordinator_t *self, operation_t *operation, const read_reply_t *reply)
{
    catch_up_t *search = operation->catch_up;
    informant_t *informant = NULL;
    for (size_t i = 0; search != NULL && i < search->count; i++)
        if (search->informants[i].asked_us != 0 && search->informants[i].request == reply->request)
            informant = &search->informants[i];
    if (informant == NULL || informant->result != RESULT_PENDING || operation->answered)
        return false;
    operation_wake (operation, self->now_us);
    bool starved = operation->out_of_room;
    bool usable = (QUORUM_RESULT (reply->result) & QUORUM_READ) &&
                  memory_budget_request (self, operation, reply->state.size);
    operation->out_of_room = starved; /* No request is refused for an informant. */
    informant->result = usable ? RESULT_FOUND : RESULT_REFUSED;
    if (!usable)
        return true;
    bytes_t merged = object_merge_states (search->found, reply->state);
    if (merged.size > 0) {
        memory_budget_drop (self, operation, &search->found);
        memory_budget_keep (self, operation, &search->found, &merged);
    }
    if (informant->is_owner) {
        search->current |= (unsigned) (reply->holders.count == 0) << informant->slot;
        search->read |= 1u << informant->slot;
        catch_up_note (self, operation, informant->slot, &reply->holders);
    }
    return true;
}

bytes_t catch_up_found (const operation_t *operation)
{
    return operation->catch_up != NULL ? bytes_lend (operation->catch_up->found) : (bytes_t){0};
}

void catch_up_end (coordinator_t *self, operation_t *operation)
{
    if (operation->catch_up == NULL)
        return;
    memory_budget_drop (self, operation, &operation->catch_up->found);
    operation_drop_catch_up (operation);
}

/* ---- reading an informant ---- */

/*  A ready owner is asked for its slot, and any other node as a fallback. The record of an owner
 *  that is not ready may be from an older copy, so that owner shows only its hint. */
static void s_send (coordinator_t *self, const operation_t *operation, informant_t *informant)
{
    int own = ring_slot_of (self->ring, operation->partition, informant->node);
    if (informant->asked_us == 0) {
        informant->asked_us = self->now_us;
        informant->request = operation_id_at (operation, ++self->generation);
        informant->is_owner =
            own >= 0 &&
            (informant->holds == 0 || s_row (self, operation, (unsigned) own)->phase == SLOT_READY);
        informant->slot = (uint8_t) (informant->is_owner ? own : __builtin_ctz (informant->holds));
    }
    informant->sent_us = self->now_us;
    message_t *message = message_new (MESSAGE_read);
    message->read = (read_t){.request = informant->request,
                             .slot = informant->slot,
                             .hint = !informant->is_owner,
                             .whole = informant->is_owner || own < 0,
                             .bulk = operation->op == OP_GET && operation->get.whole,
                             .key = bytes_copy (operation->key.data, operation->key.size)};
    rpc_send (self, informant->node, &message);
}

/*  Reads an owner or a holder, unless that is done or under way. */
static informant_state_t s_read (coordinator_t *self, operation_t *operation, uint64_t node,
                                 bool again)
{
    catch_up_t *search = operation->catch_up;
    informant_t *informant = s_informant (search, node, again);
    if (informant->result != RESULT_PENDING)
        return informant->result == RESULT_FOUND ? INFORMANT_ANSWERED : INFORMANT_FAILED;
    if (self->now_us >= search->until_us || ring_member (self->ring, node) == NULL)
        return INFORMANT_FAILED;
    if (!paths_serves (self, node))
        return warmup_is_awaited (self, node) ? INFORMANT_LATE : INFORMANT_FAILED;
    if (informant->asked_us == 0 ||
        (self->now_us >= informant->sent_us + AGAIN_US &&
         pings_confirm_loss (self, node, informant->request, informant->sent_us)))
        s_send (self, operation, informant);
    bool late = self->now_us >= informant->asked_us + search->patience_us ||
                peer_health_suspects (&self->peer_health, node);
    return late ? INFORMANT_LATE : INFORMANT_AWAITED;
}

static informant_state_t s_read_owners (coordinator_t *self, operation_t *operation, unsigned slots,
                                        bool again)
{
    informant_state_t state = INFORMANT_ANSWERED;
    for (; slots != 0; slots &= slots - 1) {
        uint64_t owner = s_row (self, operation, (unsigned) __builtin_ctz (slots))->owner;
        state = s_both (state, s_read (self, operation, owner, again));
    }
    return state;
}

/* ---- the search for one region ---- */

typedef struct {
    uint32_t id;
    quorum_rule_t rule;
    unsigned answered; /* A bit for each slot of the region that is in the request's quorum. */
} searched_region_t;

/*  Returns the region's slots whose owners have answered, in the quorum or as informants. */
static unsigned s_heard (const catch_up_t *search, const searched_region_t *region)
{
    return region->answered | (search->read & region->rule.slots);
}

static uint32_t s_region_of (const coordinator_t *self, uint64_t node)
{
    const member_t *member = ring_member (self->ring, node);
    return member != NULL ? region_id (member->region) : ring_region (self->ring);
}

/*  Reads the owners of these remote slots, which stand in for outboxes. */
static informant_state_t s_read_remote (coordinator_t *self, operation_t *operation, unsigned slots)
{
    if (operation->catch_up->current & slots)
        return INFORMANT_ANSWERED;
    return s_both (INFORMANT_FAILED, s_read_owners (self, operation, slots, false));
}

/*  Reads the holders of one slot's hints. */
static informant_state_t s_read_holders (coordinator_t *self, operation_t *operation, unsigned slot)
{
    const catch_up_t *search = operation->catch_up;
    if (search->too_many_holders >> slot & 1)
        return s_both (INFORMANT_FAILED, s_read_remote (self, operation, operation->quorum.remote));
    informant_state_t all = INFORMANT_ANSWERED;
    for (size_t i = 0; i < search->count; i++) {
        if (!(search->informants[i].holds >> slot & 1))
            continue;
        uint32_t region = s_region_of (self, search->informants[i].node);
        informant_state_t state = s_read (self, operation, search->informants[i].node, false);
        if ((state == INFORMANT_FAILED || state == INFORMANT_LATE) &&
            region != s_row (self, operation, slot)->region) {
            informant_state_t owners =
                s_read_remote (self, operation, s_rule (self, operation, region).slots);
            state = owners == INFORMANT_ANSWERED ? owners : s_both (state, owners);
        }
        all = s_both (all, state);
    }
    return all;
}

/*  Returns true if the owners and holders that have not answered could have a write to themselves:
 *  they are w or more, or one is remote. */
static bool s_may_miss (const coordinator_t *self, const operation_t *operation,
                        const searched_region_t *region)
{
    const catch_up_t *search = operation->catch_up;
    unsigned heard = s_heard (search, region), unread = region->rule.slots & ~heard;
    int silent = __builtin_popcount (unread);
    for (size_t i = 0; i < search->count; i++) {
        const informant_t *holder = &search->informants[i];
        if (!(holder->holds & heard) || holder->result == RESULT_FOUND)
            continue;
        if (s_region_of (self, holder->node) != region->id)
            return true;
        int slot = ring_slot_of (self->ring, operation->partition, holder->node);
        silent += slot < 0 || !(unread >> slot & 1);
    }
    return silent >= region->rule.w || (search->too_many_holders & heard) != 0;
}

typedef enum { SEARCH_COMPLETE, SEARCH_AWAITED, SEARCH_INCOMPLETE } search_state_t;

static search_state_t s_search (coordinator_t *self, operation_t *operation,
                                const searched_region_t *region)
{
    const catch_up_t *search = operation->catch_up;
    if (region->answered == 0 ||
        (((region->answered & ~search->behind) | search->current) & region->rule.slots))
        return SEARCH_COMPLETE;
    informant_state_t state =
        s_read_owners (self, operation, region->rule.slots & ~region->answered, false);
    if (state == INFORMANT_AWAITED)
        return SEARCH_AWAITED;
    bool covered = false; /* All holders of one owner have answered. */
    for (unsigned left = s_heard (search, region); left != 0 && !covered; left &= left - 1) {
        informant_state_t holders =
            s_read_holders (self, operation, (unsigned) __builtin_ctz (left));
        covered = holders == INFORMANT_ANSWERED;
        state = s_both (state, holders);
    }
    bool misses = !covered && s_may_miss (self, operation, region);
    if (!covered && (state == INFORMANT_AWAITED || (state == INFORMANT_LATE && misses)))
        return SEARCH_AWAITED;
    state = s_read_owners (self, operation, s_heard (search, region), true);
    if (state >= INFORMANT_LATE)
        return SEARCH_AWAITED;
    return misses || state == INFORMANT_FAILED ? SEARCH_INCOMPLETE : SEARCH_COMPLETE;
}

/*  A request whose earlier vote has waited in vain does not wait as long again. */
static void s_set_times (const coordinator_t *self, operation_t *operation)
{
    uint64_t left_us =
        operation->deadline_us > self->now_us ? operation->deadline_us - self->now_us : 0;
    bool reads = operation->handler->only_reads;
    uint64_t time_us = left_us / 4 *
                       (reads                    ? READ_QUARTERS
                        : operation->catching_up ? 1
                                                 : WRITE_QUARTERS);
    operation->catch_up->until_us = self->now_us + time_us;
    operation->catch_up->patience_us = time_us / LATE_SHARE;
}

bool catch_up_search (coordinator_t *self, operation_t *operation, unsigned answered)
{
    const catch_up_t *search = operation->catch_up;
    if (search != NULL && search->until_us == 0)
        s_set_times (self, operation);
    operation->catching_up = false;
    if (search == NULL)
        return false;
    bool waits = false;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        if (!(answered >> slot & 1))
            continue;
        searched_region_t region = {.id = s_row (self, operation, slot)->region};
        region.rule = s_rule (self, operation, region.id);
        region.answered = answered & region.rule.slots;
        answered &= ~region.answered;
        search_state_t state = s_search (self, operation, &region);
        waits |= state == SEARCH_AWAITED;
        operation->catching_up |= state == SEARCH_INCOMPLETE;
    }
    if (waits) {
        operation_wake (operation, self->now_us + AGAIN_US);
        operation_wake (operation, search->until_us);
    }
    return waits;
}
