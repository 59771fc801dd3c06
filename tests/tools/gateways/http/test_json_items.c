/*  test_json_items.c - an array that is read item by item is the one that jansson reads whole. */
#include <criterion/criterion.h>
#include <string.h>

#include "tools/gateways/http/json_items.h"

/*  Returns NULL if the text is refused. */
static json_t *s_read (bytes_t text, size_t min, size_t max)
{
    json_items_t items;
    if (json_items_open (&items, text, min, max) != 0)
        return NULL;
    json_t *array = json_array ();
    while (items.taken < items.count)
        if (json_array_append_new (array, json_items_next (&items)) != 0) {
            json_decref (array);
            return NULL;
        }
    return array;
}

static bool s_accepts (bytes_t text, size_t min, size_t max)
{
    json_t *array = s_read (text, min, max);
    bool accepts = array != NULL;
    json_decref (array);
    return accepts;
}

static void s_compare (const char *text, size_t size)
{
    json_t *whole = json_loadb (text, size, 0, NULL);
    json_t *read = s_read (bytes_view (text, size), 0, 100);
    if (json_is_array (whole) ? !json_equal (whole, read) : read != NULL)
        cr_assert_fail ("jansson reads it otherwise: %.*s", (int) size, text);
    json_decref (whole);
    json_decref (read);
}

Test (json_items, agrees_with_jansson_on_all_short_texts)
{
    static const char letters[] = "[]{}\",\\1 ";
    char text[8];
    for (size_t size = 0, count = 1; size <= 6; size++, count *= strlen (letters))
        for (size_t number = 0; number < count; number++) {
            for (size_t i = 0, rest = number; i < size; i++, rest /= strlen (letters))
                text[1 + i] = letters[rest % strlen (letters)];
            text[0] = '[';
            text[1 + size] = ']';
            s_compare (text, size + 2);
            if (size <= 4)
                s_compare (text + 1, size);
        }
    const char *longer = "\r\n[ {\"a\\\\\":[1,{\"b\":\"],\\\"\"}]},\tnull , \"x\" ]\n";
    cr_assert (s_accepts (bytes_text (longer), 3, 3));
    s_compare (longer, strlen (longer));
}

Test (json_items, counts_the_items_before_it_parses_them)
{
    json_items_t items;
    cr_expect_eq (json_items_open (&items, bytes_text ("[a,b,c]"), 1, 3), 0);
    cr_expect_eq (items.count, 3);
    cr_expect_eq (json_items_open (&items, bytes_text ("[1,2,3]"), 1, 2), -1);
    cr_expect (!s_accepts (bytes_text ("[ ]"), 1, 2));
    cr_expect (!s_accepts (bytes_text ("[{\"a\":1,\"a\":2}]"), 1, 2));
}

Test (json_items, bounds_the_values_of_an_item)
{
    for (size_t values = JSON_ITEMS_VALUES_COUNT; values <= JSON_ITEMS_VALUES_COUNT + 1; values++) {
        buffer_t text = {.maximum = SIZE_MAX / 2};
        buffer_print (&text, "[0,[0");
        for (size_t i = 2; i < values; i++)
            buffer_print (&text, ",0");
        buffer_print (&text, "]]");
        cr_expect_eq (s_accepts (buffer_view (&text), 1, 2), values == JSON_ITEMS_VALUES_COUNT);
        buffer_clear (&text);
    }
}
