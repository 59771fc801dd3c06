/*  test_compressor.c - the compressed form of a record: its rules, its bytes, and damaged entries.
 *  test_dictionary_rows.c has stores of such records. */
#include "session.h"
#include "visit.h"

#include <criterion/criterion.h>
#include <malloc.h>

#include "messages/minmax.h"
#include "store/bdb/trees/compressor.h"

/* The offsets of an entry's fields, as disk-format.md has them. */
enum { AT_TAG = 32, AT_OFFSET = 33, AT_SIZE = 36, AT_OBJECT = 39 };

static dictionary_t *s_dictionary;
static compressor_t *s_compressor;
static buffer_t s_record, s_object;
static room_t s_expanded;
static packed_room_t s_packed;
static uint8_t s_value[COMPRESSOR_RECORD_MAX_BYTES];

static void s_init (void)
{
    s_dictionary = dictionary_new ();
    s_compressor = compressor_new (s_dictionary);
    buffer_init (&s_record, SIZE_MAX);
    buffer_init (&s_object, SIZE_MAX);
}

static void s_fini (void)
{
    compressor_destroy (&s_compressor);
    dictionary_destroy (&s_dictionary);
    buffer_clear (&s_record);
    buffer_clear (&s_object);
    free (s_expanded.data);
    s_expanded = (room_t){0};
}

TestSuite (compressor, .init = s_init, .fini = s_fini);

/*  The views of the next functions are good until the next call of one of them. */

static bytes_t s_session (uint64_t seed, size_t size, uint64_t renewals)
{
    session_record (session_text (s_value, size, seed), renewals, &s_record);
    return buffer_view (&s_record);
}

/*  Returns the record of s_object, and empties that. */
static bytes_t s_finish (void)
{
    s_record.size = 0;
    cr_assert_eq (
        record_encode (&(stored_t){.flags = RECORD_TYPED, .object = buffer_view (&s_object)},
                       &s_record),
        0);
    s_object.size = 0;
    return buffer_view (&s_record);
}

static compressed_t s_encode (bytes_t record)
{
    return compressor_encode (s_compressor, record, &s_packed);
}

static bytes_t s_expand (bytes_t entry)
{
    return compressor_expand (s_compressor, entry, &s_expanded);
}

/*  Returns true if the record gets a frame. Otherwise its entry must be that of packed.h. */
static bool s_is_compressed (bytes_t record)
{
    packed_room_t room;
    bytes_t entry = s_encode (record).packed.entry;
    if (entry.data[AT_TAG] != 0xc2) {
        cr_assert (bytes_equal (entry, packed_encode (record, &room).entry));
        return false;
    }
    cr_assert_lt (entry.size, record.size);
    cr_assert_arr_eq (entry.data, record.data, RECORD_HEADER_BYTES);
    cr_assert (bytes_equal (s_expand (entry), record), "a record of %zu bytes", record.size);
    return true;
}

/*  Returns the number of values after which there is a dictionary. */
static unsigned s_train (uint64_t seed)
{
    unsigned count = 0;
    for (; !dictionary_train (s_dictionary); count++) {
        cr_assert_lt (count, 10000, "no dictionary is made");
        s_encode (s_session (seed + count, 300, 0));
    }
    return count;
}

/* ---- the rules ---- */

Test (compressor, text_of_each_size_comes_back_with_and_without_a_dictionary)
{
    for (int round = 0; round < 2; round++) {
        for (size_t size = 400; size < 600000; size += size / 3)
            cr_assert (s_is_compressed (s_session (size, size, size % 5)), "%zu bytes", size);
        if (round == 0)
            s_train (1);
    }
}

