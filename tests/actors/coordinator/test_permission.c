/*  test_permission.c - the operations that a client's certificate allows, tested through the
 *  coordinator.
 */
#include "actors/coordinator/permission.h"
#include "coordinator_rig.h"

#define SHOP "shop....................................."
#define CHIEF "chief...................................."
#define STRANGER "stranger................................."

static bytes_t s_key (const char *name)
{
    return bytes_view (name, 40);
}

static public_key_list_t s_key_list (const char *name)
{
    public_key_list_t keys = {.items = memory_new (1, sizeof (public_key_t)), .count = 1};
    keys.items[0].key = bytes_copy (name, 40);
    return keys;
}

static void s_tell (rig_t *rig, const char *client)
{
    message_t *message = message_new (MESSAGE_allowed_keys);
    message->allowed_keys.clients = s_key_list (client);
    message->allowed_keys.operators = s_key_list (CHIEF);
    drive_message (&rig->drive, 0, ROLE_MONITOR, message);
    rig_silent (rig);
}

/*  Asks over a connection with this key. */
static void s_ask (rig_t *rig, const request_t *request, bytes_t key)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&request_schema, request, &buffer), 0);
    drive_step (&rig->drive, (event_t){.kind = EVENT_REQUEST,
                                       .client = bytes_text (CLIENT),
                                       .key = key,
                                       .frame = buffer_view (&buffer)});
    buffer_clear (&buffer);
    rig_note (rig);
}

static request_t s_wish (const char *op)
{
    request_t request = rig_request (op);
    if (strcmp (op, "remove") == 0)
        GIVE_ADMIN (&request, node, bytes_text ("node2"));
    if (strcmp (op, "background") == 0) {
        GIVE_ADMIN (&request, work, bytes_text ("all"));
        GIVE_ADMIN (&request, state, bytes_text ("pause"));
    }
    return request;
}

static const char *const s_wishes[] = {"join", "leave", "remove", "background"};
#define WISHES (sizeof s_wishes / sizeof *s_wishes)

static bool s_allows (op_t op, uint8_t role)
{
    static coordinator_t node;
    user_row_t token = {.key = s_key (SHOP), .name = bytes_text ("shop"), .role = role};
    const user_row_t *user;
    effects_t effects;
    effects_init (&effects);
    node.effects = &effects;
    node.access = (access_t){.keyring.stage = KEYS_FINISHED, .tokens = {&token, 1}};
    node.note_us = &(uint64_t){UINT64_MAX};
    const event_t event = {.client = bytes_text (CLIENT), .key = token.key};
    step_t step = permission_check (&node, op, &(request_t){0}, &event, &user);
    node.effects = NULL;
    effects_clear (&effects);
    return !step.done;
}

Test (permission, tokens_and_certificates_reserve_the_same_ops_for_operators)
{
    for (op_t op = 0; op < OP_COUNT; op++)
        cr_expect_neq (s_allows (op, USER_WRITE) || s_allows (op, USER_MONITOR), op_guarded (op),
                       "%s", op_name (op));
}

Test (permission, without_certificates_everybody_may_do_everything)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    for (size_t i = 0; i < WISHES; i++) {
        request_t wish = s_wish (s_wishes[i]);
        s_ask (&rig, &wish, bytes_view (NULL, 0));
        bool begun = drive_sent_count (&rig.drive, MESSAGE_admin) == 1;
        cr_expect (begun || i == WISHES - 1, "%s", s_wishes[i]);
    }
    rig_close (&rig);
}

Test (permission, operators_alone_change_the_cluster)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_tell (&rig, SHOP);
    for (size_t i = 0; i < WISHES; i++) {
        request_t wish = s_wish (s_wishes[i]);
        s_ask (&rig, &wish, s_key (SHOP));
        error_reply_t failure = rig_failure (&rig, "forbidden");
        cr_expect_eq (memcmp (failure.message.data, s_wishes[i], strlen (s_wishes[i])), 0);
        cr_expect_eq (drive_sent_count (&rig.drive, MESSAGE_admin), 0);
    }
    request_t wish = s_wish ("leave"), get = rig_about ("get");
    s_ask (&rig, &wish, s_key (CHIEF));
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_admin), 1);
    s_ask (&rig, &get, s_key (SHOP));
    cr_assert_neq (rig_asked (&rig, MESSAGE_read), 0);
    s_ask (&rig, &get, s_key (CHIEF)); /* an operator need not be listed as a client */
    cr_assert_neq (rig_asked (&rig, MESSAGE_read), 0);
    rig_close (&rig);
}

Test (permission, a_connection_outlives_its_certificate)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_tell (&rig, SHOP);
    request_t get = rig_about ("get");
    s_ask (&rig, &get, s_key (SHOP));
    cr_assert_not (rig_answered (&rig));
    s_tell (&rig, STRANGER);
    s_ask (&rig, &get, s_key (SHOP));
    rig_failure (&rig, "forbidden");
    s_ask (&rig, &get, bytes_view (NULL, 0)); /* which no connection can be, with CURVE */
    rig_failure (&rig, "forbidden");
    s_ask (&rig, &get, s_key (STRANGER));
    cr_assert_not (rig_answered (&rig));
    rig_close (&rig);
}
