/*  cmd_monitor.c - `cartwheel monitor [TOPIC ...]`: prints events until it is interrupted.
 *
 *  Without --monitor and $CARTWHEEL_MONITOR, it asks each node for its stream's endpoint
 *  (stream.h). A terminal gets sentences (event_digest.h). A pipe or a file gets one line for each
 *  event, because scripts read those.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/cli/broadcast.h"
#include "tools/cli/command.h"
#include "tools/cli/connect.h"
#include "event_digest.h"
#include "event_text.h"
#include "tools/cli/interrupt.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/skim.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "stream_set.h"

#define MAX_TOPICS_COUNT 64

typedef struct {
    const options_t *options;
    stream_set_t streams;
    const char *topics[MAX_TOPICS_COUNT + 1]; /* that are subscribed to; none: all */
    event_digest_t *digest;                   /* NULL: each event is printed as it is */
    char *why;                                /* why a node did not report its stream, or NULL */
} listener_t;

static void s_clear (listener_t *self)
{
    event_digest_destroy (&self->digest);
    stream_set_clear (&self->streams);
    free (self->why);
}

/*  Returns NULL after a message. */
static source_t *s_add (listener_t *self, const char *endpoint, const uint8_t *key)
{
    if (self->options->certificate && !key) {
        command_say ("%s has no --server-key; give one --node and one --server-key for each node",
                     endpoint);
        return NULL;
    }
    source_t *source = stream_set_add (&self->streams, endpoint, key);
    if (!source)
        command_say ("invalid monitor endpoint \"%s\"; give --monitor the address from the node's "
                     "setting listen/monitor",
                     endpoint ? endpoint : "");
    return source;
}

/*  Asks the nodes for the endpoints of their streams, and adds those. */
static int s_add_nodes (listener_t *self, broadcast_t *nodes)
{
    broadcast_run (nodes, "status",
                   (uint32_t) MIN_OF ((uint32_t) self->options->timeout_ms, BROADCAST_BRIEF_MS));
    for (size_t i = 0; i < nodes->count; i++) {
        const contact_t *node = &nodes->members[i]->contact;
        if (node->status != CW_OK && !self->why)
            self->why = memory_string (cw_error (node->client));
        if (nodes->members[i]->stranger)
            continue;
        AUTO_FREE char *endpoint = stream_endpoint (node->endpoint, node->answer.status.monitor);
        source_t *source = s_add (self, endpoint, node->key.public_key);
        if (!source)
            return -1;
        source->member = memory_string (nodes->members[i]->name);
    }
    return 0;
}

static command_exit_t s_list_members (broadcast_t *nodes)
{
    AUTO (cw_destroy) cw_client_t *client = connect_cluster (nodes->options);
    if (!client)
        return COMMAND_USAGE;
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    broadcast_update (nodes, &answer.status, false);
    return result;
}

/*  Adds the streams of --monitor, or else lists each --node. */
static command_exit_t s_list_given (listener_t *self, broadcast_t *nodes)
{
    const options_t *options = self->options;
    const char *given = options_text (options, "--monitor");
    if (!given)
        given = getenv ("CARTWHEEL_MONITOR");
    bool derive = !given || !*given;
    AUTO_FREE char *list = memory_string (derive ? options->endpoints : given);
    char *state = NULL;
    for (char *word = strtok_r (list, " ", &state); word; word = strtok_r (NULL, " ", &state)) {
        const uint8_t *key = connect_server_key (options, self->streams.count + nodes->count);
        if (derive && (key || !options->certificate))
            broadcast_add (nodes, (bytes_t){0}, word, key);
        else if (!s_add (self, word, key))
            return COMMAND_USAGE;
    }
    return COMMAND_DONE;
}

/*  Whether the topic matches exactly. A subscription also passes topics that only begin with it. */
static bool s_is_among (const char *const *topics, size_t count, bytes_t topic)
{
    for (size_t i = 0; i < count; i++)
        if (bytes_equal (topic, bytes_text (topics[i])))
            return true;
    return count == 0;
}

/*  Chooses the form of the output, and the topics that it needs. */
static void s_choose_form (listener_t *self)
{
    const options_t *options = self->options;
    size_t count = options->count;
    for (size_t i = 0; i < count; i++)
        self->topics[i] = options->arguments[i];
    if (options_given (options, "--readable") ||
        (isatty (STDOUT_FILENO) && !options->json && !options_given (options, "--short"))) {
        digest_stats_t stats = {.figures = count > 0 &&
                                           s_is_among (self->topics, count, bytes_text ("stats")),
                                .hints = s_is_among (self->topics, count, bytes_text ("handoff"))};
        self->digest = event_digest_new (stdout, stats);
        if (count > 0 && stats.hints && !stats.figures)
            self->topics[count++] = "stats"; /* Only this topic shows that hints wait. */
    }
    self->streams.topics = self->topics;
    self->streams.topics_count = count;
}

