/*  backup_clock.h - the clock that dates the rounds of a backup. It shows the cluster's time.
 *
 *  A reading of the cluster's time is less exact than a clock that is set well. So this machine's
 *  clock is used while it agrees with the last reading. Times are ms since 1970.
 */
#ifndef CARTWHEEL_BACKUP_CLOCK_H
#define CARTWHEEL_BACKUP_CLOCK_H

#include "tools/backup/shared/cluster_time.h"

/*  It is zeroed at first. */
typedef struct {
    cluster_time_t time;
    bool skew_logged; /* The log has said that this machine's clock is wrong. */
} backup_clock_t;

/*  Reads the cluster's time again, and warns if this machine's is far from it. Returns false if no
 *  node has answered; the last reading then stays. */
bool backup_clock_set (backup_clock_t *self, cw_client_t *client);

/*  These return the present time. The first is never too late, and the second never too early. */
uint64_t backup_clock_min_ms (const backup_clock_t *self);
uint64_t backup_clock_max_ms (const backup_clock_t *self);

#endif
