/*  timestamp.c - see timestamp.h. */
#include "timestamp.h"

#include <ctype.h>
#include <time.h>

#include "print.h"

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

bool timestamp_parse (const char *text, uint64_t *time_ms)
{
    struct tm parts = {0}, zone = {0};
    text = strptime (text, "%Y-%m-%d", &parts);
    text = text && (*text == 'T' || *text == ' ') ? strptime (text + 1, "%T", &parts) : NULL;
    if (!text)
        return false;
    unsigned ms = 0;
    if (*text == '.')
        for (unsigned scale = 100; isdigit ((unsigned char) *++text); scale /= 10)
            ms += scale * (unsigned) (*text - '0');
    text = strptime (text, "%z ", &zone);
    int day = parts.tm_mday;
    time_t seconds = timegm (&parts) - zone.tm_gmtoff;
    *time_ms = (uint64_t) seconds * 1000 + ms;
    return text && !*text && parts.tm_mday == day && seconds > 0;
}
