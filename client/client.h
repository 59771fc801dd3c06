/*  client.h - the inner state of a client. Only the files of this folder may read it.
 *
 *  Its threads share it through `loop`, whose engine lock guards all that changes, except `quorum`,
 *  `errors` and the hook. Each further set of connections (connection_sets.h) is a client too.
 */
#ifndef CARTWHEEL_CLIENT_STATE_H
#define CARTWHEEL_CLIENT_STATE_H

#include "call.h"
#include "client/transport/link.h"
#include "last_error.h"
#include "process.h"

struct dispatch;

/*  A key on which a conditional write was answered `changed` (owners.h). */
#define CONTESTED_COUNT 256u
typedef struct {
    uint64_t hash;
    uint64_t until_ms;
} contested_t;

/*  The state of a check in cluster_check.c. */
typedef struct {
    uint64_t began_ms; /* 0: none goes on */
    uint64_t stepped_ms, waited_ms;
    bool heard;     /* A node has named a cluster. */
    bool requested; /* by the caller of failover_tend_idle */
} cluster_check_t;

/*  How a client is used. Each mode from CLIENT_COMMAND on greets a node before its first write, so
 *  that even that one has `until`. */
typedef enum {
    CLIENT_LIBRARY, /* in another program; it fails over to learned members (failover.h) */
    CLIENT_DIRECT,  /* the same after cw_set_direct: the ring routes its calls instead */
    CLIENT_COMMAND, /* of a short command, which learns no members */
    /* A *service* is a program that runs for long, such as a gateway. Its clients borrow one
     * `directory`, and their health checks never rest. */
    CLIENT_SERVICE,
    CLIENT_SERVICE_LOOP, /* It runs an event loop, and so checks unresponsive nodes for all. */
} client_mode_t;

/*  The setting of cw_set_discovery. */
typedef enum {
    DISCOVERY_OFF,
    DISCOVERY_PAUSED, /* A service's client asks for no members, but lists those of the others. */
    DISCOVERY_ON,
} client_discovery_t;

struct cw_client {
    cw_client_t *first; /* itself, or the client of which this is a further set of connections */
    client_mode_t mode;
    client_discovery_t discovery;
    cw_certificate_t *own;   /* with CURVE; else NULL */
    link_t *links;           /* to the nodes of cw_new, then to members (failover.h, owners.h) */
    size_t count;            /* of all links */
    size_t given;            /* the first links, those of cw_new */
    size_t spares;           /* The last of the given links lead to the spare ports of a token. */
    struct tickets *tickets; /* for increments (counter.h); NULL: none */
    bool spreads_later;      /* Its token does not say which nodes are local (spread.h). */
    size_t current;          /* the node of cw_new that replied last */
    struct direct_routing *routing; /* the ring, for direct routing and owners.h; may be NULL */
    contested_t contested[CONTESTED_COUNT]; /* by the low bits of the keys' hashes */
    uint64_t bulk_served;                   /* the number of bulk requests that have succeeded */
    struct {
        bool chosen;
        unsigned calls;    /* that have waited for the nodes */
        uint64_t since_ms; /* when the first call began to wait */
        size_t node;       /* its link */
        uint64_t away_ms;  /* since when another node is current; 0: none is */
        uint64_t left_ms;  /* when owners_leave_usual last chose a node */
        uint64_t replies;  /* to bulk requests, since `left_ms` */
    } usual;               /* for owners.c */
    struct directory *directory;
    /* Digests of clusters' ids, for cluster_check.c; 0: none. */
    uint64_t expected, cluster;
    cluster_check_t check;
    health_table_t *health_table; /* borrowed from a service's directory; else NULL */
    struct {
        uint64_t version;         /* of the directory, when its members got their links */
        size_t count;             /* of the members that have a link */
        bool needed;              /* All given nodes fail. */
        uint64_t search_until_ms; /* A call that the given nodes have refused needs them too. */
        uint64_t learn_ms;        /* when to ask for the members again */
        uint64_t lonely_ms;       /* the last wait for `learn_ms`, while the node knew no member */
        uint64_t names_ms;        /* when to look up their names again */
    } members;                    /* for failover.c */
    struct {
        uint64_t reduced_until_ms; /* Until then, no read is hedged. */
        uint64_t spent_until_ms;   /* Until then, one `overloaded` speaks for all nodes. */
    } retry_budget;                /* for retry.c */
    uint64_t upload_pace;          /* as in try_limits.h */
    int timeout_ms;
    uint64_t id; /* of the last try; starts at a random number */
    cw_traffic_t traffic;
    /* Takes a sentence for cw_set_log, and the job that has caused it, if any. It may be NULL. */
    void (*log) (const cw_client_t *self, struct dispatch *job, const char *sentence);
    /* Only the `first` client has these: */
    struct loop *loop;
    last_errors_t *errors;
    _Atomic cw_quorum_t quorum;
    process_lock_t hook_lock; /* It keeps the next two together. */
    cw_hook_t *_Atomic hook;
    void *hook_argument;
    uint64_t *doubtful_put_ids; /* of writes with an unknown outcome (dispatch.c); NULL: none */
};

/*  Returns a client that has no links and no loop yet. */
cw_client_t *client_new (int timeout_ms);
/*  Returns a further client of the same nodes and settings, with links of its own. It is only for a
 *  dispatcher, and must not outlive `first`. */
cw_client_t *client_new_beside (cw_client_t *first);
/*  Frees a client whose loop is gone, or that has none. */
void client_destroy (cw_client_t **self_p);
/*  Gives the child of a fork connections of its own. */
void client_reconnect (cw_client_t *self);

#endif
