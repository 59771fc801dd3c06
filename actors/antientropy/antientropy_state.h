/*  antientropy_state.h - the state that the modules of anti-entropy share. antientropy.c describes
 *  the actor.
 *
 *  The other modules read the time, the ring and the states in flight here, and send through it.
 *  Only antientropy.c uses the remaining fields.
 */
#ifndef CARTWHEEL_ANTIENTROPY_STATE_H
#define CARTWHEEL_ANTIENTROPY_STATE_H

#include "cleanup.h"
#include "comparison.h"
#include "core/role.h"
#include "purge.h"
#include "rebuild.h"
#include "roots.h"
#include "schedule.h"

#define EXCHANGES_COUNT 128u /* at once, with those that rest */
#define REBUILDS_COUNT 64u   /* of small slots at once, if there are as many slices */
#define TRIALS_COUNT 8u      /* at once, beside the rebuilds */
#define COMPARISONS_COUNT (EXCHANGES_COUNT + REBUILDS_COUNT + TRIALS_COUNT + CLEANUP_TASKS_COUNT)

struct antientropy {
    uint64_t now_us;    /* The time of the present step, on the steady clock. */
    effects_t *effects; /* The list of the present step; see EFFECTS. */
    uint64_t wall_ms;   /* The wall clock's time in the present step. */
    settings_t settings;
    ring_t *ring; /* The newest ring, or NULL until gossip has sent one. */
    rng_t rng;
    bool has_schedule;
    bool stopping;
    bool exchanges_paused;
    bool rebuild_paused;
    /* The coordinator's last allowance. It has no slices if none has come. */
    allowance_t allowance;
    schedule_t schedule;
    bool schedule_outdated; /* The schedule is of an older ring. */
    uint64_t reschedule_us; /* An outdated schedule is not made again before this time. */
    rebuild_t rebuild;
    cleanup_t cleanup;
    purges_t purges;
    root_query_t root_query;
    /* The pairs whose roots differ, and that wait for a comparison. The array is owned. */
    pair_t *waiting;
    size_t waiting_count;
    size_t waiting_next; /* The index of the first pair in `waiting` without a comparison. */
    in_flight_t in_flight;
    /* The comparisons that are under way. They are owned. */
    comparison_t *comparisons[COMPARISONS_COUNT];
    size_t count;
    size_t trials;       /* the number of `comparisons` that are trials */
    size_t small_copies; /* copies in a row that were small or failed */
    bool last_copy_failed;
    size_t first_served; /* the index of the comparison that is served first */
    /* Until this time, comparisons with many bytes give way to a small copy. */
    uint64_t yield_us;
    uint64_t last_number; /* The number of the last comparison that was begun. */
    uint64_t exchanges;
    uint64_t repairs;
    uint64_t progress_us; /* When the next `repair_progress` is due. */
};

#endif
