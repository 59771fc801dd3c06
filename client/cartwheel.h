/*  cartwheel.h - libcartwheel, the C client of Cartwheel, an always-writeable key-value store.
 *
 *  This file is the library's manual; protocol.md has the store's promises. A minimal program:
 *
 *      cw_client_t *client = cw_new ("tcp://127.0.0.1:7101", 2000);
 *      if (cw_set (client, "greeting", 8, "hello", 5) != CW_OK)
 *          fprintf (stderr, "%s\n", cw_error (client));
 *      cw_destroy (&client);
 *
 *  cw_put replaces only the versions that its context covers. Other values remain as siblings until
 *  the application merges them, so no write is lost. cw_set reads first and replaces what it read.
 *
 *  All threads may share one client (see cw_client_t). The library drops and counts malformed
 *  replies: nothing that a node sends can end the process. Running out of memory does end it.
 */
#ifndef CARTWHEEL_CLIENT_H
#define CARTWHEEL_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/*  The outcome of a request. CW_NO_NODE comes from the library. The others are statuses of the
 *  protocol (docs/reference/protocol.md, Replies). */
typedef enum {
    CW_OK,                /* done */
    CW_NOT_FOUND,         /* a get of a key that has no live value */
    CW_BAD_REQUEST,       /* the request is malformed */
    CW_BAD_CONTEXT,       /* the context is damaged, or belongs to another key */
    CW_TOO_LARGE,         /* key or value over its limit */
    CW_TOO_MANY_SIBLINGS, /* read the key, merge its siblings, and put the result */
    CW_UNAVAILABLE,       /* too few replicas are reachable; nothing was stored */
    CW_TIMEOUT,           /* a read got too few replies in time */
    CW_UNKNOWN,           /* a write may or may not be stored: repeat it with the same put_id */
    CW_OVERLOADED,        /* every node that was tried sheds load; nothing was stored */
    CW_READ_ONLY,         /* the disk is full or failing; nothing was stored */
    CW_FORBIDDEN,         /* the client's certificate does not allow this */
    CW_INTERNAL,          /* a fault of the node, which it logs */
    CW_NO_NODE,           /* no node could be reached in time; nothing was sent */
    CW_CHANGED            /* the key has changed since its tag was read; nothing was stored */
} cw_status_t;

/*  "ok", "not_found", ..., "no_node". */
const char *cw_status_name (cw_status_t status);

/*  A byte string. In a result, the result owns the bytes; in an option, the caller does. */
typedef struct {
    const void *data;
    size_t size;
} cw_bytes_t;

/*  Any number of threads may use one client at the same time, with every call. Their requests share
 *  connections, so one client for the whole process is fastest. The library starts no thread for
 *  requests: one of the waiting callers sends and receives for all. An event loop uses cw_start.
 *
 *  A callback runs with no lock held, and holds up only its own thread. No call is a cancellation
 *  point, and none may be made in a signal handler. The child of a fork may use the client,
 *  whatever other threads were doing. It opens connections of its own. */
typedef struct cw_client cw_client_t;

/*  Creates a client. `endpoints` lists nodes as [tcp://]HOST[:PORT], separated by spaces or commas.
 *  The default port is 7101. Any node serves any key, so give each client all, in its own order.
 *
 *  The client starts with the first node, and connects on demand. If a node does not reply or
 *  cannot serve a request, the client tries the next one. It stays with the node that served it,
 *  and tries a failed node last for a while. Each lookup of a host name has a thread of its own.
 *
 *  `timeout_ms` (1 .. 3600000) limits each request, including all retries. Returns NULL with errno
 *  EINVAL if the time-out is out of range, or `endpoints` has no endpoint or more than 256. */
cw_client_t *cw_new (const char *endpoints, int timeout_ms);

#define CW_KEY_BYTES 32

/*  The CURVE certificate of a client or a node. */
typedef struct {
    uint8_t public_key[CW_KEY_BYTES];
    uint8_t secret_key[CW_KEY_BYTES]; /* unused in a node's certificate */
} cw_certificate_t;

/*  Reads a certificate file made by `cartwheel keygen` or CZMQ. If `own` is true, also reads the
 *  secret key, from FILE_secret or from FILE itself. Only its owner may have read or write
 *  permission on the file with the secret key.
 *  Returns 0, or -1 with the cause and the remedy in `why`, a buffer of `size` bytes. */
int cw_read_certificate (cw_certificate_t *certificate, const char *file, bool own, char *why,
                         size_t size);

