/*  test_result.c - the parts of a reply that cw_result_t has no member for. */
#include <criterion/criterion.h>

#include "client/data.h"

static bool s_is_catching_up (const schema_t *schema, const void *reply)
{
    buffer_t frame = {.maximum = 1024};
    cr_assert_eq (codec_encode (schema, reply, &frame), 0);
    bool is = cw_is_catching_up (&(cw_result_t){.reply = {frame.data, frame.size}});
    buffer_clear (&frame);
    return is;
}

Test (result, gets_and_writes_show_catching_up)
{
    get_reply_t got = {};
    write_reply_t written = {};
    GIVE (get_reply, &got, status, bytes_text ("not_found"));
    GIVE (write_reply, &written, status, bytes_text ("ok"));
    cr_assert_not (s_is_catching_up (&get_reply_schema, &got));
    cr_assert_not (cw_is_catching_up (&(cw_result_t){0}));
    GIVE (get_reply, &got, catching_up, true);
    GIVE (write_reply, &written, catching_up, true);
    cr_assert (s_is_catching_up (&get_reply_schema, &got));
    cr_assert (s_is_catching_up (&write_reply_schema, &written));
}
