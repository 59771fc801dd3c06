/*  test_directory.c - the members that a client has learned. */
#include <criterion/criterion.h>

#include "client/client.h"
#include "client/directory.h"
#include "messages/codec.h"

/*  The first of `count` members has answered. Returns the number of the other ones that are known. */
static size_t s_take (directory_t *directory, size_t count, uint64_t asked_ms)
{
    static const char *const endpoints[] = {"tcp://10.0.0.1:7101", "tcp://10.0.0.2:7101"};
    member_status_t members[2] = {0};
    for (size_t i = 0; i < count; i++) {
        GIVE (member_status, &members[i], name, bytes_text (endpoints[i]));
        GIVE (member_status, &members[i], client, bytes_text (endpoints[i]));
        GIVE (member_status, &members[i], state, bytes_text ("up"));
    }
    status_reply_t status = {0};
    GIVE (status_reply, &status, node, bytes_text (endpoints[0]));
    GIVE (status_reply, &status, cluster_id, bytes_text ("0123456789abcdef"));
    GIVE (status_reply, &status, members, ((member_status_list_t){members, count}));
    buffer_t reply;
    buffer_init (&reply, SIZE_MAX);
    cr_assert_eq (codec_encode (&status_reply_schema, &status, &reply), 0);
    static const cw_client_t client;
    cr_assert_eq (directory_take (directory, &client, buffer_view (&reply), asked_ms, true), count);
    buffer_clear (&reply);
    return directory_find (directory, 0, NULL);
}

Test (directory, a_reply_that_is_read_late_takes_no_member_away)
{
    directory_t *directory = directory_new (), *beside = directory_new_beside (directory);
    cr_assert_eq (s_take (directory, 2, 2000), 1);
    cr_assert_eq (s_take (beside, 1, 1000), 1);
    cr_assert_eq (s_take (beside, 1, 3000), 0);
    directory_destroy (&beside);
    directory_destroy (&directory);
}
