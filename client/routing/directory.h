/*  directory.h - a client's cluster, and the members that it has learned from `status`.
 *
 *  affinity.h says which cluster is meant. Clients of several threads may share a directory,
 *  so that one which has made no request yet knows the members too.
 */
#ifndef CARTWHEEL_CLIENT_DIRECTORY_H
#define CARTWHEEL_CLIENT_DIRECTORY_H

#include "affinity.h"
#include "client/call.h"

struct link;
typedef struct directory directory_t;

typedef struct {
    char endpoint[LIMIT_ENDPOINT_BYTES + 1];
    uint8_t key[CW_KEY_BYTES]; /* with CURVE; all zeros: the key of the given node */
} directory_entry_t;

#define DIRECTORY_ENTRIES_COUNT 16u

typedef struct {
    affinity_t affinity;
    char region[LIMIT_NAME_BYTES + 1]; /* of the first node that has answered */
    size_t count;
    directory_entry_t entries[DIRECTORY_ENTRIES_COUNT]; /* without the given nodes */
} directory_members_t;

directory_t *directory_new (void);
/*  Returns a directory with its own list of silent nodes. It shares the members with `other`, which
 *  must outlive it. */
directory_t *directory_new_beside (directory_t *other);
void directory_destroy (directory_t **self_p);

/*  Sets up a new client for the `cartwheel` command, so that even its first write has `until`
 *  (greeting.h). A gateway passes the directory that its clients share, which must outlive them.
 *  Other commands pass NULL, and do not fail over. */
void directory_lend (directory_t *self, cw_client_t *client);

/*  Takes the reply to `status` that has come on this link. Returns the number of members, or
 *  0 if the reply does not name the client's cluster. A blocking client may read its reply much
 *  later. So one that was asked for before the last taken reply changes nothing. */
size_t directory_take (directory_t *self, const cw_client_t *client, struct link *link);

/*  Returns true if the client shares a gateway's directory, and no reply has filled that yet. */
bool directory_is_awaited (const cw_client_t *client);

/*  Returns true if the last reply came from a learned node, or from a given former member. */
bool directory_is_adrift (directory_t *self);

void directory_copy (directory_t *self, directory_members_t *members);
/*  Takes what an earlier process has copied. Call it before the service's first request. */
void directory_recall (directory_t *self, const directory_members_t *members);

/*  Returns the number of entries. If there are any and `entry` is not NULL, it receives the one at
 *  `turn` modulo that number. Reachable members come first, and among them the local ones. */
size_t directory_find (directory_t *self, size_t turn, directory_entry_t *entry);

/* ---- which cluster ---- */

/*  Sets the log for strangers and changes of the cluster. Without one, each client uses its own. */
void directory_set_log (directory_t *self, cw_log_t *log);

/*  Returns the routing_table_digest of the cluster's id, or 0 while there is none. */
uint64_t directory_digest (const directory_t *self);
affinity_cluster_t directory_cluster (directory_t *self);
/*  Returns `starting` of affinity_t. */
bool directory_is_starting (const directory_t *self);
/*  Returns true if the given addresses have answered for several clusters at the start. */
bool directory_is_split (directory_t *self);

/*  Returns false for a service with several given addresses, which begins with a roll call. */
bool directory_trusts_first (const cw_client_t *client);
/*  Any other client takes the first cluster that a given node names. */
void directory_adopt (const cw_client_t *client, bytes_t id, bytes_t name);

/*  Advances the roll call of the client's directory, and applies the rule when it is over. One
 *  begins if the caller `doubts`, or a service has learned that a given address is no member's. */
void directory_tend (cw_client_t *client, bool doubts, uint64_t now_ms);
/*  Drops the roll call and its connections, as a forked child must. */
void directory_end_roll_call (directory_t *self);
/*  Returns the last verdict. If that keeps the client from nodes that answer, `why` gets the
 *  reason. Otherwise it stays as it is. */
affinity_verdict_t directory_explain (directory_t *self, char why[LIMIT_SENTENCE_BYTES]);

#endif
