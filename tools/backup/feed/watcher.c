/*  watcher.c - see watcher.h. */
#include "watcher.h"

constexpr uint64_t EVERY_MS = 200;
#define SMALL_KEYS_COUNT 100000u /* A node of a small cluster has at most this many keys ... */
constexpr uint64_t SMALL_BYTES = 64 << 20; /* ... and bytes. */
#define HEARTBEAT_ROUNDS 10u /* Only a write to the stream shows that its reader has gone. */
/* A node that starts may refuse tokens for a shorter time. */
constexpr uint64_t REFUSED_MS = 10'000;

static int s_print (void *argument, bytes_t key, const whole_key_t *read)
{
    watcher_t *self = argument;
    if (self->selection && !key_selection_take (self->selection, key))
        return 0;
    uint64_t printed = self->text.keys;
    fputs (self->events ? "data: " : "", self->text.file);
    text_export_add (&self->text, key, &read->object, read->reply.now);
    if (self->text.keys == printed)
        text_export_add_deleted (&self->text, key);
    fputs (self->events ? "\n" : "", self->text.file);
    return ferror (self->text.file) ? -1 : 0;
}

bool watcher_open (watcher_t *self, const options_t *options, const char *prefix, bool all,
                   bool marks)
{
    *self = (watcher_t){
        .follower = {.prefix = prefix,
                     .every_ms = EVERY_MS,
                     .hides_expired = true,
                     .changed = s_print,
                     .argument = self,
                     .tracker = {.from_now = true, .quiet = !all, .every_change = true}},
        .all = all,
        .marks = marks};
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

static void s_say (watcher_t *self, const char *line)
{
    fprintf (self->text.file, self->events ? "data: %s\n\n" : "%s\n", line);
}

static void s_tell_gap (watcher_t *self)
{
    const tracker_t *tracker = &self->follower.tracker;
    /* A client may fetch a key during a gap, and the watcher may miss its next change. So the
     * end of a gap gets a line as well, unless only one poll has failed and a pass mends that. */
    if (tracker->escaped ? self->escapes == 0 : self->escapes > (tracker->quiet ? 0 : 1))
        s_say (self, WATCHER_GAP);
    self->escapes = tracker->escaped ? self->escapes + 1 : 0;
    self->complete = self->complete && !tracker->escaped;
}

/*  Returns false if the file cannot be written. */
static bool s_end_round (watcher_t *self)
{
    if (self->all && self->marks && !self->complete && tracker_is_whole (&self->follower.tracker)) {
        s_say (self, "{\"complete\":true}");
        self->complete = true;
    }
    return fflush (self->text.file) == 0;
}

/*  Returns false if a stream has to end. Its reader cannot see the log that names the refusal. */
static bool s_is_admitted (watcher_t *self)
{
    follower_t *follower = &self->follower;
    if (!self->events || !follower->members.refusal_logged)
        self->refused_ms = 0;
    else if (self->refused_ms == 0)
        self->refused_ms = clock_now_ms ();
    else if (clock_now_ms () >= self->refused_ms + REFUSED_MS)
        follower->status = CW_FORBIDDEN;
    return follower->status == CW_OK;
}

void watcher_run (watcher_t *self, FILE *file, bool events, int stop)
{
    follower_t *follower = &self->follower;
    follower->stop = stop;
    self->events = events;
    text_export_begin (&self->text, file, false, false);
    if (self->marks)
        s_say (self, "{\"ready\":true}");
    unsigned rounds = 0;
    do {
        if (events && rounds++ % HEARTBEAT_ROUNDS == 0)
            fputs (":\n\n", file);
        s_tell_gap (self);
    } while (fflush (file) == 0 && follower_read (follower) && s_end_round (self) &&
             follower_wait (follower) && follower_poll (follower) && s_is_admitted (self));
}
