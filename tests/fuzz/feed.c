/*  feed.c - see feed.h. */
#include "feed.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actors/gossip/gossip_state.h"
#include "core/hash.h"
#include "core/key/object.h"
#include "core/ring.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/request.h"

#define LIST_MAX 64u /* items that a list gets */

static void s_fill (feed_t *self, const schema_t *schema, void *item);

void feed_init (feed_t *self, const uint8_t *data, size_t size)
{
    memset (self, 0, sizeof *self);
    self->data = data;
    self->size = size;
    self->partitions = 1;
    self->n = 3;
}

void feed_clear (feed_t *self)
{
    for (size_t i = 0; i < FEED_RUNS; i++) {
        bytes_clear (&self->runs[i]);
        bytes_clear (&self->states[i]);
        bytes_clear (&self->blobs[i]);
    }
}

bool feed_over (const feed_t *self)
{
    return self->at >= self->size;
}

uint8_t feed_byte (feed_t *self)
{
    return self->at < self->size ? self->data[self->at++] : 0;
}

uint64_t feed_below (feed_t *self, uint64_t bound)
{
    uint64_t value = feed_byte (self);
    for (uint64_t reach = 256; reach < bound && reach < (uint64_t) 1 << 32; reach *= 256)
        value = value << 8 | feed_byte (self);
    return value % bound;
}

static uint64_t s_raw (feed_t *self, unsigned size)
{
    uint64_t value = 0;
    for (unsigned i = 0; i < size; i++)
        value = value << 8 | feed_byte (self);
    return value;
}

static uint64_t s_known (const uint64_t *pool, size_t count, uint64_t choice)
{
    size_t held = MIN_OF (count, FEED_NUMBERS);
    return held ? pool[choice % held] : choice;
}

uint64_t feed_number (feed_t *self)
{
    uint8_t choice = feed_byte (self);
    if (choice < 128)
        return choice % 8;
    if (choice < 200)
        return s_known (self->numbers, self->numbers_count, choice);
    if (choice < 208)
        return UINT64_MAX - choice % 2;
    return s_raw (self, choice < 232 ? 2 : 8);
}

/* ---- runs of bytes ---- */

static bytes_t s_text (const char *text)
{
    return bytes_copy (text, strlen (text));
}

bytes_t feed_key (feed_t *self)
{
    static const char *const keys[] = {"cart", "cart", "a", "cart", "b", "another key"};
    return bytes_text (keys[feed_byte (self) % 6]);
}

static bytes_t s_endpoint (feed_t *self)
{
    static const char *const endpoints[] = {"tcp://127.0.0.1:3", "tcp://10.0.0.2:7103",
                                            "tcp://10.0.0.3:7103", ""};
    return s_text (endpoints[feed_byte (self) % 4]);
}

static bytes_t s_name (feed_t *self)
{
    static const char *const names[] = {"node1", "node2", "node3", "demo", "x"};
    return s_text (names[feed_byte (self) % 5]);
}

static bytes_t s_raw_run (feed_t *self, uint64_t min, uint64_t max)
{
    uint64_t size = feed_below (self, 24);
    if (size < min)
        size = min;
    if (size > max)
        size = max;
    uint8_t *data = memory_new (size + 1, 1);
    for (uint64_t i = 0; i < size; i++)
        data[i] = feed_byte (self);
    return bytes_own (data, size);
}

static bytes_t s_known_run (feed_t *self, const bytes_t *pool, size_t count)
{
    size_t held = MIN_OF (count, FEED_RUNS);
    if (held == 0)
        return (bytes_t){0};
    const bytes_t *run = &pool[feed_byte (self) % held];
    return bytes_copy (run->data, run->size);
}

