/*  caller.c - lets the client tests drive libcartwheel, with one line of JSON for each request.
 *
 *  tests/cluster/lib/callers.py defines the requests. The callers for other languages in this
 *  folder take the same ones. Bytes are hexadecimal, and times are milliseconds.
 *
 *  Each argument is the descriptor of a socket. A further thread serves the requests that come
 *  there, with the same client. No `connect` may come after the first of those requests.
 */
#include <errno.h>
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "client/cartwheel.h"

#define CALLER_NODES 16
#define CALLER_CHANGES 16
#define CALLER_THREADS 16

static uint64_t s_now_ms (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return (uint64_t) now.tv_sec * 1000 + (uint64_t) now.tv_nsec / 1000000;
}

/* ---- JSON ---- */

static const char *s_text (const json_t *request, const char *name)
{
    const char *text = json_string_value (json_object_get (request, name));
    return text ? text : "";
}

static json_int_t s_number (const json_t *request, const char *name)
{
    return json_integer_value (json_object_get (request, name));
}

static bool s_flag (const json_t *request, const char *name)
{
    return json_is_true (json_object_get (request, name));
}

/*  The bytes of a field; freed by the caller. */
static cw_bytes_t s_bytes (const json_t *request, const char *name)
{
    const char *text = s_text (request, name);
    size_t size = strlen (text) / 2;
    uint8_t *data = malloc (size + 1);
    for (size_t i = 0; data && i < size; i++) {
        char digits[3] = {text[2 * i], text[2 * i + 1], 0};
        data[i] = (uint8_t) strtoul (digits, NULL, 16);
    }
    return (cw_bytes_t){data, data ? size : 0};
}

static json_t *s_json (cw_bytes_t bytes)
{
    char *text = malloc (2 * bytes.size + 1);
    if (!text)
        return NULL;
    text[0] = 0;
    for (size_t i = 0; i < bytes.size; i++)
        snprintf (text + 2 * i, 3, "%02x", ((const uint8_t *) bytes.data)[i]);
    json_t *string = json_string (text);
    free (text);
    return string;
}

/* ---- requests ---- */

/*  A merge function: the sorted union of the bytes of all siblings and the bytes to add. */
static int s_unite (void *argument, const cw_bytes_t *siblings, size_t count, cw_bytes_t *merged)
{
    const cw_bytes_t *add = argument;
    bool there[256] = {false};
    for (size_t i = 0; i <= count; i++) {
        const cw_bytes_t *one = i < count ? &siblings[i] : add;
        for (size_t j = 0; j < one->size; j++)
            there[((const uint8_t *) one->data)[j]] = true;
    }
    uint8_t *all = malloc (sizeof there);
    if (!all)
        return -1;
    size_t size = 0;
    for (size_t i = 0; i < sizeof there; i++)
        if (there[i])
            all[size++] = (uint8_t) i;
    *merged = (cw_bytes_t){all, size};
    return 0;
}

static json_t *s_values (const cw_bytes_t *values, size_t count)
{
    json_t *list = json_array ();
    for (size_t i = 0; i < count; i++)
        json_array_append_new (list, s_json (values[i]));
    return list;
}

static json_t *s_answer (const cw_client_t *client, cw_status_t status, const cw_result_t *result,
                         const cw_fields_t *fields)
{
    json_t *map = json_object (), *counts = json_object ();
    for (size_t i = 0; i < fields->count; i++) {
        const cw_field_t *field = &fields->items[i];
        json_t *name = s_json (field->name);
        json_object_set_new (map, json_string_value (name), s_values (field->values, field->count));
        if (field->counted)
            json_object_set_new (counts, json_string_value (name), json_integer (field->sum));
        json_decref (name);
    }
    int64_t count;
    return json_pack ("{s:s, s:s, s:o, s:o, s:i, s:b, s:o, s:o, s:o?}", "status",
                      cw_status_name (status), "message", cw_error (client), "values",
                      s_values (result->values, result->count), "context", s_json (result->context),
                      "acks", (int) result->acks, "stale", result->stale, "fields", map, "counts",
                      counts, "count", cw_count (result, &count) ? json_integer (count) : NULL);
}

