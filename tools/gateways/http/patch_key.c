/*  patch_key.c - PATCH /keys/KEY: several puts, deletes and adds of one key, in one write. */
#include <stdlib.h>

#include "tagged_call.h"
#include "conditional.h"
#include "gateway.h"
#include "messages/memory.h"

typedef struct patch {
    tagged_call_t item;
    cw_change_t *changes;
    exchange_items_t inputs; /* own the bytes of the changes */
    char *tag;               /* of the response */
} patch_t;

/*  Parses the body. If it returns false, the order has the error. */
static bool s_read_changes (exchange_t *self)
{
    patch_t *patch = self->patch;
    bool renews = self->atomic && (self->order.with.ttl > 0 || self->order.with.persist);
    if (!exchange_take_items (self, renews ? 0 : 1, LIMIT_CHANGES_COUNT, "changes",
                              input_take_change, &patch->inputs))
        return false;
    patch->changes = memory_new (patch->inputs.count, sizeof *patch->changes);
    for (size_t i = 0; i < patch->inputs.count && self->order.call.status == CW_OK; i++) {
        const input_t *input = &patch->inputs.items[i].input;
        cw_call_options_t with = input_options (input);
        bytes_t value = input_bytes (input, "value");
        patch->changes[i] = (cw_change_t){.op = patch->inputs.items[i].op,
                                          .ttl = with.ttl,
                                          .field = with.field,
                                          .value = {value.data, value.size},
                                          .amount = with.amount};
        if (input->refusal) {
            self->order.call.status = CW_BAD_REQUEST;
            snprintf (self->order.why, sizeof self->order.why, "changes[%zu]: %s", i,
                      input->refusal);
        }
    }
    self->order.with.changes = patch->changes;
    self->order.with.changes_count = patch->inputs.count;
    return self->order.call.status == CW_OK;
}

static json_t *s_describe (const patch_t *patch)
{
    json_t *array = json_array ();
    int64_t *counts = memory_new (patch->inputs.count, sizeof *counts);
    size_t count = cw_counts (&patch->item.call.result, counts, patch->inputs.count);
    for (size_t i = 0; i < count; i++)
        json_array_append_new (array, json_integer (counts[i]));
    free (counts);
    return json_pack ("{s:o}", "counts", array);
}

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    tagged_call_t *item = &self->patch->item;
    /* While PATCHes queue for the threads, one that begins must have time to finish. */
    if (clock_now_ms () + (uint64_t) self->order.call.options.timeout_ms / 3 > self->deadline_ms) {
        exchange_note_late (self);
        return;
    }
    if (!s_read_changes (self))
        return;
    *item = (tagged_call_t){.call = self->order.call, .with = self->order.with, .tag = self->tag};
    self->tag = (tag_t){0};
    tagged_call_run (client, item, 1, SIZE_MAX, 0);
    self->order.call.status = item->call.status;
    snprintf (self->order.why, sizeof self->order.why, "%s", item->why ? item->why : "");
    self->order.reason = item->reason;
    if (item->changed || item->call.status != CW_OK)
        return;
    exchange_write_json (self, s_describe (self->patch));
    if (self->atomic) {
        self->order.call.result = item->call.result;
        item->call.result = (cw_result_t){0};
    } else
        self->patch->tag = tagged_call_tag (client, item, NULL);
}

static void s_done (task_t *task)
{
    exchange_t *self = (exchange_t *) task;
    patch_t *patch = self->patch;
    if (patch->item.changed)
        exchange_refuse_condition (self, TAG_CHANGED);
    else
        exchange_show_text (task);
    if (patch->tag)
        exchange_add_header (self, MHD_HTTP_HEADER_ETAG, patch->tag);
    else if (self->atomic && self->code == MHD_HTTP_OK)
        conditional_add_headers (self);
    tagged_call_clear (&patch->item);
    exchange_clear_items (&patch->inputs);
    free (patch->changes);
    free (patch->tag);
    free (patch);
}

void patch_begin (exchange_t *self)
{
    const char *match = input_text (&self->input, "If-Match");
    exchange_fill_order (self);
    if (self->atomic)
        conditional_take_tag (self);
    else if (match && (tag_read (&self->tag, match) || self->tag.kind == TAG_ANY))
        input_refuse (&self->input,
                      "in a PATCH, If-Match must be one ETag from a response for this key");
    if (exchange_is_refused (self) || !exchange_has_json (self))
        return;
    self->patch = memory_new (1, sizeof *self->patch);
    self->order.call.op = CW_WRITE;
    exchange_submit (self, self->gateway->workers, (task_t){.run = s_run, .done = s_done});
}
