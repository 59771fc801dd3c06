/*  gossip.c - what membership costs with 10, 100 and 1,000 nodes (README.md).
 *
 *  gossip [NODES PARTITIONS]
 *
 *  Without arguments it prints a row for each size. A row is one crowd (crowd.h): it rests, one
 *  node joins and gets its slots, and one restarts with a new row. Then the structures of one node
 *  are measured alone.
 */
#include <inttypes.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "core/claim.h"
#include "actors/gossip/gossip_state.h"
#include "core/ring.h"
#include "crowd.h"
#include "messages/memory.h"

constexpr uint64_t SECOND = 1'000'000;
constexpr uint64_t MS = 1'000;
constexpr uint64_t REST_S = 3;       /* that are measured */
constexpr uint64_t PATIENCE_S = 120; /* a change must be everywhere by then */
#define N 3u
#define REPEAT 16u /* short things are done so often */

static const struct {
    size_t nodes;
    uint32_t partitions;
} s_sizes[] = {{10, 1024}, {100, 1024}, {1000, 1024}, {100, 16384}};

/*  The figures of one size. */
typedef struct {
    double rest_bytes;  /* that a node sends in a second */
    double rest_frames; /* likewise */
    double max_frames;  /* of the node that sends most */
    double rest_steps;  /* of a node in a second */
    double step_us;     /* of the processor, at rest */
    double join_s;      /* from the first member that knows of the change to the last */
    double join_settled_s;
    double join_bytes; /* that a node sends beyond what it sends at rest */
    double update_s;
    double update_bytes;
    double gossip_kib; /* memory of the role */
    double ring_kib;
    double claim_ms;   /* of all who were there before */
    double claimed_ms; /* then of one who joins */
    double follow_us;  /* a snapshot takes the place of the ring before */
    double hear_us;
    double lookup_ns;
} row_t;

static double s_cpu_s (void)
{
    struct timespec now;
    clock_gettime (CLOCK_THREAD_CPUTIME_ID, &now);
    return (double) now.tv_sec + (double) now.tv_nsec / 1e9;
}

static double s_heap_kib (void)
{
    struct mallinfo2 info = mallinfo2 ();
    return (double) (info.uordblks + info.hblkhd) / 1024;
}

static double s_since_s (const crowd_t *crowd, uint64_t us)
{
    return (double) (crowd->now_us - us) / SECOND;
}

/* ---- the crowd ---- */

static void s_rest (crowd_t *crowd, row_t *row)
{
    crowd_count_anew (crowd);
    crowd_pass (crowd, REST_S * SECOND);
    const counts_t *counts = &crowd->counts;
    double seconds = (double) crowd->count * REST_S;
    row->rest_bytes = (double) counts->bytes / seconds;
    row->rest_frames = (double) counts->frames / seconds;
    row->max_frames = crowd_busiest (crowd);
    row->rest_steps = (double) counts->steps / seconds;
    row->step_us = (double) counts->step_ns / 1000 / (double) counts->timed;
    for (size_t type = 0; getenv ("BENCH_TYPES") != NULL && type < MESSAGE_COUNT; type++)
        if (counts->bytes_by_type[type] > 0)
            fprintf (stderr, "  %-12s %10.0f\n", message_schema ((message_type_t) type)->name,
                     (double) counts->bytes_by_type[type] / seconds);
}

/*  Waits until `done`, in steps of a millisecond. */
static void s_wait (crowd_t *crowd, bool (*done) (const crowd_t *self), const char *what)
{
    uint64_t until_us = crowd->now_us + PATIENCE_S * (uint64_t) SECOND;
    while (!done (crowd)) {
        if (crowd->now_us >= until_us) {
            fprintf (stderr, "bench-gossip: %s after %" PRIu64 " s\n", what, PATIENCE_S);
            exit (1);
        }
        crowd_pass (crowd, MS);
    }
}

/*  The bytes that a node sent since the count began, beyond those at rest. */
static double s_beyond (const crowd_t *crowd, const row_t *row)
{
    double rest = row->rest_bytes * s_since_s (crowd, crowd->counts.since_us);
    return (double) crowd->counts.bytes / (double) crowd->count - rest;
}

static void s_join (crowd_t *crowd, row_t *row)
{
    crowd_count_anew (crowd);
    size_t index = crowd_join (crowd);
    const gossip_t *gossip = crowd->nodes[index].core;
    while (gossip->node == 0)
        crowd_pass (crowd, MS);
    crowd_seek (crowd, gossip->node, 1);
    s_wait (crowd, crowd_knows, "not all know of the new node");
    row->join_s = s_since_s (crowd, crowd->sought_us);
    s_wait (crowd, crowd_settled, "the new node's slots are not in place");
    row->join_settled_s = s_since_s (crowd, crowd->sought_us);
    row->join_bytes = s_beyond (crowd, row);
}

