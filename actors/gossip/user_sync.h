/*  user_sync.h - keeps the table of users (core/user_table.h), and compares it with other members.
 *
 *  Each second a node sends one member its digest. If the tables differ, both send all their rows.
 *  A new row takes effect at once, and goes to the disk with the next `persist_rows`. Stored rows
 *  are never deleted, so a start with the wrong secret loses no user.
 *
 *  A node that starts may have missed a removal. So it serves no token until it is *confirmed*: it
 *  has the rows of a confirmed member, or of all members. Else it waits for USER_SYNC_ALONE_US,
 *  or for 2 s after the first answer.
 *
 *  Without a secret, this module sends nothing.
 */
#ifndef CARTWHEEL_USER_SYNC_H
#define CARTWHEEL_USER_SYNC_H

#include "core/effects.h"
#include "core/user_table.h"

#define USER_SYNC_ALONE_US 10000000u

typedef struct gossip gossip_t;

typedef struct {
    keyring_t keyring;
    user_table_t table;
    user_row_list_t unsaved; /* the first of them may be in flight */
    bool confirmed;
    bool late;           /* the actors need an `access` */
    uint64_t confirm_us; /* when it stops waiting for answers; 0: it is in no cluster yet */
    uint64_t ask_us;     /* when it next sends its digest, ... */
    uint64_t pause_us;   /* ... and the pause after that */
    /* Members that have answered, while it is not confirmed. From then on, members that have all
     * rows on disk that this node had at the last user_sync_spread. */
    node_id_list_t agreed;
} user_sync_t;

void user_sync_clear (gossip_t *self);
/*  Takes the keys of the main thread; the stored rows; the rows of a flight that is on disk. */
void user_sync_configure (gossip_t *self, const keyring_t *keyring);
void user_sync_loaded (gossip_t *self, const user_row_list_t *stored);
void user_sync_persisted (gossip_t *self, const user_row_list_t *saved);
/*  Takes a `user_rows` of a member. */
void user_sync_take (gossip_t *self, const message_t *message, effects_t *effects);

/*  Signs a row of this node, and takes a copy. A stage takes effect when it is on disk. */
void user_sync_write (gossip_t *self, user_row_t row);
/*  Sends the table to all reachable members, and notes from now on who has it on disk. */
void user_sync_spread (gossip_t *self, effects_t *effects);
bool user_sync_agrees (const gossip_t *self, uint64_t node);

/*  Does what is due. With `urgent`, each member that does not agree is asked. */
void user_sync_tick (gossip_t *self, bool urgent, effects_t *effects);
uint64_t user_sync_wake (const gossip_t *self);

#endif
