/*  test_kept_states.c - a get from a kept state asks for digests, and gives the usual reply. */
#include "coordinator_rig.h"

#include <stdio.h>

#include "core/key/counter_mark.h"
#include "core/key/key_expiry.h"
#include "messages/minmax.h"

#define FIELDS_COUNT 400u
#define ACTOR 10u

static char s_names[FIELDS_COUNT][8];

static bytes_t s_name (size_t number)
{
    snprintf (s_names[number], sizeof s_names[number], "%c%zu", "ab"[number % 2], number);
    return bytes_text (s_names[number]);
}

/*  Returns a state of FIELDS_COUNT fields. Each has this value, or is a counter if it is NULL. */
static bytes_t s_state (const char *value, uint64_t actor)
{
    object_t object = {.siblings = {memory_new (FIELDS_COUNT, sizeof (sibling_t)), FIELDS_COUNT}};
    for (size_t i = 0; i < FIELDS_COUNT; i++) {
        addition_t one = {.dot = {actor, i + 1}, .hlc = 1, .field = s_name (i), .amount = 1};
        object.siblings.items[i] =
            value == NULL
                ? counter_share_make (&one, one.dot)
                : (sibling_t){.dot = one.dot, .field = one.field, .value = bytes_text (value)};
    }
    context_add (&object.context, (dot_t){actor, FIELDS_COUNT});
    bytes_t state = object_encode (&object);
    codec_clear (&object_schema, &object);
    cr_assert_geq (state.size, KEPT_STATES_MIN_BYTES);
    return state;
}

static kept_states_t *s_table (rig_t *rig)
{
    return &((coordinator_t *) rig->drive.core)->kept_states;
}

static request_t s_get (void)
{
    request_t request = rig_about ("get");
    GIVE (request, &request, field, s_name (7));
    return request;
}

/*  Lets each owner answer its reads as a replica does. Returns those that have sent their state. */
static unsigned s_serve (rig_t *rig, const request_t *request, const bytes_t *states)
{
    struct {
        uint64_t node;
        bool digest;
    } reads[8];
    size_t count = 0;
    unsigned senders = 0;
    rig_ask (rig, request);
    for (size_t done = 0; !rig_answered (rig); done++) {
        for (size_t i = drive_sent_count (&rig->drive, MESSAGE_read); i-- > 0; count++) {
            const effect_t *effect = drive_sent (&rig->drive, MESSAGE_read, i);
            cr_assert_lt (count, 8);
            reads[count].node = effect->to.node == 0 ? 1 : effect->to.node;
            reads[count].digest = effect->message->read.digest;
        }
        cr_assert_lt (done, count, "it waits for nothing");
        bytes_t state = states[reads[done].node - 1];
        message_t *message = message_new (MESSAGE_read_reply);
        message->read_reply = (read_reply_t){.request = rig->request,
                                             .slot = (uint8_t) (reads[done].node - 1),
                                             .version = 1,
                                             .result = RESULT_FOUND};
        if (reads[done].digest)
            message->read_reply.digest = hash_bytes (state);
        else {
            message->read_reply.state = bytes_copy (state.data, state.size);
            senders |= NODE (reads[done].node);
        }
        rig_from (rig, reads[done].node, message);
    }
    return senders;
}

/*  Gets the field from two owners, and expects so many values, and states from these nodes. */
static void s_expect (rig_t *rig, bytes_t one, bytes_t other, size_t values, unsigned senders)
{
    request_t request = s_get ();
    get_reply_t got;
    cr_assert_eq (s_serve (rig, &request, (bytes_t[]){one, other}), senders);
    rig_reply (rig, &get_reply_schema, &got, "ok");
    cr_assert_eq (got.values.count, values);
    codec_clear (&get_reply_schema, &got);
}

static void s_keep (rig_t *rig, bytes_t state)
{
    rig_open (rig, 2, 2, 2);
    s_expect (rig, state, state, 1, NODE (1));
    s_expect (rig, state, state, 1, NODE (1));
    s_expect (rig, state, state, 1, 0);
}

#define MILK "a bottle of milk"
#define TEA "a packet of black tea"

