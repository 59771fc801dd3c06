/*  test_token.c - each type reads as msgpack-c reads it, whatever the width in which it came. */
#include "items.h"
#include "notation.h"

#include "messages/token.h"

/*  Whether msgpack-c's tree has that value, or that head. */
static bool s_agrees (const msgpack_object *value, const msgpack_object *tree)
{
    if (value->type != tree->type)
        return false;
    switch (value->type) {
    case MSGPACK_OBJECT_NIL:
    case MSGPACK_OBJECT_EXT: return true;
    case MSGPACK_OBJECT_BOOLEAN: return value->via.boolean == tree->via.boolean;
    case MSGPACK_OBJECT_POSITIVE_INTEGER: return value->via.u64 == tree->via.u64;
    case MSGPACK_OBJECT_NEGATIVE_INTEGER: return value->via.i64 == tree->via.i64;
    case MSGPACK_OBJECT_FLOAT32:
    case MSGPACK_OBJECT_FLOAT64:
        return value->via.u64 == tree->via.u64; /* the bits, also of a NaN */
    case MSGPACK_OBJECT_STR:
        return bytes_equal (bytes_view (value->via.str.ptr, value->via.str.size),
                            bytes_view (tree->via.str.ptr, tree->via.str.size));
    case MSGPACK_OBJECT_BIN:
        return bytes_equal (bytes_view (value->via.bin.ptr, value->via.bin.size),
                            bytes_view (tree->via.bin.ptr, tree->via.bin.size));
    case MSGPACK_OBJECT_ARRAY: return value->via.array.size == tree->via.array.size;
    case MSGPACK_OBJECT_MAP: return value->via.map.size == tree->via.map.size;
    }
    return false;
}

Test (token, values_are_those_of_msgpack_c)
{
    static const char *const values[] = {
        /* integers, also in more bytes than they need, and on both sides of zero */
        "h'00'", "h'7f'", "h'e0'", "h'ff'", "h'cc05'", "h'ccff'", "h'cd0005'", "h'cdffff'",
        "h'ce00000005'", "h'ceffffffff'", "h'cf0000000000000005'", "h'cfffffffffffffffff'",
        "h'd005'", "h'd080'", "h'd17fff'", "h'd18000'", "h'd27fffffff'", "h'd280000000'",
        "h'd37fffffffffffffff'", "h'd38000000000000000'", "h'd3ffffffffffffffff'",
        /* the others */
        "nil", "true", "false", "h'ca3fc00000'", "h'cbbff8000000000000'", "h'cb7ff8000000000000'",
        "''", "'a'*31", "'a'*32", "'a'*255", "'a'*256", "'a'*65536", "h'd90161'", "h'da000161'",
        "h'db0000000161'", "b''", "b'a'*255", "b'a'*256", "b'a'*65536", "h'd401ff'", "h'd501ffff'",
        "h'd601ffffffff'", "h'd7010000000000000000'", "h'd80100000000000000000000000000000000'",
        "h'c7030a010203'", "h'c800030a010203'", "h'c9000000030a010203'"};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        bytes_t input = notation (values[i]);
        msgpack_unpacked tree;
        msgpack_unpacked_init (&tree);
        size_t size = 0;
        cr_assert_eq (msgpack_unpack_next (&tree, (const char *) input.data, input.size, &size),
                      MSGPACK_UNPACK_SUCCESS, "%s", values[i]);
        msgpack_object value;
        cr_expect_eq (token_read (input, 0, &value), size, "%s", values[i]);
        cr_expect (s_agrees (&value, &tree.data), "%s", values[i]);
        msgpack_unpacked_destroy (&tree);
        bytes_clear (&input);
    }
}

Test (token, of_containers_it_reads_the_head)
{
    static const struct {
        const char *text;
        size_t head;
        size_t count;
    } values[] = {{"h'9301c2c0'", 1, 3},     {"h'dc000101'", 3, 1},
                  {"h'dd0000000101'", 5, 1}, {"h'82a16101a16202'", 1, 2},
                  {"h'de0001a16101'", 3, 1}, {"h'df00000001a16101'", 5, 1}};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        bytes_t input = notation (values[i].text);
        msgpack_object value;
        cr_expect_eq (token_read (input, 0, &value), values[i].head, "%s", values[i].text);
        size_t count = value.type == MSGPACK_OBJECT_ARRAY ? value.via.array.size
                       : value.type == MSGPACK_OBJECT_MAP ? value.via.map.size
                                                          : 0;
        cr_expect_eq (count, values[i].count, "%s", values[i].text);
        bytes_clear (&input);
    }
}
