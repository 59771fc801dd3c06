/*  test_bytes.c - runs of bytes, the buffer, memory and the names of outcomes. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "messages/bytes.h"
#include "messages/memory.h"
#include "messages/status.h"

Test (bytes, is_zeroed_and_never_null)
{
    uint8_t *memory = memory_new (100, 3);
    for (size_t i = 0; i < 300; i++)
        cr_assert_eq (memory[i], 0);
    free (memory);
    memory = memory_new (0, 8);
    cr_assert_not_null (memory);
    memory = memory_resize (memory, 10, 2);
    memset (memory, 1, 20);
    memory = memory_resize (memory, 0, 2);
    cr_assert_not_null (memory);
    free (memory);
    char *text = memory_text ("abc", 2);
    cr_assert_str_eq (text, "ab");
    free (text);
    text = memory_string ("");
    cr_assert_str_eq (text, "");
    free (text);
}

Test (bytes, a_list_grows_by_one_at_a_time)
{
    uint64_t *items = NULL;
    for (size_t count = 0; count < 1000; count++) {
        items = memory_grow (items, count, sizeof *items);
        items[count] = count; /* which AddressSanitizer watches */
    }
    for (size_t i = 0; i < 1000; i++)
        cr_assert_eq (items[i], i);
    free (items);
}

Test (bytes, ends_the_process_when_the_size_overflows, .signal = SIGABRT)
{
    memory_resize (NULL, SIZE_MAX / 2, 3);
}

Test (bytes, views_are_not_owned)
{
    char text[] = "cart";
    bytes_t view = bytes_text (text);
    cr_assert_eq (view.data, (uint8_t *) text);
    cr_assert_eq (view.size, 4);
    cr_assert_not (view.owner);
    bytes_clear (&view); /* would crash if it freed the text */
    cr_assert_null (view.data);
    bytes_clear (&view);
}

Test (bytes, taking_moves_what_is_owned_and_copies_what_is_lent)
{
    bytes_t owned = bytes_copy ("wheel", 5);
    uint8_t *place = owned.data;
    bytes_t taken = bytes_take (&owned);
    cr_assert_eq (taken.data, place);
    cr_assert (taken.owner);
    cr_assert_not (owned.owner);
    cr_assert (bytes_equal (owned, taken));
    bytes_t copied = bytes_take (&owned);
    cr_assert_neq (copied.data, place);
    cr_assert (copied.owner);
    cr_assert (bytes_equal (copied, taken));
    bytes_clear (&owned);
    bytes_clear (&taken);
    cr_assert_eq (memcmp (copied.data, "wheel", 5), 0);
    bytes_clear (&copied);
    bytes_t nothing = {0};
    bytes_t taken_nothing = bytes_take (&nothing);
    cr_assert (taken_nothing.owner);
    cr_assert_eq (taken_nothing.size, 0);
    bytes_clear (&taken_nothing);
}

/*  Memory that counts how often it was freed. */
typedef struct {
    shared_t shared;
    uint8_t data[sizeof "0123456789"];
    unsigned freed;
} counted_t;

static void s_count_free (shared_t *shared)
{
    ((counted_t *) shared)->freed++;
}

Test (bytes, shared_memory_is_freed_by_the_last)
{
    counted_t memory = {.shared.free = s_count_free, .data = "0123456789"};
    bytes_t whole = bytes_own_shared (memory.data, 10, &memory.shared);
    bytes_t again = bytes_share (whole);
    bytes_t part = bytes_share_part (whole, bytes_view (memory.data + 3, 4));
    cr_assert_eq (again.data, whole.data);
    cr_assert_eq (part.data, memory.data + 3);
    bytes_t taken = bytes_take (&again);
    cr_assert_null (again.owner, "what was taken is lent from then on");
    bytes_t copy = bytes_share (again);
    cr_assert_neq (copy.data, whole.data, "and who does not own it gets a copy");
    bytes_t nothing = bytes_share_part (whole, bytes_view (NULL, 0));
    cr_assert_eq (nothing.size, 0, "which may lie anywhere");
    bytes_clear (&nothing);
    bytes_clear (&whole);
    bytes_clear (&whole);
    bytes_clear (&taken);
    cr_assert_eq (memory.freed, 0);
    cr_assert (bytes_equal (part, bytes_text ("3456")));
    bytes_clear (&part);
    cr_assert_eq (memory.freed, 1);
    bytes_clear (&copy);
}