Test (kept_states, a_write_that_one_owner_has_is_seen)
{
    bytes_t old = s_state (MILK, ACTOR), new = s_state (TEA, ACTOR + 1);
    rig_t rig;
    s_keep (&rig, old);
    s_expect (&rig, new, old, 2, NODE (1));
    rig_close (&rig);
    s_keep (&rig, old);
    s_expect (&rig, old, new, 2, NODE (1) | NODE (2));
    rig_close (&rig);
    bytes_clear (&old);
    bytes_clear (&new);
}

Test (kept_states, a_busy_keys_index_serves_during_a_vote_and_follows_a_write)
{
    bytes_t old = s_state (MILK, ACTOR), new = s_state (TEA, ACTOR + 1);
    object_t object;
    cr_assert_eq (object_decode (old, &object), 0);
    object.promise_us = object.promise_id = 1;
    bytes_t promised = object_encode (&object);
    rig_t rig;
    s_keep (&rig, old);
    s_expect (&rig, promised, promised, 1, NODE (1));
    cr_expect (bytes_equal (s_table (&rig)->newest->state, old));
    s_expect (&rig, new, new, 1, NODE (1));
    cr_expect (bytes_equal (s_table (&rig)->newest->state, new) && s_table (&rig)->newest->indexed);
    rig_close (&rig);
    s_keep (&rig, old);
    s_table (&rig)->newest->busy_until_us = 0;
    s_expect (&rig, promised, promised, 1, NODE (1));
    s_expect (&rig, promised, promised, 1, 0); /* Ballots that last are kept. */
    rig_close (&rig);
    object_clear (&object);
    bytes_clear (&promised);
    bytes_clear (&old);
    bytes_clear (&new);
}

Test (kept_states, a_changed_state_comes_from_this_node_and_is_kept_at_once)
{
    bytes_t old = s_state (MILK, ACTOR), new = s_state (TEA, ACTOR + 1);
    rig_t rig;
    s_keep (&rig, old);
    s_expect (&rig, new, new, 1, NODE (1));
    s_expect (&rig, new, new, 1, 0);
    rig_close (&rig);
    bytes_clear (&old);
    bytes_clear (&new);
}

Test (kept_states, a_key_that_keeps_changing_costs_no_second_round_trip)
{
    bytes_t states[] = {s_state (MILK, ACTOR), s_state (TEA, ACTOR + 1)};
    rig_t rig;
    s_keep (&rig, states[0]);
    s_expect (&rig, states[1], states[1], 1, NODE (1));
    s_expect (&rig, states[0], states[0], 1, NODE (1));
    request_t request = s_get ();
    rig_ask (&rig, &request);
    cr_assert_not (drive_sent (&rig.drive, MESSAGE_read, 0)->message->read.digest);
    rig_close (&rig);
    bytes_clear (&states[0]);
    bytes_clear (&states[1]);
}

Test (kept_states, owners_are_told_to_look_at_the_header_first)
{
    bytes_t state = s_state (MILK, ACTOR);
    rig_t rig;
    s_keep (&rig, state);
    request_t request = s_get ();
    rig_ask (&rig, &request);
    for (size_t i = 0; i < 2; i++)
        cr_assert (drive_sent (&rig.drive, MESSAGE_read, i)->message->read.large);
    rig_close (&rig);
    bytes_clear (&state);
}

/* ---- memory ---- */

static unsigned s_read_key (rig_t *rig, unsigned number, bytes_t state)
{
    request_t request = s_get ();
    request.key = bytes_view (&number, sizeof number);
    unsigned senders = s_serve (rig, &request, (bytes_t[]){state, state});
    cr_assert_leq (s_table (rig)->bytes, s_table (rig)->max_bytes);
    return senders;
}

