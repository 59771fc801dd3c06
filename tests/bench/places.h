/*  places.h - the named targets of loads: the echo, the bare engine, clusters, and peers. */
#ifndef CARTWHEEL_BENCH_PLACES_H
#define CARTWHEEL_BENCH_PLACES_H

#include "drive.h"
#include "peers.h"
#include "store/store.h"

#define PLACES_SIZES 5 /* of values, in one run */

typedef enum { PLACE_ECHO, PLACE_STORE, PLACE_NODES, PLACE_PEER } place_kind_t;

/*  The description of a place. */
typedef struct {
    const char *name;
    const char *about;
    const char *promise; /* for those that are compared with peers */
    place_kind_t kind;
    servers_shape_t shape; /* of nodes */
    uint32_t keys;         /* 0: PLACES_KEYS; PLACES_MANY: as many as BENCH_KEYS says */
    peer_t peer;
    const char *gateway; /* "http", or "redis" and its options: clients go through it; or NULL */
    bool each;           /* each node has such a gateway, and the clients are spread over them */
    bool down;           /* the last node is stopped */
    bool direct; /* each request goes to a home of its key, as from a client that knows the ring */
} place_t;

#define PLACES_KEYS 10000u
#define PLACES_MANY UINT32_MAX

/*  A running place. */
typedef struct {
    const place_t *place;
    const char *program; /* of PLACE_NODES */
    servers_t servers;
    store_t *store; /* of PLACE_STORE */
    stock_t stocks[PLACES_SIZES];
    size_t stocks_count;
} site_t;

/*  Ends the program when there is no place of that name. */
const place_t *places_find (const char *name);
/*  NULL if the place can run here. Otherwise a sentence with the reason and the remedy. */
const char *places_missing (const place_t *place);

/*  `many`: the keys of PLACES_MANY. */
void site_open (site_t *self, const place_t *place, const char *program);
/*  The keys with values of that size, each of which has one; at most `max`, unless that is 0. */
stock_t *site_stock (site_t *self, uint32_t bytes, bool swaps, uint32_t many, uint64_t max);
void site_drive (site_t *self, drive_t *load, outcome_t *outcome);
void site_close (site_t *self);

#endif
