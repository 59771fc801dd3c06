/*  put.c - see put.h. */
#include "put.h"
#include "attempts.h"

#include "add.h"
#include "reply.h"
#include "memory_budget.h"
#include "fence.h"
#include "fanout.h"
#include "lookup.h"
#include "repeats.h"
#include "core/context.h"

/* A home is the node that mints the version: an owner, or a fallback in its place. */
#define MINTS_MOST 3u /* tries at one home, then another home mints */

static bool s_unminted (const operation_t *operation);

static void s_mint (coordinator_t *self, operation_t *operation, attempt_state_t *home,
                    uint64_t now_us, effects_t *effects)
{
    message_t *message = message_new (MESSAGE_mint);
    mint_t *mint = &message->mint;
    mint->request = operation->id;
    mint->slot = home->slot;
    mint->hint = home->hint;
    mint->stamp = attempts_stamp (self, operation, home->node, now_us, &mint->patience_ms);
    mint->key = bytes_copy (operation->key.data, operation->key.size);
    mint->remove = operation->op == OP_DELETE;
    mint->value = bytes_share (operation->value);
    mint->put_id = bytes_copy (operation->put_id.data, operation->put_id.size);
    codec_copy (&context_schema, &operation->context, &mint->context);
    mint->hlc = operation->hlc;
    mint->ends = operation->ends;
    add_describe (operation, mint);
    mint->field = bytes_copy (operation->field.data, operation->field.size);
    mint->fields = operation->seen_fields;
    mint->several = operation->several;
    mint->over = operation->over;
    mint->key_ends = operation->lifetime.ends_ms;
    mint->key_since = operation->lifetime.since;
    if (operation->shares.size > 0)
        mint->shares = bytes_copy (operation->shares.data, operation->shares.size);
    mint->looked_ms = operation->lookup.done_ms;
    if (mint->looked_ms > 0) {
        mint->found = bytes_share (operation->lookup.found);
        mint->confirmed = lookup_is_quorum (operation);
    }
    for (size_t i = 0; i < operation->quorum.count; i++)
        mint->state_wanted |= operation->quorum.items[i].slot != home->slot;
    if (!home->hint)
        fence_fill (self, operation, &mint->versions);
    repeats_describe (self, operation, home, !s_unminted (operation), mint);
    home->minting = true;
    home->mints++;
    attempts_ask (self, operation, home, &message, now_us, effects);
}

/*  Asks the next unasked home to mint. If no home is left to wait for, asks a fallback. False if no
 *  node was asked. */
static bool s_next_home (coordinator_t *self, operation_t *operation, uint64_t now_us,
                         effects_t *effects)
{
    quorum_t *quorum = &operation->quorum;
    bool waiting = operation->strict || operation->op == OP_ADD;
    for (size_t i = 0; i < quorum->count; i++) {
        attempt_state_t *home = &quorum->items[i];
        bool far = quorum_is_far (quorum, home->slot) && home->node != operation->home;
        if (home->hint || home->result != RESULT_PENDING || far ||
            !add_may_ask (self, operation, home))
            continue;
        if (!home->asked) {
            s_mint (self, operation, home, now_us, effects);
            return true;
        }
        waiting = waiting || home->behind || (home->minting && !home->late);
    }
    for (uint8_t slot = 0; slot < LIMIT_N && !waiting; slot++) {
        if (quorum_slot (quorum, slot) == NULL || quorum_is_far (quorum, slot) ||
            !quorum_lacks (quorum, slot))
            continue;
        attempt_state_t *fallback = quorum_add_fallback (quorum, self->ring, slot);
        if (fallback != NULL)
            s_mint (self, operation, fallback, now_us, effects);
        return fallback != NULL;
    }
    return false;
}

