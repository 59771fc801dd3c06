/*  test_short.c - cw_set, cw_remove_key, cw_exists, cw_value and cw_each_key. */
#include "client/short.h"
#include <criterion/criterion.h>
#include <string.h>

#include "client/cartwheel.h"
#include "server.h"

constexpr uint64_t PATIENCE_MS = 20'000;

static bool s_is (const server_t *server, size_t at, const char *op)
{
    return at < server->count && bytes_equal (server->requests[at].op, bytes_text (op));
}

Test (short, a_set_is_a_put_over_what_was_read)
{
    server_t *server = server_new (STEPS (STEP_SIBLINGS, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    const cw_put_options_t with = {.size = sizeof with, .ttl = 1800};
    cw_result_t result = {0};
    cr_expect_eq (cw_set_with (client, "key", 3, "milk", 4, NULL, &with, &result), CW_OK);
    cr_expect_gt (result.context.size, 0);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 2);
    cr_expect (s_is (server, 0, "get") && s_is (server, 1, "put"));
    cr_expect (HAS (request, &server->requests[1], context));
    cr_expect_gt (server->requests[1].context.size, 0);
    cr_expect_eq (server->requests[1].ttl, 1800);
    cr_expect_lt (server->requests[1].timeout, PATIENCE_MS, "it has what the read has left");
    server_destroy (&server);
}

Test (short, a_set_reads_again_after_too_many_siblings)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_TOO_MANY_SIBLINGS, STEP_OK, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    const cw_put_options_t with = {.size = sizeof with, .keep_ttl = true};
    cr_expect_eq (cw_set_with (client, "key", 3, "milk", 4, NULL, &with, NULL), CW_OK);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 4);
    cr_expect (server->requests[2].times && server->requests[3].keep_ttl);
    server_destroy (&server);
}

Test (short, a_set_in_doubt_reads_again_too_and_never_claims_that_nothing_was_stored)
{
    for (int fails = 0; fails < 2; fails++) {
        server_t *server = server_new (STEPS (STEP_OK, STEP_UNKNOWN, STEP_TOO_MANY_SIBLINGS,
                                              fails ? STEP_FORBIDDEN : STEP_OK));
        cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
        cr_expect_eq (cw_set (client, "key", 3, "milk", 4), fails ? CW_UNKNOWN : CW_OK);
        cw_destroy (&client);
        server_destroy (&server);
    }
}

/*  The structs of release 0.4.0 end with `field` or `fields`. */
#define SIZE_TO(with, last) (offsetof (typeof (with), last) + sizeof (typeof ((with).last)))

Test (short, nothing_is_read_behind_the_options_of_an_older_program)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK, STEP_OK, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    const cw_put_options_t put = {.size = SIZE_TO (put, field), .keep_ttl = true};
    const cw_get_options_t get = {.size = SIZE_TO (get, fields), .times = true, .newest = true};
    const cw_call_options_t many = {.size = SIZE_TO (many, fields), .times = true, .amount = 1};
    cw_call_t call = {.op = CW_GET, .key = {"key", 3}};
    cr_expect_eq (cw_set_with (client, "key", 3, "milk", 4, NULL, &put, NULL), CW_OK);
    cr_expect_eq (cw_get_with (client, "key", 3, NULL, &get, &call.result), CW_OK);
    cr_expect_eq (cw_many_with (client, &call, &many, 1), 0);
    cw_result_clear (&call.result);
    cw_destroy (&client);
    server_stop (server);
    for (const request_t *request = server->requests; request < server->requests + 4; request++)
        cr_expect_not (request->times || request->newest || request->keep_ttl);
    server_destroy (&server);
}

Test (short, what_cannot_be_read_is_neither_removed_nor_set_strictly)
{
    server_t *server = server_new (STEPS (STEP_UNAVAILABLE, STEP_UNAVAILABLE));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    const cw_options_t strict = {.strict = true};
    cr_expect_eq (cw_set_with (client, "key", 3, "milk", 4, &strict, NULL, NULL), CW_UNAVAILABLE);
    cr_expect_eq (cw_remove_key (client, "key", 3), CW_UNAVAILABLE);
    cw_destroy (&client);
    server_stop (server);
    cr_expect (s_is (server, 0, "get") && s_is (server, 1, "get"));
    cr_expect_eq (server->count, 2);
    server_destroy (&server);
}

