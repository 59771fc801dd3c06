/*  row_merge.h - rows of members and slots that come from other nodes (Dynamo 4.8.1).
 *
 *  push.h has the other direction. Each row is checked before it is used, and is on disk before it
 *  takes effect.
 */
#ifndef CARTWHEEL_GOSSIP_ROW_MERGE_H
#define CARTWHEEL_GOSSIP_ROW_MERGE_H

#include "gossip_state.h"

/*  A member's digest came: sends the rows that the member lacks, and asks for those that this node
 *  lacks. */
void row_merge_digest (gossip_t *self, const message_t *message);
/*  A member's rows came. */
void row_merge_rows (gossip_t *self, const message_t *message);
/*  Another actor of this node met rows of slots in an answer of another node. */
void row_merge_rows_here (gossip_t *self, const rows_t *rows);

#endif
