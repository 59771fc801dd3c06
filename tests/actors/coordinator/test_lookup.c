/*  test_lookup.c - the read before a write that depends on what the key has. */
#include "put_rig.h"

static void s_open (rig_t *rig)
{
    rig_open (rig, 3, 2, 1);
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    snapshot->snapshot.settled = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    rig_peers (rig, 3, 0, 1);
}

static bytes_t s_state (void)
{
    dot_t made = {.actor = 10, .counter = 1};
    sibling_t sibling = {.dot = made, .value = bytes_text ("anna")};
    return object_encode (&(object_t){.context = {.vv = {&made, 1}}, .siblings = {&sibling, 1}});
}

/*  Begins a `persist`. Node 1 lacks the key, and the others have not answered. */
static void s_begin_lookup (rig_t *rig)
{
    s_open (rig);
    request_t request = rig_about ("persist");
    rig_ask (rig, &request);
    cr_assert_eq (rig_asked (rig, MESSAGE_read), NODE (1) | NODE (2));
    cr_assert_leq (put_until (rig, MESSAGE_read), 5 * MS);
    cr_assert_eq (rig_asked (rig, MESSAGE_read), NODE (3));
    rig_absent (rig, 1);
    cr_assert_eq (rig_asked (rig, MESSAGE_mint), 0);
}

Test (lookup, the_home_gets_the_state_of_r_owners)
{
    rig_t rig;
    bytes_t state = s_state ();
    s_begin_lookup (&rig);
    rig_found (&rig, 3, s_state ());
    cr_assert (bytes_equal (put_mint (&rig, 1)->found, state));
    bytes_clear (&state);
    rig_close (&rig);
}

Test (lookup, the_write_goes_on_although_owners_are_silent)
{
    rig_t rig;
    s_begin_lookup (&rig);
    while (rig_asked (&rig, MESSAGE_mint) == 0) {
        cr_assert_not (rig_answered (&rig));
        rig_tick (&rig);
    }
    cr_assert_gt (put_mint (&rig, 1)->looked_ms, 0);
    rig_close (&rig);
}

Test (lookup, a_renewal_of_a_missing_key_waits_for_no_home)
{
    rig_t rig;
    s_open (&rig);
    request_t request = rig_about ("persist");
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1) | NODE (2));
    put_until (&rig, MESSAGE_read);
    rig_absent (&rig, 2);
    rig_absent (&rig, 3);
    cr_assert_eq (rig_asked (&rig, MESSAGE_mint), 0);
    cr_assert (rig_answered (&rig));
    rig_close (&rig);
}

/*  Two owners have a value that expires in `left_ms`, and its renewal demands 3 s. */
static void s_renew_expiring (rig_t *rig, uint64_t left_ms)
{
    s_open (rig);
    request_t request = rig_about ("expire");
    GIVE (request, &request, ttl, 600);
    GIVE (request, &request, min_left_ms, 3000);
    rig_ask (rig, &request);
    dot_t made = {.actor = 10, .counter = 1};
    sibling_t value = {
        .dot = made, .value = bytes_text ("anna"), .ends = rig->drive.wall_ms + left_ms};
    object_t state = {.context = {.vv = {&made, 1}}, .siblings = {&value, 1}};
    cr_assert_eq (rig_asked (rig, MESSAGE_read), NODE (1) | NODE (2));
    rig_found (rig, 1, object_encode (&state));
    rig_found (rig, 2, object_encode (&state));
}

Test (lookup, a_renewal_is_refused_if_the_key_has_less_time_left_than_it_demands)
{
    rig_t rig;
    s_renew_expiring (&rig, 2900);
    cr_assert_eq (rig_asked (&rig, MESSAGE_mint), 0);
    rig_failure (&rig, "changed");
    rig_close (&rig);
    s_renew_expiring (&rig, 3100);
    cr_assert_neq (rig_asked (&rig, MESSAGE_mint), 0);
    rig_close (&rig);
}

