/*  inspection.c - see inspection.h. */
#include "inspection.h"

#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "tools/common/print.h"

#define INSPECTION_MS 3000

inspection_t *inspection_begin (inspections_t *self, const link_t *node, bytes_t key,
                                struct MHD_Connection *connection)
{
    for (size_t i = 0; i < LIMIT_WEB_INSPECTIONS_COUNT; i++) {
        inspection_t *inspection = &self->items[i];
        if (inspection->connection)
            continue;
        *inspection = (inspection_t){.connection = connection,
                                     .asleep = true,
                                     .key = bytes_copy (key.data, key.size),
                                     .deadline_ms = clock_now_ms () + INSPECTION_MS};
        poller_connect (&inspection->link, node->endpoint, node->own, node->key);
        MHD_suspend_connection (connection);
        return inspection;
    }
    return NULL;
}

void inspection_end (inspection_t *inspection)
{
    link_clear (&inspection->link);
    bytes_clear (&inspection->key);
    free (inspection->text);
    *inspection = (inspection_t){0};
}

size_t inspections_poll (const inspections_t *self, struct pollfd *items)
{
    size_t count = 0;
    for (size_t i = 0; i < LIMIT_WEB_INSPECTIONS_COUNT; i++) {
        const inspection_t *inspection = &self->items[i];
        if (inspection->asleep)
            items[count++] = link_pollfd (&inspection->link);
    }
    return count;
}

/* ---- the response ---- */

/*  Converts a field that is nil if the replica did not report it. */
static json_t *s_said (bytes_t raw)
{
    return raw.size ? print_json (raw) : json_null ();
}

/*  The digest in hex, or null. */
static json_t *s_digest (bytes_t raw)
{
    char text[2 * 16 + 1] = "";
    if (raw.size < 2 || raw.data[0] != 0xc4) /* MessagePack: bin of up to 255 bytes */
        return json_null ();
    for (size_t i = 2; i < raw.size && 2 * (i - 2) + 2 < sizeof text; i++)
        snprintf (text + 2 * (i - 2), 3, "%02x", raw.data[i]);
    return json_string (text);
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
    free (node);
    free (role);
    return replica;
}

static void s_finish (inspection_t *inspection, unsigned code, char *text)
{
    inspection->code = code;
    inspection->text = text;
    inspection->asleep = false;
    MHD_resume_connection (inspection->connection);
}

static void s_take (inspection_t *inspection, bytes_t frame)
{
    inspect_reply_t inspected;
    if (codec_decode (&inspect_reply_schema, frame, &inspected, NULL)) {
        s_finish (inspection, MHD_HTTP_BAD_GATEWAY,
                  memory_string ("The node's reply is malformed; is its version another?\n"));
        return;
    }
    if (!bytes_equal (inspected.status, bytes_text ("ok"))) {
        char *message = print_text (inspected.message, false);
        s_finish (inspection, MHD_HTTP_BAD_GATEWAY, print_format ("%s\n", message));
        free (message);
    } else {
        json_t *json = json_object ();
        json_t *replicas = json_array ();
        for (size_t i = 0; i < inspected.replicas.count; i++)
            json_array_append_new (replicas, s_replica (&inspected.replicas.items[i]));
        json_object_set_new (json, "partition", json_integer (inspected.partition));
        json_object_set_new (json, "replicas", replicas);
        s_finish (inspection, MHD_HTTP_OK, json_dumps (json, JSON_COMPACT));
        json_decref (json);
    }
    codec_clear (&inspect_reply_schema, &inspected);
}

static void s_work (inspections_t *self, inspection_t *inspection)
{
    uint64_t ignored = 0;
    bytes_t frame;
    if (!inspection->link.asked) {
        request_t request = {0};
        GIVE (request, &request, op, bytes_text ("inspect"));
        GIVE (request, &request, key, bytes_lend (inspection->key));
        poller_ask (&inspection->link, &request, ++self->id);
    } else if (link_answer (&inspection->link, &frame, &ignored, &ignored)) {
        s_take (inspection, frame);
        bytes_clear (&frame);
    }
}

void inspections_work (inspections_t *self, bool all)
{
    for (size_t i = 0; i < LIMIT_WEB_INSPECTIONS_COUNT; i++) {
        inspection_t *inspection = &self->items[i];
        if (inspection->asleep)
            s_work (self, inspection);
        if (inspection->asleep && (all || clock_now_ms () > inspection->deadline_ms))
            s_finish (inspection, MHD_HTTP_GATEWAY_TIMEOUT,
                      memory_string ("No node answered in time; try again in a few seconds.\n"));
    }
}
