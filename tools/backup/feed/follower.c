/*  follower.c - see follower.h. A connection's first pipeline place lists keys; the rest read. */
#include "follower.h"

#include <stdio.h>

#include "tools/cli/key.h"
#include "core/key/contents.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"

/* Polls at this interval keep the change logs from overflowing. */
constexpr uint64_t POLL_US = 5'000'000;
/* After this time, a round leaves its unread keys to the next one. */
constexpr uint64_t ROUND_US = 20'000'000;
constexpr uint64_t LOOK_US = 100'000; /* between two checks of `stop` */
constexpr uint64_t PACE_US = 500;     /* the max pause after a bundle, for each read in it */
#define WAITING_COUNT 4000u           /* A pass pauses while this many keys wait to be read. */

/*  This state paces the requests of one round. */
typedef struct {
    uint64_t pace_us, next_us; /* the pause for each read, and the time of the next bundle */
    uint64_t listing_us;       /* The round lists keys for a pass until this time. */
    uint64_t until_us;
    size_t failed;  /* the number of failed reads */
    size_t bundles; /* the number of bundles so far, which selects the next connection */
    bool paused;    /* The next read is not due yet. */
} pacing_t;

static bool s_sleep (follower_t *self, uint64_t us)
{
    struct pollfd item = {.fd = self->stop, .events = POLLIN};
    self->stopped = self->stopped || poll (&item, 1, (int) ((us + 999) / 1000)) > 0;
    return !self->stopped;
}

static bool s_note (follower_t *self, cw_status_t status)
{
    self->status = status;
    self->stopped = self->stopped || status != CW_OK;
    return !self->stopped;
}

bool follower_open (follower_t *self, const options_t *options)
{
    return s_note (self, member_poll_open (&self->members, options));
}

command_exit_t follower_report (const follower_t *self)
{
    if (self->status == CW_OK)
        return COMMAND_DONE;
    command_say ("%s: %s", cw_status_name (self->status), self->members.why);
    return self->status == CW_TIMEOUT ? COMMAND_LATE : COMMAND_REFUSED;
}

void follower_close (follower_t *self)
{
    member_poll_close (&self->members);
    key_scan_clear (&self->scan);
    tracker_clear (&self->tracker);
    for (size_t i = 0; i < FOLLOWER_PLACES; i++)
        bytes_clear (&self->reading[i]);
}

void follower_restart (follower_t *self)
{
    completion_t completion;
    while (self->members.pipeline && pipeline_wait (self->members.pipeline, &completion))
        bytes_clear (&self->reading[completion.place]);
    tracker_clear (&self->tracker);
    self->pass = 0;
    self->began_us = 0;
    self->stopped = false;
}

static bool s_poll (follower_t *self)
{
    AUTO (bytes_clear) bytes_t prefix = key_read_prefix (self->prefix ? self->prefix : "");
    cw_status_t status = member_poll_run (&self->members, &self->tracker, prefix);
    return s_note (self, status);
}

bool follower_poll (follower_t *self)
{
    self->began_us = clock_now_us ();
    return s_poll (self);
}

bool follower_tell (follower_t *self, uint64_t complete_ms)
{
    self->members.complete_ms = complete_ms;
    return tracker_is_whole (&self->tracker) ? s_poll (self) : !self->stopped;
}

/*  Returns how long a round may list keys. While work is left, rounds begin at this interval. */
static uint64_t s_listing_us (const follower_t *self)
{
    return MIN_OF (self->every_ms * UINT64_C (1000), POLL_US);
}

bool follower_wait (follower_t *self)
{
    uint64_t due_us = self->began_us + (self->tracker.passing || self->tracker.unread > 0
                                            ? s_listing_us (self)
                                            : self->every_ms * UINT64_C (1000));
    while (clock_now_us () + POLL_US < due_us)
        if (!s_sleep (self, POLL_US) || !s_poll (self))
            return false;
    uint64_t now_us = clock_now_us ();
    return s_sleep (self, due_us > now_us ? due_us - now_us : 0);
}

/* ---- the pass ---- */

static bool s_take_listed (void *argument, bytes_t key)
{
    follower_t *self = argument;
    tracker_take_listed (&self->tracker, key, self->scan.digest);
    return true;
}

static void s_begin_pass (follower_t *self)
{
    key_scan_clear (&self->scan);
    self->scan = (key_scan_t){.width = MEMBER_POLL_CONNECTIONS,
                              .partitions = self->members.view.status.partitions,
                              .patience_us = INT64_MAX,
                              .prefix = self->prefix,
                              .digests = true,
                              .visit = s_take_listed,
                              .argument = self};
    key_scan_begin (&self->scan);
    self->pass = self->tracker.pass;
}

/* ---- reads ---- */

/*  Fills one connection with reads. They share a bundle, which costs the nodes far less than single
 *  reads. Returns false if no key is left. */
