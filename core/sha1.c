/*  sha1.c - see sha1.h. */
#include "sha1.h"

#define BLOCK_BYTES 64u
#define LENGTH_BYTES 8u
#define WORDS_COUNT 5u
#define STEPS_COUNT 80u

static uint32_t s_rotate (uint32_t word, unsigned bits)
{
    return word << bits | word >> (32 - bits);
}

/*  Returns the sum of the step's function and its constant. */
static uint32_t s_mix (size_t step, uint32_t b, uint32_t c, uint32_t d)
{
    if (step < 20)
        return ((b & c) | (~b & d)) + 0x5a827999u;
    if (step >= 40 && step < 60)
        return ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdcu;
    return (b ^ c ^ d) + (step < 40 ? 0x6ed9eba1u : 0xca62c1d6u);
}

static void s_take_block (uint32_t state[WORDS_COUNT], const uint8_t *block)
{
    uint32_t w[STEPS_COUNT], a = state[0], b = state[1], c = state[2], d = state[3], e = state[4];
    for (size_t i = 0; i < STEPS_COUNT; i++) {
        w[i] = i < 16 ? (uint32_t) bytes_read_number (block + 4 * i, 4)
                      : s_rotate (w[i - 3] ^ w[i - 8] ^ w[i - 14] ^ w[i - 16], 1);
        uint32_t next = s_rotate (a, 5) + s_mix (i, b, c, d) + e + w[i];
        e = d;
        d = c;
        c = s_rotate (b, 30);
        b = a;
        a = next;
    }
    const uint32_t result[WORDS_COUNT] = {a, b, c, d, e};
    for (size_t i = 0; i < WORDS_COUNT; i++)
        state[i] += result[i];
}

void sha1_sum (bytes_t input, uint8_t sum[SHA1_BYTES])
{
    uint32_t state[WORDS_COUNT] = {0x67452301u, 0xefcdab89u, 0x98badcfeu, 0x10325476u, 0xc3d2e1f0u};
    size_t rest = input.size % BLOCK_BYTES, whole = input.size - rest;
    for (size_t at = 0; at < whole; at += BLOCK_BYTES)
        s_take_block (state, input.data + at);
    uint8_t end[2 * BLOCK_BYTES] = {0};
    size_t size = rest + LENGTH_BYTES < BLOCK_BYTES ? BLOCK_BYTES : sizeof end;
    if (rest > 0)
        memcpy (end, input.data + whole, rest);
    end[rest] = 0x80;
    bytes_write_number (end + size - LENGTH_BYTES, 8 * (uint64_t) input.size, LENGTH_BYTES);
    for (size_t at = 0; at < size; at += BLOCK_BYTES)
        s_take_block (state, end + at);
    for (size_t i = 0; i < WORDS_COUNT; i++)
        bytes_write_number (sum + 4 * i, state[i], 4);
}