/*  Begins a strict put without a context. */
static void s_begin_blind (rig_t *rig)
{
    s_open (rig);
    request_t request = rig_put ("milk");
    GIVE (request, &request, strict, true);
    rig_send (rig, &request);
    cr_assert_eq (rig_asked (rig, MESSAGE_read), NODE (1) | NODE (2));
    cr_assert_eq (rig_asked (rig, MESSAGE_mint), 0);
}

static void s_digest (rig_t *rig, uint64_t node, uint64_t digest)
{
    message_t *message = message_new (MESSAGE_read_reply);
    message->read_reply = (read_reply_t){.request = rig->request,
                                         .slot = (uint8_t) (node - 1),
                                         .version = rig->slots[node - 1].version,
                                         .result = RESULT_FOUND,
                                         .digest = digest};
    rig_from (rig, node, message);
}

Test (lookup, a_home_without_a_record_is_not_believed_alone)
{
    rig_t rig;
    bytes_t state = s_state ();
    s_begin_blind (&rig);
    rig_absent (&rig, 1);
    cr_assert_eq (rig_asked (&rig, MESSAGE_mint), 0);
    rig_found (&rig, 2, s_state ());
    cr_assert (bytes_equal (put_mint (&rig, 1)->found, state));
    bytes_clear (&state);
    rig_close (&rig);
}

Test (lookup, a_strict_blind_write_goes_on_without_r_answers)
{
    rig_t rig;
    s_begin_blind (&rig);
    rig_absent (&rig, 1);
    put_until (&rig, MESSAGE_mint);
    cr_assert_eq (put_mint (&rig, 1)->looked_ms, 0, "its home dates it, however late that is");
    rig_close (&rig);
}

Test (lookup, silent_owners_leave_most_of_a_short_time_out)
{
    rig_t rig;
    s_open (&rig);
    request_t request = rig_put ("milk");
    GIVE (request, &request, timeout, 80);
    rig_send (&rig, &request);
    rig_absent (&rig, 1);
    cr_assert_eq (put_until (&rig, MESSAGE_mint), 10 * MS);
    put_mint (&rig, 1);
    rig_close (&rig);
}

Test (lookup, equal_hashes_spare_a_blind_write_the_state)
{
    rig_t rig;
    s_begin_blind (&rig);
    for (size_t i = 0; i < 2; i++)
        cr_assert (drive_sent (&rig.drive, MESSAGE_read, i)->message->read.digest);
    s_digest (&rig, 2, 77);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), 0);
    s_digest (&rig, 1, 77);
    cr_assert_eq (put_mint (&rig, 1)->found.size, 0);
    rig_close (&rig);
}

Test (lookup, hashes_that_differ_bring_both_states)
{
    rig_t rig;
    bytes_t state = s_state ();
    s_begin_blind (&rig);
    s_digest (&rig, 1, 77);
    s_digest (&rig, 2, 78);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1));
    rig_absent (&rig, 1);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (2));
    cr_assert_not (drive_sent (&rig.drive, MESSAGE_read, 0)->message->read.digest);
    rig_found (&rig, 2, s_state ());
    cr_assert (bytes_equal (put_mint (&rig, 1)->found, state));
    bytes_clear (&state);
    rig_close (&rig);
}

Test (lookup, equal_hashes_without_the_home_are_not_enough)
{
    rig_t rig;
    s_begin_blind (&rig);
    s_digest (&rig, 2, 77);
    put_until (&rig, MESSAGE_read);
    s_digest (&rig, 3, 77);
    cr_assert_eq (rig_asked (&rig, MESSAGE_mint), 0);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (2));
    rig_close (&rig);
}

Test (lookup, each_increment_reads_first_but_no_request_for_a_ticket)
{
    for (int64_t amount = 0; amount < 2; amount++) {
        rig_t rig;
        s_open (&rig);
        request_t request = rig_about ("add");
        GIVE (request, &request, amount, amount);
        rig_send (&rig, &request);
        cr_assert_eq (rig_asked (&rig, MESSAGE_read), amount != 0 ? NODE (1) | NODE (2) : 0);
        rig_close (&rig);
    }
}
