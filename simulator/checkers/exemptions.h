/*  exemptions.h - counts how often each exemption holds a checker back.
 *
 *  An exemption that applies nearly always has swallowed its checker, and no run fails to tell of
 *  that. So a checker asks for each exemption through exemptions_apply, and a search prints the
 *  counts. README.md has a row for each name; `make tidy` compares them.
 *
 *  An exemption is asked about CASES or about FINDINGS. A case is something that the checker is
 *  about to judge, so the share of exempt cases tells how much is left of the checker. A finding
 *  would fail the run without the exemption, so only the number of findings has a meaning.
 */
#ifndef CARTWHEEL_SIM_EXEMPTIONS_H
#define CARTWHEEL_SIM_EXEMPTIONS_H

#include "simulator/sim_state.h"

#define EXEMPTIONS(X)                                          \
    X (UNKNOWN_OUTCOME, "unknown-outcome", CASES)              \
    X (LOST_DISKS, "lost-disks", CASES)                        \
    X (LOST_REGION, "lost-region", CASES)                      \
    X (SUCCESSOR, "successor", CASES)                          \
    X (UNSEEN_VALUE, "unseen-value", FINDINGS)                 \
    X (TWIN_WITHOUT_WITNESS, "twin-without-witness", FINDINGS) \
    X (LATEST_TWIN, "latest-twin", FINDINGS)                   \
    X (PURGED_WINNER, "purged-winner", FINDINGS)               \
    X (TWO_MINTERS, "two-minters", FINDINGS)                   \
    X (UNKNOWN_LAG, "unknown-lag", CASES)                      \
    X (NO_FLUSH, "no-flush", CASES)                            \
    X (CONTEXT_BEFORE_FOLD, "context-before-fold", FINDINGS)   \
    X (WEAK_QUORUM, "weak-quorum", CASES)                      \
    X (OTHER_REGION, "other-region", CASES)                    \
    X (NO_OPEN_SLOT, "no-open-slot", CASES)                    \
    X (RESTORED_FOLDER, "restored-folder", CASES)              \
    X (POWER_CUT, "power-cut", CASES)                          \
    X (SLOT_TAKEN_BACK, "slot-taken-back", CASES)              \
    X (OLD_ROWS, "old-rows", CASES)                            \
    X (SLOW_OLDER_COPY, "slow-older-copy", CASES)              \
    X (SEARCH_FOR_HOME, "search-for-home", CASES)              \
    X (LONE_NODE, "lone-node", CASES)                          \
    X (STALE_REPLY, "stale-reply", CASES)                      \
    X (EXPIRED, "expired", CASES)                              \
    X (MISSED_RENEWAL, "missed-renewal", CASES)                \
    X (TWIN_EXPIRY, "twin-expiry", CASES)                      \
    X (WRONG_CLOCK, "wrong-clock", CASES)                      \
    X (FEW_RIGHT_CLOCKS, "few-right-clocks", CASES)            \
    X (RACED_KEY, "raced-key", CASES)                          \
    X (UNINFORMED_HOME, "uninformed-home", CASES)              \
    X (REPLY_CONTEXT, "reply-context", FINDINGS)               \
    X (INHERITED_EXPIRY, "inherited-expiry", FINDINGS)         \
    X (LOST_MAJORITY, "lost-majority", CASES)                  \
    X (LOST_DECIDER, "lost-decider", CASES)                    \
    X (UNDECIDED_SPLIT, "undecided-split", CASES)              \
    X (UNFLUSHED_LOCK, "unflushed-lock", CASES)                \
    X (EARLY_EXPIRY, "early-expiry", CASES)                    \
    X (PURGED_REVISION, "purged-revision", FINDINGS)           \
    X (FUTURE_PROMISE, "future-promise", CASES)                \
    X (REDIS_LOST_MAJORITY, "redis-lost-majority", CASES)      \
    X (REDIS_POWER_CUT, "redis-power-cut", CASES)              \
    X (MERGED_WRITE, "merged-write", CASES)                    \
    X (LATE_SET, "late-set", CASES)                            \
    X (TWIN_SET, "twin-set", CASES)                            \
    X (TWIN_SET_EXPIRY, "twin-set-expiry", CASES)              \
    X (LATE_PARTIAL_WRITE, "late-partial-write", CASES)        \
    X (TWIN_RENEWAL, "twin-renewal", CASES)                    \
    X (EMPTIED_RENEWAL, "emptied-renewal", CASES)              \
    X (RACE_AT_EXPIRY, "race-at-expiry", CASES)                \
    X (OPEN_PROPOSAL, "open-proposal", CASES)                  \
    X (REDIS_WRONG_CLOCK, "redis-wrong-clock", CASES)          \
    X (NO_VERDICT, "no-verdict", CASES)                        \
    X (REGION_PASSED_OVER, "region-passed-over", CASES)        \
    X (BAD_DISK, "bad-disk", FINDINGS)                         \
    X (REFUSED_REPEAT, "refused-repeat", FINDINGS)             \
    X (VOID_TICKET, "void-ticket", CASES)                      \
    X (FLOOR_OR_TICKET, "floor-or-ticket", CASES)              \
    X (FEW_NODES, "few-nodes", CASES)                          \
    X (ONLY_COPY, "only-copy", FINDINGS)                       \
    X (STRUCK_BEFORE_FLUSH, "struck-before-flush", CASES)      \
    X (UNKNOWN_SLOT, "unknown-slot", CASES)                    \
    X (LOST_COPY, "lost-copy", CASES)                          \
    X (REBUILD_AFTER_LOSS, "rebuild-after-loss", FINDINGS)     \
    X (DAMAGED_RECORD, "damaged-record", CASES)                \
    X (MISCOUNTED, "miscounted", CASES)                        \
    X (REMOVED_NODE, "removed-node", CASES)                    \
    X (SPLIT_BRAIN, "split-brain", FINDINGS)                   \
    X (LONE_FOUNDER, "lone-founder", CASES)                    \
    X (VACANT_SLOT, "vacant-slot", CASES)

