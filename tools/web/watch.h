/*  watch.h - what each node of a cluster says of itself, asked once a second.
 *
 *  It begins with the nodes that are given, and finds the others in their lists of members. Nothing here waits: watch_poll
 *  tells what to wait for, and watch_work does what can be done now.
 */
#ifndef CARTWHEEL_WATCH_H
#define CARTWHEEL_WATCH_H

#include <jansson.h>
#include <poll.h>

#include "client/link.h"
#include "history.h"
#include "rebalance.h"
#include "tools/health.h"
#include "tools/options.h"

typedef enum { ASK_STATUS, ASK_STATS, ASK_PING, ASK_RING, ASK_PLAN, ASK_NOTHING } ask_t;

/*  A node, or an endpoint at which there should be one. */
typedef struct {
    link_t link;
    char *name;   /* NULL: nobody has told it */
    char *stream; /* where its monitor stream should be; NULL: it has not answered yet */
    bool given;   /* on the command line, so it is asked even if it is nobody's member */
    bool listed;  /* by some node that answers */
    ask_t ask;    /* the question that is under way, or that comes next */
    uint64_t asked_ms;
    uint64_t due_ms;
    uint64_t answered_ms; /* 0: never */
    uint64_t heard_ms;    /* when its monitor stream said something; 0: never */
    health_t health;
    char *sentence; /* of health.h */
    json_t *status; /* its last replies; NULL: none */
    json_t *stats;
    json_t *pong;
    uint64_t pinged; /* the link_number of that reply: a new process has a new connection */
    double reads;    /* a second; below 0: not known */
    double writes;
    history_t history;
} station_t;

typedef struct {
    const cw_certificate_t *own; /* NULL: without CURVE */
    station_t **stations;
    size_t count;
    json_t *ring;         /* the reply to `ring` of one of them; NULL: none yet */
    bytes_t ring_frame;   /* as it came; owned */
    uint64_t id;          /* of the last question */
    uint64_t swept_ms;    /* when those that are gone were last forgotten */
    uint64_t moves;       /* slots that have yet to move, by the reply to an empty `plan` */
    json_int_t planned;   /* the version of the ring of that reply */
    uint64_t plan_due_ms; /* no plan is asked for earlier */
    rebalance_t progress;
} watch_t;

/*  Begins with the nodes of the command line. -1 with errno where one is none, or there are too many. */
int watch_begin (watch_t *self, const options_t *options);
void watch_end (watch_t *self);

/*  Writes a poll item for each station, LIMIT_WEB_STATIONS_COUNT at most, and returns their number. */
size_t watch_poll (const watch_t *self, struct pollfd *items);
void watch_work (watch_t *self);

/*  Begins to connect to a node; -1 and nothing to be cleared when the endpoint is none. */
int watch_connect (link_t *link, const char *endpoint, const cw_certificate_t *own,
                   const uint8_t *key);

/*  Sends a question with its own number over a link that is connected. */
int watch_ask (link_t *link, request_t *request, uint64_t number);

/*  Whether it has answered within the last seconds. */
bool watch_answers (const station_t *station);
/*  Whether it is the one to show among those of one name: a node may be given by another endpoint than it announces. */
bool watch_shows (const watch_t *self, const station_t *station);
/*  The node whose view of members and ring is shown; NULL: none answers. */
const station_t *watch_speaker (const watch_t *self);
/*  The node that is worst off by its own account; NULL: none answers. */
const station_t *watch_worst (const watch_t *self);

/*  The slots that move or are rebuilt, each once: a new array. */
json_t *watch_transfers (const watch_t *self);

/*  The monitor stream of the node of that name lives. */
void watch_hear (watch_t *self, const char *name);

#endif
