/*  catch_up.h - the health of a cluster, with the hints of all its members.
 *
 *  A node's status counts only its own hints. A node that has just returned has none, although it
 *  lacks each write that the others have kept for it. An operator who is told `healthy` there stops
 *  the next node. So `status` and `top` say it only if every member has answered that it has no
 *  hints. All releases report that number, so the rule holds during an upgrade too.
 *
 *  A node that returns with an empty folder answers gossip before the others know that it rebuilds.
 *  So each member must also call itself ready.
 *
 *  Also, only a node itself knows that shards of its node/shards have not joined yet.
 */
#ifndef CARTWHEEL_CATCH_UP_H
#define CARTWHEEL_CATCH_UP_H

#include "health.h"
#include "tools/cli/replies.h"

/*  Whether the answers of other members can change the judgement of this status. */
bool catch_up_needs_members (const status_reply_t *status);

/*  Like health_judge. `replies` are to `status` or `stats`. They are read only if
 *  catch_up_needs_members. */
health_t catch_up_judge (const status_reply_t *status, const replies_t *replies, char **line);

/*  Like health_summary. It promises no spare node while a member has reported, only in `replies`,
 *  that it is not ready. */
char *catch_up_summary (const status_reply_t *status, const replies_t *replies);

/*  Returns true if that rule applies, so that the spare nodes and zones of the status are void. */
bool catch_up_voids_spares (const status_reply_t *status, const replies_t *replies);

#endif
