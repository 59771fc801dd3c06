/*  test_redis_layout.c - each Redis name has one stored name, and comes back from it. */
#include <criterion/criterion.h>

#include "tools/common/redis_layout.h"

#define B(text) bytes_view (text, sizeof (text) - 1)
#define NAMES_COUNT (1 + 7 + 49 + 343 + 2401)

/*  All names of up to four of the bytes that matter. */
static bytes_t s_name (uint8_t *data, unsigned number)
{
    static const uint8_t letters[] = {0, 15, 16, 'h', 's', 'z', 0xff};
    size_t size = 0;
    for (; number > 0; number = (number - 1) / 7)
        data[size++] = letters[(number - 1) % 7];
    return bytes_view (data, size);
}

Test (redis_layout, the_stored_names_do_not_change)
{
    uint8_t room[LIMIT_KEY_BYTES];
    cr_assert (bytes_equal (redis_layout_key (room, 0, B ("k")), B ("k")));
    cr_assert (bytes_equal (redis_layout_key (room, 0, B ("\xffk")), B ("\xff\0\xffk")));
    cr_assert (bytes_equal (redis_layout_key (room, 15, B ("k")), B ("\xff\x0fk")));
    cr_assert (bytes_equal (redis_layout_field (room, REDIS_LAYOUT_HASH, B ("n")), B ("n")));
    cr_assert (bytes_equal (redis_layout_field (room, REDIS_LAYOUT_HASH, B ("")), B ("\xffh")));
    cr_assert (
        bytes_equal (redis_layout_field (room, REDIS_LAYOUT_HASH, B ("\xff")), B ("\xffh\xff")));
    cr_assert (bytes_equal (redis_layout_field (room, REDIS_LAYOUT_SET, B ("m")), B ("\xffsm")));
    cr_assert (bytes_equal (redis_layout_field (room, REDIS_LAYOUT_ZSET, B ("m")), B ("\xffzm")));
}

Test (redis_layout, each_name_comes_back)
{
    uint8_t data[4], room[LIMIT_KEY_BYTES], other[LIMIT_KEY_BYTES];
    for (unsigned i = 0; i < NAMES_COUNT; i++) {
        bytes_t name = s_name (data, i), back;
        for (redis_layout_kind_t kind = REDIS_LAYOUT_HASH; kind <= REDIS_LAYOUT_ZSET; kind++)
            cr_assert (redis_layout_read_field (redis_layout_field (room, kind, name), &back) ==
                           kind &&
                       bytes_equal (back, name));
        for (unsigned database = 0, found; i > 0 && database < REDIS_LAYOUT_DATABASES_COUNT;
             database++) {
            bytes_t stored = redis_layout_key (room, database, name);
            cr_assert (redis_layout_read_key (stored, &found, &back));
            cr_assert (found == database && bytes_equal (back, name));
            bytes_t prefix =
                redis_layout_prefix (other, database, bytes_view (data, name.size - 1));
            cr_assert (bytes_begin (stored, prefix));
        }
    }
}

Test (redis_layout, all_other_stored_names_are_foreign)
{
    uint8_t data[4], room[LIMIT_KEY_BYTES];
    for (unsigned i = 0, database; i < NAMES_COUNT; i++) {
        bytes_t stored = s_name (data, i), name;
        if (redis_layout_read_key (stored, &database, &name))
            cr_assert (bytes_equal (redis_layout_key (room, database, name), stored));
        redis_layout_kind_t kind = redis_layout_read_field (stored, &name);
        if (kind != REDIS_LAYOUT_FOREIGN)
            cr_assert (bytes_equal (redis_layout_field (room, kind, name), stored));
    }
}

Test (redis_layout, the_limits_hold_for_the_stored_name)
{
    uint8_t data[1025] = {0}, room[LIMIT_KEY_BYTES];
    cr_assert_eq (redis_layout_key (room, 1, B ("")).size, 0);
    cr_assert_eq (redis_layout_key (room, 0, bytes_view (data, 1024)).size, 1024);
    cr_assert_eq (redis_layout_key (room, 0, bytes_view (data, 1025)).size, 0);
    cr_assert_eq (redis_layout_key (room, 1, bytes_view (data, 1022)).size, 1024);
    cr_assert_eq (redis_layout_key (room, 1, bytes_view (data, 1023)).size, 1024);
    cr_assert_eq (redis_layout_head (redis_layout_key (room, 1, bytes_view (data, 1022))).size, 0);
    cr_assert_eq (redis_layout_head (redis_layout_key (room, 1, bytes_view (data, 1024))).size +
                      redis_layout_tail (1, bytes_view (data, 1024)).size,
                  1026);
    cr_assert_eq (redis_layout_key (room, 1, bytes_view (data, 1025)).size, 0);
    cr_assert_eq (redis_layout_field (room, REDIS_LAYOUT_HASH, bytes_view (data, 255)).size, 255);
    cr_assert_eq (redis_layout_field (room, REDIS_LAYOUT_HASH, bytes_view (data, 256)).size, 0);
    cr_assert_eq (redis_layout_field (room, REDIS_LAYOUT_SET, bytes_view (data, 253)).size, 255);
    cr_assert_eq (redis_layout_field (room, REDIS_LAYOUT_SET, bytes_view (data, 254)).size, 0);
}