static void s_print (const listener_t *self, bytes_t topic, bytes_t body)
{
    const options_t *options = self->options;
    json_auto_t *event = NULL;
    if (!skim_check (body, LIMIT_NESTING_DEPTH, LIMIT_REQUEST_ITEMS))
        event = print_json (body);
    if (!json_is_object (event)) {
        command_say ("ignored a malformed event");
        return;
    }
    AUTO_FREE char *name = print_text (topic, true);
    json_object_set_new (event, "topic", json_string (name));
    if (options->json)
        print_json_line (json_incref (event), stdout, 0);
    else if (self->digest)
        event_digest_add (self->digest, event, clock_now_ms ());
    else if (options_given (options, "--short"))
        event_print_short (event);
    else
        event_print (event);
    fflush (stdout);
}

/*  Prints a bounded number of received events. Returns whether more may be pending. */
static bool s_take (const listener_t *self, stream_t *stream)
{
    bytes_t topic, body;
    for (size_t i = 0; i < LIMIT_DRAIN_MESSAGES; i++) {
        if (!stream_receive (stream, &topic, &body))
            return false;
        if (s_is_among (self->topics, self->streams.topics_count, topic))
            s_print (self, topic, body);
    }
    return true;
}

/*  Reports when a stream ends or resumes. Otherwise a dead node would look like an idle one. */
static void s_look (source_t *source)
{
    bool up = stream_open (&source->stream);
    const zmtp_t *zmtp = source->stream.zmtp;
    bool refused = zmtp_status (zmtp).stage == ZMTP_REFUSED;
    if (refused && !source->refused)
        command_say ("no events come from %s: %s", source->stream.endpoint,
                     zmtp_status (zmtp).failure);
    source->refused = !up && (refused || source->refused);
    source->denied = zmtp_status (zmtp).is_denied || (refused && source->denied);
    if (up == source->up)
        return;
    source->up = up;
    if (!up || source->lost)
        command_say ("the stream of events from %s %s", source->stream.endpoint,
                     up ? "is back" : "has ended; waiting for it to return");
    source->lost = !up;
}

/*  Returns true, and says so, if all nodes refuse the token. */
static bool s_is_denied (const listener_t *self)
{
    for (size_t i = 0; i < self->streams.count; i++)
        if (!self->streams.sources[i].denied)
            return false;
    command_say ("forbidden: this token is unknown, was removed, or may not monitor the cluster; "
                 "use a token made with --monitor");
    return true;
}

/*  Polls the streams for `max_ms`; -1: without a limit. With a descriptor for `signals`, returns
 *  true if a signal has come, or the reader of a pipe has gone. */
static bool s_wait (const listener_t *self, int signals, int max_ms)
{
    enum { SIGNALS, READER, STREAMS };
    AUTO_FREE struct pollfd *items = memory_new (STREAMS + self->streams.count, sizeof *items);
    items[SIGNALS] = (struct pollfd){.fd = signals, .events = POLLIN};
    items[READER] = (struct pollfd){.fd = signals < 0 ? -1 : STDOUT_FILENO};
    for (size_t i = 0; i < self->streams.count; i++) {
        items[STREAMS + i] = stream_pollfd (&self->streams.sources[i].stream);
        /* A read may have met the end of a stream that was up at the last look. */
        bool up = self->streams.sources[i].up && zmtp_ready (self->streams.sources[i].stream.zmtp);
        if (!up && (max_ms < 0 || max_ms > STREAM_TICK_MS))
            max_ms = STREAM_TICK_MS;
    }
    poll (items, STREAMS + self->streams.count, max_ms);
    return items[SIGNALS].revents || items[READER].revents;
}

/*  Waits for the first connection, so that a wrong endpoint causes an error. */
static command_exit_t s_wait_connected (listener_t *self)
{
    uint64_t until_ms = clock_now_ms () + (uint64_t) self->options->timeout_ms;
    for (uint64_t now_ms = 0; now_ms < until_ms; now_ms = clock_now_ms ()) {
        for (size_t i = 0; i < self->streams.count; i++) {
            source_t *source = &self->streams.sources[i];
            if (stream_open (&source->stream))
                return COMMAND_DONE;
            source->denied |= zmtp_status (source->stream.zmtp).is_denied;
        }
        if (s_is_denied (self))
            return COMMAND_REFUSED;
        s_wait (self, -1, STREAM_TICK_MS);
    }
    const stream_t *first = &self->streams.sources[0].stream;
    if (zmtp_status (first->zmtp).stage > ZMTP_UNCONNECTED)
        command_say ("no_node: cannot receive events from %s within %d ms: %s", first->endpoint,
                     self->options->timeout_ms, zmtp_status (first->zmtp).failure);
    else if (self->why)
        command_say ("no_node: cannot receive events from any node within %d ms: %s",
                     self->options->timeout_ms, self->why);
    else
        command_say ("no_node: cannot receive events from any node within %d ms; set "
                     "listen/monitor in the node's configuration, and give --monitor that address",
                     self->options->timeout_ms);
    return COMMAND_REFUSED;
}

