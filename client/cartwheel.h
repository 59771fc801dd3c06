/*  cartwheel.h - libcartwheel, the client library of Cartwheel, an always-writeable key-value store.
 *
 *  This file is the manual; docs/protocol.md says what the store promises. A minimal program:
 *
 *      cw_client_t *client = cw_new ("tcp://127.0.0.1:7101", 2000);
 *      if (cw_set (client, "greeting", 8, "hello", 5) != CW_OK)
 *          fprintf (stderr, "%s\n", cw_error (client));
 *      cw_destroy (&client);
 *
 *  A plain cw_put replaces what its context covers, and without one nothing: the values stand side by side until somebody
 *  merges them, so that no write is lost. cw_set reads first and replaces what is there.
 *
 *  A client belongs to one thread at a time: give each thread its own, or pass one on whole. Nothing that a node
 *  sends can end the process; what is not a proper reply is dropped and counted. Only running out of memory ends it.
 */
#ifndef CARTWHEEL_CLIENT_H
#define CARTWHEEL_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/*  What came of a request. The first thirteen are the node's own words (docs/protocol.md, Replies); the last one is
 *  the library's: no node could be reached, and nothing was sent. */
typedef enum {
    CW_OK,                /* done */
    CW_NOT_FOUND,         /* a get of a key that has no live value */
    CW_BAD_REQUEST,       /* the request is malformed */
    CW_BAD_CONTEXT,       /* the context is damaged, or another key's */
    CW_TOO_LARGE,         /* key or value over its limit */
    CW_TOO_MANY_SIBLINGS, /* read, merge, put */
    CW_UNAVAILABLE,       /* too few replicas are reachable; nothing was stored */
    CW_TIMEOUT,           /* a read got no answer, or too few, in time */
    CW_UNKNOWN,    /* a write may or may not have been stored: send it again with the same put_id */
    CW_OVERLOADED, /* every node asked sheds load; nothing was stored */
    CW_READ_ONLY,  /* the disk is full or failing; nothing was stored */
    CW_FORBIDDEN,  /* the client's certificate does not allow this */
    CW_INTERNAL,   /* a fault of the node, which it logs */
    CW_NO_NODE     /* no node could be reached in time; nothing was sent */
} cw_status_t;

/*  "ok", "not_found", ..., "no_node". */
const char *cw_status_name (cw_status_t status);

/*  A run of bytes. In a result it is the result's; in an option it is the caller's. */
typedef struct {
    const void *data;
    size_t size;
} cw_bytes_t;

typedef struct cw_client cw_client_t;

/*  A client of the nodes at `endpoints`, client endpoints separated by spaces. It begins with the first one, goes on to
 *  the next when one does not answer or cannot serve it, and stays with the one that did; a node that failed is asked
 *  after the others for a while. Any node serves any key, so give each client all of them, in an order of its own.
 *  Connections are made when they are first needed. `timeout_ms` (1 .. 3600000) is the time that a request may take in all, with every resend. NULL with errno EINVAL when
 *  `endpoints` has none, or more than 256, or the time is out of range. */
cw_client_t *cw_new (const char *endpoints, int timeout_ms);

/*  As cw_new. `zmq_context` is not used: a client needs neither ZeroMQ nor a thread. For programs that were written for a
 *  release in which clients shared a context. */
cw_client_t *cw_new_in (void *zmq_context, const char *endpoints, int timeout_ms);

#define CW_KEY_BYTES 32

/*  A CURVE certificate: a client's, or a node's. */
typedef struct {
    uint8_t public_key[CW_KEY_BYTES];
    uint8_t secret_key[CW_KEY_BYTES]; /* of a node nobody needs it here */
} cw_certificate_t;

/*  Reads a certificate from a file that `cartwheel keygen`, or CZMQ, has made. With `own` its secret key too, which is in
 *  FILE_secret or in FILE itself, and which nobody but the file's owner may read or write. 0; or -1 with a sentence that
 *  says what is wrong and what to do in the `size` bytes of `why`. */
int cw_read_certificate (cw_certificate_t *certificate, const char *file, bool own, char *why,
                         size_t size);

/*  As cw_new_in, for nodes with security/curve = yes; `zmq_context` is not used. `own` is the
 *  client's certificate, whose public half each node has in its folder security/clients or security/operators; `nodes`
 *  are those of the nodes at `endpoints`, one for each, in order. Both are copied. NULL also when their number differs, and
 *  with ENOTSUP when libsodium cannot serve. A node that does not know the client answers nothing: that ends as
 *  CW_NO_NODE. */
