/*  node_view.h - the nodes and machines in a reply to `status`, which lists each shard as a member
 *  (core/machines.h).
 */
#ifndef CARTWHEEL_NODE_VIEW_H
#define CARTWHEEL_NODE_VIEW_H

#include "core/machines.h"

/*  Returns true if the member has this state, such as "up". */
bool node_view_is_in_state (const member_status_t *member, const char *state);
/*  Returns the first member of that name, or NULL. */
const member_status_t *node_view_find (const status_reply_t *status, bytes_t name);
/*  Returns the member that has sent the reply, or NULL if it is not listed. */
const member_status_t *node_view_own (const status_reply_t *status);
/*  Returns true if the member has left, or was removed. */
bool node_view_is_gone (const member_status_t *member);

/*  A view of the name of the node that the member is, or is a shard of. */
bytes_t node_view_name (const member_status_t *member);
/*  Returns true if the member stands for its node: it is the first shard, or that one is gone and
 *  this is the first that is listed. */
bool node_view_leads (const status_reply_t *status, const member_status_t *member);
/*  Returns true if `member` is `lead`, or another shard of its node. */
bool node_view_includes (const member_status_t *lead, const member_status_t *member);

typedef struct {
    size_t shards;
    size_t reachable_shards;
    uint64_t slots;
} node_sum_t;

node_sum_t node_view_sum (const status_reply_t *status, const member_status_t *lead);

/*  Returns the members as rows for core/machines.h, in the same order. The rows borrow from the
 *  reply, and the caller frees `items`. A member's id is the hash of its name. */
member_list_t node_view_rows (const status_reply_t *status);

typedef enum { BY_MEMBER, BY_UNIT, BY_NODE, BY_MACHINE } node_view_by_t;

/*  Returns an id for each member, equal for those that count once. The caller frees the array. */
uint64_t *node_view_ids (const status_reply_t *status, node_view_by_t by);

size_t node_view_count_nodes (const status_reply_t *status);
size_t node_view_count_machines (const status_reply_t *status);
bool node_view_share_machine (const member_status_t *one, const member_status_t *other);

/*  Returns true if an operator's `name` is that of the member or its node. If none has that name,
 *  it may be that of a machine with several members, in one region of a cluster that spreads. A
 *  node is often named after its host, and a repeated `remove` must not take its successor. */
bool node_view_is_named (const status_reply_t *status, const member_status_t *member, bytes_t name);

#endif
