/*  dispatch.h - a job of the dispatcher, and the rules for its tries: where each goes, and how long
 *  it may take. retry.h says what follows a failed one.
 *
 *  Once a try of a write has an unknown outcome, a later "nothing was stored" applies only to the
 *  later try. The job as a whole then ends as `unknown`. Only `ok` and `changed` settle the earlier
 *  tries of a conditional write.
 *
 *  A try has the job's whole deadline. It is given up earlier if its node is unresponsive
 *  (health_check.h) or cut off (try_queue.h), and another node can take it. A late read is
 *  *hedged*: a second node gets it too, and both are awaited. A write never has two such tries,
 *  because the loser could undo the caller's next write. For the same reason, a plain write has an
 *  early `until`, and is not given up before that. If a small one seems lost, it is sent again
 *  shortly before the deadline. A large one also gets the time of its upload. If that is long, its
 *  node must first answer a greeting, so that a frozen node is left as soon as with a small write.
 */
#ifndef CARTWHEEL_CLIENT_DISPATCH_H
#define CARTWHEEL_CLIENT_DISPATCH_H

#include <sys/queue.h>

#include "client/counter.h"
#include "client/routing/node_order.h"
#include "client/routing/try_limits.h"
#include "replace.h"

/*  A job's behaviour while the dispatcher's window (window.h) is full. */
typedef enum {
    PACE_NONE,   /* It is sent all the same. */
    PACE_SHEDS,  /* It is sent, as its caller has a window. It ends after `overloaded`. */
    PACE_BEGUN,  /* It waits among the resends, and its time runs. */
    PACE_YIELDS, /* It waits behind them before its time begins. Delay shrinks the window too. */
} dispatch_pace_t;

/*  The table in dispatch.c says what holds in each state. */
typedef enum {
    DISPATCH_NEW,
    DISPATCH_WAITING,
    DISPATCH_READY,
    DISPATCH_HELD,
    DISPATCH_FLYING,
    DISPATCH_PAUSED,
    DISPATCH_ENDED,
} dispatch_state_t;

/* A retry with less time would only turn a refusal into `unknown`. */
constexpr uint64_t DISPATCH_LEFT_MS = 100;
/* The wait for a member, if the caller can do without it. */
constexpr uint64_t DISPATCH_HURRIED_MS = 25;

/*  The request that the job sends now: an increment may fetch its ticket first. dispatch_prepare
 *  sets all members. */
typedef struct {
    bytes_t key; /* borrowed */
    try_kind_t kind;
    unsigned class;         /* for outlier.h */
    uint32_t quorum;        /* its own r or w; else 0 */
    uint32_t written_bytes; /* of its value, or its changes */
    bool write;
    bool keyed;               /* as in call_t */
    bool plain;               /* It is a write of any size that has no tag and no ticket. */
    bool strict;              /* Only owners count for its quorum. */
    bool is_turn_step;        /* It is about the lease on a key, and needs no disk. */
    bool prefers_first_owner; /* as owners_prefers_first says */
} dispatch_request_t;

typedef enum {
    SPILL_NONE,      /* The job is with its given nodes. */
    SPILL_GREETS,    /* A member gets the try if it was heard just now, or answers a greeting. */
    SPILL_STANDS_IN, /* All given nodes stop or start, so any member gets the try. */
} dispatch_spill_mode_t;

/*  The tries at learned members, after the given nodes have refused a job (retry.h). */
typedef struct {
    dispatch_spill_mode_t mode;
    bool is_allowed;   /* by the last refusal */
    uint32_t count;    /* of the members that have failed */
    uint64_t until_ms; /* the end of the wait for a member; 0: none has begun */
} dispatch_spill_t;

/*  One try at each given node (retry.h). dispatch_begin_pass zeroes it. */
typedef struct {
    uint64_t asked; /* has the node_order_bit of each node that has failed */
    dispatch_spill_t spill;
} dispatch_pass_t;

/*  What the client does about a try whose reply is late. */
typedef enum {
    WATCH_NONE,  /* It waits. */
    WATCH_HEDGE, /* It sends the read to a second node too. */
    WATCH_PROBE, /* It finds out whether the node still reaches its peers (try_queue.h). */
} dispatch_watch_t;