#define X(upper, name, subject) EXEMPT_##upper,
typedef enum { EXEMPTIONS (X) EXEMPTIONS_COUNT } exemption_t;
#undef X

typedef struct {
    uint64_t asked;
    uint64_t applied;
    uint64_t runs; /* in which it has applied */
} exemption_count_t;

/*  The counts of one run, or of many. */
typedef struct exemptions {
    exemption_count_t of[EXEMPTIONS_COUNT];
} exemptions_t;

/*  Counts that a checker has asked for the exemption, and whether it `applies`. Returns that. */
bool exemptions_apply (const sim_t *sim, exemption_t exemption, bool applies);

/*  These ask for the exemptions that several checkers share, and return true if one applies. */

/*  The write need not be there: it was not acknowledged, or it is forfeit. */
bool exemptions_of_write (const sim_t *sim, uint64_t acked_us, bool forfeit, locality_t scope);
/*  The same for a put or a delete. One that was refused in each try is no case. */
bool exemptions_of_change (const sim_t *sim, const past_write_t *change);
/*  A write may have replaced the put with that number. Call history_touch first. */
bool exemptions_of_replaced (const sim_t *sim, uint32_t put);
/*  A read may miss a write after a loss with these LOSS_ bits (lost_disks.h). */
bool exemptions_of_unnoticed (const sim_t *sim, unsigned how);
/*  An acknowledged write need not be on disk. */
bool exemptions_of_durability (const sim_t *sim);

void exemptions_add (exemptions_t *sum, const exemptions_t *part);
/*  Writes the line of a search's report, such as "exemption expired: in 3 runs, 5 of 80 cases,
 *  6.2 %". */
void exemptions_describe (const exemptions_t *self, exemption_t exemption, char *text, size_t size);

#endif