static cw_status_t s_write (cw_client_t *client, const json_t *request, cw_bytes_t key,
                            const cw_options_t *options, const cw_put_options_t *put,
                            cw_result_t *result)
{
    const json_t *list = json_object_get (request, "changes");
    size_t count = json_array_size (list);
    cw_change_t changes[CALLER_CHANGES] = {0};
    if (count > CALLER_CHANGES)
        abort ();
    for (size_t i = 0; i < count; i++) {
        const json_t *one = json_array_get (list, i);
        const char *op = s_text (one, "op");
        changes[i] = (cw_change_t){.op = strcmp (op, "put") == 0   ? CW_PUT
                                         : strcmp (op, "add") == 0 ? CW_ADD
                                                                   : CW_DELETE,
                                   .ttl = (uint32_t) s_number (one, "ttl"),
                                   .field = s_bytes (one, "field"),
                                   .value = s_bytes (one, "value"),
                                   .amount = s_number (one, "amount")};
    }
    const cw_write_options_t with = {.size = sizeof with,
                                     .ttl = (uint32_t) s_number (request, "ttl"),
                                     .persist = s_flag (request, "persist"),
                                     .if_unchanged = put->if_unchanged,
                                     .keep_ttl = s_flag (request, "keep_ttl")};
    cw_status_t status =
        strcmp (s_text (request, "do"), "write") == 0
            ? cw_write (client, key.data, key.size, changes, count, options, &with, result)
            : cw_set_fields (client, key.data, key.size, changes, count, options, &with, result);
    for (size_t i = 0; i < count; i++) {
        free ((void *) changes[i].field.data);
        free ((void *) changes[i].value.data);
    }
    return status;
}

static json_t *s_sums (const cw_result_t *result)
{
    int64_t sums[CALLER_CHANGES];
    size_t count = cw_counts (result, sums, CALLER_CHANGES);
    json_t *list = json_array ();
    for (size_t i = 0; i < count; i++)
        json_array_append_new (list, json_integer (sums[i]));
    return list;
}

/*  The caller frees `field` and `if_unchanged`. */
static cw_put_options_t s_put_options (const json_t *request)
{
    cw_put_options_t put = {.size = sizeof put,
                            .ttl = (uint32_t) s_number (request, "ttl"),
                            .field = s_bytes (request, "field"),
                            .keep_ttl = s_flag (request, "keep_ttl"),
                            .again = s_flag (request, "again")};
    if (json_object_get (request, "if_unchanged"))
        put.if_unchanged = s_bytes (request, "if_unchanged");
    return put;
}

/*  The calls about one key. `count` receives the number that `add` or `ttl` returns. */
static cw_status_t s_call_key (cw_client_t *client, const char *what, const json_t *request,
                               cw_bytes_t key, cw_bytes_t value, const cw_options_t *options,
                               cw_result_t *result, cw_fields_t *fields, int64_t *count)
{
    const cw_put_options_t put = s_put_options (request);
    cw_bytes_t field = put.field;
    const cw_add_options_t add = {.size = sizeof add, .field = field, .ttl = put.ttl};
    bool whole = !json_object_get (request, "field");
    const cw_delete_options_t gone = {
        .size = sizeof gone, .field = field, .if_unchanged = put.if_unchanged};
    const cw_get_options_t get = {.size = sizeof get,
                                  .field = field,
                                  .fields = s_flag (request, "fields") ? fields : NULL,
                                  .times = s_flag (request, "times"),
                                  .newest = s_flag (request, "newest"),
                                  .decided = s_flag (request, "decided"),
                                  .sum = s_flag (request, "sum")};
    cw_status_t status;
    if (strcmp (what, "ttl") == 0) {
        uint32_t seconds;
        status = cw_ttl (client, key.data, key.size, options, &get, &seconds);
        *count = seconds;
    } else if (strcmp (what, "expire") == 0)
        status = cw_expire (client, key.data, key.size, (uint32_t) s_number (request, "seconds"),
                            options);
    else if (strcmp (what, "persist") == 0)
        status = cw_persist (client, key.data, key.size, options);
    else if (json_object_get (request, "changes"))
        status = s_write (client, request, key, options, &put, result);
    else if (s_flag (request, "member"))
        status = (strcmp (what, "remove") == 0 ? cw_remove_member : cw_member_exists) (
            client, key.data, key.size, field.data, field.size);
    else if (strcmp (what, "remove") == 0)
        status = whole ? cw_remove_key (client, key.data, key.size)
                       : cw_remove_field (client, key.data, key.size, field.data, field.size);
    else if (strcmp (what, "exists") == 0)
        status = whole ? cw_exists (client, key.data, key.size)
                       : cw_field_exists (client, key.data, key.size, field.data, field.size);
    else if (strcmp (what, "create") == 0)
        status =
            cw_create (client, key.data, key.size, value.data, value.size, options, &put, result);
    else if (s_flag (request, "atomic"))
        status =
            cw_update_atomic (client, key.data, key.size, s_unite, &value, options, &put, result);
    else if (strcmp (what, "update") == 0)
        status =
            cw_update_with (client, key.data, key.size, s_unite, &value, options, &put, result);
    else if (strcmp (what, "add") == 0)
        status = cw_add_with (client, key.data, key.size, s_number (request, "amount"), options,
                              &add, count);
    else if (strcmp (what, "set") == 0)
        status =
            cw_set_with (client, key.data, key.size, value.data, value.size, options, &put, result);
    else if (strcmp (what, "get") == 0)
        status = cw_get_with (client, key.data, key.size, options, &get, result);
    else if (strcmp (what, "put") == 0)
        status =
            cw_put_with (client, key.data, key.size, value.data, value.size, options, &put, result);
    else
        status = cw_delete_with (client, key.data, key.size, options, &gone, result);
    free ((void *) field.data);
    free ((void *) put.if_unchanged.data);
    return status;
}

