/*  config_value.c - reads one value of a configuration by its row; see config_value.h. */
#include "config_value.h"

#include "messages/endpoint.h"
#include "messages/secret_text.h"
#include "store/folder.h"
#include "config_errors.h"

#include <assert.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define DIGITS "0123456789"
constexpr uint64_t SIZE_BYTES = 24; /* "18446744073709551615" and a unit */

/*  The reason why a value is refused, printed after the quoted value. NULL: it is accepted. */
typedef const char *wrong_t;

/*  A size as the file would have it: in the largest unit that divides it. */
static char *s_print_size (uint64_t bytes, char *out)
{
    static const char *const units[] = {"", "KB", "MB", "GB"};
    size_t unit = 0;
    while (unit < 3 && bytes > 0 && bytes % 1024 == 0) {
        bytes /= 1024;
        unit++;
    }
    snprintf (out, SIZE_BYTES, "%llu%s", (unsigned long long) bytes, units[unit]);
    return out;
}

/*  "auto or manual" */
static void s_right_choice (const config_table_row_t *row, char *right)
{
    size_t size = 0;
    for (const char *at = row->choices; *at;) {
        size_t word = strcspn (at, " ");
        const char *rest = at + word + strspn (at + word, " ");
        const char *between = size == 0 ? "" : *rest ? ", " : " or ";
        size += (size_t) snprintf (right + size, LIMIT_SENTENCE_BYTES - size, "%s%.*s", between,
                                   (int) word, at);
        at = rest;
    }
}

/*  "what would be right" alone, into `right` of LIMIT_SENTENCE_BYTES; returned. */
static char *s_right (const config_table_row_t *row, char *right)
{
    const char *what = row->power_of_two ? "a power of two" : NULL;
    char min[SIZE_BYTES], max[SIZE_BYTES];
    switch (row->kind) {
    case VALUE_TEXT:
        snprintf (right, LIMIT_SENTENCE_BYTES, "a name of at most %" PRIu64 " bytes in UTF-8",
                  LIMIT_NAME_BYTES);
        break;
    case VALUE_PATH:
        snprintf (right, LIMIT_SENTENCE_BYTES,
                  "a path, absolute or relative to the file's directory");
        break;
    case VALUE_LISTEN:
        snprintf (right, LIMIT_SENTENCE_BYTES, "an address and a port of this machine, such as %s",
                  row->example);
        break;
    case VALUE_ADVERTISE:
        snprintf (right, LIMIT_SENTENCE_BYTES,
                  "an endpoint that other machines can connect to, such as %s, or omit it to use "
                  "listen/%s",
                  row->example, row->name);
        break;
    case VALUE_SEEDS:
        snprintf (right, LIMIT_SENTENCE_BYTES,
                  "gossip endpoints with a space between them, such as %s", row->example);
        break;
    case VALUE_NUMBER:
        snprintf (right, LIMIT_SENTENCE_BYTES, "%s from %llu to %llu%s%s",
                  what ? what : "a whole number", (unsigned long long) row->min,
                  (unsigned long long) row->max, row->unit ? " " : "", row->unit ? row->unit : "");
        break;
    case VALUE_SIZE:
        snprintf (right, LIMIT_SENTENCE_BYTES,
                  "%s from %s to %s, in bytes or with KB, MB or GB directly after the number%s",
                  what ? what : "a size", s_print_size (row->min, min),
                  s_print_size (row->max, max), row->allows_auto ? "; or auto" : "");
        break;
    case VALUE_WEIGHT:
        snprintf (right, LIMIT_SENTENCE_BYTES, "a number from %llu.%02llu to %llu.%02llu",
                  (unsigned long long) row->min / 100, (unsigned long long) row->min % 100,
                  (unsigned long long) row->max / 100, (unsigned long long) row->max % 100);
        break;
    case VALUE_CHOICE: s_right_choice (row, right); break;
    }
    return right;
}

static wrong_t s_read_text (char *field, const char *value)
{
    if (strlen (value) > LIMIT_NAME_BYTES)
        return "is too long";
    for (const char *at = value; *at; at += config_errors_character (at))
        if (config_errors_character (at) == 0 || (unsigned char) *at < ' ' || *at == 0x7f)
            return "is not valid text";
    memcpy (field, value, strlen (value) + 1);
    return NULL;
}

/*  Makes a path absolute if it leads out of the working folder. That folder may be removed while
 *  the node runs, and relative paths then fail. */
static void s_make_absolute (char path[LIMIT_PATH_BYTES + 1])
{
    char whole[LIMIT_PATH_BYTES + 1];
    const char *rest = path;
    if (strncmp (rest, "../", 3) != 0 || !getcwd (whole, sizeof whole))
        return;
    for (; strncmp (rest, "../", 3) == 0; rest += 3) {
        char *last = strrchr (whole, '/');
        if (last)
            *last = '\0';
    }
    size_t above = strlen (whole), size = strlen (rest);
    if (above + 1 + size > LIMIT_PATH_BYTES)
        return;
    whole[above] = '/';
    memcpy (whole + above + 1, rest, size + 1);
    memcpy (path, whole, above + size + 2);
}

