/*  test_memory_budget.c - the memory of requests in progress is bounded for replies of any size. */
#include "coordinator_rig.h"

#include "actors/coordinator/load/memory_budget.h"

constexpr uint64_t MB = 1 << 20;
static const uint64_t ONE[] = {10};
static const uint64_t OTHER[] = {11};

static const coordinator_t *s_core (const rig_t *rig)
{
    return rig->drive.core;
}

/*  One partition on `members` nodes, all of which are asked; as many requests as bytes allow. */
static void s_open (rig_t *rig, uint8_t members)
{
    settings_t settings = drive_settings (1, members, members, members);
    settings.in_flight_count = 4096;
    settings.value_bytes = LIMIT_VALUE_BYTES;
    rig_open_with (rig, &settings, members, 0);
}

static operation_t *s_operation (const rig_t *rig, uint64_t number)
{
    return s_core (rig)->table[number & ((1u << 20) - 1)];
}

static bytes_t s_state (const uint64_t *actors, uint64_t size)
{
    char *value = memory_new (1, size);
    bytes_t state = drive_state (actors, 1, bytes_view (value, size));
    free (value);
    return state;
}

/*  Begins a get, and returns whether it was accepted. `request` then has its id at the replicas. */
static bool s_begin (rig_t *rig, uint64_t *number)
{
    request_t request = rig_about ("get");
    rig_ask (rig, &request);
    *number = rig->request;
    if (!rig_answered (rig))
        return true;
    rig_failure (rig, "overloaded");
    return false;
}

Test (memory_budget, gets_are_refused_by_the_size_that_is_usual)
{
    rig_t rig;
    s_open (&rig, 2);
    uint64_t number;
    for (unsigned i = 0; i < 50; i++) { /* the coordinator learns the typical size of a state */
        cr_assert (s_begin (&rig, &number));
        rig_found (&rig, 1, s_state (ONE, MB));
        rig_found (&rig, 2, s_state (ONE, MB));
    }
    cr_assert_eq (s_core (&rig)->bytes, 0);
    uint64_t begun = 0;
    while (s_begin (&rig, &number))
        begun++;
    cr_assert_geq (begun, LIMIT_IN_FLIGHT_BYTES / MB / 2);
    cr_assert_leq (begun, LIMIT_IN_FLIGHT_BYTES / MB, "each is to hold two states of a megabyte");
    cr_assert_leq (s_core (&rig)->bytes, LIMIT_IN_FLIGHT_BYTES);
    rig_close (&rig);
}

Test (memory_budget, a_node_with_little_memory_refuses_sooner)
{
    rig_t rig;
    s_open (&rig, 2);
    coordinator_t *core = (coordinator_t *) s_core (&rig);
    core->memory_bytes = 240 * MB;
    core->usual_bytes = MB;
    uint64_t number, begun = 0;
    while (s_begin (&rig, &number))
        begun++;
    cr_assert_eq (begun, 9, "20 MB, for two states and a request each");
    rig_close (&rig);
}

Test (memory_budget, what_is_gathered_is_bounded_whatever_was_expected)
{
    rig_t rig;
    s_open (&rig, 2);
    uint64_t numbers[200];
    for (unsigned i = 0; i < 200; i++)
        cr_assert (s_begin (&rig, &numbers[i]));
    unsigned overloaded = 0;
    for (unsigned i = 0; i < 200; i++) { /* 200 x 4 MB, before any second answer */
        rig.request = numbers[i];
        rig_found (&rig, 1, s_state (ONE, 4 * MB));
        overloaded += rig_answered (&rig);
        if (rig_answered (&rig))
            rig_failure (&rig, "overloaded");
        cr_assert_leq (s_core (&rig)->bytes, LIMIT_GATHERED_BYTES);
    }
    cr_assert_geq (overloaded, 200 - LIMIT_GATHERED_BYTES / MB / 4);
    cr_assert_lt (overloaded, 100);
    for (unsigned i = 0; i < 200; i++) {
        rig.request = numbers[i];
        rig_absent (&rig, 2);
    }
    cr_assert_eq (s_core (&rig)->bytes, 0, "%llu", (unsigned long long) s_core (&rig)->bytes);
    rig_close (&rig);
}

