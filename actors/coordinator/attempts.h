/*  attempts.h - one replica's part in a request, as a state machine.
 *
 *  An attempt is a slot of the request's quorum (quorum.h), and the node that is asked for it. It
 *  may take several tries, which rpc.h sends and times. Other modules read an attempt's fields, but
 *  only this one changes them. Each of its functions is named after an event, and follows the table
 *  of transitions in attempts.c.
 *
 *  An event that this node causes asserts that the table allows it. An answer comes from a socket,
 *  so attempts_on_answer refuses one that does not fit.
 */
#ifndef CARTWHEEL_ATTEMPTS_H
#define CARTWHEEL_ATTEMPTS_H

#include "core/ring.h"

typedef enum : uint8_t {
    /* In these phases, `result` is PENDING. */
    ATTEMPT_UNASKED = 1,   /* The node has not been asked. */
    ATTEMPT_AWAITS_REPLY,  /* A try runs, and times out at `due_us`. */
    ATTEMPT_AWAITS_RING,   /* The node's ring differs, so it is asked anew at `due_us` (fence.h). */
    ATTEMPT_AWAITS_SOURCE, /* It has sent a digest, and another node sends the state (digests.h). */
    ATTEMPT_AWAITS_RETRY,  /* The last try has ended without a result, so the next one may begin. */
    /* In these, `result` is DOWN. A node that was asked may still answer. */
    ATTEMPT_DOWN_UNASKED, /* The node was given up before it was asked. */
    ATTEMPT_DOWN_IN_TRY,  /* It was given up during a try, and nobody has ended that try. */
    ATTEMPT_DOWN,         /* It was given up, and its last try has ended. */
    /* In these, `result` is STORED, HINTED, FOUND, ABSENT or REFUSED. */
    ATTEMPT_ENDED,         /* The node was asked. */
    ATTEMPT_ENDED_UNASKED, /* The result follows from the ring, or from an earlier vote. */
} attempt_phase_t;

/*  Times are those of the coordinator's steady clock. The flags are independent of the phase. */
typedef struct {
    uint64_t node;
    uint64_t machine; /* The node's ring_machine. For a remote slot it may be 0. */
    uint64_t unit;    /* The node's ring_unit. */
    uint64_t far_us;  /* The ring_distance_us of a distant owner, and 0 for any other node. */
    uint8_t slot;
    attempt_phase_t phase;
    bool hint;           /* The node is a fallback, so its hint for the slot is meant. */
    bool minting;        /* The node was asked to mint, and has not answered that. */
    bool unready;        /* The owner takes writes, but answers no reads (slot_phase_t). */
    bool includes_hints; /* The node's answer includes hints that its own record lacks. */
    bool ring_differs;   /* The node has refused the last try because the rings differ. */
    bool partial;        /* The node got a patch, or may answer with a digest. */
    bool source;         /* The digests of other nodes wait for this node's state (digests.h). */
    bool late;           /* The node has timed out or is suspected, so a fallback may be asked. */
    bool queued;         /* The last message is large, or is queued behind a large one. */
    bool flushing;       /* The node has got the state outside a try, and will acknowledge it. */
    bool withheld;       /* The last try sent nothing, and ends when a ping shows a loss. */
    bool bypassed;       /* The owner was asked through another node too (bypass.h). */
    uint8_t sent_type;   /* The message_type_t of the last message to the node. */
    result_t result;
    status_t status;          /* The status of the node's last answer, which explains a refusal. */
    unsigned tries;           /* The tries since the node last sent a digest or a differing ring. */
    unsigned ring_mismatches; /* How many answers in a row have shown a differing ring. */
    unsigned mints;           /* How often the node was asked to mint. */
    uint32_t edition;         /* The operation's `edition` when the node was last asked. */
    uint64_t asked_us;        /* When the first try began. */
    uint64_t sent_us;         /* When the last try, or the wait for a flush, began. */
    uint64_t due_us;          /* When the present wait ends; valid if attempts_has_timer. */
    uint64_t took_us;         /* The time from the first try to the last answer. */
    uint64_t digest;          /* The hash of the node's state, or 0 if that is not known. */
    uint64_t carried_us;      /* Since when the last message may be queued (pings.h), or 0. */
    uint64_t relay;           /* The node that passes the last message on, or 0 for none. */
    uint64_t bypass_us;       /* Until when the answer to a bypass is awaited, or 0 if it is not. */
} attempt_state_t;

