/*  curve.c - see curve.h. */
#include "curve.h"

#include <sodium.h>
#include <string.h>

constexpr uint64_t NONCE_BYTES = crypto_box_NONCEBYTES;
constexpr uint64_t MAC_BYTES = crypto_box_MACBYTES;
constexpr uint64_t NUMBER_BYTES = 8;
constexpr uint64_t LONG_NONCE_BYTES = 16;
constexpr uint64_t WELCOME_BYTES = 168;
constexpr uint64_t HEAD_BYTES = 8; /* of a MESSAGE: its name, with its length */

enum { MORE = 1, COMMAND = 4, BOXED_COMMAND = 2 };

static_assert (CW_KEY_BYTES == crypto_box_PUBLICKEYBYTES, "keys are Curve25519's");

/*  Writes a command's name: a length byte, then the letters, without a NUL. */
static void s_name (uint8_t *command, const char *name, size_t size)
{
    memcpy (command, name, size);
}

/*  A nonce of 16 letters and a number, or of 8 letters and 16 random bytes. */
static void s_count_nonce (uint8_t nonce[NONCE_BYTES], const char letters[16], uint64_t number)
{
    memcpy (nonce, letters, 16);
    bytes_write_number (nonce + 16, number, NUMBER_BYTES);
}

static void s_long_nonce (uint8_t nonce[NONCE_BYTES], const char letters[8], const uint8_t *random)
{
    memcpy (nonce, letters, 8);
    memcpy (nonce + 8, random, LONG_NONCE_BYTES);
}

int curve_begin (curve_t *self, const uint8_t node[CW_KEY_BYTES], uint8_t hello[CURVE_HELLO_BYTES])
{
    static const uint8_t zeros[64];
    uint8_t nonce[NONCE_BYTES];
    *self = (curve_t){.sent = 1};
    if (sodium_init () < 0 || crypto_box_keypair (self->public_key, self->secret_key) != 0)
        return -1;
    memset (hello, 0, CURVE_HELLO_BYTES);
    s_name (hello, "\x05HELLO\x01",
            7); /* version 1.0, and 72 zeros, so that HELLO is no shorter than its reply */
    memcpy (hello + 80, self->public_key, CW_KEY_BYTES);
    bytes_write_number (hello + 112, self->sent, NUMBER_BYTES);
    s_count_nonce (nonce, "CurveZMQHELLO---", self->sent);
    return crypto_box_easy (hello + 120, zeros, sizeof zeros, nonce, node, self->secret_key);
}

size_t curve_initiate (curve_t *self, const cw_certificate_t *own, const uint8_t node[CW_KEY_BYTES],
                       bytes_t welcome, bytes_t metadata, uint8_t initiate[CURVE_INITIATE_BYTES])
{
    uint8_t nonce[NONCE_BYTES], opened[CW_KEY_BYTES + CURVE_COOKIE_BYTES];
    uint8_t plain[CURVE_INITIATE_BYTES], vouch[2 * CW_KEY_BYTES];
    const size_t head = 9 + CURVE_COOKIE_BYTES + NUMBER_BYTES; /* the bytes before the box */
    size_t size = 2 * CW_KEY_BYTES + LONG_NONCE_BYTES + MAC_BYTES + CW_KEY_BYTES + metadata.size;
    if (welcome.size != WELCOME_BYTES || head + MAC_BYTES + size > CURVE_INITIATE_BYTES)
        return 0;
    s_long_nonce (nonce, "WELCOME-", welcome.data + 8);
    if (crypto_box_open_easy (opened, welcome.data + 24, WELCOME_BYTES - 24, nonce, node,
                              self->secret_key) != 0 ||
        crypto_box_beforenm (self->shared_key, opened, self->secret_key) != 0)
        return 0;

    /* The client's long-term key, its vouch for the transient key, and the metadata. */
    uint8_t *at = plain;
    memcpy (at, own->public_key, CW_KEY_BYTES);
    at += CW_KEY_BYTES;
    randombytes_buf (at, LONG_NONCE_BYTES);
    s_long_nonce (nonce, "VOUCH---", at);
    at += LONG_NONCE_BYTES;
    memcpy (vouch, self->public_key, CW_KEY_BYTES);
    memcpy (vouch + CW_KEY_BYTES, node, CW_KEY_BYTES);
    if (crypto_box_easy (at, vouch, sizeof vouch, nonce, opened, own->secret_key) != 0)
        return 0;
    at += MAC_BYTES + sizeof vouch;
    memcpy (at, metadata.data, metadata.size);
    at += metadata.size;
    size = (size_t) (at - plain);

    s_name (initiate, "\x08INITIATE", 9);
    memcpy (initiate + 9, opened + CW_KEY_BYTES, CURVE_COOKIE_BYTES);
    bytes_write_number (initiate + 9 + CURVE_COOKIE_BYTES, ++self->sent, NUMBER_BYTES);
    s_count_nonce (nonce, "CurveZMQINITIATE", self->sent);
    crypto_box_easy_afternm (initiate + head, plain, size, nonce, self->shared_key);
    return head + MAC_BYTES + size;
}