static void s_answer (coordinator_t *self, operation_t *operation, size_t acks, uint64_t now_us,
                      effects_t *effects)
{
    throttle_note (&self->throttle, FOREGROUND_WRITE, now_us - operation->began_us);
    if (operation->asked == OP_ADD) {
        add_answer (self, operation, acks, now_us, effects);
        return;
    }
    write_reply_t written = {0};
    seen_times_t seen = {.hlc = operation->hlc,
                         .hidden = operation->hidden,
                         .fields = operation->seen_fields || operation->field.size > 0,
                         .shares = operation->shares,
                         .lifetime = operation->lifetime};
    if (operation->asked != OP_EXPIRE && operation->asked != OP_PERSIST)
        GIVE (write_reply, &written, context,
              context_seal (&operation->context, operation->hash, seen));
    if (operation->op == OP_ADD) {
        GIVE (write_reply, &written, ticket, bytes_lend (operation->next_ticket));
        GIVE (write_reply, &written, counts, operation->counts);
        operation->counts = (count_list_t){0};
    }
    GIVE (write_reply, &written, acks, (uint32_t) acks);
    if (operation->explain)
        GIVE (write_reply, &written, explain, reply_explain (self, operation, now_us));
    REPLY_ORIGIN (self, write_reply, &written, now_us);
    REPLY (self, operation, write_reply, &written, STATUS_OK, effects);
    codec_clear (&write_reply_schema, &written);
    if (operation->op == OP_PUT)
        histogram_add (&self->counters.filling.put, now_us - operation->began_us);
}

/*  The fields that a client must repeat to retry a write with an unknown outcome. */
static const char *s_retry_fields (const operation_t *operation)
{
    return operation->op == OP_ADD ? "ticket" : "put_id and context";
}

/*  Whether some replica may have made the version. An add without a ticket (add.h) makes none. */
static bool s_is_doubtful (const operation_t *operation)
{
    return operation->doubtful && !add_seeks (operation);
}

/*  Whether each slot's owner has acknowledged the state. */
static bool s_settled (const operation_t *operation)
{
    const quorum_t *quorum = &operation->quorum;
    for (size_t i = 0; i < quorum->count; i++)
        if (!quorum_has (quorum, quorum->items[i].slot, QUORUM_RESULT (RESULT_STORED)))
            return false;
    return true;
}

/*  Whether a replica that was passed over may still report its own version of this write. Without a
 *  witness, as for the key's end, only this operation can remove that twin. */
static bool s_awaits_twin (const operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *home = &operation->quorum.items[i];
        if (home->minting && (home->result == RESULT_PENDING || home->result == RESULT_DOWN))
            return true;
    }
    return false;
}

/*  Whether a write with w acknowledgements waits on, because a slot opens. */
static bool s_awaits_extra (const coordinator_t *self, const operation_t *operation, size_t acks)
{
    for (size_t i = 0;
         acks < (size_t) operation->need + operation->extra && i < operation->quorum.count; i++)
        if (quorum_counts (&operation->quorum, operation->quorum.items[i].slot) &&
            attempts_counts_on (self, &operation->quorum.items[i]))
            return true;
    return false;
}

/*  The acknowledgements that count. With `each`, fallbacks alone are too few: only an owner refuses
 *  a coordinator that has not heard of a new region (fence.h). */
static size_t s_acks (const coordinator_t *self, const operation_t *operation)
{
    size_t acks = quorum_count (&operation->quorum, QUORUM_STORED, operation->strict);
    bool unfenced = operation->each && ring_has_regions (self->ring) &&
                    quorum_count (&operation->quorum, QUORUM_STORED, true) == 0;
    return unfenced && acks >= operation->need ? operation->need - 1u : acks;
}

/*  After each acknowledgement or refusal of the state. */
static bool s_advance (coordinator_t *self, operation_t *operation, uint64_t now_us,
                       effects_t *effects)
{
    const quorum_t *quorum = &operation->quorum;
    size_t acks = s_acks (self, operation);
    if (!operation->answered && acks >= operation->need && !s_awaits_extra (self, operation, acks))
        s_answer (self, operation, acks, now_us, effects);
    if (!operation->answered &&
        quorum_count (quorum, QUORUM_STORED | QUORUM_PENDING, operation->strict) <= acks &&
        acks < operation->need)
        reply_failure (self, operation, effects, STATUS_UNKNOWN,
                       "only %zu of w=%u nodes stored the write, and no other can; it may become "
                       "visible; send it again with the same %s",
                       acks, operation->need, s_retry_fields (operation));
    if (operation->answered && quorum->far != 0)
        fanout_shed (self, operation, now_us, effects);
    if (!operation->answered || !fanout_done (operation) || s_awaits_twin (operation))
        return false;
    if (s_settled (operation))
        histogram_add (&self->counters.filling.settle, now_us - operation->began_us);
    return true;
}

