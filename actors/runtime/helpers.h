/*  helpers.h - the roles without a protocol: syncer, checkpointer, monitor.
 *
 *  They run in the same shell as the five actors, but are not pure. They wait for the disk and
 *  measure the machine, so that no role with a protocol has to. The simulator has its own versions.
 *  Each `create` gets a helper_setup_t, whose first member is `setup`.
 */
#ifndef CARTWHEEL_HELPERS_H
#define CARTWHEEL_HELPERS_H

#include "core/role.h"
#include "actors/runtime/net/socket.h"

typedef struct {
    setup_t setup;        /* `store` is set for syncer and checkpointer */
    const char *folder;   /* node/data */
    listen_t listen;      /* of the monitor stream; without an endpoint there is none */
    uint64_t recovery_us; /* how long opening the store took for recovery */
} helper_setup_t;

/*  Takes   sync {sequence}.
 *  Emits   synced {sequence} to the replica, once all commits up to there are on disk.
 *  One flush serves all waiting requests. A request with `later` waits until sync_ms after the
 *  start of the last flush. If a flush fails, the role halts. */
extern const role_t syncer_role;

/*  Takes   delegated of `backup`.
 *  Emits   delegated_reply; `store` events: "recovery" at the start, "checkpoint", "backup";
 *          delegated of `scrub` to the replica, if a backup has met damage.
 *  Four times a second it asks the store whether a checkpoint is due. If one fails, it halts.
 *  A shard passes a `backup` on to its supervisor, which has each shard copy its own store. */
extern const role_t checkpointer_role;

/*  Takes   publish {topic, event}, which it publishes in two frames and keeps (event_log.h);
 *          delegated of `events`; shard_report, for the supervisor (shard_link.h).
 *  Emits   host_stats to coordinator and replica, at once and then each monitor_ms, or each second
 *          if that is shorter; delegated_reply. */
extern const role_t monitor_role;

#endif
