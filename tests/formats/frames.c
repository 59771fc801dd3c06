/*  frames.c - prints the bytes and the content of each message between nodes, and of each record
 *  that a disk or a client sees. `make formats` records the output for a version.
 *  tests/messages/test_formats.c reads it in all later versions.
 *
 *  The schemas are walked to fill the fields. All numbers differ, and each byte string is its
 *  field's name.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/message.h"
#include "messages/minmax.h"

constexpr uint64_t LINE_BYTES = 1 << 20;

static void s_fill (const schema_t *schema, void *item, uint64_t *count);

/*  Numbers of every width, so that each form in which MessagePack writes one is there. */
static uint64_t s_number (const field_t *field, uint64_t *count)
{
    static const unsigned widths[] = {0, 8, 0, 16, 32, 0, 48};
    uint64_t number = ++*count;
    uint64_t range = field->max - field->min;
    uint64_t wide = number << widths[number % 7];
    if (range == UINT64_MAX)
        return wide;
    return field->min + (wide <= range ? wide : number % (range + 1));
}

static bytes_t s_run (const field_t *field)
{
    size_t size = strlen (field->name);
    if (size > field->max)
        size = (size_t) field->max;
    if (size >= field->min)
        return bytes_copy (field->name, size);
    uint8_t *data = memory_new ((size_t) field->min, 1);
    for (size_t i = 0; i < field->min; i++)
        data[i] = (uint8_t) field->name[i % size];
    return bytes_own (data, (size_t) field->min);
}

static void s_fill_list (const field_t *field, void *member, uint64_t *count)
{
    struct {
        void *items;
        size_t count;
    } list = {.count = (size_t) MIN_OF (field->max, 2)};
    list.items = memory_new (list.count, field->schema->size);
    for (size_t i = 0; i < list.count; i++)
        s_fill (field->schema, (uint8_t *) list.items + i * field->schema->size, count);
    memcpy (member, &list, sizeof list);
}

static void s_fill_field (const field_t *field, void *member, uint64_t *count)
{
    switch (field->kind) {
    case KIND_BOOL: *(bool *) member = true; break;
    case KIND_U8: *(uint8_t *) member = (uint8_t) s_number (field, count); break;
    case KIND_U16: *(uint16_t *) member = (uint16_t) s_number (field, count); break;
    case KIND_U32: *(uint32_t *) member = (uint32_t) s_number (field, count); break;
    case KIND_U64: *(uint64_t *) member = s_number (field, count); break;
    case KIND_I64: *(int64_t *) member = -(int64_t) s_number (field, count); break;
    case KIND_F64: *(double *) member = 0.5 + (double) ++*count; break;
    case KIND_BIN:
    case KIND_DATA:
    case KIND_TEXT: *(bytes_t *) member = s_run (field); break;
    case KIND_RAW: *(bytes_t *) member = bytes_copy ("\x92\x05\xc0", 3); break; /* [5, nil] */
    case KIND_LIST: s_fill_list (field, member, count); break;
    case KIND_RECORD: s_fill (field->schema, member, count); break;
    }
}

static void s_fill (const schema_t *schema, void *item, uint64_t *count)
{
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        s_fill_field (field, (uint8_t *) item + field->offset, count);
        if (schema->shape == SHAPE_MAP)
            codec_mark (item, i);
    }
}

/*  Prints a line with the kind, the bytes, and their decoded content. */
static void s_print (const char *kind, const buffer_t *bytes, const schema_t *schema,
                     const void *item)
{
    buffer_t text;
    buffer_init (&text, LINE_BYTES);
    codec_print (schema, item, &text);
    printf ("%s ", kind);
    for (size_t i = 0; i < bytes->size; i++)
        printf ("%02x", bytes->data[i]);
    printf (" %.*s\n", (int) text.size, (const char *) text.data);
    buffer_clear (&text);
}

static void s_print_frame (message_type_t type)
{
    message_t *message = message_new (type);
    uint64_t count = 0;
    s_fill (message_schema (type), message_record (message), &count);
    message->from = (address_t){.node = 300, .role = (role_id_t) ((unsigned) type % ROLE_SYNCER)};
    message->origin = (origin_t){.cluster = 7, .nonce = 70000, .clock_ms = 5000000000};
    buffer_t frame;
    buffer_init (&frame, LINE_BYTES);
    if (message_encode (message, ROLE_REPLICA, &frame) == 0)
        s_print (role_name (message->from.role), &frame, message_schema (type),
                 message_record (message));
    buffer_clear (&frame);
    message_destroy (&message);
}

static void s_print_record (const schema_t *schema)
{
    void *item = memory_new (1, schema->size);
    uint64_t count = 0;
    s_fill (schema, item, &count);
    buffer_t bytes;
    buffer_init (&bytes, LINE_BYTES);
    if (codec_encode (schema, item, &bytes) == 0)
        s_print ("record", &bytes, schema, item);
    buffer_clear (&bytes);
    codec_clear (schema, item);
    free (item);
}

/*  Prints the names that are encoded as numbers. */
static void s_print_names (void)
{
    printf ("statuses");
    for (unsigned i = 0; i < STATUS_COUNT; i++)
        printf (" %s", status_name ((status_t) i));
    printf ("\nresults");
    for (unsigned i = 0; i < RESULT_COUNT; i++)
        printf (" %s", result_name ((result_t) i));
    printf ("\n");
}

int main (void)
{
    static const schema_t *const records[] = {
        /* on disk, and as a context in a client's hands */
        &object_schema, &identity_schema, &member_schema, &slot_schema, &context_token_schema,
        &read_shares_schema, &ticket_schema, &user_row_schema, &user_token_schema,
        /* inside a message */
        &changes_schema,
        /* of clients */
        &request_schema, &error_reply_schema, &ping_reply_schema, &get_reply_schema,
        &write_reply_schema, &keys_reply_schema, &inspect_reply_schema, &ring_reply_schema,
        &status_reply_schema, &plan_reply_schema, &events_reply_schema, &backup_reply_schema,
        &stats_reply_schema, &export_record_schema, &add_reply_schema, &compact_reply_schema,
        &changes_reply_schema, &scrub_reply_schema, &user_reply_schema, &script_reply_schema,
        &turn_reply_schema,
        /* of the monitor stream */
        &stats_schema, &member_event_schema, &peer_event_schema, &handoff_event_schema,
        &repair_event_schema, &transfer_event_schema, &store_event_schema, &log_event_schema};
    s_print_names ();
    for (unsigned type = 0; type <= MESSAGE_TRAVELS_LAST; type++)
        s_print_frame ((message_type_t) type);
    for (size_t i = 0; i < sizeof records / sizeof *records; i++)
        s_print_record (records[i]);
    return ferror (stdout) || fflush (stdout) != 0;
}
