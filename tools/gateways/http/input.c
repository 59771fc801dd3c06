/*  input.c - see input.h. */
#include "input.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/base64.h"
#include "tools/common/print.h"

constexpr uint64_t INPUT_SHOWN_BYTES = 64; /* of an unknown name, in a message */

/* ---- the table ---- */

/*  The first three kinds are parameters of a request, or members of a call. Their rows come
 *  first. */
typedef enum { NUMBER, FLAG, BYTES, HEADER, BODY } kind_t;

typedef struct {
    const char *name;
    kind_t kind;
    unsigned on;                /* the requests that take it */
    int64_t min, max;           /* of a number, or of the size in bytes */
    unsigned ignored_on;        /* the requests that ignore it, as it cannot change their result */
    const char *allowed_values; /* of a header, separated by spaces; NULL: any */
    const char *advice;         /* for a request that does not take the header */
} row_t;

#define ON_KEY (ON_GET | ON_PUT | ON_DELETE | ON_ADD)
#define ON_END (ON_EXPIRE | ON_PERSIST)
#define ON_QUORUM (ON_KEY | ON_BULK | ON_PATCH | ON_EXPIRY)
#define ON_LOOK (ON_TTL | ON_TOP | ON_RANK) /* other reads of one key than ON_GET */
#define ON_READ (ON_GET | ON_LIST | ON_WATCH | ON_INFO | ON_LOOK | ON_EXPIRY)
#define ON_CALL (ON_CALL_GET | ON_CALL_PUT | ON_CALL_DELETE | ON_CALL_ADD)
#define ON_CHANGE (ON_CHANGE_PUT | ON_CHANGE_DELETE | ON_CHANGE_ADD)
#define ON_JSON (ON_CALL | ON_CHANGE)
#define ON_JSON_PUT (ON_CALL_PUT | ON_CHANGE_PUT)
#define ON_ANY_ADD (ON_ADD | ON_CALL_ADD | ON_CHANGE_ADD)
#define ON_RESENT (ON_READ | ON_PUT | ON_DELETE | ON_BULK)
#define ON_ALL (~0u)

static const char s_no_dates[] = "keys have no dates; a PUT or DELETE takes If-Match";
static const char s_no_parts[] = "a value is written whole";
static const char s_no_resend[] = "the gateway cannot recognize its resend, and would run it again";
static const char s_no_override[] = "send the request with the method itself";