/* ---- questions ---- */

static inline bool attempts_was_asked (const attempt_state_t *self)
{
    return self->phase != ATTEMPT_UNASKED && self->phase != ATTEMPT_DOWN_UNASKED &&
           self->phase != ATTEMPT_ENDED_UNASKED;
}

/*  Returns true if the node was asked, and its answer is still expected. */
static inline bool attempts_is_outstanding (const attempt_state_t *self)
{
    return self->result == RESULT_PENDING && self->phase != ATTEMPT_UNASKED;
}

/*  Returns true if nothing happens to a pending attempt until a try begins. */
static inline bool attempts_awaits_try (const attempt_state_t *self)
{
    return self->phase == ATTEMPT_UNASKED || self->phase == ATTEMPT_AWAITS_RETRY;
}

static inline bool attempts_has_timer (const attempt_state_t *self)
{
    return self->phase == ATTEMPT_AWAITS_REPLY || self->phase == ATTEMPT_AWAITS_RING;
}

static inline bool attempts_has_ended (const attempt_state_t *self)
{
    return self->phase == ATTEMPT_ENDED || self->phase == ATTEMPT_ENDED_UNASKED;
}

/* ---- the ring ---- */

/*  Makes an attempt that has not been asked. */
void attempts_init (attempt_state_t *self, uint8_t slot, uint64_t node, bool hint);
/*  Makes such an attempt at the owner of `row`, and admits it. */
void attempts_init_owner (attempt_state_t *self, const ring_t *ring, const slot_t *row);
/*  Takes the `machine` and the `unit` by which the node counts from this ring. */
void attempts_on_ring (attempt_state_t *self, const ring_t *ring);
/*  An unasked node is to serve the slot of `row`. It is down if the ring cannot reach it. */
void attempts_on_admitted (attempt_state_t *self, const ring_t *ring, const slot_t *row);
/*  The ring shows that an unasked node cannot serve the slot, so it counts as having refused. */
void attempts_on_unfit (attempt_state_t *self);
/*  The node is to be asked anew, as if it had never been asked. Its mints stay counted. */
void attempts_on_reset (attempt_state_t *self);
/*  This node's ring has changed since the last try, so the count of mismatches starts again. */
void attempts_on_newer_ring (attempt_state_t *self);
/*  An unasked attempt passes to the slot's new owner. */
void attempts_on_new_owner (attempt_state_t *self, uint64_t owner);
/*  A pending node is unreachable, or not worth a further wait. */
void attempts_on_down (attempt_state_t *self);
/*  A node that is down has shown that it runs, so the attempt is pending again. */
void attempts_on_up (attempt_state_t *self);

/* ---- tries ---- */

/*  A try begins under this edition of the operation, and times out at `due_us`. */
void attempts_on_try (attempt_state_t *self, uint32_t edition, bool suspected, uint64_t now_us,
                      uint64_t due_us);
/*  The message of the present try has left, through `relay` unless that is 0. */
void attempts_on_sent (attempt_state_t *self, message_type_t type, uint64_t relay);
/*  These tell what the next message asks for: a mint; or only a digest, or the merge of a patch. */
void attempts_on_mint (attempt_state_t *self);
void attempts_on_partial (attempt_state_t *self, bool partial);
/*  Works like attempts_on_partial, for a read. An owner that must send its state is a source. */
void attempts_on_read (attempt_state_t *self, bool partial);
/*  Tells whether the last message waits behind a large one on its link. */
void attempts_on_queued (attempt_state_t *self, bool queued);
/*  The next try sends nothing. If `awaits_proof`, it ends as soon as a ping shows a loss. */
void attempts_on_withheld (attempt_state_t *self, bool awaits_proof);
/*  The last message may still be queued at the node. */
void attempts_on_carried (attempt_state_t *self, uint64_t now_us);
/*  The last message is no longer on its way, so the next one is no repeat. */
void attempts_on_gone (attempt_state_t *self);
/*  The running try gets another time-out. */
void attempts_on_deadline (attempt_state_t *self, uint64_t due_us);
/*  The running try has timed out. One that a ping has `released` does not count as a try. */
void attempts_on_time_out (attempt_state_t *self, bool released);
/*  The present try, if there is one, can bring no result, although the node is not late. */
void attempts_on_try_ended (attempt_state_t *self);

