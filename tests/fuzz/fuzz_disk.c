/*  fuzz_disk.c - fuzzes the decoders outside the catalogue: stored records, whole or packed, and
 *  their keys, a key's state, and a client's context. An input's first byte selects the decoder.
 *
 *  Accepted input must encode to the same bytes again. States must merge to the same result in any
 *  order.
 */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "core/hash.h"
#include "core/key/object.h"
#include "messages/limits.h"
#include "messages/minmax.h"
#include "store/bdb/trees/packed.h"
#include "store/record.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

/*  The entry unpacks to its record, also with zeros behind it. It keeps the header. */
static void s_pack (bytes_t record)
{
    packed_room_t room = {{0}}, back;
    packed_t packed = packed_encode (record, &room);
    s_must (packed.entry.size <= record.size && packed.front_bytes <= packed.entry.size);
    if (packed.front_bytes == 0) {
        s_must (bytes_equal (packed.entry, record));
        return;
    }
    s_must (bytes_equal (packed_decode (bytes_view (room.data, sizeof room), &back), record));
    s_must (bytes_begin (packed.entry, bytes_view (record.data, RECORD_HEADER_BYTES)));
}

static void s_record (bytes_t entry)
{
    packed_room_t room;
    bytes_t input = packed_decode (entry, &room);
    s_pack (input);
    stored_t record;
    stored_t header;
    const char *why = NULL;
    bool headed = record_decode_header (input, &header, &why) == 0;
    s_must (headed || why != NULL);
    if (record_decode (input, &record, &why) != 0)
        return;
    s_must (headed && header.hash == record.hash && header.live == record.live);
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_STATE_BYTES);
    s_must (record_encode (&record, &buffer) == 0);
    s_must (bytes_equal (buffer_view (&buffer), input));
    buffer_clear (&buffer);
}

/*  Corrects the checksum, so that random bytes reach the code behind the check. */
static void s_good_record (bytes_t input)
{
    stored_t record = {
        .live = (uint32_t) input.size % 4, .hash = hash_bytes (input), .object = input};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_STATE_BYTES);
    s_must (record_encode (&record, &buffer) == 0);
    s_record (buffer_view (&buffer));
    if (input.size > 0) { /* any one bit that is flipped is noticed */
        buffer.data[input.data[0] % buffer.size] ^= (uint8_t) (1u << input.data[0] % 8);
        s_must (record_decode (buffer_view (&buffer), &record, NULL) != 0);
    }
    buffer_clear (&buffer);
}

static void s_hint_place (bytes_t input)
{
    uint32_t partition;
    uint8_t slot;
    bytes_t name;
    if (record_hint_place (input, &partition, &slot, &name) != 0)
        return;
    s_must (name.size <= input.size && slot < LIMIT_N);
}

static bytes_t s_merged (const object_t *a, const object_t *b)
{
    object_t result;
    object_merge (a, b, &result);
    bytes_t state = object_fits (&result) ? object_encode (&result) : (bytes_t){0};
    object_clear (&result);
    return state;
}

/*  The encoding is canonical, although the input may not be. Decoders accept numbers in any form,
 *  and skip fields of newer versions (messages/README.md). */
static void s_encoded (const object_t *object)
{
    bytes_t bytes = object_encode (object);
    object_t twin;
    s_must (object_decode (bytes, &twin) == 0 && codec_equal (&object_schema, object, &twin));
    bytes_t again = object_encode (&twin);
    s_must (bytes_equal (again, bytes));
    object_clear (&twin);
    bytes_clear (&again);
    bytes_clear (&bytes);
}

/*  Two states; the first two bytes say where the first one ends. */
static void s_states (bytes_t input)
{
    if (input.size < 2)
        return;
    size_t cut = (size_t) (input.data[0] << 8 | input.data[1]) % (input.size - 1);
    object_t a;
    object_t b;
    bytes_t first = bytes_view (input.data + 2, MIN_OF (cut, input.size - 2));
    if (object_decode (first, &a) != 0)
        return;
    s_encoded (&a);
    if (object_decode (bytes_view (first.data + first.size, input.size - 2 - first.size), &b) ==
        0) {
        bytes_t ab = s_merged (&a, &b);
        bytes_t ba = s_merged (&b, &a);
        s_must (bytes_equal (ab, ba));
        bytes_clear (&ab);
        bytes_clear (&ba);
        object_clear (&b);
    }
    object_clear (&a);
}

static void s_context (bytes_t input)
{
    context_t context;
    seen_times_t seen;
    if (context_open (input, 7, &context, &seen) == 0) {
        s_must (context_valid (&context));
        context_clear (&context);
    }
    if (codec_decode (&context_schema, input, &context, NULL) != 0)
        return;
    if (context_valid (&context)) { /* a valid blob opens, but only for its own key */
        bytes_t blob = context_seal (&context, 7, (seen_times_t){.hlc = 5});
        context_t again;
        s_must (context_open (blob, 7, &again, &seen) == 0 && seen.hlc == 5);
        s_must (codec_equal (&context_schema, &context, &again));
        context_clear (&again);
        s_must (context_open (blob, 8, &again, &seen) != 0);
        bytes_clear (&blob);
    }
    codec_clear (&context_schema, &context);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    static void (*const targets[]) (bytes_t) = {s_record, s_good_record, s_hint_place, s_states,
                                                s_context};
    targets[data[0] % 5](bytes_view (data + 1, size - 1));
    return 0;
}
