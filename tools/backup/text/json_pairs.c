/*  json_pairs.c - see json_pairs.h. */
#include "json_pairs.h"

#include "tools/common/json_text.h"

static bool s_is_of_record (bytes_t name)
{
    static const char *const names[] = {"key",   "Key",    "key_base64", "value",
                                        "Value", "base64", "fields",     "siblings"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (json_text_equals (name, names[i]))
            return true;
    return false;
}

static bool s_has_records (bytes_t value)
{
    json_text_items_t first = json_text_items (value);
    return json_text_is (value, '[') && json_text_next (&first) && json_text_is (first.value, '{');
}

bool json_pairs_fit (bytes_t text, const entry_layout_t *layout)
{
    size_t count = 0, lists = 0;
    if (layout->key || json_text_check (text, &(size_t){0}) || !json_text_is (text, '{'))
        return false;
    for (json_text_items_t at = json_text_items (text); json_text_next (&at); count++) {
        if (s_is_of_record (at.name) ||
            (entry_layout_is_own (layout) && !json_text_is (at.value, '{')))
            return false;
        lists += s_has_records (at.value);
    }
    return count > 0 && lists != 1;
}

void json_pairs_record (buffer_t *record, bytes_t name, bytes_t value, const entry_layout_t *layout)
{
    json_text_items_t first = json_text_items (value);
    buffer_trim (record);
    buffer_print (record, "{\"key\":");
    buffer_append (record, name.data, name.size);
    if (!entry_layout_is_own (layout)) {
        buffer_print (record, ",\"value\":");
        buffer_append (record, value.data, value.size);
    } else if (json_text_next (&first)) {
        buffer_print (record, ",");
        buffer_append (record, value.data + 1, value.size - 2);
    }
    buffer_print (record, "}");
}
