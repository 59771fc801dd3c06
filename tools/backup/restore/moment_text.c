/*  moment_text.c - see moment_text.h. */
#include "moment_text.h"

#include <string.h>
#include <time.h>

#include "tools/common/print.h"

const char *moment_text_parse (const char *text, uint64_t now_ms, timestamp_t *result)
{
    *result = (timestamp_t){.time_ms = UINT64_MAX};
    if (!strcmp (text + strspn (text, " \t"), "end"))
        return NULL;
    timestamp_fault_t fault = timestamp_read (text, TIMESTAMP_LOCAL, now_ms, result);
    if (fault == TIMESTAMP_REPEATED)
        return "--at names a local time that occurs twice, as the clocks go back; add its "
               "offset, such as +02:00";
    if (fault == TIMESTAMP_SKIPPED)
        return "--at names a local time that does not exist, as the clocks go forward";
    if (fault != TIMESTAMP_OK || result->time_ms == 0)
        return "--at needs `end`, or a time such as \"10 minutes ago\", "
               "\"2030-01-31 09:50\" or 2030-01-31T09:50:00Z";
    if (result->time_ms == now_ms && result->implied) /* A backup always ends before now. */
        *result = (timestamp_t){.time_ms = UINT64_MAX};
    return NULL;
}

char *moment_text_print_local (uint64_t time_ms)
{
    char text[96] = "";
    struct tm parts = {0};
    localtime_r (&(time_t){(time_t) (time_ms / 1000)}, &parts);
    strftime (text, sizeof text, "%Y-%m-%d %H:%M:%S %Z (%z)", &parts);
    return print_format ("%s", text);
}
