/*  paths.c - see paths.h. */
#include "paths.h"

#include "overload.h"
#include "pings.h"
#include "actors/coordinator/reply.h"
#include "core/machines.h"

#define PING_TICKS 2u
#define STALLED_TICKS 7u
#define SAMPLED_TICKS 3u /* After this much of a stall, each tick looks for its cause. */
/*  A peer port counts as closed after this much silence. A stalled replica is silent too, so this
 *  exceeds STALLED_TICKS to let that node's own report arrive first. */
#define CLOSED_TICKS 9u
/*  A peer must miss a member for this long before that counts as a cut between the two. If the
 *  member is dead, this node finds that out sooner by itself. */
#define DISSENT_TICKS 6u
#define AGREED_TICKS 3u /* For this long, a peer's report may predate this process. */
#define BACKLOG_TICKS 3u
constexpr uint64_t SLOW_US = 1'500'000; /* A peer is slow if a ping is unanswered for this long. */
/* A peer stays slow, or is pinged after a time-out, this long. */
constexpr uint64_t RECENT_US = 3'000'000;
/* In a small cluster, a peer is also slow if its stamp is older. */
constexpr uint64_t STALE_MS = 4'000;
#define SUCCESSORS_COUNT 3u

static path_t s_path (const coordinator_t *self, uint64_t node)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    return peer != NULL ? peer->path : (path_t){0};
}

static uint8_t s_refuses (const coordinator_t *self, uint64_t node)
{
    return node == ring_self (self->ring) ? self->paths.report.refuses
                                          : ring_refuses (self->ring, node);
}

bool paths_serves (const coordinator_t *self, uint64_t node)
{
    return ring_reachable (self->ring, node) && !(s_refuses (self, node) & REFUSES_STALLED) &&
           s_path (self, node).silent_ticks < CLOSED_TICKS;
}

/*  Iterates over the other current members, starting behind this node in the table. Pass NULL to
 *  get the first one. Returns NULL after the last one. */
static const member_t *s_next (const ring_t *ring, const member_t *member)
{
    size_t count;
    const member_t *all = ring_members (ring, &count), *own = ring_member (ring, ring_self (ring));
    if (own == NULL || own->state > MEMBER_LEAVING)
        return NULL;
    size_t at = (size_t) ((member != NULL ? member : own) - all);
    do
        at = (at + 1) % count;
    while (all[at].state > MEMBER_LEAVING);
    return &all[at] != own ? &all[at] : NULL;
}

/*  Returns true if the cluster is so small that each member probes all others. */
static bool s_is_mesh (const ring_t *ring)
{
    size_t peers = 0;
    for (const member_t *member = NULL; (member = s_next (ring, member)) != NULL;)
        if (++peers == LIMIT_MESH_COUNT)
            return false;
    return true;
}

/* ---- this node's checks ---- */

static void s_count_silence (coordinator_t *self, const member_t *member, path_t *path)
{
    uint8_t refuses = s_refuses (self, member->node);
    path->silent_ticks = refuses & REFUSES_STALLED ? 0 : path->silent_ticks + 1;
    /* A congested peer still sends answers, so only the delay of a ping shows the congestion. */
    uint64_t missed_us = peer_health_find (&self->peer_health, member->node)->missed_us;
    if (path->pinged_us > 0 && self->now_us - path->pinged_us > SLOW_US)
        path->slow_us = self->now_us;
    else if (path->pinged_us == 0 && missed_us > 0 && self->now_us - missed_us < RECENT_US)
        path->pinged_us = self->now_us;
    if (path->silent_ticks >= PING_TICKS || path->pinged_us > 0 || path->awaited ||
        !self->paths.checked || (refuses & REFUSES_UNCHECKED))
        pings_probe (self, member->node);
    if (path->silent_ticks == CLOSED_TICKS)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "%.*s answers gossip, but not at its peer port %.*s; open that port, or "
                     "correct its advertise/peer",
                     (int) member->name.size, (const char *) member->name.data,
                     (int) member->peer.size, (const char *) member->peer.data);
}

/*  Returns true if the member is a further shard that waits for pings of other machines. In a large
 *  cluster, its next few members may all be on its own. */
static bool s_is_new_shard (const coordinator_t *self, const member_t *member)
{
    return member != NULL && machines_is_unchecked_shard (member, s_refuses (self, member->node));
}