/* ---- messages outside a try ---- */

/*  The node was sent a newer state, and will acknowledge that. */
void attempts_on_newer_state (attempt_state_t *self, uint64_t now_us);
/*  The home was sent the commit of a short path, and has until `due_us` (paxos/short_path.h). */
void attempts_on_commit (attempt_state_t *self, uint64_t now_us, uint64_t due_us);
/*  A bypass begins, is sent, and is awaited until `until_us`; 0 ends that wait (bypass.h). */
void attempts_on_bypass (attempt_state_t *self);
void attempts_on_bypass_sent (attempt_state_t *self, uint32_t edition, uint64_t now_us);
void attempts_on_bypass_wait (attempt_state_t *self, uint64_t until_us);

/* ---- answers ---- */

typedef enum {
    ANSWER_TAKEN,  /* The caller examines the answer, and reports one of the events below. */
    ANSWER_STALE,  /* It is late or a duplicate, or the node was never asked. */
    ANSWER_MISFIT, /* No transition takes it, although the attempt has no result yet. */
} answer_fit_t;

/*  The node has answered a read or a vote, or else a mint or a write. Only a taken answer changes
 *  the attempt. */
[[nodiscard]] answer_fit_t attempts_on_answer (attempt_state_t *self, bool to_write,
                                               uint64_t now_us);
/*  The answer has this status. */
void attempts_on_status (attempt_state_t *self, status_t status);
/*  Likewise for the answer to a read or a vote, which replaces an earlier digest. */
void attempts_on_read_status (attempt_state_t *self, status_t status, bool includes_hints);
/*  The answer is that to the mint. */
void attempts_on_mint_answer (attempt_state_t *self);
/*  The answer is FOUND, ABSENT or REFUSED. */
void attempts_on_result (attempt_state_t *self, result_t result);
/*  The answer acknowledges the write, which is STORED at an owner and HINTED at a fallback. */
void attempts_on_stored (attempt_state_t *self);
/*  The home has minted, and has until `due_us` to acknowledge its flush. */
void attempts_on_flush_wait (attempt_state_t *self, uint64_t now_us, uint64_t due_us);
/*  The node's ring differs, so it is asked anew at `due_us`. If it is `late`, another node may
 *  stand in meanwhile. */
void attempts_on_ring_mismatch (attempt_state_t *self, bool late, uint64_t due_us);
/*  The answer is a digest. The attempt stays pending, and does not time out. */
void attempts_on_digest (attempt_state_t *self, uint64_t digest);

/* ---- what the coordinator concludes ---- */

/*  The node's state has this hash. */
void attempts_on_hashed (attempt_state_t *self, uint64_t digest);
/*  The state with the node's digest has arrived from elsewhere, so the attempt is FOUND. */
void attempts_on_resolved (attempt_state_t *self);
/*  Digests no longer wait for this node's state. */
void attempts_on_source_given_up (attempt_state_t *self);
/*  An earlier vote shows the result of an unasked owner, which had answered after `took_us`. */
void attempts_on_presumed (attempt_state_t *self, result_t result, uint64_t took_us);
/*  The coordinator cannot use this node's answer, so the node counts as having refused. */
void attempts_on_useless (attempt_state_t *self);
/*  The mints so far have only asked for a ticket, and can have made no version (add.h). */
void attempts_on_ticket (attempt_state_t *self);

#endif
