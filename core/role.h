/*  role.h - a role is an actor's logic: a pure function from an event to effects.
 *
 *  The shell in actors/runtime/ and the simulator run the same role_t tables, so the simulator
 *  tests the code that a real node runs.
 */
#ifndef CARTWHEEL_ROLE_H
#define CARTWHEEL_ROLE_H

#include <assert.h>

#include "effects.h"
#include "event.h"
#include "rng.h"
#include "settings.h"

/*  The arguments of `create`. A role copies the values that it keeps. The node owns the store. */
typedef struct {
    /* The node may use this much memory (memory_share.h). 0 sets no limit. */
    uint64_t memory_bytes;
    const settings_t *settings;
    store_t *store;      /* NULL for all but the replica */
    rng_t rng;           /* the role's own */
    rng_t secret;        /* further random bytes, for a key that no number of `rng` gives away */
    uint64_t nonce;      /* of this process, random; the same for all roles of a node */
    const char *version; /* of the program, for `ping` */
    bytes_t public_key;  /* of this node, with CURVE; else empty */
    /* For gossip: the rows of a folder that was moved aside, or NULL. */
    const load_rows_reply_t *former;
    bool data_aside; /* the files of that folder are still there */
    /* The machine stopped under the folder's last process, and not every write was synced. */
    bool unclean;
    bool copy;           /* The folder was restored from a backup, and has not merged since. */
    bool volatile_store; /* the store ends with the process, so it needs no summary */
    /* Whether the thread of a role runs or waits for a CPU, as opposed to blocking. NULL: unknown.
     * It costs system calls, so only a role that has noticed a stall asks. */
    bool (*is_runnable) (role_id_t role);
    /* For how long the calling thread has waited for a CPU, in total. NULL: unknown. It costs
     * system calls too. */
    uint64_t (*cpu_wait_us) (void);
} setup_t;

/*  Each actor keeps the time and the effects of the present step in its struct, as `now_us` and
 *  `effects`. Its `step` sets both, and sets `effects` to NULL before it returns. All other code
 *  reaches the list through this macro, which does not compile for a `const` actor. So a function
 *  that takes a `const` actor sends and logs nothing. */
#define EFFECTS(actor) role_effects (&(actor)->effects)

static inline effects_t *role_effects (effects_t **effects_p)
{
    assert (*effects_p != NULL);
    return *effects_p;
}

typedef struct {
    role_id_t id;
    void *(*create) (const setup_t *setup);
    void (*step) (void *core, const event_t *event, effects_t *effects);
    /* After EVENT_STOP: whether the role still has replies to send. NULL: it never has. */
    bool (*busy) (const void *core);
    /* Before the step of a message: takes it if that step would wait for the disk. NULL: never. */
    void (*park) (void *core, message_t **message_p, uint64_t now_us);
    /* The next parked message that can be stepped now, which the caller owns. The caller asks until
     * it gets NULL, whenever reads have ended (store_read_signal). It then steps EVENT_DRAINED, as
     * it does after `park`, even without a message. */
    message_t *(*unpark) (void *core, uint64_t now_us);
    void (*destroy) (void **core_p);
} role_t;

extern const role_t coordinator_role;
extern const role_t replica_role;
extern const role_t gossip_role;
extern const role_t handoff_role;
extern const role_t antientropy_role;

#endif