/*  Does the work that depends on time. Returns the ms until the next such work, or -1. */
static int s_tick (listener_t *self)
{
    int max_ms = -1;
    if (options_given (self->options, "--all"))
        max_ms = stream_set_track (&self->streams, clock_now_ms ());
    if (self->digest && event_digest_print (self->digest, clock_now_ms ()))
        max_ms = max_ms < 0 ? STREAM_TICK_MS : MIN_OF (max_ms, STREAM_TICK_MS);
    return max_ms;
}

static command_exit_t s_follow (listener_t *self, int signals)
{
    bool greets = self->digest != NULL; /* A healthy cluster may have nothing to tell for hours. */
    for (;;) {
        bool more = false;
        for (size_t i = 0; i < self->streams.count; i++) {
            s_look (&self->streams.sources[i]);
            more |= s_take (self, &self->streams.sources[i].stream);
        }
        if (s_is_denied (self))
            return COMMAND_REFUSED;
        if (greets)
            command_say ("waiting for events from %zu node%s; press Ctrl-C to stop",
                         self->streams.count, self->streams.count == 1 ? "" : "s");
        greets = false;
        int max_ms = s_tick (self);
        if (ferror (stdout) || s_wait (self, signals, more ? 0 : max_ms))
            return COMMAND_DONE;
    }
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    if (!event_topics (options))
        return COMMAND_USAGE;
    AUTO (s_clear) listener_t self = {.options = options, .streams.nodes.options = options};
    s_choose_form (&self);
    broadcast_t *nodes = &self.streams.nodes;
    bool all = options_given (options, "--all");
    command_exit_t result = all ? s_list_members (nodes) : s_list_given (&self, nodes);
    if (result != COMMAND_DONE)
        return result;
    if (s_add_nodes (&self, nodes))
        return COMMAND_USAGE;
    if (!all)
        broadcast_clear (nodes);
    if (self.streams.count == 0) {
        command_say ("no endpoint was given; give --monitor the address from the node's setting "
                     "listen/monitor");
        return COMMAND_USAGE;
    }
    result = s_wait_connected (&self);
    if (result != COMMAND_DONE)
        return result;
    int signals = interrupt_open (0);
    result = s_follow (&self, signals);
    close (signals);
    return result;
}

static const char *s_check (const options_t *options)
{
    if (options_given (options, "--short") && options->json)
        return "--short and --json cannot be used together";
    if (options_given (options, "--readable") &&
        (options_given (options, "--short") || options->json))
        return "--readable cannot be used together with --short or --json";
    if (options_given (options, "--all") && options_given (options, "--monitor"))
        return "--all and --monitor cannot be used together";
    return NULL;
}

static const option_t s_options[] = {
    {"--all", .help = "follow all members, including those that join later"},
    {"--readable", .help = "print sentences, as at a terminal, also to a pipe or a file"},
    {"--short", .help = "print short lines, without the date and most labels"},
    {"--monitor", "ENDPOINT",
     .help = "endpoint at which a node publishes its events (default: $CARTWHEEL_MONITOR, or the "
             "one that the node reports)",
     .once = true},
    {0},
};

const command_t command_monitor = {
    .name = "monitor",
    .synopsis = "[TOPIC ...]",
    .summary = "Print events as they happen",
    .help =
        "The topics are stats, member, peer, transfer, handoff, repair, store, log and slow. Press "
        "Ctrl-C to stop.\n\n"
        "At a terminal, events are printed as short sentences, and bursts are summed up. "
        "Statistics (rates and p99.9 latencies) appear only if you name the topic stats. A pipe or "
        "a file gets one line "
        "for each event, by default of all topics. With --json, each line is one JSON object.",
    .example = "  cartwheel monitor --all member log\n",
    .options = s_options,
    .completions = "stats member peer transfer handoff repair store log slow",
    .completes_all = true,
    .max_arguments = MAX_TOPICS_COUNT,
    .json = true,
    .offline = true,
    .check = s_check,
    .run = s_run,
};
