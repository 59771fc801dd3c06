/*  timestamp.c - see timestamp.h. */
#include "timestamp.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "print.h"
#include "messages/minmax.h"

constexpr int64_t DAY_S = 86'400;
#define NUMBER_MAX 1000000000ul
#define ZONE_NAME_MIN 3 /* letters, as in CET; PM and BC are no zones */
#define ZONE_NAME_MAX 5

uint64_t timestamp_now_ms (void)
{
    struct timespec now;
    timespec_get (&now, TIME_UTC);
    return (uint64_t) now.tv_sec * 1000 + (uint64_t) now.tv_nsec / 1000000;
}

char *timestamp_print (uint64_t time_ms)
{
    char text[64] = "";
    struct tm parts;
    time_t seconds = (time_t) (time_ms / 1000);
    if (gmtime_r (&seconds, &parts))
        strftime (text, sizeof text, "%Y-%m-%dT%H:%M:%S", &parts);
    return print_format ("%s.%03uZ", text, (unsigned) (time_ms % 1000));
}

/* ---- reading: each s_read function moves `*text` only if it succeeds ---- */

/*  A time of day, as it was typed. */
typedef struct {
    struct tm parts;
    unsigned ms;
    bool has_offset; /* The zone is `offset_s` east of UTC. Otherwise it is the local one. */
    long offset_s;
    bool zoned;       /* The text has that zone. */
    const char *name; /* of the local zone, such as CET; or empty */
} typed_t;

static const char *s_skip_blanks (const char *text)
{
    return text + strspn (text, " \t\n\v\f\r");
}

static bool s_read_word (const char **text, const char *word)
{
    size_t size = strlen (word);
    if (strncasecmp (*text, word, size) != 0 || isalpha ((unsigned char) (*text)[size]))
        return false;
    *text = s_skip_blanks (*text + size);
    return true;
}

static bool s_read_format (const char **text, const char *format, struct tm *parts)
{
    struct tm read = *parts;
    const char *rest = strptime (*text, format, &read);
    if (rest) {
        *text = rest;
        *parts = read;
    }
    return rest != NULL;
}

/* ---- a span before now ---- */

/*  Returns the unit in seconds, or 0. */
static uint64_t s_read_unit (const char **text)
{
    static const struct {
        uint64_t seconds;
        const char *names[5];
    } units[] = {{1, {"s", "sec", "secs", "second", "seconds"}},
                 {60, {"m", "min", "mins", "minute", "minutes"}},
                 {3600, {"h", "hr", "hrs", "hour", "hours"}},
                 {DAY_S, {"d", "day", "days"}},
                 {UINT64_C (7) * DAY_S, {"w", "week", "weeks"}}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++)
        for (size_t k = 0; k < 5 && units[i].names[k]; k++)
            if (s_read_word (text, units[i].names[k]))
                return units[i].seconds;
    return 0;
}

static bool s_parse_age (const char *text, unsigned options, uint64_t now_ms, uint64_t *time_ms)
{
    for (*time_ms = now_ms;;) {
        unsigned long number = 1;
        if (isdigit ((unsigned char) *text)) {
            char *rest;
            number = strtoul (text, &rest, 10);
            text = s_skip_blanks (rest);
        } else if (!s_read_word (&text, "a") && !s_read_word (&text, "an"))
            return false;
        uint64_t unit_ms = 1000 * s_read_unit (&text);
        if (unit_ms == 0 || number > NUMBER_MAX)
            return false;
        *time_ms -= MIN_OF (number * unit_ms, *time_ms);
        if (s_read_word (&text, "ago") || (!*text && (options & TIMESTAMP_SHORT)))
            return !*text;
    }
}

/* ---- a time of day ---- */

/*  Reads HH:MM[:SS[.FRACTION]]. */
static bool s_read_clock (const char **text, typed_t *typed)
{
    if (!s_read_format (text, "%H:%M", &typed->parts))
        return false;
    if (s_read_format (text, ":%S", &typed->parts) && (**text == '.' || **text == ','))
        for (unsigned scale = 100; isdigit ((unsigned char) *++*text); scale /= 10)
            typed->ms += scale * (unsigned) (**text - '0');
    return true;
}

/*  Skips what Go prints after an offset: the zone's name, which may be the offset again, and the
 *  reading of its monotonic clock. A name that contradicts the offset stays. */
static const char *s_skip_go_suffix (const char *text, long offset_s)
{
    struct tm again = {0};
    const char *rest = text;
    if (s_read_format (&rest, "%z", &again) || s_read_word (&rest, "UTC") ||
        s_read_word (&rest, "GMT")) {
        if (again.tm_gmtoff != offset_s)
            return text;
    } else {
        while (isalpha ((unsigned char) *rest))
            rest++;
        if (rest - text < ZONE_NAME_MIN || rest - text > ZONE_NAME_MAX ||
            !isupper ((unsigned char) *text))
            return text;
    }
    rest = s_skip_blanks (rest);
    return strncmp (rest, "m=", 2) == 0 ? rest + 2 + strspn (rest + 2, "+-.0123456789") : rest;
}

