/*  syncer.c - syncer and checkpointer, the two threads that wait for the disk in place of the
 *  replica (helpers.h; docs/develop/keys.md, durability).
 *
 *  Group commit: the syncer drains its mailbox, flushes once for the highest requested commit, and
 *  tells the replica. Requests that arrive meanwhile wait for the next flush. Commits without a
 *  waiting request are flushed within sync_ms. While nothing is written, the syncer sleeps. A
 *  checkpoint takes up to a second, so it has its own thread and delays no flush.
 */
#include "helpers.h"

#include <inttypes.h>
#include <unistd.h>

#include "messages/memory.h"
#include "messages/request.h"
#include "store/control_file.h"
#include "store/store.h"
#include "host.h"

#define CHECKPOINT_INTERVAL_US 250000u /* a fast disk takes much of the log in a second */
#define REMEMBERED_US 60000000u        /* the longest time that the result of a backup is kept */

/* ---- syncer ---- */

typedef struct {
    store_t *store;
    uint64_t period_us; /* between two flushes without a waiting request */
    uint64_t due_us;    /* when the next of them may be */
    uint64_t wanted;    /* the highest sequence that was asked for */
    bool asked;         /* a request waits for the flush */
    bool written;       /* there is something to flush */
} syncer_t;

static void *syncer_create (const setup_t *setup)
{
    syncer_t *self = memory_new (1, sizeof *self);
    self->store = setup->store;
    self->period_us = (uint64_t) setup->settings->sync_ms * 1000;
    return self;
}

static bool s_flush (syncer_t *self, effects_t *effects)
{
    if (store_flush (self->store) == STORE_OK)
        return true;
    effects_halt (effects, "%s", store_error (self->store));
    return false;
}

static void s_answer (syncer_t *self, uint64_t now_us, effects_t *effects)
{
    self->asked = self->written = false;
    self->due_us = now_us + self->period_us; /* later commits are not in this flush */
    if (!s_flush (self, effects))
        return;
    message_t *message = message_new (MESSAGE_synced);
    message->synced.sequence = self->wanted;
    effects_send_here (effects, ROLE_REPLICA, &message);
}

static void syncer_step (void *core, const event_t *event, effects_t *effects)
{
    syncer_t *self = core;
    if (event->kind == EVENT_MESSAGE && event->message->type == MESSAGE_sync) {
        if (event->message->sync.sequence > self->wanted)
            self->wanted = event->message->sync.sequence;
        /* Also for a sequence that is on disk: the answer may have been lost. */
        self->asked = self->asked || !event->message->sync.later;
        self->written = true;
    } else if (event->kind == EVENT_DRAINED &&
               (self->asked || (self->written && event->now_us >= self->due_us)))
        s_answer (self, event->now_us, effects);
    else if (event->kind == EVENT_STOP)
        s_flush (self, effects);
    if (self->written && event->kind == EVENT_DRAINED)
        effects_wake (effects, self->due_us);
}

static void s_destroy (void **core_p)
{
    free (*core_p);
    *core_p = NULL;
}

const role_t syncer_role = {
    .id = ROLE_SYNCER, .create = syncer_create, .step = syncer_step, .destroy = s_destroy};

/* ---- checkpointer ---- */

typedef struct {
    store_t *store;
    char node[LIMIT_NAME_BYTES + 1];
    uint64_t recovery_us;
    bytes_t folder;          /* of the last backup; empty: there was none */
    delegated_reply_t reply; /* its result */
    uint64_t ended_us;       /* its end */
    uint64_t took_us;        /* its duration */
} checkpointer_t;

static void *checkpointer_create (const setup_t *setup)
{
    const helper_setup_t *more = (const helper_setup_t *) setup;
    checkpointer_t *self = memory_new (1, sizeof *self);
    self->store = setup->store;
    snprintf (self->node, sizeof self->node, "%s", setup->settings->name);
    self->recovery_us = more->recovery_us;
    return self;
}

static void s_publish (const checkpointer_t *self, const char *name, uint64_t took_us,
                       const char *text, uint64_t wall_ms, effects_t *effects)
{
    store_event_t event = {.has = 0};
    GIVE (store_event, &event, node, bytes_text (self->node));
    GIVE (store_event, &event, time, wall_ms);
    GIVE (store_event, &event, event, bytes_text (name));
    GIVE (store_event, &event, took, took_us / 1000);
    GIVE (store_event, &event, message, bytes_text (text));
    effects_publish (effects, "store", &store_event_schema, &event);
}

static void checkpointer_destroy (void **core_p)
{
    checkpointer_t *self = *core_p;
    bytes_clear (&self->folder);
    codec_clear (&delegated_reply_schema, &self->reply);
    s_destroy (core_p);
}

static void s_tell_recovery (const checkpointer_t *self, const event_t *event, effects_t *effects)
{
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text, "the store is open; recovery took %" PRIu64 " ms",
              self->recovery_us / 1000);
    effects_log (effects, LEVEL_INFO, "%s", text);
    s_publish (self, "recovery", self->recovery_us, text, event->wall_ms, effects);
}

