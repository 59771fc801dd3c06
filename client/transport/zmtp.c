/*  zmtp.c - see zmtp.h.
 *
 *  The greeting and the first command are sent together, so a handshake without CURVE costs one
 *  round trip. But if libzmq then finds another mechanism, it closes without naming its own. So
 *  after a close without a greeting, the client waits for the node's greeting.
 */
#include "zmtp.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/clock.h"
#include "curve.h"
#include "messages/limits.h"
#include "messages/memory.h"

constexpr uint64_t GREETING_BYTES = 64;
/* After so much of a greeting, the peer sends all of its own. */
constexpr uint64_t VERSION_BYTES = 11;
constexpr uint64_t MECHANISM_BYTES = 20;
constexpr uint64_t HEAD_BYTES_MAX = 9;
constexpr uint64_t ROUTING_ID_BYTES = 17;
constexpr uint64_t PING_CONTEXT_BYTES = 16;
/* A handshake of this age says more than an earlier failure. */
constexpr uint64_t STALLED_MS = 1'000;
#define NO_NODE                                                                                   \
    "it accepts the connection, but is not a Cartwheel node; check that this is a listen/client " \
    "endpoint, and not a gateway's"

enum { MORE = 1, LONG = 2, COMMAND = 4 };

/*  The Socket-Type metadata of READY and INITIATE. */
static const char s_dealer[] = "\x0bSocket-Type\0\0\0\x06"
                               "DEALER\x08Identity\0\0\0"; /* and the last 0 */
static const char s_sub[] = "\x0bSocket-Type\0\0\0\x03"
                            "SUB";

/*  INCOMPATIBLE: the peer uses another mechanism. The client waits for the peer to disconnect, so
 *  that the peer logs the client's address. */
typedef enum { GREETING, WELCOME, READY, OPEN, INCOMPATIBLE } phase_t;

struct zmtp {
    channel_t *channel;
    bytes_t metadata;
    size_t frame_bytes; /* maximum size of a frame */
    bool is_sub;
    const cw_certificate_t *own;
    uint8_t node[CW_KEY_BYTES];
    curve_t curve;
    uint64_t connection_id;          /* of the connection that `phase` is about */
    phase_t phase;                   /* the next step of the handshake */
    uint64_t began_ms;               /* of the handshake; 0: it has ended */
    uint64_t looked_ms;              /* when it was last advanced */
    zmtp_stage_t reached;            /* by the handshake that `failure` is about */
    bool awaits_greeting;            /* The client sends its own greeting only after the node's. */
    bool delimited;                  /* the first frame of a message has arrived */
    bool malformed;                  /* the current message has an unexpected shape */
    bool failure_recorded;           /* `failure` is about this connection. */
    bool denied;                     /* The last handshake ended with 400: an unknown token. */
    bool other_key;                  /* `failure` is a close in place of the WELCOME. */
    uint8_t topic[ZMTP_TOPIC_BYTES]; /* of the last message */
    size_t topic_size;
    char failure[256];
};

zmtp_t *zmtp_new (const char *endpoint, const cw_certificate_t *own, const uint8_t *node)
{
    channel_t *channel = channel_new (endpoint);
    if (!channel)
        return NULL;
    zmtp_t *self = memory_new (1, sizeof *self);
    self->channel = channel;
    self->metadata = bytes_view (s_dealer, sizeof s_dealer);
    self->frame_bytes = LIMIT_PEER_FRAME_BYTES;
    self->own = own;
    if (own)
        memcpy (self->node, node, CW_KEY_BYTES);
    return self;
}

zmtp_t *zmtp_new_sub (const char *endpoint, const cw_certificate_t *own, const uint8_t *node)
{
    zmtp_t *self = zmtp_new (endpoint, own, node);
    if (self) {
        self->metadata = bytes_view (s_sub, sizeof s_sub - 1);
        self->frame_bytes = (size_t) 2 * LIMIT_EVENT_BYTES;
        self->is_sub = true;
    }
    return self;
}

void zmtp_destroy (zmtp_t **self_p)
{
    zmtp_t *self = *self_p;
    if (!self)
        return;
    channel_destroy (&self->channel);
    curve_end (&self->curve);
    free (self);
    *self_p = NULL;
}

