/*  follower_list.h - the continuous backups that poll this node, for `status`.
 *
 *  A follower sends its name, its folder and its progress with each request for `changes`. The
 *  list is only in memory: a follower that runs fills it again within seconds. One that has stopped
 *  stays for a day, so that an operator sees since when.
 */
#ifndef CARTWHEEL_FOLLOWER_LIST_H
#define CARTWHEEL_FOLLOWER_LIST_H

#include "messages/codec.h"

#define FOLLOWER_LIST_KEEP_US UINT64_C (86400000000)

typedef struct {
    bytes_t name, folder; /* owned; a free entry has no name */
    uint64_t complete_ms; /* The backup has all writes before this time of the cluster; 0: none. */
    uint64_t heard_us;
} listed_follower_t;

/*  A zeroed list is empty. */
typedef struct {
    listed_follower_t items[LIMIT_FOLLOWERS_COUNT];
} follower_list_t;

void follower_list_clear (follower_list_t *self);

/*  Notes the follower that a request for `changes` names, if any. In a full list, it replaces the
 *  one that has been silent for the longest. */
void follower_list_note (follower_list_t *self, const request_t *request, uint64_t now_us);

/*  Returns the rows for `status`, which borrow their texts. `time_ms` is the cluster's time. */
follower_status_list_t follower_list_report (const follower_list_t *self, uint64_t time_ms,
                                             uint64_t now_us);

#endif