/*  Like cw_new, for nodes with security/curve = yes. `own` is the client's certificate. Each node
 *  needs its public part in security/clients or security/operators. `nodes` has one certificate for
 *  each endpoint, in the same order. Both are copied. `zmq_context` is ignored; pass NULL.
 *
 *  Also returns NULL if `nodes_count` differs from the number of endpoints, or, with ENOTSUP, if
 *  libsodium cannot start. A node does not reply to an unknown client, so calls get CW_NO_NODE. */
cw_client_t *cw_new_curve (void *zmq_context, const char *endpoints, int timeout_ms,
                           const cw_certificate_t *own, const cw_certificate_t *nodes,
                           size_t nodes_count);

/*  Like cw_new, with a token from `cartwheel user add`. If `endpoints` is NULL, the token names the
 *  nodes, and clients spread over those in the region of its first node. Also returns NULL with
 *  EINVAL if the text is no token. If the nodes do not know the token, or it lacks a right, calls
 *  return CW_FORBIDDEN. */
cw_client_t *cw_new_token (const char *token, const char *endpoints, int timeout_ms);

/*  A cluster's arguments for cw_new or cw_new_curve. Free them with cw_cluster_clear. */
typedef struct {
    char *endpoints;
    cw_certificate_t *own;   /* with CURVE; else NULL */
    cw_certificate_t *nodes; /* with CURVE, one for each endpoint, in order; else NULL */
    size_t nodes_count;
} cw_cluster_t;

/*  Finds the cluster to connect to. Uses the first of these that is set: `endpoints` (may be NULL),
 *  $CARTWHEEL_NODE, the cluster file, tcp://127.0.0.1:7101. The cluster file is $CARTWHEEL_CLUSTER,
 *  else ~/.config/cartwheel/cluster, else /etc/cartwheel/cluster:
 *
 *      certificate = anna.cert     # with CURVE: your own; relative to this file's folder
 *      node = tcp://10.0.0.1:7101
 *          key = node1.cert        # with CURVE: the node's public certificate
 *      node = tcp://10.0.0.2:7101
 *          key = node2.cert
 *
 *  A token, from $CARTWHEEL_TOKEN or else a line `token = cwu1_...`, replaces all certificates. It
 *  also names nodes, which are used unless the file with the `token` line has `node` lines too.
 *  Those in the region of its first node come in a random order.
 *
 *  If the file lists all given endpoints, their keys come from it. Returns -1 with an empty cluster
 *  and the cause in `why` (`size` bytes), or 0 with `why` empty or a warning for the user. */
int cw_find_cluster (cw_cluster_t *cluster, const char *endpoints, char *why, size_t size);
/*  Frees the contents and zeroes the struct. May be called twice. */
void cw_cluster_clear (cw_cluster_t *cluster);

/*  Creates a client of the cluster that cw_find_cluster finds. On failure, returns NULL with the
 *  cause in `why`. Otherwise `why` is empty, or warns that all users may read the token. */
cw_client_t *cw_open (int timeout_ms, char *why, size_t size);

/*  Turns direct routing on or off (Dynamo 6.4, client-driven coordination). It is off by default.
 *  With it, get, put, delete and update go straight to a node that holds the key, which saves one
 *  hop. All other requests go to the nodes of cw_new.
 *
 *  The client fetches the ring at the start, every 10 s, and sooner after a node fails. No request
 *  waits for the ring or for a new connection. If the homes of a key are unknown, not connected or
 *  unable to serve it, the request goes to the nodes of cw_new.
 *
 *  The client opens at most 128 further connections, one file descriptor each. It closes those to
 *  nodes that leave the ring. It must reach every node at the endpoint that the node announces, so
 *  leave this off behind a load balancer or a firewall. It pays off with many requests. */
void cw_set_direct (cw_client_t *self, bool direct);

/*  Turns discovery on or off. It is on, unless $CARTWHEEL_DISCOVERY is `off`. With it, the client
 *  learns the cluster's members after its first request about a key. While all nodes of cw_new
 *  fail, such requests go to a member that has shown the same cluster id. Calls about a node, such
 *  as cw_status, cw_leave and cw_backup, never do. Direct routing replaces discovery. With either,
 *  cw_many sends its requests to the owners of their keys, where it can reach them. */
void cw_set_discovery (cw_client_t *self, bool discovery);

/*  In a cluster with regions, the regions in which a request needs its r or w replicas. Each struct
 *  of further options has a `quorum` for its own call. There 0, which is CW_QUORUM_LOCAL, leaves
 *  the choice to cw_set_quorum. */
typedef enum {
    CW_QUORUM_LOCAL,       /* that of the node which serves it; the default */
    CW_QUORUM_EACH,        /* all; fails while one is cut off */
    CW_QUORUM_ALWAYS_LOCAL /* local, even if the client's default is CW_QUORUM_EACH */
} cw_quorum_t;