channel_t *zmtp_channel (const zmtp_t *self)
{
    return self->channel;
}

/*  Returns true if the handshake under way is the best account of the connection. */
static bool s_is_waiting (const zmtp_t *self)
{
    return self->began_ms > 0 && self->phase != INCOMPATIBLE &&
           (!self->failure[0] || self->looked_ms >= self->began_ms + STALLED_MS);
}

zmtp_status_t zmtp_status (const zmtp_t *self)
{
    const channel_status_t channel = channel_status (self->channel);
    zmtp_status_t status = {
        .failure = channel.failure, .is_refused = channel.is_refused, .has_name = channel.has_name};
    if (channel.failure[0]) /* It is newer than that of any handshake. */
        return status;
    status.is_denied = self->denied && channel_pollfd (self->channel).fd < 0;
    status.meets_other_key = self->other_key && self->failure[0];
    status.failure = self->failure;
    if (zmtp_connection_id (self) != 0)
        status.stage = ZMTP_ADMITTED;
    else if (s_is_waiting (self)) {
        status.stage = self->phase == GREETING ? ZMTP_CONNECTED : ZMTP_GREETED;
        status.failure = self->phase == GREETING
                             ? "it accepts the connection, but does not greet; the node hangs, or "
                               "this is the port of another program"
                             : "it greets, but does not finish the handshake; the node hangs";
    } else if (self->failure[0])
        status.stage = self->reached;
    return status;
}

static void s_note_failure (zmtp_t *self, zmtp_stage_t reached, const char *why)
{
    self->other_key = false;
    self->reached = reached;
    snprintf (self->failure, sizeof self->failure, "%s", why);
    self->failure_recorded = true;
}

static void s_hang_up (zmtp_t *self, zmtp_stage_t reached, const char *why)
{
    s_note_failure (self, reached, why);
    channel_close (self->channel, "");
}

/* ---- frames ---- */

/*  Writes a frame's header, and returns its size. */
static size_t s_write_head (uint8_t head[HEAD_BYTES_MAX], uint8_t flags, size_t size)
{
    if (size > UINT8_MAX) {
        head[0] = (uint8_t) (flags | LONG);
        bytes_write_number (head + 1, size, 8);
        return HEAD_BYTES_MAX;
    }
    head[0] = flags;
    head[1] = (uint8_t) size;
    return 2;
}

/*  Takes the next frame if it is complete. It is valid until the next read. */
static bool s_next_frame (zmtp_t *self, uint8_t *flags, bytes_t *frame)
{
    size_t wanted = 2;
    for (;;) {
        bytes_t in = channel_peek (self->channel, wanted);
        if (in.size < wanted)
            return false;
        size_t head = in.data[0] & LONG ? HEAD_BYTES_MAX : 2;
        uint64_t size = head == 2        ? in.data[1]
                        : in.size < head ? 0
                                         : bytes_read_number (in.data + 1, 8);
        if (size > self->frame_bytes + CURVE_BOX_BYTES) {
            s_hang_up (self, ZMTP_GREETED, "it sent a frame that is too large");
            return false;
        }
        wanted = head + (size_t) size;
        if (in.size < wanted)
            continue;
        *flags = in.data[0] & (MORE | COMMAND);
        *frame = bytes_view (in.data + head, (size_t) size);
        channel_take (self->channel, wanted);
        return true;
    }
}

/*  Writes an encrypted frame to `at`, and returns its size. */
static size_t s_seal (zmtp_t *self, uint8_t flags, bytes_t frame, uint8_t *at)
{
    size_t size = frame.size + CURVE_BOX_BYTES;
    size_t head = s_write_head (at, 0, size);
    curve_seal (&self->curve, flags, frame, at + head);
    return head + size;
}

/*  Sends a frame, which is encrypted after a handshake with CURVE. An empty one precedes it if it
 *  is `delimited`. */
