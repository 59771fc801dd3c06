/*  bootstrap_guard.h - keeps a node without a cluster from founding one while its cluster may
 *  exist.
 *
 *  A *contact* is the gossip endpoint of a member of a cluster with our name, or of a node that
 *  still checks whether its folder is the newest. The node asks each contact until it reports no
 *  cluster. A contact that is down stays one, because the cluster is on its disk.
 *
 *  A node that has contacts but no cluster reports that, and other nodes wait while it does. Such
 *  a node is no contact itself. So nodes that only have each other's reports stop waiting, and
 *  found a cluster. But a node with data of its cluster in a folder that was moved aside never
 *  founds one, and keeps the others from it: the new cluster would look healthy without that data.
 */
#ifndef CARTWHEEL_BOOTSTRAP_GUARD_H
#define CARTWHEEL_BOOTSTRAP_GUARD_H

#include "effects.h"
#include "rng.h"
#include "settings.h"

/*  The relation of a hello's sender to a cluster. The numbers are on the wire. */
typedef enum outlook : uint8_t {
    OUTLOOK_UNSAID,     /* The sender's release reports no outlook. */
    OUTLOOK_NONE,       /* in no cluster, and without contacts */
    OUTLOOK_TOLD,       /* in no cluster, but it has contacts, perhaps from a folder it lost */
    OUTLOOK_UNSURE,     /* about to be in one: it checks its folder, or writes the first rows */
    OUTLOOK_MEMBER,     /* in a cluster, which `cluster` names */
    OUTLOOK_LEFT,       /* it has left that cluster, and still runs */
    OUTLOOK_UNCONFIRMED /* a member whose folder may be an older copy */
} outlook_t;
/*  An unknown number counts as OUTLOOK_UNSURE, and each node with a cluster as OUTLOOK_MEMBER. */
outlook_t bootstrap_guard_outlook (const hello_t *hello);

typedef struct {
    bytes_t *contacts; /* owned, like each endpoint */
    size_t count;
    /* When a node without a cluster last reported that it has contacts; 0: never. */
    uint64_t told_us;
    bool data_aside; /* set by the owner: a folder that was moved aside has data of the cluster */
} bootstrap_guard_t;

void bootstrap_guard_clear (bootstrap_guard_t *self);

/*  For an empty folder that replaces a folder that was moved aside; `former` has the old rows. The
 *  former members become contacts, or the seeds if no member is known. Returns whether this node
 *  is still a member by those rows. */
bool bootstrap_guard_inherit (bootstrap_guard_t *self, const settings_t *settings,
                              const load_rows_reply_t *former);

/*  Adds or drops the sender of the hello as a contact. */
void bootstrap_guard_take (bootstrap_guard_t *self, const settings_t *settings,
                           const hello_t *hello, uint64_t now_us);
/*  Handles a hello that may be meant for the previous node at this address. The sender does not
 *  become a contact. If the sender cannot name its cluster yet, this node delays founding one. */
void bootstrap_guard_overhear (bootstrap_guard_t *self, const settings_t *settings,
                               const hello_t *hello, uint64_t now_us);

/*  Whether this node has contacts, or data that was moved aside. */
bool bootstrap_guard_knows_cluster (const bootstrap_guard_t *self);
/*  Returns true if neither bootstrap_guard_knows_cluster nor another node's report keeps this node
 *  from founding a cluster. */
bool bootstrap_guard_permits (const bootstrap_guard_t *self, uint64_t now_us);

/*  Chooses contacts to ask; with many contacts the choice is random. `some` has room for
 *  BOOTSTRAP_GUARD_ASKED endpoints and borrows them. */
#define BOOTSTRAP_GUARD_ASKED 16u
size_t bootstrap_guard_choose (const bootstrap_guard_t *self, rng_t *rng, bytes_t *some);

#endif
