/*  test_directory.c - the members that a client has learned. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "client/client.h"
#include "client/routing/directory.h"
#include "messages/codec.h"

#define MEMBERS_COUNT 40u

/*  Each letter is a member on the machine of that name, and the first has answered. Returns the
 *  number of the other ones that are known. */
static size_t s_take (directory_t *directory, const char *machines, uint64_t asked_ms,
                      uint64_t client_id)
{
    char endpoints[MEMBERS_COUNT][32];
    member_status_t members[MEMBERS_COUNT] = {0};
    size_t count = strlen (machines);
    for (size_t i = 0; i < count; i++) {
        snprintf (endpoints[i], sizeof *endpoints, "tcp://%c:%u", machines[i], 7101 + (unsigned) i);
        GIVE (member_status, &members[i], name, bytes_text (endpoints[i]));
        GIVE (member_status, &members[i], client, bytes_text (endpoints[i]));
        GIVE (member_status, &members[i], state, bytes_text ("up"));
        GIVE (member_status, &members[i], machine, bytes_view (&machines[i], 1));
    }
    status_reply_t status = {0};
    GIVE (status_reply, &status, node, bytes_text (endpoints[0]));
    GIVE (status_reply, &status, cluster_id, bytes_text ("0123456789abcdef"));
    GIVE (status_reply, &status, members, ((member_status_list_t){members, count}));
    static cw_client_t client;
    client.id = client_id;
    client.directory = directory;
    cr_assert_eq (directory_take (directory, &client, &status, true, asked_ms), count);
    return directory_members (directory).count;
}

Test (directory, a_reply_that_is_read_late_takes_no_member_away)
{
    directory_t *directory = directory_new (), *beside = directory_new_beside (directory);
    cr_assert_eq (s_take (directory, "ab", 2000, 0), 1);
    cr_assert_eq (s_take (beside, "a", 1000, 0), 1);
    cr_assert_eq (s_take (beside, "a", 3000, 0), 0);
    directory_destroy (&beside);
    directory_destroy (&directory);
}

Test (directory, the_shards_of_one_machine_displace_no_other_machine)
{
    for (uint64_t id = 0; id < MEMBERS_COUNT; id++) {
        directory_t *directory = directory_new ();
        cr_assert_eq (s_take (directory, "abcabaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", 1000, id),
                      DIRECTORY_ENTRIES_COUNT);
        directory_members_t known = directory_members (directory);
        unsigned machines = 0;
        for (size_t i = 0; i < known.count; i++) {
            machines |= 1u << (known.entries[i].endpoint[strlen ("tcp://")] - 'a');
            for (size_t k = 0; k < i; k++)
                cr_assert_str_neq (known.entries[k].endpoint, known.entries[i].endpoint);
        }
        cr_assert_eq (machines, 7, "client %u", (unsigned) id);
        directory_destroy (&directory);
    }
}