bytes_t feed_state (feed_t *self)
{
    uint8_t choice = feed_byte (self);
    if (choice < 96 && self->states_count > 0)
        return s_known_run (self, self->states, self->states_count);
    if (choice >= 248)
        return s_raw_run (self, 0, 64);
    object_t object = {0};
    for (unsigned i = 0; i < 1u + choice % 3; i++) {
        object_t result;
        context_t nothing = {0};
        context_t reply;
        uint64_t hlc = feed_number (self);
        write_t write = {.context = choice & 4 ? &object.context : &nothing,
                         .value = bytes_view ("value", choice % 6),
                         .dot = {.actor = 1 + feed_number (self) % 16, .counter = i + 1},
                         .hlc = hlc,
                         .flags = choice & 16 ? SIBLING_LATEST : 0};
        bool gone = choice & 8 && i > 0;
        if (gone)
            object_delete (&object, &object.context, &result, &reply);
        else
            object_mint (&object, &write, &result, &reply);
        context_clear (&reply);
        object_clear (&object);
        object = result;
    }
    bytes_t state = object_encode (&object);
    object_clear (&object);
    return state;
}

static bool s_is (const field_t *field, const char *name)
{
    return strcmp (field->name, name) == 0;
}

/*  A context blob for one of the keys: from the role's output, or newly made. */
static bytes_t s_blob (feed_t *self)
{
    uint8_t choice = feed_byte (self);
    if (choice < 192)
        return s_known_run (self, self->blobs, self->blobs_count);
    if (choice < 200)
        return s_raw_run (self, 0, 64);
    context_t context = {0};
    feed_fill (self, &context_schema, &context);
    bytes_t blob = context_seal (&context, hash_bytes (feed_key (self)),
                                 (seen_times_t){.hlc = feed_number (self)});
    codec_clear (&context_schema, &context);
    return blob;
}

static bytes_t s_run_named (feed_t *self, const schema_t *schema, const field_t *field)
{
    if (s_is (field, "key")) {
        bytes_t key = feed_key (self);
        return bytes_copy (key.data, key.size);
    }
    if (s_is (field, "state"))
        return schema == &admin_request_schema ? s_text (feed_byte (self) % 2 ? "run" : "pause")
                                               : feed_state (self);
    if (s_is (field, "op"))
        return s_text (self->op < OP_COUNT ? op_name ((op_t) self->op) : "none");
    if (s_is (field, "work")) {
        static const char *const works[] = {"all", "hints", "anti_entropy", "transfers"};
        return s_text (works[feed_byte (self) % 4]);
    }
    if (schema == &request_schema && (s_is (field, "context") || s_is (field, "floor")))
        return s_blob (self);
    if (s_is (field, "put_id"))
        return bytes_copy ("0123456789abcdef", feed_byte (self) % 8 ? 0 : 16);
    if (s_is (field, "public_key"))
        return (bytes_t){0};
    if (s_is (field, "client") || s_is (field, "peer") || s_is (field, "gossip") ||
        s_is (field, "seed"))
        return s_endpoint (self);
    if (s_is (field, "name") || s_is (field, "node_name") || s_is (field, "node"))
        return s_name (self);
    if (s_is (field, "cluster_name"))
        return s_text (feed_byte (self) % 16 ? "demo" : "other");
    return s_known_run (self, self->runs, self->runs_count);
}

static bytes_t s_run (feed_t *self, const schema_t *schema, const field_t *field)
{
    bytes_t run = {0};
    uint8_t choice = feed_byte (self);
    if (field->kind == KIND_RAW) {
        static const char *const raws[] = {"\x07", "\xa1x", "\xc4\x01y", ""};
        return s_text (raws[choice % 4]);
    }
    if (choice < 232)
        run = s_run_named (self, schema, field);
    if (run.size < field->min || run.size > field->max || choice >= 232) {
        bytes_clear (&run);
        run = s_raw_run (self, field->min, field->max);
    }
    return run;
}

/* ---- numbers ---- */