Test (bytes, order_is_that_of_memcmp_with_prefixes_first)
{
    static const char *const ordered[] = {"", "a", "aa", "ab", "b", "\xff"};
    for (size_t i = 0; i < 6; i++)
        for (size_t j = 0; j < 6; j++) {
            int order = bytes_compare (bytes_text (ordered[i]), bytes_text (ordered[j]));
            cr_assert_eq (order < 0, i < j);
            cr_assert_eq (order > 0, i > j);
            cr_assert_eq (bytes_equal (bytes_text (ordered[i]), bytes_text (ordered[j])), i == j);
        }
    cr_assert (bytes_equal ((bytes_t){0}, bytes_text ("")));
    cr_assert_eq (bytes_compare ((bytes_t){0}, bytes_text ("")), 0);
}

Test (bytes, refuses_what_would_pass_its_maximum)
{
    buffer_t buffer;
    buffer_init (&buffer, 100);
    for (size_t i = 0; i < 9; i++)
        cr_assert_eq (buffer_append (&buffer, "0123456789", 10), 0);
    cr_assert_eq (buffer_append (&buffer, "0123456789x", 11), -1);
    cr_assert (buffer.overflowed);
    cr_assert_eq (buffer.size, 90);
    cr_assert_eq (buffer_append (&buffer, "0123456789", 10), 0);
    cr_assert_eq (buffer_append (&buffer, NULL, 0), 0);
    cr_assert_eq (buffer_append (&buffer, "x", 1), -1);
    cr_assert_eq (buffer_print (&buffer, "%d", 1), -1);
    cr_assert_eq (buffer_view (&buffer).size, 100);
    bytes_t taken = buffer_take (&buffer);
    cr_assert (taken.owner);
    cr_assert_eq (memcmp (taken.data + 90, "0123456789", 10), 0);
    cr_assert_eq (buffer.size, 0);
    cr_assert_not (buffer.overflowed);
    cr_assert_eq (buffer_append (&buffer, "again", 5), 0);
    cr_assert_eq (taken.size, 100);
    bytes_clear (&taken);
    buffer_clear (&buffer);
    buffer_clear (&buffer);
    cr_assert_eq (buffer.maximum, 100);
}

Test (bytes, prints_without_a_nul)
{
    buffer_t buffer;
    buffer_init (&buffer, 8);
    cr_assert_eq (buffer_print (&buffer, "%s %d", "abc", 1234), 0);
    cr_assert (bytes_equal (buffer_view (&buffer), bytes_text ("abc 1234")));
    cr_assert_eq (buffer_print (&buffer, "%s", ""), 0);
    buffer_clear (&buffer);
    cr_assert_eq (buffer_print (&buffer, "%s", "123456789"), -1);
    cr_assert (buffer.overflowed);
    cr_assert_eq (buffer.size, 0);
    buffer_clear (&buffer);
}

Test (bytes, grows_to_any_size_with_the_same_bytes)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    for (unsigned i = 0; i < 100000; i++) {
        uint8_t byte = (uint8_t) (i * 7);
        cr_assert_eq (buffer_append (&buffer, &byte, 1), 0);
    }
    for (unsigned i = 0; i < 100000; i++)
        cr_assert_eq (buffer.data[i], (uint8_t) (i * 7));
    buffer_clear (&buffer);
}

Test (bytes, names_are_those_of_the_contract)
{
    cr_assert_str_eq (status_name (STATUS_OK), "ok");
    cr_assert_str_eq (status_name (STATUS_TOO_MANY_SIBLINGS), "too_many_siblings");
    cr_assert_str_eq (status_name (STATUS_COUNT), "internal");
    cr_assert_str_eq (status_name ((status_t) UINT8_MAX), "internal");
    cr_assert_str_eq (result_name (RESULT_STORED), "stored");
    cr_assert_str_eq (result_name (RESULT_COUNT), "refused");
    for (unsigned i = 0; i < STATUS_COUNT; i++)
        cr_assert_eq (status_find (status_name ((status_t) i)),
                      i == STATUS_NO_NODE ? STATUS_COUNT : i);
    cr_assert_eq (status_find ("fine"), STATUS_COUNT);
    cr_assert_eq (status_find (""), STATUS_COUNT);
}

