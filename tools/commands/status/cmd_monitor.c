/*  cmd_monitor.c - `cartwheel monitor [TOPIC ...]`: prints events until it is interrupted.
 *
 *  Without --monitor and $CARTWHEEL_MONITOR, it asks each node for its stream's endpoint
 *  (stream.h).
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "tools/cli/broadcast.h"
#include "tools/cli/command.h"
#include "tools/cli/connect.h"
#include "event_text.h"
#include "tools/cli/interrupt.h"
#include "messages/memory.h"
#include "messages/skim.h"
#include "tools/common/print.h"
#include "stream.h"

typedef struct {
    stream_t stream;
    bool up;
    bool lost;    /* the stream has ended, and that was reported */
    bool refused; /* The node has refused it since, and that was reported. */
    bool denied;  /* It has refused the token. */
} source_t;

typedef struct {
    const options_t *options;
    source_t *sources;
    size_t count;
    char *why; /* why a node did not report its stream, or NULL; owned */
} listener_t;

static int s_add (listener_t *self, const char *endpoint, const uint8_t *key)
{
    const options_t *options = self->options;
    if (options->certificate && !key) {
        command_say ("%s has no --server-key; give one --node and one --server-key for each node",
                     endpoint);
        return -1;
    }
    self->sources = memory_grow (self->sources, self->count, sizeof *self->sources);
    source_t *source = &self->sources[self->count];
    *source = (source_t){.up = false};
    if (endpoint && !stream_begin (&source->stream, endpoint, options->certificate, key)) {
        source->stream.topics = options->arguments;
        source->stream.topics_count = options->count;
        self->count++;
        return 0;
    }
    command_say ("invalid monitor endpoint \"%s\"; give --monitor the address from the node's "
                 "setting listen/monitor",
                 endpoint ? endpoint : "");
    return -1;
}

/*  Asks the nodes for the endpoints of their streams, and adds those. */
static int s_add_nodes (listener_t *self, broadcast_t *nodes)
{
    int rc = 0;
    broadcast_run (nodes, "status", MIN ((uint32_t) self->options->timeout_ms, BROADCAST_BRIEF_MS));
    for (size_t i = 0; i < nodes->count && !rc; i++) {
        const contact_t *node = &nodes->members[i]->contact;
        if (node->status != CW_OK && !self->why)
            self->why = memory_string (cw_error (node->client));
        if (nodes->members[i]->stranger)
            continue;
        char *endpoint = stream_endpoint (node->endpoint, node->answer.status.monitor);
        rc = s_add (self, endpoint, node->key.public_key);
        free (endpoint);
    }
    return rc;
}

static command_exit_t s_list_members (broadcast_t *nodes)
{
    cw_client_t *client = connect_cluster (nodes->options);
    if (!client)
        return COMMAND_USAGE;
    answer_t answer;
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    broadcast_update (nodes, &answer.status, false);
    answer_clear (&answer);
    cw_destroy (&client);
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
    char *list = memory_string (derive ? options->endpoints : given);
    char *state = NULL;
    int rc = 0;
    for (char *word = strtok_r (list, " ", &state); word && !rc;
         word = strtok_r (NULL, " ", &state)) {
        const uint8_t *key = connect_server_key (options, self->count + nodes->count);
        if (derive && (key || !options->certificate))
            broadcast_add (nodes, (bytes_t){0}, word, key);
        else
            rc = s_add (self, word, key);
    }
    free (list);
    return rc ? COMMAND_USAGE : COMMAND_DONE;
}

/*  Whether the topic matches exactly. A subscription also passes topics that only begin with it. */
static bool s_wanted (const options_t *options, bytes_t topic)
{
    for (size_t i = 0; i < options->count; i++)
        if (bytes_equal (topic, bytes_text (options->arguments[i])))
            return true;
    return options->count == 0;
}

static void s_print (const options_t *options, bytes_t topic, bytes_t body)
{
    json_t *event = NULL;
    if (!skim_check (body, LIMIT_NESTING_DEPTH, LIMIT_REQUEST_ITEMS))
        event = print_json (body);
    if (!json_is_object (event)) {
        command_say ("ignored a malformed event");
        json_decref (event);
        return;
    }
    char *name = print_text (topic, true);
    json_object_set_new (event, "topic", json_string (name));
    free (name);
    if (options->json)
        print_json_line (event, stdout, 0);
    else {
        if (options_given (options, "--short"))
            event_print_short (event);
        else
            event_print (event);
        json_decref (event);
    }
    fflush (stdout);
}

