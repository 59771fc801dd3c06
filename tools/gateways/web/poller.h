/*  poller.h - polls the status of each node of a cluster once a second.
 *
 *  It starts with the given nodes, and discovers the others in their member lists. No function
 *  blocks: poll the items of poller_poll, then call poller_work.
 */
#ifndef CARTWHEEL_POLLER_H
#define CARTWHEEL_POLLER_H

#include <poll.h>

#include "time_series.h"
#include "member_changes.h"
#include "rebalance.h"
#include "tools/cli/callee.h"
#include "tools/commands/status/health.h"
#include "tools/cli/replies.h"

typedef enum { ASK_STATUS, ASK_STATS, ASK_PING, ASK_RING, ASK_PLAN, ASK_EVENTS, ASK_NOTHING } ask_t;

/*  A node, or an endpoint at which there should be one. */
typedef struct {
    callee_t callee; /* Its name is empty while unknown. A given one is polled even if no member. */
    bool indirect;   /* The last status came by a detour. */
    bool listed;     /* a responding node lists it as a member */
    bool left;       /* By its last status, it has left the cluster. */
    ask_t ask;       /* the pending or the next request */
    uint64_t due_ms;
    uint64_t answered_ms; /* 0: never */
    uint64_t heard_ms;    /* time of its last monitor event; 0: never */
    char *refusal;        /* why it has turned the last request away; NULL: it has not */
    health_parts_t health;
    char *summary;        /* of health.h */
    answer_t last_status; /* its last replies; each may be empty */
    answer_t last_stats;
    answer_t pong;
    double *transfer_rates;   /* for each transfer in `last_status`, as in moving_slot_t */
    uint64_t pong_connection; /* the connection of `pong`; a new process has a new one */
    double reads;             /* per second; negative: unknown */
    double writes;
    double errors;
    double disk_waits;  /* per second */
    double hit_percent; /* of the cache; negative also if no page was needed */
} target_t;

static inline const status_reply_t *poller_status (const target_t *target)
{
    return &target->last_status.status;
}

static inline const stats_reply_t *poller_stats (const target_t *target)
{
    return &target->last_stats.stats;
}

static inline bytes_t poller_name (const target_t *target)
{
    return bytes_text (target->callee.name);
}

typedef struct {
    const options_t *options;
    cw_client_t *client;                   /* makes no calls, but checks which cluster is meant */
    char cluster_id[LIMIT_NAME_BYTES + 1]; /* of all that is shown; empty: not known yet */
    bool doubts; /* A given node has named a cluster that is not this one. */
    target_t **targets;
    size_t count;
    answer_t ring;              /* of one target; empty: none yet */
    uint64_t swept_ms;          /* when departed nodes were last dropped */
    uint64_t moves;             /* slots that have yet to move, by the reply to an empty `plan` */
    uint64_t plan_ring_version; /* of the reply that gave `moves` */
    uint64_t plan_due_ms;       /* no plan is asked for earlier */
    rebalance_t progress;
    member_changes_t changes;
    history_table_t histories;
    bool refusal_logged;         /* The log has said that a node refuses the dashboard. */
    uint64_t admitted_ms;        /* the last time that no node refused the dashboard */
    const struct listener *page; /* the dashboard's, for its certificate's metric; or NULL */
} poller_t;

/*  Starts with the nodes of the command line. Returns -1 with errno if an endpoint is invalid, or
 *  if there are too many. */
int poller_begin (poller_t *self, const options_t *options);
void poller_end (poller_t *self);

/*  If no node answers, starts polling the members in this reply to `status`, which may be empty. */
void poller_meet (poller_t *self, const status_reply_t *status);

/*  Writes a poll item for each node, and returns their number: LIMIT_WEB_NODES_COUNT at most. */
size_t poller_poll (const poller_t *self, struct pollfd *items);
void poller_work (poller_t *self);

/*  Whether the target has answered within the last seconds. A node that has left does not count,
 *  because its view of the members is no longer kept up to date. */
bool poller_answers (const target_t *target);
/*  Whether to show this entry among those with its name. A node may be given by an endpoint other
 *  than the one that it announces. */
bool poller_shows (const poller_t *self, const target_t *target);
/*  The node whose view of members and ring is shown; NULL: none answers. */
const target_t *poller_view_source (const poller_t *self);
/*  The node that reports the worst health; NULL: none answers. */
const target_t *poller_worst (const poller_t *self);

/*  Returns why the node refuses the dashboard's credentials, or NULL. A node that a member misses
 *  is down instead, because its own credentials may be the wrong ones. */
const char *poller_refusal (const poller_t *self, const target_t *target);
/*  Returns a node that refuses the dashboard's credentials, or NULL. */
const target_t *poller_refuser (const poller_t *self);

/*  Returns the last replies to `status` or `stats` of the nodes that answer. They are borrowed
 *  until the next poller_work, and the caller clears the list. */
replies_t poller_replies (const poller_t *self, ask_t ask);
/*  Returns the slots that move or are rebuilt, each once. They are borrowed likewise, and the
 *  caller frees `items`. */
moving_slots_t poller_transfers (const poller_t *self);

/*  Records that the named node's monitor stream is alive. */
void poller_note_event (poller_t *self, bytes_t name);

#endif