static const row_t s_rows[] = {
    {"op", BYTES, ON_JSON, .max = INT64_MAX},
    {"key", BYTES, ON_CALL | ON_NAMED, .min = 1, .max = LIMIT_KEY_BYTES},
    {"value", BYTES, ON_JSON_PUT, .max = INT64_MAX, .ignored_on = ON_CALL_GET},
    {"etag", BYTES, ON_CALL_PUT | ON_CALL_DELETE, .max = INT64_MAX, .ignored_on = ON_CALL_GET},
    {"id", BYTES, .ignored_on = ON_CALL},
    {"field", BYTES, ON_KEY | ON_TTL | ON_JSON, .min = 1, .max = LIMIT_FIELD_BYTES},
    {"fields", FLAG, ON_GET | ON_CALL_GET, .max = 1},
    {"times", FLAG, ON_GET | ON_CALL_GET, .max = 1},
    {"newest", FLAG, ON_GET | ON_CALL_GET, .max = 1},
    {"sum", FLAG, ON_GET | ON_CALL_GET, .max = 1},
    {"ttl", NUMBER, ON_PUT | ON_JSON_PUT | ON_ADD | ON_CALL_ADD | ON_PATCH | ON_EXPIRE, .min = 1,
     .max = LIMIT_TTL_S},
    {"keep_ttl", FLAG, ON_PUT | ON_CALL_PUT | ON_PATCH, .max = 1},
    {"atomic", FLAG, ON_GET | ON_PUT | ON_DELETE | ON_PATCH, .max = 1},
    {"persist", FLAG, ON_PATCH, .max = 1},
    {"amount", NUMBER, ON_ANY_ADD, .min = -LIMIT_COUNT_MAX, .max = LIMIT_COUNT_MAX},
    {"r", NUMBER, ON_QUORUM | ON_LOOK, .min = 1, .max = LIMIT_REPLICAS},
    {"w", NUMBER, ON_QUORUM | ON_END, .min = 1, .max = LIMIT_REPLICAS, .ignored_on = ON_READ},
    {"strict", FLAG, ON_QUORUM | ON_LOOK | ON_END, .max = 1},
    {"quorum", BYTES, ON_QUORUM | ON_LOOK | ON_END | ON_LIST, .max = INT64_MAX},
    {"timeout", NUMBER, ON_KEY | ON_LOOK | ON_END, .min = 1, .max = 60000,
     .ignored_on = ON_LIST | ON_BULK},
    {"prefix", BYTES, ON_LIST | ON_WATCH | ON_PREFIXES, .max = LIMIT_KEY_BYTES},
    {"all", FLAG, ON_WATCH, .max = 1},
    {"ready", FLAG, ON_WATCH, .max = 1},
    {"after", BYTES, ON_LIST, .max = INT64_MAX},
    {"limit", NUMBER, ON_LIST | ON_TOP, .min = 1, .max = LIMIT_HTTP_KEYS_COUNT},
    {"name", BYTES, ON_RANK, .max = LIMIT_FIELD_BYTES},
    {"_", BYTES, .ignored_on = ON_ALL},

    {"If-Match", HEADER, ON_PUT | ON_DELETE | ON_PATCH,
     .advice = "it is for a PUT, PATCH or DELETE of /keys/KEY"},
    {"If-None-Match", HEADER, ON_READ | ON_PUT, .advice = "it is for a GET or PUT of /keys/KEY"},
    {"Idempotency-Key", HEADER, ON_RESENT, .advice = s_no_resend},
    {"X-Idempotency-Key", HEADER, ON_RESENT, .advice = s_no_resend},
    /* A read ignores these, as HTTP allows: its status 200 says that the answer is complete. */
    {"Range", HEADER, ON_READ, .advice = s_no_parts},
    {"If-Range", HEADER, ON_READ, .advice = s_no_parts},
    {"Content-Encoding", HEADER, ON_ALL, .allowed_values = "identity utf-8 utf8"},
    {"Transfer-Encoding", HEADER, ON_ALL, .allowed_values = "chunked"},
    {"If-Unmodified-Since", HEADER, .advice = s_no_dates},
    {"Content-Range", HEADER, .advice = s_no_parts},
    {"Content-MD5", HEADER, .on = ON_ALL},
    {"Content-Digest", HEADER, .on = ON_ALL},
    {"Repr-Digest", HEADER, .on = ON_ALL},
    {"Digest", HEADER, .on = ON_ALL},
    {"X-HTTP-Method-Override", HEADER, .advice = s_no_override},
    {"X-HTTP-Method", HEADER, .advice = s_no_override},
    {"X-Method-Override", HEADER, .advice = s_no_override},

    {"a value", BODY, ON_PUT, .max = LIMIT_VALUE_BYTES},
    {"calls", BODY, ON_BULK | ON_PATCH, .max = LIMIT_HTTP_BULK_BYTES},
    {"a change", BODY, ON_MEMBERS, .max = 4096},
    {0},
};

/* ---- values ---- */

typedef struct input_value {
    const row_t *row;
    int64_t number;
    bytes_t bytes; /* owned, with a NUL behind it */
} input_value_t;

static const input_value_t *s_value (const input_t *self, const char *name)
{
    const row_t *row = s_rows;
    while (row->name && strcmp (row->name, name))
        row++;
    assert (row->name);
    for (size_t i = 0; i < self->count; i++)
        if (self->values[i].row == row)
            return &self->values[i];
    return NULL;
}

bool input_has (const input_t *self, const char *name)
{
    return s_value (self, name);
}

int64_t input_number (const input_t *self, const char *name, int64_t absent)
{
    const input_value_t *value = s_value (self, name);
    return value ? value->number : absent;
}

bytes_t input_bytes (const input_t *self, const char *name)
{
    const input_value_t *value = s_value (self, name);
    return value ? bytes_lend (value->bytes) : (bytes_t){0};
}

const char *input_text (const input_t *self, const char *name)
{
    return (const char *) input_bytes (self, name).data;
}

bytes_t input_idempotency_key (const input_t *self)
{
    bytes_t text = input_bytes (self, "Idempotency-Key");
    return text.size > 0 ? text : input_bytes (self, "X-Idempotency-Key");
}

