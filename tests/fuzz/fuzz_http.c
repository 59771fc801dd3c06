/*  fuzz_http.c - fuzzes the gateway's parameters, headers, bulk calls and entity tags. Each part of a
 *  request is kept, ignored or refused, and a refusal fits into JSON. Encoded bytes come back
 *  unchanged.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "tools/gateways/http/input.h"
#include "tools/gateways/http/tag.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

/*  Checks and clears an input that was given so many parts. */
static void s_conclude (input_t *input, size_t parts)
{
    if (input->refusal) {
        s_must (bytes_printable (bytes_text (input->refusal)));
        json_t *sentence = json_string (input->refusal);
        s_must (sentence);
        json_decref (sentence);
    } else {
        int64_t ttl = input_number (input, "ttl", 1);
        size_t field = input_bytes (input, "field").size;
        s_must (input->count + input->ignored == parts && ttl >= 1 && ttl <= LIMIT_TTL_S);
        s_must (input_has (input, "field") == (field > 0) && field <= LIMIT_FIELD_BYTES);
    }
    input_clear (input);
}

/*  Takes NAME=TEXT&... as a query, and as headers. */
static void s_check_query (const char *query, unsigned on)
{
    input_t parameters = {.on = on}, headers = {.on = on};
    char *copy = memory_string (query), *rest = copy;
    size_t parts = 0;
    for (char *text; (text = strsep (&rest, "&"));) {
        const char *name = strsep (&text, "=");
        const char *given = text ? text : "";
        input_take_parameter (&parameters, bytes_text (name), bytes_view (text, strlen (given)));
        input_take_header (&headers, name, given);
        parts += *name || *given;
    }
    s_conclude (&parameters, parts);
    s_conclude (&headers, headers.count);
    free (copy);
}

static void s_check_encoded (bytes_t run)
{
    input_t input = {.on = ON_LIST};
    char *text = memory_new (run.size + 1, 3);
    for (size_t i = 0; i < run.size; i++)
        snprintf (text + 3 * i, 4, i % 2 ? "%%%02x" : "%%%02X", run.data[i]);
    input_take_parameter (&input, bytes_text ("prefix"), bytes_text (text));
    s_must (run.size > LIMIT_KEY_BYTES ? input.refusal != NULL
                                       : bytes_equal (input_bytes (&input, "prefix"), run));
    s_conclude (&input, 1);
    free (text);
}

static void s_check_call (const char *text)
{
    input_t input = {0};
    json_t *call = json_loads (text, JSON_ALLOW_NUL | JSON_DECODE_ANY, NULL);
    input_take_call (&input, call);
    s_conclude (&input, json_object_size (call));
    json_decref (call);
}

/*  A tag that is accepted has one spelling, apart from a leading W/. */
static void s_check_tag (const char *text)
{
    tag_t tag;
    if (!tag_read (&tag, text) && tag.kind == TAG_CONTEXT && tag_holds (tag.context.size)) {
        char *again = tag_make ((cw_bytes_t){tag.context.data, tag.context.size},
                                strtoull (strchr (text, '.') + 1, NULL, 16));
        s_must (!strcmp (again, strchr (text, '"')));
        free (again);
    }
    tag_clear (&tag);
}

static void s_check_context (cw_bytes_t context)
{
    tag_t tag;
    char *text = tag_make (context, tag_digest (&context, 1, 0));
    s_must (!tag_read (&tag, text) && strlen (text) <= 2800);
    s_must (tag_holds (context.size)
                ? bytes_equal (tag.context, bytes_view (context.data, context.size))
                : tag.kind == TAG_HASH && tag.hash == tag_hash (context));
    tag_clear (&tag);
    free (text);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    char *text = memory_text (data, size);
    for (unsigned on = ON_GET; on <= ON_INFO; on <<= 1)
        s_check_query (text, on);
    s_check_encoded (bytes_view (data, size));
    s_check_call (text);
    s_check_tag (text);
    if (size > 0)
        s_check_context ((cw_bytes_t){text, size + 1}); /* so it may pass a tag's limit */
    free (text);
    return 0;
}
