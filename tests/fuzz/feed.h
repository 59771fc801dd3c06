/*  feed.h - turns a fuzzer's bytes into numbers, byte strings and records of the catalogue.
 *
 *  Each field of a record is filled within its schema's bounds, so a frame could carry the record.
 *  A field's name decides the source of its content. Numbers and byte strings that the role has
 *  sent are pooled and sometimes reused, because a reply that matches no request is dropped at
 *  once.
 */
#ifndef CARTWHEEL_FUZZ_FEED_H
#define CARTWHEEL_FUZZ_FEED_H

#include "messages/message.h"

#define FEED_NUMBERS 32u
#define FEED_RUNS 16u
constexpr uint64_t FEED_RUN_BYTES = 4096; /* of a run in the pool at most */
#define FEED_NONCE 0x5eed0u               /* of the process that the role is in */

typedef struct {
    const uint8_t *data;
    size_t size;
    size_t at;
    uint64_t numbers[FEED_NUMBERS];
    size_t numbers_count; /* ever put in */
    uint64_t requests[FEED_NUMBERS];
    size_t requests_count;
    bytes_t runs[FEED_RUNS];
    size_t runs_count;
    bytes_t states[FEED_RUNS];
    size_t states_count;
    bytes_t blobs[FEED_RUNS]; /* contexts that clients were given */
    size_t blobs_count;
    unsigned op;   /* of the request that is being filled */
    size_t op_row; /* its row in the table of ops; beyond the table: any fields */
    uint32_t partitions;
    uint8_t n;
    uint64_t clock_ms; /* of this node */
} feed_t;

void feed_init (feed_t *self, const uint8_t *data, size_t size);
void feed_clear (feed_t *self);

/*  Whether there is nothing left; numbers are 0 then. */
bool feed_over (const feed_t *self);
uint8_t feed_byte (feed_t *self);
/*  0 .. bound - 1; bound > 0. */
uint64_t feed_below (feed_t *self, uint64_t bound);
uint64_t feed_number (feed_t *self);

/*  Fills an empty record, which owns what it gets. */
void feed_fill (feed_t *self, const schema_t *schema, void *item);

/*  A message that travels, mostly one that other nodes send to this role. */
message_type_t feed_type (feed_t *self, role_id_t role);

/*  The message after a round trip through a frame, with views into that frame. NULL if it does not
 *  encode. */
message_t *feed_frame (const message_t *message, role_id_t to);

/*  Keeps the numbers, requests, states and other runs of a record in the pool. */
void feed_learn (feed_t *self, const schema_t *schema, const void *item);

/*  Keeps a context that a client was given. */
void feed_learn_blob (feed_t *self, bytes_t blob);

/*  An encoded state, as a replica would send it; owned by the caller. */
bytes_t feed_state (feed_t *self);
/*  One of a few keys; a view. */
bytes_t feed_key (feed_t *self);

#endif
