/*  test_fields.c - a key's fields compared with explicit histories, on the real core/key/object.c
 *  and core/key/context.c.
 *
 *  Three owners hold one key. Clients put and delete single fields, the key's own value, and the
 *  whole key, with contexts from earlier reads. A state's oracle is `told`: all writes that have
 *  reached it, each with the writes that it replaces. After each step, the siblings must be the
 *  writes in `told` that are not replaced. To prove the schedules, they must find two deliberate
 *  mistakes.
 */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#include "core/key/object.h"
#include "core/rng.h"
#include "messages/memory.h"

#define OWNERS 3
#define STEPS 60
#define CLIENTS 6
#define FLIGHTS STEPS *OWNERS
#define FIELDS 4 /* the first is the key's own value */
#define ALL FIELDS
#define RUNS 300

/*  Sets of writes, as bits. */
typedef uint64_t writes_t;

typedef enum {
    SOUND,
    LENT, /* mistake: the context of a read of one field covers all fields */
    OWN   /* mistake: the own value takes its context whole where the reader saw fields */
} mistake_t;

typedef struct {
    bytes_t state;
    writes_t told;
} replica_state_t;

typedef struct {
    context_t context;
    bool fields; /* it has seen some */
    writes_t seen;
} client_t;

typedef struct {
    rng_t rng;
    mistake_t mistake;
    unsigned writes;
    struct {
        unsigned field;
        uint8_t value; /* 0: a delete */
        writes_t over; /* that it replaces */
    } write[STEPS];
    unsigned made[3 * STEPS + 1]; /* the write that made the version with this counter */
    uint64_t counter;
    uint64_t actors[OWNERS];
    uint64_t drawn;
    replica_state_t owners[OWNERS];
    struct {
        unsigned to;
        replica_state_t state;
    } late[FLIGHTS];
    unsigned late_count;
    client_t clients[CLIENTS]; /* the first knows nothing */
    unsigned clients_count;
    bool lost; /* clients may know more than all owners */
    const char *wrong;
} world_t;

static bytes_t s_name (unsigned field)
{
    static const char *const names[FIELDS] = {"", "a", "b", "c"};
    return bytes_text (names[field]);
}

static writes_t s_of_field (const world_t *world, writes_t writes, unsigned field)
{
    writes_t kept = 0;
    for (unsigned i = 0; i < world->writes; i++)
        if (world->write[i].field == field)
            kept |= writes & (writes_t) 1 << i;
    return kept;
}

/*  The puts that nothing replaces. */
static writes_t s_left (const world_t *world, writes_t told)
{
    writes_t left = told;
    for (unsigned i = 0; i < world->writes; i++) {
        if (told >> i & 1)
            left &= ~world->write[i].over;
        if (world->write[i].value == 0)
            left &= ~((writes_t) 1 << i);
    }
    return left;
}

static writes_t s_live (const world_t *world, const object_t *object)
{
    writes_t live = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        live |= (writes_t) 1 << world->made[object->siblings.items[i].dot.counter];
    return live;
}

static void s_check (world_t *world, const object_t *object, writes_t told)
{
    if (s_live (world, object) != s_left (world, told) && world->wrong == NULL)
        world->wrong = "a state has other versions than its history";
}

static void s_set (replica_state_t *place, replica_state_t state)
{
    bytes_clear (&place->state);
    *place = state;
}

static replica_state_t s_merged (world_t *world, const replica_state_t *a, const replica_state_t *b)
{
    object_t one, other, both;
    cr_assert_eq (object_decode (a->state, &one), 0);
    cr_assert_eq (object_decode (b->state, &other), 0);
    object_merge (&one, &other, &both);
    replica_state_t merged = {.state = object_encode (&both), .told = a->told | b->told};
    s_check (world, &both, merged.told);
    object_clear (&both);
    object_clear (&one);
    object_clear (&other);
    return merged;
}

static void s_merge_into (world_t *world, replica_state_t *place, const replica_state_t *state)
{
    s_set (place, s_merged (world, place, state));
}

/*  Takes the context. */
static void s_remember (world_t *world, context_t context, bool fields, writes_t seen)
{
    if (world->clients_count == CLIENTS) {
        unsigned gone = 1 + (unsigned) rng_below (&world->rng, CLIENTS - 1);
        context_clear (&world->clients[gone].context);
        world->clients[gone] = world->clients[--world->clients_count];
    }
    context_own (&context);
    for (unsigned i = 0; i < world->writes; i++)
        if (world->write[i].value == 0) /* a write that a delete replaced is not replaced again */
            seen &= ~((writes_t) 1 << i);
    world->clients[world->clients_count++] =
        (client_t){.context = context, .fields = fields, .seen = seen};
}

