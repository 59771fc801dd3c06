/*  event_feed.c - see event_feed.h. */
#include "event_feed.h"

#include <stdlib.h>
#include <string.h>

#include "messages/skim.h"
#include "tools/cli/command.h"
#include "tools/cli/connect.h"
#include "tools/common/print.h"

constexpr uint64_t EVENTS_FOLLOW_MS = 500; /* between two updates of the list of streams */

int event_feed_begin (event_feed_t *self, const char *monitor, const options_t *options)
{
    *self = (event_feed_t){.monitor = monitor, .streams.nodes.options = options};
    if (!monitor || stream_set_add (&self->streams, monitor, connect_server_key (options, 0)))
        return 0;
    command_say (
        "invalid monitor endpoint \"%s\"; give the address from the node's setting listen/monitor",
        monitor);
    return -1;
}

size_t event_feed_poll (const event_feed_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->streams.count; i++)
        items[i] = stream_pollfd (&self->streams.sources[i].stream);
    return self->streams.count;
}

void event_feed_end (event_feed_t *self)
{
    stream_set_clear (&self->streams);
    for (size_t ring = 0; ring < sizeof self->rings / sizeof *self->rings; ring++)
        for (size_t i = 0; i < LIMIT_WEB_EVENTS_COUNT; i++)
            free (self->rings[ring].events[i].line);
    *self = (event_feed_t){0};
}

/* ---- choosing the streams ---- */

/*  The events of a node that has left, or of another cluster at its address, are not ours. */
static bool s_is_followed (const poller_t *poller, const target_t *target)
{
    return target->answered_ms > 0 && !target->left && !target->callee.stranger &&
           poller_shows (poller, target);
}

static bool s_is_wanted (const poller_t *poller, const source_t *source)
{
    for (size_t i = 0; i < poller->count; i++)
        if (!strcmp (poller->targets[i]->callee.name, source->member) &&
            s_is_followed (poller, poller->targets[i]))
            return true;
    return false;
}

static void s_follow (stream_set_t *streams, const poller_t *poller)
{
    for (size_t i = streams->count; i-- > 0;)
        if (!s_is_wanted (poller, &streams->sources[i]))
            stream_set_remove (streams, &streams->sources[i]);
    for (size_t i = 0; i < poller->count; i++) {
        const target_t *target = poller->targets[i];
        if (s_is_followed (poller, target))
            stream_set_follow (streams, &target->callee, poller_status (target)->monitor,
                               poller_answers (target));
    }
}

/* ---- receiving events ---- */

static bool s_is_routine (bytes_t topic, bytes_t body)
{
    log_event_t event;
    if (bytes_equal (topic, bytes_text ("log")))
        return codec_decode (&log_event_schema, body, &event, NULL) == 0 &&
               bytes_equal (event.level, bytes_text ("notice"));
    return !bytes_equal (topic, bytes_text ("peer")) && !bytes_equal (topic, bytes_text ("member"));
}

static void s_keep (event_feed_t *self, bytes_t topic, bytes_t body)
{
    bool routine = s_is_routine (topic, body);
    json_t *event = print_json (body);
    json_object_set_new (event, "topic", print_json_text (topic));
    json_object_set_new (event, "routine", json_boolean (routine));
    event_ring_t *ring = &self->rings[routine];
    free (ring->events[ring->next].line);
    ring->events[ring->next] = (kept_event_t){self->next++, json_dumps (event, JSON_COMPACT)};
    ring->next = (ring->next + 1) % LIMIT_WEB_EVENTS_COUNT;
    json_decref (event);
}

const kept_event_t *event_feed_find (const event_feed_t *self, uint64_t number)
{
    const kept_event_t *found = NULL;
    for (size_t ring = 0; ring < sizeof self->rings / sizeof *self->rings; ring++)
        for (size_t i = 0; i < LIMIT_WEB_EVENTS_COUNT; i++) {
            const kept_event_t *event = &self->rings[ring].events[i];
            if (event->line && event->number >= number && (!found || event->number < found->number))
                found = event;
        }
    return found;
}

/*  Whether the event is a figure, a slow request or an intermediate step of a transfer. The page
 *  shows those as current state, not in the list of events. */
static bool s_passing (bytes_t topic, bytes_t body)
{
    transfer_event_t event;
    if (!bytes_equal (topic, bytes_text ("transfer")))
        return bytes_equal (topic, bytes_text ("stats")) ||
               bytes_equal (topic, bytes_text ("slow"));
    return codec_decode (&transfer_event_schema, body, &event, NULL) == 0 &&
           !bytes_equal (event.phase, bytes_text ("done")) &&
           !bytes_equal (event.phase, bytes_text ("aborted"));
}

static void s_take (event_feed_t *self, poller_t *poller, bytes_t topic, bytes_t body)
{
    member_event_t event; /* Each event has its `node`, and other fields are ignored. */
    if (skim_check (body, LIMIT_NESTING_DEPTH, LIMIT_REQUEST_ITEMS) ||
        codec_decode (&member_event_schema, body, &event, NULL) != 0 || event.node.size == 0)
        return;
    poller_note_event (poller, event.node);
    if (!s_passing (topic, body))
        s_keep (self, topic, body);
}

void event_feed_work (event_feed_t *self, poller_t *poller)
{
    for (size_t i = 0; i < self->streams.count; i++) {
        stream_t *stream = &self->streams.sources[i].stream;
        bytes_t topic, body;
        self->streams.sources[i].up = stream_open (stream);
        for (size_t j = 0; j < LIMIT_DRAIN_MESSAGES && stream_receive (stream, &topic, &body); j++)
            s_take (self, poller, topic, body);
    }
    uint64_t now_ms = clock_now_ms ();
    if (self->monitor || now_ms < self->due_ms)
        return;
    s_follow (&self->streams, poller);
    self->due_ms = now_ms + EVENTS_FOLLOW_MS;
}
