/*  test_reply_sizes.c - what a client expects of a read. */
#include "tests/tools/cases.h"
#include "client/loop/reply_sizes.h"

#define ID(key) reply_sizes_id (0, bytes_text (key))
constexpr uint64_t PAGE_BYTES = 100'000;

Test (reply_sizes, an_unknown_key_is_as_large_as_its_family)
{
    static const struct {
        const char *page, *relative, *unrelated;
    } cases[] = {
        {"page:1", "page:home", "cart:1"},
        {":1:page:7", ":2:page:8", ":1:cart:7"},
        {"page/a3f/html", "page/77/html", "cart/a3f/html"},
        {"page12", "page345", "cart12"},
    };
    EACH_ROW (row, cases) {
        reply_sizes_t sizes = {0};
        reply_sizes_note (&sizes, ID (row->page), PAGE_BYTES);
        cr_expect_eq (reply_sizes_guess (&sizes, ID (row->relative)), PAGE_BYTES, "%s", row->page);
        cr_expect_eq (reply_sizes_guess (&sizes, ID (row->unrelated)), 0, "%s", row->page);
        cr_expect_eq (reply_sizes_guess (&sizes, reply_sizes_id (1, bytes_text (row->page))), 0);
    }
}

Test (reply_sizes, a_hot_large_key_leaves_its_family_small)
{
    reply_sizes_t sizes = {0};
    for (char key[] = "key:a"; key[4] < 'g'; key[4]++) {
        reply_sizes_note (&sizes, ID (key), 100);
        reply_sizes_note (&sizes, ID ("key:hot"), PAGE_BYTES);
    }
    cr_expect_lt (reply_sizes_guess (&sizes, ID ("key:new")), REPLY_SIZES_LARGE_BYTES);
    cr_expect_eq (reply_sizes_guess (&sizes, ID ("key:hot")), PAGE_BYTES);
    reply_sizes_note (&sizes, ID ("key:hot"), 100);
    cr_expect_eq (reply_sizes_guess (&sizes, ID ("key:hot")), 100);
}
