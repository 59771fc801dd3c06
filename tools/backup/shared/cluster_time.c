/*  cluster_time.c - see cluster_time.h. */
#include "cluster_time.h"

#include <stdio.h>

#include "client/answer.h"
#include "client/call.h"
#include "client/clock.h"
#include "messages/catalogue.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/timestamp.h"

/* The tolerance is wide, as a busy node reads others' clocks late. */
constexpr int64_t AGREE_MS = 30'000;
constexpr uint64_t LEAD_MS = 2'000; /* A clock that is further ahead of the median is wrong. */

/*  One node's own clock. */
typedef struct {
    bytes_t node;
    uint64_t ahead_ms;               /* the node's clock minus this machine's monotonic clock */
    int64_t took_ms;                 /* round trip of the request that read the clock */
    char name[LIMIT_NAME_BYTES + 1]; /* `node` points here. */
} reading_t;

uint64_t cluster_time_ms (const cluster_time_t *self)
{
    return clock_now_us () / 1000 + self->ahead_ms;
}

static bool s_agree (uint64_t one_ms, uint64_t other_ms, int64_t within_ms)
{
    int64_t apart_ms = (int64_t) (one_ms - other_ms);
    return apart_ms >= -within_ms && apart_ms <= within_ms;
}

/*  Rewrites each member's `clock_offset` as an offset from this machine's monotonic clock, and
 *  returns that offset for the median. If the node of `reading` has no offset, only its own clock
 *  is known. */
static uint64_t s_relate (member_status_list_t members, const reading_t *reading)
{
    member_status_t *read = NULL;
    for (size_t i = 0; i < members.count; i++)
        if (bytes_equal (members.items[i].name, reading->node))
            read = &members.items[i];
    bool related = read && HAS (member_status, read, clock_offset);
    uint64_t median_ms = reading->ahead_ms - (related ? (uint64_t) read->clock_offset : 0);
    for (size_t i = 0; i < members.count; i++) {
        member_status_t *member = &members.items[i];
        if (member == read || (related && HAS (member_status, member, clock_offset)))
            GIVE (member_status, member, clock_offset,
                  (int64_t) (median_ms + (uint64_t) member->clock_offset));
        else
            member->has &= ~CODEC_BIT (member_status, clock_offset);
    }
    return median_ms;
}

static bool s_shows (const member_status_t *member, uint64_t ahead_ms, int64_t within_ms)
{
    return HAS (member_status, member, clock_offset) &&
           s_agree ((uint64_t) member->clock_offset, ahead_ms, within_ms);
}

/*  Chooses the median if a majority of the nodes or this machine agrees with it, and otherwise a
 *  member's clock that agrees with this machine. Returns false if there is neither. */
static bool s_choose (cluster_time_t *self, const status_reply_t *view, const reading_t *reading)
{
    member_status_list_t members = view->members;
    self->ahead_ms = s_relate (members, reading);
    AUTO_FREE uint64_t *nodes = node_view_ids (view, BY_NODE);
    for (size_t i = 0; i < members.count; i++)
        nodes[i] = s_shows (&members.items[i], self->ahead_ms, AGREE_MS) ? nodes[i] : 0;
    size_t votes = machines_count_ids (nodes, members.count);
    uint64_t here_ms = timestamp_now_ms () - clock_now_us () / 1000;
    int64_t within_ms = AGREE_MS + reading->took_ms;
    if (2 * votes > node_view_count_nodes (view) || s_agree (self->ahead_ms, here_ms, within_ms))
        return true;
    for (size_t i = 0; i < members.count; i++)
        if (s_shows (&members.items[i], here_ms, within_ms)) {
            self->ahead_ms = (uint64_t) members.items[i].clock_offset;
            return true;
        }
    return false;
}

/*  Sets `fast` and `slow`. If all requests go to one node, `only` names it; else it is empty. */
static void s_name_wrong (cluster_time_t *self, const status_reply_t *view, bytes_t only)
{
    member_status_list_t members = view->members;
    size_t nodes = node_view_count_nodes (view);
    for (size_t i = 0; i < members.count; i++) {
        const member_status_t *member = &members.items[i];
        if (!HAS (member_status, member, clock_offset) || nodes > 2 ||
            s_shows (member, self->ahead_ms, AGREE_MS) ||
            (only.size > 0 && !bytes_equal (only, member->name)))
            continue;
        snprintf (member->clock_offset > (int64_t) self->ahead_ms ? self->fast : self->slow,
                  sizeof self->fast, "%.*s", (int) member->name.size, member->name.data);
    }
}

static cw_status_t s_read_clock (cw_client_t *client, reading_t *reading)
{
    AUTO (answer_clear) answer_t answer = {0};
    uint64_t sent_ms = clock_now_us () / 1000;
    cw_status_t status = answer_ask (&answer, client, "ping", NULL);
    /* With a secret, `ping` has the time, because not every user may ask `stats`. */
    bool pings = status != CW_OK || HAS (ping_reply, &answer.ping, time);
    if (!pings) {
        answer_clear (&answer);
        sent_ms = clock_now_us () / 1000;
        status = answer_ask (&answer, client, "stats", NULL);
    }
    if (status != CW_OK)
        return status;
    uint64_t got_ms = clock_now_us () / 1000;
    bytes_t node = pings ? answer.ping.node : answer.stats.node;
    snprintf (reading->name, sizeof reading->name, "%.*s", (int) node.size, node.data);
    reading->node = bytes_text (reading->name);
    reading->ahead_ms = (pings ? answer.ping.time : answer.stats.time) - got_ms;
    reading->took_ms = (int64_t) (got_ms - sent_ms);
    return CW_OK;
}

static cw_status_t s_ask (cluster_time_t *self, cw_client_t *client, reading_t *reading,
                          bool *doubtful)
{
    AUTO (answer_clear) answer_t answer = {0};
    *self = (cluster_time_t){0};
    cw_status_t status = s_read_clock (client, reading);
    if (status == CW_OK)
        status = answer_ask (&answer, client, "status", NULL);
    if (status != CW_OK)
        return status;
    *doubtful = !s_choose (self, &answer.status, reading);
    uint64_t lead_ms = reading->ahead_ms - self->ahead_ms;
    self->lead_ms = lead_ms <= LEAD_MS ? lead_ms : 0;
    self->took_ms = (uint64_t) reading->took_ms;
    s_name_wrong (self, &answer.status,
                  call_count_links (client) == 1 ? reading->node : bytes_view (NULL, 0));
    return CW_OK;
}

bool cluster_time_read (cluster_time_t *self, cw_client_t *client, bool *doubtful)
{
    return s_ask (self, client, &(reading_t){0}, doubtful) == CW_OK;
}

command_exit_t cluster_time_ask (cluster_time_t *self, cw_client_t *client)
{
    reading_t reading = {0};
    bool doubtful = false;
    cw_status_t status = s_ask (self, client, &reading, &doubtful);
    if (status != CW_OK)
        return command_fail (client, status);
    if (doubtful)
        command_say ("the clocks of %s and this machine differ, and too few others are known to "
                     "tell what has expired; set the wrong clock (NTP)",
                     reading.name);
    return doubtful ? COMMAND_REFUSED : COMMAND_DONE;
}