Test (kept_states, a_small_node_keeps_only_the_recently_used_states)
{
    bytes_t state = s_state (MILK, ACTOR);
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    cr_assert_eq (s_table (&rig)->max_bytes, KEPT_STATES_BYTES);
    kept_states_init (s_table (&rig), &rig.settings, 128u << 20);
    cr_assert_eq (s_table (&rig)->max_bytes, KEPT_STATES_BYTES / 24);
    for (unsigned key = 0; key < 40; key++) {
        s_read_key (&rig, key, state);
        s_read_key (&rig, key, state);
        cr_assert_eq (s_read_key (&rig, 0, state), 0);
    }
    cr_assert_eq (s_read_key (&rig, 39, state), 0);
    cr_assert_eq (s_read_key (&rig, 1, state), NODE (1));
    rig_close (&rig);
    bytes_clear (&state);
}

Test (kept_states, a_state_that_does_not_fit_with_its_index_is_not_kept)
{
    bytes_t state = s_state (MILK, ACTOR);
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    s_table (&rig)->max_bytes = 2 * state.size;
    for (int i = 0; i < 3; i++)
        cr_assert_eq (s_read_key (&rig, 0, state), NODE (1));
    cr_assert_eq (s_table (&rig)->bytes, 0);
    rig_close (&rig);
    bytes_clear (&state);
}

Test (kept_states, an_unused_state_goes)
{
    bytes_t state = s_state (MILK, ACTOR);
    rig_t rig;
    s_keep (&rig, state);
    drive_tick (&rig.drive, KEPT_STATES_IDLE_US / 2);
    cr_assert_gt (s_table (&rig)->bytes, state.size);
    drive_tick (&rig.drive, KEPT_STATES_IDLE_US / 2);
    cr_assert_eq (s_table (&rig)->bytes, 0);
    rig_close (&rig);
    bytes_clear (&state);
}

/* ---- narrow contexts ---- */

/*  Gets two counters, and returns how many shares the context carries. */
static size_t s_carried (rig_t *rig, bytes_t state, uint32_t limit, bool narrow)
{
    key_name_t names[] = {{s_name (3)}, {s_name (4)}, {s_name (3)}};
    request_t request = rig_about ("get");
    GIVE (request, &request, only, ((key_name_list_t){names, 3}));
    if (limit > 0)
        GIVE (request, &request, limit, limit);
    s_serve (rig, &request, (bytes_t[]){state, state});
    get_reply_t got;
    context_t context;
    seen_times_t seen;
    read_shares_t shares = {0};
    rig_reply (rig, &get_reply_schema, &got, "ok");
    cr_assert_eq (got.narrow, narrow);
    cr_assert_eq (got.omitted.items[0].count, FIELDS_COUNT - 2);
    cr_assert_eq (context_open (got.context, hash_bytes (bytes_text (KEY)), &context, &seen), 0);
    cr_assert_eq (codec_decode (&read_shares_schema, seen.shares, &shares, NULL), 0);
    size_t count = shares.list.count;
    for (size_t i = 0; narrow && i < count; i++)
        cr_assert (bytes_equal (shares.list.items[i].field, names[i].bytes));
    codec_clear (&read_shares_schema, &shares);
    context_clear (&context);
    codec_clear (&get_reply_schema, &got);
    return count;
}

Test (kept_states, a_narrow_context_carries_the_shares_of_the_named_fields)
{
    bytes_t state = s_state (NULL, ACTOR);
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    for (int i = 0; i < 2; i++) {
        cr_assert_eq (s_carried (&rig, state, FIELDS_COUNT - 3, true), 2);
        cr_assert_eq (s_carried (&rig, state, FIELDS_COUNT - 2, false), FIELDS_COUNT);
        cr_assert_eq (s_carried (&rig, state, 0, false), FIELDS_COUNT);
    }
    rig_close (&rig);
    bytes_clear (&state);
}

/* ---- any state, at any time ---- */

#define DRAWN_FIELDS_COUNT 6u
#define DRAWN_VERSIONS_COUNT 14u
constexpr uint64_t SPAN_MS = 8;

static uint64_t s_draw_time (rng_t *rng, uint64_t now_ms)
{
    return now_ms + rng_below (rng, SPAN_MS);
}

