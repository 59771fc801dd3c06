/*  visit.h - one HTTP request, from its headers to the last byte of its answer.
 *
 *  A resource (object.c, listing.c, bulk.c) begins it and has it answered, at once or when the
 *  store has spoken; its connection sleeps in between.
 */
#ifndef CARTWHEEL_VISIT_H
#define CARTWHEEL_VISIT_H

#include <jansson.h>
#include <microhttpd.h>

#include "lane.h"
#include "messages/bytes.h"
#include "tag.h"

/*  What a write without a tag, or with a condition, does with what it finds. */
typedef enum {
    WRITE_BLIND,    /* it has the context that it is based on */
    WRITE_OVER,     /* whatever is there, also nothing */
    WRITE_NEW,      /* If-None-Match: *, only where nothing is */
    WRITE_EXISTING, /* If-Match: *, only where something is */
    WRITE_SAME      /* what the tag names by its hash */
} write_mode_t;

typedef struct visit visit_t;

/*  A page of a listing, as the crew makes it. */
typedef struct {
    bytes_t prefix;      /* owned */
    unsigned limit;      /* of keys */
    uint32_t partitions; /* 0: not known yet */
    uint32_t partition;
    bytes_t after; /* in this one; owned */
} listing_t;

struct visit {
    order_t order; /* it comes first */
    struct gateway *gateway;
    struct MHD_Connection *connection;
    void (*begin) (visit_t *self); /* when the request is whole */
    bool whole;
    bool asleep;
    /* The request. */
    bytes_t key;   /* owned */
    bytes_t field; /* of it, that is asked for; owned, and empty where none is */
    buffer_t body;
    uint8_t put_id[CW_PUT_ID_BYTES];
    tag_t tag;
    write_mode_t write;
    bool http_1_0;
    bool writes;      /* PUT or DELETE */
    bool removes;     /* DELETE */
    unsigned rereads; /* that a write has needed to find what it is based on */
    bool absent;      /* a write that was preceded by a read, which found nothing */
    unsigned r;       /* that was asked for; 0: the cluster's */
    listing_t listing;
    int64_t amount; /* of an add */
    /* The answer. */
    unsigned code; /* 0: there is none yet */
    struct MHD_Response *response;
    char *text;     /* owned; NULL: the value's bytes are in the order's result */
    size_t held;    /* bytes that it counts for in the gateway */
    size_t ignored; /* of the body, after a refusal */
};

/* ---- answers; each ends the visit's work, and wakes its connection ---- */

/*  With bytes that stay until the visit ends. */
void visit_answer (visit_t *self, unsigned code, const char *type, const void *data, size_t size);
/*  Makes `text` of a document, which it takes; a thread of the crew may do so. */
void visit_write_json (visit_t *self, json_t *json);
/*  With a document, which it takes. */
void visit_answer_json (visit_t *self, unsigned code, json_t *json);
/*  With what is wrong: a word for programs, and a sentence that says what to do. */
void visit_refuse (visit_t *self, unsigned code, const char *word, const char *sentence);
/*  With what the store said of a call that failed. */
void visit_fail (visit_t *self, cw_status_t status, const char *why);
/*  With `text`, which a thread of the crew has made, or with how the order failed; a task's `done`.
 *  */
void visit_show_text (task_t *self);
/*  A header of the answer, once there is one. */
void visit_add_header (visit_t *self, const char *name, const char *value);

/*  What a program can do about a status; the word of a status is cw_status_name. */
const char *visit_advice (cw_status_t status);
/*  The HTTP code of a status. */
unsigned visit_code (cw_status_t status);

/* ---- parameters ---- */

/*  A header, or NULL. */
const char *visit_header (const visit_t *self, const char *name);
/*  A parameter of the query without its percent signs, owned; an empty one where there is none. -1
 *  after an answer. */
int visit_bytes (visit_t *self, const char *name, bytes_t *value);
/*  A whole number; it stays as it is where there is none. -1 after an answer. */
int visit_number (visit_t *self, const char *name, unsigned least, unsigned most, unsigned *value);

/*  Takes `field` into the visit and its order. -1 after an answer. */
int visit_field (visit_t *self);

/*  Takes r, w and strict into the options of the order. -1 after an answer. */
int visit_quorum (visit_t *self);

/*  Takes percent signs out, in place; the size that is left, or -1 where one is followed by no
 *  byte. */
ssize_t visit_unescape (char *text, size_t size);

#endif
