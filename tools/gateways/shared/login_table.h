/*  login_table.h - --users: a gateway's clients log in with their own tokens.
 *
 *  The gateway connects to its own nodes with a token's keys, so it needs no credential, and the
 *  nodes enforce all rights. A token's addresses and ports are ignored, because anyone can make one
 *  up. A ping proves a token. Unproven ones take 16 slots and one worker at most, so attackers can
 *  delay new logins, but cannot disturb clients that have logged in.
 */
#ifndef CARTWHEEL_LOGIN_TABLE_H
#define CARTWHEEL_LOGIN_TABLE_H

#include <sys/queue.h>

#include "workers.h"

#define LOGIN_TABLE_OPTION                                                                    \
    {"--users", .help = "let clients log in with a token from `cartwheel user add`, and act " \
                        "with its rights"}
#define LOGIN_TABLE_LATER \
    "the token cannot be checked now, because no node answers or too many others are in use"

typedef struct logins login_table_t;
typedef enum { LOGIN_WAITS, LOGIN_GOOD, LOGIN_WRONG, LOGIN_LATER } login_verdict_t;

typedef struct login_attempt {
    void (*done) (void *argument); /* The caller sets `done` and `argument`. */
    void *argument;
    login_verdict_t verdict;
    login_t *login; /* With LOGIN_GOOD, the caller must pass this to login_hold at once. */
    SLIST_ENTRY (login_attempt) next;
} login_attempt_t;

/*  Returns NULL without --users. */
login_table_t *login_table_new (const options_t *options, workers_t *workers);
/*  Destroy the workers first, because a running check uses its login. */
void login_table_destroy (login_table_t **self_p);

/*  Returns a proven login that has a reference, or that was tried since the last call with this
 *  `mark`, which is 0 at first. The search begins at the slot `first`. Returns NULL if there is
 *  none. */
login_t *login_table_in_use (login_table_t *self, uint64_t *mark, size_t first);

/*  Checks a token, and sets the attempt's verdict. After LOGIN_WAITS, workers_collect sets the
 *  final verdict and calls `done`. With `again`, a node is asked even if the token is proven. */
void login_table_try (login_table_t *self, bytes_t token, bool again, login_attempt_t *attempt);

#endif
