/*  json_text.c - see json_text.h. */
#include "json_text.h"

#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/minmax.h"
#include "messages/utf8.h"

#define ONES (UINT64_MAX / 0xff)       /* a word with 1 in each byte */
constexpr uint64_t CHUNK_BYTES = 2048; /* that json_text_quote escapes at a time */

/*  The byte for each letter after a backslash, and the letter for each byte that needs one. */
static const uint8_t s_bytes[256] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
                                     ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};
static const uint8_t s_letters[256] = {['"'] = '"',  ['\\'] = '\\', ['\b'] = 'b', ['\f'] = 'f',
                                       ['\n'] = 'n', ['\r'] = 'r',  ['\t'] = 't'};

static void s_advance (bytes_t *rest, size_t size)
{
    rest->data += size;
    rest->size -= size;
}

/*  Takes the next character if it is one of `set`. */
static inline bool s_take (bytes_t *rest, const char *set)
{
    for (; *set && rest->size > 0; set++)
        if (rest->data[0] == (uint8_t) *set) {
            s_advance (rest, 1);
            return true;
        }
    return false;
}

static bool s_take_digits (bytes_t *rest)
{
    size_t size = rest->size;
    while (rest->size > 0 && rest->data[0] >= '0' && rest->data[0] <= '9')
        s_advance (rest, 1);
    return rest->size < size;
}

static inline void s_take_space (bytes_t *rest)
{
    while (rest->size > 0 && rest->data[0] <= ' ' && s_take (rest, " \t\r\n"))
        ;
}

static inline bool s_take_word (bytes_t *rest, const char *word)
{
    bool found = json_text_is (*rest, *word) && bytes_begin (*rest, bytes_text (word));
    if (found)
        s_advance (rest, strlen (word));
    return found;
}

/*  Takes \uXXXX. */
static bool s_take_unit (bytes_t *rest, uint32_t *unit)
{
    char digits[5] = "";
    if (rest->size < 6 || !bytes_begin (*rest, bytes_text ("\\u")))
        return false;
    memcpy (digits, rest->data + 2, 4);
    if (strspn (digits, "0123456789abcdefABCDEF") != 4)
        return false;
    *unit = (uint32_t) strtoul (digits, NULL, 16);
    s_advance (rest, 6);
    return true;
}

/* ---- the grammar: each function takes its part, and returns NULL or the mistake ---- */

/*  Returns the high bit of each byte of the word that equals this one. Both must be ASCII. */
static uint64_t s_match (uint64_t word, uint8_t byte)
{
    return ~((word ^ byte * ONES) + 0x7f * ONES) & 0x80 * ONES;
}

/*  Takes some of a string, eight bytes at a time: printable ASCII, and the escape \" which JSON
 *  inside a string has every few bytes. A quote stops it unless a backslash comes before. */
static inline void s_take_plain (bytes_t *rest)
{
    size_t size = 0;
    for (uint64_t word, backslashes = 0, stops = 0; !stops && rest->size - size >= sizeof word;) {
        memcpy (&word, rest->data + size, sizeof word);
        word = le64toh (word);
        uint64_t escaped = backslashes >> 56;
        backslashes = s_match (word, '\\');
        stops = ((word | (word - ' ' * ONES)) & 0x80 * ONES) |
                (s_match (word, '"') ^ (backslashes << 8 | escaped));
        size += stops ? (size_t) __builtin_ctzll (stops) / 8 : sizeof word;
    }
    s_advance (rest, size - (size > 0 && rest->data[size - 1] == '\\'));
}

