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

constexpr uint64_t USER_SYNC_ALONE_US = 10'000'000;

typedef struct gossip gossip_t;

typedef struct {
    keyring_t keyring;
    user_table_t table;
    user_row_list_t unsaved; /* rows not yet on disk; the first ones may be being written */
    /* The stored rows of other secrets are kept, because SIGHUP may resume a change to one. */
    user_row_list_t foreign;
    bool confirmed;
    bool switched;       /* a change of the secret has switched this node's ports */
    bool access_due;     /* the actors have yet to get the last change */
    uint64_t confirm_us; /* when the wait for confirmation ends; 0: it has not begun */
    uint64_t ask_us;     /* when the next digest is sent */
    uint64_t pause_us;   /* the current pause between two digests */
    /* Until this node is confirmed, these are the members that have answered. Afterwards, they are
     * the members that have stored all rows of the last user_sync_spread. */
    node_id_list_t agreed;
} user_sync_t;

void user_sync_clear (gossip_t *self);
/*  These take the keyring from the main thread, the rows that were read at the start, and the rows
 *  that the replica has just written. */
void user_sync_configure (gossip_t *self, const keyring_t *keyring);
void user_sync_loaded (gossip_t *self, const user_row_list_t *stored);
void user_sync_persisted (gossip_t *self, const user_row_list_t *saved);
/*  Puts a later stage of the change into effect. */
void user_sync_advance (gossip_t *self, key_stage_t stage);
/*  Takes a `user_rows` of a member. */
void user_sync_take (gossip_t *self, const message_t *message);

/*  Signs a copy of the row, and adds it. A USER_STAGE row takes effect only when it is on disk. */
void user_sync_write (gossip_t *self, user_row_t row);
/*  Adds those rows of a backup that are validly signed, as if a member had sent them. */
void user_sync_restore (gossip_t *self, const user_row_list_t *rows);
/*  Sends the table to all reachable members, and notes from now on who has it on disk. */
void user_sync_spread (gossip_t *self);
bool user_sync_agrees (const gossip_t *self, uint64_t node);

/*  Does what is due. With `urgent`, each member that does not agree is asked. */
void user_sync_tick (gossip_t *self, bool urgent);
uint64_t user_sync_wake (const gossip_t *self);

#endif
