/*  directory.h - a client's cluster, and the members that it has learned from `status`.
 *
 *  affinity.h says which cluster is meant. Clients of several threads may share a directory,
 *  so that one which has made no request yet knows the members too.
 */
#ifndef CARTWHEEL_CLIENT_DIRECTORY_H
#define CARTWHEEL_CLIENT_DIRECTORY_H

#include <stdatomic.h>

#include "affinity.h"
#include "client/call.h"

typedef struct directory directory_t;

typedef struct {
    char endpoint[LIMIT_ENDPOINT_BYTES + 1];
    uint8_t key[CW_KEY_BYTES]; /* with CURVE; all zeros: the key of the given node */
    bool remote;               /* It is in another region than the first node that has answered. */
} directory_entry_t;

#define DIRECTORY_ENTRIES_COUNT 16u

typedef struct {
    affinity_t affinity;
    char region[LIMIT_NAME_BYTES + 1]; /* of the first node that has answered */
    size_t count;
    directory_entry_t entries[DIRECTORY_ENTRIES_COUNT]; /* without the given nodes */
} directory_members_t;

/*  Any thread may read these facts without a lock. */
typedef struct {
    _Atomic uint64_t version;  /* changes with the entries; 0 before the first */
    _Atomic uint64_t digest;   /* the routing_table_digest of the cluster's id; 0: there is none */
    _Atomic uint64_t check_ms; /* the end of the pause after the last cluster check */
    atomic_bool is_starting;   /* as in affinity_t */
    atomic_bool is_split;      /* At the start, the given addresses have named several clusters. */
    atomic_bool is_heard;      /* A node has answered, so the members are not merely recalled. */
    atomic_bool is_adrift;     /* The last reply came from a learned node, or a former member. */
    atomic_bool has_odd_address; /* One of several given addresses is no member's. */
} directory_facts_t;

directory_t *directory_new (void);
/*  Returns a directory with its own table of unresponsive nodes. It shares the members with
 *  `other`, which must outlive it. */
directory_t *directory_new_beside (directory_t *other);
void directory_destroy (directory_t **self_p);

/*  Sets up a new client for the `cartwheel` command, so that even its first write has `until`
 *  (greeting.h). A service passes the directory that its clients share, which must outlive them.
 *  Other commands pass NULL, and do not fail over. */
void directory_lend (directory_t *self, cw_client_t *client);
/*  Keeps the client's unresponsive nodes in its directory, for the other clients of that. */
void directory_share_health (cw_client_t *client);

/*  Returns the row of the node that has answered, or NULL. Former members may share its name. */
const member_status_t *directory_own_row (const status_reply_t *status, bool *has_left);
/*  Takes the reply to `status` of a given node or a learned one. Returns the number of members, or
 *  0 if the reply does not name the client's cluster. An idle client may read its reply much
 *  later. So one that was asked for before the last taken reply changes nothing. */
size_t directory_take (directory_t *self, const cw_client_t *client, const status_reply_t *status,
                       bool given, uint64_t asked_ms);

/*  Returns true if the client shares a service's directory, and no reply has filled that yet. */
bool directory_is_awaited (const cw_client_t *client);

const directory_facts_t *directory_facts (const directory_t *self);
/*  Returns a copy. Reachable members come first, and among them the local ones. */
directory_members_t directory_members (directory_t *self);
/*  Takes what an earlier process has copied. Call it before the service's first request. */
void directory_recall (directory_t *self, const directory_members_t *members);

/* ---- which cluster ---- */

/*  Sets the log for strangers and changes of the cluster. Without one, each client uses its own. */
void directory_set_log (directory_t *self, cw_log_t *log);
/*  These tell whether the client has a log for warnings about its cluster, and write to it. */
bool directory_has_log (const cw_client_t *client);
void directory_log (const cw_client_t *client, const char *sentence);

/*  Returns false for a service with several given addresses, which begins with a cluster check. */
bool directory_trusts_first (const cw_client_t *client);
/*  Takes the first cluster that a given node names, if directory_trusts_first holds. */
void directory_adopt (const cw_client_t *client, bytes_t id, bytes_t name);

/*  Applies affinity.h to a check that began at `began_ms`, and logs the outcome. If another
 *  client's check has ended since then, this one changes nothing. */
void directory_judge (const cw_client_t *client, affinity_answers_t answers, uint64_t began_ms,
                      uint64_t now_ms);
/*  Returns the last verdict. If that keeps the client from nodes that answer, `why` gets the
 *  reason. Otherwise it stays as it is. */
affinity_verdict_t directory_explain (directory_t *self, char why[LIMIT_SENTENCE_BYTES]);

#endif
