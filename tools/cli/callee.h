/*  callee.h - asks one member, directly or by a detour, and never blocks.
 *
 *  The client ports of other regions may be closed. So `status`, `stats` and `slow` can take a
 *  detour through the nodes of the command line. Each of the two tries has the full wait.
 *
 *  A node of another cluster at a member's address gets no request. It counts as a member that does
 *  not answer, and a warning names it once.
 */
#ifndef CARTWHEEL_CALLEE_H
#define CARTWHEEL_CALLEE_H

#include "contact.h"
#include "options.h"

typedef enum {
    ROUTE_DIRECT,
    ROUTE_DETOUR_FIRST, /* for a command, which must not wait for a closed port */
    /* For a service. After a direct request has failed, further ones take the detour at once, until
     * a direct one that is sent beside them is answered. */
    ROUTE_DETOUR_SECOND
} route_t;

typedef enum {
    CALLEE_IDLE,
    CALLEE_ON_DETOUR,
    CALLEE_DIRECT_DUE, /* `contact` may still be busy with an earlier request. */
    CALLEE_DIRECT
} callee_phase_t;

/*  A callee must not be moved, because its contacts point into themselves. */
typedef struct {
    char *name;        /* owned, and not escaped; the caller may replace it */
    bool given;        /* The caller sets it for an address about which the directory warns. */
    request_t request; /* the caller may set fields for the op */
    bool answered;     /* The last request has been served. */
    char *stranger;    /* where its address leads, if to another cluster; else NULL */
    contact_t contact;
    contact_t detour;
    /* These are for a broadcast. */
    bool reachable;
    bool remote;              /* The member is not in the region of the node that listed it. */
    bool skipped;             /* the caller sets it to leave the member out */
    answer_t previous_answer; /* the member's reply in the previous run; may be empty */
    uint64_t silent_ms;       /* for the caller: since when the member is silent */
    /* Only callee.c uses the rest. */
    const options_t *options;
    callee_phase_t phase;
    const char *op;
    uint32_t wait_ms;
    route_t route;
    bool direct_fails;
} callee_t;

/*  `key` is the node's, with CURVE. Returns false if the endpoint is invalid; each direct request
 *  then fails at once. Always call callee_close. */
bool callee_open (callee_t *self, const options_t *options, bytes_t name, const char *endpoint,
                  const uint8_t *key);
void callee_close (callee_t *self);
/*  Connects anew if the node has another key now, as after a new certificate. Returns true then. */
bool callee_set_key (callee_t *self, const uint8_t *key);
/*  Works like contact_expect, for both routes. */
void callee_expect (callee_t *self, bytes_t cluster_id);

/*  Starts a request on an idle callee. `op` must stay valid until it ends. Ops that cannot take
 *  a detour always go directly. */
void callee_ask (callee_t *self, const char *op, uint32_t wait_ms, route_t route);
bool callee_is_busy (const callee_t *self);
struct pollfd callee_poll (const callee_t *self);
/*  Call this after each poll, and several times a second. When the request ends, it returns the
 *  contact that has the outcome. Otherwise it returns NULL. */
contact_t *callee_work (callee_t *self);

#endif