cw_call_options_t input_options (const input_t *self)
{
    cw_call_options_t with = {.size = sizeof with, .amount = (self->on & ON_ANY_ADD) != 0};
    if (self->count == 0)
        return with;
    bytes_t field = input_bytes (self, "field");
    with.field = (cw_bytes_t){field.data, field.size};
    with.times = input_number (self, "times", 0);
    with.newest = input_number (self, "newest", 0);
    with.sum = input_number (self, "sum", 0);
    with.ttl = (uint32_t) input_number (self, "ttl", 0);
    with.keep_ttl = input_number (self, "keep_ttl", 0);
    with.persist = input_number (self, "persist", 0);
    with.amount = input_number (self, "amount", with.amount);
    return with;
}

size_t input_body_max (const input_t *self)
{
    for (const row_t *row = s_rows; row->name; row++)
        if (row->kind == BODY && (row->on & self->on))
            return (size_t) row->max;
    return 0;
}

void input_clear (input_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        bytes_clear (&self->values[i].bytes);
    free (self->values);
    free (self->refusal);
    *self = (input_t){0};
}

/* ---- checks ---- */

/*  An owned copy with a NUL behind it. */
static bytes_t s_copy (bytes_t text)
{
    return (bytes_t){(uint8_t *) memory_text (text.data, text.size), text.size, BYTES_ALONE};
}

/*  Takes ownership of the sentence. */
static void s_refuse (input_t *self, char *sentence)
{
    if (self->refusal)
        free (sentence);
    else
        self->refusal = sentence;
}

void input_refuse (input_t *self, const char *sentence)
{
    s_refuse (self, memory_string (sentence));
}

/*  Returns true if the space-separated list contains the word, ignoring case. */
static bool s_is_among (bytes_t word, const char *list)
{
    for (size_t size; (size = strcspn (list, " ")); list += size + (list[size] == ' '))
        if (size == word.size && !strncasecmp (list, (const char *) word.data, size))
            return true;
    return false;
}

/*  Returns the row of a parameter or member, or NULL. */
static const row_t *s_row (bytes_t name)
{
    for (const row_t *row = s_rows; row->kind < HEADER; row++)
        if (bytes_equal (name, bytes_text (row->name)))
            return row;
    return NULL;
}

/*  Returns true if the request has no use for the parameter, and may ignore it. `off` means that
 *  the value is 0 or false. A delete ignores no flag, as `fields=0` may mean "keep the fields". */
static bool s_is_idle (const input_t *self, const row_t *row, bool off)
{
    bool deletes = self->on & (ON_DELETE | ON_CALL_DELETE | ON_CHANGE_DELETE);
    return row && !(row->on & self->on) &&
           ((row->ignored_on & self->on) || (off && row->kind == FLAG && !deletes));
}

/*  Returns the named row. If the request does not take it, refuses the input and returns NULL. */
static const row_t *s_find (input_t *self, bytes_t name)
{
    const row_t *found = s_row (name);
    if (found && (found->on & self->on))
        return found;
    buffer_t known;
    buffer_init (&known, SIZE_MAX / 2);
    for (const row_t *row = s_rows; row->kind < HEADER; row++)
        if (row->on & self->on)
            buffer_print (&known, "%s%s", known.size ? ", " : "", row->name);
    char *shown =
        print_ascii (bytes_view (name.data, MIN_OF (name.size, INPUT_SHOWN_BYTES)), false);
    const char *taken = known.size ? (const char *) known.data : "none";
    if (self->on & ON_JSON)
        s_refuse (self, print_format ("this %s does not take the member \"%s\"; it takes %s",
                                      self->on & ON_CALL ? "call" : "change", shown, taken));
    else
        s_refuse (self,
                  print_format ("this request does not take the parameter \"%s\"; it takes %s",
                                shown, taken));
    free (shown);
    buffer_clear (&known);
    return NULL;
}

/*  Keeps a value with a copy of its text. The result is valid until the next call. */
static input_value_t *s_keep (input_t *self, const row_t *row, bytes_t text)
{
    if (input_has (self, row->name))
        s_refuse (self, print_format ("%s is given twice; give it once", row->name));
    self->values = memory_grow (self->values, self->count, sizeof *self->values);
    input_value_t *value = &self->values[self->count++];
    *value = (input_value_t){.row = row, .bytes = s_copy (text)};
    return value;
}