/*  Sets the default quorum of the reads, writes and listings that begin later, in any thread. */
void cw_set_quorum (cw_client_t *self, cw_quorum_t quorum);

/*  Frees the client and sets the pointer to NULL. No other thread may be in a call of it. It first
 *  ends the open calls of cw_start without waiting, and calls their `done`: a write that was sent
 *  ends as CW_UNKNOWN. A node may still run an unanswered request. */
void cw_destroy (cw_client_t **self_p);

/*  Describes the failure of the calling thread's last call on this client, and the remedy; empty
 *  after CW_OK. A thread that has made no call gets that of the client's last call. The client owns
 *  the string, which is valid until the thread's next call. After the thread has ended, it is valid
 *  until the client's next call. Control bytes from a node become spaces. */
const char *cw_error (const cw_client_t *self);
/*  That failure's fixed word for programs (protocol.md, Reasons), or else an empty string. */
const char *cw_reason (const cw_client_t *self);

/*  The client's counters since cw_new. */
typedef struct {
    uint64_t requests;  /* calls that needed a node */
    uint64_t resends;   /* further tries after the first one */
    uint64_t failovers; /* switches to another node */
    uint64_t late;      /* replies to an abandoned try */
    uint64_t refused;   /* malformed replies and rings */
    uint64_t direct;    /* calls that began with a home of their key */
    uint64_t rings;     /* changed rings that the client adopted */
} cw_traffic_t;

void cw_traffic (const cw_client_t *self, cw_traffic_t *traffic);

/*  Called when a call fails over to another node. `sentence` names the failed node and the cause.
 *  It runs in the thread of that call, or in cw_process, and so may run in several threads at once.
 *  The callback must not use the client, and a child that it forks must not return from it. */
typedef void (cw_log_t) (void *argument, const char *sentence);

/*  Sets the log callback. NULL, the default, turns logging off. A call that another thread has
 *  begun may still use the earlier callback. */
void cw_set_log (cw_client_t *self, cw_log_t *log, void *argument);

/*  A call that has ended. A later release may add members. */
typedef struct {
    /* The function's name without `cw_` and from `_with` on, such as "get" or "remove_key". For
     * cw_start it is the call's op, and for cartwheel_admin.h that of the request. */
    const char *op;
    cw_bytes_t key;       /* empty if it has no valid one, as in a batch or a listing */
    cw_status_t status;   /* In a batch, that of the last failure, or else CW_OK. */
    uint64_t duration_us; /* as the program has seen it, with all waits and callbacks */
    const char *node;     /* the endpoint of its last try; NULL: nothing was sent */
    unsigned tries;       /* of all its requests: a set reads and writes, and a skipped one has 0 */
} cw_report_t;

/*  Called once for each call of the program, just before that returns or gets its `done`. It runs
 *  in the same thread, and so may run in several at once. The report is valid until it returns. It
 *  may use cw_error and cw_reason, but make no other call of the client. */
typedef void (cw_hook_t) (void *argument, const cw_report_t *report);

/*  Sets the hook for the calls that begin later. NULL, the default, turns it off. A call that
 *  another thread has begun may still use the earlier hook. */
void cw_set_hook (cw_client_t *self, cw_hook_t *hook, void *argument);

/*  The release of the library, such as "0.4.0". */
const char *cw_version (void);

/* ---- get, put, delete ---- */

#define CW_PUT_ID_BYTES 16

/*  Options of a request. All are optional: pass {0} or NULL for the defaults. */
typedef struct {
    cw_bytes_t context; /* put, delete: from the reply that the write is based on; may be empty */
    cw_bytes_t floor;   /* get: if the reply does not cover this context, it is `stale` */
    /* put, delete: CW_PUT_ID_BYTES random bytes, the same for each retry. If NULL, the library
     * generates an id for this call. */
    const uint8_t *put_id;
    unsigned r;     /* get: replicas that must reply; 0: the cluster's default */
    unsigned w;     /* put, delete: replicas that must store it; 0: the cluster's default */
    bool strict;    /* only owners count towards the quorum, no fallbacks */
    bool explain;   /* cw_result_t.reply reports what each replica did */
    int timeout_ms; /* 1 .. 3600000 for this request; 0: the client's */
} cw_options_t;

/*  The result of a request. Initialise it with {0}. It owns all its bytes, and the next call that
 *  uses it frees them. After a failure it has no values but keeps its previous context, so the call
 *  can be repeated with it. */
typedef struct {
    cw_bytes_t *values; /* get: the distinct live siblings; if several, merge them and put */
    size_t count;
    cw_bytes_t context; /* for the next put or delete of this key */
    unsigned acks;      /* put, delete: nodes that acknowledged the write */
    bool stale;         /* get: the reply does not cover the floor, or may lack fields */
    cw_bytes_t reply;   /* the whole reply, a well-formed MessagePack map */
} cw_result_t;