static int s_send (zmtp_t *self, uint8_t flags, bool delimited, bytes_t body)
{
    if (!self->own || self->phase != OPEN) {
        uint8_t head[2 + HEAD_BYTES_MAX] = {MORE, 0}; /* the delimiter */
        size_t size = delimited ? 2 : 0;
        size += s_write_head (head + size, flags, body.size);
        return channel_write (self->channel, bytes_view (head, size), body);
    }
    uint8_t *boxes = memory_resize (NULL, 2 * (HEAD_BYTES_MAX + CURVE_BOX_BYTES) + body.size, 1);
    size_t size = delimited ? s_seal (self, MORE, (bytes_t){0}, boxes) : 0;
    size += s_seal (self, flags, body, boxes + size);
    int rc = channel_write (self->channel, bytes_view (boxes, size), (bytes_t){0});
    free (boxes);
    return rc;
}

/* ---- handshake ---- */

static const uint8_t s_version[VERSION_BYTES] = {0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, 3};

static const char *s_mechanism (const zmtp_t *self)
{
    return self->own ? "CURVE" : "NULL";
}

/*  Sends the greeting from byte `from` on, and the first command. */
static void s_greet (zmtp_t *self, size_t from)
{
    uint8_t greeting[GREETING_BYTES + HEAD_BYTES_MAX] = {0};
    uint8_t hello[CURVE_HELLO_BYTES] = "\x05READY";
    size_t size = self->own ? sizeof hello : 6 + self->metadata.size;
    memcpy (greeting, s_version, sizeof s_version);
    memcpy (greeting + 12, s_mechanism (self), strlen (s_mechanism (self)));
    if (!self->own)
        memcpy (hello + 6, self->metadata.data, self->metadata.size);
    else if (curve_begin (&self->curve, self->node, hello) != 0) {
        s_hang_up (self, ZMTP_CONNECTED, "libsodium refuses the node's key");
        return;
    }
    size_t end = GREETING_BYTES + s_write_head (greeting + GREETING_BYTES, COMMAND, size);
    channel_write (self->channel, bytes_view (greeting + from, end - from),
                   bytes_view (hello, size));
}

/*  Starts the handshake on a new connection. */
static void s_begin (zmtp_t *self)
{
    self->connection_id = channel_connection_id (self->channel);
    self->phase = GREETING;
    self->began_ms = clock_now_ms ();
    self->delimited = self->malformed = self->failure_recorded = self->denied = false;
    if (self->awaits_greeting)
        channel_write (self->channel, bytes_view (s_version, sizeof s_version), (bytes_t){0});
    else
        s_greet (self, 0);
}

/*  Reads the greeting. Returns false if it is incomplete or incompatible. */
static bool s_greeted (zmtp_t *self)
{
    bytes_t in = channel_peek (self->channel, GREETING_BYTES);
    if ((in.size > 0 && in.data[0] != 0xff) ||
        (in.size >= VERSION_BYTES && (!(in.data[9] & 1) || in.data[10] < 3))) {
        s_hang_up (self, ZMTP_CONNECTED, NO_NODE);
        return false;
    }
    if (in.size < GREETING_BYTES)
        return false;
    bool fits = strncmp ((const char *) in.data + 12, s_mechanism (self), MECHANISM_BYTES) == 0;
    channel_take (self->channel, GREETING_BYTES);
    self->phase = !fits ? INCOMPATIBLE : self->own ? WELCOME : READY;
    if (!fits)
        s_note_failure (self, ZMTP_REFUSED,
                        self->own ? "it greets, but takes no tokens and no certificates "
                                    "(security/curve = no); connect without them"
                                  : "it greets, but wants a token in CARTWHEEL_TOKEN, or a "
                                    "certificate (security/curve = yes)");
    if (self->awaits_greeting)
        s_greet (self, VERSION_BYTES);
    return fits;
}

static bool s_is (bytes_t command, const char *name)
{
    size_t size = strlen (name);
    return command.size > size && command.data[0] == size &&
           memcmp (command.data + 1, name, size) == 0;
}

