/*  shopper.h - the Redis commands of a web shop's client, each with its only right reply.
 *
 *  A shopper has a session, a cart, a limit and a lock at a time. Each goes through a fixed list of
 *  commands, and then gives way to a new key. No two shoppers share a key, so each reply is known.
 */
#ifndef CARTWHEEL_BENCH_SHOPPER_H
#define CARTWHEEL_BENCH_SHOPPER_H

#include "drive.h"

#define SHOPPER_KINDS (ASK_SHOP - ASK_SESSION)

/*  A new shopper is all zeros. */
typedef struct {
    struct {
        uint64_t key;
        size_t step;
    } lives[SHOPPER_KINDS];
    uint64_t turn; /* in the mix */
    buffer_t command;
    buffer_t reply;
} shopper_t;

/*  Gives the question the next command of `ask`, which is ASK_SESSION or a later one. A session
 *  holds `question->value.size` bytes, and drive_t explains `lifetime_s`. The question's views last
 *  until the next call. */
void shopper_ask (shopper_t *self, ask_t ask, unsigned lifetime_s, question_t *question);
void shopper_clear (shopper_t *self);
/*  The number of keys that all shoppers have made. */
uint64_t shopper_keys (void);

#endif