/*  Frees the contents and zeroes the struct. May be called twice. */
void cw_result_clear (cw_result_t *result);

/*  Reads all live values of a key. Returns CW_OK if the key has a value or a count (cw_count).
 *  CW_NOT_FOUND also comes with a context, which a put may carry. If a node does not reply or
 *  cannot serve the request, the client tries the next one. */
cw_status_t cw_get (cw_client_t *self, const void *key, size_t key_size,
                    const cw_options_t *options, cw_result_t *result);

/*  Stores a value. It replaces exactly the versions that the context covers: none without a
 *  context. `options` may point into `result`, so one result can carry a chain of puts. `result`
 *  may be NULL.
 *
 *  If its node fails, the client resends the put, to the same node or to the next one. Each try has
 *  the same put_id and context, so a read returns the value once while it is live. After
 *  CW_UNKNOWN, either read first, or repeat the call with the same options->put_id. */
cw_status_t cw_put (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size, const cw_options_t *options, cw_result_t *result);

/*  Further options of a put; cw_options_t cannot grow. Initialise with {.size = sizeof
 *  (cw_put_options_t)}. A later release may add members, and treats those beyond `size` as 0. */
typedef struct {
    size_t size;
    uint32_t ttl;     /* seconds until the value expires: 1 .. 315360000; 0: never */
    cw_bytes_t field; /* the field to write: 1 .. 255 bytes; empty: the key's own value */
    /* Instead of a ttl: the value ends when the key would have. The context should be of a get with
     * `times`, as in cw_set_with and cw_update_with. */
    bool keep_ttl;
    cw_bytes_t if_unchanged; /* from cw_tag, in place of a context: a conditional write */
    bool again; /* This repeats a conditional write that ended as CW_UNKNOWN in another client. */
    size_t : 0;
    cw_quorum_t quorum;
} cw_put_options_t;

/*  Like cw_put; `with` may be NULL. */
cw_status_t cw_put_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result);

/*  Deletes exactly the versions that options->context covers; a concurrent put survives. Returns
 *  CW_OK even if nothing was left to delete. Retries work as for a put. `result` may be NULL. */
cw_status_t cw_delete (cw_client_t *self, const void *key, size_t key_size,
                       const cw_options_t *options, cw_result_t *result);

/*  Adds `amount` (-2^53 .. 2^53) to the count of a key. Uses the options w, strict and timeout_ms.
 *  - CW_OK: the amount was counted once, regardless of retries. `count`, which may be NULL,
 *    receives the new count, which may lack concurrent increments.
 *  - CW_UNKNOWN: the amount was counted once or not at all. There is no way to find out, so do not
 *    add it again.
 *  - Any other status: nothing was counted. */
cw_status_t cw_add (cw_client_t *self, const void *key, size_t key_size, int64_t amount,
                    const cw_options_t *options, int64_t *count);

/*  Further options of an add. Initialise with {.size = sizeof (cw_add_options_t)}. */
typedef struct {
    size_t size;
    cw_bytes_t field; /* the field to add to; empty: the key's own count */
    uint32_t ttl;     /* seconds until the whole key ends (see cw_expire); 0: its end stays */
    size_t : 0;
    cw_quorum_t quorum;
} cw_add_options_t;

/*  Like cw_add; `with` may be NULL. */
cw_status_t cw_add_with (cw_client_t *self, const void *key, size_t key_size, int64_t amount,
                         const cw_options_t *options, const cw_add_options_t *with, int64_t *count);

/*  Returns whether the result of a get or a CW_ADD has a count. `count` receives it, or 0. */
bool cw_count (const cw_result_t *result, int64_t *count);

/*  A field of a key: a named value that is merged independently of the other fields. */
typedef struct {
    cw_bytes_t name;
    cw_bytes_t *values; /* the distinct live siblings */
    size_t count;
    bool counted; /* the field has a count (cw_add_with) */
    int64_t sum;  /* that count, or 0 */
} cw_field_t;

/*  All fields of a key that have a value or a count, sorted by name. Initialise with {0}; each call
 *  frees the previous contents. The bytes belong to the result of the same call. */
typedef struct {
    cw_field_t *items;
    size_t count;
} cw_fields_t;

/*  Frees the contents and zeroes the struct. May be called twice. */
void cw_fields_clear (cw_fields_t *fields);