/*  Pings each process that gossip has newly reached, and at a `tick` the silent ones. */
static void s_check_peers (coordinator_t *self, bool tick)
{
    bool all = s_is_mesh (self->ring) ||
               s_is_new_shard (self, ring_member (self->ring, ring_self (self->ring)));
    size_t reached = 0;
    for (const member_t *member = NULL; (member = s_next (self->ring, member)) != NULL;) {
        peer_entry_t *peer = peer_health_entry (&self->peer_health, member->node);
        if (peer == NULL)
            continue;
        path_t *path = &peer->path;
        uint64_t nonce = member->reachable ? ring_peer (self->ring, member->node)->stamp.nonce : 0;
        bool watched =
            nonce != 0 && (all || reached++ < SUCCESSORS_COUNT || s_is_new_shard (self, member));
        if (nonce != path->nonce) {
            *path = (path_t){.nonce = nonce, .awaited = watched, .lost_ticks = path->lost_ticks};
            if (watched)
                pings_probe (self, member->node);
        } else if (tick && nonce != 0 &&
                   (watched || path->awaited || path->silent_ticks > 0 || path->pinged_us > 0 ||
                    peer_health_suspects (&self->peer_health, member->node)))
            s_count_silence (self, member, path);
    }
}

/*  Returns true if the thread that the store waits for wants a CPU. If the replica answers, that is
 *  the syncer. A silent replica may also wait for a lock of the checkpointer. */
static bool s_wants_cpu (const paths_t *paths)
{
    if (paths->is_runnable == NULL)
        return false;
    if (paths->replica_answered)
        return paths->is_runnable (ROLE_SYNCER);
    return paths->is_runnable (ROLE_REPLICA) || paths->is_runnable (ROLE_CHECKPOINTER);
}

static void s_check_disk (coordinator_t *self)
{
    /* If `stats` events are frequent, their own requests to the replica suffice. */
    if (++self->paths.disk_ticks >= PING_TICKS && self->settings.monitor_ms > PING_TICKS * 1000) {
        message_t *message = message_new (MESSAGE_store_stats);
        effects_send_here (EFFECTS (self), ROLE_REPLICA, &message);
    }
    paths_t *paths = &self->paths;
    unsigned samples = paths->disk_ticks > SAMPLED_TICKS ? paths->disk_ticks - SAMPLED_TICKS : 0;
    paths->cpu_ticks = samples > 0 ? paths->cpu_ticks + s_wants_cpu (paths) : 0;
    paths->replica_answered = false;
    paths->report.starved = 2 * paths->cpu_ticks > samples;
    if (paths->disk_ticks == STALLED_TICKS && paths->report.starved)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "the store has lacked CPU time for %u s, so writes are late here; stop other "
                     "programs on this machine, or raise the node's CPU limit",
                     STALLED_TICKS);
    else if (paths->disk_ticks == STALLED_TICKS)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "the disk has not answered for %u s, so this node stores no writes; check the "
                     "volume of node/data",
                     STALLED_TICKS);
}

/*  Returns true if a ping to or from that member counts for this node's check. A firewall lets the
 *  shards of one machine reach each other, so a shard needs another machine, if there is one. */
static bool s_is_witness (const coordinator_t *self, uint64_t node)
{
    if (self->paths.checked || self->settings.shard == 0)
        return true;
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    const member_t *witness = ring_member (self->ring, node);
    if (own == NULL || witness == NULL)
        return false;
    if (machines_id (witness) != machines_id (own))
        return true;
    for (const member_t *member = NULL; (member = s_next (self->ring, member)) != NULL;)
        if (machines_id (member) != machines_id (own))
            return false;
    return true;
}

/*  Ends the check of a joining node's ports, if it has passed. */
static void s_check_join (coordinator_t *self)
{
    paths_t *paths = &self->paths;
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    if (paths->checked || own == NULL)
        return;
    paths->checked = own->state != MEMBER_JOINING || (paths->answered && paths->pinged);
    if (paths->checked && own->state <= MEMBER_LEAVING && self->settings.seeds_count > 0)
        effects_log (EFFECTS (self), LEVEL_NOTICE, "%s serves clients at %s", self->settings.name,
                     self->settings.client);
}

static void s_explain_join (coordinator_t *self)
{
    if (self->settings.shard > 0)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "this shard takes no slots, because no other machine reaches it at %s and %s; "
                     "open those ports, and %s for clients",
                     self->settings.peer, self->settings.gossip, self->settings.client);
    else if (self->paths.answered)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "this node takes no slots, because no member reaches its peer port %s; open "
                     "that port, or correct advertise/peer",
                     self->settings.peer);
    else
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "this node takes no slots, because it reaches the peer port of no member; "
                     "open those ports");
}

