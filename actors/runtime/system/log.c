/*  log.c - see log.h. */
#include "log.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "host.h"
#include "messages/escape.h"
#include "messages/minmax.h"
#include "messages/secret_text.h"

constexpr uint64_t PATIENCE_MS = 1'000;
constexpr uint64_t PRINT_MS = 250; /* the wait of log_print, which is called only a few times */

/*  Writes the text, or returns false if `fd` has no room within `wait_ms`. It polls first, because
 *  O_NONBLOCK would also change the descriptor for other processes. */
static bool s_put (int fd, const char *text, int wait_ms)
{
    struct pollfd item = {.fd = fd, .events = POLLOUT};
    if (fd >= 0 && poll (&item, 1, wait_ms) == 0)
        return false;
    while (write (fd, text, strlen (text)) < 0 && errno == EINTR)
        ; /* other failures cannot be reported */
    return true;
}

void log_init (log_t *self, const char *node, level_t level)
{
    snprintf (self->node, sizeof self->node, "%s", node);
    self->level = level;
    self->pin = NULL;
    self->fd = STDERR_FILENO;
    self->dropped = 0;
    pthread_mutex_init (&self->lock, NULL);
}

static bool s_is_enabled (const log_t *self, level_t level)
{
    return level <= self->level;
}

/*  Escapes the text, and quotes up to `max` bytes of the result into `to`, which holds 2 * max + 3.
 *  The backslash of \xNN is doubled like any other, because parsers of logfmt know no \x. */
static void s_quote (char *to, const char *text, size_t max)
{
    char escaped[LIMIT_SENTENCE_BYTES + 1];
    assert (max < sizeof escaped);
    *to++ = '"';
    for (const char *at = escape_text (bytes_text (text), escaped, max + 1); *at; at++) {
        if (*at == '"' || *at == '\\')
            *to++ = '\\';
        *to++ = *at;
    }
    *to++ = '"';
    *to = '\0';
}

/*  Returns the text with the name of the data folder. `copy` (LIMIT_SENTENCE_BYTES) may hold it. */
static const char *s_reveal (const log_t *self, const char *text, char *copy)
{
    if (!self->pin || !strstr (text, self->pin->path))
        return text;
    snprintf (copy, LIMIT_SENTENCE_BYTES, "%s", text);
    return folder_pin_reveal (self->pin, copy);
}

static bool s_put_line (const log_t *self, const char *who, level_t level, const char *text)
{
    uint64_t wall_ms = host_wall_ms ();
    time_t seconds = (time_t) (wall_ms / 1000);
    struct tm date;
    gmtime_r (&seconds, &date);
    char stamp[32];
    strftime (stamp, sizeof stamp, "%Y-%m-%dT%H:%M:%S", &date);
    char node[2 * LIMIT_NAME_BYTES + 3], message[2 * LIMIT_SENTENCE_BYTES + 3];
    s_quote (node, self->node, LIMIT_NAME_BYTES);
    s_quote (message, s_reveal (self, text, (char[LIMIT_SENTENCE_BYTES]){0}), LIMIT_SENTENCE_BYTES);
    char line[sizeof node + sizeof message + 128];
    snprintf (line, sizeof line, "time=%s.%03uZ level=%s node=%s thread=%s message=%s\n", stamp,
              (unsigned) (wall_ms % 1000), level_name (level), node, who,
              secret_text_hide (message));
    return s_put (self->fd, line, self->dropped ? 0 : PATIENCE_MS);
}

void log_write (const log_t *self, const char *who, level_t level, const char *text)
{
    if (!s_is_enabled (self, level))
        return;
    log_t *shared = (log_t *) self; /* Only `lock` and `dropped` change. */
    pthread_mutex_lock (&shared->lock);
    if (shared->dropped > 0) {
        char warning[LIMIT_SENTENCE_BYTES];
        snprintf (warning, sizeof warning,
                  "%lu lines of the log were dropped, because its reader had stopped",
                  shared->dropped);
        if (s_put_line (self, who, LEVEL_WARNING, warning))
            shared->dropped = 0;
    }
    if (!s_put_line (self, who, level, text))
        shared->dropped++;
    pthread_mutex_unlock (&shared->lock);
}

void log_print (const char *format, ...)
{
    char text[PIPE_BUF];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    bytes_t said = bytes_text (secret_text_hide (text));
    char escaped[PIPE_BUF];
    if (strchr (format, '\n') != strrchr (format, '\n'))
        escape_lines (said, escaped, sizeof escaped);
    else { /* No argument may add a line. */
        said.size -= said.size > 0 && said.data[said.size - 1] == '\n';
        memcpy (strchr (escape_text (said, escaped, sizeof escaped - 1), '\0'), "\n", 2);
    }
    s_put (STDERR_FILENO, escaped, PRINT_MS);
}

bytes_t log_event (const log_t *self, level_t level, const char *text)
{
    if (level > LEVEL_NOTICE || !s_is_enabled (self, level))
        return bytes_view (NULL, 0);
    char copy[LIMIT_SENTENCE_BYTES];
    text = s_reveal (self, text, copy);
    size_t size = strlen (text);
    log_event_t event = {.has = 0};
    GIVE (log_event, &event, node, bytes_text (self->node));
    GIVE (log_event, &event, time, host_wall_ms ());
    GIVE (log_event, &event, level, bytes_text (level_name (level)));
    GIVE (log_event, &event, message, bytes_view (text, MIN_OF (size, LIMIT_SENTENCE_BYTES)));
    return codec_encode_or_empty (&log_event_schema, &event, LIMIT_EVENT_BYTES);
}
