/*  removal_drain.c - see removal_drain.h. */
#include "removal_drain.h"

#include "gossip_state.h"
#include "hello.h"
#include "removal.h"

constexpr uint64_t PATIENCE_US = 30'000'000; /* for a member to admit the node */
/* The longest pause between two checks, which are a second apart. */
constexpr uint64_t LATE_US = 3'000'000;
#define MIN_WEIGHT 0.01                 /* so that no slot moves because of it */
constexpr uint64_t NEWS_US = 3'000'000; /* for the other members to learn that it has left */

/*  Notes since when all members are in reach, and when that was long enough to compare each
 *  replica. */
static void s_note (gossip_t *self)
{
    removal_drain_t *drain = &self->drain;
    uint64_t compared_ms = 2000ull * self->settings.repair_s;
    bool late = self->now_us - drain->checked_us > LATE_US; /* the process had stopped */
    drain->checked_us = self->now_us;
    bool calm = !late && gossip_cluster (self) != 0 && self->placement.settled &&
                self->detector.count > 0 && failure_detector_all_reachable (&self->detector);
    if (!calm)
        drain->reached_us = 0;
    else if (drain->reached_us == 0)
        drain->reached_us = self->now_us;
    else if (self->now_us - drain->reached_us >= compared_ms * 1000) {
        drain->whole_us = self->now_us;
        drain->cutoff_ms = self->wall_ms > compared_ms ? self->wall_ms - compared_ms : 0;
    }
}

/*  A member that this node had removed, and whose removal does not stand. */
static const member_t *s_restored (const gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *member = &self->table.members[i].now;
        if (member->node != 0 && member->node != self->node && member->state <= MEMBER_UP)
            return member;
    }
    return NULL;
}

/*  A member that stays: one in reach, otherwise the one that answered last. NULL: there is none. */
static const member_t *s_host (const gossip_t *self)
{
    const member_t *host = NULL;
    const watched_peer_t *best = NULL;
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        const member_t *member = cluster_state_member (&self->table, peer->node);
        if (member == NULL || member->state > MEMBER_UP)
            continue;
        bool better = best == NULL || peer->reachable > best->reachable ||
                      (peer->reachable == best->reachable && peer->since_us > best->since_us);
        best = better ? peer : best;
        host = better ? member : host;
    }
    return host != NULL ? host : s_restored (self);
}

bool removal_drain_begin (gossip_t *self)
{
    removal_drain_t *drain = &self->drain;
    const member_t *own = cluster_state_member (&self->table, self->node);
    if (own == NULL || own->state != MEMBER_REMOVED)
        return false;
    const member_t *host = s_host (self);
    if (drain->draining || !self->store.has_data || host == NULL)
        return false;
    if (drain->whole_us == 0 ||
        self->now_us - drain->whole_us >= 1000000ull * self->settings.grace_s / 2) {
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "this node's data is not handed over, because deleted keys might return: the "
                     "node was cut off for too long, or has not been connected for long enough");
        return false;
    }
    effects_log (EFFECTS (self), LEVEL_WARNING,
                 "this node was removed from the cluster while it ran: it hands over its data "
                 "through %.*s, and then stops",
                 HELLO_TEXT (host->name));
    bytes_t seed = bytes_copy (host->gossip.data, host->gossip.size);
    bootstrap_forget (self);
    self->node = rng_id (&self->rng);
    announce_none (self);
    drain->draining = true;
    self->settings.weight = MIN_WEIGHT;
    drain->until_us = self->now_us + PATIENCE_US;
    /* the folder says that the node is removed, until a member admits it */
    self->bootstrap.identified = true;
    bootstrap_seek (self, seed);
    bytes_clear (&seed);
    return true;
}

bool removal_drain_declines (gossip_t *self, const welcome_t *welcome)
{
    if (!self->drain.draining || welcome->identity.node == self->node)
        return false;
    bytes_clear (&self->bootstrap.target);
    self->bootstrap.refused_us = self->now_us + GOSSIP_SECOND_US;
    return true;
}

void removal_drain_enter (gossip_t *self)
{
    const entry_t *own = cluster_state_find (&self->table, self->node);
    if (!self->drain.draining || own == NULL)
        return;
    gossip_set_state (self, MEMBER_LEAVING);
    self->drain.until_us = 0;
}

bool removal_drain_refused (gossip_t *self)
{
    if (!self->drain.draining)
        return false;
    removal_halt (self, "no member has taken over its data: " REMOVAL_LAST_COPY);
    return true;
}

void removal_drain_beat (gossip_t *self)
{
    removal_drain_t *drain = &self->drain;
    if (!drain->draining) {
        s_note (self);
        return;
    }
    const member_t *own =
        gossip_cluster (self) != 0 ? cluster_state_member (&self->table, self->node) : NULL;
    bool left = own != NULL && own->state == MEMBER_LEFT;
    if (left && drain->until_us == 0)
        drain->until_us = self->now_us + NEWS_US;
    if (drain->until_us == 0 || self->now_us < drain->until_us)
        return;
    if (left)
        removal_halt (self, "has handed over all its data");
    else if (own == NULL)
        removal_drain_refused (self);
}
