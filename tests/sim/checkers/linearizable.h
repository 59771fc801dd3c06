/*  linearizable.h - checks decided requests by their replies alone; revisions give their order.
 *
 *      linearizable   No reply is older than one that came before its request. Each write takes
 *                     effect on the revision of its tag, and no other write does.
 *      once           A write takes effect at most once, and never if it was answered `changed`.
 *      late-write     Once each try of a write is answered, a decided get settles it. If the get
 *                     does not see it, only a new try lets it take effect.
 *      condition      A condition fails if an acknowledged plain write has changed the key, and
 *                     holds if no other write was under way.
 *      decided-value  A read shows each acknowledged value that no write has seen and removed, and
 *                     none that an acknowledged write has removed. It may expire early only by the
 *                     errors that wrong_clock.h allows in the nodes' times while it lives.
 *      decided-reply  A read of a majority has the conditional values that a decided get has shown,
 *                     and none whose removal a decided get or a `changed` has reported.
 */
#ifndef CARTWHEEL_SIM_LINEARIZABLE_H
#define CARTWHEEL_SIM_LINEARIZABLE_H

#include "simulator/names.h"

#define LOCK_KEYS_COUNT NAMES_LOCKS_COUNT
#define LOCK_WRITES_COUNT 50u /* per key; each write has a bit in sets and in the key's counter */

/*  The reply to a read, or to a conditional write. */
typedef struct {
    uint64_t sent_us; /* when the request was sent; 0: there is no reply */
    uint64_t floor;   /* the highest revision that had been reported by then */
    uint64_t revision;
    uint64_t shown; /* the set of writes whose values are there */
    uint8_t tag[LIMIT_TAG_BYTES];
} lock_view_t;

typedef enum {
    LOCK_REPLACE, /* These four are conditional. */
    LOCK_PUT,
    LOCK_DELETE,
    LOCK_RENEW,
    LOCK_PLAIN_PUT,
    LOCK_PLAIN_INCREMENT,
    LOCK_PLAIN_DELETE,
} lock_kind_t;

typedef struct {
    lock_kind_t kind;
    lock_view_t basis;
    uint64_t removes;    /* a part of basis.shown */
    uint64_t sent_us;    /* when the first try was sent */
    uint64_t floor;      /* the highest revision that had been reported by the first try */
    uint64_t expires_us; /* The value lives at least until this time; 0: for ever. */
    int64_t behind_ms;   /* the largest excused errors of a node's time before `expires_us` */
    int64_t ahead_ms;
    uint64_t acked_us;
    uint64_t refused_us; /* when the last try was answered `changed` */
    uint64_t revision;   /* the revision in the write's `ok` */
    uint64_t ended_us;   /* when its last open try was answered */
    uint64_t shown_us;   /* when a decided get first showed its value */
    uint64_t gone_us;    /* when a decided reply first reported that value as removed */
    unsigned tries, answers;
    bool missed;    /* A decided get that was sent after `ended_us` has not seen it. */
    bool merges;    /* It has `merge`, so plain writes since its read do not count. */
    bool effective; /* It was acknowledged, or a read has shown it. */
} lock_write_t;

typedef struct {
    lock_write_t writes[LOCK_WRITES_COUNT];
    unsigned count;
    uint64_t reported; /* the highest revision in any reply */
    uint64_t purged;   /* A purge may have removed the revisions below this one. */
    bool forfeit;      /* A majority of its owners may have lost their disks. */
    bool lost_decider; /* It is forfeit, because a region that may have decided alone is lost. */
    bool unflushed;    /* A power cut may have taken plain writes and commits. */
} lock_key_t;

typedef struct lock_history {
    lock_key_t keys[LOCK_KEYS_COUNT];
    unsigned used; /* the number of keys that have been opened */
    unsigned lost; /* nodes that have lost data since all slots were ready, as bits */
} lock_history_t;

/*  Adds this checker to the run, with an empty history. */
void linearizable_begin (sim_t *sim);
/*  Returns that history, or NULL if the run does not have this checker. */
lock_history_t *linearizable_history (const sim_t *sim);

/*  Takes the next unused key, if there is one. */
void linearizable_open_key (sim_t *sim);

/*  Checks the reply to a read. A read that is not `decided` is strict, and has no revision. */
void linearizable_read (sim_t *sim, unsigned key, const lock_view_t *view, bool decided);
/*  Call when a try of a write is sent, and when it gets any answer. */
void linearizable_tried (sim_t *sim, unsigned key, unsigned number);
void linearizable_answered (sim_t *sim, unsigned key, unsigned number);
/*  Call when a try of a write is answered `ok`. */
void linearizable_acked (sim_t *sim, unsigned key, unsigned number, uint64_t revision);
/*  Call when the last try of a write is answered `changed`. */
void linearizable_refused (sim_t *sim, unsigned key, unsigned number);

/*  Call before these nodes (bits) of one region lose their data together. It does nothing in a
 *  run without this checker. */
void linearizable_lose_voters (sim_t *sim, unsigned nodes);

#endif
