/*  test_last_write_wins.c - the last-write-wins policy: states under any order of writes and merges
 *  with any clock error, and puts and deletes at a replica.
 */
#include "replica_rig.h"
#include "core/hlc.h"
#include "messages/minmax.h"

/* ---- states ---- */

#define HOMES 4u
#define STEPS 60u
#define CLIENTS 6u

/*  The part of a reply that a client keeps: a context, and the newest clock in it. */
typedef struct {
    context_t context;
    uint64_t hlc;
} known_t;

typedef struct {
    rng_t rng;
    object_t homes[HOMES];
    bytes_t frames[HOMES]; /* that they lend from */
    known_t known[CLIENTS];
    uint64_t counter;
    dot_t newest; /* of all that were made, by clock and dot */
    uint64_t newest_hlc;
} world_t;

/*  Puts a state in a home's place, by its encoding. */
static void s_set (world_t *world, unsigned home, const object_t *state)
{
    bytes_t frame = object_encode (state);
    object_clear (&world->homes[home]);
    bytes_clear (&world->frames[home]);
    world->frames[home] = frame;
    cr_assert_eq (object_decode (frame, &world->homes[home]), 0);
}

static void s_merge (world_t *world, unsigned into, unsigned from)
{
    object_t merged;
    object_merge (&world->homes[into], &world->homes[from], &merged);
    cr_assert_leq (merged.siblings.count, 1);
    s_set (world, into, &merged);
    object_clear (&merged);
}

/*  A client, with or without a context, writes at a home with an arbitrary clock. */
static void s_write (world_t *world)
{
    unsigned home = (unsigned) rng_below (&world->rng, HOMES);
    known_t *client = &world->known[rng_below (&world->rng, CLIENTS)];
    uint64_t wall_ms = 1000 + rng_below (&world->rng, 20), seen = object_hlc (&world->homes[home]);
    char value = 'v';
    bool remove = rng_below (&world->rng, 4) == 0;
    write_t write = {.context = &client->context,
                     .value = bytes_view (&value, remove ? 0 : 1),
                     .dot = {.actor = 1 + home, .counter = ++world->counter},
                     .hlc = hlc_next (wall_ms, MAX_OF (seen, client->hlc)),
                     .flags = remove ? SIBLING_LATEST | SIBLING_DELETED : SIBLING_LATEST};
    object_t result;
    context_t reply;
    cr_assert (object_mint (&world->homes[home], &write, &result, &reply));
    cr_assert_eq (result.siblings.count, 1, "whatever the context");
    cr_assert_eq (object_live (&result), !remove);
    cr_assert (context_includes (&reply, &client->context));
    s_set (world, home, &result);
    object_clear (&result);
    context_clear (&client->context);
    *client = (known_t){.context = reply, .hlc = write.hlc};
    if (write.hlc > world->newest_hlc ||
        (write.hlc == world->newest_hlc && context_compare_dots (write.dot, world->newest) > 0)) {
        world->newest = write.dot;
        world->newest_hlc = write.hlc;
    }
}

static void s_read (world_t *world)
{
    const object_t *state = &world->homes[rng_below (&world->rng, HOMES)];
    known_t *client = &world->known[rng_below (&world->rng, CLIENTS)];
    static const context_t nothing;
    context_clear (&client->context);
    context_join (&state->context, &nothing, &client->context);
    client->hlc = object_hlc (state);
}

static bool s_equal (const object_t *a, const object_t *b)
{
    return codec_equal (&object_schema, a, b);
}

/*  The laws of a merge, on three states that have come to be. */
static void s_check_laws (const world_t *world)
{
    const object_t *a = &world->homes[0], *b = &world->homes[1], *c = &world->homes[2];
    object_t ab, ba, bc, ab_c, a_bc, ab_b;
    object_merge (a, b, &ab);
    object_merge (b, a, &ba);
    object_merge (b, c, &bc);
    object_merge (&ab, c, &ab_c);
    object_merge (a, &bc, &a_bc);
    object_merge (&ab, b, &ab_b);
    cr_assert (s_equal (&ab, &ba), "commutative");
    cr_assert (s_equal (&ab_c, &a_bc), "associative");
    cr_assert (s_equal (&ab_b, &ab), "idempotent");
    object_t *const all[] = {&a_bc, &ab_c, &ab_b, &ab, &ba, &bc};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        object_clear (all[i]);
}