static uint64_t s_number_named (feed_t *self, const field_t *field)
{
    if (s_is (field, "request"))
        return s_known (self->requests, self->requests_count, feed_byte (self));
    if (s_is (field, "partition"))
        return feed_below (self, self->partitions);
    if (s_is (field, "slot"))
        return feed_below (self, self->n);
    if (s_is (field, "owner") || s_is (field, "pending") || s_is (field, "node"))
        return feed_byte (self) % 6;
    if (s_is (field, "cluster"))
        return feed_byte (self) % 16 ? 99 : feed_byte (self);
    if (s_is (field, "nonce")) {
        uint8_t choice = feed_byte (self);
        return choice < 64 ? FEED_NONCE : choice < 96 ? 0 : 1000u + choice % 6;
    }
    if (s_is (field, "clock_ms") || s_is (field, "uptime_ms"))
        return self->clock_ms - feed_below (self, 40000);
    if (s_is (field, "patience_ms"))
        return 1000;
    if (s_is (field, "partitions"))
        return self->partitions;
    if (s_is (field, "n"))
        return self->n;
    if (s_is (field, "protocol"))
        return GOSSIP_PROTOCOL;
    if (s_is (field, "state"))
        return feed_byte (self) % (MEMBER_REMOVED + 1);
    if (s_is (field, "phase"))
        return feed_byte (self) % (SLOT_DOUBT + 1);
    if (s_is (field, "policy"))
        return 0;
    if (s_is (field, "r") || s_is (field, "w"))
        return 1 + feed_byte (self) % 3;
    if (s_is (field, "timeout"))
        return 100 + feed_byte (self) * (uint64_t) 60;
    return feed_number (self);
}

static uint64_t s_number (feed_t *self, const field_t *field)
{
    uint8_t choice = feed_byte (self);
    uint64_t value = choice < 240 ? s_number_named (self, field) : feed_number (self);
    if (value >= field->min && value <= field->max)
        return value;
    uint64_t span = field->max - field->min;
    return span == UINT64_MAX ? value : field->min + value % (span + 1);
}

static double s_double (feed_t *self)
{
    static const double doubles[] = {1, 0, -1, 0.5, 1e300, NAN, INFINITY, 1e-300};
    uint8_t choice = feed_byte (self);
    return choice < 192 ? 1 : doubles[choice % 8];
}

static void s_store (const field_t *field, uint8_t *at, uint64_t value)
{
    if (field->kind == KIND_BOOL)
        *(bool *) at = value & 1;
    else if (field->kind == KIND_U8)
        *at = (uint8_t) value;
    else if (field->kind == KIND_U16)
        *(uint16_t *) at = (uint16_t) value;
    else if (field->kind == KIND_U32)
        *(uint32_t *) at = (uint32_t) value;
    else
        *(uint64_t *) at = value;
}

/* ---- requests ---- */

/*  The required and optional fields of each op. A few requests get arbitrary fields. */
static const struct {
    op_t op;
    const char *must;
    const char *may;
} s_ops[] = {
    {OP_GET, " op key ", " id timeout r strict floor explain "},
    {OP_PUT, " op key value ", " id timeout context w strict put_id explain "},
    {OP_PUT, " op key value context ", " id timeout w strict put_id explain "},
    {OP_DELETE, " op key context ", " id timeout w strict put_id explain "},
    {OP_KEYS, " op partition ", " id timeout after limit prefix r digests "},
    {OP_INSPECT, " op key ", " id timeout "},
    {OP_STATUS, " op ", " id timeout "},
    {OP_STATS, " op ", " id "},
    {OP_RING, " op ", " id "},
    {OP_PING, " op ", " id "},
    {OP_BACKGROUND, " op work state ", " id "},
    {OP_BACKUP, " op folder ", " id timeout "},
    {OP_COMPACT, " op ", " id watch "},
    {OP_SCRUB, " op ", " id watch "},
    {OP_SCRIPT, " op action ", " id value name "},
    {OP_CHANGES, " op ", " id cursor prefix name folder since "},
    {OP_REPLICAS, " op n ", " id "},
    {OP_EVENTS, " op ", " id timeout since limit "},
    {OP_JOIN, " op ", " id seed "},
    {OP_LEAVE, " op ", " id cancel "},
    {OP_REMOVE, " op node ", " id "},
    {OP_PLAN, " op ", " id join leave lose "},
};
#define OPS_COUNT (sizeof s_ops / sizeof s_ops[0])

static bool s_listed (const char *list, const char *name)
{
    const char *at = strstr (list, name);
    return at != NULL && at[-1] == ' ' && at[strlen (name)] == ' ';
}

