/*  send_window.h - bounds the bytes that ZeroMQ holds for a connection and has not sent yet.
 *
 *  ZeroMQ bounds a queue in frames, but a thousand frames may have 16 MB each. So each frame has a
 *  callback. ZeroMQ calls it when the kernel has the last byte, or the connection is gone. The
 *  bytes that are out are thus known, for each connection and for all of a socket together
 *  (`whole`).
 *
 *  A window shrinks as the others fill up: it is a share of the bytes that are still free. These
 *  are the dynamic thresholds of shared buffers (Choudhury and Hahne 1998). If many peers do not
 *  read, the others still have room.
 */
#ifndef CARTWHEEL_SEND_WINDOW_H
#define CARTWHEEL_SEND_WINDOW_H

#include "messages/bytes.h"

typedef struct send_window send_window_t;

/*  A window of `max` bytes, part of `whole`. If `whole` is NULL, the window is itself a whole. */
send_window_t *send_window_new (send_window_t *whole, uint64_t max);
/*  May be called at any time: frames that are out keep the memory, and still count. */
void send_window_destroy (send_window_t **self_p);

/*  Bytes that are out, with the memory that ZeroMQ needs to hold them. */
uint64_t send_window_held (const send_window_t *self);

/*  Whether a frame of this size may be sent. The last frame may pass the bound, so a frame of any
 *  size can be sent. A small frame has a little more room, so a refusal can be sent where an
 *  answer cannot. */
bool send_window_has_room (const send_window_t *self, size_t size);
/*  Whether so many bytes are out that no large answer should be begun for this connection. */
bool send_window_crowded (const send_window_t *self);

/*  Sends a copy of a frame without waiting, and counts it until it has left. The caller asks first
 *  whether there is room. 0, or -1 with errno as of socket_send. */
int send_window_send (send_window_t *self, void *handle, bytes_t frame);
/*  Works like send_window_send, without a copy. The frame is taken in every case. */
int send_window_send_own (send_window_t *self, void *handle, bytes_t *frame);
/*  Works like send_window_send, with a copy of two runs of bytes, as one frame. */
int send_window_send_joined (send_window_t *self, void *handle, bytes_t head, bytes_t tail);

#endif
