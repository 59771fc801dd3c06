/*  moment_text.c - see moment_text.h. Each s_read function moves `*text` only if it succeeds. */
#include "moment_text.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "tools/common/print.h"

#define DAY_S 86400
#define NUMBER_MAX 1000000000ul

static const char s_unknown[] = "--at needs `end`, or a time such as \"10 minutes ago\", "
                                "\"2030-01-31 09:50\" or 2030-01-31T09:50:00Z";

/*  A time of day, as it was typed. */
typedef struct {
    struct tm parts;
    unsigned ms;
    bool fixed; /* The zone is `offset_s` east of UTC. Otherwise it is the local one. */
    long offset_s;
    const char *name; /* of the local zone, such as CET; or empty */
} typed_t;

static const char *s_skip_blanks (const char *text)
{
    return text + strspn (text, " \t");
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

static bool s_parse_ago (const char *text, uint64_t now_ms, uint64_t *time_ms)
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
        if (unit_ms == 0 || number > NUMBER_MAX || number * unit_ms >= *time_ms)
            return false;
        *time_ms -= number * unit_ms;
        if (s_read_word (&text, "ago"))
            return !*text;
    }
}

/* ---- a time of day ---- */

/*  Reads the rest of the text: HH:MM[:SS[.FRACTION]] [ZONE]. */
static bool s_parse_clock (const char *text, typed_t *typed)
{
    struct tm zone = {0};
    if (!s_read_format (&text, "%H:%M", &typed->parts))
        return false;
    if (s_read_format (&text, ":%S", &typed->parts) && (*text == '.' || *text == ','))
        for (unsigned scale = 100; isdigit ((unsigned char) *++text); scale /= 10)
            typed->ms += scale * (unsigned) (*text - '0');
    text = s_skip_blanks (text);
    typed->fixed =
        s_read_word (&text, "UTC") || s_read_word (&text, "GMT") || s_read_word (&text, "Z");
    typed->fixed = s_read_format (&text, "%z ", &zone) || typed->fixed;
    typed->offset_s = zone.tm_gmtoff;
    typed->name = text;
    return !typed->fixed || !*text;
}

/*  Returns the day of `time_s` in the typed zone. */
static struct tm s_day (const typed_t *typed, time_t time_s)
{
    struct tm day = {0};
    time_s += typed->offset_s;
    (typed->fixed ? gmtime_r : localtime_r) (&time_s, &day);
    return day;
}

/*  Finds the typed time on this day. Returns an error, or NULL. */
static const char *s_resolve (const typed_t *typed, struct tm day, uint64_t *time_ms)
{
    day.tm_hour = typed->parts.tm_hour;
    day.tm_min = typed->parts.tm_min;
    day.tm_sec = 0;
    time_t shown_s = timegm (&day), found_s = typed->fixed ? shown_s - typed->offset_s : 0;
    /* The local zone has the offset of the day before, or that of the day after. */
    for (time_t near_s = shown_s - DAY_S; !typed->fixed && near_s <= shown_s + DAY_S;
         near_s += DAY_S) {
        long offset_s = s_day (typed, near_s).tm_gmtoff;
        struct tm then = s_day (typed, shown_s - offset_s);
        if (then.tm_gmtoff != offset_s ||
            (*typed->name && (!then.tm_zone || strcasecmp (typed->name, then.tm_zone) != 0)))
            continue;
        if (found_s != 0 && found_s != shown_s - offset_s)
            return "--at names a local time that occurs twice, as the clocks go back; add its "
                   "offset, such as +02:00";
        found_s = shown_s - offset_s;
    }
    *time_ms = (uint64_t) (found_s + typed->parts.tm_sec) * 1000 + typed->ms;
    if (found_s == 0 && !typed->fixed && !*typed->name && shown_s > DAY_S)
        return "--at names a local time that does not exist, as the clocks go forward";
    return found_s > 0 ? NULL : s_unknown;
}

static const char *s_parse_dated (const char *text, struct tm day, moment_text_t *result)
{
    typed_t typed = {0};
    struct tm checked = day;
    timegm (&checked);
    if (checked.tm_mday != day.tm_mday ||
        (toupper ((unsigned char) *text) != 'T' && *text != ' ') ||
        !s_parse_clock (text + 1, &typed))
        return s_unknown;
    result->implied = !typed.fixed;
    return s_resolve (&typed, day, &result->time_ms);
}

const char *moment_text_parse (const char *text, uint64_t now_ms, moment_text_t *result)
{
    struct tm day = {0};
    typed_t typed = {0};
    tzset ();
    text = s_skip_blanks (text);
    *result = (moment_text_t){.time_ms = UINT64_MAX};
    if (!strcmp (text, "end"))
        return NULL;
    if (s_read_format (&text, "%Y-%m-%d", &day))
        return s_parse_dated (text, day, result);
    result->implied = true;
    if (s_parse_ago (text, now_ms, &result->time_ms))
        return NULL;
    bool today = s_read_word (&text, "today");
    bool yesterday = !today && s_read_word (&text, "yesterday");
    if (!s_parse_clock (text, &typed))
        return s_unknown;
    day = s_day (&typed, (time_t) (now_ms / 1000));
    if (!yesterday) {
        const char *wrong = s_resolve (&typed, day, &result->time_ms);
        if (wrong || today || result->time_ms <= now_ms)
            return wrong;
    }
    day.tm_mday--;
    return s_resolve (&typed, day, &result->time_ms);
}

char *moment_text_print_local (uint64_t time_ms)
{
    char text[96] = "";
    struct tm parts = s_day (&(typed_t){0}, (time_t) (time_ms / 1000));
    strftime (text, sizeof text, "%Y-%m-%d %H:%M:%S %Z (%z)", &parts);
    return print_format ("%s", text);
}