/* ---- reports ---- */

/*  Sends this node's report to gossip, if its REFUSES_ bits have changed or `always` is set. */
static void s_report (coordinator_t *self, bool always)
{
    paths_t *paths = &self->paths;
    uint8_t refuses = (uint8_t) ((paths->checked ? 0 : REFUSES_UNCHECKED) |
                                 (paths->backlog_ticks > 0 ? REFUSES_COMPARISONS : 0) |
                                 (paths->disk_ticks >= STALLED_TICKS ? REFUSES_STALLED : 0));
    if (!always && refuses == paths->report.refuses)
        return;
    paths->report.refuses = refuses;
    paths->report.shortage = (uint8_t) overload_shortage (&self->overload, self->now_us);
    message_t *message = message_new (MESSAGE_path_report);
    message->path_report = paths->report;
    effects_send_here (EFFECTS (self), ROLE_GOSSIP, &message);
}

static void s_count_missed (coordinator_t *self)
{
    path_report_t *report = &self->paths.report;
    unsigned min_ticks = UINT32_MAX;
    report->missed = report->missed_count = 0;
    for (const member_t *member = NULL; (member = s_next (self->ring, member)) != NULL;) {
        peer_entry_t *peer = peer_health_entry (&self->peer_health, member->node);
        if (peer == NULL)
            continue;
        path_t *path = &peer->path;
        bool lost = path->awaited || !paths_serves (self, member->node);
        path->lost_ticks = lost ? path->lost_ticks + 1 : 0;
        report->missed_count += lost;
        if (lost && path->lost_ticks < min_ticks) {
            min_ticks = path->lost_ticks;
            report->missed = member->node;
        }
    }
}

/*  Returns the member that `node` cannot reach although this node can, or NULL. */
static const member_t *s_disputed (const coordinator_t *self, uint64_t node)
{
    const member_t *missed = ring_member (self->ring, ring_peer (self->ring, node)->missed);
    bool serves =
        missed != NULL && missed->state <= MEMBER_LEAVING && paths_serves (self, missed->node);
    return serves ? missed : NULL;
}

/*  Compares the reports of the peers with this node's. */
static void s_compare (coordinator_t *self)
{
    uint32_t own = self->paths.report.missed_count;
    bool agreed = true, heard = s_next (self->ring, NULL) == NULL;
    for (const member_t *member = NULL; (member = s_next (self->ring, member)) != NULL;) {
        peer_entry_t *peer = peer_health_entry (&self->peer_health, member->node);
        if (peer == NULL)
            continue;
        uint32_t its = ring_peer (self->ring, member->node)->missed_count;
        bool counts = peer->path.lost_ticks == 0;
        bool dissents = counts && (its > own || s_disputed (self, member->node) != NULL);
        peer->path.dissent_ticks = dissents ? peer->path.dissent_ticks + 1 : 0;
        agreed = agreed && !dissents && !(counts && its < own);
        heard = heard || counts;
    }
    self->paths.agreed_ticks = agreed && heard ? self->paths.agreed_ticks + 1 : 0;
}

/* ---- events ---- */

void paths_start (coordinator_t *self)
{
    s_report (self, true);
}

void paths_tick (coordinator_t *self)
{
    if (self->ring == NULL)
        return;
    self->paths.backlog_ticks -= self->paths.backlog_ticks > 0;
    s_check_disk (self);
    s_check_peers (self, true);
    s_count_missed (self);
    s_compare (self);
    if (!self->paths.checked && ++self->paths.join_ticks == CLOSED_TICKS)
        s_explain_join (self);
    s_report (self, true);
}

void paths_note_backlog (coordinator_t *self)
{
    self->paths.backlog_ticks = BACKLOG_TICKS;
}

void paths_take (coordinator_t *self, const message_t *message)
{
    paths_t *paths = &self->paths;
    if (self->ring == NULL || self->stopping)
        return;
    if (message->type == MESSAGE_store_stats_reply) {
        uint64_t unflushed = message->store_stats_reply.unflushed;
        if (unflushed == 0 || unflushed != paths->unflushed)
            paths->disk_ticks = 0;
        paths->unflushed = unflushed;
        paths->replica_answered = true;
    } else if (message->type == MESSAGE_path_report)
        paths_note_backlog (self);
    else if (message->type == MESSAGE_roots)
        paths->pinged |= s_is_witness (self, message->roots.request);
    else if (message->type == MESSAGE_roots_reply) {
        paths->answered |= s_is_witness (self, message->from.node);
        peer_entry_t *peer = peer_health_reached (&self->peer_health, message->from.node);
        if (peer != NULL && self->now_us - message->roots_reply.request <= SLOW_US)
            peer->path.pinged_us = 0;
    } else
        s_check_peers (self, false);
    s_check_join (self);
    s_report (self, false);
}