/*  So that a mint that is sent again makes no second version. */
static bytes_t s_random_id (rng_t *rng)
{
    uint64_t words[LIMIT_PUT_ID_BYTES / sizeof (uint64_t)];
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        words[i] = rng_next (rng);
    return bytes_copy (words, sizeof words);
}

/*  The lookup has too few answers. */
static void s_answer_unread (coordinator_t *self, operation_t *operation, effects_t *effects)
{
    reply_failure (self, operation, effects, STATUS_UNAVAILABLE,
                   "this write depends on when the key ends, and fewer than r=%u owners answered; "
                   "nothing was written; try again later",
                   operation->lookup.need);
}

/*  There is no key whose end could be set, or too few owners confirm that it has ended. */
static void s_answer_missing (coordinator_t *self, operation_t *operation, uint64_t now_us,
                              effects_t *effects)
{
    write_reply_t missing = {0};
    REPLY_ORIGIN (self, write_reply, &missing, now_us);
    if (lookup_is_quorum (operation))
        REPLY (self, operation, write_reply, &missing, STATUS_NOT_FOUND, effects);
    else
        s_answer_unread (self, operation, effects);
}

/*  Asks the first home, or after a lookup the same homes again. Returns whether the operation is
 *  over. */
static bool s_ask_home (coordinator_t *self, operation_t *operation, uint64_t now_us,
                        effects_t *effects)
{
    if (operation->lookup.pending && !lookup_advance (self, operation, now_us, effects))
        return false;
    if (lookup_is_vain (operation)) {
        s_answer_missing (self, operation, now_us, effects);
        return true;
    }
    bool asked = false;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *home = &operation->quorum.items[i];
        asked = asked || home->mints > 0;
        if (home->minting && home->result == RESULT_PENDING && home->due_us == UINT64_MAX) {
            s_mint (self, operation, home, now_us, effects);
            return false;
        }
    }
    if (s_next_home (self, operation, now_us, effects) || operation->op != OP_ADD || asked)
        return false;
    reply_unminted (self, operation, STATUS_UNAVAILABLE, effects);
    return true;
}

bool put_begin (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    if (operation->op == OP_PUT)
        self->counters.puts++;
    else if (operation->op == OP_DELETE)
        self->counters.deletes++;
    if (!attempts_open (self, operation, effects) ||
        !add_find_home (self, operation, now_us, effects))
        return true;
    if (operation->minted) { /* it is restored */
        fanout_state (self, operation, now_us, effects);
        return s_advance (self, operation, now_us, effects);
    }
    /* Where a delete is a version too, it must not be made twice either. */
    bool makes = operation->op == OP_PUT || operation->several ||
                 (operation->op == OP_DELETE && self->settings.policy == POLICY_LAST_WRITE_WINS);
    operation->own_id = makes && operation->put_id.size == 0;
    if (operation->own_id)
        operation->put_id = s_random_id (&self->rng);
    return s_ask_home (self, operation, now_us, effects);
}

/*  Whether a mint may still be answered, or will be repeated on a newer ring. */
static bool s_minting (const operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *home = &operation->quorum.items[i];
        if (home->result == RESULT_PENDING && (home->minting || home->behind))
            return true;
    }
    return false;
}

/*  Whether no replica can have minted: each one that was asked has refused. */
static bool s_unminted (const operation_t *operation)
{
    bool asked = operation->minted || s_is_doubtful (operation);
    for (size_t i = 0; i < operation->quorum.count; i++)
        asked = asked || operation->quorum.items[i].minting;
    return !asked || add_seeks (operation);
}

