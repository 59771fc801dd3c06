/*  exchange.c - see exchange.h. */
#include "exchange.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "gateway.h"
#include "tools/common/print.h"

/* ---- responses ---- */

void exchange_add_header (exchange_t *self, const char *name, const char *value)
{
    if (self->response)
        MHD_add_response_header (self->response, name, value);
}

void exchange_answer (exchange_t *self, unsigned code, const char *type, const void *data,
                      size_t size)
{
    self->code = code;
    self->response = MHD_create_response_from_buffer (size, (void *) data, MHD_RESPMEM_PERSISTENT);
    if (type)
        exchange_add_header (self, MHD_HTTP_HEADER_CONTENT_TYPE, type);
    /* Browsers must not sniff a value's type, nor give it to another site's page. */
    exchange_add_header (self, "X-Content-Type-Options", "nosniff");
    exchange_add_header (self, "Cross-Origin-Resource-Policy", "same-origin");
    exchange_add_header (self, MHD_HTTP_HEADER_CACHE_CONTROL, "no-cache");
    self->held += size;
    self->gateway->held += size;
    if (!self->asleep)
        return;
    self->asleep = false;
    self->gateway->asleep--;
    MHD_resume_connection (self->connection);
}

void exchange_write_json (exchange_t *self, json_t *json)
{
    char *text = json_dumps (json, JSON_COMPACT);
    json_decref (json);
    free (self->text);
    self->text = print_format ("%s\n", text ? text : "null");
    free (text);
}

void exchange_answer_json (exchange_t *self, unsigned code, json_t *json)
{
    exchange_write_json (self, json);
    exchange_answer (self, code, "application/json", self->text, strlen (self->text));
}

void exchange_refuse (exchange_t *self, unsigned code, const char *word, const char *sentence)
{
    exchange_answer_json (self, code, json_pack ("{s:s,s:s}", "status", word, "message", sentence));
}

typedef struct {
    unsigned code;
    const char *advice;
} outcome_t;

static outcome_t s_outcome (cw_status_t status)
{
    switch (status) {
    case CW_OK: return (outcome_t){MHD_HTTP_OK, ""};
    case CW_NOT_FOUND: return (outcome_t){MHD_HTTP_NOT_FOUND, "the key has no value"};
    case CW_BAD_REQUEST: return (outcome_t){MHD_HTTP_BAD_REQUEST, "correct the request"};
    case CW_BAD_CONTEXT:
        return (outcome_t){MHD_HTTP_PRECONDITION_FAILED,
                           "send an ETag from a response for this key"};
    case CW_TOO_LARGE: return (outcome_t){MHD_HTTP_CONTENT_TOO_LARGE, "store it as several values"};
    case CW_TOO_MANY_SIBLINGS:
        return (outcome_t){
            MHD_HTTP_CONFLICT,
            "get the key, merge its siblings, and put the result with the get's ETag in If-Match"};
    case CW_UNAVAILABLE:
        return (outcome_t){MHD_HTTP_SERVICE_UNAVAILABLE,
                           "nothing was stored; try again in a moment, or with a smaller r or w"};
    case CW_TIMEOUT:
        return (outcome_t){MHD_HTTP_GATEWAY_TIMEOUT, "try again, or with a longer timeout"};
    case CW_UNKNOWN:
        return (outcome_t){MHD_HTTP_GATEWAY_TIMEOUT,
                           "the write may or may not have been stored: get the key, or send the "
                           "same request again; with the same Idempotency-Key both count as one"};
    case CW_OVERLOADED:
        return (outcome_t){MHD_HTTP_SERVICE_UNAVAILABLE,
                           "nothing was stored; try again after the time in Retry-After"};
    case CW_READ_ONLY:
        return (outcome_t){MHD_HTTP_INSUFFICIENT_STORAGE,
                           "nothing was stored; a node's disk is full: free some space"};
    case CW_FORBIDDEN:
        return (outcome_t){MHD_HTTP_FORBIDDEN,
                           "give `cartwheel http` a certificate that may do this"};
    case CW_INTERNAL:
        return (outcome_t){MHD_HTTP_INTERNAL_SERVER_ERROR,
                           "see the node's log; a put or a delete replaces a damaged value"};
    case CW_NO_NODE:
        return (outcome_t){MHD_HTTP_SERVICE_UNAVAILABLE,
                           "nothing was stored; check the nodes with `cartwheel status`"};
    }
    return (outcome_t){MHD_HTTP_INTERNAL_SERVER_ERROR, ""};
}