Test (short, where_nothing_is_nothing_is_removed)
{
    server_t *server = server_new (STEPS (STEP_NOT_FOUND, STEP_NOT_FOUND, STEP_OK, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cr_expect_eq (cw_exists (client, "key", 3), CW_NOT_FOUND);
    cr_expect_eq (cw_remove_key (client, "key", 3), CW_NOT_FOUND);
    cr_expect_eq (cw_remove_key (client, "key", 3), CW_OK);
    cw_destroy (&client);
    server_stop (server);
    cr_expect_eq (server->count, 4);
    cr_expect (s_is (server, 3, "delete"));
    server_destroy (&server);
}

Test (short, a_remove_takes_the_fields_too_or_nothing)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK, STEP_BAD_REQUEST));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cr_expect_eq (cw_remove_key (client, "key", 3), CW_OK);
    cr_expect_eq (cw_remove_key (client, "key", 3), CW_BAD_REQUEST);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 3);
    for (size_t i = 0; i < 3; i += 2) {
        cr_expect (HAS (request, &server->requests[i], only), "the read is one of the whole key");
        cr_expect_not (HAS (request, &server->requests[i], limit), "its context has all counters");
    }
    cr_expect (s_is (server, 1, "delete"));
    server_destroy (&server);
}

Test (short, a_read_is_narrow_only_if_its_context_serves_the_named_fields_alone)
{
    const cw_change_t changes[] = {{.op = CW_DELETE, .field = {"milk", 4}}, {.op = CW_DELETE}};
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cr_expect_eq (cw_set_fields (client, "key", 3, changes, 1, NULL, NULL, NULL), CW_OK);
    cr_expect_eq (cw_set_fields (client, "key", 3, changes, 1, NULL, NULL, &result), CW_OK);
    cr_expect_eq (cw_set_fields (client, "key", 3, changes, 2, NULL, NULL, NULL), CW_OK);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 6);
    cr_assert_eq (server->requests[0].only.count, 1);
    cr_expect (bytes_equal (server->requests[0].only.items[0].bytes, bytes_text ("milk")));
    cr_expect_gt (server->requests[0].limit, 0);
    cr_expect_eq (server->requests[2].limit, 0, "the caller may delete with the result's context");
    cr_expect_eq (server->requests[4].limit, 0, "the write deletes the whole key");
    server_destroy (&server);
}

Test (short, a_set_of_a_field_reads_that_field)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    const cw_put_options_t with = {.size = sizeof with, .field = {"milk", 4}};
    cr_expect_eq (cw_set_with (client, "key", 3, "2", 1, NULL, &with, NULL), CW_OK);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 2);
    for (size_t i = 0; i < 2; i++)
        cr_expect (bytes_equal (server->requests[i].field, bytes_text ("milk")));
    server_destroy (&server);
}

