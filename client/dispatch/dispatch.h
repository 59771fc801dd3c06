/*  dispatch.h - a job of the dispatcher, and the rules for its tries: where each goes, how long it
 *  may take, and when the job gives up.
 *
 *  Once a try of a write has an unknown outcome, a later "nothing was stored" applies only to the
 *  later try. The job as a whole then ends as `unknown`. Only `ok` and `changed` settle the earlier
 *  tries of a conditional write.
 *
 *  A gateway's read, conditional write or increment leaves a silent node (silence.h) at once. Any
 *  other write must outwait its `until`, or a node that wakes up could store it after later writes.
 *  So the first try of such a write is brief. A gateway's decided request has the whole time-out in
 *  one try, because another try would begin its ballot anew. See try_queue.h for when it leaves.
 */
#ifndef CARTWHEEL_CLIENT_DISPATCH_H
#define CARTWHEEL_CLIENT_DISPATCH_H

#include <sys/queue.h>

#include "client/counter.h"
#include "replace.h"
#include "resend.h"

/*  What a job does if the dispatcher's window (admission_queue.h) is full. */
typedef enum {
    PACE_NONE,   /* It is sent all the same. */
    PACE_BEGUN,  /* It waits among the resends, and its time runs. */
    PACE_SHEDS,  /* It waits behind them, and ends as `overloaded` if that takes long. */
    PACE_YIELDS, /* It waits behind them before its time begins. Delay shrinks the window too. */
} dispatch_pace_t;

/*  A request from dispatcher_start until dispatcher_next returns it. Embed it in your struct. */
typedef struct dispatch {
    /* Set by the caller: */
    uint32_t timeout_ms; /* for all tries; 0 in a batch */
    uint32_t try_ms; /* for one try, or 0 for the default; it doubles if all nodes are too slow */
    uint32_t link;   /* with `connections`, the one to prefer; later that of the last try */
    replace_t *replace;   /* makes a write read its context first; else NULL */
    dispatch_pace_t pace; /* A batch needs none. */
    bool small_write;     /* It fits into one place, and waits for no other job's bytes. */
    bool (*is_withdrawn) (struct dispatch *job); /* asked before each try; may be NULL */
    /* This get only prepares a write, so it need not succeed. Once a refusal has told its
     * `absence`, it asks no node that has failed lately. A `replace` sets this by itself. */
    bool before_write;
    uint32_t coming_bytes; /* of the write after this get; likewise set by a `replace` */
    absence_t absence;     /* the strongest that a refusal has told */
    /* Internal: */
    bool got_absence; /* The last reply has an absence, so its node has not failed. */
    TAILQ_ENTRY (dispatch) queue;
    uint64_t deadline_ms;
    uint32_t links, nodes; /* how many the job may use; link i leads to node i % nodes */
    uint32_t share_ms;     /* a blocking call's full time for one try; else 0 */
    uint32_t owner_ms;     /* the time for this try, if owners.h has chosen its link; else 0 */
    uint32_t brief_ms;     /* a shorter time for this try, from silence_brief_ms; else 0 */
    uint32_t given_link;   /* the given link that this try takes, unless it goes to an owner */
    uint32_t tries;        /* Only dispatch_route counts them, so only in a blocking call. */
    uint64_t sent_us;
    uint64_t id;       /* of the current try */
    uint64_t began_ms; /* when it was sent, or began to wait for its connection */
    uint64_t until_ms; /* when the try times out, or the job's pause ends */
    uint64_t asked;    /* a bit for each node that has failed in this round */
    char *message;     /* of the last refusal; owned */
    reason_t reason;   /* likewise */
    counter_t counter;
    resend_t resend;
    uint32_t bytes;         /* of the request, its expected reply, and the write after it */
    uint32_t refusals;      /* that came at once */
    uint32_t slow_refusals; /* that took most of a try */
    cw_status_t status;     /* of the last reply; CW_NO_NODE: no node was reached */
    bool persists;          /* as in dispatcher_options_t */
    bool pinned;            /* Only a given node can answer, so the job does not fail over. */
    bool unchecked;         /* It is about that node, whichever cluster the node is in. */
    bool chose_current;     /* `given_link` was the client's current link when the try began. */
    bool rerouted;          /* A try has failed, so later tries go to the given nodes. */
    bytes_t key;            /* borrowed from the request */
    bool gathers;           /* It is a gateway's decided request or turn (owners_gathers). */
    bool is_turn_step;      /* The request is a step of a turn, which needs no disk. */
    /* The job has failed for lack of time, and not of a majority. Either the last refusal has said
     * so, or none has come although most nodes answer pings. `overloaded` changes nothing here. */
    bool late;
    bool may_leave;    /* The job has another node to go to, if this try's node falls silent. */
    bool catches_up;   /* This try repeats a brief one at a slow node, and has double time. */
    bool has_left;     /* It has left a silent node before. */
    bool strict;       /* Only owners count for the request. */
    bool applies_once; /* Its tag or ticket makes a late try harmless. */
    bool write;        /* The present request is a write. */
    bool sent;         /* A try of the present request has left this process. */
    bool doubtful;     /* a try of this write has an unknown outcome */
    bool repeats;      /* this try goes to the node of the last one, which knows the put_id */
} dispatch_t;