cw_client_t *cw_new_curve (void *zmq_context, const char *endpoints, int timeout_ms,
                           const cw_certificate_t *own, const cw_certificate_t *nodes,
                           size_t nodes_count);

/*  Which cluster: what cw_new or cw_new_curve wants. cw_cluster_clear frees it. */
typedef struct {
    char *endpoints;
    cw_certificate_t *own;   /* with CURVE; else NULL */
    cw_certificate_t *nodes; /* likewise, of the nodes at `endpoints`, in order */
    size_t nodes_count;
} cw_cluster_t;

/*  Finds the cluster that a program is for. The first of these that is there names it: `endpoints` (NULL: none), those in
 *  $CARTWHEEL_NODE, the cluster file, tcp://127.0.0.1:7101. The cluster file is the one that $CARTWHEEL_CLUSTER names, else
 *  ~/.config/cartwheel/cluster, else /etc/cartwheel/cluster:
 *
 *      certificate = anna.cert             # with CURVE: your own; a relative path begins at this file's folder
 *      node = tcp://10.0.0.1:7101
 *          key = node1.cert                # likewise, the node's public certificate
 *      node = tcp://10.0.0.2:7101
 *          key = node2.cert
 *
 *  Endpoints that were given have their keys from the file too, where it names them all. 0; or -1 with a sentence that says what is
 *  wrong in the `size` bytes of `why`, and an empty cluster. */
int cw_find_cluster (cw_cluster_t *cluster, const char *endpoints, char *why, size_t size);
/*  Frees what it holds and zeroes it. May be called twice. */
void cw_cluster_clear (cw_cluster_t *cluster);

/*  A client of that cluster; NULL with a sentence in `why`. */
cw_client_t *cw_open (int timeout_ms, char *why, size_t size);

/*  Whether `get`, `put`, `delete` and `update` go straight to a node that holds the key, which saves them a way through
 *  another node (Dynamo 6.4, client-driven coordination). The client then asks the nodes for the ring, at once and every
 *  10 s, sooner when a node fails it; no request waits for that, or for a new connection: what is not known or not
 *  connected yet goes to the nodes of cw_new as ever, and so does what the homes of a key cannot serve. It connects to
 *  each node that holds keys it asks for, 128 at most beside those of cw_new, and leaves those that leave the ring; each is a
 *  file descriptor. All other requests go to the nodes of cw_new alone.
 *  Off unless it is turned on: it takes a client that may connect to every node at the endpoint which the node announces, so not
 *  one behind a load balancer or a firewall, and it pays for a program that makes many requests. */
void cw_set_direct (cw_client_t *self, bool direct);

/*  Frees the client and sets the pointer to NULL. A request that was not answered may still be carried out. */
void cw_destroy (cw_client_t **self_p);

/*  A sentence that says what went wrong with the last request and what to do; empty after CW_OK. It is the
 *  client's, and holds until its next request. Control bytes that a node sent are replaced by spaces. */
const char *cw_error (const cw_client_t *self);

/*  What the client has done since cw_new. */
typedef struct {
    uint64_t requests;  /* calls that needed a node */
    uint64_t resends;   /* further tries after the first one */
    uint64_t failovers; /* times that it went on to another node */
    uint64_t late;      /* replies to a try that was given up */
    uint64_t refused;   /* frames that are no reply at all, and rings that are none */
    uint64_t direct;    /* calls that began with a home of their key */
    uint64_t rings;     /* rings that were taken, each with a change in it */
} cw_traffic_t;

void cw_traffic (const cw_client_t *self, cw_traffic_t *traffic);

/*  Is told each time that a call goes on to another node: a sentence that names the one which failed, and why. It may not use
 *  the client. */
typedef void (cw_log_t) (void *argument, const char *sentence);

/*  NULL: nobody is told, as at the beginning. */
void cw_set_log (cw_client_t *self, cw_log_t *log, void *argument);

/*  The release of the library, such as "0.4.0". */
const char *cw_version (void);

/* ---- get, put, delete ---- */

#define CW_PUT_ID_BYTES 16