/*  The op's required fields in this record, and those of its optional ones that are in `has`. */
static uint64_t s_choose_fields (const feed_t *self, const schema_t *schema, uint64_t has)
{
    uint64_t fields = 0;
    for (size_t i = 0; i < schema->count; i++) {
        const char *name = schema->fields[i].name;
        bool there = s_listed (s_ops[self->op_row].must, name) ||
                     (s_listed (s_ops[self->op_row].may, name) && (has >> i & 1));
        fields |= (uint64_t) there << i;
    }
    return fields;
}

/*  Chooses the op, and which of the fields in `has` the request gets. */
static uint64_t s_choose_op (feed_t *self, uint64_t has)
{
    uint8_t choice = feed_byte (self);
    size_t row = choice < 200 ? choice % 6 : choice % OPS_COUNT;
    self->op = s_ops[row].op;
    self->op_row = choice >= 248 ? OPS_COUNT : row;
    if (self->op_row == OPS_COUNT)
        return has | 1;
    bool admin = s_choose_fields (self, &admin_request_schema, UINT64_MAX) != 0;
    return s_choose_fields (self, &request_schema, has) | (admin ? CODEC_BIT (request, admin) : 0);
}

/* ---- records ---- */

/*  All lists of items have this shape. */
typedef struct {
    uint8_t *items;
    size_t count;
} list_t;

static int s_compare_dots (const void *a, const void *b)
{
    return context_compare_dots (*(const dot_t *) a, *(const dot_t *) b);
}

/*  Sorted and each actor once, as all contexts are that the core does not refuse. */
static void s_sort_dots (dot_list_t *list, bool actors)
{
    if (list->count > 0)
        qsort (list->items, list->count, sizeof (dot_t), s_compare_dots);
    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++) {
        dot_t dot = list->items[i];
        dot_t last = kept > 0 ? list->items[kept - 1] : (dot_t){0};
        if (kept == 0 || (actors ? last.actor != dot.actor : context_compare_dots (last, dot) != 0))
            list->items[kept++] = dot;
    }
    list->count = kept;
}

static void s_fill_list (feed_t *self, const field_t *field, list_t *list)
{
    uint8_t choice = feed_byte (self);
    size_t count = choice < 200 ? choice % 4 : choice % LIST_MAX;
    if (count > field->max)
        count = field->max;
    if (feed_over (self))
        count = 0;
    list->items = memory_new (count, field->schema->size);
    list->count = count;
    for (size_t i = 0; i < count; i++)
        s_fill (self, field->schema, list->items + i * field->schema->size);
}

static void s_fill (feed_t *self, const schema_t *schema, void *item)
{
    uint64_t has = 0;
    if (schema->shape == SHAPE_MAP)
        has = s_raw (self, (unsigned) (schema->count + 7) / 8);
    if (schema == &request_schema)
        has = s_choose_op (self, has);
    else if (schema == &admin_request_schema && self->op_row < OPS_COUNT)
        has = s_choose_fields (self, schema, has);
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        uint8_t *at = (uint8_t *) item + field->offset;
        if (schema->shape == SHAPE_MAP && !(has >> i & 1))
            continue;
        if (field->kind == KIND_LIST)
            s_fill_list (self, field, (list_t *) (void *) at);
        else if (field->kind == KIND_RECORD)
            s_fill (self, field->schema, at);
        else if (field->kind >= KIND_BIN && field->kind <= KIND_RAW)
            *(bytes_t *) (void *) at = s_run (self, schema, field);
        else if (field->kind == KIND_F64)
            *(double *) (void *) at = s_double (self);
        else
            s_store (field, at, s_number (self, field));
    }
    if (schema->shape == SHAPE_MAP)
        *(uint64_t *) item = schema->count < 64 ? has & (((uint64_t) 1 << schema->count) - 1) : has;
    if (schema == &context_schema && feed_byte (self) < 240) {
        context_t *context = item;
        s_sort_dots (&context->vv, true);
        s_sort_dots (&context->ex, false);
    }
}

void feed_fill (feed_t *self, const schema_t *schema, void *item)
{
    s_fill (self, schema, item);
}

/* ---- messages ---- */