/*  Further options of a get. Initialise with {.size = sizeof (cw_get_options_t)}. */
typedef struct {
    size_t size;
    cw_bytes_t field;    /* the field to read; empty: the key's own value */
    cw_fields_t *fields; /* if set, receives all fields; the result has the key's own value */
    bool times;          /* for cw_times */
    bool newest; /* of siblings, only the value that was written last; the context covers all */
    size_t : 0;
    bool decided; /* a linearizable read, for cw_tag and cw_revision */
    size_t : 0;
    /* Adds each count to the values that are numbers, as Redis clients see them. A count without a
     * value becomes one, whose times are 0. The counts are still reported. */
    bool sum;
    size_t : 0;
    cw_quorum_t quorum;
} cw_get_options_t;

/*  Like cw_get; `with` may be NULL. The result's context covers the part that was read: one field,
 *  or the whole key. If no owner answers a get of all fields, the result is `stale`. */
cw_status_t cw_get_with (cw_client_t *self, const void *key, size_t key_size,
                         const cw_options_t *options, const cw_get_options_t *with,
                         cw_result_t *result);

/*  After CW_NOT_FOUND for a key's own value: whether the key has fields. */
bool cw_has_fields (const cw_result_t *result);

/*  Whether a result rests on owners that are catching up, and so may lack acknowledged writes
 *  (docs/reference/edge-cases.md, Owners that catch up). */
bool cw_is_catching_up (const cw_result_t *result);

/*  The times of a value, in ms since 1970. */
typedef struct {
    uint64_t written;
    uint64_t ends; /* the earlier of the value's end and the key's; 0: never */
} cw_time_t;

/*  The times of a result. Initialise with {0}. */
typedef struct {
    cw_time_t *values;  /* [k] belongs to result.values[k] */
    cw_time_t **fields; /* [i][k] belongs to fields.items[i].values[k] */
    size_t fields_count;
    uint64_t ends;   /* when all that was asked for has ended, in ms since 1970; 0: never */
    uint64_t ttl_ms; /* the time that was left until then */
} cw_times_t;

/*  Replaces `times` by those of a get with `times`, or of a CW_TTL. Other gets have times of 0. */
void cw_times (const cw_result_t *result, cw_times_t *times);
/*  Frees the contents and zeroes the struct. May be called twice. */
void cw_times_clear (cw_times_t *times);

/*  Further options of a delete. Initialise with {.size = sizeof (cw_delete_options_t)}. */
typedef struct {
    size_t size;
    cw_bytes_t field;        /* the field to delete; empty: everything that the context covers */
    cw_bytes_t if_unchanged; /* as in cw_put_options_t */
    bool again;
    size_t : 0;
    cw_quorum_t quorum;
} cw_delete_options_t;

/*  Like cw_delete; `with` may be NULL. */
cw_status_t cw_delete_with (cw_client_t *self, const void *key, size_t key_size,
                            const cw_options_t *options, const cw_delete_options_t *with,
                            cw_result_t *result);

/*  The application's merge function. It combines all live siblings of a key into one value, and
 *  applies the update's change. `count` is 0 if the key has no value. Allocate the bytes of
 *  `merged` with malloc; the library frees them. {0} is an empty value. Return 0, or anything else
 *  to leave the key unchanged.
 *
 *  One update may call the function again, with its earlier output among the siblings. The change
 *  must therefore be idempotent. */
typedef int (cw_merge_t) (void *argument, const cw_bytes_t *siblings, size_t count,
                          cw_bytes_t *merged);

/*  Reads a key, calls `merge`, and puts the merged value over the versions read. Then reads the key
 *  again, and repeats the merge a few times at most while concurrent writes leave siblings. An
 *  unchanged value is not written. If no owner of the key answers, `merge` may get no siblings
 *  although the key has a value. Its result then becomes a sibling of that value.
 *
 *  `options` applies to each request, with four exceptions. `context` is ignored, and `timeout_ms`
 *  limits the whole update. `floor` applies to the first read, and `put_id` to the first put.
 *
 *  - CW_OK: the last value is stored. `result`, which may be NULL, holds the last reply: of a get,
 *    usually with one value, or of a put.
 *  - CW_NOT_FOUND: the key has no value, and the merge produced none.
 *  - Other statuses are those of a get or a put. After CW_UNKNOWN, call again. */
cw_status_t cw_update (cw_client_t *self, const void *key, size_t key_size, cw_merge_t *merge,
                       void *argument, const cw_options_t *options, cw_result_t *result);

/*  Like cw_update. `with` applies to the puts and may be NULL; its field is also the field to read.
 *  With a ttl, the first put is sent even if the value is unchanged. To renew, use cw_expire. */
cw_status_t cw_update_with (cw_client_t *self, const void *key, size_t key_size, cw_merge_t *merge,
                            void *argument, const cw_options_t *options,
                            const cw_put_options_t *with, cw_result_t *result);

