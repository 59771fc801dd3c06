/*  budget.h - how much of the replica's time background work may take from clients.
 *
 *  A job chooses the size of its slices, and when it has work. After a slice, it reports the cost,
 *  and must then rest for a multiple of that. Each kind of work has its own account: on a slow disk
 *  a scrub rests for seconds, and a listing that waited with it would time out.
 *
 *  Requests of repair and handoff have no account, because their senders pace them
 *  (coordinator/load/throttle.h). They are only limited for each iteration of the loop.
 */
#ifndef CARTWHEEL_REPLICA_BUDGET_H
#define CARTWHEEL_REPLICA_BUDGET_H

#include <stdint.h>

constexpr uint64_t BUDGET_PAGE_US = 40; /* A page from the disk costs about this much CPU time. */

/*  A slice of the backlog is one request, or several writes up to these limits. */
#define BUDGET_SLICE_WRITES 8u
constexpr uint64_t BUDGET_SLICE_BYTES = 65'536;

/*  A slice of a purge by age, or of its search, has this many keys. */
#define BUDGET_PURGE_KEYS 32u

/*  While clients are present, all exports together have one disk read under way (parking.h). It has
 *  these limits, because a client's request waits behind all answers that follow it. */
#define BUDGET_EXPORT_RECORDS 32u
constexpr uint64_t BUDGET_EXPORT_BYTES = 96 << 10;

typedef enum {
    ACCOUNT_NONE, /* The job has short slices, and may run one in each iteration. */
    ACCOUNT_LISTING,
    ACCOUNT_SCRUB,
    ACCOUNT_COMPACTION,
    ACCOUNT_HINTS,
    ACCOUNT_COUNT
} account_t;

/*  A budget starts zeroed. The replica keeps the last three fields up to date. */
typedef struct {
    uint64_t ready_us[ACCOUNT_COUNT]; /* For each account, the time until which its jobs rest. */
    uint64_t client_us;  /* When a client's last request came. Listings and exports do not count. */
    uint64_t overtakers; /* This many messages have overtaken the backlog in this iteration. */
    bool worked;         /* Some request for data was handled since the scrub's last slice. */
} budget_t;

/*  Returns true if a client was served so recently that more requests are likely. */
bool budget_has_clients (const budget_t *self, uint64_t now_us);
/*  Charges a slice that began at `now_us` to an account, and sets that account's `ready_us`. */
void budget_spend (budget_t *self, account_t account, uint64_t cost_us, uint64_t now_us);
/*  Returns how many slices this iteration has earned for purges. They grow with the requests of
 *  the iteration, so that no rate of writes outruns them. */
uint64_t budget_purge_slices (const budget_t *self);
/*  Ends an iteration, and returns how many slices of the backlog may run now. A long iteration
 *  earns more than one, because background requests would otherwise time out under load. */
uint64_t budget_end_iteration (budget_t *self);

#endif
