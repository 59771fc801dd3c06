/*  broadcast.h - sends one request to every member, concurrently.
 *
 *  `status`, `stats` and `slow` go to the members of other regions by a detour (callee.h), and
 *  directly only if that fails. Either way, a member that has `answered` has its reply in
 *  `contact.answer`.
 */
#ifndef CARTWHEEL_BROADCAST_H
#define CARTWHEEL_BROADCAST_H

#include "callee.h"
#include "replies.h"

/*  How long a command waits for a silent member. `timeline` waits for all of --timeout.
 *  tools/backup/feed/member_poll.c and tools/gateways/web/poller.c have time-outs of their own. */
/* The wait for `ping`, `top`, `monitor`, hints, and changes of members. */
constexpr uint64_t BROADCAST_BRIEF_MS = 1'000;
constexpr uint64_t BROADCAST_REPORT_MS = 5'000; /* for a report, unless --timeout is shorter */
/* The max for a member that is reported as unreachable. */
constexpr uint64_t BROADCAST_DOWN_MS = 1'000;
constexpr uint64_t BROADCAST_POLL_MS = 20; /* the max between two calls of broadcast_work */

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
/*  These two do the same for a caller that must not wait. broadcast_work returns how many
 *  requests go on. If `items` is not NULL, it gets their descriptors, and needs room for all
 *  members. */
void broadcast_start (broadcast_t *self, const char *op, uint32_t wait_ms);
size_t broadcast_work (broadcast_t *self, struct pollfd *items);
/*  Returns the client of a member that has answered `forbidden`, unless any has served. Else
 *  NULL. */
const cw_client_t *broadcast_refuser (const broadcast_t *self);
void broadcast_clear (broadcast_t *self);

/*  Sends `op` to all members of `view`, and waits. The caller clears the replies. */
replies_t broadcast (const options_t *options, const status_reply_t *view, const char *op);
/*  Works like `broadcast` for `status`, with a detour to each member, so that no other client port
 *  needs to be open. It waits for at most `wait_ms` a try, or --timeout. */
replies_t broadcast_status (const options_t *options, const status_reply_t *view, uint32_t wait_ms);

#endif
