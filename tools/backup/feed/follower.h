/*  follower.h - makes the reads and listings that a tracker asks for, round by round.
 *
 *  The continuous backup and `watch` are both followers. For the nodes a follower is an ordinary
 *  client, so it never holds up the cluster.
 */
#ifndef CARTWHEEL_FOLLOWER_H
#define CARTWHEEL_FOLLOWER_H

#include "tools/backup/shared/whole_key.h"
#include "member_poll.h"
#include "tools/cli/key_scan.h"

#define FOLLOWER_PLACES (MEMBER_POLL_CONNECTIONS * MEMBER_POLL_DEPTH)

/*  This callback gets a key with changed contents. It returns 0, or -1 to stop the follower. */
typedef int follower_change_fn (void *argument, bytes_t key, const whole_key_t *read);

/*  The caller sets the fields up to `argument` and the tracker's options, and zeroes the rest. */
typedef struct {
    const char *prefix; /* as for key_begins; NULL: all keys */
    unsigned every_ms;  /* from the beginning of one round to the next */
    bool hides_expired; /* A value that has expired counts as deleted before a node removes it. */
    int stop;           /* The follower stops when this descriptor is readable. */
    follower_change_fn *changed;
    void *argument;

    tracker_t tracker;
    member_poll_t members; /* Its `why` also explains a round that is not whole. */
    cw_status_t status;    /* the error that has stopped the follower, or CW_OK */
    bool stopped;
    uint64_t began_us; /* of the round */
    key_scan_t scan;
    uint32_t pass;                    /* The scan is for this pass of the tracker; 0: none. */
    bytes_t reading[FOLLOWER_PLACES]; /* by place in the pipeline: the key being read; owned */
} follower_t;

/*  The next five functions return false once the follower has stopped. */

/*  Finds the members. The caller closes the follower even after a failure. */
bool follower_open (follower_t *self, const options_t *options);
/*  Waits until the next round is due. */
bool follower_wait (follower_t *self);
/*  Begins a round with a poll of the members. */
bool follower_poll (follower_t *self);
/*  Completes the round. tracker_is_whole then has its outcome. */
bool follower_read (follower_t *self);
/*  Notes that a backup has all writes before this time of the cluster. After a whole round, a poll
 *  tells the members so at once. */
bool follower_tell (follower_t *self, uint64_t complete_ms);

/*  Prints the error that has stopped the follower, if there is one, and returns the exit status. */
command_exit_t follower_report (const follower_t *self);
/*  Makes the follower as it was after follower_open, with a zeroed tracker. */
void follower_restart (follower_t *self);
void follower_close (follower_t *self);

#endif