/*  Draws values, twins, shares, marks and expiry versions, with times in the next few ms. */
static bytes_t s_draw_state (rng_t *rng, uint64_t now_ms)
{
    static const uint8_t ids[3][LIMIT_PUT_ID_BYTES] = {{1}, {2}, {3}};
    object_t object = {.siblings.items = memory_new (DRAWN_VERSIONS_COUNT, sizeof (sibling_t))};
    for (uint64_t i = 1; i <= DRAWN_VERSIONS_COUNT; i++) {
        addition_t any = {.dot = {ACTOR + i / 5, i},
                          .hlc = (s_draw_time (rng, now_ms) - SPAN_MS / 2) << 16,
                          .amount = (int64_t) i};
        if (i == 1 || rng_below (rng, 8) > 0)
            any.field = s_name (rng_below (rng, DRAWN_FIELDS_COUNT));
        uint64_t kind = i == 1 ? 9 : rng_below (rng, 10);
        sibling_t version = {.dot = any.dot, .hlc = any.hlc, .field = any.field};
        if (kind == 0)
            version = key_expiry_make (any.dot, any.hlc, s_draw_time (rng, now_ms));
        else if (kind == 1)
            version = counter_mark_make (&(read_share_t){{ACTOR, 1}, 1, any.field}, any.dot, 1);
        else if (kind <= 3)
            version = counter_share_make (&any, any.dot);
        else {
            version.value = bytes_view (&"059"[rng_below (rng, 3)], 1);
            version.put_id = bytes_view (ids[rng_below (rng, 3)], LIMIT_PUT_ID_BYTES);
            version.ends = rng_below (rng, 3) > 0 ? s_draw_time (rng, now_ms) : 0;
        }
        if (kind > 1 && rng_below (rng, 3) == 0)
            version.note = s_draw_time (rng, now_ms);
        object.siblings.items[object.siblings.count++] = version;
        context_add (&object.context, any.dot);
    }
    bytes_t state = object_encode (&object);
    codec_clear (&object_schema, &object);
    return state;
}

/*  Draws a floor that the state includes. Its `hidden` sets the time of the get. */
static bytes_t s_draw_floor (rng_t *rng, bytes_t state, uint64_t time_ms, bool *covers)
{
    object_t object;
    cr_assert_eq (object_decode (state, &object), 0);
    *covers = rng_below (rng, 2) == 0;
    if (!*covers)
        context_except (&object.context,
                        object.siblings.items[rng_below (rng, DRAWN_VERSIONS_COUNT)].dot);
    bytes_t floor = context_seal (&object.context, hash_bytes (bytes_text (KEY)),
                                  (seen_times_t){.hidden = time_ms});
    object_clear (&object);
    return floor;
}

/*  Compares the counts of a reply with what a reader of all fields sees. */
static void s_check_counts (const request_t *request, const get_reply_t *got, bytes_t state,
                            uint64_t time_ms)
{
    object_t object;
    get_reply_t all = {0};
    int64_t counts[3] = {0};
    cr_assert_eq (object_decode (state, &object), 0);
    view_fields (&object, &(reader_view_t){.wall_ms = time_ms}, &all.fields);
    size_t named = 0;
    for (size_t i = 0; i < all.fields.count; i++) {
        bytes_t name = all.fields.items[i].name;
        bool shown = bytes_equal (name, request->only.items[0].bytes);
        named += shown;
        counts[0] += !shown;
        for (size_t k = 0; k < request->prefixes.count; k++)
            counts[1 + k] += !shown && bytes_begin (name, request->prefixes.items[k].bytes);
    }
    cr_assert_eq (got->fields.count, named);
    for (size_t k = 0; k <= request->prefixes.count; k++)
        cr_assert_eq (got->omitted.items[k].count, counts[k]);
    codec_clear (&get_reply_schema, &all);
    object_clear (&object);
}

