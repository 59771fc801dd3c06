/*  one_by_one.c - see one_by_one.h. */
#include "one_by_one.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "plain_key.h"
#include "scene.h"
#include "messages/minmax.h"
#include "simulator/checkers/inventory.h"
#include "simulator/network.h"
#include "simulator/sim_node.h"
#include "tests/sim/gateways/gateways.h"

#define KEYS_COUNT 16u
constexpr uint64_t LONG_TTL_S = 100'000;
#define ROUNDS_COUNT 2u
#define CALLS_COUNT 60u            /* of one phase */
constexpr uint64_t NOTICED_S = 12; /* Nodes and gateways have noticed a failure after this time. */
constexpr uint64_t AWAY_US = 100'000'000;
/* This is far beyond the time for which a returned node is ranked last. */
constexpr uint64_t BEHIND_US = 120'000'000;
constexpr uint64_t CALL_MS = 2'000; /* No call takes longer, so an end is at most so much later. */
constexpr uint64_t TEXT_BYTES = 96;

/*  These keys get histories that random calls seldom make. No random call touches them. */
enum { KEY_COUNTER = KEYS_COUNT, KEY_CART, KEY_SESSION, KEY_MIXED, ALL_KEYS_COUNT };

/*  Redis gives a key one type, so some keys have no fields, and some no value of their own. */
typedef enum { TYPE_STRING, TYPE_HASH, TYPE_BOTH, TYPES } key_type_t;

typedef struct {
    sim_t *sim;
    rng_t rng;
    plain_key_t keys[ALL_KEYS_COUNT];
    const node_t *away;   /* It takes no calls; NULL: all nodes do. */
    const node_t *behind; /* It takes most calls, or is NULL. */
    bytes_t context;      /* of s_keep_context; owned */
    int64_t last_number;  /* Each value is another number. */
                          /* The rest describes the present call. */
    const char *verb;
    const node_t *node;
    plain_key_t *key;
    char name[32];
    uint8_t field;
    uint64_t began_ms;
    char text[TEXT_BYTES]; /* of its value */
} play_t;

static bool s_one_in (play_t *self, uint64_t count)
{
    return rng_below (&self->rng, count) == 0;
}

static uint64_t s_now_ms (const play_t *self)
{
    return self->sim->wall_ms + self->sim->now_us / 1000;
}

static bool s_has_redis (const sim_t *sim)
{
    return sim->plan.seed % 2 == 1;
}

/* ---- comparing ---- */

