/*  loads.h - the loads of `make bench`, `make bench OF=peers` and `make bench OF=shop`. */
#ifndef CARTWHEEL_BENCH_LOADS_H
#define CARTWHEEL_BENCH_LOADS_H

#include "run.h"

extern const load_t loads_all[];
extern const size_t loads_all_count;
extern const load_t loads_peers[];
extern const size_t loads_peers_count;
extern const load_t loads_shop[];
extern const size_t loads_shop_count;

#endif