/*  Compares the ranks of a reply with the scores that a reader of all fields sees. */
static void s_check_ranks (const rank_span_t *span, const get_reply_t *got, bytes_t state,
                           uint64_t time_ms)
{
    object_t object;
    get_reply_t all = {0};
    ranked_t members[DRAWN_FIELDS_COUNT];
    cr_assert_eq (object_decode (state, &object), 0);
    view_fields (&object, &(reader_view_t){.wall_ms = time_ms, .newest = true}, &all.fields);
    for (size_t i = 0; i < all.fields.count; i++) {
        const field_values_t *field = &all.fields.items[i];
        bytes_t value = field->values.count > 0 ? field->values.items[0].bytes : bytes_text ("");
        members[i] = (ranked_t){score_sum (value, field->count), field->name};
    }
    qsort (members, all.fields.count, sizeof *members, score_compare);
    size_t first = (size_t) span->first, end = MIN_OF ((size_t) span->last + 1, all.fields.count);
    cr_assert_eq (got->fields.count, end > first ? end - first : 0);
    for (size_t i = 0; i < got->fields.count; i++) {
        const field_values_t *field = &got->fields.items[i];
        cr_assert (field->rank >= first && field->rank < end);
        cr_assert (bytes_equal (members[field->rank].name, field->name));
    }
    codec_clear (&get_reply_schema, &all);
    object_clear (&object);
}

static void s_compare (rig_t *keeping, rig_t *plain, rng_t *rng, bytes_t state)
{
    key_name_t names[] = {{s_name (rng_below (rng, DRAWN_FIELDS_COUNT))}, {bytes_text ("")}};
    key_name_t prefixes[] = {{bytes_text ("a")}, {bytes_text ("b")}, {bytes_text ("a")}};
    uint64_t kind = rng_below (rng, 8), time_ms = s_draw_time (rng, plain->drive.wall_ms);
    bool covers;
    request_t request = rig_about (kind < 2 ? "ttl" : "get");
    GIVE (request, &request, floor, s_draw_floor (rng, state, time_ms, &covers));
    if (kind == 1 || kind == 2)
        GIVE (request, &request, field, names[0].bytes);
    if (kind >= 2)
        GIVE (request, &request, times, true);
    if (kind >= 3) {
        GIVE (request, &request, only, ((key_name_list_t){names, 1 + rng_below (rng, 2)}));
        GIVE (request, &request, prefixes,
              ((key_name_list_t){prefixes + rng_below (rng, 2), rng_below (rng, 3)}));
        GIVE (request, &request, limit, 1 + (uint32_t) rng_below (rng, 4));
    }
    rank_span_t span = {0};
    if (kind >= 6) {
        GIVE (rank_span, &span, first, (int64_t) rng_below (rng, 3));
        GIVE (rank_span, &span, last, (int64_t) rng_below (rng, DRAWN_FIELDS_COUNT));
        GIVE (request, &request, ranks, ((rank_span_list_t){&span, 1}));
        request.only.count = 0;
    }
    s_serve (keeping, &request, &state);
    cr_assert_eq (s_serve (plain, &request, &state), NODE (1));
    bytes_t reply = drive_effect (&plain->drive, EFFECT_REPLY)->frame;
    cr_assert (bytes_equal (drive_effect (&keeping->drive, EFFECT_REPLY)->frame, reply));
    get_reply_t got;
    cr_assert_eq (codec_decode (&get_reply_schema, reply, &got, NULL), 0);
    if (kind >= 6)
        s_check_ranks (&span, &got, state, time_ms);
    else if (kind >= 3) {
        s_check_counts (&request, &got, state, time_ms);
        cr_assert_eq (got.covered, covers);
    }
    codec_clear (&get_reply_schema, &got);
    bytes_clear (&request.floor);
}

Test (kept_states, the_reply_is_that_of_a_node_that_keeps_nothing)
{
    rig_t keeping, plain;
    rng_t rng;
    rng_seed (&rng, 1);
    rig_open (&keeping, 1, 1, 1);
    rig_open (&plain, 1, 1, 1);
    s_table (&keeping)->min_bytes = 1;
    for (int round = 0; round < 300; round++) {
        bytes_t state = s_draw_state (&rng, plain.drive.wall_ms);
        for (int i = 0; i < 20; i++)
            s_compare (&keeping, &plain, &rng, state);
        cr_assert (s_table (&keeping)->newest->indexed);
        bytes_clear (&state);
    }
    rig_close (&keeping);
    rig_close (&plain);
}
