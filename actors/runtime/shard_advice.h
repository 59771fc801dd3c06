/*  shard_advice.h - notices that more shards would let a node serve more.
 *
 *  That is so if its replica or its coordinator works nearly all the time, while at least two cores
 *  that the node may use are idle. Each further shard takes about two.
 */
#ifndef CARTWHEEL_SHARD_ADVICE_H
#define CARTWHEEL_SHARD_ADVICE_H

#include "store/host_limits.h"

/*  Totals at one moment. */
typedef struct {
    uint64_t now_us;
    uint64_t process_us;    /* of CPU time */
    uint64_t threads_us[2]; /* CPU time of replica and coordinator */
    host_limits_cores_t cores;
} shard_sample_t;

typedef struct {
    shard_sample_t last;
    bool whole;     /* `last` has more than its first two fields */
    uint8_t shards; /* the number to advise; 0: no more than run now */
} shard_advice_t;

/*  Returns the number of shards that the time between two samples calls for, or 0. `running` is
 *  their present number. */
uint8_t shard_advice_between (const shard_sample_t *before, const shard_sample_t *after,
                              unsigned running);

/*  Call about once a second. It takes a sample every 5 s, and reads no file for an idle node. */
void shard_advice_update (shard_advice_t *self, unsigned running, uint64_t now_us);

#endif