const char *exchange_advice (cw_status_t status)
{
    return s_outcome (status).advice;
}

unsigned exchange_code (cw_status_t status)
{
    return s_outcome (status).code;
}

void exchange_fail (exchange_t *self, cw_status_t status, const char *why)
{
    outcome_t outcome = s_outcome (status);
    char *said = print_text (bytes_text (why), false);
    char *sentence = print_format ("%s%s%s", said, *said ? "; " : "", outcome.advice);
    exchange_refuse (self, outcome.code, cw_status_name (status), sentence);
    free (sentence);
    free (said);
    if (outcome.code == MHD_HTTP_SERVICE_UNAVAILABLE)
        exchange_add_header (self, MHD_HTTP_HEADER_RETRY_AFTER, "1");
}

void exchange_show_text (task_t *task)
{
    exchange_t *self = (exchange_t *) task;
    if (self->order.call.status == CW_OK)
        exchange_answer (self, MHD_HTTP_OK, "application/json", self->text, strlen (self->text));
    else
        exchange_fail (self, self->order.call.status, self->order.why);
}

/* ---- parameters ---- */

const char *exchange_header (const exchange_t *self, const char *name)
{
    return MHD_lookup_connection_value (self->connection, MHD_HEADER_KIND, name);
}

static int s_digit (char digit)
{
    if (digit >= '0' && digit <= '9')
        return digit - '0';
    return isxdigit ((unsigned char) digit) ? (digit | 0x20) - 'a' + 10 : -1;
}

ssize_t exchange_unescape (char *text, size_t size)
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
        text[to++] = (char) (high << 4 | low);
        from += 2;
    }
    return (ssize_t) to;
}

int exchange_bytes (exchange_t *self, const char *name, bytes_t *value)
{
    const char *text = NULL;
    size_t size = 0;
    *value = (bytes_t){0};
    MHD_lookup_connection_value_n (self->connection, MHD_GET_ARGUMENT_KIND, name, strlen (name),
                                   &text, &size);
    if (!text || !size)
        return 0;
    *value = bytes_copy (text, size);
    ssize_t left = exchange_unescape ((char *) value->data, size);
    if (left >= 0) {
        value->size = (size_t) left;
        return 0;
    }
    bytes_clear (value);
    exchange_refuse (self, MHD_HTTP_BAD_REQUEST, "bad_request",
                     "invalid percent-encoding; write a byte as in %2F, and a percent sign as %25");
    return -1;
}

int exchange_number (exchange_t *self, const char *name, unsigned least, unsigned most,
                     unsigned *value)
{
    const char *text = MHD_lookup_connection_value (self->connection, MHD_GET_ARGUMENT_KIND, name);
    if (!text)
        return 0;
    char *end = NULL;
    errno = 0;
    unsigned long number = isdigit ((unsigned char) *text) ? strtoul (text, &end, 10) : 0;
    if (end && !*end && !errno && number >= least && number <= most) {
        *value = (unsigned) number;
        return 0;
    }
    char *sentence = print_format ("%s must be a whole number from %u to %u", name, least, most);
    exchange_refuse (self, MHD_HTTP_BAD_REQUEST, "bad_request", sentence);
    free (sentence);
    return -1;
}

int exchange_field (exchange_t *self)
{
    static const char name[] = "field";
    if (!MHD_lookup_connection_value_n (self->connection, MHD_GET_ARGUMENT_KIND, name,
                                        sizeof name - 1, NULL, NULL))
        return 0;
    if (exchange_bytes (self, name, &self->field))
        return -1;
    self->order.field = (cw_bytes_t){self->field.data, self->field.size};
    if (self->field.size > 0 && self->field.size <= LIMIT_FIELD_BYTES)
        return 0;
    /* An empty field is an error, and must not mean the whole key. */
    exchange_refuse (self, MHD_HTTP_BAD_REQUEST, "bad_request",
                     "a field's name must have 1 to 255 bytes");
    return -1;
}

int exchange_quorum (exchange_t *self)
{
    const options_t *given = self->gateway->options;
    cw_options_t *options = &self->order.call.options;
    unsigned strict = given->strict;
    options->r = given->r;
    options->w = given->w;
    if (exchange_number (self, "r", 1, LIMIT_N, &options->r) ||
        exchange_number (self, "w", 1, LIMIT_N, &options->w) ||
        exchange_number (self, "strict", 0, 1, &strict))
        return -1;
    options->strict = strict;
    return 0;
}
