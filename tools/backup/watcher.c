/*  watcher.c - see watcher.h. */
#include "watcher.h"

#define EVERY_MS 200u
#define SMALL_KEYS_COUNT 100000u /* A node of a small cluster has at most this many keys ... */
#define SMALL_BYTES (64u << 20)  /* ... and bytes. */
#define HEARTBEAT_ROUNDS 10u     /* Only a write to the stream shows that its reader has gone. */

static int s_print (void *argument, bytes_t key, const whole_key_t *read)
{
    watcher_t *self = argument;
    uint64_t printed = self->text.keys;
    fputs (self->events ? "data: " : "", self->text.file);
    text_export_add (&self->text, key, &read->object, read->reply.now);
    if (self->text.keys == printed)
        text_export_add_deleted (&self->text, key);
    fputs (self->events ? "\n" : "", self->text.file);
    return ferror (self->text.file) ? -1 : 0;
}

bool watcher_open (watcher_t *self, const options_t *options, const char *prefix, bool all)
{
    *self = (watcher_t){.follower = {.prefix = prefix,
                                     .every_ms = EVERY_MS,
                                     .hides_expired = true,
                                     .changed = s_print,
                                     .argument = self,
                                     .tracker = {.from_now = true, .quiet = !all}}};
    follower_t *follower = &self->follower;
    if (!follower_open (follower, options))
        return false;
    const status_reply_t *view = &follower->members.view.status;
    follower->tracker.no_passes =
        !all && (view->keys > SMALL_KEYS_COUNT || view->bytes > SMALL_BYTES);
    if (follower_poll (follower) && !follower->members.pipeline)
        follower->status = CW_UNAVAILABLE;
    return follower->status == CW_OK;
}

void watcher_run (watcher_t *self, FILE *file, bool events, int stop)
{
    follower_t *follower = &self->follower;
    follower->stop = stop;
    self->events = events;
    text_export_begin (&self->text, file, false, false);
    bool escaped = false;
    unsigned rounds = 0;
    do {
        if (events && rounds++ % HEARTBEAT_ROUNDS == 0)
            fputs (":\n\n", file);
        /* A reader that lists all keys after a gap needs a line when the gap is over, too. */
        if (follower->tracker.escaped != escaped && (!escaped || follower->tracker.quiet))
            fputs (events ? "data: " WATCHER_GAP "\n\n" : WATCHER_GAP "\n", file);
        escaped = follower->tracker.escaped;
    } while (follower_read (follower) && fflush (file) == 0 && follower_wait (follower) &&
             follower_poll (follower));
}