/* ---- results ---- */

static bool s_dissents (const coordinator_t *self, uint64_t node)
{
    return s_path (self, node).dissent_ticks >= DISSENT_TICKS &&
           ring_peer (self->ring, node)->missed_count > 0;
}

/*  Returns the reason why a member that answers gossip does not serve. */
static const char *s_fault (const coordinator_t *self, uint64_t node)
{
    if (!(s_refuses (self, node) & REFUSES_STALLED))
        return "peer port";
    bool starved = node == ring_self (self->ring) ? self->paths.report.starved
                                                  : ring_peer (self->ring, node)->starved;
    return starved ? "cpu" : "disk";
}

void paths_describe (const coordinator_t *self, uint64_t node, member_status_t *member)
{
    GIVE (member_status, member, reachable, paths_serves (self, node));
    if (!member->reachable && ring_reachable (self->ring, node))
        GIVE (member_status, member, fault, bytes_text (s_fault (self, node)));
    uint8_t shortage = node == ring_self (self->ring)
                           ? (uint8_t) overload_shortage (&self->overload, self->now_us)
                           : ring_peer (self->ring, node)->shortage;
    if (member->reachable && shortage != SHORTAGE_NONE)
        GIVE (member_status, member, overload,
              bytes_text (shortage == SHORTAGE_DISK ? "disk" : "cpu"));
    if (member->reachable && shortage == SHORTAGE_LINK) /* `overload` has only two words. */
        GIVE (member_status, member, link_bound, true);
    if (member->reachable && s_dissents (self, node)) {
        const member_t *missed = s_disputed (self, node);
        GIVE (member_status, member, misses, reply_node_name (self, missed ? missed->node : 0));
    }
}

bool paths_confirmed (const coordinator_t *self)
{
    return self->paths.agreed_ticks >= AGREED_TICKS &&
           !(self->paths.report.refuses & ~REFUSES_COMPARISONS);
}

static bool s_serves (const void *self, uint64_t node)
{
    return paths_serves (self, node);
}

/*  Returns true if the peer has missed a ping lately, or its stamp is old. The stamp matters after
 *  a pause of this process, when a dead peer counts as reachable for some more seconds. */
static bool s_is_slow (const coordinator_t *self, uint64_t node)
{
    path_t path = s_path (self, node);
    uint32_t age_ms = 0;
    if (path.nonce != 0 && s_is_mesh (self->ring))
        ring_stamp (self->ring, node, self->now_us, &age_ms);
    return age_ms > STALE_MS || (path.slow_us > 0 && self->now_us - path.slow_us < RECENT_US);
}

bool paths_is_spare (const coordinator_t *self, uint64_t node)
{
    if (!paths_serves (self, node) || s_is_slow (self, node))
        return false;
    if (!s_dissents (self, node))
        return true;
    const member_t *missed = s_disputed (self, node);
    return missed != NULL && !bytes_equal (missed->region, ring_member (self->ring, node)->region);
}

static bool s_is_spare (const void *self, uint64_t node)
{
    return paths_is_spare (self, node);
}

uint16_t *paths_votes (const coordinator_t *self)
{
    return availability_votes (self->ring, ring_refused (&self->store_stats), s_serves, self);
}

availability_t paths_availability (const coordinator_t *self)
{
    uint8_t refuses = ring_refused (&self->store_stats);
    availability_t now =
        availability_compute (self->ring, &self->settings, refuses, s_serves, self);
    size_t count = 0;
    const member_t *members = self->ring ? ring_members (self->ring, &count) : NULL;
    while (count > 0 && !s_dissents (self, members[count - 1].node) &&
           !s_is_slow (self, members[count - 1].node))
        count--;
    if (count == 0) /* Only a member that is slow or misses another one can lower the spares. */
        return now;
    availability_t sure =
        availability_compute (self->ring, &self->settings, refuses, s_is_spare, self);
    now.spare_reads = sure.spare_reads;
    now.spare_writes = sure.spare_writes;
    now.spare_votes = sure.spare_votes;
    return now;
}
