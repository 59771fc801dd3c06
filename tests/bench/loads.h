/*  loads.h - the loads of `make bench`, and of its rows `peers`, `shop` and `steady`. */
#ifndef CARTWHEEL_BENCH_LOADS_H
#define CARTWHEEL_BENCH_LOADS_H

#include "run.h"

extern const load_t loads_all[];
extern const size_t loads_all_count;
extern const load_t loads_peers[];
extern const size_t loads_peers_count;
extern const load_t loads_shop[];
extern const size_t loads_shop_count;
extern const load_t loads_steady[];
extern const size_t loads_steady_count;

#endif