static void s_spread (world_t *world, unsigned home)
{
    const replica_state_t *state = &world->owners[home];
    for (unsigned owner = 0; owner < OWNERS; owner++) {
        uint64_t luck = rng_below (&world->rng, 10);
        if (owner == home || luck >= 8)
            continue;
        if (luck < 4) {
            s_merge_into (world, &world->owners[owner], state);
            continue;
        }
        world->late[world->late_count].to = owner;
        world->late[world->late_count++].state =
            (replica_state_t){bytes_copy (state->state.data, state->state.size), state->told};
    }
}

/*  Puts of a field replace equal values at their home. */
static writes_t s_equal (const world_t *world, const object_t *local, unsigned field, uint8_t value)
{
    writes_t equal = 0, live = s_live (world, local);
    for (unsigned i = 0; i < world->writes && field > 0; i++)
        if ((live >> i & 1) && world->write[i].field == field && world->write[i].value == value)
            equal |= (writes_t) 1 << i;
    return equal;
}

static void s_write (world_t *world)
{
    unsigned home = (unsigned) rng_below (&world->rng, OWNERS), number = world->writes;
    unsigned field = (unsigned) rng_below (&world->rng, FIELDS);
    uint8_t value =
        rng_below (&world->rng, 10) < 7 ? (uint8_t) (1 + rng_below (&world->rng, 3)) : 0;
    bool knows = value == 0 || rng_below (&world->rng, 10) < 7;
    const client_t *client =
        &world->clients[knows ? rng_below (&world->rng, world->clients_count) : 0];
    bool one = field > 0 || (value > 0 && client->fields);
    writes_t seen = client->seen, over = one ? s_of_field (world, seen, field) : seen;
    bool fields = client->fields;
    object_t local, result;
    context_t reply = {0};
    cr_assert_eq (object_decode (world->owners[home].state, &local), 0);
    if (value > 0) {
        over |= s_equal (world, &local, field, value);
        world->counter += 1 + rng_below (&world->rng, 3); /* the others are of other keys */
        world->made[world->counter] = number;
        write_t write = {.context = &client->context,
                         .value = bytes_view (&value, 1),
                         .dot = {.actor = world->actors[home], .counter = world->counter},
                         .field = s_name (field),
                         .saw_fields = world->mistake != OWN && client->fields};
        object_mint (&local, &write, &result, &reply);
    } else if (field > 0)
        object_delete_field (&local, &client->context, s_name (field), &result, &reply);
    else
        object_delete (&local, &client->context, &result, &reply);
    world->write[world->writes].field = field;
    world->write[world->writes].value = value;
    world->write[world->writes++].over = over;
    writes_t told = world->owners[home].told | over | (writes_t) 1 << number;
    s_check (world, &result, told);
    writes_t dead = told & ~s_left (world, told);
    if (one || object_has_fields (&result))
        dead = s_of_field (world, dead, field);
    if (value > 0)
        s_remember (world, reply, fields || field > 0, seen | dead | (writes_t) 1 << number);
    else
        context_clear (&reply);
    replica_state_t state = {.state = object_encode (&result), .told = told};
    object_clear (&result);
    object_clear (&local);
    s_set (&world->owners[home], state);
    s_spread (world, home);
}

static void s_read (world_t *world)
{
    replica_state_t all = {.told = 0};
    for (unsigned owner = 0; owner < OWNERS; owner++)
        if (rng_below (&world->rng, 2))
            s_merge_into (world, &all, &world->owners[owner]);
    object_t object;
    context_t context = {0};
    cr_assert_eq (object_decode (all.state, &object), 0);
    bool fields = object_has_fields (&object);
    unsigned field = (unsigned) rng_below (&world->rng, FIELDS + 1);
    bool whole = field == ALL || (field == 0 && !fields);
    if (whole || world->mistake == LENT)
        codec_copy (&context_schema, &object.context, &context);
    else
        context_restrict (&object.context, s_name (field), &context);
    s_remember (world, context, fields || !whole,
                whole ? all.told : s_of_field (world, all.told, field));
    object_clear (&object);
    bytes_clear (&all.state);
}