static wrong_t s_read_path (char *field, const char *value, const char *folder)
{
    if (value[0] == '/')
        folder = "";
    for (const char *at = value; *at; at++)
        if ((unsigned char) *at < ' ' || *at == 0x7f)
            return "has a control byte";
    size_t before = strlen (folder);
    if (before + strlen (value) > LIMIT_PATH_BYTES)
        return "is too long a path";
    snprintf (field, LIMIT_PATH_BYTES + 1, "%s", folder);
    snprintf (field + before, LIMIT_PATH_BYTES + 1 - before, "%s", value);
    s_make_absolute (field);
    return NULL;
}

/*  Returns what follows the existing folders at the start of an absolute path, whatever their names
 *  are. The last part of the path always remains. */
static const char *s_new_part (const char *path)
{
    char parent[LIMIT_PATH_BYTES + 1];
    for (size_t size = *path == '/' ? strlen (path) - 1 : 0; size > 0; size--) {
        snprintf (parent, sizeof parent, "%.*s", (int) size, path);
        if (path[size - 1] == '/' && access (parent, F_OK) == 0)
            return path + size;
    }
    return path;
}

bool config_value_check_path (const config_t *config, const config_table_row_t *row,
                              const char *value, bool quoted, char *why)
{
    static const struct {
        const char *patterns[4]; /* for fnmatch; they see a / before the path */
        bool unless_quoted;
        const char *wrong;
    } misreadings[] = {
        {{"*/~*"}, false, "has a ~, which is not expanded here; write the whole path"},
        {{"*$[[:alpha:]_{(]*", "*%[[:alpha:]]*"},
         false,
         "has a variable, which is not expanded here; write the whole path"},
        {{"*/[[:alpha:]]:\\\\*"}, false, "is a path of Windows; write a path of this machine"},
        {{"*;*", "* #*", "* //*"},
         true,
         "seems to end with a comment; remove it. A comment begins with #, and only in the file"},
        {{"*/[\"'`]*", "*/\u201c*", "*/\u2018*"},
         true,
         "has quotes that would become part of its name; remove them"},
        {{"*/ *", "* "}, true, "has a space that would become part of its name; remove it"},
    };
    assert (row->kind == VALUE_PATH);
    const char *path = (const char *) config + row->offset;
    if (access (path, F_OK) == 0 && !folder_empty (path))
        return true;
    char text[LIMIT_PATH_BYTES + 2], shown[CONFIG_ERRORS_QUOTE_BYTES];
    snprintf (text, sizeof text, "/%s", s_new_part (value));
    for (size_t i = 0; i < sizeof misreadings / sizeof *misreadings; i++)
        for (const char *const *pattern = misreadings[i].patterns; *pattern; pattern++)
            if (!(quoted && misreadings[i].unless_quoted) && fnmatch (*pattern, text, 0) == 0) {
                snprintf (why, LIMIT_SENTENCE_BYTES, "`%s` %s", config_errors_quote (value, shown),
                          misreadings[i].wrong);
                return false;
            }
    return true;
}

static wrong_t s_read_endpoint (const config_table_row_t *row, char *field, const char *value)
{
    endpoint_t endpoint;
    wrong_t wrong = endpoint_parse (value, &endpoint);
    if (!wrong && row->kind == VALUE_LISTEN && endpoint.kind == HOST_NAME)
        wrong = "has a name, and only a numeric address can be bound";
    if (!wrong && row->kind != VALUE_LISTEN && endpoint_wildcard (&endpoint))
        wrong = "is a wildcard, which nobody can connect to";
    if (!wrong)
        memcpy (field, value, strlen (value) + 1);
    return wrong;
}

/*  `bad` gets the seed that is wrong; it has LIMIT_CONFIG_LINE_BYTES + 1. */
static wrong_t s_read_seeds (const config_table_row_t *row, config_t *config, const char *value,
                             char *bad)
{
    memset (config->seeds, 0, sizeof config->seeds);
    size_t count = 0;
    for (const char *at = value + strspn (value, " "); *at; at += strspn (at, " ")) {
        size_t size = strcspn (at, " ");
        snprintf (bad, LIMIT_CONFIG_LINE_BYTES + 1, "%.*s", (int) size, at);
        at += size;
        if (count == LIMIT_SEEDS_COUNT)
            return "exceeds the limit of 64 seeds";
        wrong_t wrong = s_read_endpoint (row, config->seeds[count], bad);
        if (wrong)
            return wrong;
        endpoint_t mine, other;
        endpoint_parse (bad, &mine);
        for (size_t i = 0; i < count; i++)
            if (!endpoint_parse (config->seeds[i], &other) && endpoint_same (&mine, &other))
                return "is listed twice";
        count++;
    }
    return NULL;
}