/*  Reads the rest of the text, which is a zone or empty. */
static bool s_parse_zone (const char *text, unsigned options, typed_t *typed)
{
    struct tm zone = {0};
    text = s_skip_blanks (text);
    typed->zoned =
        s_read_word (&text, "UTC") || s_read_word (&text, "GMT") || s_read_word (&text, "Z");
    if (s_read_format (&text, "%z ", &zone)) {
        typed->zoned = true;
        text = s_skip_go_suffix (text, zone.tm_gmtoff);
    }
    typed->has_offset = typed->zoned || !(options & TIMESTAMP_LOCAL);
    typed->offset_s = zone.tm_gmtoff;
    typed->name = text;
    return !typed->has_offset || !*text;
}

/*  Returns the day of `time_s` in the typed zone. */
static struct tm s_day (const typed_t *typed, time_t time_s)
{
    struct tm day = {0};
    time_s += typed->offset_s;
    (typed->has_offset ? gmtime_r : localtime_r) (&time_s, &day);
    return day;
}

/*  Finds the local zone's offset for a time that its clocks show. It is the offset of the day
 *  before, or that of the day after. */
static timestamp_fault_t s_find_offset (const typed_t *typed, time_t shown_s, long *found_s)
{
    bool found = false;
    for (time_t near_s = shown_s - DAY_S; near_s <= shown_s + DAY_S; near_s += DAY_S) {
        long offset_s = s_day (typed, near_s).tm_gmtoff;
        struct tm then = s_day (typed, shown_s - offset_s);
        if (then.tm_gmtoff != offset_s ||
            (*typed->name && (!then.tm_zone || strcasecmp (typed->name, then.tm_zone) != 0)))
            continue;
        if (found && *found_s != offset_s)
            return TIMESTAMP_REPEATED;
        found = true;
        *found_s = offset_s;
    }
    return found ? TIMESTAMP_OK : *typed->name ? TIMESTAMP_UNKNOWN : TIMESTAMP_SKIPPED;
}

/*  Finds the typed time on this day. */
static timestamp_fault_t s_resolve (const typed_t *typed, struct tm day, uint64_t *time_ms)
{
    day.tm_hour = typed->parts.tm_hour;
    day.tm_min = typed->parts.tm_min;
    day.tm_sec = 0;
    time_t shown_s = timegm (&day);
    long offset_s = typed->offset_s;
    timestamp_fault_t fault =
        typed->has_offset ? TIMESTAMP_OK : s_find_offset (typed, shown_s, &offset_s);
    time_t time_s = shown_s - offset_s + typed->parts.tm_sec;
    *time_ms = (uint64_t) time_s * 1000 + typed->ms;
    return time_s < 0 ? TIMESTAMP_UNKNOWN : fault;
}

static timestamp_fault_t s_parse_dated (const char *text, unsigned options, struct tm day,
                                        timestamp_t *result)
{
    typed_t typed = {0};
    struct tm checked = day;
    timegm (&checked); /* It moves a day that does not exist into the next month. */
    bool parted = toupper ((unsigned char) *text) == 'T' || *text == ' ';
    const char *rest = text + parted;
    bool timed = parted && s_read_clock (&rest, &typed);
    if (checked.tm_mday != day.tm_mday || !(timed || (options & TIMESTAMP_SHORT)) ||
        !s_parse_zone (timed ? rest : text, options, &typed))
        return TIMESTAMP_UNKNOWN;
    result->implied = !typed.zoned;
    return s_resolve (&typed, day, &result->time_ms);
}

static timestamp_fault_t s_parse_undated (const char *text, unsigned options, uint64_t now_ms,
                                          uint64_t *time_ms)
{
    typed_t typed = {0};
    bool today = s_read_word (&text, "today");
    bool yesterday = !today && s_read_word (&text, "yesterday");
    if (!s_read_clock (&text, &typed) || !s_parse_zone (text, options, &typed))
        return TIMESTAMP_UNKNOWN;
    struct tm day = s_day (&typed, (time_t) (now_ms / 1000));
    if (!yesterday) {
        timestamp_fault_t fault = s_resolve (&typed, day, time_ms);
        if (fault != TIMESTAMP_OK || today || *time_ms <= now_ms)
            return fault;
    }
    day.tm_mday--;
    return s_resolve (&typed, day, time_ms);
}

timestamp_fault_t timestamp_read (const char *text, unsigned options, uint64_t now_ms,
                                  timestamp_t *result)
{
    struct tm day = {0};
    if (options & TIMESTAMP_LOCAL)
        tzset ();
    text = s_skip_blanks (text);
    *result = (timestamp_t){.time_ms = now_ms, .implied = true};
    if (s_read_format (&text, "%Y-%m-%d", &day))
        return s_parse_dated (text, options, day, result);
    if (s_read_word (&text, "now"))
        return *text ? TIMESTAMP_UNKNOWN : TIMESTAMP_OK;
    if (s_parse_age (text, options, now_ms, &result->time_ms))
        return TIMESTAMP_OK;
    return s_parse_undated (text, options, now_ms, &result->time_ms);
}

bool timestamp_parse (const char *text, uint64_t *time_ms)
{
    timestamp_t read;
    timestamp_fault_t fault = timestamp_read (text, 0, 0, &read);
    *time_ms = read.time_ms;
    return fault == TIMESTAMP_OK && !read.implied && read.time_ms >= 1000;
}
