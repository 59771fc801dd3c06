/*  get.c - see get.h. */
#include "get.h"
#include "attempts.h"

#include "messages/memory.h"
#include "background.h"
#include "overwrite.h"
#include "bypass.h"
#include "actors/coordinator/paxos/decided_get.h"
#include "digests.h"
#include "floors.h"
#include "reply.h"
#include "actors/coordinator/load/memory_budget.h"
#include "fence.h"
#include "selection.h"
#include "core/key/view.h"
#include "warmup.h"
#include "core/hash.h"
#include "core/key/lifetime.h"
#include "core/key/expired_part.h"
#include "core/key/counter_mark.h"
#include "core/key/short_context.h"

#define LATE_US 200000u /* from the start: how long read repair waits for late answers */
#define ASK_ALL_ONE_IN 10u
#define GROUP_READS_MOST 16u /* bounds the memory of a group that asks all owners */
/* A floor is a context that the reply should cover. The wait for it ends so long before the
 * deadline, or this share of the time-out if that is less. */
#define FLOOR_MARGIN_US 20000u
#define FLOOR_MARGIN_SHARE 4u

void get_ask (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
              uint64_t now_us, effects_t *effects)
{
    message_t *message = attempts_read (self, operation, attempt);
    message->read.digest = digests_ask (operation, attempt);
    message->read.large = message->read.digest && operation->get.expects_kept;
    attempts_ask (self, operation, attempt, &message, now_us, effects);
}

bool get_take (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
               effects_t *effects)
{
    read_reply_t *reply = &message->read_reply;
    attempt_state_t *attempt = attempts_find (self, operation, message, reply->slot, now_us);
    if (attempt == NULL || (reply->digest != 0 && !attempt->partial))
        return false;
    attempts_learn (self, attempt, PEER_HEALTH_QUICK, message);
    if (reply->result == RESULT_REFUSED &&
        fence_still_opens (operation, attempt, reply->status, &reply->rows))
        reply->result = RESULT_ABSENT;
    bool answer = reply->result == RESULT_FOUND || reply->result == RESULT_ABSENT;
    if (answer && !fence_counts (operation, attempt, reply->version))
        return false;
    if (!answer &&
        fence_refused (self, operation, attempt, reply->status, &reply->rows, now_us, effects))
        return true;
    if (!answer && fence_owner_lags (operation, attempt, reply->version, now_us))
        return true;
    attempt->result = answer ? (result_t) reply->result : RESULT_REFUSED;
    attempt->status = (status_t) reply->status;
    attempt->beyond = reply->beyond;
    attempt->digest = 0;
    if (attempt->result == RESULT_FOUND && reply->digest != 0) {
        operation->get.has_digests = true;
        digests_hold (attempt, reply->digest);
    } else if (attempt->result == RESULT_FOUND &&
               !memory_budget_has_room (self, operation, reply->state.size))
        attempt->result = RESULT_REFUSED;
    else if (attempt->result == RESULT_FOUND) {
        size_t place = (size_t) (attempt - operation->quorum.items);
        attempts_expect (self, operation, reply->state.size);
        bytes_t state = message_keep (message, &reply->state);
        memory_budget_keep (self, operation, &operation->states[place], &state);
    }
    return true;
}

void get_merge (coordinator_t *self, operation_t *operation, object_t *object, bytes_t *merged)
{
    *object = (object_t){0};
    *merged = bytes_view (NULL, 0);
    for (size_t i = 0; i < operation->quorum.count; i++) {
        bytes_t state = operation->states[i];
        if (state.size == 0 || bytes_equal (state, *merged))
            continue;
        object_t other;
        if (object_decode (state, &other) != 0) {
            operation->quorum.items[i].result = RESULT_REFUSED;
            memory_budget_drop (self, operation, &operation->states[i]);
            continue;
        }
        if (merged->size == 0) {
            *object = other;
            *merged = bytes_lend (state);
            continue;
        }
        object_t result;
        object_merge (object, &other, &result);
        if (!object_fits (&result)) { /* the merge is too large: this state is left out */
            object_clear (&result);
            object_clear (&other);
            continue;
        }
        bytes_t encoded = object_encode (&result);
        object_clear (&result);
        object_clear (&other);
        object_clear (object);
        bytes_clear (merged);
        *merged = encoded;
        object_decode (*merged, object);
    }
}