[[gnu::format (printf, 2, 3)]] static void s_fail (play_t *self, const char *format, ...)
{
    char text[2 * TEXT_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    for (char *end; (end = strpbrk (text, "\r\n")) != NULL;) /* of a Redis reply */
        *end = ' ';
    sim_fail (self->sim, "plain-key", "%s of %s through node%zu: %s", self->verb, self->name,
              self->node->index + 1, text);
}

static void s_compare (play_t *self, const char *what, int64_t told, int64_t wanted)
{
    if (told != wanted)
        s_fail (self, "%s is %" PRId64 ", and on one server %" PRId64, what, told, wanted);
}

/*  A reply has 0 for PLAIN_NEVER. */
static void s_compare_end (play_t *self, uint64_t told_ms, uint64_t wanted_ms)
{
    uint64_t min_ms = wanted_ms == PLAIN_NEVER ? 0 : wanted_ms;
    if (told_ms < min_ms || told_ms > min_ms + CALL_MS)
        s_compare (self, "the time left in ms (0: no end)",
                   told_ms > 0 ? (int64_t) (told_ms - self->began_ms) : 0,
                   min_ms > 0 ? (int64_t) (min_ms - self->began_ms) : 0);
}

static void s_compare_field (play_t *self, uint8_t number, const field_values_t *got)
{
    const plain_field_t *field = &self->key->fields[number];
    bool summed = field->joins && field->values_count > 0;
    s_compare (self, "the number of values", (int64_t) got->values.count,
               (int64_t) field->values_count);
    for (size_t i = 0; i < field->values_count; i++) {
        const plain_value_t *value = &field->values[i];
        char text[TEXT_BYTES];
        snprintf (text, sizeof text, "%" PRId64, value->number + (summed ? field->count : 0));
        size_t at = 0;
        while (at < got->values.count &&
               !bytes_equal (got->values.items[at].bytes, bytes_text (text)))
            at++;
        if (at == got->values.count)
            s_fail (self, "field %u lacks the value %s", number, text);
        else if (at < got->times.count)
            s_compare_end (self, got->times.items[at].ends,
                           MIN_OF (value->ends_ms, self->key->ends_ms));
    }
    s_compare (self, "the count", got->count, summed ? 0 : field->count);
}

/* ---- requests ---- */

static const node_t *s_draw_node (play_t *self)
{
    const node_t *node = self->behind != NULL && !s_one_in (self, 3) ? self->behind : self->away;
    while (node == self->away)
        node = &self->sim->nodes[rng_below (&self->rng, self->sim->plan.nodes_count)];
    return node;
}

static const scene_call_t *s_ask (play_t *self, op_t op, request_t request)
{
    if (HAS (request, &request, context) && s_one_in (self, 2)) /* Its read has repaired a node. */
        self->node = s_draw_node (self);
    if (op != OP_KEYS)
        GIVE (request, &request, key, bytes_text (self->name));
    const scene_call_t *call =
        scene_wait (self->sim, scene_send (self->sim, self->node, op, request));
    if (call->status != STATUS_OK && (call->status != STATUS_NOT_FOUND || op == OP_KEYS))
        s_fail (self, "the op %s is %s", op_name (op), status_name (call->status));
    return call;
}

/*  Sends a request whose status tells whether there is content, which lasts until `ends_ms`. */
static const get_reply_t *s_find (play_t *self, op_t op, request_t request, uint64_t ends_ms)
{
    const scene_call_t *call = s_ask (self, op, request);
    if ((call->status == STATUS_OK) != (ends_ms > 0))
        s_fail (self, "the op %s is %s, unlike on one server", op_name (op),
                status_name (call->status));
    return &call->reply;
}

static request_t s_of_field (const play_t *self, request_t request)
{
    if (self->field > 0)
        GIVE (request, &request, field, names_field (self->field));
    return request;
}

static const get_reply_t *s_read_field (play_t *self, bool times)
{
    request_t request = s_of_field (self, (request_t){0});
    if (times)
        GIVE (request, &request, times, true);
    const get_reply_t *got =
        s_find (self, OP_GET, request, plain_key_field_ends (self->key, self->field));
    s_compare_field (
        self, self->field,
        &(field_values_t){.values = got->values, .count = got->count, .times = got->times});
    return got;
}

static const get_reply_t *s_read_key (play_t *self)
{
    request_t request = {0};
    GIVE (request, &request, fields, true);
    GIVE (request, &request, times, true);
    const get_reply_t *got = s_find (self, OP_GET, request, plain_key_ends (self->key));
    for (uint8_t number = 0; number < NAMES_FIELDS; number++) {
        field_values_t field = {0};
        if (number == 0)
            field =
                (field_values_t){.values = got->values, .count = got->count, .times = got->times};
        for (size_t i = 0; i < got->fields.count; i++)
            if (bytes_equal (got->fields.items[i].name, names_field (number)))
                field = got->fields.items[i];
        s_compare_field (self, number, &field);
    }
    return got;
}

/*  Some times end within a phase, some while the owner is away or behind, and some never. */
static uint32_t s_draw_ttl (play_t *self)
{
    static const uint32_t seconds[] = {8, 30, 200, 400, LONG_TTL_S};
    return seconds[rng_below (&self->rng, sizeof seconds / sizeof *seconds)];
}

static uint64_t s_end_of (const play_t *self, uint32_t ttl_s)
{
    return ttl_s > 0 ? self->began_ms + ttl_s * UINT64_C (1000) : PLAIN_NEVER;
}

/*  Returns a new value, and leaves its text in self->text. */
static plain_value_t s_draw_value (play_t *self, uint32_t ttl_s)
{
    self->last_number += 1000;
    snprintf (self->text, sizeof self->text, "%" PRId64, self->last_number);
    return (plain_value_t){self->last_number, s_end_of (self, ttl_s)};
}

/*  Completes the request to a put of a new value, which it returns. */
static plain_value_t s_describe_put (play_t *self, request_t *request, bool may_end)
{
    uint32_t ttl_s = may_end && s_one_in (self, 3) ? s_draw_ttl (self) : 0;
    plain_value_t value = s_draw_value (self, ttl_s);
    *request = s_of_field (self, ttl_s > 0 ? scene_expiring (*request, ttl_s) : *request);
    GIVE (request, request, value, bytes_text (self->text));
    return value;
}

/*  Sometimes lets an `add` or a `write` set the key's expiry time. */
static request_t s_draw_expiry (play_t *self, request_t request)
{
    if (!s_one_in (self, 3))
        return request;
    request = scene_expiring (request, s_draw_ttl (self));
    plain_key_expire (self->key, s_end_of (self, request.ttl));
    return request;
}

static int64_t s_draw_amount (play_t *self)
{
    return 1 + (int64_t) rng_below (&self->rng, 9);
}

/* ---- native calls ---- */

static void s_get (play_t *self)
{
    if (s_one_in (self, 2))
        s_read_key (self);
    else
        s_read_field (self, true);
}

static void s_ttl (play_t *self)
{
    uint64_t ends_ms = self->field > 0 ? plain_key_field_ends (self->key, self->field)
                                       : plain_key_ends (self->key);
    s_compare_end (self, s_find (self, OP_TTL, s_of_field (self, (request_t){0}), ends_ms)->ends,
                   ends_ms);
}

static void s_set (play_t *self)
{
    bool keep_ttl = s_one_in (self, 4);
    request_t request = scene_after (s_read_field (self, keep_ttl));
    if (keep_ttl)
        GIVE (request, &request, keep_ttl, true);
    plain_key_set (self->key, self->field, s_describe_put (self, &request, !keep_ttl), keep_ttl);
    const get_reply_t *written = &s_ask (self, OP_PUT, request)->reply;
    if (keep_ttl || !s_one_in (self, 4))
        return;
    request = scene_after (written); /* The client writes again, without a read. */
    plain_key_set (self->key, self->field, s_describe_put (self, &request, true), false);
    s_ask (self, OP_PUT, request);
}

/*  A put without a context may hide conditional increments, by the rules of edge-cases.md. */
static bool s_may_put (const play_t *self)
{
    const plain_field_t *field = &self->key->fields[self->field];
    return field->values_count < PLAIN_SIBLINGS_COUNT && !field->joins;
}

static void s_put (play_t *self)
{
    request_t request = {0};
    if (!s_may_put (self))
        return;
    plain_key_put (self->key, self->field, s_describe_put (self, &request, true));
    s_ask (self, OP_PUT, request);
}

static void s_add (play_t *self)
{
    request_t request = s_draw_expiry (self, s_of_field (self, (request_t){0}));
    GIVE (request, &request, amount, s_draw_amount (self));
    s_compare (self, "the count", s_ask (self, OP_ADD, request)->reply.count,
               plain_key_add (self->key, self->field, request.amount, false));
}

/*  An add of 0 reads the count. Without a ticket, it would only fetch one. */
static void s_add_nothing (play_t *self)
{
    request_t request = s_of_field (self, (request_t){0});
    add_reply_t added = {0};
    GIVE (request, &request, amount, 0);
    codec_decode_or_empty (&add_reply_schema, s_ask (self, OP_ADD, request)->frame, &added);
    GIVE (request, &request, ticket, bytes_lend (added.ticket));
    s_compare (self, "the count", s_ask (self, OP_ADD, request)->reply.count,
               self->key->fields[self->field].count);
    codec_clear (&add_reply_schema, &added);
}

/*  Puts the call's field and adds to another one, after a read or without one. */
static void s_write (play_t *self)
{
    bool reads = !s_may_put (self) || s_one_in (self, 2);
    request_t request = reads ? scene_after (s_read_key (self)) : (request_t){0};
    const char *name = (const char *) names_field (self->field).data;
    change_t changes[2] = {scene_change ("put", self->field > 0 ? name : NULL)};
    uint8_t counted = self->field == 0 ? 0 : (uint8_t) (self->field % (NAMES_FIELDS - 1) + 1);
    bool adds = s_one_in (self, 2);
    changes[1] =
        scene_change ("add", counted > 0 ? (const char *) names_field (counted).data : NULL);
    GIVE (change, &changes[1], amount, s_draw_amount (self));
    if (reads)
        self->key->fields[self->field] = (plain_field_t){0};
    request = s_draw_expiry (self, request);
    plain_key_put (self->key, self->field, s_draw_value (self, 0));
    GIVE (change, &changes[0], value, bytes_text (self->text));
    GIVE (request, &request, changes, ((change_list_t){changes, 1u + adds}));
    write_reply_t written = {0};
    codec_decode_or_empty (&write_reply_schema, s_ask (self, OP_WRITE, request)->frame, &written);
    if (adds)
        s_compare (self, "the count", written.counts.count > 0 ? written.counts.items[0].count : 0,
                   plain_key_add (self->key, counted, changes[1].amount, false));
    codec_clear (&write_reply_schema, &written);
}

static void s_remove (play_t *self)
{
    if (s_one_in (self, 2))
        self->field = 0;
    request_t request =
        scene_after (self->field > 0 ? s_read_field (self, false) : s_read_key (self));
    plain_key_remove (self->key, self->field);
    s_ask (self, OP_DELETE, s_of_field (self, request));
}

static void s_expire (play_t *self)
{
    uint32_t ttl_s = s_one_in (self, 4) ? 0 : s_draw_ttl (self);
    request_t request = ttl_s > 0 ? scene_expiring ((request_t){0}, ttl_s) : (request_t){0};
    s_find (self, ttl_s > 0 ? OP_EXPIRE : OP_PERSIST, request, plain_key_ends (self->key));
    plain_key_expire (self->key, s_end_of (self, ttl_s));
}

/*  The scene has one partition, and so one page. */
static void s_list (play_t *self)
{
    request_t request = {0};
    keys_reply_t page = {0};
    GIVE (request, &request, partition, 0);
    codec_decode_or_empty (&keys_reply_schema, s_ask (self, OP_KEYS, request)->frame, &page);
    for (uint32_t key = 0; key < ALL_KEYS_COUNT; key++) {
        int64_t listed = 0;
        bytes_t name = names_burst (key, self->name, sizeof self->name);
        for (size_t i = 0; i < page.keys.count; i++)
            listed += bytes_equal (page.keys.items[i].bytes, name);
        s_compare (self, "the number of its entries", listed,
                   plain_key_ends (&self->keys[key]) > 0);
    }
    codec_clear (&keys_reply_schema, &page);
}

/* ---- Redis commands ---- */

/*  Sends the command for a string, or its form for a field of a hash. */
static void s_command (play_t *self, const char *verb, const char *argument, const char *wanted)
{
    char command[2 * TEXT_BYTES];
    snprintf (command, sizeof command, "%s%s %s %s %s", self->field > 0 ? "H" : "", verb,
              self->name, self->field > 0 ? (const char *) names_field (self->field).data : "",
              argument);
    bytes_t reply = gateways_ask (self->sim, (uint32_t) self->node->index, command);
    if (!bytes_equal (reply, bytes_text (wanted)))
        s_fail (self, "%s gets %.*s, and on one server %s", command, (int) reply.size,
                (const char *) reply.data, wanted);
}

static void s_redis_get (play_t *self)
{
    char wanted[TEXT_BYTES] = "$-1\r\n";
    int64_t sum = plain_key_sum (self->key, self->field);
    if (plain_key_field_ends (self->key, self->field) > 0)
        snprintf (wanted, sizeof wanted, "$%d\r\n%" PRId64 "\r\n",
                  snprintf (NULL, 0, "%" PRId64, sum), sum);
    s_command (self, "GET", "", wanted);
}

static void s_redis_set (play_t *self)
{
    const char *wanted = self->field == 0                                    ? "+OK\r\n"
                         : plain_key_field_ends (self->key, self->field) > 0 ? ":0\r\n"
                                                                             : ":1\r\n";
    plain_key_set (self->key, self->field, s_draw_value (self, 0), false);
    s_command (self, "SET", self->text, wanted);
}

static void s_redis_delete (play_t *self)
{
    bool found = plain_key_field_ends (self->key, self->field) > 0;
    plain_key_remove (self->key, self->field);
    s_command (self, "DEL", "", found ? ":1\r\n" : ":0\r\n");
}

static int64_t s_increment (play_t *self)
{
    char amount_text[24], wanted[TEXT_BYTES];
    int64_t amount = s_draw_amount (self);
    uint64_t ends_ms = plain_key_ends (self->key);
    if (self->field == 0 && ends_ms > 0 &&
        ends_ms < self->key->ends_ms) /* A string keeps its end. */
        plain_key_expire (self->key, ends_ms);
    plain_key_add (self->key, self->field, amount, true);
    snprintf (amount_text, sizeof amount_text, "%" PRId64, amount);
    snprintf (wanted, sizeof wanted, ":%" PRId64 "\r\n", plain_key_sum (self->key, self->field));
    s_command (self, "INCRBY", amount_text, wanted);
    return amount;
}

static void s_redis_increment (play_t *self)
{
    s_increment (self);
}

/*  A Redis increment comes between a native read and the put or delete with its context, and must
 *  stay. A key with an expiry time is left out, because that increment would keep the time. */
static void s_reset (play_t *self)
{
    uint64_t ends_ms = self->field == 0 ? plain_key_ends (self->key) : self->key->ends_ms;
    if (ends_ms > 0 && ends_ms != PLAIN_NEVER)
        return;
    request_t request = scene_after (s_read_field (self, false));
    int64_t unread = s_increment (self);
    bool puts = s_one_in (self, 2);
    plain_key_remove (self->key, self->field);
    if (puts)
        plain_key_put (self->key, self->field, s_describe_put (self, &request, false));
    plain_key_add (self->key, self->field, unread, true);
    s_ask (self, puts ? OP_PUT : OP_DELETE, s_of_field (self, request));
    s_redis_get (self);
}

/* ---- the order of calls ---- */

typedef struct {
    const char *verb;
    void (*make) (play_t *self);
    bool redis;
} call_kind_t;

static const call_kind_t s_kinds[] = {
    {"get", s_get, false},
    {"ttl", s_ttl, false},
    {"set", s_set, false},
    {"set", s_set, false},
    {"put", s_put, false},
    {"put", s_put, false},
    {"add", s_add, false},
    {"add", s_add, false},
    {"add of 0", s_add_nothing, false},
    {"write", s_write, false},
    {"write", s_write, false},
    {"remove", s_remove, false},
    {"remove", s_remove, false},
    {"renewal", s_expire, false},
    {"renewal", s_expire, false},
    {"listing", s_list, false},
    {"Redis get", s_redis_get, true},
    {"Redis set", s_redis_set, true},
    {"Redis delete", s_redis_delete, true},
    {"Redis increment", s_redis_increment, true},
    {"Redis increment", s_redis_increment, true},
    {"reset", s_reset, true},
};

/*  Waits until nothing ends during the next call, and brings the model to that time. A listing is
 *  about all keys. */
static void s_await_calm (play_t *self, bool all)
{
    for (plain_key_t *key = self->keys; key < self->keys + ALL_KEYS_COUNT && !self->sim->failed;) {
        self->began_ms = s_now_ms (self);
        if ((all || key == self->key) &&
            plain_key_changes_within (key, self->began_ms - CALL_MS, self->began_ms + CALL_MS)) {
            scene_pass (self->sim, 1);
            key = self->keys;
        } else
            key++;
    }
    for (plain_key_t *key = self->keys; key < self->keys + ALL_KEYS_COUNT; key++)
        if (all || key == self->key)
            plain_key_pass (key, self->began_ms);
}

static void s_call (play_t *self, call_kind_t kind, uint32_t key, uint8_t field, const node_t *node)
{
    self->verb = kind.verb;
    self->key = &self->keys[key];
    self->field = field;
    self->node = node;
    names_burst (key, self->name, sizeof self->name);
    s_await_calm (self, kind.make == s_list);
    trace_say (&self->sim->trace, self->sim->now_us,
               "one by one: %s of %s, field %u, through node%zu", kind.verb, self->name, field,
               node->index + 1);
    kind.make (self);
    scene_forget (self->sim);
    if (s_now_ms (self) >= self->began_ms + CALL_MS)
        scene_reach (self->sim, false, "each call is prompt");
}

/*  Makes the calls of a phase, with pauses of up to `pause_us`. */
static void s_call_some (play_t *self, uint32_t count, uint64_t pause_us)
{
    sim_t *sim = self->sim;
    while (count > 0 && !sim->failed) {
        uint32_t key = (uint32_t) rng_below (&self->rng, KEYS_COUNT);
        call_kind_t kind = s_kinds[rng_below (&self->rng, sizeof s_kinds / sizeof *s_kinds)];
        key_type_t type = s_has_redis (sim) ? key % TYPES : TYPE_BOTH;
        if (kind.redis && type == TYPE_BOTH)
            continue;
        bool own = type == TYPE_STRING || (type == TYPE_BOTH && s_one_in (self, 2));
        uint8_t field =
            own ? 0 : (uint8_t) (1 + rng_below (&self->rng, 1 + key % (NAMES_FIELDS - 1)));
        s_call (self, kind, key, field, s_draw_node (self));
        if (s_one_in (self, 2))
            sim_pass (sim, sim->now_us + rng_below (&self->rng, pause_us), false);
        count--;
    }
}

/* ---- the owner that is behind ---- */

/*  Returns true if the owner's record of the counter lacks a write that another owner has. */
static bool s_is_behind (play_t *self, const node_t *owner)
{
    char name[32];
    bytes_t key = names_burst (KEY_COUNTER, name, sizeof name);
    object_t own, other;
    const node_t *current = scene_owner (self->sim, scene_owner (self->sim, 0) == owner);
    inventory_load (self->sim, owner->store, key, INVENTORY_OWN, &own);
    inventory_load (self->sim, current->store, key, INVENTORY_OWN, &other);
    bool behind = !context_includes (&own.context, &other.context);
    object_clear (&own);
    object_clear (&other);
    return behind;
}

static void s_put_for (play_t *self, uint32_t ttl_s)
{
    plain_key_put (self->key, self->field, s_draw_value (self, ttl_s));
    request_t request = s_of_field (self, scene_value (self->text));
    s_ask (self, OP_PUT, ttl_s > 0 ? scene_expiring (request, ttl_s) : request);
}

/*  Gives the key a value, a field that expires soon, and an expiry time. */
static void s_fill (play_t *self)
{
    s_remove (self);
    s_put_for (self, 0);
    self->field = 1;
    s_put_for (self, NOTICED_S / 2);
    s_ask (self, OP_EXPIRE, scene_expiring ((request_t){0}, LONG_TTL_S));
    plain_key_expire (self->key, s_end_of (self, LONG_TTL_S));
}

/*  Puts a value with a `ttl` of its own, and reads the context for s_persist_in_write. */
static void s_keep_context (play_t *self)
{
    s_remove (self);
    s_put_for (self, LONG_TTL_S);
    bytes_t context = s_read_key (self)->context;
    self->context = bytes_copy (context.data, context.size);
}

static void s_persist_in_write (play_t *self)
{
    change_t change = scene_change ("delete", (const char *) names_field (1).data);
    request_t request = scene_changes (&change, 1);
    GIVE (request, &request, context, bytes_lend (self->context));
    GIVE (request, &request, persist, true);
    s_ask (self, OP_WRITE, request);
    plain_key_expire (self->key, PLAIN_NEVER);
    bytes_clear (&self->context);
}

static void s_direct (play_t *self, const char *verb, void (*make) (play_t *self), uint32_t key)
{
    s_call (self, (call_kind_t){verb, make, false}, key, 0,
            self->behind != NULL ? self->behind : s_draw_node (self));
}

static void s_play_round (play_t *self, node_t *owner)
{
    sim_t *sim = self->sim;
    s_call_some (self, CALLS_COUNT, 500000);
    s_direct (self, "filling", s_fill, KEY_CART);
    s_direct (self, "filling", s_fill, KEY_MIXED);
    scene_hold_repair (sim, true);
    uint64_t back_us = sim->now_us + AWAY_US;
    scene_take_away (sim, owner, (scene_away_t) rng_below (&self->rng, SCENE_CUT_OFF + 1), AWAY_US);
    self->away = owner;
    scene_pass (sim, NOTICED_S);
    s_direct (self, "add", s_add, KEY_COUNTER);
    s_direct (self, "remove", s_remove, KEY_CART);
    s_direct (self, "put", s_keep_context, KEY_SESSION);
    s_direct (self, "set", s_set, KEY_MIXED);
    for (uint32_t i = 0; i < CALLS_COUNT && sim->now_us + AWAY_US / 4 < back_us; i++)
        s_call_some (self, 1, 500000);
    sim_pass (sim, back_us, false);
    scene_pass (sim, NOTICED_S);
    self->away = NULL;
    self->behind = owner;
    s_call_some (self, CALLS_COUNT / 6, 500000);
    scene_pass (sim, 30);
    s_call_some (self, CALLS_COUNT, 2000000);
    if (sim->now_us < back_us + BEHIND_US)
        sim_pass (sim, back_us + BEHIND_US, false);
    scene_reach (sim, s_is_behind (self, owner),
                 "an owner is still behind minutes after its return");
    s_direct (self, "add", s_add, KEY_COUNTER);
    s_call (self, (call_kind_t){"put", s_put, false}, KEY_CART, 1, owner);
    s_direct (self, "write", s_persist_in_write, KEY_SESSION);
    self->behind = NULL;
    scene_hold_repair (sim, false);
    network_release (sim);
    scene_pass (sim, NOTICED_S);
    for (uint32_t key = 0; key < ALL_KEYS_COUNT; key++)
        s_direct (self, "get", s_get, key);
}

static void s_play (sim_t *sim)
{
    play_t self = {.sim = sim};
    rng_seed (&self.rng, sim->plan.seed ^ 0x6f6e65);
    for (uint32_t key = 0; key < ALL_KEYS_COUNT; key++)
        self.keys[key] = PLAIN_KEY_EMPTY;
    if (s_has_redis (sim))
        gateways_start (sim, sim->plan.nodes_count, "", NULL);
    scene_pass (sim, 2);
    for (unsigned i = 0; i < ROUNDS_COUNT && !sim->failed; i++)
        s_play_round (&self, scene_owner (sim, (uint8_t) rng_below (&self.rng, 3)));
    gateways_stop (sim);
}

bool one_by_one_direct (scenario_t *plan)
{
    scene_plan (plan, 3 + (uint32_t) (plan->seed / 2 % 2), 3, s_play);
    /* No reply may depend on whether the nodes have removed what has expired. */
    plan->settings.expire_ms = plan->seed / 4 % 2 ? 1000 : 600000;
    return true;
}