static void s_checkpoint (const checkpointer_t *self, const event_t *event, effects_t *effects)
{
    bool done = false;
    uint64_t began_us = host_now_us ();
    if (store_checkpoint (self->store, false, &done) != STORE_OK) {
        effects_halt (effects, "%s", store_error (self->store));
        return;
    }
    if (!done)
        return;
    uint64_t took_us = host_now_us () - began_us;
    effects_log (effects, LEVEL_INFO, "a checkpoint took %" PRIu64 " ms", took_us / 1000);
    s_publish (self, "checkpoint", took_us, "the log has been applied to the databases",
               event->wall_ms + took_us / 1000, effects);
}

/* ---- backup: in this thread, so that no checkpoint runs meanwhile ---- */

static void s_back_up (checkpointer_t *self, const event_t *event, effects_t *effects)
{
    char folder[LIMIT_PATH_BYTES + 1], why[LIMIT_SENTENCE_BYTES] = "", text[LIMIT_SENTENCE_BYTES];
    bytes_t name = event->message->delegated.folder;
    uint64_t bytes = 0, began_us = host_now_us ();
    snprintf (folder, sizeof folder, "%.*s", (int) name.size, (const char *) name.data);
    status_t status = store_backup (self->store, folder, &bytes, why);
    self->ended_us = host_now_us ();
    uint64_t took_us = self->took_us = self->ended_us - began_us;
    bytes_clear (&self->folder);
    self->folder = bytes_copy (name.data, name.size);
    codec_clear (&delegated_reply_schema, &self->reply);
    self->reply = (delegated_reply_t){
        .status = (uint8_t) status, .message = bytes_copy (why, strlen (why)), .bytes = bytes};
    if (status == STATUS_OK)
        snprintf (text, sizeof text,
                  "a backup of %" PRIu64 " MB is in %.512s; it took %" PRIu64 " ms", bytes >> 20,
                  folder, took_us / 1000);
    else
        snprintf (text, sizeof text, "no backup was made: %.900s", why);
    effects_log (effects, status == STATUS_OK ? LEVEL_NOTICE : LEVEL_WARNING, "%s", text);
    s_publish (self, "backup", took_us, text, event->wall_ms + took_us / 1000, effects);
    if (status == STATUS_INTERNAL) { /* a page may be damaged */
        message_t *scrub = message_new (MESSAGE_delegated);
        scrub->delegated.op = OP_SCRUB;
        effects_send_here (effects, ROLE_REPLICA, &scrub);
    }
}

/*  Whether the request repeats the last backup, whose result was not delivered. It does not if the
 *  copy was removed. A failure is kept only for as long as the backup took: a prompt refusal was
 *  delivered, and its cause may be gone. */
static bool s_is_asked_again (const checkpointer_t *self, const delegated_t *delegated,
                              uint64_t now_us)
{
    if (!bytes_equal (delegated->folder, self->folder) || now_us > self->ended_us + REMEMBERED_US)
        return false;
    char note[LIMIT_PATH_BYTES + sizeof CONTROL_FILE_NAME + 1]; /* the last file of a copy */
    snprintf (note, sizeof note, "%.*s/" CONTROL_FILE_NAME, (int) self->folder.size,
              (const char *) self->folder.data);
    return self->reply.status == STATUS_OK ? access (note, F_OK) == 0
                                           : now_us < self->ended_us + self->took_us;
}

/*  A backup may outlast its request. A repeated request waits in the mailbox, and gets the
 *  result. */
static void s_delegated (checkpointer_t *self, const event_t *event, effects_t *effects)
{
    const delegated_t *delegated = &event->message->delegated;
    if (!s_is_asked_again (self, delegated, event->now_us))
        s_back_up (self, event, effects);
    message_t *message = message_new (MESSAGE_delegated_reply);
    codec_copy (&delegated_reply_schema, &self->reply, &message->delegated_reply);
    message->delegated_reply.request = delegated->request;
    effects_send_here (effects, ROLE_COORDINATOR, &message);
    if (host_now_us () <
        delegated->deadline_us) /* delivered: the next request starts a new backup */
        bytes_clear (&self->folder);
}

static void checkpointer_step (void *core, const event_t *event, effects_t *effects)
{
    checkpointer_t *self = core;
    if (event->kind == EVENT_MESSAGE && event->message->type == MESSAGE_delegated)
        s_delegated (self, event, effects);
    if (event->kind == EVENT_START)
        s_tell_recovery (self, event, effects);
    if (event->kind == EVENT_TICK)
        s_checkpoint (self, event, effects);
    if (event->kind == EVENT_START || event->kind == EVENT_TICK)
        effects_wake (effects, event->now_us + CHECKPOINT_INTERVAL_US);
}

const role_t checkpointer_role = {.id = ROLE_CHECKPOINTER,
                                  .create = checkpointer_create,
                                  .step = checkpointer_step,
                                  .destroy = checkpointer_destroy};
