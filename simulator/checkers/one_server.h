/*  one_server.h - while the strict writes of a key follow each other, each strict read shows what
 *  one server would show. This is that server, written from protocol.md. The checkers find:
 *
 *  - `new-key`: a write to a key that was over is hidden, or leaves old items or the old end.
 *  - `renewed`: an item is missing before its end.
 *  - `key-end`: an item is shown after its end, or a reply tells another end.
 *  - `times`: `newest` shows a value that was not written last.
 *
 *  The comparison of a key stops when its history has more than one legal outcome. That is so when
 *  writes overlap, when clocks disagree on an end, or when a write depends on an end that neither
 *  its context nor its home knows.
 */
#ifndef CARTWHEEL_SIM_ONE_SERVER_H
#define CARTWHEEL_SIM_ONE_SERVER_H

#include "simulator/shop_history.h"

/*  A home has carried out the write, and judged ends by `wall_ms`. `informed`: it had all earlier
 *  writes, or the coordinator has read them for it. */
void one_server_write (const sim_t *sim, shop_key_t *key, const shop_write_t *write,
                       uint64_t wall_ms, bool informed);

/*  The reply to a `get` or a `ttl`. */
typedef struct {
    uint32_t attempt;
    unsigned fields; /* that were asked for */
    bool found;
    bool sure;                                       /* by shop_history_is_sure */
    shop_basis_t basis;                              /* borrows its context */
    uint64_t ends_ms[NAMES_FIELDS][SHOP_WRITES_MAX]; /* of the values; 0: not told */
} shop_read_t;

/*  Compares the reply, and completes its basis. */
void one_server_read (sim_t *sim, shop_read_t *read);

/*  Compares the `not_found` of an `expire` or a `persist`. */
void one_server_miss (sim_t *sim, uint32_t attempt);

#endif
