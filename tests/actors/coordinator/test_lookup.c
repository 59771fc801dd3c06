/*  test_lookup.c - the read before a write that depends on the key's end. */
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