Test (memory_budget, one_giant_goes_on_and_so_do_small_ones)
{
    rig_t rig;
    s_open (&rig, 2);
    uint64_t giant, other, small;
    cr_assert (s_begin (&rig, &giant));
    cr_assert (s_begin (&rig, &other));
    rig.request = giant;
    rig_found (&rig, 1, s_state (ONE, 10 * MB));
    /* A state with many siblings is larger than any value. Extra charged bytes stand for it. */
    operation_t *operation = s_operation (&rig, giant);
    memory_budget_add (rig.drive.core, operation, 300 * MB);
    cr_assert_eq (s_core (&rig)->oversized_count, 1);
    cr_assert_lt (s_core (&rig)->bytes, LIMIT_IN_FLIGHT_BYTES);
    cr_assert (memory_budget_request (rig.drive.core, operation, 300 * MB), "it goes on");
    operation_t *second = s_operation (&rig, other);
    cr_assert_not (memory_budget_request (rig.drive.core, second, 300 * MB),
                   "there is one at a time");
    cr_assert (second->out_of_room);
    second->out_of_room = false;
    cr_assert (s_begin (&rig, &small), "others begin");
    rig_absent (&rig, 1);
    rig_absent (&rig, 2);
    cr_assert (rig_answered (&rig));
    rig.request = giant;
    rig_found (&rig, 2, s_state (OTHER, MB));
    cr_assert (rig_answered (&rig));
    cr_assert_eq (s_core (&rig)->oversized_count, 0);
    rig_close (&rig);
}

Test (memory_budget, a_put_is_charged_for_its_value_and_the_state_made_of_it)
{
    rig_t rig;
    s_open (&rig, 1);
    char *value = memory_new (1, MB);
    request_t request = rig_about ("put");
    GIVE (request, &request, value, bytes_view (value, MB));
    uint64_t begun = 0;
    do
        rig_ask (&rig, &request);
    while (!rig_answered (&rig) && ++begun);
    rig_failure (&rig, "overloaded");
    cr_assert_leq (begun, LIMIT_IN_FLIGHT_BYTES / MB / 2);
    cr_assert_geq (begun, LIMIT_IN_FLIGHT_BYTES / MB / 2 - 2);
    free (value);
    rig_close (&rig);
}

Test (memory_budget, a_crowded_client_is_refused)
{
    rig_t rig;
    s_open (&rig, 1);
    request_t request = rig_about ("get");
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&request_schema, &request, &buffer), 0);
    drive_step (&rig.drive, (event_t){.kind = EVENT_REQUEST,
                                      .client = bytes_text (CLIENT),
                                      .has_unread_replies = true,
                                      .frame = buffer_view (&buffer)});
    rig_failure (&rig, "overloaded");
    buffer_clear (&buffer);
    rig_close (&rig);
}

Test (memory_budget, who_has_much_in_progress_leaves_room_for_others)
{
    rig_t rig;
    s_open (&rig, 1);
    char *value = memory_new (1, MB);
    request_t request = rig_about ("put");
    GIVE (request, &request, value, bytes_view (value, MB));
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&request_schema, &request, &buffer), 0);
    uint32_t asked = 0;
    do
        drive_step (&rig.drive, (event_t){.kind = EVENT_REQUEST,
                                          .client = bytes_text (CLIENT),
                                          .unanswered = asked,
                                          .frame = buffer_view (&buffer)});
    while (!rig_answered (&rig) && ++asked);
    rig_failure (&rig, "overloaded");
    cr_assert_geq (asked, LIMIT_IN_FLIGHT_BYTES / MB / 4);
    drive_step (&rig.drive, (event_t){.kind = EVENT_REQUEST,
                                      .client = bytes_text ("other"),
                                      .frame = buffer_view (&buffer)});
    cr_assert_not (rig_answered (&rig), "another client finds room");
    buffer_clear (&buffer);
    free (value);
    rig_close (&rig);
}

Test (memory_budget, a_large_reply_has_a_small_one_beside_it)
{
    rig_t rig;
    s_open (&rig, 1);
    uint64_t number;
    cr_assert (s_begin (&rig, &number));
    rig_found (&rig, 1, s_state (ONE, 100));
    cr_assert_eq (drive_effect (&rig.drive, EFFECT_REPLY)->substitute.size, 0);
    cr_assert (s_begin (&rig, &number));
    rig_found (&rig, 1, s_state (ONE, MB));
    bytes_t instead = drive_effect (&rig.drive, EFFECT_REPLY)->substitute;
    error_reply_t failure;
    cr_assert_eq (codec_decode (&error_reply_schema, instead, &failure, NULL), 0);
    cr_assert (bytes_equal (failure.status, bytes_text ("overloaded")));
    rig_close (&rig);
}