/*  Handles ERROR, which carries the node's reason: a length byte and a text. */
static void s_refused (zmtp_t *self, bytes_t command)
{
    bytes_t reason =
        command.size > 7 ? bytes_view (command.data + 7, command.size - 7) : (bytes_t){0};
    char why[sizeof self->failure];
    bool said = reason.size > 0 && bytes_printable (reason);
    snprintf (why, sizeof why, "it greets, but refuses the connection%s%.*s", said ? ": " : "",
              said ? (int) reason.size : 0, (const char *) reason.data);
    self->denied = bytes_equal (reason, bytes_text ("400"));
    s_hang_up (self, ZMTP_REFUSED, self->denied ? "it greets, but refuses this token" : why);
}

/*  Returns the metadata of a CURVE handshake. A DEALER gets a random routing id for each
 *  connection, because a client that guessed the id would receive this client's replies. */
static bytes_t s_name (const zmtp_t *self, uint8_t metadata[sizeof s_dealer + ROUTING_ID_BYTES])
{
    if (self->is_sub)
        return self->metadata;
    memcpy (metadata, s_dealer, sizeof s_dealer);
    metadata[sizeof s_dealer - 1] = ROUTING_ID_BYTES;
    metadata[sizeof s_dealer] = 'c'; /* ids that begin with 0 are ZeroMQ's own */
    randombytes_buf (metadata + sizeof s_dealer + 1, ROUTING_ID_BYTES - 1);
    return bytes_view (metadata, sizeof s_dealer + ROUTING_ID_BYTES);
}

/*  Handles a command of the handshake. */
static void s_handshake_command (zmtp_t *self, bytes_t command)
{
    if (s_is (command, "ERROR"))
        s_refused (self, command);
    else if (self->phase == WELCOME && s_is (command, "WELCOME")) {
        uint8_t initiate[CURVE_INITIATE_BYTES], metadata[sizeof s_dealer + ROUTING_ID_BYTES];
        size_t size = curve_initiate (&self->curve, self->own, self->node, command,
                                      s_name (self, metadata), initiate);
        self->phase = READY;
        if (size == 0)
            s_hang_up (self, ZMTP_GREETED,
                       "its certificate differs from the one that this client was given");
        else
            s_send (self, COMMAND, false, bytes_view (initiate, size));
    } else if (self->phase == READY && s_is (command, "READY") &&
               (!self->own || curve_confirm (&self->curve, command))) {
        self->phase = OPEN;
        self->failure[0] = 0;
        self->began_ms = 0;
        self->awaits_greeting = false;
        channel_reset_backoff (self->channel);
    } else
        s_hang_up (self, ZMTP_GREETED, NO_NODE);
}

/*  Advances the handshake. */
static void s_advance_handshake (zmtp_t *self)
{
    if (self->connection_id != channel_connection_id (self->channel))
        s_begin (self);
    self->looked_ms = clock_now_ms ();
    if (self->phase == GREETING && !s_greeted (self))
        return;
    uint8_t flags;
    bytes_t frame;
    while (self->phase != OPEN && s_next_frame (self, &flags, &frame))
        if (self->phase == INCOMPATIBLE)
            continue;
        else if (flags == COMMAND)
            s_handshake_command (self, frame);
        else
            s_hang_up (self, ZMTP_GREETED, NO_NODE);
}

/*  Records the likely cause of a close by the node during the handshake. */
static void s_guess_cause (zmtp_t *self)
{
    if (self->phase == GREETING) {
        s_note_failure (self, ZMTP_CONNECTED,
                        self->awaits_greeting
                            ? "it accepts the connection, but closes it without a greeting; this "
                              "is the port of another program, or of a proxy without a node"
                            : "it closed the connection at once; check whether it wants a token or "
                              "a certificate");
        self->awaits_greeting = true;
    } else if (!self->own)
        s_note_failure (
            self, ZMTP_GREETED,
            "it greets, but then closes the connection; this may be another port of the node");
    else if (self->phase == WELCOME) {
        s_note_failure (self, ZMTP_REFUSED,
                        "it greets, but has another key; the token or secret is of another "
                        "cluster, or the node's certificate is the wrong one");
        self->other_key = true;
    } else
        s_note_failure (self, ZMTP_REFUSED,
                        "it greets, but refuses this client; check that its certificate is in the "
                        "node's security/clients or security/operators, and the port. A node that "
                        "starts refuses tokens for up to 10 s");
}

