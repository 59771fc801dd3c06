/*  test_fields.c - reads and writes of a key's fields: the values and the context in a reply. */
#include "put_rig.h"

#include "core/key/key_expiry.h"

static const dot_t s_dots[] = {{.actor = 1, .counter = 1}, {1, 2}, {1, 3}, {1, 4}};

/*  Asks, and node 1 answers with a key that has an own value, milk, and two of eggs. */
static void s_get (rig_t *rig, const char *field, bool fields, get_reply_t *got, const char *status)
{
    dot_t reach = {.actor = 1, .counter = 4};
    sibling_t siblings[] = {
        {.dot = s_dots[0], .value = bytes_text ("own")},
        {.dot = s_dots[1], .value = bytes_text ("6"), .field = bytes_text ("eggs")},
        {.dot = s_dots[2], .value = bytes_text ("2"), .field = bytes_text ("milk")},
        {.dot = s_dots[3], .value = bytes_text ("12"), .field = bytes_text ("eggs")}};
    object_t object = {.context = {.vv = {&reach, 1}}, .siblings = {siblings, 4}};
    request_t request = rig_about ("get");
    if (field)
        GIVE (request, &request, field, bytes_text (field));
    if (fields)
        GIVE (request, &request, fields, true);
    rig_ask (rig, &request);
    rig_found (rig, 1, object_encode (&object));
    rig_reply (rig, &get_reply_schema, got, status);
}

/*  Which of the dots a reply's context covers, as bits. */
static unsigned s_covered (const get_reply_t *got)
{
    static const char *const fields[] = {"", "eggs", "milk", "eggs"};
    context_t context = rig_context (got->context);
    unsigned covered = 0;
    for (unsigned i = 0; i < 4; i++)
        covered |= (unsigned) context_covers_in (&context, bytes_text (fields[i]), s_dots[i]) << i;
    context_clear (&context);
    return covered;
}

Test (fields, a_context_covers_what_its_reply_shows)
{
    rig_t rig;
    get_reply_t got;
    rig_open (&rig, 1, 1, 1);
    s_get (&rig, NULL, false, &got, "ok");
    cr_assert_eq (got.values.count, 1);
    cr_assert_not (HAS (get_reply, &got, fields));
    cr_assert_eq (s_covered (&got), 1);
    codec_clear (&get_reply_schema, &got);
    s_get (&rig, "eggs", false, &got, "ok");
    cr_assert_eq (got.values.count, 2);
    cr_assert_eq (s_covered (&got), 2 | 8);
    codec_clear (&get_reply_schema, &got);
    s_get (&rig, "tea", false, &got, "not_found");
    cr_assert_eq (s_covered (&got), 0);
    codec_clear (&get_reply_schema, &got);
    s_get (&rig, NULL, true, &got, "ok");
    cr_assert_eq (got.values.count, 1);
    cr_assert_eq (got.fields.count, 2);
    cr_assert (bytes_equal (got.fields.items[0].name, bytes_text ("eggs")));
    cr_assert_eq (got.fields.items[0].values.count, 2);
    cr_assert (bytes_equal (got.fields.items[1].values.items[0].bytes, bytes_text ("2")));
    cr_assert_eq (s_covered (&got), 15);
    codec_clear (&get_reply_schema, &got);
    rig_close (&rig);
}

/*  Returns true if a put with the context of a plain get would remove the key's expiry time. The
 *  key has a value, and a field with this `ttl`. */
static bool s_covers_expiry (uint64_t field_ends_ms)
{
    rig_t rig;
    get_reply_t got;
    rig_open (&rig, 1, 1, 1);
    dot_t reach = s_dots[2];
    sibling_t siblings[] = {{.dot = s_dots[0], .value = bytes_text ("own")},
                            {.dot = s_dots[1], .field = bytes_text ("eggs"), .ends = field_ends_ms},
                            key_expiry_make (s_dots[2], 1, rig.drive.wall_ms + 60000)};
    object_t object = {.context = {.vv = {&reach, 1}}, .siblings = {siblings, 3}};
    request_t request = rig_about ("get");
    rig_ask (&rig, &request);
    rig_found (&rig, 1, object_encode (&object));
    rig_reply (&rig, &get_reply_schema, &got, "ok");
    context_t context = rig_context (got.context);
    bool covers = object_covers (&context, &siblings[2]);
    context_clear (&context);
    bytes_clear (&siblings[2].value);
    codec_clear (&get_reply_schema, &got);
    rig_close (&rig);
    return covers;
}

Test (fields, an_expired_field_keeps_no_expiry_time_of_the_key)
{
    cr_assert_not (s_covers_expiry (0));
    cr_assert (s_covers_expiry (1000));
}

/*  Delivers a ring in which all members support fields, and fields are in use. */
static void s_adopt (rig_t *rig)
{
    message_t *snapshot = drive_snapshot (&rig->settings, 2);
    snapshot->snapshot.settled = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
}

Test (fields, a_home_is_told_the_field_and_what_the_client_saw)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_adopt (&rig);
    dot_t reach = s_dots[0];
    context_t seen = {.vv = {&reach, 1}};
    seen_times_t beside = {.has_fields = true};
    bytes_t blob = context_seal (&seen, hash_bytes (bytes_text (KEY)), beside);
    request_t request = rig_about ("put");
    GIVE (request, &request, field, bytes_text ("milk"));
    GIVE (request, &request, context, blob);
    rig_ask (&rig, &request);
    const mint_t *mint = put_mint (&rig, 1);
    cr_assert (bytes_equal (mint->field, bytes_text ("milk")));
    cr_assert (mint->fields);
    cr_assert_eq (mint->value.size, 0, "an element of a set has no value");
    bytes_clear (&blob);
    rig_close (&rig);
}

Test (fields, a_long_name_is_too_large)
{
    rig_t rig;
    char name[LIMIT_FIELD_BYTES + 2] = "";
    rig_open (&rig, 1, 1, 1);
    memset (name, 'x', LIMIT_FIELD_BYTES + 1);
    request_t request = rig_put ("2");
    GIVE (request, &request, field, bytes_text (name));
    rig_ask (&rig, &request);
    error_reply_t failure = rig_failure (&rig, "too_large");
    codec_clear (&error_reply_schema, &failure);
    rig_close (&rig);
}
