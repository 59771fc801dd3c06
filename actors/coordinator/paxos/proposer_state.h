/*  proposer_state.h - the phases and the state of a decided get or a conditional write.
 *
 *  Only the files of this folder include it. The rest of the coordinator sees PHASE_PROPOSE until
 *  the commit, and then the phases of a plain write.
 */
#ifndef CARTWHEEL_PROPOSER_STATE_H
#define CARTWHEEL_PROPOSER_STATE_H

#include "actors/coordinator/operation.h"
#include "core/key/paxos.h"

/*  proposer.h shows their order. */
typedef enum {
    PROPOSER_NEW,           /* The operation has not begun. */
    PROPOSER_QUEUED,        /* An earlier write of the key runs here (key_queue.h). */
    PROPOSER_BACKOFF,       /* Another coordinator gets time to finish its ballot. */
    PROPOSER_READ,          /* The owners show their states. */
    PROPOSER_PREPARE,       /* They promise the ballot. */
    PROPOSER_DRY_MINT,      /* The replica here applies the write to the base. */
    PROPOSER_SHORT_PREPARE, /* One peer promises the ballot (short_path.h). */
    PROPOSER_SHORT_ACCEPT,  /* The replica here promises, applies the write, and accepts it. */
    PROPOSER_ACCEPT,        /* The owners accept the proposal. */
    PROPOSER_SHORT_DECIDE,  /* The peers accept it, and store it as data. */
    PROPOSER_WRITE_BACK,    /* The owners store the revision that a get or a refusal rests on. */
    PROPOSER_COMMIT,        /* The write is chosen, and put.h replicates it. */
} proposer_phase_t;

struct proposer_state {
    proposer_phase_t phase; /* Only phases_enter changes the phase. */
    paxos_write_t write;
    bytes_t context;   /* the client's sealed context, if `write.merges` is set */
    operation_t *next; /* The next operation in the same bucket of key_queue.h. */
    bool stale;        /* The key has changed while the write was queued. */
    bool proposed;     /* This operation has proposed its write under some ballot. */
    bool minted;       /* This operation has proposed its write under the current ballot. */
    bool confirms;     /* The last proposal has travelled as data (paxos_confirm). */
    bool declined;     /* A peer has declined the first step of the short path. */
    bool at_peers;     /* Both peers have stored the commit in the short path's last step. */
    unsigned defeats;  /* how often a higher ballot has won; each doubles the backoff */
    /* A get waits until this promise of its first look is closed, or `floor` is met. */
    ballot_t awaited;
    /* A committed revision from this one on ends a get's wait. It is 0 before the first look. */
    uint64_t floor;
    uint64_t first_look_ms; /* the cluster's time before the first look */
    ballot_t ballot;
    bool unrivalled;     /* The key's last ballot has made a revision, so no write was refused. */
    ballot_t previous;   /* The ballot that the promise of `ballot` has found accepted. */
    ballot_t rival;      /* The request waits for the commit of this ballot. */
    uint64_t rival_us;   /* when the wait for `rival` began, or its proposal showed */
    bool rival_proposes; /* The proposal of `rival` has shown. */
    uint64_t vote_began_us;
    unsigned spared;    /* a bit for each slot that the vote does not ask before `hedge_us` */
    uint64_t hedge_us;  /* when the `spared` slots are asked */
    uint64_t resume_us; /* the end of a phase that is no ordinary vote */
    bytes_t sent;       /* the state that the current vote sends to the owners */
    bytes_t patch;      /* A patch from which owners can make `sent`, or empty. */
    bytes_t found;      /* The state on which patches are based (votes_note_found), or empty. */
    bytes_t value;      /* The state that was last proposed. */
    revision_tag_t tag; /* The tag of the revision that the write has made. */
};

#endif
