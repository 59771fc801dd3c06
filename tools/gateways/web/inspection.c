/*  inspection.c - see inspection.h. */
#include "inspection.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/blocking.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/print.h"

constexpr uint64_t INSPECTION_MS = 3'000;

/*  Converts a field that is nil if the replica did not report it. */
static json_t *s_said (bytes_t raw)
{
    return raw.size ? print_json (raw) : json_null ();
}

/*  The digest in hex, or null. */
static json_t *s_digest (bytes_t raw)
{
    char text[2 * 16 + 1];
    if (raw.size < 2 || raw.data[0] != 0xc4) /* MessagePack: bin of up to 255 bytes */
        return json_null ();
    size_t size = MIN_OF (raw.size - 2, sizeof text / 2);
    return json_string (sodium_bin2hex (text, sizeof text, raw.data + 2, size));
}

static json_t *s_replica (const replica_status_t *holding)
{
    char *node = print_text (holding->node, true);
    char *role = print_text (holding->role, true);
    json_t *replica = json_object ();
    json_object_set_new (replica, "slot", json_integer (holding->slot));
    json_object_set_new (replica, "node", json_string (node));
    json_object_set_new (replica, "role", json_string (role));
    json_object_set_new (replica, "reachable", json_boolean (holding->reachable));
    json_object_set_new (replica, "digest", s_digest (holding->digest));
    json_object_set_new (replica, "values", s_said (holding->values));
    json_object_set_new (replica, "bytes", s_said (holding->bytes));
    json_object_set_new (replica, "tombstone", s_said (holding->tombstone));
    if (HAS (replica_status, holding, fields))
        json_object_set_new (replica, "fields", json_integer (holding->fields));
    if (HAS (replica_status, holding, ends))
        json_object_set_new (replica, "ends", json_integer ((json_int_t) holding->ends));
    if (HAS (replica_status, holding, key_ends))
        json_object_set_new (replica, "key_ends", json_integer ((json_int_t) holding->key_ends));
    free (node);
    free (role);
    return replica;
}

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    uint64_t now_ms = clock_now_ms (), until_ms = exchange->order.job.deadline_ms;
    inspect_reply_t reply;
    call_t call = {
        .timeout_ms = (int) (until_ms - now_ms), .schema = &inspect_reply_schema, .reply = &reply};
    GIVE (request, &call.request, op, bytes_text ("inspect"));
    GIVE (request, &call.request, key, bytes_lend (exchange->key));
    cw_status_t status = now_ms < until_ms ? blocking_call (client, &call) : CW_TIMEOUT;
    if (status == CW_OK) {
        json_t *replicas = json_array ();
        for (size_t i = 0; i < reply.replicas.count; i++)
            json_array_append_new (replicas, s_replica (&reply.replicas.items[i]));
        json_t *json = json_pack ("{s:I,s:o}", "partition", (json_int_t) reply.partition,
                                  "replicas", replicas);
        exchange->code = MHD_HTTP_OK;
        exchange->text = json_dumps (json, JSON_COMPACT);
        json_decref (json);
    } else if (status == CW_TIMEOUT || status == CW_NO_NODE) {
        exchange->code = MHD_HTTP_GATEWAY_TIMEOUT;
        exchange->text = memory_string ("No node answered in time; try again in a few seconds.\n");
    } else {
        char *message = print_text (bytes_text (cw_error (client)), false);
        exchange->code = MHD_HTTP_BAD_GATEWAY;
        exchange->text = print_format ("%s\n", message);
        free (message);
    }
    if (call.frame.data)
        codec_clear (call.schema, &reply);
    bytes_clear (&call.frame);
}

static void s_done (task_t *task)
{
    exchange_t *exchange = (exchange_t *) task;
    ((proxy_t *) exchange->gateway)->inspections--;
    exchange->gateway->suspended--;
    MHD_resume_connection (exchange->connection);
}

exchange_t *inspection_begin (proxy_t *proxy, bytes_t key, struct MHD_Connection *connection)
{
    exchange_t *exchange = memory_new (1, sizeof *exchange);
    *exchange = (exchange_t){.order.task = {.run = s_run, .done = s_done},
                             .order.job.deadline_ms = clock_now_ms () + INSPECTION_MS,
                             .gateway = &proxy->gateway,
                             .connection = connection,
                             .key = bytes_copy (key.data, key.size)};
    proxy->inspections++;
    proxy->gateway.exchanges++;
    proxy->gateway.suspended++;
    MHD_suspend_connection (connection);
    workers_submit (proxy->gateway.workers, &exchange->order.task);
    return exchange;
}