/*  Returns the time that decides which values have expired: the cluster's, or a later expiry time
 *  from the client's floor. A session would otherwise see an expired value on a node with a slow
 *  clock. */
static uint64_t s_time_ms (const coordinator_t *self, const operation_t *operation)
{
    return operation->seen.hidden > self->time_ms ? operation->seen.hidden : self->time_ms;
}

seen_times_t get_seen (const object_t *object, bytes_t field, uint64_t time_ms)
{
    seen_times_t seen = {.hlc = object_hlc (object),
                         .fields = field.size > 0 || lifetime_has_fields (object, NULL, time_ms),
                         .expires = floors_read_expires (object)};
    if (key_expiry_any (object)) {
        seen.over = lifetime_is_void (object, time_ms);
        seen.lifetime = lifetime_view (object, time_ms);
    }
    return seen;
}

/*  Gives the reply its context, which covers the values shown. Without fields, or if the key is
 *  over, that is the whole key. */
static void s_give_context (const operation_t *operation, const selection_t *selection,
                            const reader_view_t *view, get_reply_t *got)
{
    const object_t *object = selection->whole;
    seen_times_t seen = selection->kept != NULL
                            ? selection->kept->facts.seen
                            : get_seen (object, operation->field, view->wall_ms);
    seen.fields |= operation->field.size > 0;
    seen.hidden = view->hidden;
    seen.ends = got->ends;
    bool whole = !seen.fields || operation->get.fields || seen.over || operation->get.shorten > 0;
    context_t shown = object->context;
    if (!whole)
        context_restrict (&object->context, operation->field, &shown);
    seen.overrules = operation->get.overrules;
    /* Without fields, or if the key is over, any write removes the shares of all fields. */
    if (seen.fields && !seen.over && selection_exceeds_limit (selection))
        GIVE (get_reply, got, narrow, true);
    seen.shares = whole && !got->narrow
                      ? selection_carry_all (selection)
                      : counter_mark_carry (selection->shown, whole ? NULL : &operation->field);
    GIVE (get_reply, got, context, context_seal (&shown, operation->hash, seen));
    bytes_clear (&seen.shares);
    if (!whole)
        context_clear (&shown);
}

/*  Replaces the reply's context by the client's floor, shortened to the size that the client has
 *  asked for, such as that of an HTTP header (core/key/short_context.h). */
static void s_shorten (const operation_t *operation, const object_t *object, bytes_t *context)
{
    short_context_t floor = {.key_hash = operation->hash, .max_bytes = operation->get.shorten};
    context_open (operation->get.sealed_floor, floor.key_hash, &floor.context, &floor.times);
    bytes_t read = *context;
    *context = short_context_make (&floor, object, read, operation->field);
    bytes_clear (&read);
    context_clear (&floor.context);
}

/*  Puts the requested values, their times and their context into the reply. Returns whether there
 *  are any. */