/*  The current try, or the last one. Its link is the job's `link`. */
typedef struct {
    /* Set when the last try fails: */
    bool repeats_at_node; /* It goes to the same node, which knows the write's put_id. */
    /* Set by dispatch_choose: */
    uint32_t given_link; /* chosen by node_order.h; the try may go to an owner instead */
    bool chose_current;  /* `given_link` was the client's current link. */
    bool at_owner;       /* owners.h has chosen the link. */
    bool has_others;     /* The job has other nodes than this try's. */
    dispatch_watch_t watch;
    try_limits_t limits;
    /* Set by dispatch_begin_try, and when the try is sent: */
    uint64_t id;       /* Until the try is sent, it is the client's latest. */
    uint64_t began_ms; /* when it was sent, or began to wait for its connection */
    uint64_t until_ms; /* when it times out */
    uint32_t bytes;    /* of the request, its expected reply, and the write after it */
    /* Set when the try is sent: */
    uint64_t sent_us;
    uint64_t kept_until_ms; /* The node may begin the write until then, so the try is not left. */
    uint64_t queued_bytes;  /* of a large try, as in try_limits.h */
} dispatch_try_t;

/*  The earlier try of a hedged read. */
typedef struct {
    uint64_t id; /* 0: none is awaited */
    uint64_t connection_id;
    uint64_t sent_us, until_ms;
    uint32_t link;
    bool at_owner;
} dispatch_hedged_t;

/*  A request from dispatcher_start until dispatcher_next returns it. Embed it in your struct. */
typedef struct dispatch {
    /* Set by the caller: */
    struct dispatch_group *group; /* NULL: the dispatcher's own */
    cw_quorum_t quorum;           /* as in cw_call_options_t */
    bool blocking;        /* A thread waits for it, and rests after `overloaded` (retry.h). */
    uint32_t timeout_ms;  /* for all tries; 0 in a batch */
    bool for_one_node;    /* It is meant for one node, so it is neither hedged nor probed. */
    uint32_t link;        /* with `connections`, the one to prefer; later that of the last try */
    replace_t *replace;   /* makes a write read its context first; else NULL */
    dispatch_pace_t pace; /* A batch needs none. */
    uint32_t waited_ms;   /* the part of `timeout_ms` that has passed before the start */
    bool (*is_withdrawn) (struct dispatch *job); /* asked before each try; may be NULL */
    /* Asked when a write is about to end in doubt. Returns for how many further ms it is resent,
     * or 0. It may be NULL. */
    uint32_t (*extension_ms) (struct dispatch *job);
    /* This get only prepares a write, so it need not succeed. Once a refusal has told its
     * `absence`, it asks no node that has failed lately. A `replace` sets this by itself. */
    bool before_write;
    bool may_merge; /* After `unavailable`, its caller goes on without a majority, and soon. */
    uint32_t coming_bytes; /* of the write after this get; set by a `replace` */
    /* Set by dispatcher_start: it is a call of the library, and no bulk request. It keeps to the
     * order of its nodes, or follows direct_routing.h, and its error has advice. */
    bool single;
    uint32_t sent_count; /* The dispatcher counts each sent try of the job's requests here. */

    /* dispatch_begin zeroes the rest. */
    dispatch_state_t state;
    TAILQ_ENTRY (dispatch) queue, hedges;
    dispatch_request_t request;
    dispatch_pass_t pass;
    dispatch_try_t try;
    dispatch_hedged_t hedged;

    /* The limits of the whole job: */
    uint64_t deadline_ms;
    uint64_t resume_ms;              /* the end of its pause; 0: with any other paused job */
    uint32_t try_timeout_ms;         /* the job's time-out, or in a bulk job the client's */
    uint32_t link_count, node_count; /* the links that a pass asks, as in node_choice_t */
    uint32_t members_end;            /* as in node_choice_t; 0: no learned member may serve */
    uint64_t homes;                  /* as in node_choice_t */
    bool persists;                   /* as in dispatcher_options_t */
    bool skips_cluster_check;        /* It is about its node, whichever cluster that is in. */
    bool avoids_owners;              /* A try has failed, so later ones go to the given nodes. */

    /* The caller's write: */
    counter_t counter;
    uint64_t put_digest; /* of its put_id; 0: it has none */
    bool conditional;    /* It has a put_id and a tag. */
    bool in_doubt;       /* A try has an unknown outcome. */

    /* The tries so far: */
    uint32_t tries;         /* of the present pass */
    bool sent;              /* A try of the present request has left this process. */
    bool answered;          /* A node has answered since the job's time began, or was extended. */
    uint32_t refusals;      /* that came at once */
    uint32_t slow_refusals; /* that took most of a try */

    /* The outcome so far: */
    cw_status_t status; /* of the last reply; CW_NO_NODE: no node was reached */
    char *message;      /* of the last refusal; owned; NULL: none has come */
    reason_t reason;    /* of the last refusal */
    absence_t absence;  /* the strongest that a refusal has told */
    bool got_absence;   /* The last refusal has an absence, so its node has not failed. */
    /* The job has failed for lack of time, and not of a majority. Either the last refusal has said
     * so, or none has come although most nodes answer pings. `overloaded` changes nothing here. */
    bool lacked_time;
    bool was_shed; /* A node has answered `overloaded`. */
    bool stalled;  /* The job has failed at its deadline, and its nodes may be alive. */
} dispatch_t;

