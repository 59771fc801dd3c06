/*  remembered_writes.h - an owner remembers the writes that it has just stored (`remembered`).
 *
 *  The exemptions for a write with two versions hold only if its second try has reached no owner
 *  that remembers the first. So this follows each new value to the owners that store it. For most
 *  of a minute, such an owner must say that it knows the write, and must not mint it again. It may
 *  forget the write if it restarts, or loses or gives away records of the partition.
 */
#ifndef CARTWHEEL_SIM_REMEMBERED_WRITES_H
#define CARTWHEEL_SIM_REMEMBERED_WRITES_H

#include "simulator/sim_state.h"

typedef struct remembered_writes remembered_writes_t;

/*  The caller frees it. */
remembered_writes_t *remembered_writes_new (void);

/*  Call these around each step in which the node's replica takes a message. */
void remembered_writes_before (sim_t *sim, const node_t *node, const message_t *message);
void remembered_writes_after (sim_t *sim, const node_t *node, const message_t *message);

#endif
