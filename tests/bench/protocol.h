/*  protocol.h - one client interface to all measured servers, so that the same loop (drive.h) gives
 *  each the same load. Replies on a connection may arrive in any order.
 */
#ifndef CARTWHEEL_BENCH_PROTOCOL_H
#define CARTWHEEL_BENCH_PROTOCOL_H

#include "messages/bytes.h"

constexpr uint64_t PROTOCOL_WHY_BYTES = 128;
constexpr int PROTOCOL_SILENCE_MS = 10'000; /* after this time, no reply is expected */

typedef struct {
    bool put;
    bool
        swaps; /* the put is a compare-and-swap, and `context` its condition; etcd and nodes only */
    bool expires;    /* A get only sets an expiry time; Redis and nodes only. */
    uint32_t flight; /* comes back with the answer */
    bytes_t key;
    bytes_t value;   /* of a put */
    bytes_t context; /* that the key's last put was answered with */
    bytes_t command; /* Redis: sent in place of the above, unless it is empty; `put` if it writes */
    bytes_t reply;   /* the only good one to `command`; lent until it has come */
} question_t;

typedef struct {
    uint32_t flight;
    bool good;
    bytes_t context;              /* lent until the next call on this connection */
    bytes_t value;                /* that a get has read; etcd only; lent likewise */
    char why[PROTOCOL_WHY_BYTES]; /* it is not good */
} answer_t;

/*  Where to connect, and with which keys (Z85; empty: in the clear). */
typedef struct {
    const char *endpoint;
    const char *public_key;
    const char *secret_key;
    void *context; /* ZeroMQ's, for those that use it */
} address_t;

typedef struct {
    void *(*open) (const address_t *address); /* ends the benchmark when it cannot */
    int (*fd) (void *line);                   /* readable when a reply may have arrived */
    void (*ask) (void *line, const question_t *question);
    /*  Takes one reply. Returns false if there is none; with `wait`, only after
     *  PROTOCOL_SILENCE_MS. After each `ask`, a reply may be ready although `fd` is not
     *  readable. */
    bool (*hear) (void *line, bool wait, answer_t *answer);
    void (*close) (void *line);
} protocol_t;

extern const protocol_t protocol_node;  /* Cartwheel's, over ZeroMQ */
extern const protocol_t protocol_echo;  /* the same bytes, to a server that returns them */
extern const protocol_t protocol_http;  /* that of `cartwheel http` */
extern const protocol_t protocol_redis; /* RESP */
extern const protocol_t
    protocol_redis_two; /* the same, and each write waits for one more replica */
extern const protocol_t protocol_memcached; /* its text protocol */
extern const protocol_t protocol_etcd;      /* gRPC; values up to 16 KiB */

#endif