/*  Fills 16 bytes for cw_options_t.put_id from the system's random generator. */
void cw_put_id (uint8_t put_id[CW_PUT_ID_BYTES]);

/* ---- the end of a key ---- */

/*  Makes a key end in `seconds` (1 .. 315360000), with its values, fields and counts. No value is
 *  written, so nothing that was deleted comes back. Returns CW_NOT_FOUND if the key has nothing.
 *  Options and retries are those of a put, without a context. */
cw_status_t cw_expire (cw_client_t *self, const void *key, size_t key_size, uint32_t seconds,
                       const cw_options_t *options);
/*  Like cw_expire, but removes the key's end. Fields with a ttl of their own keep it. */
cw_status_t cw_persist (cw_client_t *self, const void *key, size_t key_size,
                        const cw_options_t *options);
/*  `seconds` receives the time that a key has left, rounded up; 0: it never expires. Returns
 *  CW_NOT_FOUND if the key has nothing. `with` names a field, or is NULL. */
cw_status_t cw_ttl (cw_client_t *self, const void *key, size_t key_size,
                    const cw_options_t *options, const cw_get_options_t *with, uint32_t *seconds);

/* ---- several changes of one key ---- */

typedef enum {
    CW_GET,
    CW_PUT,
    CW_DELETE,
    CW_ADD,
    CW_WRITE,
    CW_EXPIRE,
    CW_PERSIST,
    CW_TTL,
    CW_SET,   /* as cw_set_with; it has the options of a put */
    CW_REMOVE /* as cw_remove_key, or with a `field` as cw_remove_field */
} cw_op_t;

typedef struct {
    cw_op_t op;       /* CW_PUT, CW_DELETE or CW_ADD */
    uint32_t ttl;     /* put: seconds until this value expires; 0: it ends with the key */
    cw_bytes_t field; /* empty: the key's own value or count; in a delete, the whole key */
    cw_bytes_t value; /* put */
    int64_t amount;   /* add */
} cw_change_t;

/*  The key's end after a write; set one at most, or none to leave it. Initialise with {.size =
 *  sizeof (cw_write_options_t)}. */
typedef struct {
    size_t size;
    uint32_t ttl;            /* as cw_expire */
    bool persist;            /* as cw_persist */
    bool keep_ttl;           /* as in cw_put_options_t */
    cw_bytes_t if_unchanged; /* as in cw_put_options_t */
    bool again;
    size_t : 0;
    cw_quorum_t quorum;
} cw_write_options_t;

/*  Makes 1 .. 32768 changes, of which a reader sees all or none. Puts and deletes remove what
 *  options->context covers; then the values and amounts are added. A field may have one change of
 *  each kind. All must fit one message (2 MiB by default). `with` and `result` may be NULL. With an
 *  add, the statuses are those of cw_add; else of cw_put. */
cw_status_t cw_write (cw_client_t *self, const void *key, size_t key_size,
                      const cw_change_t *changes, size_t count, const cw_options_t *options,
                      const cw_write_options_t *with, cw_result_t *result);
/*  Like cw_write, but reads the key's context first, and writes over that as cw_set_with does. The
 *  read downloads no other field. Pass no `result` unless you need it: its context covers the whole
 *  key, and so grows with the key's counters. */
cw_status_t cw_set_fields (cw_client_t *self, const void *key, size_t key_size,
                           const cw_change_t *changes, size_t count, const cw_options_t *options,
                           const cw_write_options_t *with, cw_result_t *result);
/*  Copies the new counts of a write's adds, in their order and `room` at most. Returns how many. */
size_t cw_counts (const cw_result_t *result, int64_t *counts, size_t room);

/* ---- conditional writes (docs/develop/conditional-writes.md) ---- */

/*  Returns the tag of a decided get, also after CW_NOT_FOUND, or of a conditional write. The result
 *  owns the tag. A write that passes it as `if_unchanged` returns CW_CHANGED if the key has changed
 *  since. After CW_UNKNOWN, repeat that write with the same put_id. Other results give an empty
 *  tag, which a write refuses. A conditional cw_write needs no changes if it sets the expiry time.
 *  Its CW_ADD is repeated like the other changes. */
cw_bytes_t cw_tag (const cw_result_t *result);
/*  Returns the revision that came with the tag, or 0. Each conditional write of a key raises it. */
uint64_t cw_revision (const cw_result_t *result);
/*  After any get, also CW_NOT_FOUND: whether the key has had a conditional write. A purge of the
 *  deleted key forgets that. */
bool cw_has_revision (const cw_result_t *result);

