/*  fuzz_compressor.c - fuzzes the compressed form of records, and the loading of a dictionary. An
 *  input's first byte selects the target, and its highest bit whether there is a dictionary.
 *
 *  No entry may take more memory than the largest record. Each record must come back as it was.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "store/bdb/trees/compressor.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

/*  Returns a dictionary that is the same in each run. */
static dictionary_t *s_trained (void)
{
    static dictionary_t *dictionary;
    if (dictionary)
        return dictionary;
    dictionary = dictionary_new ();
    for (unsigned i = 0; !dictionary_train (dictionary); i++) {
        char text[128];
        snprintf (text, sizeof text, "{\"user\":%u,\"cart\":[{\"article\":%u,\"count\":%u}]}", i,
                  i * 7919, i % 5);
        dictionary_sample (dictionary, bytes_text (text));
    }
    return dictionary;
}

/*  Returns the record that an entry stands for, in one of the rooms. */
static bytes_t s_decode (compressor_t *compressor, bytes_t entry, room_t *room,
                         packed_room_t *small)
{
    return packed_decode (compressor_expand (compressor, entry, room), small);
}

/*  Both forms of a record give it back, and keep its header. */
static void s_round_trip (compressor_t *compressor, bytes_t record)
{
    packed_room_t packed, unpacked;
    room_t room = {0};
    packed_t form = compressor_encode (compressor, record, &packed).packed;
    s_must (form.entry.size <= record.size && form.front_bytes <= form.entry.size);
    s_must (bytes_begin (form.entry, bytes_view (record.data, RECORD_HEADER_BYTES)));
    s_must (bytes_equal (s_decode (compressor, form.entry, &room, &unpacked), record));
    bytes_t base = compressor_encode_base (compressor, record);
    s_must (base.size < record.size || base.data == record.data);
    s_must (bytes_equal (compressor_expand (compressor, base, &room), record));
    free (room.data);
}

/*  Only an object that begins with an array can be stored. */
static bool s_is_object (bytes_t object)
{
    return object.size > 0 && object.data[0] >> 4 == 9;
}

/*  The fuzzer encodes the expanded record again, with the frame that the compressor remembers. */
static void s_entry (compressor_t *compressor, bytes_t entry)
{
    room_t room = {0};
    stored_t header;
    bytes_t record = compressor_expand (compressor, entry, &room);
    s_must (room.capacity <= COMPRESSOR_RECORD_MAX_BYTES + entry.size);
    if (record.data != entry.data) {
        s_must (record_decode_header (record, &header, NULL) == 0);
        s_must (record.size >= RECORD_HEADER_BYTES + header.bytes);
        if (s_is_object (bytes_view (record.data + RECORD_HEADER_BYTES, header.bytes)))
            s_round_trip (compressor, record);
    }
    free (room.data);
}

/*  The object is the input, and then twice and three times the input. */
static void s_object (compressor_t *compressor, bytes_t input)
{
    buffer_t object, record;
    buffer_init (&object, SIZE_MAX);
    buffer_init (&record, SIZE_MAX);
    for (int i = 0; i < 3 && s_is_object (input); i++) {
        buffer_append (&object, input.data, input.size);
        record.size = 0;
        (void) record_encode (&(stored_t){.flags = RECORD_TYPED, .object = buffer_view (&object)},
                              &record);
        s_round_trip (compressor, buffer_view (&record));
    }
    buffer_clear (&object);
    buffer_clear (&record);
}

/*  The input is a dictionary's content, and also an object to compress with it. */
static void s_dictionary (bytes_t input)
{
    dictionary_t *dictionary = dictionary_new ();
    compressor_t *compressor = compressor_new (dictionary);
    buffer_t object;
    buffer_init (&object, SIZE_MAX);
    buffer_append (&object, "\x92", 1);
    if (dictionary_load (dictionary, input) && buffer_append (&object, input.data, input.size) == 0)
        s_object (compressor, buffer_view (&object));
    buffer_clear (&object);
    compressor_destroy (&compressor);
    dictionary_destroy (&dictionary);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    bytes_t input = bytes_view (data + 1, size - 1);
    dictionary_t *empty = dictionary_new ();
    compressor_t *compressor = compressor_new (data[0] & 0x80 ? s_trained () : empty);
    if (data[0] % 4 == 3)
        s_dictionary (input);
    else if (data[0] % 4 == 2)
        s_object (compressor, input);
    else
        s_entry (compressor, input);
    compressor_destroy (&compressor);
    dictionary_destroy (&empty);
    return 0;
}
