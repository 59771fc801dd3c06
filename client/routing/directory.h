/*  directory.h - a client's cluster, and the members that it has learned from `status`.
 *
 *  affinity.h says which cluster is meant. Clients of several threads may share a directory,
 *  so that one which has made no request yet knows the members too.
 */
#ifndef CARTWHEEL_CLIENT_DIRECTORY_H
#define CARTWHEEL_CLIENT_DIRECTORY_H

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

directory_t *directory_new (void);
/*  Returns a directory with its own table of unresponsive nodes. It shares the members with
 *  `other`, which must outlive it. */
directory_t *directory_new_beside (directory_t *other);
void directory_destroy (directory_t **self_p);

/*  Sets up a new client for the `cartwheel` command, so that even its first write has `until`
 *  (greeting.h). A gateway passes the directory that its clients share, which must outlive them.
 *  Other commands pass NULL, and do not fail over. */
void directory_lend (directory_t *self, cw_client_t *client);

/*  Takes the reply to `status` of a given node or a learned one. Returns the number of members, or
 *  0 if the reply does not name the client's cluster. A blocking client may read its reply much
 *  later. So one that was asked for before the last taken reply changes nothing. */
size_t directory_take (directory_t *self, const cw_client_t *client, const status_reply_t *status,
                       bool given, uint64_t asked_ms);
/*  Returns a number that changes with the entries; 0 before the first. */
uint64_t directory_version (const directory_t *self);
/*  Returns true if the client has several given addresses, and one of them is no member's. */
bool directory_has_odd_address (const directory_t *self);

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
/*  Returns the log that the client uses for such warnings, or NULL. */
cw_log_t *directory_log (const cw_client_t *client);

/*  Returns the routing_table_digest of the cluster's id, or 0 while there is none. */
uint64_t directory_digest (const directory_t *self);
affinity_cluster_t directory_cluster (directory_t *self);
/*  Returns `starting` of affinity_t. */
bool directory_is_starting (const directory_t *self);
/*  Returns true if the given addresses have answered for several clusters at the start. */
bool directory_is_split (directory_t *self);

/*  Returns false for a service with several given addresses, which begins with a cluster check. */
bool directory_trusts_first (const cw_client_t *client);
/*  Any other client takes the first cluster that a given node names. */
void directory_adopt (const cw_client_t *client, bytes_t id, bytes_t name);

/*  Returns true if the pause after the last cluster check is over. */
bool directory_check_is_due (directory_t *self, uint64_t now_ms);
/*  Applies the rule to a check that began at `began_ms`, and logs the outcome. If another client's
 *  check has ended since then, this one changes nothing. */
void directory_judge (const cw_client_t *client, affinity_answers_t answers, uint64_t began_ms,
                      uint64_t now_ms);
/*  Returns the last verdict. If that keeps the client from nodes that answer, `why` gets the
 *  reason. Otherwise it stays as it is. */
affinity_verdict_t directory_explain (directory_t *self, char why[LIMIT_SENTENCE_BYTES]);

#endif
