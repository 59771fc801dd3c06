/*  expiry_time.c - see expiry_time.h. */
#include "expiry_time.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "extended_json.h"
#include "line_reader.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/json_text.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

constexpr double EARLIEST_S = 1e9;   /* 2001 */
constexpr double LATEST_S = 0x1p32;  /* 2106 */
constexpr uint64_t TEXT_BYTES = 128; /* of a time, also in its objects */
#define OFFSET_MAX_H 14              /* of a zone */
constexpr uint64_t FIRST_DAY_MS = 86'400'000;
constexpr int64_t DYNAMODB_MAX_AGE_S = 5 * 365 * 86'400;
#define DIGITS "0123456789"

#define ANY_TIME \
    "a time with its zone (2030-01-31T12:00:00Z), or seconds or milliseconds since 1970"

static bool s_has_zone; /* TZ has the zone of the times without one. */

/* ---- no time ---- */

static bool s_is_word (bytes_t text, const char *word)
{
    return text.size == strlen (word) && !strncasecmp ((const char *) text.data, word, text.size);
}

bool expiry_time_is_null (bytes_t text)
{
    text = line_reader_trim (text);
    return bytes_equal (text, bytes_text ("NA")) || bytes_equal (text, bytes_text ("\\N")) ||
           s_is_word (text, "NULL");
}

static bool s_is_infinity (bytes_t text)
{
    return s_is_word (text, "infinity");
}

static bool s_is_no_time (bytes_t text)
{
    return text.size == 0 || expiry_time_is_null (text) || s_is_infinity (text);
}

static bool s_has_text (bytes_t json, bool (*matches) (bytes_t text))
{
    AUTO (bytes_clear) bytes_t text = {0};
    return json.size <= TEXT_BYTES && json_text_bytes (extended_json_number (json), &text) &&
           matches (line_reader_trim (text));
}

bool expiry_time_is_missing (bytes_t json)
{
    return s_has_text (json, s_is_no_time);
}

bool expiry_time_is_infinite (bytes_t json)
{
    return s_has_text (json, s_is_infinity);
}

/* ---- numbers ---- */

/*  A spreadsheet's 1.89609E+12 has lost digits, so a text may have only R's small `e+`. A number
 *  of this size has no single separator of thousands, so a comma is a decimal one. */
static bool s_read_number (char *text, bool quoted, double *number)
{
    char *digits = text + (*text == '+'), *after = digits + strspn (digits, DIGITS);
    if (after == digits || (quoted && strpbrk (after, "eE") && !strstr (after, "e+")))
        return false;
    if (*after == ',')
        *after = '.';
    while (digits[0] == '0' && digits + 1 < after)
        digits++;
    json_auto_t *parsed = json_loads (digits, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL, NULL);
    *number = json_real_value (parsed);
    return json_is_real (parsed);
}

static const char *s_take_number (double number, bool is_ms, uint64_t *time_ms)
{
    static const double per_second[] = {1, 1e3, 1e6, 1e9};
    for (size_t i = 0; i < sizeof per_second / sizeof *per_second; i++) {
        double seconds = number / per_second[i];
        if ((!is_ms || i == 1) && seconds >= EARLIEST_S && seconds < LATEST_S) {
            *time_ms = (uint64_t) (seconds * 1000 + 0.5);
            return NULL;
        }
    }
    return is_ms ? "a time from 2001 to 2106" : ANY_TIME;
}

/* ---- dates ---- */

static const char *s_read_date (const char *text, uint64_t *time_ms)
{
    if (timestamp_parse (text, time_ms))
        return NULL;
    timestamp_t read;
    bool dated = strspn (text, DIGITS) == 4 && text[4] == '-';
    switch (dated ? timestamp_read (text, s_has_zone ? TIMESTAMP_LOCAL : 0, 0, &read)
                  : TIMESTAMP_UNKNOWN) {
    case TIMESTAMP_UNKNOWN: return ANY_TIME;
    case TIMESTAMP_REPEATED:
        return "a time with its offset, because the clocks of --time-zone show this one twice";
    case TIMESTAMP_SKIPPED: return "a time that the clocks of --time-zone do not skip";
    case TIMESTAMP_OK: break;
    }
    *time_ms = read.time_ms;
    if (read.time_ms < FIRST_DAY_MS)
        return ANY_TIME; /* The start of 1970 often stands for "never". */
    return s_has_zone ? NULL : "a time with its zone, unless you give one as in --time-zone UTC";
}

