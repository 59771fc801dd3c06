/*  steps.c - see steps.h. */
#include "steps.h"

#include <inttypes.h>

#include "cart_demo.h"
#include "load.h"
#include "messages/minmax.h"
#include "tools/common/progress_bar.h"
#include "tasks.h"
#include "store/folder.h"

constexpr uint64_t STEPS_TICK_MS = 20;
/*  Polling interval until the node is killed: half of a short load passes quickly. */
constexpr uint64_t STEPS_AIM_MS = 2;
/*  The node that is killed. */
#define STEPS_VICTIM 1u

typedef struct {
    const tour_t *tour;
    local_cluster_t *cluster;
    const package_index_t *records;
} steps_t;

/*  Waits for a load to end. With `crash`, kills a node halfway. */
static int s_follow (const steps_t *self, load_t *load, const char *title, bool crash)
{
    progress_bar_t progress;
    progress_bar_begin (&progress, title, load->records->count);
    while (!load_is_done (load)) {
        size_t done = atomic_load (&load->done);
        progress_bar_show (&progress, done);
        if (crash && done >= load->records->count / 2) {
            node_process_t *victim = &self->cluster->nodes[STEPS_VICTIM];
            crash = false;
            node_process_kill (victim);
            atomic_store (&load->crash_us, clock_now_us ());
            progress_bar_break (&progress);
            tour_tell ("  SIGKILL of %s with %zu records acknowledged and more writes in flight",
                       victim->name, done);
        }
        if (tour_wait (self->tour, crash ? STEPS_AIM_MS : STEPS_TICK_MS) ||
            !local_cluster_runs (self->cluster)) {
            progress_bar_break (&progress);
            return -1;
        }
    }
    progress_bar_show (&progress, atomic_load (&load->done));
    progress_bar_break (&progress);
    if (!crash || atomic_load (&load->done) < load->records->count)
        return 0;
    tour_complain ("all records were loaded before the tour could kill a node; use more records");
    return -1;
}

/*  Runs the task on all records. Returns 0 if it succeeded for each. */
static int s_load (const steps_t *self, const char *title, load_task_t *task, bool crash,
                   summary_t *summary)
{
    load_t load;
    int rc = load_begin (&load, self->tour, self->cluster, self->records, task);
    if (!rc)
        rc = s_follow (self, &load, title, crash);
    uint64_t wrong = load_end (&load, rc != 0, summary);
    if (rc)
        return -1;
    if (wrong) {
        tour_complain ("%" PRIu64 " records failed the check; the first one is named above", wrong);
        return -1;
    }
    if (summary->done == self->records->count)
        return 0;
    tour_complain ("%zu of %zu records were done", summary->done, self->records->count);
    return -1;
}

/* ---- the steps ---- */

static int s_write_all (const steps_t *self)
{
    summary_t summary;
    tour_tell ("Loading with %zu clients on all nodes; in the middle of it one node is killed.",
               self->tour->clients);
    if (s_load (self, "loading", tasks_write, true, &summary))
        return -1;
    tour_report ("written", &summary.latency, self->records->bytes, summary.took_us);
    if (summary.latency_after_kill.count)
        tour_report_latency ("in the 5 s after the kill", &summary.latency_after_kill);
    tour_tell ("  errors to a client: none; %" PRIu64
               " requests were sent again, with their put_id",
               summary.traffic.resends);
    return 0;
}

static int s_read_all (const steps_t *self)
{
    summary_t summary;
    tour_tell ("Reading every record back at r = 2 from the two nodes that are left.");
    if (s_load (self, "reading", tasks_read, false, &summary))
        return -1;
    tour_report ("read", &summary.latency, self->records->bytes, summary.took_us);
    tour_tell ("  all %zu records are there, each with one value, byte for byte",
               self->records->count);
    return 0;
}

/*  Waits until all hints are delivered. */
static int s_wait_hints (const steps_t *self, uint64_t hints)
{
    progress_bar_t progress;
    uint64_t total = hints;
    uint64_t limit_us = clock_now_us () + (uint64_t) self->tour->wait_s * 1000000;
    progress_bar_begin (&progress, "delivering", total);
    while (!local_cluster_hints (self->cluster, &hints) || hints) {
        total = MAX_OF (hints, total);
        progress.total = total;
        progress_bar_show (&progress, total - hints);
        if (clock_now_us () > limit_us) {
            progress_bar_break (&progress);
            tour_complain ("%" PRIu64 " hints were not delivered within %zu s", hints,
                           self->tour->wait_s);
            return -1;
        }
        if (tour_wait (self->tour, STEPS_TICK_MS) || !local_cluster_runs (self->cluster)) {
            progress_bar_break (&progress);
            return -1;
        }
    }
    progress_bar_show (&progress, total);
    progress_bar_break (&progress);
    return 0;
}

/*  Restarts the killed node, which then receives the writes that it missed. */
static int s_return (const steps_t *self)
{
    uint64_t hints = 0;
    const char *name = self->cluster->nodes[STEPS_VICTIM].name;
    if (!local_cluster_hints (self->cluster, &hints)) {
        tour_complain ("cannot get the number of hints from one of the nodes");
        return -1;
    }
    tour_tell ("Starting %s again; %" PRIu64 " hints wait for it.", name, hints);
    uint64_t began_us = clock_now_us ();
    if (local_cluster_start (self->cluster, self->tour))
        return -1;
    tour_tell ("  ready after %.2f s", (double) (clock_now_us () - began_us) / 1e6);
    if (s_wait_hints (self, hints))
        return -1;
    tour_tell ("  all hints were delivered %.2f s after its start",
               (double) (clock_now_us () - began_us) / 1e6);
    return 0;
}

static int s_compare_all (const steps_t *self)
{
    summary_t summary;
    tour_tell ("Comparing the digests of all replicas of every record.");
    if (s_load (self, "comparing", tasks_compare, false, &summary))
        return -1;
    tour_tell ("  compared in %.1f s: the three replicas of all %zu records are equal",
               (double) summary.took_us / 1e6, self->records->count);
    /* The killed node may have stored writes that it never replicated. No hint covers those. */
    tour_tell ("  %" PRIu64 " of them differed until a read repaired them", summary.repaired);
    return 0;
}

static int s_stop (const steps_t *self)
{
    tour_tell ("Stopping the nodes with SIGTERM.");
    if (local_cluster_stop (self->cluster, self->tour))
        return -1;
    tour_tell ("  each ended with status 0; their data directories take %.0f MB",
               (double) folder_usage (self->cluster->folder.path).bytes / 1e6);
    return 0;
}

int steps_run (const tour_t *tour, local_cluster_t *cluster, const package_index_t *records)
{
    const steps_t self = {.tour = tour, .cluster = cluster, .records = records};
    if (local_cluster_start (cluster, tour))
        return -1;
    tour_tell ("Three nodes are one cluster, n = 3 and r = w = 2; data in %s.",
               cluster->folder.path);
    for (size_t i = 0; i < CLUSTER_NODES; i++)
        tour_tell ("  %s at %s", cluster->nodes[i].name, cluster->nodes[i].client);
    if (s_write_all (&self) || s_read_all (&self) || s_return (&self) || s_compare_all (&self))
        return -1;
    tour_tell ("A shopping cart: a phone talks to %s, a laptop to %s.", cluster->nodes[0].name,
               cluster->nodes[STEPS_VICTIM].name);
    if (cart_demo_run (cluster->nodes[0].client, cluster->nodes[STEPS_VICTIM].client))
        return -1;
    return s_stop (&self);
}
