/*  first_bytes.h - tells from the first bytes of an accepted connection who is at its other end.
 *
 *  libzmq takes a Redis or HTTP client for an early ZeroMQ, and reports nothing. It reports a bare
 *  TCP probe like a client that gives up its greeting. syscall_shim.c shows this module the bytes,
 *  so a build without the shim notices neither kind of client.
 *
 *  stray_log.h logs the clients of other protocols. Any thread may call these functions.
 */
#ifndef CARTWHEEL_FIRST_BYTES_H
#define CARTWHEEL_FIRST_BYTES_H

#include <sys/types.h>

void first_bytes_accept (int file);
/*  To be called before any descriptor is closed. */
void first_bytes_close (int file);
/*  Takes the result of any recv, and returns it. If a connection ends within ZeroMQ's greeting, it
 *  returns -1 with INPUT_BROKE_OFF in errno. */
ssize_t first_bytes_received (int file, const void *data, ssize_t got);

#endif