/* ---- any time ---- */

static const char *s_read_value (bytes_t json, uint64_t *time_ms)
{
    bytes_t date = extended_json_unwrap (json, "$date");
    AUTO (bytes_clear) bytes_t bytes = {0};
    bytes_t value = extended_json_number (date);
    bool valid = json_text_bytes (value, &bytes) && !memchr (bytes.data, 0, bytes.size);
    bytes_t word = valid ? line_reader_trim (bytes) : bytes_text ("");
    AUTO_FREE char *text = memory_text (word.data, word.size);
    double number;
    return s_read_number (text, json_text_is (value, '"'), &number)
               ? s_take_number (number, date.data != json.data, time_ms)
               : s_read_date (text, time_ms);
}

const char *expiry_time_read (bytes_t json, uint64_t *time_ms)
{
    AUTO (bytes_clear) bytes_t text = {0};
    if (json.size > TEXT_BYTES || !json_text_bytes (json, &text))
        return ANY_TIME;
    /* A cell of CSV has an object as text. */
    bytes_t inner = line_reader_trim (text);
    bool is_object = json_text_is (inner, '{') && !json_text_check (inner, &(size_t){0});
    return s_read_value (is_object ? inner : json, time_ms);
}

uint64_t expiry_time_read_dynamodb (bytes_t json, uint64_t now_ms)
{
    json_auto_t *parsed = json_loadb ((const char *) json.data, json.size,
                                      JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL, NULL);
    double seconds = json_real_value (parsed), ahead_s = seconds - (double) now_ms / 1000;
    bool expires = seconds > 0 && ahead_s >= -DYNAMODB_MAX_AGE_S && ahead_s <= LIMIT_TTL_S;
    return expires ? (uint64_t) (seconds * 1000 + 0.5) : 0;
}

/* ---- the zone ---- */

/*  Returns the zone as a value of TZ, which the caller frees, or NULL. The C library would take an
 *  unknown name for UTC, and "UTC+1" for an hour west of it. */
static char *s_find_zone (const char *zone)
{
    if (!strcasecmp (zone, "UTC") || !strcasecmp (zone, "Z"))
        return memory_string ("UTC0");
    if (*zone == '+' || *zone == '-') {
        struct tm parts = {0};
        const char *rest = strptime (zone, "%z", &parts);
        long minutes = labs (parts.tm_gmtoff) / 60;
        if (!rest || *rest || minutes > OFFSET_MAX_H * 60L)
            return NULL;
        return print_format ("<ZONE>%c%ld:%02ld", *zone == '+' ? '-' : '+', minutes / 60,
                             minutes % 60);
    }
    const char *folder = getenv ("TZDIR");
    AUTO_FREE char *value =
        print_format (":%s/%s", folder && *folder ? folder : "/usr/share/zoneinfo", zone);
    char magic[4] = "";
    FILE *file = fopen (value + 1, "rbe");
    bool known = file && fread (magic, sizeof magic, 1, file) == 1 && !memcmp (magic, "TZif", 4);
    if (file)
        fclose (file);
    return known ? AUTO_TAKE (value) : NULL;
}

bool expiry_time_knows_zone (const char *zone)
{
    AUTO_FREE char *value = s_find_zone (zone);
    return value != NULL;
}

void expiry_time_use_zone (const char *zone)
{
    AUTO_FREE char *value = s_find_zone (zone);
    s_has_zone = value && setenv ("TZ", value, 1) == 0;
}
