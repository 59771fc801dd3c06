/*  sentinel_group.h - --sentinel-group: the gateways that serve, and which of them is the master.
 *
 *  It finds the members (group_list.h), asks them (group_peer.h), and publishes what follows from
 *  their answers (group_choice.h).
 *
 *  The events are those of Redis: +switch-master, +reset-master, +slave, +sentinel and +sdown.
 *  As in Redis, a gateway that becomes the master closes its clients' connections, because some
 *  clients read a role only when they connect.
 */
#ifndef CARTWHEEL_SENTINEL_GROUP_H
#define CARTWHEEL_SENTINEL_GROUP_H

#include "tools/gateways/redis/jobs/job.h"
#include "group_list.h"

constexpr uint64_t SENTINEL_GROUP_ID_BYTES = 41;

typedef struct sentinel_group sentinel_group_t;

/*  The rows of SENTINEL on the data port, by their second word (group_peer.h). */
extern const verb_t sentinel_group_questions[];

/*  The parts of the gateway that a group uses. Each must outlive the group. */
typedef struct {
    service_t *service;
    struct event_base *base;
    bool tls;
    struct connections *connections;
    void (*publish) (struct connections *connections, const char *channel, const char *text);
    void (*dismiss) (struct connections *connections);
} sentinel_group_setup_t;

/*  Adds the group to the gateway's report. On failure, prints the error and returns NULL. */
sentinel_group_t *sentinel_group_new (sentinel_group_setup_t setup, gateway_status_t *report);
/*  Destroy the loop of libevent afterwards. */
void sentinel_group_destroy (sentinel_group_t **self_p);

/*  Adds the members that a search has found, and forgets those that have long been missing. */
void sentinel_group_take (sentinel_group_t *self, const monitor_search_t *search);
/*  Call it twice a second, and when the gateway begins or ceases to serve. */
void sentinel_group_tend (sentinel_group_t *self);

/*  Returns false until the first search has ended, and the gateways that it found were tried. */
bool sentinel_group_is_known (const sentinel_group_t *self);
const group_member_t *sentinel_group_master (const sentinel_group_t *self);
/*  Returns true if the master is another gateway. `self` may be NULL. */
bool sentinel_group_follows (const sentinel_group_t *self);
/*  Writes the gateways that serve, this one first, and returns their number. They are valid until
 *  the loop goes on. */
size_t sentinel_group_list (const sentinel_group_t *self,
                            const group_member_t *members[LIMIT_GATEWAYS_COUNT]);
/*  Writes a gateway's run id, in the form that Redis has. */
void sentinel_group_write_id (const group_member_t *member, char id[SENTINEL_GROUP_ID_BYTES]);

#endif