static json_t *s_call (cw_client_t *client, const char *what, const json_t *request)
{
    cw_bytes_t key = s_bytes (request, "key"), value = s_bytes (request, "value");
    cw_bytes_t put_id = s_bytes (request, "put_id");
    cw_options_t options = {
        .context = s_bytes (request, "context"),
        .floor = s_bytes (request, "floor"),
        .put_id = put_id.size == CW_PUT_ID_BYTES ? put_id.data : NULL,
        .r = (unsigned) s_number (request, "r"),
        .w = (unsigned) s_number (request, "w"),
        .strict = s_flag (request, "strict"),
    };
    cw_result_t result = {0};
    cw_fields_t fields = {0};
    int64_t count = 0;
    cw_status_t status =
        s_call_key (client, what, request, key, value, &options, &result, &fields, &count);
    json_t *answer = s_answer (client, status, &result, &fields);
    json_object_set_new (answer, "tag", s_json (cw_tag (&result)));
    json_object_set_new (answer, "revision", json_integer ((json_int_t) cw_revision (&result)));
    if (strcmp (what, "add") == 0)
        json_object_set_new (answer, "count", json_integer (count));
    if (strcmp (what, "ttl") == 0)
        json_object_set_new (answer, "ttl", count ? json_integer (count) : json_null ());
    if (json_object_get (request, "changes"))
        json_object_set_new (answer, "sums", s_sums (&result));
    cw_fields_clear (&fields);
    cw_result_clear (&result);
    free ((void *) key.data);
    free ((void *) value.data);
    free ((void *) put_id.data);
    free ((void *) options.context.data);
    free ((void *) options.floor.data);
    return answer;
}

/*  The one value of a key. */
static json_t *s_value (cw_client_t *client, const json_t *request)
{
    cw_bytes_t key = s_bytes (request, "key");
    cw_result_t result = {0};
    cw_status_t status = cw_get (client, key.data, key.size, NULL, &result);
    const cw_bytes_t *value = cw_value (client, &result);
    json_t *values = json_array ();
    if (value)
        json_array_append_new (values, s_json (*value));
    json_t *answer = json_pack ("{s:s, s:s, s:o}", "status",
                                result.count > 1 && !value ? "conflict" : cw_status_name (status),
                                "message", cw_error (client), "values", values);
    cw_result_clear (&result);
    free ((void *) key.data);
    return answer;
}

static int s_collect (void *argument, const void *key, size_t key_size)
{
    return json_array_append_new (argument, s_json ((cw_bytes_t){key, key_size}));
}

/*  All keys that begin with the one of the request. */
static json_t *s_keys (cw_client_t *client, const json_t *request)
{
    cw_bytes_t prefix = s_bytes (request, "key");
    json_t *keys = json_array ();
    cw_status_t status = cw_each_key (client, prefix.data, prefix.size, s_collect, keys);
    free ((void *) prefix.data);
    return json_pack ("{s:s, s:s, s:o}", "status", cw_status_name (status), "message",
                      cw_error (client), "values", keys);
}

/*  So many gets, or puts of a value, at once, each of a key of its own. */
static json_t *s_many (cw_client_t *client, const json_t *request)
{
    size_t count = (size_t) s_number (request, "count");
    cw_bytes_t value = s_bytes (request, "value");
    cw_call_t *calls = calloc (count, sizeof *calls);
    char (*keys)[32] = calloc (count, sizeof *keys);
    for (size_t i = 0; calls && keys && i < count; i++) {
        int size = snprintf (keys[i], sizeof keys[i], "key-%zu", i);
        calls[i] = (cw_call_t){.op = value.size ? CW_PUT : CW_GET, .key = {keys[i], (size_t) size}};
        calls[i].value = value;
    }
    size_t failed = cw_many (client, calls, count);
    json_t *values = json_array ();
    cw_status_t status = CW_OK;
    for (size_t i = 0; i < count; i++) {
        for (size_t j = 0; j < calls[i].result.count; j++)
            json_array_append_new (values, s_json (calls[i].result.values[j]));
        status = calls[i].status != CW_OK ? calls[i].status : status;
        cw_result_clear (&calls[i].result);
    }
    free (calls);
    free (keys);
    free ((void *) value.data);
    return json_pack ("{s:s, s:s, s:o, s:i}", "status", cw_status_name (status), "message",
                      cw_error (client), "values", values, "failed", (int) failed);
}

