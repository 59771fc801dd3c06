/*  secret_change.h - the rules by which a running cluster takes a new secret (security.md).
 *
 *  A port has one key, but a node can connect with two. `cartwheel secret finish` leads the members
 *  through three passes, so they need no protocol among themselves: `check`, `switch` and `close`.
 *  No member switches its ports before all have the new keys, and none drops the former keys before
 *  all have switched. Each keeps its stage on disk, so the command may be run again.
 *
 *  A switch ends the former credentials for good. The row of the stage has their *name*: `open`,
 *  `folders`, or the nodes' public key of the old secret.
 *
 *  The runtime, the command and the simulator all follow these functions.
 */
#ifndef CARTWHEEL_SECRET_CHANGE_H
#define CARTWHEEL_SECRET_CHANGE_H

#include "user_table.h"

/* The time to reconnect to a member that has switched. */
constexpr uint64_t SECRET_CHANGE_RECONNECT_MS = 1'000;

/* ---- a node ---- */

/*  The first returns true if a node's usual ports have the new key at this stage. The second
 *  returns true if the node still connects with the former key too. */
bool secret_change_binds_new (key_stage_t stage);
bool secret_change_tries_former (key_stage_t stage);
/*  Raises the keyring's stage to the one in the stored rows. A node calls this when it starts. */
void secret_change_resume (keyring_t *keyring, const user_row_list_t *stored);
/*  Returns the unsigned row that records this stage. It borrows from the keyring. */
user_row_t secret_change_row (const keyring_t *keyring, key_stage_t stage);
/*  Returns true if the rows say that a switch has ended the credentials of this name. */
bool secret_change_has_ended (const user_row_list_t *stored, bytes_t name);

/* ---- the command ---- */

typedef struct {
    size_t member;      /* its index in the first `status` */
    const char *action; /* of the op `secret`; NULL: none is sent */
    bool spare;         /* the spare port may be used */
    bool awaits;        /* The member must then report that it reaches all others. */
    uint32_t wait_ms;   /* how long the command waits for that report */
} key_step_t;

/*  Fills in the step with this number, from 0, or returns false after the last one. A failed step
 *  ends the command. `force` skips the check for clients that do not use the new keys yet. */
bool secret_change_step (size_t number, size_t members, bool force, key_step_t *step);
/*  Returns a member that the reporting node does not reach, or NULL. */
const member_status_t *secret_change_find_absent (const status_reply_t *status);
/*  Returns true if the reporting node reaches all members. A node that is starting lists none, and
 *  so has not shown that. */
bool secret_change_reaches_all (const status_reply_t *status);

#endif
