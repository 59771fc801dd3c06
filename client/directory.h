/*  directory.h - the members that a client has learned of, from replies to `status`.
 *
 *  Only a given node says which cluster is meant. Clients of several threads may share a directory,
 *  so that one which has made no request yet knows the members too.
 */
#ifndef CARTWHEEL_CLIENT_DIRECTORY_H
#define CARTWHEEL_CLIENT_DIRECTORY_H

#include "call.h"

typedef struct directory directory_t;

typedef struct {
    char endpoint[LIMIT_ENDPOINT_BYTES + 1];
    uint8_t key[CW_KEY_BYTES]; /* with CURVE */
} directory_entry_t;

directory_t *directory_new (void);
void directory_destroy (directory_t **self_p);

/*  Sets up a new client for the `cartwheel` command, so that even its first write has `until`
 *  (greeting.h). A gateway passes the directory that its clients share, which must outlive them.
 *  Other commands pass NULL, and take no detours. */
void directory_lend (directory_t *self, cw_client_t *client);

/*  Takes a reply to `status`, of a `given` node or a learned one. Returns the number of members, or
 *  0 if the reply does not name the client's cluster. */
size_t directory_take (directory_t *self, const cw_client_t *client, bytes_t reply, bool given);

/*  Returns true if the client shares a gateway's directory, and no reply has filled that yet. */
bool directory_is_awaited (const cw_client_t *client);

/*  Returns the number of entries. If there are any and `entry` is not NULL, it receives the one at
 *  `turn` modulo that number. Reachable members come first, and among them the local ones. */
size_t directory_find (directory_t *self, size_t turn, directory_entry_t *entry);

#endif