Test (last_write_wins, the_newest_of_all_writes_is_left_everywhere)
{
    for (uint64_t seed = 0; seed < 2000; seed++) {
        world_t world = {.counter = 0};
        rng_seed (&world.rng, seed);
        for (unsigned step = 0; step < STEPS; step++) {
            uint64_t kind = rng_below (&world.rng, 10);
            if (kind < 5)
                s_write (&world);
            else if (kind < 7)
                s_read (&world);
            else
                s_merge (&world, (unsigned) rng_below (&world.rng, HOMES),
                         (unsigned) rng_below (&world.rng, HOMES));
        }
        s_check_laws (&world);
        for (unsigned home = 1; home < HOMES; home++)
            s_merge (&world, 0, home);
        for (unsigned home = 1; home < HOMES; home++) {
            s_merge (&world, home, 0);
            cr_assert (s_equal (&world.homes[0], &world.homes[home]));
        }
        cr_assert_eq (context_compare_dots (world.homes[0].siblings.items[0].dot, world.newest), 0);
        for (unsigned i = 0; i < HOMES; i++) {
            object_clear (&world.homes[i]);
            bytes_clear (&world.frames[i]);
        }
        for (unsigned i = 0; i < CLIENTS; i++)
            context_clear (&world.known[i].context);
    }
}

Test (last_write_wins, a_state_with_two_is_refused)
{
    dot_t dots[] = {{.actor = 1, .counter = 1}, {.actor = 2, .counter = 1}};
    sibling_t siblings[] = {{.dot = dots[0]}, {.dot = dots[1]}};
    for (unsigned flags = 0; flags < 4; flags++) {
        siblings[0].flags = flags & 1 ? SIBLING_LATEST : 0;
        siblings[1].flags = flags & 2 ? SIBLING_LATEST : 0;
        object_t object = {.context = {.vv = {dots, 2}}, .siblings = {siblings, 2}}, decoded;
        bytes_t state = object_encode (&object);
        cr_assert_eq (object_decode (state, &decoded), flags == 3 ? -1 : 0);
        object_clear (&decoded);
        bytes_clear (&state);
    }
}

Test (last_write_wins, a_clock_is_believed_for_five_minutes)
{
    const uint64_t wall_ms = 1700000000000;
    cr_assert_not (hlc_is_ahead (0, wall_ms));
    cr_assert_not (hlc_is_ahead ((wall_ms + LIMIT_CLOCK_MS) << 16, wall_ms));
    cr_assert (hlc_is_ahead ((wall_ms + LIMIT_CLOCK_MS + 1) << 16, wall_ms));
    cr_assert (hlc_is_ahead (UINT64_MAX, wall_ms));
}

/* ---- at a replica ---- */

static void s_open (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    rig->settings = drive_settings (1, 3, 2, 2);
    rig->settings.policy = POLICY_LAST_WRITE_WINS;
    rig->store = memory_store_new (DURABILITY_BATCH);
    rig->request = 1000;
    rig_restart (rig, 1);
}

/*  A write as a coordinator sends it: with its time, and a put_id. */
static message_t *s_mint (rig_t *rig, const char *value, const char *put_id, uint64_t after_ms)
{
    message_t *message = rig_mint (rig, value, &NOTHING);
    message->mint.put_id = bytes_copy (put_id, LIMIT_PUT_ID_BYTES);
    message->mint.hlc = (rig->drive.wall_ms + after_ms) << 16;
    return message;
}

static message_t *s_delete (rig_t *rig, const char *put_id, uint64_t after_ms)
{
    message_t *message = s_mint (rig, "", put_id, after_ms);
    message->mint.remove = true;
    return message;
}

static void s_made (rig_t *rig, message_t *mint)
{
    context_t context = rig_minted (rig, mint);
    context_clear (&context);
}

/*  The key has this value and no other; NULL: it is deleted. */
static void s_expect (rig_t *rig, const char *value)
{
    object_t object;
    bytes_t frame;
    stored_t record;
    cr_assert_eq (rig_state (rig, &object, &frame), RESULT_FOUND);
    cr_assert_eq (object.siblings.count, 1);
    cr_assert_eq (object_live (&object), value != NULL);
    if (value != NULL)
        cr_assert (bytes_equal (object.siblings.items[0].value, bytes_text (value)));
    replica_t *replica = rig->drive.core;
    cr_assert_eq (records_load (&replica->records, place_of (1, bytes_text (KEY)), &record),
                  STORE_OK);
    cr_assert_eq (record.live, value != NULL, "which is what lists and purges go by");
    object_clear (&object);
    bytes_clear (&frame);
}

