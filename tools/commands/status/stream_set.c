/*  stream_set.c - see stream_set.h. */
#include "stream_set.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"

constexpr uint64_t ROUND_MS = 1'000;

source_t *stream_set_add (stream_set_t *self, const char *endpoint, const uint8_t *key)
{
    source_t source = {.up = false};
    if (!endpoint || stream_begin (&source.stream, endpoint, self->nodes.options->certificate, key))
        return NULL;
    source.stream.topics = self->topics;
    source.stream.topics_count = self->topics_count;
    self->sources = memory_resize (self->sources, self->count + 1, sizeof *self->sources);
    self->sources[self->count] = source;
    return &self->sources[self->count++];
}

void stream_set_remove (stream_set_t *self, source_t *source)
{
    source_t *last = &self->sources[--self->count];
    stream_end (&source->stream);
    free (source->member);
    memmove (source, source + 1, (size_t) (last - source) * sizeof *source);
}

void stream_set_clear (stream_set_t *self)
{
    while (self->count > 0)
        stream_set_remove (self, self->sources);
    free (self->sources);
    self->sources = NULL;
    broadcast_clear (&self->nodes);
}

static source_t *s_source_of (const stream_set_t *self, const char *member)
{
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->sources[i].member, member))
            return &self->sources[i];
    return NULL;
}

static source_t *s_source_at (const stream_set_t *self, const char *endpoint)
{
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->sources[i].stream.endpoint, endpoint))
            return &self->sources[i];
    return NULL;
}

/*  An endpoint has one stream only, or a member that takes the address of a dead one would be heard
 *  twice. */
static void s_follow (stream_set_t *self, const callee_t *member, const char *endpoint,
                      bool answers)
{
    const uint8_t *key = member->contact.key.public_key;
    source_t *own = s_source_of (self, member->name), *there = s_source_at (self, endpoint);
    if ((own && own->up) || (!answers && (own || there)))
        return;
    if (own && own != there) { /* The member has moved. */
        stream_set_remove (self, own);
        there = s_source_at (self, endpoint);
    }
    if (there && self->nodes.options->certificate &&
        memcmp (there->stream.key, key, CW_KEY_BYTES) != 0) {
        stream_set_remove (self, there);
        there = NULL;
    }
    if (there || (there = stream_set_add (self, endpoint, key)) != NULL) {
        free (there->member);
        there->member = memory_string (member->name);
    }
}

void stream_set_follow (stream_set_t *self, const callee_t *member, bytes_t monitor, bool answers)
{
    AUTO_FREE char *endpoint = stream_endpoint (member->contact.endpoint, monitor);
    if (endpoint)
        s_follow (self, member, endpoint, answers);
}

static bool s_is_present (const status_reply_t *view, const char *name)
{
    const member_status_t *member = node_view_find (view, bytes_text (name));
    return member && !node_view_is_gone (member);
}

/*  A stream that is still connected stays, because the view may lag behind. */
static void s_take_view (stream_set_t *self, const status_reply_t *view)
{
    broadcast_update (&self->nodes, view, false);
    for (size_t i = self->count; i-- > 0 && self->count > 1;)
        if (!self->sources[i].up && !s_is_present (view, self->sources[i].member))
            stream_set_remove (self, &self->sources[i]);
}

static void s_end_round (stream_set_t *self)
{
    AUTO (answer_clear) answer_t view = {0};
    bool has_view = false;
    for (size_t i = 0; i < self->nodes.count; i++) {
        /* The member whose turn it is comes first, so that no view is preferred for ever. */
        callee_t *member = self->nodes.members[(self->turn + i) % self->nodes.count];
        if (member->skipped || member->stranger)
            continue;
        stream_set_follow (self, member, member->contact.answer.status.monitor, member->answered);
        const member_status_t *own =
            member->answered ? node_view_own (&member->contact.answer.status) : NULL;
        if (!has_view && own && !node_view_is_gone (own)) {
            answer_move (&view, &member->contact.answer);
            has_view = true;
        }
    }
    if (has_view)
        s_take_view (self, &view.status);
}

static void s_begin_round (stream_set_t *self)
{
    self->turn++;
    for (size_t i = 0; i < self->nodes.count; i++) {
        callee_t *member = self->nodes.members[i];
        const source_t *source = s_source_of (self, member->name);
        bool wanted = !source || !source->up;
        member->skipped = i != self->turn % self->nodes.count && !(wanted && member->reachable);
    }
    broadcast_start (&self->nodes, "status", BROADCAST_BRIEF_MS);
}

int stream_set_track (stream_set_t *self, uint64_t now_ms)
{
    if (!self->asking && now_ms < self->ask_ms)
        return (int) (self->ask_ms - now_ms);
    if (!self->asking)
        s_begin_round (self);
    self->asking = broadcast_work (&self->nodes, NULL) > 0;
    if (self->asking)
        return BROADCAST_POLL_MS;
    s_end_round (self);
    self->ask_ms = now_ms + ROUND_MS;
    return STREAM_TICK_MS; /* A new stream has yet to connect. */
}
