/*  exchange.h - one HTTP request, from its headers to the last byte of its response.
 *
 *  A handler (such as single_key.c or bulk.c) responds at once, or when the store has replied. The
 *  connection is suspended in between.
 */
#ifndef CARTWHEEL_EXCHANGE_H
#define CARTWHEEL_EXCHANGE_H

#include <jansson.h>
#include <microhttpd.h>

#include "client/key_pager.h"
#include "input.h"
#include "tools/gateways/shared/login_table.h"
#include "tools/gateways/shared/multiplexer.h"
#include "tools/gateways/shared/queue_entry.h"
#include "messages/bytes.h"
#include "tag.h"
#include "tools/cli/decided.h"

typedef struct exchange exchange_t;

/*  A page of a listing, which a worker thread builds. */
typedef struct {
    key_pager_t pager;
    unsigned limit;      /* of keys */
    uint32_t partitions; /* 0: not known yet */
} listing_t;

struct exchange {
    order_t order; /* must be the first member */
    struct gateway *gateway;
    struct MHD_Connection *connection;
    int socket;                       /* of `connection` */
    void (*begin) (exchange_t *self); /* called when the request is complete */
    login_attempt_t attempt;
    bool logs_in;  /* The request is not routed yet, because its token is being checked. */
    bool complete; /* All of the request has arrived. */
    bool suspended;
    uint64_t began_us;
    uint64_t waited_ms;   /* for this server, before it began */
    uint64_t deadline_ms; /* its time-out, counted from its arrival; 0: it has not begun */
    /* The request. */
    input_t input;
    bytes_t key; /* owned */
    buffer_t body;
    uint8_t put_id[CW_PUT_ID_BYTES];
    tag_t tag;
    replace_t replace;     /* of a write whose tag has no context */
    decided_tag_t decided; /* of If-Match, with `atomic` */
    bool atomic;
    bool http_1_0;
    bool writes;  /* PUT or DELETE */
    bool removes; /* DELETE */
    bool has_idempotency_key;
    void (*confirm) (exchange_t *self); /* responds to a conditional write that is stored */
    bool has_fields;                    /* by the read before that write, or by the request */
    bool proceeds;                      /* the verdict of a worker thread on a write */
    listing_t listing;
    queue_entry_t queue_entry; /* of a /ready that waits */
    struct patch *patch;       /* of a PATCH, until its response */
                               /* The response. */
    unsigned code;             /* 0: there is none yet */
    struct MHD_Response *response;
    bytes_t shortened;      /* the context for its ETag (seen.h); owned */
    char *text;             /* owned; NULL: the value's bytes are in the order's result */
    size_t held_bytes;      /* its share of the gateway's `held_bytes` */
    size_t discarded_bytes; /* of the body, after a refusal */
};

/*  The server leaves the connection alone until exchange_resume. */
void exchange_suspend (exchange_t *self);

/* ---- responses; each completes the request, and resumes its connection ---- */

/*  Responds with a response that the caller has built, and takes ownership of it. */
void exchange_respond (exchange_t *self, unsigned code, const char *type,
                       struct MHD_Response *response);
/*  Responds with bytes that must stay valid until the request ends. */
void exchange_answer (exchange_t *self, unsigned code, const char *type, const void *data,
                      size_t size);
/*  Serialises a document into `text`, and frees it. A worker thread may call this. */
void exchange_write_json (exchange_t *self, json_t *json);
/*  Responds with a document, and frees it. */
void exchange_answer_json (exchange_t *self, unsigned code, json_t *json);
/*  Responds with an error: a word for programs, and a sentence with the remedy. */
void exchange_refuse (exchange_t *self, unsigned code, const char *word, const char *sentence);
/*  Returns the JSON of a refusal, which the caller owns. */
json_t *exchange_describe_refusal (const char *word, reason_t reason, const char *sentence);
/*  Responds with 412. */
void exchange_refuse_condition (exchange_t *self, const char *sentence);
/*  Responds to a PUT or DELETE that is done. */
void exchange_confirm (exchange_t *self);
/*  Responds with the error of a failed call. */
void exchange_fail (exchange_t *self, cw_status_t status, const char *why);
/*  Responds with 401. */
void exchange_refuse_token (exchange_t *self, const char *sentence);
/*  A task's `done`: responds with the worker thread's `text`, or with the order's error. */
void exchange_show_text (task_t *self);
/*  Adds a header to the response, which must exist. */
void exchange_add_header (exchange_t *self, const char *name, const char *value);

/*  The message of a failure: `why`, which may be empty, and what to do. The caller frees it. */
char *exchange_explain (cw_status_t status, reason_t reason, const char *why, const cw_call_t *call,
                        const cw_call_options_t *with);
/*  The `why` of CW_UNAVAILABLE, for a get of all fields that is stale. */
#define EXCHANGE_STALE "no owner of the key has answered, so fields may be missing"
/*  The HTTP code of a status. */
unsigned exchange_code (cw_status_t status);

/* ---- the request ---- */

/*  Resumes the connection, if it is suspended. */
void exchange_resume (exchange_t *self);
/*  A header, or NULL. Those that change the request's meaning are in `input`. */
const char *exchange_header (const exchange_t *self, const char *name);
/*  Checks all parameters and headers into `input`. */
void exchange_take_input (exchange_t *self);
/*  If `input` is refused and there is no response yet, responds with the reason. Returns whether
 *  there is a response. */
bool exchange_is_refused (exchange_t *self);

/*  Whether the body is declared as JSON. If not, responds with an error. */
bool exchange_has_json (exchange_t *self);

/*  A call of a bulk request, or a change of a PATCH. */
typedef struct {
    input_t input;
    cw_op_t op;
} exchange_item_t;

typedef struct {
    exchange_item_t *items;
    size_t count;
} exchange_items_t;

/*  Parses and frees the body, an array of `min` to `max` items, each of which `take` checks. If it
 *  is none, sets the order's error and returns false. A worker thread may call this. */
bool exchange_take_items (exchange_t *self, unsigned min, unsigned max, const char *noun,
                          cw_op_t (*take) (input_t *, json_t *), exchange_items_t *items);
void exchange_clear_items (exchange_items_t *items);

/*  Starts the clock of a complete request. Returns false if too little of its time is left. */
bool exchange_is_in_time (exchange_t *self);
/*  Returns true if the request's time has passed, and its client has hung up. */
bool exchange_is_abandoned (const exchange_t *self);
/*  The `why` of CW_OVERLOADED, for a request that is not begun. */
#define EXCHANGE_LATE "the request has waited too long for this gateway"
/*  Makes EXCHANGE_LATE the order's error. A worker thread may call this, and
 *  exchange_is_abandoned. */
void exchange_note_late (exchange_t *self);

/*  Fills the order with the key, the options, the quorum and the time-out. */
void exchange_fill_order (exchange_t *self);
/*  Has a worker run the task, with the request's quorum. */
void exchange_submit (exchange_t *self, workers_t *workers, task_t task);

#endif
