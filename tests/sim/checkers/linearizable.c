/*  linearizable.c - see linearizable.h. */
#include "linearizable.h"

#include <stdlib.h>

#include "chosen_writes.h"
#include "messages/minmax.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/checkers/one_machine.h"
#include "simulator/checkers/wrong_clock.h"
#include "simulator/names.h"

static const hooks_t s_hooks;

lock_history_t *linearizable_history (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

static void s_fail (sim_t *sim, const char *checker, unsigned key, unsigned number,
                    const char *what)
{
    if (!linearizable_history (sim)->keys[key].forfeit)
        sim_fail (sim, checker, "write %u of lock-%u %s", number, key, what);
}

/*  Each decided get is a case for the exemptions that give up its key. */
static bool s_is_judged (const sim_t *sim, const lock_key_t *self)
{
    return !exemptions_apply (sim, EXEMPT_LOST_DECIDER, self->lost_decider) &&
           !exemptions_apply (sim, EXEMPT_LOST_MAJORITY, self->forfeit);
}

static bool s_is_conditional (const lock_write_t *write)
{
    return write->kind < LOCK_PLAIN_PUT;
}

/*  A `time_us` of 0 stands for never. */
static bool s_is_before (uint64_t time_us, uint64_t sent_us)
{
    return time_us > 0 && time_us < sent_us;
}

/*  Returns true if a decided request that was sent at `sent_us` must see the write. */
static bool s_precedes (const lock_key_t *self, const lock_write_t *write, uint64_t sent_us)
{
    return s_is_before (write->acked_us, sent_us) && (s_is_conditional (write) || !self->unflushed);
}

/*  Returns the earliest true time at which the write's expiry may pass, or 0 if it has none. */
static uint64_t s_earliest_us (const lock_write_t *write)
{
    uint64_t early_us = (uint64_t) (write->behind_ms + write->ahead_ms) * 1000;
    return write->expires_us > early_us ? write->expires_us - early_us : write->expires_us > 0;
}

/*  Compares the values that a request has found with the writes before it. `own` is left out. */
static void s_check_values (sim_t *sim, const char *checker, unsigned key, uint64_t shown,
                            uint64_t sent_us, const lock_write_t *own)
{
    const lock_key_t *self = &linearizable_history (sim)->keys[key];
    for (unsigned i = 0; i < self->count; i++) {
        const lock_write_t *value = &self->writes[i];
        bool may_go = value->kind == LOCK_DELETE || value->kind == LOCK_RENEW ||
                      value->kind == LOCK_PLAIN_DELETE;
        uint64_t expires_us = s_earliest_us (value);
        for (const lock_write_t *by = self->writes; by < self->writes + self->count; by++) {
            if (by->kind == LOCK_RENEW && (by->basis.shown >> i & 1) &&
                s_precedes (self, by, sent_us) && s_earliest_us (by) > expires_us)
                expires_us = s_earliest_us (by);
            /* A renewal by a time that is behind may also shorten the value's life. */
            may_go |= by->kind == LOCK_RENEW && (by->basis.shown >> i & 1) && by->behind_ms > 0 &&
                      s_earliest_us (by) <= sim->now_us;
            if (by == own || !(by->removes >> i & 1) || by->refused_us > 0)
                continue;
            may_go = true;
            bool twinless = s_is_conditional (value) || s_precedes (self, value, by->basis.sent_us);
            if ((shown >> i & 1) && twinless && s_precedes (self, by, sent_us))
                s_fail (sim, checker, key, i, "is there, although a write has removed it");
        }
        bool expired = expires_us > 0 && expires_us <= sim->now_us;
        may_go |= value->expires_us > sim->now_us
                      ? exemptions_apply (sim, EXEMPT_EARLY_EXPIRY, expired)
                      : expired;
        if (!(shown >> i & 1) && !may_go && s_precedes (self, value, sent_us))
            s_fail (sim, checker, key, i, "was acknowledged, and is missing");
        if (own != NULL)
            continue;
        if (!(shown >> i & 1) && !may_go && s_is_before (value->shown_us, sent_us))
            s_fail (sim, "decided-reply", key, i, "was shown by a decided get, and is missing");
        if ((shown >> i & 1) && s_is_before (value->gone_us, sent_us))
            s_fail (sim, "decided-reply", key, i, "is back after a decided reply without it");
    }
}

/*  Returns true if nothing but a conditional write can remove the value, and that for good. */
static bool s_goes_by_decision (const lock_key_t *self, unsigned number)
{
    const lock_write_t *value = &self->writes[number];
    for (const lock_write_t *by = self->writes; by < self->writes + self->count; by++) {
        bool twinless = s_is_conditional (value) || s_precedes (self, value, by->basis.sent_us);
        if (by->expires_us > 0 ||
            ((by->removes >> number & 1) && !(s_is_conditional (by) && twinless)))
            return false;
    }
    return s_is_conditional (value) || !self->unflushed;
}

static void s_note_once (const sim_t *sim, uint64_t *time_us)
{
    *time_us = *time_us > 0 ? *time_us : sim->now_us;
}

/*  Notes what a decided get has told its client about conditional writes. */
static void s_note_told (const sim_t *sim, lock_key_t *self, const lock_view_t *view)
{
    for (unsigned i = 0; i < self->count; i++) {
        lock_write_t *value = &self->writes[i];
        bool existed =
            s_precedes (self, value, view->sent_us) || s_is_before (value->shown_us, view->sent_us);
        if ((view->shown >> i & 1) && s_is_conditional (value))
            s_note_once (sim, &value->shown_us);
        else if (!(view->shown >> i & 1) && existed && s_goes_by_decision (self, i))
            s_note_once (sim, &value->gone_us);
    }
}

/*  If a key has only conditional writes and no expiry, each revision removes all earlier values. So
 *  `changed` tells its client that the values of its tag are gone. */
static void s_note_outdated (const sim_t *sim, lock_key_t *self, const lock_write_t *refused)
{
    for (const lock_write_t *write = self->writes; write < self->writes + self->count; write++)
        if (!s_is_conditional (write) || write->expires_us > 0)
            return;
    for (unsigned i = 0; i < self->count; i++)
        if (refused->basis.shown >> i & 1)
            s_note_once (sim, &self->writes[i].gone_us);
}

/*  Returns true if a request may find the revision `found` after `known`. */
static bool s_may_follow (const sim_t *sim, const lock_key_t *self, uint64_t found, uint64_t known)
{
    return found >= known ||
           exemptions_apply (sim, EXEMPT_PURGED_REVISION, found == 0 && known < self->purged);
}

static void s_check_effect (sim_t *sim, unsigned key, unsigned number)
{
    lock_key_t *self = &linearizable_history (sim)->keys[key];
    lock_write_t *write = &self->writes[number];
    write->effective = true;
    if (!s_is_conditional (write))
        return;
    if (write->refused_us > 0)
        s_fail (sim, "once", key, number, "was answered `changed`, and has taken effect");
    if (write->missed)
        s_fail (sim, "late-write", key, number, "has taken effect after a decided get missed it");
    uint64_t basis = write->basis.revision;
    if (!s_may_follow (sim, self, basis, write->floor))
        s_fail (sim, "linearizable", key, number, "has taken effect with an outdated tag");
    for (const lock_write_t *other = self->writes; other < self->writes + self->count; other++) {
        if (other == write || !other->effective || !s_is_conditional (other))
            continue;
        const lock_write_t *first = other->revision < write->revision ? other : write;
        const lock_write_t *second = first == write ? other : write;
        bool overlap = first->revision > 0
                           ? !s_may_follow (sim, self, second->basis.revision, first->revision)
                           : other->basis.revision == basis && (basis > 0 || self->purged == 0);
        if (overlap)
            s_fail (sim, "linearizable", key, number, "and another took effect on the same state");
    }
}

/*  Notes the writes that had ended before a decided get, and whose revision it does not show. */
static void s_note_missed (lock_key_t *self, const lock_view_t *view)
{
    for (lock_write_t *write = self->writes; write < self->writes + self->count; write++)
        write->missed |= write->answers == write->tries && write->ended_us < view->sent_us &&
                         view->revision == write->basis.revision &&
                         (view->revision > 0 || self->purged == 0);
}

void linearizable_read (sim_t *sim, unsigned key, const lock_view_t *view, bool decided)
{
    lock_key_t *self = &linearizable_history (sim)->keys[key];
    if (view->shown >> self->count != 0)
        s_fail (sim, "decided-value", key, self->count,
                "or a later one is shown, but was not sent");
    if (!exemptions_apply (sim, EXEMPT_UNFLUSHED_LOCK, self->unflushed) || decided)
        s_check_values (sim, "decided-value", key, view->shown, view->sent_us, NULL);
    for (unsigned i = 0; i < self->count; i++)
        if (view->shown >> i & 1)
            s_check_effect (sim, key, i);
    if (decided && s_is_judged (sim, self) &&
        !s_may_follow (sim, self, view->revision, view->floor))
        sim_fail (sim, "linearizable", "a decided get of lock-%u is older than an earlier reply",
                  key);
    if (decided) {
        s_note_missed (self, view);
        s_note_told (sim, self, view);
    }
    self->reported = MAX_OF (view->revision, self->reported);
}

void linearizable_tried (sim_t *sim, unsigned key, unsigned number)
{
    lock_write_t *write = &linearizable_history (sim)->keys[key].writes[number];
    write->tries++;
    write->missed = false;
}

void linearizable_answered (sim_t *sim, unsigned key, unsigned number)
{
    lock_write_t *write = &linearizable_history (sim)->keys[key].writes[number];
    write->answers++;
    write->ended_us = sim->now_us;
}

void linearizable_acked (sim_t *sim, unsigned key, unsigned number, uint64_t revision)
{
    lock_key_t *self = &linearizable_history (sim)->keys[key];
    lock_write_t *write = &self->writes[number];
    if (write->acked_us > 0 && write->revision != revision)
        s_fail (sim, "once", key, number, "has made two revisions");
    if (s_is_conditional (write) && revision <= write->floor)
        s_fail (sim, "linearizable", key, number, "has no higher revision than an earlier reply");
    if (s_is_conditional (write))
        s_check_values (sim, "condition", key, write->basis.shown,
                        write->merges ? write->basis.sent_us : write->sent_us, write);
    s_note_once (sim, &write->acked_us);
    write->revision = revision;
    s_check_effect (sim, key, number);
    self->reported = MAX_OF (revision, self->reported);
}

void linearizable_refused (sim_t *sim, unsigned key, unsigned number)
{
    lock_key_t *self = &linearizable_history (sim)->keys[key];
    lock_write_t *write = &self->writes[number];
    bool alone = self->purged == 0;
    for (const lock_write_t *other = self->writes; other < self->writes + self->count; other++) {
        /* After a plain write, a refusal may come with an empty revision. */
        bool refused =
            other->refused_us > 0 && (!write->merges || other->refused_us < write->basis.sent_us);
        bool apart = other == write || refused || s_precedes (self, other, write->basis.sent_us);
        alone =
            alone && other->expires_us == 0 && (s_is_conditional (other) ? apart : write->merges);
    }
    if (alone)
        s_fail (sim, "condition", key, number, "was answered `changed`, and nothing has changed");
    write->refused_us = sim->now_us;
    s_note_outdated (sim, self, write);
    if (write->effective)
        s_check_effect (sim, key, number);
}

/*  Notes by how much a coordinator's time may be wrong while values live. */
static void s_after_step (sim_t *sim, const node_t *node, role_id_t role, const event_t *)
{
    int64_t error_ms = role == ROLE_COORDINATOR ? wrong_clock_excused_ms (sim, node) : 0;
    for (unsigned key = 0; error_ms != 0 && key < linearizable_history (sim)->used; key++) {
        lock_key_t *self = &linearizable_history (sim)->keys[key];
        for (lock_write_t *write = self->writes; write < self->writes + self->count; write++) {
            int64_t *max_ms = error_ms > 0 ? &write->ahead_ms : &write->behind_ms;
            if (write->expires_us > sim->now_us && llabs (error_ms) > *max_ms)
                *max_ms = llabs (error_ms);
        }
    }
}

/*  Notes the keys that a purge removes. */
static void s_sent (sim_t *sim, node_t *, const node_t *, const effect_t *effect)
{
    const purge_t *purge = &effect->message->purge;
    if (effect->message->type != MESSAGE_purge ||
        (purge->step != PURGE_REMOVE && purge->step != PURGE_DROP))
        return;
    for (size_t i = 0; i < purge->entries.count; i++) {
        uint32_t key = names_lock_number (purge->entries.items[i].key);
        if (key >= LOCK_KEYS_COUNT)
            continue;
        lock_key_t *self = &linearizable_history (sim)->keys[key];
        /* The purged revision may be one that no client has seen yet. */
        uint64_t time_us = sim->wall_ms * 1000 + sim->now_us;
        self->purged = self->reported >= time_us ? self->reported + 1 : time_us;
    }
}

/*  Makes the keys from `first` on forfeit if a majority of their owners may have lost data. */
static void s_note_losses (sim_t *sim, unsigned first)
{
    lock_history_t *self = linearizable_history (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (!sim->nodes[i].lost)
            self->lost &= ~(1u << i);
    int n = sim->plan.first_n > 0 ? sim->plan.min_n : sim->plan.settings.n;
    for (unsigned key = first; key < self->used; key++) {
        const lock_key_t *lock = &self->keys[key];
        unsigned vacated =
            lock->count > 0 ? chosen_writes_vacated (sim, lock->writes[0].sent_us) : 0;
        self->keys[key].forfeit |= (int) one_machine_count (sim, self->lost | vacated) > n / 2;
    }
}

void linearizable_open_key (sim_t *sim)
{
    if (linearizable_history (sim)->used < LOCK_KEYS_COUNT)
        s_note_losses (sim, linearizable_history (sim)->used++);
}

static void s_disk_lost (sim_t *sim, const disk_loss_t *loss)
{
    const node_t *node = loss->node;
    bool only_unflushed = loss->how == LOSS_UNCLEAN;
    for (unsigned key = 0; key < linearizable_history (sim)->used; key++)
        linearizable_history (sim)->keys[key].unflushed |= only_unflushed;
    /* Reckless runs may lose other disks beside a region. */
    if (only_unflushed || ((sim->regions.lost >> node->region & 1) && !sim->plan.reckless)) {
        s_note_losses (sim, 0);
        return;
    }
    linearizable_history (sim)->lost |= 1u << node->index;
    s_note_losses (sim, 0);
    linearizable_lose_voters (sim, 1u << node->index);
}

void linearizable_lose_voters (sim_t *sim, unsigned nodes)
{
    bool loses = linearizable_history (sim) != NULL && chosen_writes_may_lose (sim, nodes);
    for (unsigned key = 0; loses && key < linearizable_history (sim)->used; key++)
        linearizable_history (sim)->keys[key].forfeit =
            linearizable_history (sim)->keys[key].lost_decider = true;
}

static void s_rows_stored (sim_t *sim)
{
    chosen_writes_check (sim, linearizable_history (sim));
}

static const hooks_t s_hooks = {
    .after_step = s_after_step,
    .sent = s_sent,
    .rows_stored = s_rows_stored,
    .disk_lost = s_disk_lost,
};

void linearizable_begin (sim_t *sim)
{
    hooks_add (sim, &s_hooks, sizeof (lock_history_t));
}
