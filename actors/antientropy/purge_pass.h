/*  purge_pass.h - asks the replica here, partition by partition, for keys to purge (purge.h).
 *
 *  A pass is spread evenly over 15 s, so that clients meet no burst of purges. A pass that is late
 *  goes as fast as its batches end and its pace allows (purge_pace.h), and the next one follows at
 *  once.
 */
#ifndef CARTWHEEL_PURGE_PASS_H
#define CARTWHEEL_PURGE_PASS_H

#include "key_repair.h"

/*  Zeroed: the first pass is due. */
typedef struct {
    uint64_t request; /* The number of the pending search, or 0 if there is none. */
    uint64_t request_due_us;
    uint64_t end_us;  /* When this pass is to end, and the next one to begin. */
    uint64_t rest_us; /* No request is sent before this time. */
    bool running;
    uint32_t partition; /* where a running pass continues */
    bytes_t after;      /* The pass continues behind this key. Owned. */
    uint64_t number;    /* A counter that tells this pass from earlier ones. */
} purge_pass_t;

/*  Breaks the pass off. The next one begins at the same partition, so that none is left out. */
void purge_pass_stop (purge_pass_t *self);

/*  Returns true if a request is due. It may begin the next pass. */
bool purge_pass_is_due (purge_pass_t *self, const antientropy_t *actor);
/*  Sends the request that is due, for at most `replies` replies. The last of them is the one that
 *  brings their keys to `keys`. Takes `busy`. */
void purge_pass_ask (purge_pass_t *self, uint32_t replies, uint32_t keys, bytes_t busy,
                     antientropy_t *actor);
/*  Takes the position of a reply. Returns false if that reply is not awaited. */
bool purge_pass_take (purge_pass_t *self, list_tombstones_reply_t *reply, uint64_t now_us);

/*  Slows the pass after so many keys were found in vain, because members object to them. */
void purge_pass_rest (purge_pass_t *self, size_t keys, uint64_t now_us);

/*  When purge_pass_is_due is to be called again; UINT64_MAX if only a lack of room delays it. */
uint64_t purge_pass_wake_us (const purge_pass_t *self, uint32_t partitions, uint64_t now_us);

#endif
