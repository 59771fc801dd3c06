/*  zmtp_scanner.h - finds the frames in the bytes that a ZeroMQ client sends (ZMTP, RFC 15 and 23).
 *
 *  It keeps no bytes, and checks nothing that libzmq checks. With CURVE (RFC 26) the sizes are
 *  readable too, but the flags of a frame are the first byte of its encrypted body.
 */
#ifndef CARTWHEEL_ZMTP_SCANNER_H
#define CARTWHEEL_ZMTP_SCANNER_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t ZMTP_GREETING_BYTES = 64;

typedef struct {
    uint64_t size;
    bool more;         /* Another part of the same message follows. */
    bool command;      /* It is for ZeroMQ itself. */
    uint8_t name_size; /* the first byte of the body, or 0; a command's name is so long */
} zmtp_frame_t;

typedef enum {
    ZMTP_WAIT,   /* All bytes are scanned. */
    ZMTP_BEGUN,  /* A frame's header has ended, so its size and flags are known. */
    ZMTP_ENDED,  /* The frame's body has ended. */
    ZMTP_FOREIGN /* The greeting is not that of ZMTP 2 or later. Scan no further. */
} zmtp_event_t;

/*  All zero for a new connection. A copy can look ahead. */
typedef struct {
    enum : uint8_t { ZMTP_IN_GREETING, ZMTP_IN_FLAGS, ZMTP_IN_SIZE, ZMTP_IN_BODY } state;
    uint8_t greeted; /* bytes of the greeting so far */
    bool curve;
    uint64_t left;   /* bytes of the size or body that are still to come */
    uint64_t frames; /* that have begun */
    zmtp_frame_t frame;
} zmtp_scanner_t;

/*  Scans up to the next event, and advances `*at_p`. Call it until it returns ZMTP_WAIT. */
zmtp_event_t zmtp_scanner_next (zmtp_scanner_t *self, const uint8_t **at_p, const uint8_t *end);

/*  Returns true if the frame that has begun last belongs to the handshake. */
bool zmtp_scanner_is_in_handshake (const zmtp_scanner_t *self);

/*  Describes the frame that a decrypted body of CURVE holds. `size` is at least 1. */
zmtp_frame_t zmtp_scanner_unwrap (const uint8_t *plain, size_t size);

#endif