/*  Decrypts in place the box that follows a name and a nonce. The nonce must increase. */
static int s_open (curve_t *self, const char letters[16], size_t name, bytes_t box, bytes_t *plain)
{
    uint8_t nonce[NONCE_BYTES];
    if (box.size < name + NUMBER_BYTES + MAC_BYTES)
        return -1;
    uint64_t number = bytes_read_number (box.data + name, NUMBER_BYTES);
    uint8_t *inner = box.data + name + NUMBER_BYTES;
    size_t size = box.size - name - NUMBER_BYTES;
    s_count_nonce (nonce, letters, number);
    if (number <= self->received ||
        crypto_box_open_easy_afternm (inner, inner, size, nonce, self->shared_key) != 0)
        return -1;
    self->received = number;
    *plain = bytes_view (inner, size - MAC_BYTES);
    return 0;
}

bool curve_confirm (curve_t *self, bytes_t ready)
{
    bytes_t metadata;
    return s_open (self, "CurveZMQREADY---", 6, ready, &metadata) == 0;
}

void curve_seal (curve_t *self, uint8_t flags, bytes_t frame, uint8_t *box)
{
    uint8_t nonce[NONCE_BYTES];
    uint8_t *inner = box + HEAD_BYTES + NUMBER_BYTES;
    s_name (box, "\x07MESSAGE", HEAD_BYTES);
    bytes_write_number (box + HEAD_BYTES, ++self->sent, NUMBER_BYTES);
    s_count_nonce (nonce, "CurveZMQMESSAGEC", self->sent);
    /* Flags and frame are copied to the box's place: libsodium encrypts in place. */
    inner[0] = (uint8_t) ((flags & MORE) | (flags & COMMAND ? BOXED_COMMAND : 0));
    if (frame.size > 0)
        memmove (inner + 1, frame.data, frame.size);
    crypto_box_easy_afternm (inner, inner, frame.size + 1, nonce, self->shared_key);
}

int curve_unseal (curve_t *self, bytes_t box, uint8_t *flags, bytes_t *frame)
{
    bytes_t plain;
    if (box.size < CURVE_BOX_BYTES || memcmp (box.data, "\x07MESSAGE", HEAD_BYTES) != 0 ||
        s_open (self, "CurveZMQMESSAGES", HEAD_BYTES, box, &plain) != 0)
        return -1;
    *flags = (uint8_t) ((plain.data[0] & MORE) | (plain.data[0] & BOXED_COMMAND ? COMMAND : 0));
    *frame = bytes_view (plain.data + 1, plain.size - 1);
    return 0;
}

void curve_end (curve_t *self)
{
    sodium_memzero (self, sizeof *self);
}