/*  Whether only this home was asked, and its key is gone or over. If an earlier try was stored,
 *  it has gone with the key. */
static bool s_found_nothing (const operation_t *operation, const attempt_state_t *home)
{
    for (size_t i = 0; i < operation->quorum.count; i++)
        if (&operation->quorum.items[i] != home && operation->quorum.items[i].mints > 0)
            return false;
    return home->status == STATUS_NOT_FOUND;
}

/*  A home that refused has written nothing, if it was asked only once. */
static bool s_refused (coordinator_t *self, operation_t *operation, attempt_state_t *home,
                       status_t status, uint64_t now_us, effects_t *effects)
{
    home->minting = false;
    home->status = status;
    operation->doubtful = operation->doubtful || status == STATUS_UNKNOWN;
    /* A home that cannot mint may still take the state, unless the slot has another owner. */
    if (status != STATUS_UNAVAILABLE || fence_is_elsewhere (self, operation, home))
        home->result = RESULT_REFUSED;
    home->due_us = UINT64_MAX;
    if (operation->minted) {
        fanout_state (self, operation, now_us, effects);
        return s_advance (self, operation, now_us, effects);
    }
    fence_add_owners (self, operation);
    bool elsewhere = status == STATUS_READ_ONLY || status == STATUS_UNAVAILABLE ||
                     status == STATUS_OVERLOADED ||
                     status == STATUS_INTERNAL; /* it cannot read its record of the key */
    /* If too few nodes are left for w, no other node is asked to mint. */
    bool enough =
        quorum_available (&operation->quorum, self->ring, operation->strict) >= operation->need;
    if (elsewhere && enough && s_next_home (self, operation, now_us, effects))
        return false;
    if (s_minting (operation))
        return false;
    if (s_is_doubtful (operation) && !s_found_nothing (operation, home))
        reply_failure (self, operation, effects, STATUS_UNKNOWN,
                       "no node confirmed the write, but one may have stored it; it may become "
                       "visible; send it again with the same %s",
                       s_retry_fields (operation));
    else if (status == STATUS_NOT_FOUND)
        s_answer_missing (self, operation, now_us, effects);
    else
        reply_unminted (self, operation, status, effects);
    return true;
}

/*  Continues after a refusal for an old ring. If no answer is awaited, the request is repeated at
 *  once. */
static bool s_go_on (coordinator_t *self, operation_t *operation, uint64_t now_us,
                     effects_t *effects)
{
    if (operation->minted) {
        fanout_state (self, operation, now_us, effects);
        return s_advance (self, operation, now_us, effects);
    }
    if (s_unminted (operation))
        add_follow_home (self, operation);
    if (!s_minting (operation))
        s_next_home (self, operation, now_us, effects);
    return false;
}

/*  The home of the only slot has minted, but the slot has changed, and no other node has the state.
 *  A repeated mint finds the same version by its put_id. */
static bool s_mint_anew (coordinator_t *self, operation_t *operation, attempt_state_t *home,
                         uint64_t now_us, effects_t *effects)
{
    operation->doubtful = true;
    fence_expire (self, operation, home);
    fence_add_owners (self, operation);
    s_next_home (self, operation, now_us, effects);
    return false;
}

/*  Another replica has minted already: this is its twin. */
static bool s_twin (coordinator_t *self, operation_t *operation, mint_reply_t *reply,
                    uint64_t now_us, effects_t *effects)
{
    context_t both;
    context_join (&operation->context, &reply->context, &both);
    context_clear (&operation->context);
    operation->context = both;
    if (reply->hlc > operation->hlc) /* the client's context covers both */
        operation->hlc = reply->hlc;
    fanout_twin (self, operation, reply->state, now_us, effects);
    return s_advance (self, operation, now_us, effects);
}

/*  The home has found the key over, and is asked again after a lookup. It counts as minting
 *  meanwhile: it does not remember this refusal, so a late copy of the mint may succeed. */