/*  Refuses a value that is out of bounds, or that is not `readable` as its kind. */
static void s_check (input_t *self, const input_value_t *value, bool readable)
{
    const row_t *row = value->row;
    int64_t measure = row->kind == BYTES ? (int64_t) value->bytes.size : value->number;
    if (!strcmp (row->name, "quorum") && !bytes_equal (value->bytes, bytes_text ("local")) &&
        !bytes_equal (value->bytes, bytes_text ("each")))
        input_refuse (self, "quorum must be local or each");
    if (readable && measure >= row->min && measure <= row->max)
        return;
    if (row->kind == FLAG)
        s_refuse (self, print_format ("%s must be %s", row->name,
                                      self->on & ON_JSON ? "true or false" : "0 or 1"));
    else if (row->kind == NUMBER)
        s_refuse (self, print_format ("%s must be a whole number from %" PRId64 " to %" PRId64,
                                      row->name, row->min, row->max));
    else if (readable)
        s_refuse (self, print_format ("%s must have %" PRId64 " to %" PRId64 " bytes", row->name,
                                      row->min, row->max));
    else
        s_refuse (self, print_format ("%s must be a string, or {\"base64\": \"...\"} with valid "
                                      "base64",
                                      row->name));
}

/* ---- parameters ---- */

static int s_digit (uint8_t digit)
{
    if (digit >= '0' && digit <= '9')
        return digit - '0';
    return isxdigit (digit) ? (digit | 0x20) - 'a' + 10 : -1;
}

ssize_t input_unescape (uint8_t *text, size_t size)
{
    size_t to = 0;
    for (size_t from = 0; from < size; from++) {
        if (text[from] != '%') {
            text[to++] = text[from];
            continue;
        }
        int high = from + 2 < size ? s_digit (text[from + 1]) : -1;
        int low = high < 0 ? -1 : s_digit (text[from + 2]);
        if (low < 0)
            return -1;
        text[to++] = (uint8_t) (high << 4 | low);
        from += 2;
    }
    return (ssize_t) to;
}

/*  Percent-decodes a run from s_copy. `what` names it in a refusal. */
static void s_decode (input_t *self, bytes_t *run, const char *what)
{
    ssize_t size = input_unescape (run->data, run->size);
    if (size < 0)
        s_refuse (self,
                  print_format ("%s has invalid percent-encoding; %s", what, INPUT_ESCAPE_ADVICE));
    run->size = size < 0 ? 0 : (size_t) size;
    run->data[run->size] = 0;
}

/*  Reads digits with an optional sign. A `+` in a query arrives as a space. */
static bool s_read_number (input_value_t *value)
{
    const char *text = (const char *) value->bytes.data;
    bool sign = *text == '-' || *text == '+' || *text == ' ';
    char *end = NULL;
    errno = 0;
    value->number = strtoll (text, &end, 10);
    return isdigit ((unsigned char) text[sign]) && !errno && end == text + value->bytes.size;
}

/*  Returns true if ignoring the parameter cannot change the result. `name` is NUL-terminated. */
static bool s_is_harmless (const input_t *self, bytes_t name, bytes_t text)
{
    static const char busters[] =
        "_dc _t _ts cachebust cachebuster cb nocache rand random t timestamp ts";
    const row_t *row = s_row (name);
    if ((self->on & ON_PROBE) || s_is_idle (self, row, bytes_equal (text, bytes_text ("0"))))
        return true;
    bool number = name.size > 0 && strspn ((const char *) name.data, "0123456789.") == name.size;
    if ((self->on & ON_READ) && (number || s_is_among (name, busters)))
        return true;
    /* Some libraries send a null as a name without `=`. That is ignored only for a number, because
     * any other bare name may be meant as a flag. */
    if (!text.data)
        return row && row->kind == NUMBER;
    /* An empty value often comes from an unset variable. It must not silently select the whole key,
     * or turn off expiry or atomicity. */
    if (text.size == 0)
        return !s_is_among (name, "atomic field key ttl") &&
               ((row && (row->on & self->on)) || !(self->on & ON_DELETE));
    return row && !memchr (text.data, '%', text.size) &&
           bytes_equal (text, input_bytes (self, row->name));
}

