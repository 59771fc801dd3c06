/*  curve.h - the client's side of CurveZMQ (ZeroMQ RFC 26): mutual authentication and encryption.
 *  The ciphers are libsodium's. zmtp.h says why libzmq is not used.
 *
 *      client ── hello: the client's transient key ──▶ node
 *             ◀── welcome: the node's transient key, and a cookie ──
 *             ── initiate: the cookie, the client's long-term key, and a vouch ──▶
 *             ◀── ready ──                    then each frame travels in a box
 */
#ifndef CARTWHEEL_CURVE_H
#define CARTWHEEL_CURVE_H

#include "client/cartwheel.h"
#include "messages/bytes.h"

constexpr uint64_t CURVE_COOKIE_BYTES = 96;
constexpr uint64_t CURVE_HELLO_BYTES = 200;
constexpr uint64_t CURVE_INITIATE_BYTES = 512; /* at most */
constexpr uint64_t CURVE_BOX_BYTES = 33;       /* what a box adds to a frame */

typedef struct {
    uint8_t public_key[CW_KEY_BYTES]; /* transient: for this connection only */
    uint8_t secret_key[CW_KEY_BYTES];
    uint8_t shared_key[CW_KEY_BYTES]; /* computed with the node's transient key */
    uint64_t sent;                    /* nonce of the last box sent */
    uint64_t received;                /* nonce of the last box received */
} curve_t;

/*  Generates transient keys and writes `hello`. `node` is the node's long-term public key. Returns
 *  -1 if libsodium fails. */
int curve_begin (curve_t *self, const uint8_t node[CW_KEY_BYTES], uint8_t hello[CURVE_HELLO_BYTES]);
/*  Answers `welcome` with an `initiate` that carries `metadata`. Returns its size, or 0 if the
 *  welcome is not authentic. */
size_t curve_initiate (curve_t *self, const cw_certificate_t *own, const uint8_t node[CW_KEY_BYTES],
                       bytes_t welcome, bytes_t metadata, uint8_t initiate[CURVE_INITIATE_BYTES]);
/*  Whether `ready` is authentic. */
bool curve_confirm (curve_t *self, bytes_t ready);

/*  Encrypts a frame into `box`, which needs frame.size + CURVE_BOX_BYTES. `flags` are ZMTP's: 1 for
 *  more, 4 for a command. */
void curve_seal (curve_t *self, uint8_t flags, bytes_t frame, uint8_t *box);
/*  Decrypts a box in place. Returns -1 if it is damaged or replayed. */
int curve_unseal (curve_t *self, bytes_t box, uint8_t *flags, bytes_t *frame);

/*  Wipes the keys. */
void curve_end (curve_t *self);

#endif
