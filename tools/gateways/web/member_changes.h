/*  member_changes.h - the joins, leaves and removals that the dashboard has seen, and their ends.
 *
 *  They are read from the cluster, whoever has ordered them. A member that leaves or is removed
 *  just vanishes from `status`, and one that is leaving may still be removed. So only a node's log
 *  of events says which of the two has happened.
 */
#ifndef CARTWHEEL_MEMBER_CHANGES_H
#define CARTWHEEL_MEMBER_CHANGES_H

#include <jansson.h>

#include "messages/codec.h"

/*  From CHANGE_VANISHED on, the node is no member. */
typedef enum {
    CHANGE_STAYS, /* There is nothing to tell. */
    CHANGE_JOINING,
    CHANGE_JOINED,
    CHANGE_LEAVING,
    CHANGE_LEAVE_CANCELLED,
    CHANGE_VANISHED, /* It is no longer listed, and the events have yet to say why. */
    CHANGE_GONE,     /* They have not said it. */
    CHANGE_LEFT,
    CHANGE_REBUILDING, /* It is removed, like in the next two. */
    CHANGE_REBUILT,
    CHANGE_TOO_FEW_NODES /* Its region has no node that could take its slots. */
} member_step_t;

typedef struct {
    bytes_t name, shard_of, region; /* owned */
    member_step_t step;
    uint64_t step_ms; /* when that step was first seen */
} member_change_row_t;

/*  Initialise with {0}. */
typedef struct {
    member_change_row_t *rows; /* for each member, and each recent one */
    size_t count;
} member_changes_t;

/*  Takes a node's status, about once a second. `rests` is true if no slot is planned to move, moves
 *  or is rebuilt. */
void member_changes_note (member_changes_t *self, const status_reply_t *view, bool rests,
                          uint64_t now_ms);
/*  Returns true if the caller should pass a node's reply to `events` to the next function. */
bool member_changes_need_events (const member_changes_t *self);
void member_changes_take_events (member_changes_t *self, const events_reply_t *reply,
                                 const status_reply_t *view, uint64_t now_ms);
void member_changes_clear (member_changes_t *self);

/*  Returns a new array of objects with `node` and `step`, the newest first. */
json_t *member_changes_json (const member_changes_t *self);

#endif
