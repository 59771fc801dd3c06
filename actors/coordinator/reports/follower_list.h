/*  follower_list.h - the continuous backups and gateways that report to this node, for `status`.
 *
 *  A follower sends its name, its folder and its progress with each request for `changes`. The
 *  list is only in memory: a follower that runs fills it again within seconds. One that has stopped
 *  stays for a day, so that an operator sees since when.
 *
 *  A gateway sends its report with a `ping`. Gateways have places of their own, so they displace no
 *  follower. They are more often replaced, so a silent one stays only for an hour.
 */
#ifndef CARTWHEEL_FOLLOWER_LIST_H
#define CARTWHEEL_FOLLOWER_LIST_H

#include "messages/codec.h"

constexpr uint64_t FOLLOWER_LIST_KEEP_US = 86'400'000'000;
constexpr uint64_t FOLLOWER_LIST_KEEP_GATEWAY_US = 3'600'000'000;

typedef struct {
    /* The sender's name, and its folder or address. Both are owned. A free entry has no name. */
    bytes_t name, place;
    /* The backup has all writes before this time of the cluster. It is 0 if there is no such
     * time. */
    uint64_t complete_ms;
    uint64_t heard_us;
} listed_follower_t;

/*  A zeroed list is empty. */
typedef struct {
    listed_follower_t items[LIMIT_FOLLOWERS_COUNT];
    /* The gateways. The array is owned, and grows up to LIMIT_LISTED_GATEWAYS_COUNT. */
    listed_follower_t *gateways;
    gateway_status_t *reports; /* The last report of each of `gateways`. The array is owned. */
    size_t gateway_count;
} follower_list_t;

void follower_list_clear (follower_list_t *self);

/*  Notes the follower that a request for `changes` names, if any. In a full list, it replaces the
 *  one that has been silent for the longest. */
void follower_list_note (follower_list_t *self, const request_t *request, uint64_t now_us);

/*  Returns the rows for `status`, which borrow their texts. `time_ms` is the cluster's time. */
follower_status_list_t follower_list_report (const follower_list_t *self, uint64_t time_ms,
                                             uint64_t now_us);

/*  Notes a gateway. In a full list, it replaces the one that has been silent for the longest.
 *  Returns false if the encoded report is malformed. `user` replaces the one in the report. */
bool follower_list_note_gateway (follower_list_t *self, bytes_t report, uint64_t user,
                                 uint64_t now_us);
/*  Gives `status` its `gateways`, and `more_gateways` if they do not fit. The rows own their texts.
 *  Sentinel groups read only `gateways`. So that list prefers the running members of groups,
 *  and then the latest reports. */
void follower_list_report_gateways (const follower_list_t *self, uint64_t now_us,
                                    status_reply_t *status);

#endif
