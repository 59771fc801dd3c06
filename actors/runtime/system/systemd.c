/*  systemd.c - see systemd.h. */
#include "systemd.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "shard_link.h"

#define PATIENCE_US "86400000000" /* a day */

#ifdef HAVE_SYSTEMD
#include <systemd/sd-daemon.h>

static bool s_listens (void)
{
    return getenv ("NOTIFY_SOCKET") != NULL;
}

static bool s_watches (void)
{
    return s_listens () && sd_watchdog_enabled (0, NULL) > 0;
}

static void s_tell (const char *text)
{
    (void) sd_notify (0, text); /* a failure does not concern the node */
}

#else

static bool s_listens (void)
{
    return false;
}

static bool s_watches (void)
{
    return false;
}

static void s_tell (const char *text)
{
    (void) text;
}

#endif

bool systemd_listens (void)
{
    return shard_link_own () >= 0 || s_listens ();
}

bool systemd_watches (void)
{
    return shard_link_own () >= 0 ? getenv ("WATCHDOG_USEC") != NULL : s_watches ();
}

void systemd_tell (const char *format, ...)
{
    char text[2 * LIMIT_SENTENCE_BYTES];
    va_list arguments;
    if (!systemd_listens ())
        return;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    if (shard_link_own () >= 0)
        shard_link_send (shard_link_own (), (shard_note_t){.kind = SHARD_NOTIFY}, text);
    else
        s_tell (text);
}

void systemd_set_patient (bool patient)
{
    if (patient)
        systemd_tell ("EXTEND_TIMEOUT_USEC=" PATIENCE_US);
    if (systemd_watches ())
        systemd_tell ("WATCHDOG_USEC=%s", patient ? PATIENCE_US : getenv ("WATCHDOG_USEC"));
}