void input_take_parameter (input_t *self, bytes_t name, bytes_t text)
{
    if (self->refusal || (!name.size && !text.size)) /* the second is a spare `&` */
        return;
    bytes_t decoded = s_copy (name);
    s_decode (self, &decoded, "the name of a parameter");
    bool harmless = s_is_harmless (self, decoded, text);
    const row_t *row = harmless ? NULL : s_find (self, decoded);
    self->ignored += harmless;
    bytes_clear (&decoded);
    if (!row)
        return;
    input_value_t *value = s_keep (self, row, text);
    s_decode (self, &value->bytes, row->name);
    s_check (self, value, row->kind == BYTES || s_read_number (value));
}

/* ---- headers ---- */

void input_take_header (input_t *self, const char *name, const char *text)
{
    const row_t *row = s_rows;
    while (row->name && (row->kind != HEADER || strcasecmp (row->name, name)))
        row++;
    if (self->refusal || !row->name)
        return;
    if (!(row->on & self->on))
        s_refuse (self, print_format ("this request does not take the header %s: %s", row->name,
                                      row->advice));
    else if (row->allowed_values && !s_is_among (bytes_text (text), row->allowed_values))
        s_refuse (self, print_format ("the header %s must be `%.*s`; send the body uncompressed",
                                      row->name, (int) strcspn (row->allowed_values, " "),
                                      row->allowed_values));
    else
        s_keep (self, row, bytes_text (text));
}

/* ---- members of a call ---- */

static bytes_t s_string (const json_t *json)
{
    return bytes_view (json_string_value (json), json_string_length (json));
}

static void s_take_member (input_t *self, const row_t *row, const json_t *json)
{
    const json_t *coded = json_object_size (json) == 1 ? json_object_get (json, "base64") : NULL;
    bytes_t text = s_string (coded ? coded : json);
    input_value_t *value = s_keep (self, row, text);
    value->number = row->kind == FLAG ? json_is_true (json) : json_integer_value (json);
    bool readable = row->kind == FLAG     ? json_is_boolean (json)
                    : row->kind == NUMBER ? json_is_integer (json)
                                          : json_is_string (coded ? coded : json);
    if (readable && coded) {
        bytes_clear (&value->bytes);
        readable = !base64_decode (text, sodium_base64_VARIANT_ORIGINAL, NULL, &value->bytes);
    }
    s_check (self, value, readable);
}

/*  `refusal` is for an op that is not among the `kinds`. */
static cw_op_t s_take_object (input_t *self, json_t *call, unsigned kinds, const char *refusal)
{
    static const struct {
        const char *name;
        unsigned on;
    } ops[] = {[CW_GET] = {"get", ON_CALL_GET},
               [CW_PUT] = {"put", ON_JSON_PUT},
               [CW_DELETE] = {"delete", ON_CALL_DELETE | ON_CHANGE_DELETE},
               [CW_ADD] = {"add", ON_ANY_ADD}};
    cw_op_t op = CW_GET;
    for (size_t i = 0; i < sizeof ops / sizeof *ops; i++)
        if (bytes_equal (s_string (json_object_get (call, "op")), bytes_text (ops[i].name))) {
            op = (cw_op_t) i;
            self->on = ops[i].on & kinds;
        }
    if (!self->on)
        input_refuse (self, refusal);
    for (void *at = json_object_iter (call); at && !self->refusal;
         at = json_object_iter_next (call, at)) {
        const json_t *json = json_object_iter_value (at);
        bytes_t name = bytes_text (json_object_iter_key (at));
        bool no_value = op != CW_PUT && bytes_equal (name, bytes_text ("value")) &&
                        json_is_string (json) && json_string_length (json) == 0;
        bool harmless =
            json_is_null (json) || no_value || s_is_idle (self, s_row (name), json_is_false (json));
        const row_t *row = harmless ? NULL : s_find (self, name);
        self->ignored += harmless;
        if (row)
            s_take_member (self, row, json);
    }
    if (op == CW_PUT && !input_has (self, "value") && !input_has (self, "field"))
        input_refuse (self, "the put has no value");
    return op;
}

cw_op_t input_take_call (input_t *self, json_t *call)
{
    return s_take_object (self, call, ON_CALL,
                          "a call must be an object whose op is get, put, delete or add");
}

cw_op_t input_take_change (input_t *self, json_t *change)
{
    return s_take_object (self, change, ON_CHANGE,
                          "a change must be an object whose op is put, delete or add");
}