/*  All optional: {0}, or NULL instead of the whole. */
typedef struct {
    cw_bytes_t
        context; /* put, delete: of the reply that the write is based on; none: it covers nothing */
    cw_bytes_t floor; /* get: a context that the answer has to cover, else it is `stale` */
    const uint8_t *
        put_id; /* put, delete: CW_PUT_ID_BYTES random bytes, the same for each retry; NULL: drawn for this call */
    unsigned r;     /* get: replicas that have to answer; 0: the cluster's */
    unsigned w;     /* put, delete: replicas that have to store it; 0: the cluster's */
    bool strict;    /* only owners count, no stand-ins */
    bool explain;   /* have the reply say what each replica did: see cw_result_t.reply */
    int timeout_ms; /* 1 .. 3600000 for this request; 0: the client's */
} cw_options_t;

/*  An answer. Begin with {0}; each call with it frees what it held. All bytes are the result's until then. After a failure it has no
 *  values, and its context is still the one before, so that the same call may be made again with it. */
typedef struct {
    cw_bytes_t
        *values; /* get: every live sibling, equal ones once; more than one: merge them and put */
    size_t count;
    cw_bytes_t context; /* for the next put or delete of this key */
    unsigned acks;      /* put, delete: nodes that had confirmed */
    bool stale;         /* get with a floor: the answer does not cover it */
    cw_bytes_t reply;   /* the whole reply, a MessagePack map that was checked to be well-formed */
} cw_result_t;

/*  Frees what the result holds and zeroes it. May be called twice. */
void cw_result_clear (cw_result_t *result);

/*  Every live value of a key: CW_OK with at least one, or with a count (cw_count), or CW_NOT_FOUND (with a context that a put may carry). Asks the
 *  next node when one does not answer or cannot serve it. */
cw_status_t cw_get (cw_client_t *self, const void *key, size_t key_size,
                    const cw_options_t *options, cw_result_t *result);

/*  Stores a value. With a context it replaces exactly the versions which that covers; without one it replaces
 *  nothing. Any bytes of `options` may be those of `result`, so one result can carry a chain of puts. A try
 *  without an answer is sent again to the same node, then to the next, with the same put_id and context, so that
 *  it makes no second version as long as the first one is live. After CW_UNKNOWN call again with the same
 *  put_id (give one in the options for that), or read first. `result` may be NULL. */
cw_status_t cw_put (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size, const cw_options_t *options, cw_result_t *result);

/*  What a put can say beside cw_options_t, which cannot grow. Begin with {.size = sizeof
 *  (cw_put_options_t)}: a later release may add fields, and takes those that are not there for 0.
 */
typedef struct {
    size_t size;
    uint32_t ttl;     /* seconds until the value ends by itself: 1 .. 315360000; 0: it stays */
    cw_bytes_t field; /* of the key, that is written: 1 .. 255 bytes; none: the key's own value */
} cw_put_options_t;

/*  As cw_put, with more: `with` may be NULL. A node of release 0.3.0 answers CW_BAD_REQUEST to a
 *  ttl or a field, and a cluster that has such a member CW_UNAVAILABLE. */
cw_status_t cw_put_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result);

/*  Removes exactly the versions that options->context covers; a concurrent put survives. CW_OK also when nothing was
 *  left to remove. Sent again like a put. `result` may be NULL. */
cw_status_t cw_delete (cw_client_t *self, const void *key, size_t key_size,
                       const cw_options_t *options, cw_result_t *result);

/*  Adds `amount`, from -2^53 to 2^53, to the count of a key. After CW_OK it is counted once, however often
 *  it had to be sent; `count`, which may be NULL, is the count then, as one node knows it. After CW_UNKNOWN
 *  it was counted once or not at all, and nobody can say which: do not add it again. After anything else
 *  nothing was counted. Of the options w, strict and timeout_ms are used. A node of release 0.3.0 answers
 *  CW_BAD_REQUEST, and a cluster that has such a member CW_UNAVAILABLE. */
cw_status_t cw_add (cw_client_t *self, const void *key, size_t key_size, int64_t amount,
                    const cw_options_t *options, int64_t *count);

/*  Further options of an add, beside cw_options_t. Begin with {.size = sizeof (cw_add_options_t)}, as with
 *  cw_put_options_t. */
typedef struct {
    size_t size;
    cw_bytes_t field; /* adds to the count of this field of the key; none: to the key's own */
} cw_add_options_t;

/*  As cw_add, with more: `with` may be NULL. */
cw_status_t cw_add_with (cw_client_t *self, const void *key, size_t key_size, int64_t amount,
                         const cw_options_t *options, const cw_add_options_t *with, int64_t *count);