/*  Any order of merges gives the same bytes. */
static void s_compare (world_t *world)
{
    unsigned a = (unsigned) rng_below (&world->rng, OWNERS), b = (a + 1) % OWNERS;
    const replica_state_t *states = world->owners;
    replica_state_t one = s_merged (world, &states[a], &states[b]);
    replica_state_t other = s_merged (world, &states[(a + 2) % OWNERS], &states[b]);
    s_merge_into (world, &one, &states[(a + 2) % OWNERS]);
    s_merge_into (world, &other, &states[a]);
    if (!bytes_equal (one.state, other.state) && world->wrong == NULL)
        world->wrong = "the order of merges shows";
    bytes_clear (&one.state);
    bytes_clear (&other.state);
    s_merge_into (world, &world->owners[a], &world->owners[b]);
    s_merge_into (world, &world->owners[b], &world->owners[a]);
}

/*  A disk is lost, a process ends, or a tombstone is purged that all owners have. */
static void s_fault (world_t *world)
{
    unsigned owner = (unsigned) rng_below (&world->rng, OWNERS);
    bool same = world->late_count == 0 && s_left (world, world->owners[0].told) == 0;
    for (unsigned i = 1; i < OWNERS; i++)
        same = same && bytes_equal (world->owners[i].state, world->owners[0].state);
    for (unsigned i = 0; i < OWNERS && same; i++) {
        bytes_clear (&world->owners[i].state);
        world->lost = true;
    }
    if (!same && rng_below (&world->rng, 4) == 0) {
        s_set (&world->owners[owner], (replica_state_t){.told = 0});
        world->lost = true;
    }
    world->actors[owner] = ++world->drawn;
}

static void s_step (world_t *world)
{
    uint64_t luck = rng_below (&world->rng, 100);
    if (luck < 35)
        s_write (world);
    else if (luck < 65)
        s_read (world);
    else if (luck < 80 && world->late_count > 0) {
        size_t at = rng_below (&world->rng, world->late_count);
        s_merge_into (world, &world->owners[world->late[at].to], &world->late[at].state);
        bytes_clear (&world->late[at].state.state);
        world->late[at] = world->late[--world->late_count];
    } else if (luck < 92)
        s_compare (world);
    else
        s_fault (world);
}

/*  When all have met, nothing is left that is covered of one field alone. */
static void s_end (world_t *world)
{
    replica_state_t all = {.told = 0};
    object_t object;
    for (unsigned i = 0; i < OWNERS; i++)
        s_merge_into (world, &all, &world->owners[i]);
    for (unsigned i = 0; i < world->late_count; i++)
        s_merge_into (world, &all, &world->late[i].state);
    cr_assert_eq (object_decode (all.state, &object), 0);
    if (object.context.scopes.count > 0 && !world->lost && world->wrong == NULL)
        world->wrong = "scopes are left";
    object_clear (&object);
    bytes_clear (&all.state);
    for (unsigned i = 0; i < OWNERS; i++)
        bytes_clear (&world->owners[i].state);
    while (world->late_count > 0)
        bytes_clear (&world->late[--world->late_count].state.state);
    while (world->clients_count > 0)
        context_clear (&world->clients[--world->clients_count].context);
}

/*  Runs one schedule. Returns the violation, or NULL. */
static const char *s_run (uint64_t seed, mistake_t mistake)
{
    world_t *world = memory_new (1, sizeof *world);
    rng_seed (&world->rng, seed);
    world->mistake = mistake;
    world->clients_count = 1;
    for (unsigned i = 0; i < OWNERS; i++)
        world->actors[i] = ++world->drawn;
    for (int i = 0; i < STEPS && world->wrong == NULL; i++)
        s_step (world);
    s_end (world);
    const char *wrong = world->wrong;
    free (world);
    return wrong;
}

Test (fields, versions_are_those_of_their_history)
{
    for (uint64_t seed = 0; seed < RUNS; seed++) {
        const char *wrong = s_run (seed, SOUND);
        cr_assert_null (wrong, "seed %d: %s", (int) seed, wrong);
    }
}

Test (fields, mistakes_are_found)
{
    for (mistake_t mistake = LENT; mistake <= OWN; mistake++) {
        unsigned found = 0;
        for (uint64_t seed = 0; seed < RUNS; seed++)
            found += s_run (seed, mistake) != NULL;
        cr_assert_gt (found, 0, "mistake %d", (int) mistake);
    }
}

/* ---- single rules ---- */

static const dot_t s_first = {.actor = 1, .counter = 1};

/*  A put of a field of an object with one sibling, by a client that has seen nothing. */
static size_t s_put_again (const char *field, uint64_t ends, const char *value, uint64_t new_ends)
{
    static const context_t nothing = {.vv = {NULL, 0}};
    dot_t reach = s_first;
    sibling_t sibling = {
        .dot = s_first, .value = bytes_text ("milk"), .field = bytes_text (field), .ends = ends};
    object_t local = {.context = {.vv = {&reach, 1}}, .siblings = {&sibling, 1}}, result;
    write_t write = {.context = &nothing,
                     .value = bytes_text (value),
                     .dot = {.actor = 1, .counter = 2},
                     .field = bytes_text (field),
                     .ends = new_ends};
    context_t reply;
    object_mint (&local, &write, &result, &reply);
    size_t count = result.siblings.count;
    context_clear (&reply);
    object_clear (&result);
    return count;
}

