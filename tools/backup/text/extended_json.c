/*  extended_json.c - see extended_json.h. */
#include "extended_json.h"

#include <ctype.h>

#include "tools/common/json_text.h"

bytes_t extended_json_unwrap (bytes_t json, const char *name)
{
    json_text_items_t at = json_text_items (json);
    if (!json_text_begins_with (json, name) || !json_text_next (&at))
        return json;
    bytes_t value = at.value;
    return json_text_next (&at) ? json : value;
}

bytes_t extended_json_number (bytes_t json)
{
    static const char *const names[] = {"$numberInt", "$numberLong", "$numberDouble",
                                        "$numberDecimal"};
    bytes_t value = json;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        value = extended_json_unwrap (value, names[i]);
    if (value.data == json.data || !json_text_is (value, '"'))
        return value;
    bytes_t text = bytes_view (value.data + 1, value.size - 2);
    bool is_number = text.size > 0 && (isdigit (text.data[0]) || text.data[0] == '-') &&
                     json_text_measure (text) == text.size;
    return is_number ? text : value;
}
