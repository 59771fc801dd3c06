/*  effects.h - the output of a role: the actions that a step requests.
 *
 *  A step appends to a bounded list. After the step, the shell carries the effects out in order. An
 *  effect owns its data, and the code that carries it out frees it.
 */
#ifndef CARTWHEEL_EFFECTS_H
#define CARTWHEEL_EFFECTS_H

#include "messages/message.h"

typedef enum { LEVEL_ERROR, LEVEL_WARNING, LEVEL_NOTICE, LEVEL_INFO, LEVEL_DEBUG } level_t;

typedef enum {
    EFFECT_SEND,  /* `message` to `to`; or to gossip at `endpoint`, when that is not empty */
    EFFECT_REPLY, /* `frame` to `client` */
    EFFECT_LOG,   /* `text` at `level`; notice and above is published too */
    EFFECT_HALT,  /* the node cannot go on: `text` is the process's last line */
    EFFECT_ASIDE, /* as HALT, but the node moves its folder aside and starts with an empty one */
    EFFECT_MERGED /* the folder no longer counts as a copy (setup_t) */
} effect_kind_t;

typedef struct {
    effect_kind_t kind;
    address_t to;
    bytes_t endpoint; /* owned */
    message_t *message;
    bytes_t client;
    bytes_t frame;
    /* REPLY: a small substitute if the client has no room for `frame`; may be empty */
    bytes_t substitute;
    level_t level;
    bool unpublished; /* LOG: see effects_log_private */
    bool back;        /* SEND: see effects_send_back */
    char *text;
    uint64_t cutoff_ms; /* ASIDE: see effects_aside */
} effect_t;

typedef struct {
    effect_t *items;
    size_t count;
    size_t capacity;
    uint64_t wake_us; /* the deadline for the next EVENT_TICK; UINT64_MAX: none */
    uint64_t lost;    /* effects dropped because the list was full */
} effects_t;

void effects_init (effects_t *self);
/*  Frees every effect that was not carried out, and leaves an empty list with its memory. */
void effects_reset (effects_t *self);
void effects_clear (effects_t *self);

/*  Takes the message. To another node, or to a role here when to.node is 0. */
void effects_send (effects_t *self, address_t to, message_t **message_p);
/*  To a role of this node. */
void effects_send_here (effects_t *self, role_id_t role, message_t **message_p);
/*  To gossip at an endpoint, whichever node that is. Takes the message; copies `endpoint`. */
void effects_send_endpoint (effects_t *self, bytes_t endpoint, message_t **message_p);
/*  Answers the `greet` of this step over its own connection. `endpoint` is what its sender
 *  advertises, and need not lead there. Takes the message. */
void effects_send_back (effects_t *self, bytes_t endpoint, message_t **message_p);
/*  Takes both frames and copies `client`. If the client reads too slowly to have room for `frame`,
 *  it gets `substitute`. */
void effects_reply (effects_t *self, bytes_t client, bytes_t *frame, bytes_t *substitute);
/*  Publishes a record of the catalogue on the monitor stream. The caller keeps the record. */
void effects_publish (effects_t *self, const char *topic, const schema_t *schema,
                      const void *event);
void effects_log (effects_t *self, level_t level, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));
/*  Logs a line that names a key. It is not published, as monitors may have no right to keys. */
void effects_log_private (effects_t *self, level_t level, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));
void effects_halt (effects_t *self, const char *format, ...)
    __attribute__ ((format (printf, 2, 3)));
/*  As effects_halt, but the node starts again with an empty folder. The old folder stays beside it
 *  under another name. Unless `cutoff_ms` is 0, the new folder gets the versions from that time
 *  on. */
void effects_aside (effects_t *self, uint64_t cutoff_ms, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));
/*  Adds an EFFECT_MERGED. The sentence is logged as a notice. */
void effects_merged (effects_t *self, const char *format, ...)
    __attribute__ ((format (printf, 2, 3)));
/*  Requests an EVENT_TICK at `at_us` or soon after. The earliest deadline of a step counts, and
 *  each step sets its deadlines again. */
void effects_wake (effects_t *self, uint64_t at_us);

/*  "error", "warning", "notice", "info", "debug". */
const char *level_name (level_t level);

#endif
