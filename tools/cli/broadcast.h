/*  broadcast.h - sends one request to every member, concurrently.
 *
 *  The client ports of other regions may be closed. So `status` and `stats` go to their members by
 *  a detour through the connected node, and directly only if that fails. Each of the two
 *  tries has the full wait.
 *
 *  A node of another cluster at a member's address gets no request. It counts as a member that does
 *  not answer, and a warning names it once.
 */
#ifndef CARTWHEEL_BROADCAST_H
#define CARTWHEEL_BROADCAST_H

#include <jansson.h>

#include "contact.h"
#include "options.h"
#include "replies.h"

/*  How long a command waits for a silent member. `timeline` waits for all of --timeout.
 *  tools/backup/feed/member_poll.c and tools/gateways/web/poller.c have time-outs of their own. */
#define BROADCAST_BRIEF_MS 1000u  /* for `ping`, `top`, `monitor`, hints, and changes of members */
#define BROADCAST_REPORT_MS 5000u /* for a report, unless --timeout is shorter */
#define BROADCAST_DOWN_MS 1000u   /* the max for a member that is reported as unreachable */
#define BROADCAST_POLL_MS 20      /* the max between two calls of broadcast_work */

typedef struct {
    char *name;
    bool reachable;
    bool remote;              /* The member is not in the region of the node that listed it. */
    bool skipped;             /* the caller sets it to leave the member out */
    request_t request;        /* the caller may set fields for the op */
    bool answered;            /* contact.answer has its reply */
    bool stranger;            /* Its address has led to another cluster. */
    answer_t previous_answer; /* the member's reply in the previous run; may be empty */
    uint64_t silent_ms;       /* for the caller: since when the member is silent */
    contact_t contact;
    contact_t detour;
} callee_t;

/*  Set `options`, and zero the rest. */
typedef struct {
    const options_t *options;
    callee_t **members; /* in the order of the view */
    size_t count;
    bool detours; /* Members of the node's own region get a detour too. */
} broadcast_t;

/*  Takes the members of `view`. Those that were known keep their connections. With `skips_down`,
 *  those that the view calls unreachable are skipped. */
void broadcast_update (broadcast_t *self, const status_reply_t *view, bool skips_down);
/*  Adds a node by its endpoint, such as one from the command line. */
void broadcast_add (broadcast_t *self, bytes_t name, const char *endpoint, const uint8_t *key);
/*  Asks the members, and waits for their replies. */
void broadcast_run (broadcast_t *self, const char *op, uint32_t wait_ms);
/*  These two do the same for a caller that must not wait, and take the same arguments.
 *  broadcast_work returns how many requests go on. If `items` is not NULL, it gets their
 *  descriptors, and needs room for all members. */
void broadcast_start (broadcast_t *self, const char *op, uint32_t wait_ms);
size_t broadcast_work (broadcast_t *self, const char *op, uint32_t wait_ms, struct pollfd *items);
/*  Returns the client of a member that has answered `forbidden`, unless any has served. Else
 *  NULL. */
const cw_client_t *broadcast_refuser (const broadcast_t *self);
void broadcast_clear (broadcast_t *self);

/*  Sends `op` to all members of `view`, and waits. The caller clears the replies. */
replies_t broadcast (const options_t *options, const status_reply_t *view, const char *op);
/*  Works like `broadcast` for `status`, with a detour to each member, so that no other client port
 *  needs to be open. It waits for at most `wait_ms` a try, or --timeout. */
replies_t broadcast_status (const options_t *options, const status_reply_t *view, uint32_t wait_ms);
/*  Returns a new map from names to replies, for the code that still computes on JSON. */
json_t *broadcast_as_json (replies_t replies);

#endif
