/*  call.h - one request with its retries and failovers, up to its deadline.
 *
 *  Once a try of a write has an unknown outcome, a later "nothing was stored" applies only to the
 *  later try. The call as a whole then ends as `unknown`.
 */
#ifndef CARTWHEEL_CALL_H
#define CARTWHEEL_CALL_H

#include "cartwheel.h"
#include "link.h"

#include <sys/types.h>

/*  The time-out is divided among this many nodes at most. Shorter tries would fail on a slow
 *  cluster. */
#define CALL_SHARES 3u
/*  Limit of a first try if other nodes remain; a node's default time-out. Later tries get their
 *  full share, in case the whole cluster is slow. */
#define CALL_TRY_MS 1000u
/*  Limit of the wait for a connection if another node remains. Connecting continues, and the node
 *  is tried again later. */
#define CALL_CONNECT_MS 100u
/*  The same limit for resending a write to a node that may have received it. */
#define CALL_CONNECT_AGAIN_MS 250u

struct cw_client {
    pid_t process;           /* owner of the connections; a forked child opens its own */
    cw_certificate_t *own;   /* with CURVE; else NULL */
    link_t *links;           /* to the nodes of cw_new, then to those that only the ring names */
    size_t count;            /* of all links */
    size_t given;            /* the first links, those of cw_new */
    struct tickets *tickets; /* for adds, from earlier replies (ticket_cache.h); NULL: none */
    uint64_t *doubts;        /* of writes that ended in doubt (resend.h); NULL: none */
    size_t reach;            /* the current call may use this many links */
    size_t current;          /* the node of cw_new that replied last */
    struct homes *homes;     /* state of direct routing; NULL: it is off */
    bool greets;             /* also the first write on a connection has `until` (greeting.h) */
    cw_quorum_t quorum;
    bool discovers; /* see detour.h */
    bool gateway;   /* it borrows the directory, learns at once, and asks nothing about one node */
    struct directory *directory;
    uint64_t learn_ms; /* when to ask for the members again */
    int timeout_ms;
    uint64_t id; /* of the last try; starts at a random number */
    cw_traffic_t traffic;
    cw_log_t *log; /* may be NULL */
    void *log_argument;
    char error[LIMIT_SENTENCE_BYTES + 512];
};

typedef struct {
    request_t request;      /* without id and timeout, which each try sets */
    bool write;             /* an unanswered try may have changed something */
    bool keyed;             /* concerns request.key, so the key's homes are preferred */
    int timeout_ms;         /* 0: the client's */
    const schema_t *schema; /* of the reply */
    void *reply;            /* out: points into `frame`; clear it after CW_OK and CW_NOT_FOUND */
    bytes_t frame;          /* out: the caller owns it after CW_OK and CW_NOT_FOUND; else empty */
    uint64_t clock_ms;      /* out: the node's clock in the reply; 0: absent */
    bytes_t region;         /* out: the node's, a view of `frame`; may be empty */
    bool is_void;           /* out: an add's ticket is void, and no node will count it */
} call_t;

/*  Runs the call and returns its status. Any status but CW_OK sets the client's error. `check`,
 *  which may be NULL, rejects a reply that lacks a required field. */
cw_status_t call_run (cw_client_t *client, call_t *call, bool (*check) (const void *reply));

#define CALL_MESSAGE_CHARS (LIMIT_SENTENCE_BYTES + 1)

/*  Decodes the reply in call->frame, and copies the node's message to `message`. If the reply does
 *  not fit the op, returns CW_INTERNAL with the reason in `message`. */
cw_status_t call_read (call_t *call, char message[CALL_MESSAGE_CHARS],
                       bool (*check) (const void *reply));
/*  Its second half, for a reply with `ok` or `not_found`. Returns -1 for CW_INTERNAL. */
int call_decode (call_t *call, char message[CALL_MESSAGE_CHARS], bool (*check) (const void *reply));
/*  Whether this status applies only to its own try, so that an earlier try stays in doubt. */
bool call_leaves_doubt (cw_status_t status);
/*  Whether this status is final, so that no other node is tried. */
bool call_settles (cw_status_t status, bool write);

/*  The end of a call that begins now. `timeout_ms` 0: the client's. */
uint64_t call_deadline_ms (const cw_client_t *client, int timeout_ms);

/*  Call this before sending. After a fork, it gives the child its own connections and tickets. */
void call_begin (cw_client_t *client);

/*  Adds links to the nodes of cw_new, in turn, until there are `count`. Not with direct routing. */
void call_add_links (cw_client_t *client, size_t count);

/*  Sets the client's error and returns the status. */
cw_status_t call_fail (cw_client_t *client, cw_status_t status, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));

#endif