/*  Stores a value only if the key, or the field in `with`, does not exist. Otherwise returns
 *  CW_CHANGED, and `result` has the stored value. After CW_UNKNOWN, call again and compare that
 *  value with yours. `options` takes no put_id or context. The last three arguments may be NULL. */
cw_status_t cw_create (cw_client_t *self, const void *key, size_t key_size, const void *value,
                       size_t value_size, const cw_options_t *options, const cw_put_options_t *with,
                       cw_result_t *result);

/*  Like cw_update_with, but no other conditional write comes between its read and its put. `merge`
 *  may run several times, and only its last output is stored, so it need not be idempotent. If it
 *  declines, the status and `result` are those of the get, and result->acks is 0. After CW_UNKNOWN
 *  the change is made once or never. Options are as in cw_create. */
cw_status_t cw_update_atomic (cw_client_t *self, const void *key, size_t key_size,
                              cw_merge_t *merge, void *argument, const cw_options_t *options,
                              const cw_put_options_t *with, cw_result_t *result);

/* ---- short forms ---- */

/*  Replaces a key's value: reads the key, then puts with the context of that read. A value that
 *  another client writes in between remains as a sibling, so use cw_update for keys with concurrent
 *  writers. After `too_many_siblings` or `unknown` it begins again while time is left. Statuses are
 *  those of a get or a put. After CW_UNKNOWN, call again.
 *
 *  While a set is in flight, further ones of this client with the same key, field and options wait
 *  for it, in a thread for 50 ms at most. Only the last of them is sent. The skipped ones end as
 *  CW_OK or CW_UNKNOWN when it does, and are sent if it is refused. A set with a result, a put_id,
 *  a floor, `explain`, `keep_ttl` or `if_unchanged` is never skipped. */
cw_status_t cw_set (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size);

/*  Like cw_set. `options` applies to both requests, except that `context` is ignored and
 *  `timeout_ms` limits the two together. `with` and `result` belong to the put; a field in `with`
 *  is also the field to read. All three may be NULL. */
cw_status_t cw_set_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result);

/*  Removes a key with all its fields. It reads the key first, so a concurrent write survives.
 *  Returns CW_NOT_FOUND if the key was empty, and CW_UNAVAILABLE if none of its owners answers. */
cw_status_t cw_remove_key (cw_client_t *self, const void *key, size_t key_size);

/*  Returns CW_OK if the key has a value, a field or a count, and CW_NOT_FOUND if not. It fails
 *  like a get, but downloads no value. */
cw_status_t cw_exists (cw_client_t *self, const void *key, size_t key_size);

/*  Like cw_remove_key and cw_exists, for one field. Its name has 1 .. 255 bytes. */
cw_status_t cw_remove_field (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size);
cw_status_t cw_field_exists (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size);

/*  Returns the only value of a result, which owns it. If there is no value or more than one,
 *  returns NULL, and cw_error says which. */
const cw_bytes_t *cw_value (cw_client_t *self, const cw_result_t *result);

/*  Called for each key. Return 0 to continue, or anything else to stop. It may use the client. */
typedef int (cw_visit_t) (void *argument, const void *key, size_t key_size);

/*  Visits each key that begins with the prefix, in no particular order. Keys that are created or
 *  deleted meanwhile may or may not appear. After a failure, some keys were not visited. */
cw_status_t cw_each_key (cw_client_t *self, const void *prefix, size_t prefix_size,
                         cw_visit_t *visit, void *argument);

/* ---- batches ---- */

/*  One call of a batch, or of cw_start. Initialise with {0}. Each use frees the previous result. */
typedef struct {
    cw_op_t op;
    cw_bytes_t key;
    cw_bytes_t value;     /* put, set */
    cw_options_t options; /* as for a single call, but a batch ignores timeout_ms */
    cw_status_t status;   /* out */
    cw_result_t result;   /* out: free it with cw_result_clear */
} cw_call_t;

/*  Runs a batch, in no particular order, also among the calls of one key. Up to 256 calls or 4 MiB
 *  of values are in flight. A call goes to an owner of its key once the client knows one, else to a
 *  node of cw_new. A call that its node cannot complete goes to the next nodes in rotation.
 *
 *  The client's time-out restarts whenever a call completes, so it limits the time without
 *  progress. Returns the number of calls whose status is neither CW_OK nor CW_NOT_FOUND. cw_error
 *  describes the last of them. */
size_t cw_many (cw_client_t *self, cw_call_t *calls, size_t count);

/*  Further options of a cw_call_t, which cannot grow. Initialise with {.size = sizeof
 *  (cw_call_options_t)}. */
