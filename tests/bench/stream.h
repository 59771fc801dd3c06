/*  stream.h - a TCP connection to another store, with complete writes and buffered reads. */
#ifndef CARTWHEEL_BENCH_STREAM_H
#define CARTWHEEL_BENCH_STREAM_H

#include "protocol.h"

typedef struct {
    int fd;
    uint8_t *data;
    size_t size; /* that has come ... */
    size_t used; /* ... and was taken */
    size_t capacity;
} stream_t;

/*  The endpoint is `tcp://ADDRESS:PORT`. Ends the benchmark if the connection fails. */
void stream_open (stream_t *self, const char *endpoint);
void stream_close (stream_t *self);
void stream_write (stream_t *self, const void *data, size_t size);
/*  Appends to the buffer, and returns whether any bytes arrived. Invalidates earlier views. */
bool stream_read (stream_t *self, bool wait);
/*  The bytes that are there. */
bytes_t stream_view (const stream_t *self);
/*  The line at `from` of those bytes, without its end (CR LF); -1: it is not there whole. */
int stream_line (const stream_t *self, size_t from, bytes_t *line);
void stream_take (stream_t *self, size_t size);

#endif