/*  Ends a handshake whose connection is gone. This layer knows a more precise cause. */
static void s_conclude (zmtp_t *self)
{
    if (self->began_ms == 0 || channel_connection_id (self->channel) != 0)
        return;
    if (!self->failure_recorded)
        s_guess_cause (self);
    self->began_ms = 0;
    channel_close (self->channel, "");
}

bool zmtp_ready (zmtp_t *self)
{
    if (zmtp_connection_id (self) != 0)
        return true;
    s_conclude (self);
    if (!channel_open (self->channel))
        return false;
    s_advance_handshake (self);
    s_conclude (self);
    return zmtp_connection_id (self) != 0;
}

void zmtp_process (zmtp_t *self)
{
    channel_flush (self->channel);
    channel_peek (self->channel, 1);
    s_conclude (self);
}

void zmtp_resume (zmtp_t *self)
{
    channel_flush (self->channel);
    size_t size = channel_peek (self->channel, 1).size;
    s_conclude (self);
    if (size == 0 || zmtp_connection_id (self) == 0)
        return;
    struct pollfd item = {.fd = zmtp_pollfd (self).fd, .events = POLLRDHUP};
    if (poll (&item, 1, 0) > 0)
        channel_close (self->channel, "the node closed the connection");
}

uint64_t zmtp_connection_id (const zmtp_t *self)
{
    uint64_t number = channel_connection_id (self->channel);
    return self->phase == OPEN && number == self->connection_id ? number : 0;
}

struct pollfd zmtp_pollfd (const zmtp_t *self)
{
    return channel_pollfd (self->channel);
}

/* ---- messages ---- */

int zmtp_send (zmtp_t *self, bytes_t body)
{
    return zmtp_connection_id (self) != 0 ? s_send (self, 0, !self->is_sub, body) : -1;
}

/*  In ZMTP 3.0, a subscription is a message that begins with the byte 1. */
int zmtp_subscribe (zmtp_t *self, bytes_t topic)
{
    uint8_t message[1 + ZMTP_TOPIC_BYTES] = {1};
    if (topic.size > ZMTP_TOPIC_BYTES)
        return -1;
    if (topic.size > 0)
        memcpy (message + 1, topic.data, topic.size);
    return zmtp_send (self, bytes_view (message, 1 + topic.size));
}

/*  Answers a node's PING with a PONG that repeats its context. */
static void s_command (zmtp_t *self, bytes_t command)
{
    uint8_t pong[5 + PING_CONTEXT_BYTES] = "\x04PONG";
    const size_t head = 7; /* the name and the TTL of a PING */
    if (!s_is (command, "PING") || command.size > head + PING_CONTEXT_BYTES)
        return;
    size_t size = command.size > head ? command.size - head : 0;
    memcpy (pong + 5, command.data + head, size);
    s_send (self, COMMAND, false, bytes_view (pong, 5 + size));
}

/*  Handles the first of a message's two frames. Returns whether it is valid. */
static bool s_take_first (zmtp_t *self, bytes_t frame)
{
    if (frame.size > (self->is_sub ? ZMTP_TOPIC_BYTES : 0))
        return false;
    if (frame.size > 0)
        memcpy (self->topic, frame.data, frame.size);
    self->topic_size = frame.size;
    return true;
}

bytes_t zmtp_topic (const zmtp_t *self)
{
    return bytes_view (self->topic, self->topic_size);
}

int zmtp_receive (zmtp_t *self, bytes_t *body)
{
    uint8_t flags;
    while (zmtp_connection_id (self) != 0 && s_next_frame (self, &flags, body)) {
        if (self->own && curve_unseal (&self->curve, *body, &flags, body) != 0) {
            s_hang_up (self, ZMTP_GREETED, "a frame was damaged on its way");
            return 0;
        }
        if (flags & COMMAND) {
            s_command (self, *body);
            continue;
        }
        bool first = !self->delimited && !self->malformed;
        if (flags & MORE) {
            self->malformed |= !first || !s_take_first (self, *body);
            self->delimited = true;
            continue;
        }
        bool malformed = self->malformed || first;
        self->delimited = self->malformed = false;
        return malformed ? -1 : 1;
    }
    return 0;
}
