/*  probes.h - budgets that no load measures: an idle node's cost, recovery time, memory copies. */
#ifndef CARTWHEEL_BENCH_PROBES_H
#define CARTWHEEL_BENCH_PROBES_H

#include "run.h"

constexpr uint64_t PROBE_NOTE_BYTES = 200;

/*  Returns the figure, or NAN if it cannot be measured here. `note` gets the amount of work
 *  done. */
typedef double (probe_fn) (const run_options_t *options, char note[PROBE_NOTE_BYTES]);

probe_fn probe_idle;        /* % of a processor that one of three nodes takes */
probe_fn probe_memory;      /* MB of one of three empty nodes */
probe_fn probe_growth;      /* MB more after many operations on the same keys */
probe_fn probe_recovery;    /* s from the start of a killed node until it is ready */
probe_fn probe_coordinator; /* copies of a put's value by Cartwheel's code at the coordinator */
probe_fn probe_replica;     /* likewise at another owner */

#endif
