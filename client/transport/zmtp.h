/*  zmtp.h - ZMTP 3 (ZeroMQ RFC 23) on one connection, in the caller's thread.
 *
 *  As a DEALER, a message is an empty delimiter and one frame, as a node's ROUTER expects. As a
 *  SUB, for a monitor stream, it is a topic and one frame. With CURVE each frame is encrypted
 *  (curve.h).
 *
 *  Messages are never queued for a later connection, and a broken connection delivers no replies.
 *  The caller therefore knows which requests may have reached the node. A protocol violation by the
 *  node causes a reconnect.
 *
 *  libzmq is not used: it starts threads in the caller's program, hangs after a fork, and can
 *  abort. Nor does it tell on which connection a request has left.
 */
#ifndef CARTWHEEL_ZMTP_H
#define CARTWHEEL_ZMTP_H

#include "channel.h"
#include "client/cartwheel.h"

/*  The longest topic of a message that a SUB takes. */
constexpr uint64_t ZMTP_TOPIC_BYTES = 32;

typedef struct zmtp zmtp_t;

/*  How far the attempts to connect have come. REFUSED: a node has greeted, and has then turned the
 *  client away. */
typedef enum {
    ZMTP_UNCONNECTED,
    ZMTP_CONNECTED,
    ZMTP_GREETED,
    ZMTP_REFUSED,
    ZMTP_ADMITTED
} zmtp_stage_t;

typedef struct {
    zmtp_stage_t stage;
    const char *failure;  /* why they have come no further, as the end of a sentence; or empty */
    bool is_denied;       /* The node has just refused the token, and no attempt has followed. */
    bool meets_other_key; /* The node hung up as it does if the client expects another key. */
    bool is_refused, has_name; /* as in channel_status_t */
} zmtp_status_t;

/*  With CURVE, `own` is the client's certificate, which must outlive the result, and `node` is the
 *  node's public key. Otherwise both are NULL. Returns NULL with EINVAL unless the endpoint is
 *  tcp://HOST:PORT. */
zmtp_t *zmtp_new (const char *endpoint, const cw_certificate_t *own, const uint8_t *node);
/*  Works like zmtp_new, but makes a SUB. Frames are twice LIMIT_EVENT_BYTES at most. */
zmtp_t *zmtp_new_sub (const char *endpoint, const cw_certificate_t *own, const uint8_t *node);
void zmtp_destroy (zmtp_t **self_p);
/*  Borrows the connection, to lend, cork or ask. After a loan, call zmtp_receive next. */
channel_t *zmtp_channel (const zmtp_t *self);

/*  Advances connecting. Returns whether messages can be sent. */
bool zmtp_ready (zmtp_t *self);
/*  Flushes queued bytes, and reads. */
void zmtp_process (zmtp_t *self);
/*  Processes a connection that was idle. Detects a close, also behind unread messages. */
void zmtp_resume (zmtp_t *self);
/*  Returns channel_connection_id, or 0 while messages cannot be sent. */
uint64_t zmtp_connection_id (const zmtp_t *self);
zmtp_status_t zmtp_status (const zmtp_t *self);
/*  The descriptor and events for the caller's own poll. Call zmtp_process after the poll. */
struct pollfd zmtp_pollfd (const zmtp_t *self);

/*  Sends a message. Returns -1 if there is no connection. */
int zmtp_send (zmtp_t *self, bytes_t body);
/*  As a SUB: subscribes to topics with this prefix, for the current connection only. */
int zmtp_subscribe (zmtp_t *self, bytes_t topic);
/*  Returns 1 with the next message's frame, which is valid until the next call. Returns 0 if there
 *  is no message, and -1 for a message of the wrong shape. */
int zmtp_receive (zmtp_t *self, bytes_t *body);
/*  As a SUB: the topic of the last message from zmtp_receive. */
bytes_t zmtp_topic (const zmtp_t *self);

#endif