/*  Clients add the same elements to a set repeatedly, without reading it. */
Test (fields, an_equal_value_is_renewed)
{
    cr_assert_eq (s_put_again ("a", 0, "milk", 0), 1);
    cr_assert_eq (s_put_again ("a", 0, "tea", 0), 2);
    cr_assert_eq (s_put_again ("", 0, "milk", 0), 2, "only fields are elements");
    cr_assert_eq (s_put_again ("a", 100, "milk", 0), 1);
    cr_assert_eq (s_put_again ("a", 100, "milk", 100), 1);
    cr_assert_eq (s_put_again ("a", 101, "milk", 100), 2, "it would end earlier");
    cr_assert_eq (s_put_again ("a", 0, "milk", 100), 2);
}

/*  Where the latest write wins, it wins over own values alone. */
Test (fields, the_latest_own_value_leaves_fields_alone)
{
    static const context_t nothing = {.vv = {NULL, 0}};
    dot_t reach = {.actor = 1, .counter = 2};
    sibling_t siblings[] = {{.dot = s_first, .value = bytes_text ("old"), .flags = SIBLING_LATEST},
                            {.dot = reach, .value = bytes_text ("2"), .field = bytes_text ("a")}};
    object_t local = {.context = {.vv = {&reach, 1}}, .siblings = {siblings, 2}}, result;
    write_t write = {.context = &nothing,
                     .value = bytes_text ("new"),
                     .dot = {.actor = 1, .counter = 3},
                     .hlc = 5,
                     .flags = SIBLING_LATEST};
    context_t reply;
    object_mint (&local, &write, &result, &reply);
    cr_assert_eq (result.siblings.count, 2);
    cr_assert (bytes_equal (result.siblings.items[0].field, bytes_text ("a")));
    cr_assert (bytes_equal (result.siblings.items[1].value, bytes_text ("new")));
    cr_assert_not (context_covers_in (&reply, bytes_text ("a"), reach), "it was not shown");
    cr_assert (context_covers_in (&reply, bytes_text (""), s_first));
    context_clear (&reply);
    object_clear (&result);
}

/*  One put_id may serve several fields, as that of a request which is sent in parts. */
Test (fields, a_put_is_found_by_its_field_too)
{
    bytes_t id = bytes_text ("sixteen bytes id");
    sibling_t siblings[] = {{.dot = s_first, .put_id = id, .field = bytes_text ("a")},
                            {.dot = {1, 2}, .put_id = id, .field = bytes_text ("b")}};
    dot_t reach = {.actor = 1, .counter = 2};
    object_t local = {.context = {.vv = {&reach, 1}}, .siblings = {siblings, 2}}, result;
    cr_assert_eq (object_find_put (&local, bytes_text ("b"), id, 0), &siblings[1]);
    cr_assert_null (object_find_put (&local, bytes_text ("c"), id, 0));
    context_t seen = {.vv = {&reach, 1}}, reply;
    cr_assert (object_delete_field (&local, &seen, bytes_text ("a"), &result, &reply));
    cr_assert_eq (result.siblings.count, 1);
    cr_assert (bytes_equal (result.siblings.items[0].field, bytes_text ("b")));
    context_clear (&reply);
    object_clear (&result);
}

Test (fields, unsound_scopes_are_refused)
{
    dot_t dots[] = {{.actor = 1, .counter = 1}, {.actor = 2, .counter = 1}};
    scope_t scopes[] = {{.field = bytes_text ("a"), .vv = {dots, 1}},
                        {.field = bytes_text ("b"), .vv = {dots, 2}}};
    context_t context = {.scopes = {scopes, 2}};
    cr_assert (context_valid (&context));
    cr_assert_eq (context_reach (&context, 2), 1);
    scopes[1].field = bytes_text ("a");
    cr_assert_not (context_valid (&context), "twice");
    scopes[1].field = bytes_text ("");
    cr_assert_not (context_valid (&context), "out of order");
    scopes[1].field = bytes_text ("b");
    scopes[1].vv.count = 0;
    cr_assert_not (context_valid (&context), "it covers nothing");
    scopes[1].vv.count = 1;
    scopes[1].ex = (dot_list_t){&dots[1], 1};
    cr_assert_not (context_valid (&context), "an exception of what it does not reach");
}