Test (bytes, a_large_one_gives_its_memory_back)
{
    buffer_t buffer;
    buffer_init (&buffer, 10 * BUFFER_KEPT_BYTES);
    cr_assert_eq (buffer_append (&buffer, "small", 5), 0);
    size_t capacity = buffer.capacity;
    buffer_trim (&buffer);
    cr_assert_eq (buffer.size, 0);
    cr_assert_eq (buffer.capacity, capacity, "a small one keeps it");
    uint8_t *large = calloc (1, 9 * BUFFER_KEPT_BYTES);
    cr_assert_eq (buffer_append (&buffer, large, 2 * BUFFER_KEPT_BYTES), 0);
    cr_assert_neq (buffer_append (&buffer, large, 9 * BUFFER_KEPT_BYTES), 0);
    buffer_trim (&buffer);
    cr_assert_eq (buffer.size + buffer.capacity, 0);
    cr_assert_not (buffer.overflowed);
    cr_assert_eq (buffer_append (&buffer, "again", 5), 0);
    buffer_clear (&buffer);
    free (large);
}

Test (bytes, shares_its_memory_when_that_is_large)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    uint8_t *large = memory_new (BYTES_SHARED_MIN, 1);
    for (size_t size = BYTES_SHARED_MIN - 1; size <= BYTES_SHARED_MIN; size++) {
        buffer_append (&buffer, "head", 4);
        buffer_append (&buffer, large, size);
        const uint8_t *place = buffer.data;
        bytes_t shared = buffer_share (&buffer, 4);
        cr_assert_eq (shared.size, size);
        cr_assert_eq (shared.data == place + 4, size == BYTES_SHARED_MIN);
        cr_assert_eq (buffer.data == NULL, size == BYTES_SHARED_MIN);
        bytes_t again = bytes_share (shared);
        cr_assert_eq (again.data == shared.data, size == BYTES_SHARED_MIN);
        bytes_clear (&shared);
        cr_assert_eq (again.data[size - 1], 0);
        bytes_clear (&again);
        buffer.size = 0;
    }
    bytes_t nothing = buffer_share (&buffer, 0);
    cr_assert_eq (nothing.size, 0);
    bytes_clear (&nothing);
    free (large);
    buffer_clear (&buffer);
}

Test (bytes, a_lent_run_is_not_owned)
{
    bytes_t own = bytes_copy ("cart", 4);
    bytes_t lent = bytes_lend (own);
    cr_assert_not (lent.owner);
    cr_assert_eq (lent.data, own.data);
    cr_assert (bytes_equal (lent, own));
    bytes_clear (&own);
}

Test (bytes, control_characters_cannot_be_shown)
{
    cr_assert (bytes_printable (bytes_text ("")));
    cr_assert (bytes_printable (bytes_text ("node 1, ~\xc3\xa4")));
    cr_assert_not (bytes_printable (bytes_text ("node\n1")));
    cr_assert_not (bytes_printable (bytes_text ("\x7f")));
    cr_assert_not (bytes_printable (bytes_view ("a\0b", 3)));
}

Test (bytes, numbers_are_big_endian)
{
    uint8_t data[9] = {0};
    bytes_write_number (data, 0x0102030405060708u, 8);
    cr_assert_eq (memcmp (data, "\1\2\3\4\5\6\7\10", sizeof data), 0);
    cr_assert_eq (bytes_read_number (data, 8), 0x0102030405060708u);
    cr_assert_eq (bytes_read_number (data + 2, 3), 0x030405u);
    cr_assert_eq (bytes_read_number (data, 0), 0);
    bytes_write_number (data, 0xaabbccddu, 2);
    cr_assert_eq (memcmp (data, "\xcc\xdd\3", 3), 0, "the lowest bytes, and no more");
}
