/*  extended_json.c - see extended_json.h. */
#include "extended_json.h"

#include <ctype.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>

#include "tools/common/base64.h"
#include "tools/common/cleanup.h"
#include "tools/common/json_text.h"

constexpr uint64_t UUID_BYTES = 16;
#define EXACT_DIGITS 15u /* A double tells all numbers of so many digits apart, ... */
#define EXACT_MAX 1e15   /* ... and so all integers below this. */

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

/* ---- ids ---- */

/*  Writes {"base64": ..., "subType": "04"} as a string in quotes, or returns false. */
static bool s_write_uuid (bytes_t binary, char *room)
{
    bytes_t coded = {0};
    AUTO (bytes_clear) bytes_t bytes = {0};
    bool is_uuid = false;
    for (json_text_items_t at = json_text_items (binary); json_text_next (&at);) {
        if (json_text_equals (at.name, "base64") && json_text_is (at.value, '"'))
            coded = bytes_view (at.value.data + 1, at.value.size - 2);
        if (json_text_equals (at.name, "subType"))
            is_uuid = json_text_equals (at.value, "04") || json_text_equals (at.value, "4");
    }
    if (!is_uuid || base64_decode (coded, sodium_base64_VARIANT_ORIGINAL, "", &bytes) != 0 ||
        bytes.size != UUID_BYTES)
        return false;
    snprintf (room, EXTENDED_JSON_ID_BYTES, "\"%08x-%04x-%04x-%04x-%012" PRIx64 "\"",
              (uint32_t) bytes_read_number (bytes.data, 4),
              (uint16_t) bytes_read_number (bytes.data + 4, 2),
              (uint16_t) bytes_read_number (bytes.data + 6, 2),
              (uint16_t) bytes_read_number (bytes.data + 8, 2),
              bytes_read_number (bytes.data + 10, 6) & 0xffffffffffff);
    return true;
}

/*  Writes a number such as 8.0 or 1.2E+07 as an integer, or returns false. */
static bool s_write_whole (bytes_t number, char *room)
{
    size_t digits = 0;
    for (size_t i = 0; i < number.size && tolower (number.data[i]) != 'e'; i++)
        digits += isdigit (number.data[i]) != 0;
    json_auto_t *parsed =
        json_loadb ((const char *) number.data, number.size, JSON_DECODE_ANY, NULL);
    double real = json_real_value (parsed);
    bool exact =
        json_is_real (parsed) && digits <= EXACT_DIGITS && real > -EXACT_MAX && real < EXACT_MAX;
    int64_t whole = exact ? (int64_t) real : 0;
    snprintf (room, EXTENDED_JSON_ID_BYTES, "%" PRId64, whole);
    return exact && real >= (double) whole && real <= (double) whole;
}

bytes_t extended_json_id (bytes_t json, char room[EXTENDED_JSON_ID_BYTES])
{
    bytes_t id = extended_json_number (extended_json_unwrap (json, "$oid"));
    if (id.size == 0 || json_text_is (id, '"') || json_text_is_integer (id))
        return id;
    bytes_t binary = extended_json_unwrap (id, "$binary");
    bool written = json_text_is (id, '{') ? binary.data != id.data && json_text_is (binary, '{') &&
                                                s_write_uuid (binary, room)
                                          : s_write_whole (id, room);
    return written ? bytes_text (room) : id;
}
