/*  test_script_op.c - which members a `script` asks, and how long it waits for them. */
#include "coordinator_rig.h"

#include "core/capabilities.h"

#define DIGEST "a9993e364706816aba3e25717850c26c9cd0d89d" /* of "abc" */

/*  Of four members, the last is down. */
static void s_open (rig_t *rig, uint32_t capabilities)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (rig, &settings, 4, 1u << 4);
    rig_peers_with (rig, 4, 1u << 4, 1, capabilities);
}

/*  Returns how many members are asked. */
static size_t s_ask (rig_t *rig, const char *action, const char *value, const char *name)
{
    request_t request = rig_request ("script");
    GIVE_ADMIN (&request, action, bytes_text (action));
    if (value)
        GIVE (request, &request, value, bytes_text (value));
    if (name)
        GIVE_ADMIN (&request, name, bytes_text (name));
    rig_ask (rig, &request);
    const effect_t *first = drive_sent (&rig->drive, MESSAGE_shelve, 0);
    rig->request = first ? first->message->shelve.request : 0;
    return drive_sent_count (&rig->drive, MESSAGE_shelve);
}

static void s_answer (rig_t *rig, uint64_t node, const char *source)
{
    message_t *message = message_new (MESSAGE_shelve_reply);
    message->shelve_reply =
        (shelve_reply_t){rig->request, source != NULL, bytes_text (source ? source : "")};
    drive_message (&rig->drive, node, ROLE_REPLICA, message);
}

static void s_expect (rig_t *rig, const char *status, const char *value)
{
    script_reply_t reply;
    rig_reply (rig, &script_reply_schema, &reply, status);
    cr_expect (bytes_equal (reply.value, bytes_text (value)));
}

Test (script_op, a_load_waits_for_the_reachable_members_but_not_long)
{
    rig_t rig;
    s_open (&rig, CAPABILITIES_KNOWN);
    cr_assert_eq (s_ask (&rig, "load", "abc", NULL), 3);
    bytes_t digest = drive_sent (&rig.drive, MESSAGE_shelve, 2)->message->shelve.digest;
    cr_expect (bytes_begin (digest, bytes_text ("\xa9\x99\x3e\x36")));
    s_answer (&rig, 0, NULL);
    s_answer (&rig, 2, NULL);
    cr_assert_not (rig_answered (&rig));
    drive_tick (&rig.drive, 250 * MS);
    s_expect (&rig, "ok", "");
    cr_assert_eq (s_ask (&rig, "flush", NULL, NULL), 3);
    drive_tick (&rig.drive, 250 * MS);
    s_expect (&rig, "timeout", "");
    rig_close (&rig);
}

Test (script_op, a_get_asks_the_others_after_a_miss)
{
    rig_t rig;
    s_open (&rig, CAPABILITIES_KNOWN);
    cr_assert_eq (s_ask (&rig, "get", NULL, DIGEST), 1);
    s_answer (&rig, 0, "abc");
    s_expect (&rig, "ok", "abc");
    for (int found = 0; found < 2; found++) {
        s_ask (&rig, "get", NULL, DIGEST);
        s_answer (&rig, 0, NULL);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_shelve), 2);
        s_answer (&rig, 2, NULL);
        s_answer (&rig, 3, found ? "abc" : NULL);
        s_expect (&rig, found ? "ok" : "not_found", found ? "abc" : "");
    }
    rig_close (&rig);
}

Test (script_op, no_client_chooses_the_name_of_a_source)
{
    static const char *const wrong[][3] = {
        {"load", "other", DIGEST},
        {"load"},
        {"get"},
        {"get", NULL, "a9"},
        {"flush", "abc"},
        {"drop"},
        {"get", NULL, "z9993e364706816aba3e25717850c26c9cd0d89d"}};
    rig_t rig;
    s_open (&rig, CAPABILITIES_KNOWN);
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        cr_expect_eq (s_ask (&rig, wrong[i][0], wrong[i][1], wrong[i][2]), 0);
        s_expect (&rig, "bad_request", "");
    }
    rig_close (&rig);
}