/*  Whether the answer to a cw_get has a count, and that count; else 0. */
bool cw_count (const cw_result_t *result, int64_t *count);

/*  A field of a key: a value under a name of its own, which merges by itself. */
typedef struct {
    cw_bytes_t name;
    cw_bytes_t *values; /* every live sibling, equal ones once */
    size_t count;
    bool counted; /* something was added to it (cw_add_with) ... */
    int64_t sum;  /* ... and that is its count; else 0 */
} cw_field_t;

/*  All fields of a key that have a value or a count, in the order of their names. Begin with
 *  {0}; each call with it frees what it held. The bytes are those of the result that came with
 *  it. */
typedef struct {
    cw_field_t *items;
    size_t count;
} cw_fields_t;

/*  Frees what it holds and zeroes it. May be called twice. */
void cw_fields_clear (cw_fields_t *fields);

/*  Further options of a get, beside cw_options_t. Begin with {.size = sizeof (cw_get_options_t)}, as for a
 *  put. */
typedef struct {
    size_t size;
    cw_bytes_t field;    /* that is read; none: the key's own value */
    cw_fields_t *fields; /* not NULL: gets all fields, beside the own value in the result */
} cw_get_options_t;

/*  As cw_get, with more: `with` may be NULL. The context of the result covers what was asked for:
 *  one field, or all of the key. */
cw_status_t cw_get_with (cw_client_t *self, const void *key, size_t key_size,
                         const cw_options_t *options, const cw_get_options_t *with,
                         cw_result_t *result);

/*  Likewise for a delete. */
typedef struct {
    size_t size;
    cw_bytes_t field; /* that is deleted; none: all that the context covers */
} cw_delete_options_t;

/*  As cw_delete, with more: `with` may be NULL. */
cw_status_t cw_delete_with (cw_client_t *self, const void *key, size_t key_size,
                            const cw_options_t *options, const cw_delete_options_t *with,
                            cw_result_t *result);

/*  The application's merge: makes one value of all live siblings of a key (count 0: it has none), with the change that the
 *  update is about in it. The bytes of `merged` come from malloc, and the library frees them; {0} is an empty value.
 *  Returns 0, or anything else to leave the key as it is. It may be called again for one update, and what it made
 *  before is then one of the siblings: making a change twice must be as making it once. */
typedef int (cw_merge_t) (void *argument, const cw_bytes_t *siblings, size_t count,
                          cw_bytes_t *merged);

/*  Reads a key, merges, and puts the result over what was read; then reads it again and, where another writer came
 *  between, merges again, a few times at most. What the merge does not change is not written. `options` is for each of
 *  these requests, but for `context`, which is not used, and `timeout_ms`, which is for all of them together;
 *  `floor` is for the first read, and `put_id` for the first put. CW_OK: the last value is stored, and `result`, which
 *  may be NULL, is the last answer: of a get, mostly with one value, or of a put. CW_NOT_FOUND: there is no value, and the
 *  merge made none. Else as a get or a put; after CW_UNKNOWN call again. */
cw_status_t cw_update (cw_client_t *self, const void *key, size_t key_size, cw_merge_t *merge,
                       void *argument, const cw_options_t *options, cw_result_t *result);

/*  As cw_update, with more: `with` is for the puts, and may be NULL; its field is the one that is
 *  read, too. With a ttl the first put is
 *  made also where the merge changes nothing, so that the value lasts longer. */
cw_status_t cw_update_with (cw_client_t *self, const void *key, size_t key_size, cw_merge_t *merge,
                            void *argument, const cw_options_t *options,
                            const cw_put_options_t *with, cw_result_t *result);

/*  Fills 16 bytes for cw_options_t.put_id from the system's generator. */
void cw_put_id (uint8_t put_id[CW_PUT_ID_BYTES]);

/* ---- short forms ---- */

/*  Stores a value in place of the one that the key has: reads it, and puts over what was read.
 *  What another client writes between these two stays beside the value, so for a key that
 *  several write at a time there is cw_update. CW_OK: it is stored; else as a get or a put.
 *  After CW_UNKNOWN call again. */
cw_status_t cw_set (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size);

/*  As cw_set, with more. `options` is for both requests, but for `context`, which is not used,
 *  and `timeout_ms`, which is for the two together. `with` and `result` are those of the put,
 *  and a field in `with` is the one that is read, too. Each may be NULL. */