static bool s_over (coordinator_t *self, operation_t *operation, const message_t *message,
                    uint64_t now_us, effects_t *effects)
{
    attempt_state_t *home =
        attempts_find (self, operation, message, message->mint_reply.slot, now_us);
    if (home == NULL || !home->minting || operation->minted || operation->lookup.done_ms > 0)
        return false;
    home->due_us = UINT64_MAX;
    operation->lookup.pending = true;
    return s_ask_home (self, operation, now_us, effects);
}

/*  Takes the first minted state, and sends it to the others. */
static bool s_spread (coordinator_t *self, operation_t *operation, attempt_state_t *home,
                      message_t *message, uint64_t now_us, effects_t *effects)
{
    mint_reply_t *reply = &message->mint_reply;
    bool counts = fence_counts (operation, home, reply->version);
    operation->minted = true;
    /* The only slot has stored it before a second one opened, whose rebuild copies it. */
    if (reply->state.size == 0 && operation->edition > 0 && operation->given == 0) {
        operation->need = 1;
        operation->extra = 0;
    }
    if (operation->op == OP_ADD)
        add_note (operation, home, reply);
    context_clear (&operation->context);
    operation->context = reply->context;
    reply->context = (context_t){0};
    context_own (&operation->context);
    operation->hlc = reply->hlc;
    operation->lifetime = (lifetime_t){reply->key_ends, reply->key_since};
    if (!memory_budget_has_room (self, operation, reply->state.size))
        bytes_clear (&reply->state); /* the others get it when replicas are compared */
    bytes_t state = message_keep (message, &reply->state);
    memory_budget_keep (self, operation, &operation->state, &state);
    memory_budget_drop (self, operation, &operation->value);      /* came with the request */
    if (counts && (!reply->durable || operation->state.size > 0)) /* it waited for no flush */
        peer_health_answer (&self->peer_health, home->node, PEER_HEALTH_QUICK, home->took_us);
    bool grown = repeats_witness (self, operation);
    if (!counts)
        fence_expire (self, operation, home);
    else if (grown)
        home->due_us = UINT64_MAX; /* it gets the state like the others */
    else if (reply->durable) {
        home->result = home->hint ? RESULT_HINTED : RESULT_STORED;
        peer_health_answer (&self->peer_health, home->node, PEER_HEALTH_FLUSH, home->took_us);
    } else
        attempts_wait (self, operation, home, now_us); /* for its acknowledgement */
    fanout_state (self, operation, now_us, effects);
    return s_advance (self, operation, now_us, effects);
}

static bool s_minted (coordinator_t *self, operation_t *operation, message_t *message,
                      uint64_t now_us, effects_t *effects)
{
    mint_reply_t *reply = &message->mint_reply;
    attempt_state_t *home = attempts_find (self, operation, message, reply->slot, now_us);
    if (home == NULL || !home->minting)
        return false;
    if (reply->status != STATUS_OK &&
        fence_refused (self, operation, home, reply->status, &reply->rows, now_us, effects))
        return s_go_on (self, operation, now_us, effects);
    if (reply->status != STATUS_OK)
        return s_refused (self, operation, home, (status_t) reply->status, now_us, effects);
    if (!context_valid (&reply->context))
        return false;
    home->minting = false;
    if (add_seeks (operation)) {
        if (add_take_ticket (self, operation, home, reply, now_us, effects))
            return true;
        s_next_home (self, operation, now_us, effects);
        return false;
    }
    bool counts = fence_counts (operation, home, reply->version);
    if (!counts && !operation->minted && reply->state.size == 0)
        return s_mint_anew (self, operation, home, now_us, effects);
    if (operation->minted && !counts) {
        fence_expire (self, operation, home);
        operation_wake (operation, now_us); /* the slot's owner gets the merged state */
    }
    if (operation->minted) {
        if (home->result == RESULT_DOWN)
            home->result = RESULT_PENDING; /* it answers after all */
        return s_twin (self, operation, reply, now_us, effects);
    }
    if (operation->repeats.wanted && reply->state.size == 0) { /* the first try asked for none */
        operation->doubtful = true;
        s_mint (self, operation, home, now_us, effects);
        return false;
    }
    return s_spread (self, operation, home, message, now_us, effects);
}