Test (compressor, short_random_and_huge_values_are_left_alone)
{
    s_train (1);
    cr_assert_not (s_is_compressed (s_session (1, 250, 0)));
    cr_assert (s_is_compressed (s_session (1, 256, 0)));
    size_t around = s_session (1, 100000, 0).size - 100000;
    cr_assert (s_is_compressed (s_session (1, COMPRESSOR_RECORD_MAX_BYTES - around, 0)));
    cr_assert_not (s_is_compressed (s_session (1, COMPRESSOR_RECORD_MAX_BYTES - around + 1, 0)));
    for (size_t size = 300; size < 100000; size *= 3) {
        visit_fill (s_value, size, size);
        session_record (bytes_view (s_value, size), 0, &s_record);
        cr_assert_not (s_is_compressed (buffer_view (&s_record)));
    }
}

/*  The value does not look random, because each byte that is looked at is 0. */
Test (compressor, a_frame_must_save_an_eighth)
{
    for (size_t zeros = 400; zeros <= 1200; zeros += 800) {
        visit_fill (s_value, 6397, 1);
        memset (s_value, 0, zeros);
        for (size_t at = 97; at < 6397; at += 100)
            s_value[at] = 0;
        session_record (bytes_view (s_value, 6397), 0, &s_record);
        cr_assert_eq (s_is_compressed (buffer_view (&s_record)), zeros == 1200);
    }
}

Test (compressor, a_dictionary_comes_once_after_two_thousand_values_and_shortens_entries)
{
    size_t before = s_encode (s_session (0, 700, 0)).packed.entry.size;
    unsigned count = s_train (1);
    cr_assert (count > 2000 && count < 2100, "%u values", count);
    cr_assert_lt (s_encode (s_session (0, 700, 0)).packed.entry.size, before * 9 / 10);
    for (unsigned i = 0; i < 2 * count; i++) {
        s_encode (s_session (i, 300, 0));
        cr_assert_not (dictionary_train (s_dictionary));
    }
}

/*  The frame was made before the dictionary, so another compression would give other bytes. */
Test (compressor, a_renewal_keeps_the_frame_that_was_read_and_has_it_last)
{
    packed_t first = s_encode (s_session (0, 3000, 0)).packed;
    bytes_t entry = bytes_copy (first.entry.data, first.entry.size);
    bytes_t frame = bytes_view (entry.data + first.front_bytes, entry.size - first.front_bytes);
    cr_assert (bytes_begin (frame, bytes_text ("\x28\xb5\x2f\xfd")));
    s_train (1);
    s_expand (entry);
    compressed_t next = s_encode (s_session (0, 3000, 4));
    cr_assert (next.has_value_frame);
    cr_assert_eq (next.packed.entry.size - next.packed.front_bytes, frame.size);
    cr_assert_arr_eq (next.packed.entry.data + next.packed.front_bytes, frame.data, frame.size);
    cr_assert (s_is_compressed (s_session (0, 3000, 4)));
    cr_assert (s_is_compressed (s_session (1, 3000, 4)), "another value of the same size");
    bytes_clear (&entry);
}

Test (compressor, a_proposal_of_any_size_stays_outside_the_frame)
{
    for (size_t size = 500; size < 9000; size += 490) {
        pack_array (&s_object, 8);
        pack_bin (&s_object, session_text (s_value, 3000, 1));
        for (int i = 0; i < 6; i++)
            pack_uint (&s_object, UINT64_MAX);
        pack_bin (&s_object, session_text (s_value, size, 2));
        bytes_t record = s_finish ();
        cr_assert (record_has_proposal (record) && s_is_compressed (record));
        compressed_t form = s_encode (record);
        cr_assert (form.has_value_frame, "a proposal of %zu bytes", size);
        cr_assert_not_null (memmem (form.packed.entry.data, form.packed.entry.size, s_value, size));
    }
}

Test (compressor, only_a_large_map_is_compressed_as_a_whole)
{
    for (size_t fields = 10; fields <= 100; fields += 90) {
        pack_array (&s_object, fields);
        for (size_t i = 0; i < fields; i++)
            pack_bin (&s_object, session_text (s_value, i == 0 ? 400 : 100, i));
        bytes_t record = s_finish ();
        cr_assert_eq (s_is_compressed (record), record.size > PACKED_MAX_BYTES);
        cr_assert_not (s_encode (record).has_value_frame);
    }
}

