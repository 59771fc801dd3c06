/*  one_server.h - while the calls on a key follow each other, and no fallback counts, each
 *  reply is that of one server. That holds with default options as with `strict`. This is that
 *  server, written from keys.md and consistency.md. It knows no purges. The checkers find:
 *
 *  - `new-key`: a write to a key that was over is hidden, or leaves old items or the old end.
 *  - `renewed`: an item is missing before its end.
 *  - `key-end`: an item is shown or renewed after its end, or a reply tells another end.
 *  - `one-count`: the reply to an increment has another count.
 *  - `times`: `newest` shows a value that was not written last.
 *
 *  The comparison of a key stops when its history has more than one legal outcome. That is so when
 *  writes overlap, when a fallback has counted, or when clocks disagree on an end.
 */
#ifndef CARTWHEEL_SIM_ONE_SERVER_H
#define CARTWHEEL_SIM_ONE_SERVER_H

#include "shop_history.h"

/*  How a home has carried out a write. */
typedef struct {
    uint64_t wall_ms; /* It has judged ends by this time. */
    bool weak;        /* It is a fallback, or its quorum need not meet those of earlier writes. */
    bool uninformed;  /* It had missed a write, and the lookup has ended without r owners. */
} shop_mint_t;

void one_server_write (sim_t *sim, shop_key_t *key, const shop_write_t *write,
                       const shop_mint_t *mint);

/*  Compares the count that the `ok` of a write has for one of its increments. */
void one_server_count (sim_t *sim, const shop_write_t *write, unsigned field, int64_t count);

/*  The reply to a `get` or a `ttl`. */
typedef struct {
    uint32_t attempt;
    unsigned fields; /* that were asked for */
    bool found;
    bool sure;                                       /* It has read a quorum of owners. */
    shop_basis_t basis;                              /* borrows its context */
    uint64_t ends_ms[NAMES_FIELDS][SHOP_WRITES_MAX]; /* of the values; 0: not told */
} shop_read_t;

/*  Compares the reply, and completes its basis. */
void one_server_read (sim_t *sim, shop_read_t *read);

/*  Compares the `not_found` of an `expire` or a `persist`. */
void one_server_miss (sim_t *sim, uint32_t attempt);

#endif
