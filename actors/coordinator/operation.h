/*  operation.h - one request in progress: its arguments, its attempts, and their answers. */
#ifndef CARTWHEEL_OPERATION_H
#define CARTWHEEL_OPERATION_H

#include "core/context.h"
#include "messages/request.h"
#include "core/effects.h"
#include "quorum.h"

#define OPERATION_SPARES_MOST 256u
#define OPERATION_ROOM_BYTES 128u

/*  A member that may hold a hint for a slot of the key, for `inspect`. */
typedef struct {
    uint64_t node;
    uint8_t slot;
    bool pending;
    bytes_t state; /* of the hint; empty: none, or it did not say */
} holder_t;

/*  The read before a write (lookup.h). */
typedef struct {
    bool pending;      /* the write waits for it */
    uint8_t need;      /* the largest r since the write began, because answers stay */
    uint16_t answers;  /* a bit for each slot */
    uint64_t again_us; /* when the other owners are asked again */
    uint64_t done_ms;  /* the wall clock at its end; 0: it has not ended */
    bytes_t found;     /* the merged answers */
} lookup_t;

/*  The tries of a put (repeats.h). */
typedef struct {
    uint64_t begun_ms; /* by the cluster's time */
    uint64_t nonce;    /* of the process that got the last mint */
    bool again;        /* it may have two versions, ... */
    bool wanted;       /* ... and all members know witnesses */
    bool added;        /* the state has witnesses that its home has not minted */
} repeats_t;

typedef struct {
    uint64_t id;       /* `request` in the messages about it */
    op_t op;           /* as which it runs: each write as a put, a delete or an add */
    op_t asked;        /* the request's, which decides the reply */
    bytes_t client;    /* the reply's address; empty: an internal operation */
    bytes_t reply_id;  /* RAW: the request's id, or empty */
    uint64_t kept;     /* bytes of the request, and of the states that are kept */
    uint64_t expected; /* the estimate of that, before any state arrives */
    uint64_t bytes;    /* its charge: the larger of the two (memory_budget.h) */
    bool giant;        /* it holds far more than others */
    bool starved;      /* there was no room for a state that came */
    bool answered;     /* the client has its reply; late answers may still be wanted */
    bool early;  /* it has not begun: it waits for the start, or for a capability (waiting.h) */
    bool strict; /* only owners count */
    bool each;   /* it needs a quorum in each region */
    bool explain;
    uint32_t given; /* the request's r or w; 0: that of the quorum rule */
    uint8_t need;   /* r or w; with `each`, their sum */
    uint8_t extra;  /* a sloppy write waits for so many more, while they are likely */
    uint64_t began_us;
    uint64_t deadline_us; /* the client's */
    uint64_t due_us;      /* its next tick; at most the deadline */
    uint64_t until_ms;    /* a write must not begin later; 0: no such time */
    bytes_t request;      /* its frame, if it may need that after a wait (waiting.h) */
    int64_t lead_ms;      /* of the cluster's time over this node's clock, when it was dated */
    bytes_t key;
    bytes_t field;      /* empty: the key's own value */
    uint64_t key_bytes; /* the largest state or value that it has seen (top_keys.h) */
    uint64_t hash;      /* of the key */
    uint32_t partition;
    uint64_t versions[LIMIT_N]; /* of the partition's slots, from the ring in use (fence.h) */
    uint32_t stages;            /* likewise, ring_stages */
    uint32_t edition;           /* how often that has changed since it began */
    size_t room_used;

    /* get */
    uint64_t hedge_us;    /* when to hedge; UINT64_MAX: done, or no owner is left */
    uint64_t large_bytes; /* of the first large state that came; 0: none */
    bool has_floor;
    bool whole;  /* the reply is the state, and not its values */
    bool fields; /* it is about all fields */
    bool times;
    bool newest;
    context_t floor;
    uint64_t hidden; /* also for writes: the latest end of a value hidden from the client */

    /* inspect */
    holder_t *holders;
    size_t holders_count;

    /* put, delete */
    bytes_t value;
    uint64_t ends;       /* of the value: ms since 1970; 0: never */
    uint32_t needs;      /* capabilities, on all members */
    bool several;        /* `value` is an encoded `changes` (edits.h) */
    bytes_t shares;      /* of the client's context (seen_times_t), ... */
    bool over;           /* ... as this ... */
    uint64_t seen_hlc;   /* ... this ... */
    lifetime_t lifetime; /* ... this ... */
    uint64_t seen_ends;  /* ... and this */
    lookup_t lookup;
    repeats_t repeats;
    bytes_t put_id;
    bool own_id;       /* put_id was drawn here, so no other coordinator has this write */
    context_t context; /* of the request, then of the reply */
    bool seen_fields;  /* the client has seen that the key has fields */
    uint64_t hlc;      /* the newest time seen; under last-write-wins, the write's own */
    bool minted;       /* some replica has made the version */
    bool doubtful;     /* a replica may have made it: a mint has timed out */
    bytes_t state;     /* for the other slots to merge */

    /* add */
    int64_t amount;
    bytes_t ticket;      /* of the add; empty: it is to get one */
    uint64_t home;       /* gave the ticket, and alone may count the add; 0: not known yet */
    bool is_void;        /* the client's ticket was void: it gets a new one, nothing is counted */
    bool own_ticket;     /* it was fetched here, and the client does not know it */
    bytes_t next_ticket; /* for the client */
    int64_t count;
    count_list_t counts; /* of several changes */

    /* keys */
    bytes_t after;
    bytes_t prefix;
    uint64_t start; /* the least hash */
    uint32_t limit;

    /* The answer of each attempt, by its place in the quorum: encoded objects for get and inspect,
     * pages for keys, which asks only owners. */
    bytes_t states[LIMIT_ATTEMPTS_COUNT];
    scan_reply_t pages[LIMIT_N];
    quorum_t quorum;
    uint8_t room[OPERATION_ROOM_BYTES]; /* for short parts of the request (operation_keep) */
} operation_t;

/*  Finished operations, kept for reuse. malloc is slower for blocks of this size, and most of an
 *  operation is still zero. */
typedef struct {
    operation_t *items[OPERATION_SPARES_MOST];
    size_t count;
} operation_spares_t;

operation_t *operation_new (operation_spares_t *spares, op_t op);
void operation_destroy (operation_spares_t *spares, operation_t **self_p);
void operation_spares_clear (operation_spares_t *spares);

/*  Loads the parts that a get or a put uses into the processor's cache. */
void operation_prefetch (const operation_t *self);

/*  A copy that lasts as long as the operation. */
bytes_t operation_keep (operation_t *self, bytes_t run);

/*  The unanswered attempt that a reply from `node` about `slot` belongs to; notes its duration.
 *  NULL if the reply is late, a duplicate, or matches no attempt. */
attempt_state_t *operation_attempt (operation_t *self, uint64_t node, uint8_t slot,
                                    uint64_t now_us);

/*  Whether it reads slots. Only READY slots answer reads. */
bool operation_reads (const operation_t *self);
/*  Whether it is a put, a delete or an add. */
bool operation_writes (const operation_t *self);

/*  Gives it a new id at the same place, so that answers to earlier requests do not match. */
void operation_renumber (operation_t *self, uint64_t generation);

/*  Requests a tick at `at_us` or earlier. */
void operation_wake (operation_t *self, uint64_t at_us);

#endif