static void s_update (crowd_t *crowd, row_t *row)
{
    uint64_t node = crowd->nodes[crowd->kept].id;
    crowd_hear_all (crowd);
    crowd_pass (crowd, SECOND);
    crowd_seek (crowd, node, 2);
    crowd_count_anew (crowd);
    crowd_restart (crowd);
    s_wait (crowd, crowd_knows, "not all know the new row");
    row->update_s = s_since_s (crowd, crowd->sought_us);
    s_wait (crowd, crowd_settled, "not all have one table");
    row->update_bytes = s_beyond (crowd, row);
}

/* ---- a node's structures alone ---- */

static void s_claim (const crowd_t *crowd, uint32_t partitions, row_t *row)
{
    member_list_t members = crowd_members (crowd->nodes, crowd->count);
    uint64_t *owners = memory_new ((size_t) partitions * N, sizeof *owners);
    double before_kib = s_heap_kib ();
    claim_t *claim = claim_new (partitions, N);
    members.count = crowd->first;
    double before_s = s_cpu_s ();
    claim_follow (claim, &members, owners);
    row->claim_ms = (s_cpu_s () - before_s) * 1e3;
    members.count = crowd->count;
    before_s = s_cpu_s ();
    claim_follow (claim, &members, owners);
    row->claimed_ms = (s_cpu_s () - before_s) * 1e3;
    row->gossip_kib += s_heap_kib () - before_kib; /* the nodes of the crowd share theirs */
    claim_destroy (&claim);
    free (owners);
    free (members.items);
}

static void s_ring (const crowd_t *crowd, row_t *row)
{
    effects_t effects;
    effects_init (&effects);
    double before_kib = s_heap_kib (), before_s;
    ring_t *ring = ring_new (&crowd->ring->snapshot);
    row->ring_kib = s_heap_kib () - before_kib;
    before_s = s_cpu_s ();
    for (unsigned i = 0; i < REPEAT; i++)
        ring_follow (&ring, crowd->ring, &effects);
    row->follow_us = (s_cpu_s () - before_s) * 1e6 / REPEAT;
    before_s = s_cpu_s ();
    for (unsigned i = 0; i < REPEAT; i++)
        ring_apply_peers (ring, &crowd->peers->peers, crowd->now_us);
    row->hear_us = (s_cpu_s () - before_s) * 1e6 / REPEAT;
    size_t count, found = 0;
    const member_t *members = ring_members (ring, &count);
    before_s = s_cpu_s ();
    for (unsigned i = 0; i < REPEAT; i++)
        for (size_t k = 0; k < count; k++)
            found += ring_reachable (ring, members[k].node);
    row->lookup_ns = (s_cpu_s () - before_s) * 1e9 / (double) (REPEAT * count);
    if (found != REPEAT * count)
        fprintf (stderr, "bench-gossip: not all nodes are reached\n");
    ring_destroy (&ring);
    effects_clear (&effects);
}

/* ---- rows ---- */

static void s_measure (size_t nodes, uint32_t partitions)
{
    row_t row = {0};
    double before_kib = s_heap_kib ();
    crowd_t *crowd = crowd_new (nodes, partitions);
    crowd_calm (crowd);
    row.gossip_kib = (s_heap_kib () - before_kib) / (double) nodes;
    s_rest (crowd, &row);
    s_join (crowd, &row);
    s_update (crowd, &row);
    s_claim (crowd, partitions, &row);
    s_ring (crowd, &row);
    crowd_destroy (&crowd);
    printf ("| %zu | %u | %.2f | %.2f | %.1f | %.2f | %.1f | %.1f | %.0f | %.1f | %.2f | %.0f | "
            "%.0f | %.1f | %.2f | %.0f | %.0f | %.0f | %.1f | %.1f |\n",
            nodes, partitions, row.join_s, row.join_settled_s, row.join_bytes / 1024, row.update_s,
            row.update_bytes / 1024, row.rest_bytes / 1024, row.rest_steps, row.step_us,
            row.rest_steps * row.step_us / 1000, row.gossip_kib, row.ring_kib, row.claim_ms,
            row.claimed_ms, row.follow_us, row.hear_us, row.lookup_ns, row.rest_frames,
            row.max_frames);
    fflush (stdout);
}

int main (int argc, char **argv)
{
    printf ("| nodes | partitions | join known s | settled s | join KiB | update known s | update "
            "KiB | rest KiB/s | steps/s | us/step | CPU ms/s | gossip KiB | ring KiB | claim ms | "
            "join's claim ms | "
            "follow us | hear us | lookup ns | rest messages/s | of the busiest |\n");
    printf ("| --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | "
            "--: | --: | --: | --: | --: | --: |\n");
    if (argc == 3) {
        s_measure (strtoul (argv[1], NULL, 10), (uint32_t) strtoul (argv[2], NULL, 10));
        return 0;
    }
    for (size_t i = 0; i < sizeof s_sizes / sizeof *s_sizes; i++)
        s_measure (s_sizes[i].nodes, s_sizes[i].partitions);
    return 0;
}
