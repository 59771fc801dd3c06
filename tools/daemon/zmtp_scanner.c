/*  zmtp_scanner.c - see zmtp_scanner.h. */
#include "zmtp_scanner.h"

#include "messages/minmax.h"

enum { FLAG_MORE = 1, FLAG_LONG = 2, FLAG_COMMAND = 4 };
enum { CURVE_MORE = 1, CURVE_COMMAND = 2 };
enum { AT_SIGNATURE = 0, AT_SIGNATURE_END = 9, AT_VERSION = 10, AT_MECHANISM = 12 };

#define VERSION_2 1 /* The greeting of ZMTP 2 ends before the mechanism. */

/*  Returns false if the byte shows another protocol. */
static bool s_greet (zmtp_scanner_t *self, uint8_t byte)
{
    unsigned at = self->greeted++;
    if (at == AT_VERSION)
        self->left = byte == VERSION_2 ? AT_MECHANISM : ZMTP_GREETING_BYTES;
    if (at == AT_MECHANISM)
        self->curve = byte == 'C';
    if (self->greeted == self->left)
        self->state = ZMTP_IN_FLAGS;
    return at == AT_SIGNATURE       ? byte == 0xff
           : at == AT_SIGNATURE_END ? (byte & 1) != 0
                                    : at != AT_VERSION || byte >= VERSION_2;
}

static zmtp_event_t s_skip_body (zmtp_scanner_t *self, const uint8_t **at_p, const uint8_t *end)
{
    size_t size = MIN_OF ((size_t) (end - *at_p), self->left);
    if (size > 0 && self->left == self->frame.size)
        self->frame.name_size = **at_p;
    *at_p += size;
    self->left -= size;
    if (self->left > 0)
        return ZMTP_WAIT;
    self->state = ZMTP_IN_FLAGS;
    return ZMTP_ENDED;
}

zmtp_event_t zmtp_scanner_next (zmtp_scanner_t *self, const uint8_t **at_p, const uint8_t *end)
{
    if (self->state == ZMTP_IN_BODY)
        return s_skip_body (self, at_p, end);
    while (*at_p < end) {
        uint8_t byte = *(*at_p)++;
        if (self->state == ZMTP_IN_GREETING) {
            if (!s_greet (self, byte))
                return ZMTP_FOREIGN;
        } else if (self->state == ZMTP_IN_FLAGS) {
            self->frame = (zmtp_frame_t){.more = byte & FLAG_MORE, .command = byte & FLAG_COMMAND};
            self->left = byte & FLAG_LONG ? sizeof (uint64_t) : 1;
            self->state = ZMTP_IN_SIZE;
        } else {
            self->frame.size = self->frame.size << 8 | byte;
            if (--self->left > 0)
                continue;
            self->left = self->frame.size;
            self->frames++;
            self->state = ZMTP_IN_BODY;
            return ZMTP_BEGUN;
        }
    }
    return ZMTP_WAIT;
}

bool zmtp_scanner_is_in_handshake (const zmtp_scanner_t *self)
{
    return self->frames <= (self->curve ? 2 : 1); /* HELLO and INITIATE, or READY */
}

zmtp_frame_t zmtp_scanner_unwrap (const uint8_t *plain, size_t size)
{
    return (zmtp_frame_t){.size = size - 1,
                          .more = plain[0] & CURVE_MORE,
                          .command = plain[0] & CURVE_COMMAND,
                          .name_size = size > 1 ? plain[1] : 0};
}