/*  Prints a bounded number of received events. Returns whether more may be pending. */
static bool s_take (const options_t *options, stream_t *stream)
{
    bytes_t topic, body;
    for (size_t i = 0; i < LIMIT_DRAIN_MESSAGES; i++) {
        if (!stream_receive (stream, &topic, &body))
            return false;
        if (s_wanted (options, topic))
            s_print (options, topic, body);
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
    for (size_t i = 0; i < self->count; i++)
        if (!self->sources[i].denied)
            return false;
    command_say ("forbidden: this token is unknown, was removed, or may not monitor the cluster; "
                 "use a token made with --monitor");
    return true;
}

/*  Polls the streams, and the `others` items before them, for `max_ms`; -1: without a limit. */
static void s_wait (const listener_t *self, struct pollfd *items, size_t others, int max_ms)
{
    for (size_t i = 0; i < self->count; i++) {
        items[others + i] = stream_pollfd (&self->sources[i].stream);
        /* A read may have met the end of a stream that was up at the last look. */
        bool up = self->sources[i].up && zmtp_ready (self->sources[i].stream.zmtp);
        if (!up && (max_ms < 0 || max_ms > STREAM_TICK_MS))
            max_ms = STREAM_TICK_MS;
    }
    poll (items, others + self->count, max_ms);
}

/*  Waits for the first connection, so that a wrong endpoint causes an error. */
static command_exit_t s_wait_connected (listener_t *self, struct pollfd *items)
{
    uint64_t until_ms = clock_now_ms () + (uint64_t) self->options->timeout_ms;
    for (uint64_t now_ms = 0; now_ms < until_ms; now_ms = clock_now_ms ()) {
        for (size_t i = 0; i < self->count; i++) {
            source_t *source = &self->sources[i];
            if (stream_open (&source->stream))
                return COMMAND_DONE;
            source->denied |= zmtp_status (source->stream.zmtp).is_denied;
        }
        if (s_is_denied (self))
            return COMMAND_REFUSED;
        s_wait (self, items, 0, STREAM_TICK_MS);
    }
    const stream_t *first = &self->sources[0].stream;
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

static command_exit_t s_follow (listener_t *self, struct pollfd *items, int signals)
{
    enum { SIGNALS, READER, STREAMS };
    items[SIGNALS] = (struct pollfd){.fd = signals, .events = POLLIN};
    /* Detects that the reader of a pipe has gone. */
    items[READER] = (struct pollfd){.fd = STDOUT_FILENO};
    do {
        bool more = false;
        for (size_t i = 0; i < self->count; i++) {
            s_look (&self->sources[i]);
            more |= s_take (self->options, &self->sources[i].stream);
        }
        if (s_is_denied (self))
            return COMMAND_REFUSED;
        items[SIGNALS].revents = items[READER].revents = 0;
        s_wait (self, items, STREAMS, more ? 0 : -1);
    } while (!ferror (stdout) && !items[SIGNALS].revents && !items[READER].revents);
    return COMMAND_DONE;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    if (!event_topics (options))
        return COMMAND_USAGE;
    listener_t self = {.options = options};
    broadcast_t nodes = {.options = options};
    command_exit_t result =
        options_given (options, "--all") ? s_list_members (&nodes) : s_list_given (&self, &nodes);
    if (result == COMMAND_DONE && s_add_nodes (&self, &nodes))
        result = COMMAND_USAGE;
    broadcast_clear (&nodes);
    if (result == COMMAND_DONE && !self.sources) {
        command_say ("no endpoint was given; give --monitor the address from the node's setting "
                     "listen/monitor");
        result = COMMAND_USAGE;
    }
    if (result == COMMAND_DONE) {
        struct pollfd *items = memory_new (self.count + 2, sizeof *items);
        result = s_wait_connected (&self, items);
        if (result == COMMAND_DONE) {
            int signals = interrupt_open (0);
            result = s_follow (&self, items, signals);
            close (signals);
        }
        free (items);
    }
    for (size_t i = 0; i < self.count; i++)
        stream_end (&self.sources[i].stream);
    free (self.sources);
    free (self.why);
    return result;
}

static const char *s_check (const options_t *options)
{
    if (options_given (options, "--short") && options->json)
        return "--short and --json cannot be used together";
    if (options_given (options, "--all") && options_given (options, "--monitor"))
        return "--all and --monitor cannot be used together";
    return NULL;
}

static const option_t s_options[] = {
    {"--all", .help = "follow all members, not only each --node"},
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
    .help = "The topics are stats, member, peer, transfer, handoff, repair, store and log. By "
            "default all are shown. With --json, each line is one JSON object. Press Ctrl-C to "
            "stop.",
    .example = "  cartwheel monitor --all member log\n",
    .options = s_options,
    .completions = "stats member peer transfer handoff repair store log",
    .completes_all = true,
    .max_arguments = 64,
    .json = true,
    .offline = true,
    .check = s_check,
    .run = s_run,
};