Test (last_write_wins, a_put_needs_no_context_and_a_delete_removes_all)
{
    rig_t rig;
    s_open (&rig);
    s_made (&rig, s_mint (&rig, "milk", "one of 16 bytes ", 0));
    s_made (&rig, s_mint (&rig, "eggs", "two of 16 bytes ", 0));
    s_expect (&rig, "eggs");
    s_made (&rig, s_delete (&rig, "three, 16 bytes ", 0));
    s_expect (&rig, NULL);
    s_made (&rig, s_mint (&rig, "bread", "four of 16 bytes", 0));
    s_expect (&rig, "bread");
    rig_close (&rig);
}

Test (last_write_wins, a_write_follows_what_is_stored_whatever_its_clock_says)
{
    rig_t rig;
    s_open (&rig);
    s_made (&rig, s_mint (&rig, "milk", "one of 16 bytes ", 60000));
    message_t *late = s_mint (&rig, "eggs", "two of 16 bytes ", 0);
    uint64_t before = late->mint.hlc;
    s_made (&rig, late);
    s_expect (&rig, "eggs");
    object_t object;
    bytes_t frame;
    rig_state (&rig, &object, &frame);
    cr_assert_eq (object_hlc (&object), before + ((uint64_t) 60000 << 16) + 2);
    object_clear (&object);
    bytes_clear (&frame);
    rig_close (&rig);
}

Test (last_write_wins, what_came_twice_deletes_nothing_newer)
{
    rig_t rig;
    s_open (&rig);
    s_made (&rig, s_mint (&rig, "milk", "one of 16 bytes ", 0));
    message_t *removal = s_delete (&rig, "two of 16 bytes ", 0);
    rig_stamp (&rig, removal);
    message_t *again = message_copy (removal), *third = message_copy (removal);
    s_made (&rig, removal);
    s_made (&rig, again);
    s_expect (&rig, NULL);
    s_made (&rig, s_mint (&rig, "eggs", "three, 16 bytes ", 0));
    rig_ask (&rig, third);
    rig_silent (&rig);
    s_expect (&rig, "eggs");
    rig_close (&rig);
}

Test (last_write_wins, a_delete_with_the_put_id_of_a_put_deletes)
{
    rig_t rig;
    s_open (&rig);
    s_made (&rig, s_mint (&rig, "milk", "one of 16 bytes ", 0));
    s_made (&rig, s_delete (&rig, "one of 16 bytes ", 0));
    s_expect (&rig, NULL);
    rig_close (&rig);
}

Test (last_write_wins, a_time_in_the_far_future_is_refused_unless_it_is_stored)
{
    rig_t rig;
    s_open (&rig);
    s_made (&rig, s_mint (&rig, "milk", "one of 16 bytes ", LIMIT_CLOCK_MS));
    rig_ask (&rig, s_mint (&rig, "eggs", "two of 16 bytes ", LIMIT_CLOCK_MS + 1000));
    const effect_t *reply = drive_sent (&rig.drive, MESSAGE_mint_reply, 0);
    cr_assert_eq (reply->message->mint_reply.status, STATUS_UNAVAILABLE);
    cr_assert_eq (drive_count (&rig.drive, EFFECT_LOG), 1, "the operator is told to set a clock");
    drive_kind (&rig.drive, EVENT_DRAINED);
    s_expect (&rig, "milk");
    /* The clock is set back, while a version with a later time is still stored. */
    rig.drive.wall_ms -= 3600000;
    s_made (&rig, s_mint (&rig, "bread", "three, 16 bytes ", 3600000));
    s_expect (&rig, "bread");
    rig_close (&rig);
}

Test (last_write_wins, what_others_have_stored_is_taken_whatever_its_time)
{
    /* A refusal would keep replicas divergent, so it is accepted and the operator is warned. */
    rig_t rig;
    s_open (&rig);
    static const object_t empty;
    object_t future;
    context_t reply;
    write_t write = {.context = &NOTHING,
                     .value = bytes_text ("milk"),
                     .dot = {.actor = 7, .counter = 1},
                     .hlc = (rig.drive.wall_ms + 3600000) << 16,
                     .flags = SIBLING_LATEST};
    object_mint (&empty, &write, &future, &reply);
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = object_encode (&future);
    object_clear (&future);
    context_clear (&reply);
    rig_ask (&rig, message);
    cr_assert_eq (drive_count (&rig.drive, EFFECT_LOG), 1);
    drive_kind (&rig.drive, EVENT_DRAINED);
    s_expect (&rig, "milk");
    rig_close (&rig);
}