cw_status_t cw_set_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result);

/*  Removes whatever the key has, its fields too. It reads them first, so what another client writes
 *  at the same moment stays. CW_NOT_FOUND: there was nothing. */
cw_status_t cw_remove_key (cw_client_t *self, const void *key, size_t key_size);

/*  CW_OK where the key has anything: a value, a field or a count. CW_NOT_FOUND, or else as a get of
 *  all that, which it costs. */
cw_status_t cw_exists (cw_client_t *self, const void *key, size_t key_size);

/*  As cw_remove_key and cw_exists, for one field of the key: 1 .. 255 bytes. */
cw_status_t cw_remove_field (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size);
cw_status_t cw_field_exists (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size);

/*  The value of a result, as a key mostly has one: the result's own. NULL where there is none or more than one, and then
 *  cw_error says which. */
const cw_bytes_t *cw_value (cw_client_t *self, const cw_result_t *result);

/*  Is given one key after another; anything but 0 ends the walk. It may use the client. */
typedef int (cw_visit_t) (void *argument, const void *key, size_t key_size);

/*  Visits each key of the cluster that begins with the prefix, in no order. Keys that come or go meanwhile may or may not
 *  show. After a failure some were not visited. */
cw_status_t cw_each_key (cw_client_t *self, const void *prefix, size_t prefix_size,
                         cw_visit_t *visit, void *argument);

/* ---- many at once ---- */

typedef enum { CW_GET, CW_PUT, CW_DELETE } cw_op_t;

/*  One of many calls. Begin with {0}; its result frees what it held, as that of a call alone. */
typedef struct {
    cw_op_t op;
    cw_bytes_t key;
    cw_bytes_t value;     /* put */
    cw_options_t options; /* as for a call alone, but for timeout_ms, which is not used */
    cw_status_t status;   /* out: how it ended */
    cw_result_t result;   /* out: to be cleared with cw_result_clear */
} cw_call_t;

/*  Carries out many gets, puts and deletes, in no order among them, over one connection: 256 are under way at a time, or 4 MiB of values, so
 *  that nobody waits for a way there and back. They go to one node of cw_new at a time; what that one does not
 *  settle goes on to the next ones, round and round. The client's time-out begins anew with each call that is settled, so it is for
 *  the time in which none is. Returns how many ended with neither CW_OK nor CW_NOT_FOUND; cw_error is about the last of these. */
size_t cw_many (cw_client_t *self, cw_call_t *calls, size_t count);

/*  Further options of one of many calls, beside cw_call_t, which cannot grow. Begin with
 *  {.size = sizeof (cw_call_options_t)}, as with cw_put_options_t. */
typedef struct {
    size_t size;
    uint32_t ttl;        /* put: as in cw_put_options_t */
    cw_bytes_t field;    /* that is read, written or deleted; none: as in a call alone */
    cw_fields_t *fields; /* get: as in cw_get_options_t; each call needs its own */
} cw_call_options_t;

/*  As cw_many, with more: `with` is NULL, or an array with one element for each call. The `size`
 *  of its first element holds for all of them; without it each call is CW_BAD_REQUEST. */
size_t cw_many_with (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with,
                     size_t count);

/* ---- what is there ---- */

/*  A page of the keys of one partition. Begin with {0}; each call with it frees what it held. */
typedef struct {
    cw_bytes_t *keys; /* in the node's own order */
    size_t count;
    cw_bytes_t next; /* `after` of the next page; size 0: this was the last */
    cw_bytes_t reply;
} cw_page_t;

void cw_page_clear (cw_page_t *page);

/*  The live keys of `partition` (0 .. partitions - 1, see cw_ring) after `after`, the `next` of the page before (its
 *  bytes may be those of `page`), at most `limit` (1 .. 10000; 0: 1000). A page may be empty and not the last. */
cw_status_t cw_keys (cw_client_t *self, uint32_t partition, cw_bytes_t after, unsigned limit,
                     cw_page_t *page);

/*  The same with only the keys that begin with `prefix`. The nodes pass over the others, so that a rare prefix costs one short page
 *  or two a partition. */
cw_status_t cw_keys_with_prefix (cw_client_t *self, uint32_t partition, cw_bytes_t prefix,
                                 cw_bytes_t after, unsigned limit, cw_page_t *page);