static bool s_start_bundle (follower_t *self, pacing_t *pacing, size_t connection)
{
    pipeline_t *pipeline = self->members.pipeline;
    for (size_t depth = 1; depth < MEMBER_POLL_DEPTH; depth++) {
        size_t place = connection * MEMBER_POLL_DEPTH + depth;
        bytes_t key;
        if (!pipeline_is_idle (pipeline, place))
            continue;
        if (!tracker_next (&self->tracker, &key))
            return false;
        pacing->next_us += pacing->pace_us;
        self->reading[place] = bytes_copy (key.data, key.size);
        pipeline_get_whole (pipeline, place, key);
    }
    return true;
}

/*  Starts the reads that are due. Returns true if any request is in flight or still to be sent. */
static bool s_start_reads (follower_t *self, pacing_t *pacing, uint64_t now_us)
{
    bool busy = false, more = now_us < pacing->until_us;
    for (size_t i = 0; i < MEMBER_POLL_CONNECTIONS && more && pacing->next_us <= now_us; i++)
        more = s_start_bundle (self, pacing, pacing->bundles++ % MEMBER_POLL_CONNECTIONS);
    for (size_t place = 0; place < FOLLOWER_PLACES && !busy; place++)
        busy = !pipeline_is_idle (self->members.pipeline, place);
    pacing->paused = more && pacing->next_us > now_us;
    return busy || more;
}

/*  Returns false if the key has to be read again. */
static bool s_take_read (follower_t *self, bytes_t key, const completion_t *completion)
{
    if (completion->status == STATUS_INTERNAL) {
        AUTO_FREE char *name = key_print (key);
        if (tracker_take_damaged (&self->tracker, key))
            command_say ("internal: %s is damaged on all nodes; write it again, or delete it",
                         name);
        return true;
    }
    AUTO (whole_key_clear) whole_key_t read = {0};
    bool good = (completion->status == STATUS_OK || completion->status == STATUS_NOT_FOUND) &&
                whole_key_decode (completion->reply, &read) == 0;
    uint64_t contents = contents_hash (&read.object, self->hides_expired ? read.reply.now : 0);
    if (good && self->hides_expired && contents != contents_hash (&read.object, 0))
        tracker_take_expired (&self->tracker, key);
    if (good && tracker_take_read (&self->tracker, key, read.digest, contents) &&
        (!self->prefix || key_begins (key, self->prefix)))
        self->stopped = self->changed (self->argument, key, &read) != 0;
    return good;
}

static void s_take (follower_t *self, pacing_t *pacing, const completion_t *completion)
{
    command_exit_t result = COMMAND_DONE;
    bytes_t *key = &self->reading[completion->place];
    if (completion->message.size > 0)
        snprintf (self->members.why, sizeof self->members.why, "%.*s",
                  (int) completion->message.size, (const char *) completion->message.data);
    self->members.reason = completion->reason;
    if (completion->status == STATUS_FORBIDDEN)
        s_note (self, CW_FORBIDDEN);
    else if (completion->place % MEMBER_POLL_DEPTH != 0)
        pacing->failed += !s_take_read (self, bytes_lend (*key), completion);
    else if (key_scan_take (&self->scan, completion, &result) && result != COMMAND_DONE)
        self->pass = 0; /* The scan has given up a partition, so the next round begins another. */
    else if (self->scan.done == self->scan.partitions)
        tracker_end_pass (&self->tracker);
    bytes_clear (key);
}

/*  Tries each waiting key once, and goes on with the pass. */
static void s_sweep (follower_t *self, pacing_t *pacing)
{
    for (uint64_t look_us = 0; !self->stopped;) {
        uint64_t now_us = clock_now_us ();
        if (now_us >= look_us && s_sleep (self, 0))
            look_us = now_us + LOOK_US;
        bool lists = self->tracker.passing && self->pass > 0 && now_us < pacing->listing_us;
        if (lists && self->tracker.unread < pacing->failed + WAITING_COUNT)
            key_scan_send (&self->scan);
        if (self->stopped || (!s_start_reads (self, pacing, now_us) && !lists))
            return;
        completion_t completion;
        if (pipeline_next (self->members.pipeline, &completion,
                           pacing->paused ? pacing->next_us : look_us))
            s_take (self, pacing, &completion);
    }
}

bool follower_read (follower_t *self)
{
    tracker_t *tracker = &self->tracker;
    tracker_begin_round (tracker);
    if (!self->members.pipeline)
        return !self->stopped;
    if (tracker->passing && self->pass != tracker->pass)
        s_begin_pass (self);
    self->scan.pipeline = self->members.pipeline;
    self->scan.r = self->members.readers.r;
    /* All reads at once would delay the clients, so they are spread over most of the round. */
    uint64_t now_us = clock_now_us (), spread_us = s_listing_us (self) * 3 / 4;
    pacing_t pacing = {
        .pace_us = tracker->passing ? 0 : MIN_OF (PACE_US, spread_us / (tracker->unread + 1)),
        .next_us = now_us,
        .listing_us = now_us + s_listing_us (self),
        .until_us = now_us + ROUND_US};
    s_sweep (self, &pacing);
    tracker->position = 0;
    if (pacing.failed > 0)
        s_sweep (self, &pacing);
    return !self->stopped;
}