/*  Stores an integer in a field of 1, 2, 4 or 8 bytes. */
static void s_store (void *field, size_t size, uint64_t number)
{
    uint8_t one = (uint8_t) number;
    uint16_t two = (uint16_t) number;
    uint32_t four = (uint32_t) number;
    switch (size) {
    case sizeof one: memcpy (field, &one, size); break;
    case sizeof two: memcpy (field, &two, size); break;
    case sizeof four: memcpy (field, &four, size); break;
    default: assert (size == sizeof number); memcpy (field, &number, size);
    }
}

static unsigned s_unit_shift (const char *unit)
{
    if (strcmp (unit, "KB") == 0)
        return 10;
    if (strcmp (unit, "MB") == 0)
        return 20;
    return strcmp (unit, "GB") == 0 ? 30 : 0;
}

static wrong_t s_read_number (const config_table_row_t *row, void *field, const char *value)
{
    size_t digits = strspn (value, DIGITS);
    const char *unit = value + digits;
    bool sized = row->kind == VALUE_SIZE;
    unsigned shift = sized ? s_unit_shift (unit) : 0;
    if (row->allows_auto && strcmp (value, "auto") == 0) {
        s_store (field, row->size, 0);
        return NULL;
    }
    if (digits == 0 || (*unit && shift == 0))
        return sized ? "is not a size" : "is not a whole number";
    uint64_t number = strtoull (value, NULL, 10); /* An overflow gives more than any maximum. */
    if (number > row->max >> shift)
        return "is too large";
    number <<= shift;
    if (number < row->min)
        return "is too small";
    if (row->power_of_two && (number & (number - 1)) != 0)
        return "is not a power of two";
    s_store (field, row->size, number);
    return NULL;
}

/*  Reads digits with an optional fraction. strtod would also accept locales, exponents and
 *  infinities. */
static wrong_t s_read_weight (const config_table_row_t *row, double *field, const char *value)
{
    size_t whole = strspn (value, DIGITS);
    size_t part = value[whole] == '.' ? strspn (value + whole + 1, DIGITS) : 0;
    bool point = value[whole] == '.';
    if (whole == 0 || (point && part == 0) || value[whole + (point ? 1 : 0) + part] != '\0')
        return "is not a number";
    if (whole + part > 12)
        return "has too many digits";
    uint64_t number = 0, scale = 1;
    for (const char *at = value; *at; at++) {
        if (*at == '.')
            continue;
        number = number * 10 + (uint64_t) (*at - '0');
        if (at > value + whole)
            scale *= 10;
    }
    if (number * 100 < row->min * scale)
        return "is too small";
    if (number * 100 > row->max * scale)
        return "is too large";
    *field = (double) number / (double) scale;
    return NULL;
}

static wrong_t s_read_choice (const config_table_row_t *row, void *field, const char *value)
{
    size_t size = strlen (value), number = 0;
    for (const char *at = row->choices; *at; number++) {
        size_t word = strcspn (at, " ");
        if (word == size && memcmp (at, value, size) == 0) {
            s_store (field, row->size, number);
            return NULL;
        }
        at += word + strspn (at + word, " ");
    }
    return "is not known here";
}

bool config_value_read (config_t *config, const config_table_row_t *row, const char *value,
                        const char *folder, char *why)
{
    char right[LIMIT_SENTENCE_BYTES], quoted[CONFIG_ERRORS_QUOTE_BYTES],
        bad[LIMIT_CONFIG_LINE_BYTES + 1];
    void *field = (char *) config + row->offset;
    const char *shown = value;
    wrong_t wrong = NULL;
    if (value[0] == '\0' && !(row->default_text && row->default_text[0] == '\0')) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "the value is empty; write %s", s_right (row, right));
        return false;
    }
    if (secret_text_is_in (bytes_text (value))) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "the value is a secret or a token; write %s. %s",
                  s_right (row, right),
                  "The secret belongs in the file that security/secret names, or in "
                  "CARTWHEEL_SECRET");
        return false;
    }
    switch (row->kind) {
    case VALUE_TEXT: wrong = s_read_text (field, value); break;
    case VALUE_PATH: wrong = s_read_path (field, value, folder); break;
    case VALUE_LISTEN:
        if (value[0])
            wrong = s_read_endpoint (row, field, value);
        else
            memset (field, 0, row->size);
        break;
    case VALUE_ADVERTISE: wrong = s_read_endpoint (row, field, value); break;
    case VALUE_SEEDS:
        wrong = s_read_seeds (row, config, value, bad);
        shown = bad;
        break;
    case VALUE_NUMBER:
    case VALUE_SIZE: wrong = s_read_number (row, field, value); break;
    case VALUE_WEIGHT: wrong = s_read_weight (row, field, value); break;
    case VALUE_CHOICE: wrong = s_read_choice (row, field, value); break;
    }
    if (wrong)
        snprintf (why, LIMIT_SENTENCE_BYTES, "`%s` %s; write %s",
                  config_errors_quote (shown, quoted), wrong, s_right (row, right));
    return !wrong;
}