Test (compressor, bytes_that_are_appended_to_a_base_follow_its_record)
{
    buffer_t base;
    buffer_init (&base, SIZE_MAX);
    for (size_t size = 2500; size < 100000; size *= 5) {
        bytes_t stored = compressor_encode_base (s_compressor, s_session (1, size, 0));
        cr_assert_lt (stored.size, size / 2);
        base.size = 0;
        buffer_append (&base, stored.data, stored.size);
        buffer_append (&base, s_value, 2400);
        buffer_append (&s_record, s_value, 2400);
        cr_assert (bytes_equal (s_expand (buffer_view (&base)), buffer_view (&s_record)));
    }
    buffer_clear (&base);
}

/*  0.14.0 cannot unpack that type, and must read what is written without compression. */
Test (compressor, a_bin_with_a_size_of_four_bytes_is_never_packed)
{
    pack_array (&s_object, 3);
    pack_uint (&s_object, UINT64_MAX);
    buffer_append (&s_object, "\xc6\0\0\0\1x", 6);
    pack_bin (&s_object, session_text (s_value, 100, 1));
    cr_assert_eq (packed_encode (s_finish (), &s_packed).front_bytes, 0);
}

/* ---- entries that are made by hand ---- */

/*  Returns an entry whose frame should stand for a whole object of so many bytes. */
static bytes_t s_entry (bytes_t frame, size_t object_bytes)
{
    uint8_t head[AT_OBJECT];
    record_head (&(stored_t){0}, head);
    record_set_size (head, object_bytes);
    s_object.size = s_record.size = 0;
    pack_bin (&s_object, frame);
    head[AT_TAG] = 0xc2;
    bytes_write_number (head + AT_OFFSET, RECORD_HEADER_BYTES, 3);
    bytes_write_number (head + AT_SIZE, RECORD_HEADER_BYTES + s_object.size, 3);
    buffer_append (&s_record, head, sizeof head);
    buffer_append (&s_record, s_object.data, s_object.size);
    return buffer_view (&s_record);
}

/*  Writes a frame that stands for `size` times "x" (RFC 8878), and returns its length. */
static size_t s_frame (uint8_t *data, uint32_t size)
{
    constexpr uint32_t BLOCK_BYTES = 128u << 10;
    uint8_t *at = mempcpy (data, "\x28\xb5\x2f\xfd\xa0", 5);
    for (int i = 0; i < 4; i++)
        *at++ = (uint8_t) (size >> 8 * i);
    for (uint32_t block; size > 0; size -= block) {
        block = MIN_OF (size, BLOCK_BYTES);
        uint32_t head = block << 3 | 1u << 1 | (block == size); /* a run, and whether it is last */
        for (int i = 0; i < 3; i++)
            *at++ = (uint8_t) (head >> 8 * i);
        *at++ = 'x';
    }
    return (size_t) (at - data);
}

static size_t s_heap_bytes (void)
{
    struct mallinfo2 heap = mallinfo2 ();
    return heap.uordblks + heap.hblkhd;
}

static void s_refuses_without_memory (bytes_t entry, const char *what)
{
    size_t before = s_heap_bytes ();
    bytes_t result = s_expand (entry);
    size_t after = s_heap_bytes ();
    cr_assert (result.data == entry.data && result.size == entry.size, "%s is expanded", what);
    cr_assert (after == before && s_expanded.capacity == 0, "%s takes memory", what);
}

Test (compressor, the_documented_bytes_expand_up_to_the_limit)
{
    constexpr uint32_t MAX_BYTES = COMPRESSOR_RECORD_MAX_BYTES - RECORD_HEADER_BYTES;
    bytes_t record =
        s_expand (s_entry (bytes_view (s_value, s_frame (s_value, MAX_BYTES)), MAX_BYTES));
    cr_assert_eq (record.size, COMPRESSOR_RECORD_MAX_BYTES);
    cr_assert_arr_eq (record.data + RECORD_HEADER_BYTES, memset (s_value, 'x', MAX_BYTES),
                      MAX_BYTES);
}