static bool s_show (const coordinator_t *self, const operation_t *operation,
                    const selection_t *selection, get_reply_t *got)
{
    const object_t *object = selection->whole;
    reader_view_t view = {.wall_ms = s_time_ms (self, operation),
                          .newest = operation->get.newest,
                          .times = operation->get.times,
                          .hidden = operation->seen.hidden};
    uint64_t ends_ms = !view.times ? 0
                       : operation->get.fields
                           ? selection_last_ms (selection)
                           : key_expiry_last (selection->shown, &operation->field);
    if (ends_ms > view.wall_ms && ends_ms < UINT64_MAX) {
        GIVE (get_reply, got, ends, ends_ms);
        GIVE (get_reply, got, ttl_ms, ends_ms - view.wall_ms);
    }
    if (operation->asked == OP_TTL)
        return ends_ms > view.wall_ms;
    if (view.times || operation->get.whole)
        GIVE (get_reply, got, now, view.wall_ms);
    field_values_t own;
    view_field (selection->shown, operation->field, &view, &own);
    got->values = own.values;
    if (view.times)
        GIVE (get_reply, got, times, own.times);
    if (HAS (field_values, &own, count))
        GIVE (get_reply, got, count, own.count);
    bool omits = operation->get.only && selection_show (selection, &view, got);
    if (operation->get.only && operation->get.has_floor &&
        overwrite_covers (&operation->get.floor, object))
        GIVE (get_reply, got, covered, true);
    if (operation->get.fields && !operation->get.only)
        view_fields (object, &view, &got->fields);
    if (operation->get.whole)
        expired_part_split (object, view.wall_ms, got);
    else
        got->has |= CODEC_BIT (get_reply, values) |
                    (operation->get.fields ? CODEC_BIT (get_reply, fields) : 0);
    s_give_context (operation, selection, &view, got);
    if (operation->get.shorten > 0)
        s_shorten (operation, object, &got->context);
    bool found = omits || got->values.count + got->fields.count > 0 || HAS (get_reply, got, count);
    if (!found && operation->field.size == 0 && object_has_fields (object) &&
        selection_last_ms (selection) > view.wall_ms)
        GIVE (get_reply, got, has_fields, true);
    return found;
}

/*  `kept` is NULL, unless `object` is its state. */
static void s_answer (coordinator_t *self, operation_t *operation, const object_t *object,
                      kept_state_t *kept, bool stale, uint64_t now_us, effects_t *effects)
{
    if (object_is_damaged (object)) {
        reply_failure (self, operation, effects, STATUS_INTERNAL,
                       "this key is damaged, and there is no other copy: write it again, or delete "
                       "it; a backup or an export may have it");
        return;
    }
    get_reply_t got = {0};
    object_t data = ballot_strip (object);
    bool widened = floors_context (operation, object, stale, &data.context);
    if (kept != NULL && kept_state_renew_facts (kept, s_time_ms (self, operation))) {
        kept->facts.seen = get_seen (object, bytes_view (NULL, 0), s_time_ms (self, operation));
        kept->facts.last_ms = key_expiry_last (object, NULL);
    }
    selection_t selection;
    selection_open (&selection, operation, &data, kept, s_time_ms (self, operation));
    bool found = s_show (self, operation, &selection, &got);
    selection_close (&selection);
    if (widened)
        context_clear (&data.context);
    if (operation->paxos != NULL)
        REPLY_TAG (get_reply, &got,
                   paxos_tag (object, operation->hash, s_time_ms (self, operation)));
    if (object->revisions.size > 0)
        GIVE (get_reply, &got, has_revision, true);
    if (operation->get.whole && ballot_any (object)) {
        bytes_t stored = object_encode (object);
        GIVE (get_reply, &got, digest, hash_bytes (stored));
        bytes_clear (&stored);
    }
    status_t status = found ? STATUS_OK : STATUS_NOT_FOUND;
    self->statistics.conflicts += got.values.count > 1;
    self->statistics.not_found += !found;
    if (stale)
        GIVE (get_reply, &got, stale, true);
    if (quorum_count (&operation->quorum, QUORUM_READ, true) == 0)
        GIVE (get_reply, &got, no_owner, true);
    if (operation->explain)
        GIVE (get_reply, &got, explain, reply_explain (self, operation, now_us));
    REPLY_ORIGIN (self, get_reply, &got, now_us);
    REPLY (self, operation, get_reply, &got, status, effects);
    codec_clear (&get_reply_schema, &got);
    uint64_t took_us = now_us - operation->began_us;
    histogram_add (&self->statistics.filling.get, took_us);
    throttle_note (&self->throttle, FOREGROUND_READ, took_us);
    if (operation->paxos == NULL)
        hedge_note (&self->hedge, took_us);
}