static const char *s_take_string (bytes_t *rest)
{
    if (!s_take (rest, "\""))
        return "a name in double quotes is expected";
    for (s_take_plain (rest); rest->size > 0; s_take_plain (rest)) {
        if (s_take (rest, "\""))
            return NULL;
        uint32_t code;
        size_t size = utf8_character (rest->data, rest->size, &code);
        if (size == 0)
            return "a string is not UTF-8";
        if (code < ' ')
            return "a string has a control character without an escape";
        if (code == '\\' && s_take_unit (rest, &(uint32_t){0}))
            continue;
        s_advance (rest, size);
        if (code == '\\' && (rest->size == 0 || !s_bytes[rest->data[0]]))
            return "a string has an invalid escape";
        s_advance (rest, code == '\\');
    }
    return "a string is never closed";
}

static const char *s_take_number (bytes_t *rest)
{
    s_take (rest, "-");
    if (!s_take (rest, "0") && !s_take_digits (rest))
        return "a value is expected";
    if (s_take (rest, ".") && !s_take_digits (rest))
        return "a digit is expected";
    if (!s_take (rest, "eE"))
        return NULL;
    s_take (rest, "+-");
    return s_take_digits (rest) ? NULL : "a digit is expected";
}

/*  A member's name and its colon. */
static const char *s_take_name (bytes_t *rest, bytes_t *name)
{
    s_take_space (rest);
    *name = *rest;
    const char *mistake = s_take_string (rest);
    name->size -= rest->size;
    if (mistake)
        return mistake;
    s_take_space (rest);
    return s_take (rest, ":") ? NULL : "a colon is expected";
}

/*  It recurses, JSON_TEXT_MAX_DEPTH times at most. */
static const char *s_take_value (bytes_t *rest, unsigned depth)
{
    s_take_space (rest);
    if (json_text_is (*rest, '"'))
        return s_take_string (rest);
    bool object = s_take (rest, "{");
    if (!object && !s_take (rest, "["))
        return s_take_word (rest, "true") || s_take_word (rest, "false") ||
                       s_take_word (rest, "null")
                   ? NULL
                   : s_take_number (rest);
    if (depth == JSON_TEXT_MAX_DEPTH)
        return "arrays and objects are nested too deeply";
    const char *end = object ? "}" : "]";
    s_take_space (rest);
    if (s_take (rest, end))
        return NULL;
    do {
        const char *mistake = object ? s_take_name (rest, &(bytes_t){0}) : NULL;
        if (!mistake)
            mistake = s_take_value (rest, depth + 1);
        if (mistake)
            return mistake;
        s_take_space (rest);
    } while (s_take (rest, ","));
    if (s_take (rest, end))
        return NULL;
    return object ? "a comma or } is expected" : "a comma or ] is expected";
}

const char *json_text_check (bytes_t text, size_t *at)
{
    bytes_t rest = bytes_view (text.data, text.size);
    const char *mistake = s_take_value (&rest, 0);
    if (!mistake)
        s_take_space (&rest);
    *at = text.size - rest.size;
    return mistake || rest.size == 0 ? mistake : "text follows the value";
}

size_t json_text_measure (bytes_t text)
{
    bytes_t rest = bytes_view (text.data, text.size);
    return s_take_value (&rest, 0) ? 0 : text.size - rest.size;
}

/* ---- checked values ---- */

bool json_text_is (bytes_t value, char first)
{
    return value.size > 0 && value.data[0] == (uint8_t) first;
}

bool json_text_is_integer (bytes_t value)
{
    s_take (&value, "-");
    return s_take_digits (&value) && value.size == 0;
}

json_text_items_t json_text_items (bytes_t value)
{
    bool nested = json_text_is (value, '[') || json_text_is (value, '{');
    return (json_text_items_t){.rest = bytes_view (value.data, nested ? value.size : 0)};
}

bool json_text_next (json_text_items_t *self)
{
    bytes_t *rest = &self->rest;
    bool object = self->name.size > 0 || json_text_is (*rest, '{');
    bool more = s_take (rest, "[{,");
    s_take_space (rest);
    if (!more || s_take (rest, "]}"))
        return false;
    if (object)
        s_take_name (rest, &self->name);
    s_take_space (rest);
    self->value = *rest;
    s_take_value (rest, 0);
    self->value.size -= rest->size;
    s_take_space (rest);
    return true;
}