bool put_reply (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
                effects_t *effects)
{
    if (message->type == MESSAGE_read_reply) {
        if (!operation->lookup.pending || operation->minted)
            return false;
        lookup_take (self, operation, message);
        return s_ask_home (self, operation, now_us, effects);
    }
    if (message->type == MESSAGE_mint_reply && message->mint_reply.over)
        return s_over (self, operation, message, now_us, effects);
    if (message->type == MESSAGE_mint_reply)
        return s_minted (self, operation, message, now_us, effects);
    if (!operation->minted || !fanout_take (self, operation, message, now_us, effects))
        return false;
    fanout_state (self, operation, now_us, effects);
    return s_advance (self, operation, now_us, effects);
}

/*  Repeats mints that have timed out: at the same home, at another, or at all asked homes if no
 *  other is left. */
static void s_mint_again (coordinator_t *self, operation_t *operation, uint64_t now_us,
                          effects_t *effects)
{
    quorum_t *quorum = &operation->quorum;
    bool next = false;
    size_t count = quorum->count;
    for (size_t i = 0; i < count; i++) {
        attempt_state_t *home = &quorum->items[i];
        if (home->behind)
            attempts_overdue (self, operation, home, now_us, effects);
        bool down = home->minting && home->result == RESULT_DOWN && home->due_us != UINT64_MAX;
        if (down)
            home->due_us = UINT64_MAX;
        else if (!home->minting || !attempts_overdue (self, operation, home, now_us, effects))
            continue;
        operation->doubtful = true;
        if (down || home->tries >= MINTS_MOST ||
            peer_health_suspects (&self->peer_health, home->node) ||
            fence_is_elsewhere (self, operation, home))
            next = true;
        else
            s_mint (self, operation, home, now_us, effects);
    }
    if ((!next && s_minting (operation)) || s_next_home (self, operation, now_us, effects))
        return;
    for (size_t i = 0; i < count; i++) {
        attempt_state_t *home = &quorum->items[i];
        if (home->minting && home->result == RESULT_PENDING && home->due_us == UINT64_MAX)
            s_mint (self, operation, home, now_us, effects);
    }
}

bool put_tick (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    bool over = now_us >= operation->deadline_us;
    if (operation->lookup.pending && !operation->minted && !over) {
        attempts_note_overdue (self, operation, now_us, effects);
        return s_ask_home (self, operation, now_us, effects);
    }
    if (!operation->minted && !over) {
        if (s_unminted (operation))
            add_follow_home (self, operation);
        s_mint_again (self, operation, now_us, effects);
        return add_is_lost (self, operation, effects);
    }
    attempts_note_overdue (self, operation, now_us, effects);
    if (!over || attempts_linger (self, operation, now_us)) {
        fanout_state (self, operation, now_us, effects);
        return s_advance (self, operation, now_us, effects);
    }
    fanout_end (self, operation, now_us, effects);
    size_t acks = s_acks (self, operation);
    if (!operation->answered && acks >= operation->need) /* it has waited for an opening slot */
        s_answer (self, operation, acks, now_us, effects);
    if (!operation->answered)
        throttle_note (&self->throttle, FOREGROUND_WRITE, now_us - operation->began_us);
    if (!operation->answered && s_unminted (operation) && operation->lookup.pending)
        s_answer_unread (self, operation, effects);
    else if (!operation->answered && s_unminted (operation))
        reply_failure (self, operation, effects, STATUS_UNAVAILABLE,
                       "no owner of this key accepted the write in time, because the ring is "
                       "changing; nothing was written; try again");
    else if (!operation->answered)
        reply_failure (self, operation, effects, STATUS_UNKNOWN,
                       "only %zu of w=%u nodes confirmed within %llu ms; it may become visible; "
                       "send it again with the same %s",
                       acks, operation->need,
                       (unsigned long long) ((now_us - operation->began_us) / 1000),
                       s_retry_fields (operation));
    return true;
}