/*  Begins the job's first request, or the next one of a replace. `nodes` is the number of distinct
 *  nodes behind the given links. */
void dispatch_begin (dispatch_t *job, cw_client_t *client, size_t nodes, bool persists,
                     uint64_t now_ms);
/*  If the caller has withdrawn the job, ends its time and returns true. */
bool dispatch_withdraws (dispatch_t *job);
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

/*  Sends further jobs to the next given node that seems well. It does so once a second at most. */
void dispatch_move (cw_client_t *client);

/*  Returns the default of `try_ms`. */
uint32_t dispatch_try_ms (size_t nodes, uint32_t timeout_ms);

/*  Returns how long the request may take to reach its node. A ping would wait behind it. */
uint32_t dispatch_upload_ms (const dispatch_t *job);
/*  Returns the time limit of the current try. */
uint32_t dispatch_time_ms (const dispatch_t *job);

/*  Returns true if the job has another node to go to. */
bool dispatch_has_choice (const dispatch_t *job, const cw_client_t *client);
/*  Returns true if the current try may be given up at once, because its node is silent. `sent` says
 *  that the request has left this process. */
bool dispatch_leaves (const dispatch_t *job, const cw_client_t *client, bool sent);

/*  Sets the link of the next try. With `spread`, a job begins at the link that its caller chose.
 *  The try may go to an owner among the first `watched` links instead. */
void dispatch_choose (dispatch_t *job, cw_client_t *client, const request_t *request, bool spread,
                      size_t watched, uint64_t now_ms);
/*  Sets the link and `try_ms` of a blocking call's next try, which may go to a home of its key. */
void dispatch_route (dispatch_t *job, cw_client_t *client, const call_t *call, uint64_t now_ms);

/*  Encodes a try that ends at `until_ms`. Returns false if its link has to greet the node first.
 *  If the node would not take the request, the job is refused and the buffer is left empty. */
bool dispatch_encode (dispatch_t *job, cw_client_t *client, request_t *request, uint64_t now_ms,
                      uint64_t until_ms, buffer_t *buffer);

typedef enum { DISPATCH_RETRY, DISPATCH_PAUSE, DISPATCH_END } dispatch_step_t;

/*  These return the job's next step after a try was refused, or got no reply. `sent` says that the
 *  request has left this process, and `timed_out` that the try was given up while its connection
 *  was still up. */
dispatch_step_t dispatch_after_refusal (dispatch_t *job, cw_client_t *client, uint64_t now_ms);
dispatch_step_t dispatch_after_loss (dispatch_t *job, cw_client_t *client, bool sent,
                                     bool timed_out, uint64_t now_ms);

/*  Returns how long a blocking call waits before it repeats a round, or reports `overloaded`. Many
 *  threads that call again at once would leave the nodes no time for anything but refusals. */
uint32_t dispatch_rest_ms (const dispatch_t *job, const cw_client_t *client, uint64_t now_ms);
/*  Returns the status of a job that has ended, writes the message of a failure, and frees what the
 *  job owns. */
cw_status_t dispatch_conclude (dispatch_t *job, cw_client_t *client,
                               char message[CALL_MESSAGE_CHARS]);

#endif
