/*  drive.h - runs one load on a server or cluster, and measures its cost there. The loop is closed:
 *  a connection sends a new request for each reply.
 */
#ifndef CARTWHEEL_BENCH_DRIVE_H
#define CARTWHEEL_BENCH_DRIVE_H

#include "core/histogram.h"
#include "servers.h"
#include "usage.h"

constexpr uint64_t STOCK_KEY_BYTES = 24;

typedef enum {
    ASK_GET,
    ASK_PUT,
    ASK_MIX,     /* in turn */
    ASK_SWAP,    /* compare-and-swap */
    ASK_EXPIRE,  /* sets a new expiry time */
    ASK_SESSION, /* This and the rest are for Redis's protocol alone (shopper.h). */
    ASK_CART,
    ASK_LIMIT,
    ASK_LOCK,
    ASK_SHOP, /* a mix of these four */
} ask_t;

/*  Keys with values of one size, and their contexts. A put carries the context from the key's last
 *  put, so a key keeps one value. No key has concurrent puts while there are more keys than
 *  requests in flight. */
typedef struct {
    uint32_t count;
    uint32_t bytes; /* of a value */
    bool swaps;     /* its keys are for ASK_SWAP alone */
    bytes_t *contexts;
    uint8_t *homes; /* of each key, a server: only connections to that ask for it; or NULL */
    uint64_t put;   /* counters: a key follows from each */
    uint64_t got;
} stock_t;

void stock_init (stock_t *self, uint32_t count, uint32_t bytes);
void stock_clear (stock_t *self);

typedef struct {
    const servers_t *servers; /* each connection goes to the next one of them */
    stock_t *stock;
    ask_t ask;
    unsigned clients; /* connections */
    unsigned depth;   /* requests that each has under way */
    double seconds;
    uint64_t operations; /* ends the load after this many, if that is earlier; 0: no limit */
    unsigned lifetime_s; /* of each key of a shopper; 0: as in a shop, up to a day */
    bool calls;          /* count system calls, which costs time */
} drive_t;

typedef struct {
    histogram_t latency; /* in ns */
    double seconds;
    uint64_t operations;
    usage_t usage;
    int64_t calls; /* -1: not counted */
    uint64_t failed;
    char why[128]; /* the last failure */
} outcome_t;

void drive (const drive_t *load, outcome_t *outcome);
/*  Gives each key a value. */
void drive_fill (const servers_t *servers, stock_t *stock);

/*  The key of a number, 16 bytes and a NUL. */
void stock_key (const stock_t *self, uint32_t number, char key[STOCK_KEY_BYTES]);

uint64_t drive_now_ns (void);

#endif