typedef struct {
    size_t size;
    uint32_t ttl;               /* put: of the value; add, write, expire: of the key */
    cw_bytes_t field;           /* empty: as in a single call */
    cw_fields_t *fields;        /* get: as in cw_get_options_t; each call needs its own */
    bool times, newest;         /* get */
    bool keep_ttl;              /* put, write */
    bool persist;               /* write */
    int64_t amount;             /* add; its statuses are those of cw_add */
    const cw_change_t *changes; /* write */
    size_t changes_count;
    cw_bytes_t if_unchanged; /* put, delete, write */
    bool again;
    bool decided; /* get */
    size_t : 0;
    bool sum; /* get */
    size_t : 0;
    cw_quorum_t quorum;
    bool with_result; /* CW_SET of cw_start: it gets a result, and so is never skipped */
} cw_call_options_t;

/*  Like cw_many. `with` is NULL, or an array with one element for each call. The `size` of the
 *  first element applies to all. If it is not set, each call fails with CW_BAD_REQUEST. So does a
 *  call with a member that is not for its op. CW_ADD, CW_WRITE and CW_EXPIRE need `with`. */
size_t cw_many_with (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with,
                     size_t count);

/* ---- event loops ---- */

/*  Takes a call of cw_start that has ended, with its `status` and `result`. `error` is empty after
 *  CW_OK, and valid until the function returns. cw_error and cw_reason tell of this call too.
 *
 *  It runs exactly once for each call, inside cw_process or cw_destroy, and may make any call. Once
 *  cw_destroy has begun, a call that it starts fails at once as CW_NO_NODE, so do not retry
 *  then. */
typedef void (cw_done_t) (void *argument, cw_call_t *call, const char *error);

/*  Begins a call, and returns without waiting, even for a name lookup. `with` may be NULL. `call`,
 *  `with` and all their bytes are borrowed until `done`; the caller then frees the result. An
 *  invalid call gets its `done` like any other. CW_SET may be skipped like cw_set, and so has an
 *  empty result unless an option rules that out, such as `with_result`.
 *
 *  The calls on one key take effect in the order in which they were started, and before a later
 *  blocking call or batch. Calls whose order cannot matter overlap: reads, increments with the same
 *  ttl, and writes of different fields. A write that has ended as CW_UNKNOWN may still take effect
 *  later.
 *
 *  The call's time-out begins when the earlier calls on its key let it go. While the cluster is
 *  busy, calls wait in the client, and those that are refused as `overloaded` are repeated within
 *  their time.
 *
 *  The child of a fork drops the open calls of its parent: it sends none, and calls no `done`. */
void cw_start (cw_client_t *self, cw_call_t *call, const cw_call_options_t *with, cw_done_t *done,
               void *argument);

/*  Limits how long a later call waits for the started calls on its key. It then ends as
 *  CW_OVERLOADED, and is never sent. The default, 0, sets no limit. In any case, once two calls in
 *  a row on a key have got no answer, those that have waited for their time-out end as
 *  CW_TIMEOUT. */
void cw_set_queue_timeout (cw_client_t *self, unsigned timeout_ms);

/*  Returns a descriptor for poll, epoll or an event library. It is readable whenever cw_process has
 *  work, time-outs included, and also if another thread has ended a started call. It stays the same
 *  until cw_destroy closes it, but the child of a fork must ask again. Do not read it. Returns -1
 *  with errno if the process has no descriptors left. */
int cw_fd (cw_client_t *self);

/*  Sends and receives what is possible without waiting, and calls `done` for each call that has
 *  ended. Blocking calls never depend on it. */
void cw_process (cw_client_t *self);

/* ---- listing ---- */

/*  A page of the keys of one partition. Initialise with {0}; each call frees the previous page. */
typedef struct {
    cw_bytes_t *keys; /* in the node's own order */
    size_t count;
    cw_bytes_t next; /* `after` of the next page; size 0: this was the last */
    cw_bytes_t reply;
} cw_page_t;

void cw_page_clear (cw_page_t *page);

/*  Lists the live keys of `partition` (0 .. partitions - 1, see cw_ring). `after` is the `next` of
 *  the previous page, and may point into `page`. `limit` is 1 .. 10000, or 0 for 1000. An empty
 *  page is not necessarily the last. */
cw_status_t cw_keys (cw_client_t *self, uint32_t partition, cw_bytes_t after, unsigned limit,
                     cw_page_t *page);

/*  Like cw_keys, for keys that begin with `prefix`. The nodes skip other keys, so a rare prefix
 *  costs one or two short pages for each partition. */
cw_status_t cw_keys_with_prefix (cw_client_t *self, uint32_t partition, cw_bytes_t prefix,
                                 cw_bytes_t after, unsigned limit, cw_page_t *page);

#include "cartwheel_admin.h"
#include "cartwheel_sets.h"

#ifdef __cplusplus
}
#endif

#endif
