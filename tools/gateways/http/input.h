/*  input.h - what a request may carry: parameters, headers, a body, and the members of a bulk call.
 *
 *  One table in input.c lists them, each with its bounds and the requests that take it. Any other
 *  parameter or member is refused by its name, unless it cannot change the result. So is one with
 *  two values. Handlers read the checked values by name. So a new parameter is one row, and an
 *  entry in openapi.json.
 *
 *  Proxies and browsers add headers of their own, so an unknown header passes. The table has those
 *  that change what a request means.
 */
#ifndef CARTWHEEL_INPUT_H
#define CARTWHEEL_INPUT_H

#include <jansson.h>
#include <sys/types.h>

#include "client/cartwheel.h"
#include "messages/bytes.h"

/*  The kinds of request, as bits. */
enum {
    ON_GET = 1 << 0, /* of a key */
    ON_PUT = 1 << 1,
    ON_DELETE = 1 << 2,
    ON_ADD = 1 << 3,
    ON_LIST = 1 << 4,
    ON_BULK = 1 << 5,
    ON_PATCH = 1 << 6,
    ON_TTL = 1 << 7,
    ON_EXPIRE = 1 << 8,
    ON_PERSIST = 1 << 9,
    ON_INFO = 1 << 10, /* a read without parameters, such as /ping */
    ON_WATCH = 1 << 22,
    ON_TOP = 1 << 26,
    ON_RANK = 1 << 27,
    /* A call in the body of ON_BULK. */
    ON_CALL_GET = 1 << 11,
    ON_CALL_PUT = 1 << 12,
    ON_CALL_DELETE = 1 << 13,
    ON_CALL_ADD = 1 << 14,
    /* A change in the body of ON_PATCH. */
    ON_CHANGE_PUT = 1 << 15,
    ON_CHANGE_DELETE = 1 << 16,
    ON_CHANGE_ADD = 1 << 17,
    /* Of `cartwheel web`. */
    ON_MEMBERS = 1 << 18,
    ON_EXPIRY = 1 << 19,
    ON_PREFIXES = 1 << 23,
    ON_NAMED = 1 << 20, /* beside another bit: the key is a parameter */
    ON_PROBE = 1 << 21  /* beside ON_INFO: all parameters are ignored */
};

/*  Set `on`, and leave the rest zero. */
typedef struct {
    unsigned on;
    struct input_value *values; /* owned */
    size_t count;
    size_t ignored; /* parameters and members that have no effect */
    char *refusal;  /* the reason of the first refusal, or NULL; owned */
} input_t;

/*  These check and keep one part of the request. After a refusal they do nothing. */
/*  A query parameter; name and text are still percent-encoded. Without `=`, text.data is NULL. */
void input_take_parameter (input_t *self, bytes_t name, bytes_t text);
void input_take_header (input_t *self, const char *name, const char *text);
/*  All members of a bulk call. It sets `on` by the member `op`. A null counts as absent. */
cw_op_t input_take_call (input_t *self, json_t *call);
/*  Works like input_take_call, for a change of a PATCH. */
cw_op_t input_take_change (input_t *self, json_t *change);

/*  Refuses the request, unless it is refused already. */
void input_refuse (input_t *self, const char *sentence);
void input_clear (input_t *self);

/*  The largest body that the request takes; 0: it takes none. */
size_t input_body_max (const input_t *self);

/*  These read a value by name. They assert that the table has such a row. */
bool input_has (const input_t *self, const char *name);
/*  A number, or a flag as 0 or 1. */
int64_t input_number (const input_t *self, const char *name, int64_t absent);
/*  A view that lives until input_clear, with a NUL behind it; empty if the value is absent. */
bytes_t input_bytes (const input_t *self, const char *name);
/*  Returns the result of input_bytes as a string; NULL if the value is absent. */
const char *input_text (const input_t *self, const char *name);

/*  Returns the text of Idempotency-Key or X-Idempotency-Key. It is empty if there is neither. */
bytes_t input_idempotency_key (const input_t *self);
/*  The values that are options of a call, except `fields`. They borrow from the input. */
cw_call_options_t input_options (const input_t *self);

/*  Percent-decodes in place. Returns the new size, or -1 for an invalid escape. */
ssize_t input_unescape (uint8_t *text, size_t size);
#define INPUT_ESCAPE_ADVICE "write a byte as in %2F, and a percent sign as %25"

#endif
