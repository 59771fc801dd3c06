/*  feed.c - see feed.h. */
#include "feed.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/print.h"

constexpr uint64_t FEED_BEAT_MS = 10'000; /* between two heartbeats */
constexpr uint64_t FEED_BLOCK_BYTES = 4096;

/*  Whether there is anything to send. */
static bool s_due (const reader_t *reader)
{
    return reader->next < reader->feed->events->next ||
           clock_now_ms () >= reader->woken_ms + FEED_BEAT_MS;
}

static void s_load (reader_t *reader)
{
    const event_feed_t *events = reader->feed->events;
    const kept_event_t *event = event_feed_find (events, reader->next);
    reader->next = event ? event->number + 1 : events->next;
    reader->text = event ? print_format ("data: %s\n\n", event->line)
                         : memory_string (":\n\n"); /* a comment */
    reader->size = strlen (reader->text);
    reader->sent = 0;
    reader->woken_ms = clock_now_ms ();
}

static ssize_t s_read (void *argument, uint64_t position, char *buffer, size_t max)
{
    (void) position;
    reader_t *reader = argument;
    if (!reader->text && !s_due (reader)) {
        reader->suspended = true;
        MHD_suspend_connection (reader->connection);
        return 0;
    }
    if (!reader->text)
        s_load (reader);
    size_t left = reader->size - reader->sent;
    size_t size = MIN_OF (left, max);
    memcpy (buffer, reader->text + reader->sent, size);
    reader->sent += size;
    if (reader->sent == reader->size) {
        free (reader->text);
        reader->text = NULL;
    }
    return (ssize_t) size;
}

static void s_close (void *argument)
{
    reader_t *reader = argument;
    free (reader->text);
    *reader = (reader_t){0};
}

struct MHD_Response *feed_open (feed_t *self, struct MHD_Connection *connection)
{
    for (size_t i = 0; i < LIMIT_WEB_STREAMS_COUNT; i++) {
        reader_t *reader = &self->readers[i];
        if (reader->connection)
            continue;
        /* The first bytes are sent at once, so that the browser sees the connection. */
        *reader = (reader_t){.feed = self, .connection = connection};
        return MHD_create_response_from_callback (MHD_SIZE_UNKNOWN, FEED_BLOCK_BYTES, s_read,
                                                  reader, s_close);
    }
    return NULL;
}

void feed_wake (feed_t *self, bool all)
{
    for (size_t i = 0; i < LIMIT_WEB_STREAMS_COUNT; i++) {
        reader_t *reader = &self->readers[i];
        if (reader->suspended && (all || s_due (reader))) {
            reader->suspended = false;
            MHD_resume_connection (reader->connection);
        }
    }
}
