/*  dispatch.h - a job of the dispatcher, and what its caller is told about its tries. */
#ifndef CARTWHEEL_CLIENT_DISPATCH_H
#define CARTWHEEL_CLIENT_DISPATCH_H

#include <sys/queue.h>

#include "resend.h"
#include "ticket_holder.h"

/*  A request from dispatcher_start until dispatcher_next returns it. Embed it in your struct. */
typedef struct dispatch {
    /* Set by the caller: */
    uint64_t deadline_ms; /* for all tries, on the clock of clock.h */
    uint32_t try_ms;      /* for one try; it doubles once all nodes have been too slow */
    uint32_t link;        /* with `connections`, the one to prefer; later that of the last try */
    /* Internal: */
    TAILQ_ENTRY (dispatch) queue;
    uint64_t id;       /* of the current try */
    uint64_t began_ms; /* when it was sent, or began to wait for its connection */
    uint64_t until_ms; /* its time-out */
    uint64_t asked;    /* a bit for each node that has failed in this round */
    char *message;     /* of the last refusal; owned */
    ticket_holder_t holder;
    resend_t resend;
    uint32_t bytes;     /* of the request and its expected reply */
    uint32_t refusals;  /* that came at once */
    cw_status_t status; /* of the last reply; CW_NO_NODE: no node was reached */
    bool write;
    bool sent;
    bool doubtful; /* a try of this write has an unknown outcome */
    bool repeats;  /* this try goes to the node of the last one, which knows the put_id */
} dispatch_t;

/*  Whether the request is a `restore`: a write without a put_id or a ticket. */
bool dispatch_restores (const request_t *request);

/*  Records a failure as the job's latest. `message` is copied, and may be empty. */
void dispatch_refuse (dispatch_t *job, cw_status_t status, const char *message);

/*  Returns the status of a job that has ended, writes the reason of a failure, and frees what the
 *  job owns. The client has so many `nodes`. */
cw_status_t dispatch_conclude (dispatch_t *job, cw_client_t *client, size_t nodes,
                               char message[CALL_MESSAGE_CHARS]);

#endif
