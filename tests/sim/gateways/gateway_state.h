/*  gateway_state.h - a Redis gateway in the simulator, and the program that it runs.
 *
 *  The unit tests do not link the gateway's code, so the program `sim` gives it to each run as a
 *  gateway_program_t. That code cannot include sim_state.h, where some names clash.
 */
#ifndef CARTWHEEL_SIM_GATEWAY_STATE_H
#define CARTWHEEL_SIM_GATEWAY_STATE_H

#include <sys/queue.h>

#include "core/rng.h"
#include "messages/bytes.h"

#define GATEWAYS_MAX_COUNT 4u
#define GATEWAY_AVOIDED_COUNT 4u
/*  With --users, a client's number modulo this is its token. Token 0 is of one user, and all others
 *  are of a second one. The nodes check none of them. */
#define GATEWAY_TOKENS_COUNT 4u

/*  What a gateway says about a client's command. */
typedef struct {
    uint32_t client;
    uint32_t serial; /* counts the client's commands at this process, from 1 */
    bytes_t reply;   /* the reply in RESP2; borrowed */
    /* If false, a write is under way, and the command gets `reply` after its `ok`. For an EXEC,
     * that reply lacks the length of the array. */
    bool ends;
    bool changed;     /* With `ends`: the command, or an earlier try, may have changed its key. */
    bool merged;      /* With `ends`: the command was downgraded, for lack of a majority. */
    bool catching_up; /* With `ends`: it counts as merged, because its owners are catching up. */
} gateway_news_t;

struct sim;

typedef void gateway_listener_fn (struct sim *sim, const gateway_news_t *news);

typedef struct {
    struct sim *sim;
    struct gateways *all; /* the gateways of the run, of which this is one */
    uint32_t index;
    const struct node
        *site;            /* The gateway shares this node's place in the network, and its cuts. */
    const char *options;  /* the options of `cartwheel redis`, with blanks between the words */
    uint64_t value_bytes; /* limits/value of the nodes */
    gateway_listener_fn *listener;
    struct gateway_process *process; /* the state that the gateway_program_t keeps */
    uint64_t life;                   /* differs for each process of a run */
    uint64_t ahead_us;               /* the offset of its clock from `now_us` */
    rng_t rng;                       /* all randomness of its process */
    bool ends;                       /* It is being killed, so nothing leaves it. */
    uint64_t alarm_us;               /* when the next pass is due if no event comes */
    uint64_t paused_until_us;
    uint32_t given; /* a bit for each given node; 0: they are drawn at each start */
    /* The clusters that the gateway has asked, for right_cluster.c. */
    struct {
        uint64_t cluster;     /* the cluster that got the gateway's last request for a key */
        uint64_t name;        /* the hash of the name of `cluster` */
        uint64_t stranger;    /* another cluster that the gateway has asked at a given address */
        uint64_t stranger_us; /* when the gateway first asked `stranger` */
        uint64_t alive_us;    /* when a node of `cluster` last ran */
        bool split; /* The gateway's addresses had led to two clusters before its last request. */
        /* The clusters that the gateway has left or skipped. A free place has 0. */
        uint64_t avoided[GATEWAY_AVOIDED_COUNT];
    } served;
    LIST_HEAD (, gateway_link) links;
} sim_gateway_t;

/*  The gateways of a run. This is the state of their workload. */
typedef struct gateways {
    const struct workload *workload; /* Their actions name this workload. */
    const struct gateway_program *program;
    uint64_t serial; /* the last number that a process or a connection was given */
    sim_gateway_t items[GATEWAYS_MAX_COUNT];
    uint32_t count; /* the number of gateways that run */
    bytes_t reply;  /* the last reply to gateways_ask; owned */
    bool counted;   /* The last command of gateways_ask counts in merged_commands. */
} gateways_t;

typedef struct gateway_program {
    /*  Sets `process`. The process reaches the nodes by gateway_link.h. */
    void (*start) (sim_gateway_t *gateway, const char *endpoints);
    /*  Frees the process, which has `ends`. It may advance `ahead_us` until its requests fail. */
    void (*stop) (sim_gateway_t *gateway);
    /*  Takes whole commands of a client. No bytes: it has hung up. */
    void (*receive) (sim_gateway_t *gateway, uint32_t client, bytes_t command);
    /*  Runs one pass of the event loop. Returns the ms until the next one is due. */
    long (*pass) (sim_gateway_t *gateway);
} gateway_program_t;

#endif