void get_answer (coordinator_t *self, operation_t *operation, const object_t *object,
                 uint64_t now_us, effects_t *effects)
{
    bool stale = floors_missed (self, operation, object);
    s_answer (self, operation, object, NULL, stale, now_us, effects);
}

/*  Whether all answers have the same state, in the slots that were asked for. */
static bool s_agree (const operation_t *operation)
{
    const bytes_t *first = NULL;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *attempt = &operation->quorum.items[i];
        if ((QUORUM_RESULT (attempt->result) & QUORUM_READ) == 0)
            continue;
        if ((attempt->beyond && !attempt->hint) ||
            (first != NULL && !bytes_equal (*first, operation->states[i])))
            return false;
        first = &operation->states[i];
    }
    return true;
}

void get_repair (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    if (s_agree (operation))
        return;
    object_t object;
    bytes_t merged;
    get_merge (self, operation, &object, &merged);
    bool differ = false;
    for (size_t i = 0; i < operation->quorum.count && merged.size > 0; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        bool answered = attempt->result == RESULT_FOUND || attempt->result == RESULT_ABSENT;
        bool lacks = attempt->beyond || !bytes_equal (operation->states[i], merged);
        if (attempt->hint || !answered || !lacks ||
            !background_may_repair (self, attempt->node, now_us))
            continue;
        differ = true;
        message_t *message =
            attempts_replicate (self, operation, attempt->node, attempt->slot, merged, now_us);
        attempts_send (self, attempt->node, &message, effects);
    }
    self->statistics.read_repairs += differ;
    object_clear (&object);
    bytes_clear (&merged);
}

/* ---- requests ---- */

/*  Asks the next owner that was not asked. False when there is none. */
static bool s_ask_owner (coordinator_t *self, operation_t *operation, uint64_t now_us,
                         effects_t *effects)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempt->asked || attempt->result != RESULT_PENDING)
            continue;
        get_ask (self, operation, attempt, now_us, effects);
        return true;
    }
    return false;
}

/*  After the hedge delay, asks one more owner, and notes the pending ones as slow. */
static void s_hedge (coordinator_t *self, operation_t *operation, uint64_t now_us,
                     effects_t *effects)
{
    if (operation->answered || operation->get.hedge_us == UINT64_MAX)
        return;
    if (now_us < operation->get.hedge_us) {
        operation_wake (operation, operation->get.hedge_us);
        return;
    }
    operation->get.hedge_us = UINT64_MAX;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempt->asked && attempt->result == RESULT_PENDING && attempt->digest == 0)
            peer_health_late (&self->peer_health, attempt->node, now_us - attempt->sent_us);
    }
    if (hedge_take (&self->hedge)) {
        digests_hedge (operation);
        s_ask_owner (self, operation, now_us, effects);
    }
}

/*  Asks a fallback for a slot whose owner is unlikely to answer, or the next one if the last is
 *  late. A fallback that was asked sooner would count beside live owners, and r + w > n would
 *  guarantee nothing. False if there is none. */
static bool s_ask_fallback (coordinator_t *self, operation_t *operation, uint64_t now_us,
                            effects_t *effects)
{
    if (operation->strict)
        return false;
    for (uint8_t slot = 0; slot < LIMIT_N; slot++) {
        const attempt_state_t *owner = quorum_slot (&operation->quorum, slot);
        if (owner == NULL || quorum_is_far (&operation->quorum, slot) ||
            attempts_counts_on (self, owner) || !quorum_lacks (&operation->quorum, slot))
            continue;
        attempt_state_t *attempt = quorum_add_fallback (&operation->quorum, self->ring, slot);
        if (attempt == NULL)
            return false;
        get_ask (self, operation, attempt, now_us, effects);
        return true;
    }
    return false;
}

/*  Repeats the attempts that have timed out: the request or its answer may be lost. */
static void s_ask_again (coordinator_t *self, operation_t *operation, uint64_t now_us,
                         effects_t *effects)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempt->asked && attempt->result == RESULT_PENDING && attempt->due_us == UINT64_MAX)
            get_ask (self, operation, attempt, now_us, effects);
    }
}

