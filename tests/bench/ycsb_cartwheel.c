/*  ycsb_cartwheel.c - see ycsb_store.h. It uses only the public calls of the C library.
 *
 *  The lines of `cartwheel` share one client, and each of `cartwheel-apart` has its own.
 */
#include <stdio.h>
#include <stdlib.h>

#include "client/cartwheel.h"
#include "messages/memory.h"
#include "protocol.h"
#include "ycsb_store.h"

typedef struct {
    cw_client_t *client;
    cw_result_t result; /* of the last read */
    cw_fields_t fields;
} line_t;

static struct {
    cw_client_t *client;
    size_t lines;
} s_shared;

static void *s_open_apart (const char *endpoints)
{
    line_t *self = memory_new (1, sizeof *self);
    self->client = cw_new (endpoints, PROTOCOL_SILENCE_MS);
    if (self->client == NULL) {
        fprintf (stderr, "ycsb_load: no client can be made for `%s`\n", endpoints);
        exit (1);
    }
    return self;
}

static void *s_open (const char *endpoints)
{
    line_t *self = s_shared.lines++ == 0 ? s_open_apart (endpoints) : memory_new (1, sizeof *self);
    if (self->client)
        s_shared.client = self->client;
    self->client = s_shared.client;
    return self;
}

static void s_close (void *line)
{
    line_t *self = line;
    cw_fields_clear (&self->fields);
    cw_result_clear (&self->result);
    if (self->client != s_shared.client || --s_shared.lines == 0)
        cw_destroy (&self->client);
    free (self);
}

static bytes_t s_only (const cw_bytes_t *values, size_t count)
{
    return count == 1 ? bytes_view (values->data, values->size) : (bytes_t){0};
}

static const char *s_read (void *line, ycsb_record_t *record)
{
    line_t *self = line;
    const cw_get_options_t with = {
        .size = sizeof with, .newest = true, .fields = record->fields > 1 ? &self->fields : NULL};
    if (cw_get_with (self->client, record->key, strlen (record->key), NULL, &with, &self->result))
        return cw_error (self->client);
    record->values[0] = s_only (self->result.values, self->result.count);
    for (size_t i = 0; i < self->fields.count; i++) {
        const cw_field_t *field = &self->fields.items[i];
        ycsb_record_take (record, bytes_view (field->name.data, field->name.size),
                          s_only (field->values, field->count));
    }
    return NULL;
}

static const char *s_write (void *line, ycsb_write_t kind, const ycsb_record_t *record)
{
    line_t *self = line;
    cw_change_t changes[YCSB_FIELDS_MAX] = {0};
    size_t count = 0, key_size = strlen (record->key);
    for (size_t i = 0; i < record->fields; i++)
        if (record->values[i].size > 0)
            changes[count++] = (cw_change_t){
                .op = CW_PUT,
                .field = {ycsb_names[i], record->fields > 1 ? strlen (*ycsb_names) : 0},
                .value = {record->values[i].data, record->values[i].size}};
    const cw_bytes_t value = changes->value;
    const cw_put_options_t with = {.size = sizeof with, .field = changes->field};
    const cw_options_t options = {.context = kind == YCSB_REWRITE ? self->result.context
                                                                  : (cw_bytes_t){0}};
    cw_status_t status = CW_OK;
    if (count > 1)
        status = cw_write (self->client, record->key, key_size, changes, count, NULL, NULL, NULL);
    else if (kind != YCSB_UPDATE)
        status = cw_put_with (self->client, record->key, key_size, value.data, value.size, &options,
                              &with, NULL);
    if (kind == YCSB_UPDATE || (kind == YCSB_REWRITE && status == CW_TOO_MANY_SIBLINGS))
        status = cw_set_with (self->client, record->key, key_size, value.data, value.size, NULL,
                              &with, NULL);
    return status == CW_OK ? NULL : cw_error (self->client);
}

const ycsb_store_t ycsb_cartwheel = {"cartwheel", s_open, s_read, s_write, s_close};
const ycsb_store_t ycsb_cartwheel_apart = {"cartwheel-apart", s_open_apart, s_read, s_write,
                                           s_close};