/*  Moves what s_take_plain takes to a buffer that has room for it. */
static void s_unescape_plain (buffer_t *to, bytes_t *rest)
{
    const uint8_t *at = rest->data;
    uint8_t *end = to->data + to->size;
    s_take_plain (rest);
#pragma GCC unroll 8
    for (const uint8_t *limit = rest->data; at < limit; at++) {
        uint8_t byte = *end = *at;
        end += byte != '\\';
    }
    to->size = (size_t) (end - to->data);
}

static bool s_unescape (buffer_t *to, bytes_t rest)
{
    buffer_reserve (to, rest.size);
    for (s_unescape_plain (to, &rest); rest.size > 0; s_unescape_plain (to, &rest)) {
        uint32_t code, low;
        if (rest.data[0] != '\\') {
            buffer_append (to, rest.data, 1);
            s_advance (&rest, 1);
        } else if (!s_take_unit (&rest, &code)) {
            buffer_append (to, &s_bytes[rest.data[1]], 1);
            s_advance (&rest, 2);
        } else if (code < 0xd800 || code > 0xdfff)
            utf8_append (to, code);
        else if (code < 0xdc00 && s_take_unit (&rest, &low) && low >= 0xdc00 && low <= 0xdfff)
            utf8_append (to, 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00));
        else
            return false;
    }
    return true;
}

bool json_text_bytes (bytes_t value, bytes_t *bytes)
{
    bool string = json_text_is (value, '"'), valid = true;
    *bytes = string ? bytes_view (value.data + 1, value.size - 2) : bytes_lend (value);
    if (value.size == 0 || (string && !memchr (value.data, '\\', value.size)))
        return true;
    buffer_t text;
    buffer_init (&text, value.size);
    if (string)
        valid = s_unescape (&text, *bytes);
    else
        json_text_compact (&text, value);
    *bytes = buffer_take (&text);
    return valid;
}

bool json_text_equals (bytes_t value, const char *text)
{
    bytes_t bytes = {0};
    size_t longest = 6 * strlen (text) + 2; /* with each character escaped */
    bool equal = json_text_is (value, '"') && value.size <= longest &&
                 json_text_bytes (value, &bytes) && bytes_equal (bytes, bytes_text (text));
    bytes_clear (&bytes);
    return equal;
}

bool json_text_begins_with (bytes_t value, const char *name)
{
    bytes_t first;
    return s_take (&value, "{") && !s_take_name (&value, &first) && json_text_equals (first, name);
}

void json_text_compact (buffer_t *to, bytes_t value)
{
    while (value.size > 0) {
        bytes_t run = value;
        while (value.size > 0 && value.data[0] > ' ')
            if (value.data[0] == '"')
                s_take_string (&value);
            else
                s_advance (&value, 1);
        buffer_append (to, run.data, run.size - value.size);
        s_take_space (&value);
    }
}

void json_text_quote (buffer_t *to, bytes_t text)
{
    buffer_append (to, "\"", 1);
    for (size_t i = 0; i < text.size && !to->overflowed;) {
        char chunk[CHUNK_BYTES * sizeof "\\u0000"], *end = chunk;
#pragma GCC unroll 4
        for (size_t limit = MIN_OF (text.size, i + CHUNK_BYTES); i < limit; i++) {
            uint8_t byte = text.data[i], letter = s_letters[byte];
            end[0] = (char) (letter ? '\\' : byte);
            end[1] = (char) letter;
            if (byte < ' ' && !letter)
                end += snprintf (end, sizeof "\\u0000", "\\u%04x", byte);
            else
                end += 1 + (letter != 0);
        }
        buffer_append (to, chunk, (size_t) (end - chunk));
    }
    buffer_append (to, "\"", 1);
}