Test (compressor, an_oversized_frame_is_refused_before_memory_is_taken)
{
    constexpr uint32_t OVER_BYTES = COMPRESSOR_RECORD_MAX_BYTES - RECORD_HEADER_BYTES + 1;
    bytes_t frame = bytes_view (s_value, s_frame (s_value, 500u << 20));
    s_refuses_without_memory (s_entry (frame, 500u << 20), "a frame of 500 MB");
    s_refuses_without_memory (s_entry (frame, 1u << 20), "one that claims less");
    frame.size = s_frame (s_value, OVER_BYTES);
    s_refuses_without_memory (s_entry (frame, OVER_BYTES), "one byte over the limit");
}

Test (compressor, a_malformed_frame_is_refused_before_memory_is_taken)
{
    size_t size = s_frame (s_value, 5000);
    bytes_t frame = bytes_view (s_value, size);
    s_refuses_without_memory (s_entry (frame, 4999), "a longer content");
    s_refuses_without_memory (s_entry (frame, 5001), "a shorter content");
    s_refuses_without_memory (s_entry (bytes_view (s_value, size - 1), 5000), "a cut frame");
    s_frame (s_value + size, 5000);
    s_refuses_without_memory (s_entry (bytes_view (s_value, 2 * size), 5000), "a second frame");
    for (size_t at = AT_OFFSET; at < AT_OBJECT + 2; at++) {
        bytes_t entry = s_entry (frame, 5000);
        entry.data[at] ^= 0x40;
        s_refuses_without_memory (entry, "a wrong tag or bin");
    }
    s_value[0]--;
    s_refuses_without_memory (s_entry (frame, 5000), "an old format");
}

Test (compressor, a_frame_needs_its_own_dictionary)
{
    s_train (1);
    bytes_t entry = s_encode (s_session (0, 700, 0)).packed.entry;
    bytes_t content = dictionary_content (s_dictionary);
    entry = bytes_copy (entry.data, entry.size);
    content = bytes_copy (content.data, content.size);
    s_fini ();
    s_init ();
    s_refuses_without_memory (entry, "a frame without its dictionary");
    s_train (5000);
    s_refuses_without_memory (entry, "a frame of another dictionary");
    s_fini ();
    s_init ();
    cr_assert_not (dictionary_load (s_dictionary, session_text (s_value, 5000, 1)));
    cr_assert_not (dictionary_load (s_dictionary, bytes_view (content.data, 20)));
    cr_assert (dictionary_load (s_dictionary, content));
    cr_assert (bytes_equal (s_expand (entry), s_session (0, 700, 0)));
    bytes_clear (&entry);
    bytes_clear (&content);
}

/*  The copy is on the heap, where a sanitizer sees a read behind its end. */
static void s_is_right_or_refused (bytes_t entry, bytes_t record)
{
    stored_t decoded;
    bytes_t copy = bytes_copy (entry.data, entry.size), result = s_expand (copy);
    cr_assert (record_decode (result, &decoded, NULL) != 0 || bytes_equal (result, record));
    bytes_clear (&copy);
}

Test (compressor, no_cut_or_changed_entry_gives_another_record)
{
    s_train (1);
    for (size_t size = 700; size < 20000; size *= 12) { /* packed, and not */
        bytes_t record = s_session (0, size, 1), entry = s_encode (record).packed.entry;
        for (size_t at = 0; at < entry.size; at++) {
            s_is_right_or_refused (bytes_view (entry.data, at), record);
            entry.data[at] ^= (uint8_t) (1u << at % 8);
            s_is_right_or_refused (entry, record);
            entry.data[at] ^= (uint8_t) (1u << at % 8);
        }
        cr_assert (s_is_compressed (record), "a damaged frame is remembered");
    }
}