Test (short, the_one_value)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_SIBLINGS, STEP_NOT_FOUND));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cr_expect_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    const cw_bytes_t *value = cw_value (client, &result);
    cr_assert_not_null (value);
    cr_expect (value->size == 2 && memcmp (value->data, "v1", 2) == 0);
    cr_expect_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    cr_expect_null (cw_value (client, &result));
    cr_expect (strstr (cw_error (client), "cw_update"), "%s", cw_error (client));
    cr_expect_eq (cw_get (client, "key", 3, NULL, &result), CW_NOT_FOUND);
    cr_expect_null (cw_value (client, &result));
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (short, a_prefix_longer_than_any_key_lists_nothing)
{
    static char prefix[LIMIT_KEY_BYTES + 1] = "k";
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_page_t page = {0};
    cr_assert_eq (cw_keys_with_prefix (client, 7, (cw_bytes_t){prefix, sizeof prefix},
                                       (cw_bytes_t){0}, 5, &page),
                  CW_OK);
    cr_expect_eq (page.count, 0);
    server_stop (server);
    cr_expect_eq (server->requests[0].prefix.size, LIMIT_KEY_BYTES);
    cw_page_clear (&page);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (short, a_refused_prefix_is_not_left_out)
{
    server_t *server = server_new (STEPS (STEP_BAD_REQUEST, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_page_t page = {0};
    cw_bytes_t prefix = {"k", 1};
    cr_assert_eq (cw_keys_with_prefix (client, 7, prefix, (cw_bytes_t){0}, 5, &page),
                  CW_BAD_REQUEST);
    cr_assert_eq (cw_keys_with_prefix (client, 7, prefix, (cw_bytes_t){0}, 5, &page), CW_OK);
    cr_assert_gt (page.count, 0);
    cr_assert_eq (cw_keys_with_prefix (client, 7, prefix, page.next, 5, &page), CW_OK);
    cr_expect_eq (page.next.size, 0);
    server_stop (server);
    for (size_t i = 0; i < 3; i++)
        cr_expect (bytes_equal (server->requests[i].prefix, bytes_text ("k")));
    cr_expect (bytes_equal (server->requests[2].after, bytes_view ("k\0", 2)));
    cw_page_clear (&page);
    cw_destroy (&client);
    server_destroy (&server);
}

static int s_count_key (void *count, const void *key, size_t key_size)
{
    (void) key, (void) key_size;
    ++*(size_t *) count;
    return 0;
}

/*  Each partition has two keys and two pages. The second and third are asked for together. */
Test (short, a_listing_asks_again_for_a_page_that_has_failed_beside_others)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK, STEP_OK, STEP_FORBIDDEN));
    ring_reply_t ring = {0};
    GIVE (ring_reply, &ring, status, bytes_text ("ok"));
    GIVE (ring_reply, &ring, partitions, 8);
    atomic_store (&server->ring, &ring);
    cw_client_t *client = cw_new (server->endpoint, 3600000);
    size_t count = 0;
    cr_expect_eq (cw_each_key (client, "", 0, s_count_key, &count), CW_OK, "%s", cw_error (client));
    cr_expect_eq (count, 2 * 8);
    cr_expect_str_empty (cw_error (client));
    cw_destroy (&client);
    server_stop (server);
    cr_expect_eq (server->count, 2 * 8 + 1);
    cr_expect (server->requests[3].partition == 2 && server->requests[5].partition == 2);
    server_destroy (&server);
}

Test (short, an_empty_field_is_not_taken_for_the_own_value)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, 20000);
    cr_expect_eq (cw_remove_field (client, "cart", 4, "", 0), CW_BAD_REQUEST);
    cr_expect_eq (cw_field_exists (client, "cart", 4, "", 0), CW_BAD_REQUEST);
    server_stop (server);
    cr_expect_eq (server->count, 0);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (short, a_failed_get_is_not_called_a_key_without_a_value)
{
    server_t *server = server_new (STEPS (STEP_FORBIDDEN));
    cw_client_t *client = cw_new (server->endpoint, 20000);
    cw_result_t result = {0};
    cr_expect_eq (cw_get (client, "cart", 4, NULL, &result), CW_FORBIDDEN);
    cr_expect_null (cw_value (client, &result));
    cr_expect_str_neq (cw_error (client), "the key has no value");
    cw_destroy (&client);
    server_destroy (&server);
}

Test (short, a_read_names_no_more_fields_than_a_small_request_holds)
{
    static const uint8_t name[254];
    cw_change_t changes[128];
    for (size_t i = 0; i < 128; i++)
        changes[i] = (cw_change_t){.op = CW_PUT, .field = {name, sizeof name}};
    key_name_list_t names = short_changed_fields (changes, 127);
    cr_assert_eq (names.count, 127);
    free (names.items);
    cr_assert_eq (short_changed_fields (changes, 128).count, 0, "32 KiB are an upload");
}