/*  Asks until r nodes have answered or are within their time-outs. If no node is left, repeats the
 *  attempts that have timed out. */
static void s_ask_enough (coordinator_t *self, operation_t *operation, uint64_t now_us,
                          effects_t *effects)
{
    while (quorum_expected (&operation->quorum, operation->strict) < operation->need)
        if (!s_ask_owner (self, operation, now_us, effects) &&
            !s_ask_fallback (self, operation, now_us, effects)) {
            s_ask_again (self, operation, now_us, effects);
            return;
        }
}

static void s_ask_owners (coordinator_t *self, operation_t *operation, uint64_t now_us,
                          effects_t *effects)
{
    while (s_ask_owner (self, operation, now_us, effects))
        ;
}

/*  The answers are insufficient: asks all owners and their fallbacks. */
static void s_ask_all (coordinator_t *self, operation_t *operation, uint64_t now_us,
                       effects_t *effects)
{
    s_ask_owners (self, operation, now_us, effects);
    while (s_ask_fallback (self, operation, now_us, effects))
        ;
    s_ask_again (self, operation, now_us, effects);
}

/* ---- the reply ---- */

/*  The time at which a reply is sent even if it does not cover its floor. */
static uint64_t s_floor_deadline (const operation_t *operation)
{
    uint64_t margin_us = (operation->deadline_us - operation->began_us) / FLOOR_MARGIN_SHARE;
    return operation->deadline_us - (margin_us < FLOOR_MARGIN_US ? margin_us : FLOOR_MARGIN_US);
}

static bool s_knows_enough (const operation_t *operation)
{
    return quorum_count (&operation->quorum, QUORUM_READ, operation->strict) >= operation->need;
}

/*  The get has r answers. Replies unless they are insufficient. */
static void s_try_answer (coordinator_t *self, operation_t *operation, uint64_t now_us,
                          effects_t *effects)
{
    const quorum_t *quorum = &operation->quorum;
    object_t object;
    bytes_t merged;
    kept_state_t *kept = kept_states_use (&self->kept_states, operation, now_us);
    if (kept != NULL)
        object = kept->object;
    else
        get_merge (self, operation, &object, &merged);
    bool stale = floors_missed (self, operation, &object);
    /* The hints of a fallback may have only some of the fields. */
    stale = stale || (operation->get.fields && quorum_count (quorum, QUORUM_READ, true) == 0);
    /* `not_found` needs r owners, because a fallback has only its hints. */
    const bytes_t *field = operation->get.fields ? NULL : &operation->field;
    bool unconfirmed = quorum_count (quorum, QUORUM_READ, true) < operation->need &&
                       view_is_empty (&object, field, s_time_ms (self, operation));
    unconfirmed = unconfirmed || !s_knows_enough (operation); /* a state could not be read */
    operation->get.unconfirmed = unconfirmed;
    operation->get.stale = stale;
    bool waits = stale || operation->get.awaits_owners;
    if (waits || unconfirmed)
        s_ask_all (self, operation, now_us, effects);
    if (stale && operation->get.has_floor && quorum_outstanding (quorum) == 0 && quorum->far != 0) {
        operation->quorum.ignored &= ~quorum->far; /* the client may come from another region */
        fence_add_owners (self, operation);
        s_ask_owners (self, operation, now_us, effects);
    }
    bool last = now_us >= s_floor_deadline (operation) || quorum_outstanding (quorum) == 0;
    if (waits && !last)
        operation_wake (operation, s_floor_deadline (operation));
    if (!unconfirmed && (!waits || last))
        s_answer (self, operation, &object, kept, stale, now_us, effects);
    if (kept != NULL)
        return;
    if (operation->answered)
        kept_states_note (&self->kept_states, operation, &object, now_us);
    object_clear (&object);
    bytes_clear (&merged);
}