typedef TAILQ_HEAD (queue, dispatch) queue_t;

/*  Begins the job's first request, or the next one of a replace. `nodes` is the number of distinct
 *  nodes behind the given links. */
void dispatch_begin (dispatch_t *job, cw_client_t *client, size_t nodes, bool persists,
                     uint64_t now_ms);
/*  Changes the job's state, and asserts that this transition exists. */
void dispatch_enter (dispatch_t *job, dispatch_state_t state);
/*  Lets the job ask all nodes anew. */
void dispatch_begin_pass (dispatch_t *job);
/*  If the caller has withdrawn the job, ends its time and returns true. */
bool dispatch_withdraws (dispatch_t *job);
/*  Sets `stalled` in a job that has ended without a final status. */
void dispatch_note_stall (dispatch_t *job, const cw_client_t *client, uint64_t now_ms);
/*  Asks the caller for more time, if the job is a write in doubt. Returns true if it has got some,
 *  and begins a new pass. */
bool dispatch_extend (dispatch_t *job, uint64_t now_ms);
/*  Turns the caller's request into the one that the job has to send now. */
request_t *dispatch_prepare (dispatch_t *job, cw_client_t *client, data_request_t *prepared);

/*  Returns true if the request is a `restore`: a write without a put_id or a ticket. */
bool dispatch_restores (const request_t *request);

/*  Records a failure as the job's latest. `message` is copied, and may be empty. */
void dispatch_refuse (dispatch_t *job, cw_status_t status, reason_t reason, const char *message);
/*  Records the reply to a try, for which call_read has returned `status` and `message`. Returns
 *  true if the reply ends the job. */
bool dispatch_take_reply (dispatch_t *job, cw_client_t *client, cw_status_t status,
                          const write_reply_t *head, bytes_t reply, const char *message);

/*  Returns true if the try is at a learned member, in place of a given node. */
bool dispatch_is_at_member (const dispatch_t *job);
/*  Returns the job's candidates for node_order.h, which begins at the link `first`. */
node_choice_t dispatch_choice (const dispatch_t *job, size_t first);
/*  Returns true if the job gives up a try whose link cannot carry it yet. */
bool dispatch_leaves_unready_link (const dispatch_t *job, const cw_client_t *client,
                                   uint64_t now_ms);
/*  Returns true if the job gives its try up, because the node does not respond and another one has
 *  answered a later request. So if all replies are late, the try waits for its own. */
bool dispatch_leaves_ready_link (const dispatch_t *job, const cw_client_t *client, uint64_t now_ms);
/*  Puts the current try aside in `hedged`, so that the job can begin another one. */
void dispatch_hedge (dispatch_t *job, const cw_client_t *client);
/*  Makes `hedged` the current try again. */
void dispatch_unhedge (dispatch_t *job, const cw_client_t *client, uint64_t now_ms);

/*  Sets the link of the next try. With `spread`, a job begins at the link that its caller chose.
 *  It may take any of the first `watched` links, and goes to an owner among the first
 *  `owners_end`. */
void dispatch_choose (dispatch_t *job, cw_client_t *client, const request_t *request, bool spread,
                      size_t watched, size_t owners_end, uint64_t now_ms);

/*  Begins the try at the chosen link. It takes `bytes` of the dispatcher's window. */
void dispatch_begin_try (dispatch_t *job, const cw_client_t *client, uint32_t bytes,
                         uint64_t now_ms);
/*  Encodes a try, and sets its times. Returns false if its link has to greet the node first.
 *  If the node would not take the request, the job is refused and the buffer is left empty.
 *  `ahead_bytes` are those of try_queue_bytes_ahead. */
bool dispatch_encode (dispatch_t *job, cw_client_t *client, request_t *request,
                      uint64_t ahead_bytes, uint64_t now_ms, uint64_t deadline_ms,
                      buffer_t *buffer);

/*  Returns the status of a job that has ended, writes the message of a failure, and frees what the
 *  job owns. */
cw_status_t dispatch_conclude (dispatch_t *job, cw_client_t *client,
                               char message[CALL_MESSAGE_CHARS]);
/*  Frees what a job owns that will never end. */
void dispatch_clear (dispatch_t *job);

#endif
