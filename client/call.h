/*  call.h - one request, and what its reply means. dispatcher.h has the rules of its tries. */
#ifndef CARTWHEEL_CALL_H
#define CARTWHEEL_CALL_H

#include "cartwheel.h"
#include "clock.h"
#include "messages/absence.h"

typedef struct call {
    request_t request;                 /* without id and timeout, which each try sets */
    bool write;                        /* an unanswered try may have changed something */
    bool keyed;                        /* concerns request.key, so the key's homes are preferred */
    int timeout_ms;                    /* 0: the client's */
    cw_quorum_t quorum;                /* for blocking_call: as in dispatch_t */
    struct replace *replace;           /* likewise */
    absence_t *absence;                /* out: makes it a job with `before_write`; else NULL */
    const schema_t *schema;            /* of the reply */
    bool (*check) (const void *reply); /* tests for required fields; may be NULL */
    void *reply;   /* out: points into `frame`; clear it after CW_OK and CW_NOT_FOUND */
    bytes_t frame; /* out: the caller owns it after CW_OK and CW_NOT_FOUND; else empty */
    bool is_void;  /* out: the increment's ticket is void, and no node will count it */
} call_t;

#define CALL_MESSAGE_CHARS (LIMIT_SENTENCE_BYTES + 1)

/*  Copies a node's text so that it is safe to log: one line, no control bytes. */
void call_copy_text (char *text, size_t max_bytes, bytes_t message);

/*  Returns the status of a reply, whose common fields are in `head`. A good reply is copied and
 *  decoded, if the call has a schema. Otherwise `message` says why. */
cw_status_t call_read (call_t *call, const write_reply_t *head, bytes_t reply,
                       char message[CALL_MESSAGE_CHARS]);

typedef struct {
    reason_t reason; /* REASON_NONE also if it is unknown, or belongs to another status */
    uint64_t limit;  /* of REASON_SIBLINGS_LIMIT; else 0 */
    bool late;
} call_refusal_t;

call_refusal_t call_read_refusal (bytes_t reply);
/*  Whether this status applies only to its own try, so that an earlier try stays in doubt. */
bool call_leaves_doubt (cw_status_t status);
/*  Whether this status is final, so that no other node is tried. */
bool call_settles (cw_status_t status, bool write);

/*  The time-out and the end of a call that begins now. `timeout_ms` 0: the client's. */
uint32_t call_timeout_ms (const cw_client_t *client, int timeout_ms);
uint64_t call_deadline_ms (const cw_client_t *client, int timeout_ms);
/*  Returns the quorum of a call that begins now and names `own`. It is not CW_QUORUM_LOCAL, so a
 *  later cw_set_quorum does not change it. */
cw_quorum_t call_quorum (const cw_client_t *client, cw_quorum_t own);

/*  Returns the first link from `first` on that leads to this node, or SIZE_MAX. `key` counts only
 *  with CURVE, and not for a given link. */
size_t call_find_link (const cw_client_t *client, size_t first, const char *endpoint,
                       const uint8_t *key);
/*  Adds a closed link, and returns its index. It takes the first place that is unconnected, and
 *  neither given, listed nor in the ring. All links may move, but each keeps its index. */
size_t call_add_link (cw_client_t *client, const char *endpoint, const uint8_t *key);
/*  Adds links to the nodes of cw_new, in turn, until there are `count`. Only before the first
 *  call. */
void call_add_links (cw_client_t *client, size_t count);

/*  Returns the number of links to the nodes of cw_new. */
size_t call_count_links (const cw_client_t *client);
/*  Returns the id of a link's connection, which differs for each socket, or 0 without one. */
uint64_t call_connection (const cw_client_t *client, size_t link);
/*  Returns why the link that has come furthest could not connect, as the end of a sentence. The
 *  text may be empty. */
const char *call_connection_failure (const cw_client_t *client);
/*  Returns true if the last call, which had this status, found a node that turned the client away.
 *  A missing right is no such refusal. */
bool call_was_turned_away (const cw_client_t *client, cw_status_t status);
/*  Whether the link's failure suggests that the node has another key than the client expects. */
bool call_meets_other_key (const cw_client_t *client, size_t link);
/*  Whether the machine of each given endpoint has said that nothing listens there. */
bool call_is_refused (const cw_client_t *client);
/*  Returns true if this is the only given endpoint, and nothing has accepted a connection there. */
bool call_finds_nothing_at (const cw_client_t *client, const char *endpoint);

/*  Sets this thread's error on the client, without a reason, and returns the status. */
cw_status_t call_fail (cw_client_t *client, cw_status_t status, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));
/*  Sets that error as it is. An empty one stands for success. */
void call_set_error (cw_client_t *client, reason_t reason, const char *error);
/*  These set and return the reason of that error. */
void call_set_reason (cw_client_t *client, reason_t reason);
reason_t call_reason (const cw_client_t *client);

#endif