/*  After each change: replies, fails, repairs, or keeps waiting. */
static bool s_advance (coordinator_t *self, operation_t *operation, uint64_t now_us,
                       effects_t *effects)
{
    attempt_state_t *differing;
    while (operation->get.has_digests && (differing = digests_resolve (self, operation)) != NULL)
        get_ask (self, operation, differing, now_us, effects);
    if (!operation->answered && s_knows_enough (operation)) {
        if (bypass_awaits_owners (self, operation, now_us, effects))
            return false;
        s_try_answer (self, operation, now_us, effects);
    }
    if (!operation->answered) {
        fence_add_owners (self, operation);
        s_ask_enough (self, operation, now_us, effects);
        bool stuck = quorum_outstanding (&operation->quorum) == 0;
        if (stuck && warmup_awaits_slots (self, operation, now_us))
            warmup_postpone (self, operation, now_us);
        else if (stuck)
            reply_failure (self, operation, effects, STATUS_UNAVAILABLE,
                           "fewer than r=%u nodes that hold this key could answer; try again "
                           "later, or with a smaller r",
                           operation->need);
    }
    if (!operation->answered)
        return false;
    if (quorum_outstanding (&operation->quorum) > 0 && now_us < operation->began_us + LATE_US) {
        operation_wake (operation, operation->began_us + LATE_US);
        return false;
    }
    get_repair (self, operation, now_us, effects);
    return true;
}

/*  Adds a read to the current group. Returns whether it asks all owners. */
static bool s_join_group (coordinator_t *self, const operation_t *operation)
{
    read_group_t *group = &self->reads;
    if (group->count++ == 0) {
        for (size_t i = 0; i < operation->quorum.count; i++)
            if (operation->quorum.items[i].asked)
                group->peer = operation->quorum.items[i].node;
        group->ask_all = rng_below (&self->rng, ASK_ALL_ONE_IN) == 0;
    }
    bool ask_all = group->ask_all;
    if (group->count == GROUP_READS_MOST)
        *group = (read_group_t){0};
    return ask_all;
}

bool get_begin (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    self->statistics.gets++;
    if (!attempts_open (self, operation, effects))
        return true;
    operation->get.expects_kept = kept_states_expect (&self->kept_states, operation);
    s_ask_enough (self, operation, now_us, effects);
    bool spare = operation->quorum.count > operation->need; /* owners that are not asked */
    if (spare && s_join_group (self, operation))
        s_ask_owners (self, operation, now_us, effects);
    operation->get.hedge_us = spare ? now_us + hedge_begin (&self->hedge) : UINT64_MAX;
    s_hedge (self, operation, now_us, effects);
    return false;
}

bool get_on_reply (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
                   effects_t *effects)
{
    self->reads = (read_group_t){0};
    if (!get_take (self, operation, message, now_us, effects))
        return false;
    return reply_overloaded (self, operation, effects) ||
           s_advance (self, operation, now_us, effects);
}

/*  Sends the failure for a deadline that has passed. */
static void s_give_up (coordinator_t *self, operation_t *operation, uint64_t now_us,
                       effects_t *effects)
{
    throttle_note (&self->throttle, FOREGROUND_READ, now_us - operation->began_us);
    size_t read = quorum_count (&operation->quorum, QUORUM_READ, operation->strict);
    if (read >= operation->need)
        reply_failure (self, operation, effects, STATUS_UNAVAILABLE,
                       "fewer than r=%u owners of this key answered, and the nodes that stand in "
                       "for the others have no value; try again later, or with a smaller r",
                       operation->need);
    else
        reply_failure (self, operation, effects, STATUS_TIMEOUT,
                       "only %zu of r=%u nodes answered within %llu ms; try again", read,
                       operation->need,
                       (unsigned long long) ((now_us - operation->began_us) / 1000));
}

bool get_tick (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    attempts_note_overdue (self, operation, now_us, effects);
    s_hedge (self, operation, now_us, effects);
    if (s_advance (self, operation, now_us, effects))
        return true;
    if (!operation->answered && now_us >= operation->deadline_us) {
        s_give_up (self, operation, now_us, effects);
        return s_advance (self, operation, now_us, effects);
    }
    return false;
}