/*  The reply to one of the calls below: the whole MessagePack map, one well-formed value nested at most 8 deep, to be
 *  read with any MessagePack library; its fields are those of docs/protocol.md, Requests. Begin with {0}; each call
 *  with it frees what it held. */
typedef struct {
    const void *data;
    size_t size;
} cw_reply_t;

void cw_reply_clear (cw_reply_t *reply);

/*  Is a node there, and which? */
cw_status_t cw_ping (cw_client_t *self, cw_reply_t *reply);
/*  A key's partition, owners, and each replica's state side by side. */
cw_status_t cw_inspect (cw_client_t *self, const void *key, size_t key_size, cw_reply_t *reply);
/*  Who owns which partition. */
cw_status_t cw_ring (cw_client_t *self, cw_reply_t *reply);
/*  The node's view of the cluster. */
cw_status_t cw_status (cw_client_t *self, cw_reply_t *reply);
/*  The node's counters. */
cw_status_t cw_stats (cw_client_t *self, cw_reply_t *reply);

/*  The last events of the monitor stream that the node has kept, from `since_ms` on (ms since 1970), at most `limit`
 *  (1 .. 10000; 0: 1000) and then the newest. For a client with one endpoint: each node keeps its own. */
cw_status_t cw_events (cw_client_t *self, uint64_t since_ms, unsigned limit, cw_reply_t *reply);

/*  A node that is not there yet. */
typedef struct {
    const char *name;
    const char *zone; /* NULL: none */
    double weight;    /* 0.01 .. 100; 0: 1 */
} cw_candidate_t;

/*  A change of the membership, all at once: nodes that join (64 at most), members that hand their slots over and leave, and
 *  members that are gone without doing so. */
typedef struct {
    const cw_candidate_t *join;
    size_t join_count;
    const char *const *leave; /* names */
    size_t leave_count;
    const char *const *lose;
    size_t lose_count;
} cw_plan_t;

/*  What such a change would move, and what it would put at risk. Changes nothing. */
cw_status_t cw_plan (cw_client_t *self, const cw_plan_t *plan, cw_reply_t *reply);

/* ---- membership ---- */

/*  Has the node ask to become a member of a cluster: that of `seed`, a gossip endpoint, or, where `seed` is NULL, of the
 *  node's own seeds. For a client with one endpoint: with more it is any of them that joins. CW_OK when the
 *  change is recorded; cw_status tells how it goes on. */
cw_status_t cw_join (cw_client_t *self, const char *seed, cw_reply_t *reply);

/*  As cw_join, for a node that may be in another cluster of that name: it gives that one up, and takes all that it holds
 *  along. Versions of the two clusters are siblings; with last-write-wins the newest stays. */
cw_status_t cw_merge (cw_client_t *self, const char *seed, cw_reply_t *reply);

/*  Has the node hand its slots over and then end its membership. For a client with one endpoint, like cw_join. CW_OK when
 *  that is recorded, also when it was before; cw_status tells how it goes on. */
cw_status_t cw_leave (cw_client_t *self, cw_reply_t *reply);

/*  Has a member that is dead, by name, taken out for good. CW_OK when that is recorded, also when it was before;
 *  CW_BAD_REQUEST for one that answers, and for a name that nobody has. cw_status tells how its slots are rebuilt. */
cw_status_t cw_remove (cw_client_t *self, const char *node, cw_reply_t *reply);

/*  As cw_remove, for a member whose data others have too: CW_UNAVAILABLE where it holds the last replica of anything, also
 *  because another member is removed at the same moment. A node of 0.3.0 does not know that, and answers CW_BAD_REQUEST. */
cw_status_t cw_remove_replicated (cw_client_t *self, const char *node, cw_reply_t *reply);

/* ---- backup ---- */

/*  Has the node write a copy of its data folder into `folder`, an absolute path on its machine, empty or not there yet. For a
 *  client with one endpoint, like cw_join. CW_OK when all of it is on disk. After CW_TIMEOUT the node goes on: call again with
 *  the same folder, within a minute after the end, to hear how it ended. */
cw_status_t cw_backup (cw_client_t *self, const char *folder, cw_reply_t *reply);

/* ---- background work ---- */

/*  Has the node pause work behind the requests of clients, or run it again, until it restarts: "transfers", "hints",
 *  "anti_entropy" or "all". For a client with one endpoint, like cw_join. */
cw_status_t cw_background (cw_client_t *self, const char *work, bool run, cw_reply_t *reply);

#ifdef __cplusplus
}
#endif

#endif
