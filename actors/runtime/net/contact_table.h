/*  contact_table.h - the other members as a transport sees them: endpoints, keys and
 *  connections. */
#ifndef CARTWHEEL_CONTACT_TABLE_H
#define CARTWHEEL_CONTACT_TABLE_H

#include "messages/message.h"
#include "messages/bundle.h"
#include "peer_sockets.h"

/*  Another member. Only two roles bind a ROUTER, so there are at most two DEALERs to it. */
typedef struct {
    uint64_t node;
    char *name;                         /* for the log */
    bytes_t key;                        /* its public one, with CURVE */
    bytes_t endpoints[ROLE_COUNT];      /* where that role's ROUTER listens; empty: it has none */
    peer_socket_t *dealers[ROLE_COUNT]; /* to there, not owned; NULL until needed */
    bytes_t routes[ROLE_COUNT];         /* routing id, at our ROUTER, of the role's newest frame */
    send_window_t *windows[ROLE_COUNT]; /* what is out to there; NULL until needed */
    bundle_t bundle;                    /* frames that wait for the end of the iteration */
    role_id_t bundled_for;              /* the role that gets all frames of `bundle` */
} contact_t;

/*  Zeroed: none. */
typedef struct {
    contact_t *items; /* sorted by node; owned */
    size_t count;
} contact_table_t;

void contact_table_clear (contact_table_t *self);
/*  Takes the other members of a snapshot. Routes and windows of known ones stay;
 *  dealers and bundles do not. Pointers to contacts are invalid afterwards. */
void contact_table_learn (contact_table_t *self, const snapshot_t *snapshot);
/*  NULL if the node is no member. */
contact_t *contact_table_find (const contact_table_t *self, uint64_t node);
/*  A view of the key of the member whose gossip has this endpoint; empty if there is none. */
bytes_t contact_table_key_at (const contact_table_t *self, bytes_t endpoint);

#endif
