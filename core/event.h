/*  event.h - the input of a role.
 *
 *  An event lends its data: the shell owns everything that it points to, until the step ends. To
 *  keep data, a role copies it, moves it out of a message (bytes_take), or shares it (bytes_share).
 *  The event carries the time, because a role has no clock.
 */
#ifndef CARTWHEEL_EVENT_H
#define CARTWHEEL_EVENT_H

#include "messages/message.h"

typedef enum {
    EVENT_START,   /* once, before all others */
    EVENT_MESSAGE, /* `message` came, from here or from another node */
    EVENT_REQUEST, /* `frame` came from the connection `client` */
    EVENT_GARBAGE, /* invalid input came; `text` has the reason, `client` may be empty */
    EVENT_TICK,    /* the deadline of effects_wake has come */
    EVENT_DRAINED, /* the mailbox is empty, or a batch is full: commit */
    EVENT_STOP /* take no new work; the shell ends when role_t.busy is false, or at a time-out */
} event_kind_t;

typedef struct {
    event_kind_t kind;
    uint64_t now_us;         /* since the machine started, never goes back (CLOCK_BOOTTIME) */
    uint64_t wall_ms;        /* since 1970, may jump */
    uint16_t wall_us;        /* the microseconds of `wall_ms`, 0 to 999 */
    message_t *message;      /* MESSAGE */
    bytes_t client;          /* REQUEST, GARBAGE: the connection, for effects_reply */
    bytes_t key;             /* REQUEST: the client's public key, in Z85; empty: without CURVE */
    bytes_t frame;           /* REQUEST; shared where it is large */
    bool has_unread_replies; /* REQUEST: the client has too many unread replies; refuse it */
    bool has_guessable_id;   /* REQUEST: another client could name this connection's routing id */
    uint32_t unanswered;     /* REQUEST: the client's unanswered requests */
    const char *text;        /* GARBAGE */
} event_t;

#endif