/*  The messages that other nodes send to each role. */
static const struct {
    role_id_t role;
    message_type_t types[8];
} s_heard[] = {
    {ROLE_COORDINATOR,
     {MESSAGE_read_reply, MESSAGE_mint_reply, MESSAGE_replicate_reply, MESSAGE_scan_reply,
      MESSAGE_read_reply, MESSAGE_mint_reply, MESSAGE_replicate_reply, MESSAGE_mint_reply}},
    {ROLE_REPLICA,
     {MESSAGE_read, MESSAGE_mint, MESSAGE_replicate, MESSAGE_scan, MESSAGE_roots, MESSAGE_branches,
      MESSAGE_leaves, MESSAGE_fetch}},
    {ROLE_GOSSIP,
     {MESSAGE_greet, MESSAGE_greeting, MESSAGE_refusal, MESSAGE_ask_join, MESSAGE_welcome,
      MESSAGE_probe, MESSAGE_digest, MESSAGE_rows}},
    {ROLE_HANDOFF,
     {MESSAGE_replicate_reply, MESSAGE_replicate_reply, MESSAGE_replicate_reply,
      MESSAGE_replicate_reply, MESSAGE_replicate_reply, MESSAGE_replicate_reply,
      MESSAGE_replicate_reply, MESSAGE_replicate_reply}},
    {ROLE_ANTIENTROPY,
     {MESSAGE_roots_reply, MESSAGE_branches_reply, MESSAGE_leaves_reply, MESSAGE_fetch_reply,
      MESSAGE_replicate_reply, MESSAGE_roots_reply, MESSAGE_branches_reply, MESSAGE_leaves_reply}},
};

message_type_t feed_type (feed_t *self, role_id_t role)
{
    uint8_t choice = feed_byte (self);
    for (size_t i = 0; i < sizeof s_heard / sizeof s_heard[0]; i++)
        if (s_heard[i].role == role && choice < 224)
            return s_heard[i].types[choice % 8];
    return (message_type_t) (choice % (MESSAGE_TRAVELS_LAST + 1));
}

message_t *feed_frame (const message_t *message, role_id_t to)
{
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    if (message_encode (message, to, &buffer) != 0) {
        buffer_clear (&buffer);
        return NULL;
    }
    bytes_t frame = buffer_take (&buffer);
    role_id_t found;
    const char *why = NULL;
    message_t *copy = message_decode (&frame, &found, &why);
    if (copy == NULL) {
        fprintf (stderr, "trap: what was encoded does not decode: %s\n", why);
        abort ();
    }
    return copy;
}

/* ---- the pool ---- */

static void s_learn_run (bytes_t *pool, size_t *count, bytes_t run)
{
    if (run.size < 4 || run.size > FEED_RUN_BYTES)
        return;
    bytes_t *place = &pool[(*count)++ % FEED_RUNS];
    bytes_clear (place);
    *place = bytes_copy (run.data, run.size);
}

void feed_learn_blob (feed_t *self, bytes_t blob)
{
    s_learn_run (self->blobs, &self->blobs_count, blob);
}

void feed_learn (feed_t *self, const schema_t *schema, const void *item)
{
    for (size_t i = 0; i < schema->count; i++) {
        const field_t *field = &schema->fields[i];
        const uint8_t *at = (const uint8_t *) item + field->offset;
        if (field->kind == KIND_LIST) {
            const list_t *list = (const list_t *) (const void *) at;
            for (size_t k = 0; k < list->count && k < 4; k++)
                feed_learn (self, field->schema, list->items + k * field->schema->size);
        } else if (field->kind == KIND_RECORD)
            feed_learn (self, field->schema, at);
        else if (field->kind == KIND_U64 && s_is (field, "request"))
            self->requests[self->requests_count++ % FEED_NUMBERS] =
                *(const uint64_t *) (const void *) at;
        else if (field->kind == KIND_U64)
            self->numbers[self->numbers_count++ % FEED_NUMBERS] =
                *(const uint64_t *) (const void *) at;
        else if (field->kind == KIND_BIN && s_is (field, "state"))
            s_learn_run (self->states, &self->states_count, *(const bytes_t *) (const void *) at);
        else if (field->kind == KIND_BIN)
            s_learn_run (self->runs, &self->runs_count, *(const bytes_t *) (const void *) at);
    }
}