static json_t *s_traffic (const cw_client_t *client)
{
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    return json_pack ("{s:I, s:I, s:I, s:I, s:I}", "requests", (json_int_t) traffic.requests,
                      "resends", (json_int_t) traffic.resends, "failovers",
                      (json_int_t) traffic.failovers, "direct", (json_int_t) traffic.direct,
                      "rings", (json_int_t) traffic.rings);
}

/*  With CURVE: `certificate` is the client's, and `server_keys` has one of each node. */
static cw_client_t *s_secure (const json_t *request, int timeout_ms)
{
    char why[512];
    cw_certificate_t own, nodes[CALLER_NODES];
    const json_t *files = json_object_get (request, "server_keys");
    size_t count = json_array_size (files);
    bool known =
        cw_read_certificate (&own, s_text (request, "certificate"), true, why, sizeof why) == 0;
    for (size_t i = 0; known && i < count && i < CALLER_NODES; i++)
        known = cw_read_certificate (&nodes[i], json_string_value (json_array_get (files, i)),
                                     false, why, sizeof why) == 0;
    if (!known) {
        fprintf (stderr, "caller: %s\n", why);
        return NULL;
    }
    return cw_new_curve (NULL, s_text (request, "endpoints"), timeout_ms, &own, nodes, count);
}

/*  Another client in the place of the one before. */
static json_t *s_connect (cw_client_t **client_p, const json_t *request)
{
    int timeout_ms = (int) s_number (request, "timeout");
    cw_destroy (client_p);
    char why[512];
    if (!*s_text (request, "endpoints"))
        *client_p = cw_open (timeout_ms, why, sizeof why);
    else if (json_object_get (request, "certificate"))
        *client_p = s_secure (request, timeout_ms);
    else
        *client_p = cw_new (s_text (request, "endpoints"), timeout_ms);
    if (!*client_p)
        return json_pack ("{s:s}", "status", strerror (errno));
    cw_set_direct (*client_p, s_flag (request, "direct"));
    if (json_object_get (request, "discovery"))
        cw_set_discovery (*client_p, s_flag (request, "discovery"));
    return json_pack ("{s:s}", "status", "ok");
}

static json_t *s_do (cw_client_t **client_p, const json_t *request)
{
    const char *what = s_text (request, "do");
    if (strcmp (what, "connect") == 0)
        return s_connect (client_p, request);
    if (!*client_p)
        return json_pack ("{s:s}", "status", "there is no client; connect first");
    if (strcmp (what, "traffic") == 0)
        return s_traffic (*client_p);
    if (strcmp (what, "ping") == 0) {
        cw_reply_t reply = {0};
        cw_status_t status = cw_ping (*client_p, &reply);
        cw_reply_clear (&reply);
        return json_pack ("{s:s}", "status", cw_status_name (status));
    }
    uint64_t began_ms = s_now_ms ();
    json_t *answer = strcmp (what, "many") == 0    ? s_many (*client_p, request)
                     : strcmp (what, "value") == 0 ? s_value (*client_p, request)
                     : strcmp (what, "keys") == 0  ? s_keys (*client_p, request)
                                                   : s_call (*client_p, what, request);
    json_object_set_new (answer, "reason", json_string (cw_reason (*client_p)));
    json_object_set_new (answer, "took", json_integer ((json_int_t) (s_now_ms () - began_ms)));
    return answer;
}

static cw_client_t *s_client;

static void s_serve (FILE *requests, FILE *answers)
{
    json_t *request;
    while ((request = json_loadf (requests, JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
        bool each = !strcmp (s_text (request, "quorum"), "each");
        if (s_client)
            cw_set_quorum (s_client, each ? CW_QUORUM_EACH : CW_QUORUM_LOCAL);
        json_t *answer = s_do (&s_client, request);
        json_dumpf (answer, answers, JSON_COMPACT);
        fputc ('\n', answers);
        fflush (answers);
        json_decref (answer);
        json_decref (request);
    }
}

static void *s_serve_socket (void *number)
{
    int fd = (int) strtol (number, NULL, 10);
    FILE *requests = fdopen (fd, "r"), *answers = fdopen (dup (fd), "w");
    if (!requests || !answers)
        abort ();
    s_serve (requests, answers);
    fclose (requests);
    fclose (answers);
    return NULL;
}

int main (int argc, char **argv)
{
    pthread_t threads[CALLER_THREADS];
    json_object_seed (0);
    for (int i = 1; i < argc; i++)
        if (i > CALLER_THREADS || pthread_create (&threads[i - 1], NULL, s_serve_socket, argv[i]))
            abort ();
    s_serve (stdin, stdout);
    for (int i = 1; i < argc; i++)
        pthread_join (threads[i - 1], NULL);
    cw_destroy (&s_client);
    return 0;
}
