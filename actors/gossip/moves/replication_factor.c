/*  replication_factor.c - see replication_factor.h. */
#include "replication_factor.h"

#include <stdio.h>
#include <stdlib.h>

#include "core/capabilities.h"
#include "core/machines.h"
#include "messages/memory.h"
#include "actors/gossip/admin_reply.h"
#include "actors/gossip/hello.h"
#include "placement.h"
#include "actors/gossip/upgrade.h"
#include "voter_change.h"

constexpr uint64_t UNSENT_US = 5'000'000;

/* ---- the factor ---- */

/*  Writes this node's next row. */
static void s_write (gossip_t *self, const member_t *own, replication_t replication)
{
    member_t view = *own, row;
    view.version++;
    view.replicas_time = replication.time;
    view.replicas = (factor_list_t){.items = replication.regions, .count = replication.count};
    codec_copy (&member_schema, &view, &row);
    if (row_member_valid (&row))
        cluster_state_offer_member (&self->table, &row);
    codec_clear (&member_schema, &row);
}

static one_copy_t s_one_copy (const gossip_t *self)
{
    const replication_t known = cluster_state_replication (&self->table);
    return replication_one_copy (&known, &self->table.identity);
}

bool replication_factor_is_unchosen (const gossip_t *self)
{
    return s_one_copy (self) != ONE_COPY_CHOSEN;
}

/*  At a start no row is in effect yet, so this takes the newest rows. */
static bool s_is_one_machine (const cluster_state_t *table)
{
    member_list_t rows = {.items = memory_new (table->members_count, sizeof (member_t))};
    for (; rows.count < table->members_count; rows.count++)
        rows.items[rows.count] = table->members[rows.count].newest;
    bool several = machines_are_several (&rows);
    free (rows.items);
    return !several;
}

void replication_factor_note_choice (gossip_t *self)
{
    if (s_one_copy (self) != ONE_COPY_INHERITED)
        return;
    if (!self->settings.n_by_default)
        cluster_state_set_one_copy (&self->table, ONE_COPY_CHOSEN);
    else if (s_is_one_machine (&self->table))
        cluster_state_set_one_copy (&self->table, ONE_COPY_DEFAULT);
}

/*  The region's nodes up to that state. `name` gets the region's name, if it has had one. */
static size_t s_count_members (const cluster_state_t *table, uint32_t region, member_state_t state,
                               bytes_t *name)
{
    size_t count = 0;
    for (size_t i = 0; i < table->members_count; i++) {
        const member_t *row = &table->members[i].newest;
        if (region_id (row->region) != region)
            continue;
        *name = region_shown (row->region);
        count += row->state <= state && row->shard == 0;
    }
    return count;
}

/*  Whether a region that the request is about has too few members. */
static bool s_lacks_members (const gossip_t *self, const admin_t *admin,
                             const replication_t *wanted, char *why)
{
    bool all = admin->n > 0, regions = (self->used_capabilities & CAPABILITY_REGIONS) || !all;
    for (size_t i = 0; i < (all ? wanted->count : admin->regions.count); i++) {
        bytes_t name = all ? bytes_text ("") : admin->regions.items[i].name;
        uint32_t region = all ? wanted->regions[i].region : region_id (name);
        uint8_t n = replication_in (wanted, region);
        size_t members = s_count_members (&self->table, region, MEMBER_UP, &name);
        if (s_count_members (&self->table, region, MEMBER_REMOVED, &name) == 0)
            snprintf (why, LIMIT_SENTENCE_BYTES,
                      "no member is in region %.*s: check the name, or start its nodes first; "
                      "nothing was changed",
                      HELLO_TEXT (name));
        else if (members < n)
            snprintf (why, LIMIT_SENTENCE_BYTES,
                      "%u replicas need %u members, and %s%.*s has %zu: start more nodes with "
                      "`cartwheeld --join`; nothing was changed",
                      n, n, regions ? "region " : "the cluster", regions ? (int) name.size : 0,
                      (const char *) name.data, members);
        else
            continue;
        return true;
    }
    return false;
}

/*  Applies the request to `wanted`. Returns whether the cluster cannot follow it; `why` has
 *  LIMIT_SENTENCE_BYTES. */
static bool s_refuses (const gossip_t *self, const admin_t *admin, replication_t *wanted, char *why)
{
    member_list_t members = cluster_state_members (&self->table);
    const char *wrong = replication_change (wanted, admin->n, &admin->regions, &members);
    free (members.items);
    wrong = wrong != NULL ? wrong : replication_choose (wanted, admin->deciding);
    if (wrong == NULL)
        return s_lacks_members (self, admin, wanted, why);
    snprintf (why, LIMIT_SENTENCE_BYTES, "%s; nothing was changed", wrong);
    return true;
}

static void s_reply (gossip_t *self, status_t status, const char *sentence)
{
    if (self->replicas.time != 0)
        admin_reply (self, self->replicas.request, status, sentence);
    self->replicas.time = 0;
}

void replication_factor_ask (gossip_t *self, const admin_t *admin)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (gossip_cluster (self) == 0 || gossip_has_left (self)) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST, "this node is not a member");
        return;
    }
    const member_t *own = &cluster_state_find (&self->table, self->node)->newest;
    replication_t known = cluster_state_replication (&self->table);
    replication_merge (&known, own);
    replication_t wanted = known;
    if (s_refuses (self, admin, &wanted, why)) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST, why);
        return;
    }
    if (known.time == 0 && replication_compare (&known, &wanted) == 0 &&
        !replication_factor_is_unchosen (self)) {
        admin_reply (self, admin->request, STATUS_OK, "");
        return;
    }
    s_reply (self, STATUS_UNAVAILABLE, "a later `replicas` replaced this request");
    upgrade_use (self, CAPABILITY_REPLICAS);
    self->replicas.request = admin->request;
    self->replicas.time = ++wanted.time;
    s_write (self, own, wanted);
    if (admin->n > 0 || admin->regions.count > 0)
        effects_log (EFFECTS (self), LEVEL_NOTICE,
                     "an operator has set the number of replicas to %u", wanted.n);
    if (admin->deciding.size > 0)
        effects_log (EFFECTS (self), LEVEL_NOTICE, "an operator has made %.*s the deciding region",
                     HELLO_TEXT (admin->deciding));
}

void replication_factor_follow (gossip_t *self)
{
    const entry_t *own = cluster_state_find (&self->table, self->node);
    replication_t known = cluster_state_replication (&self->table);
    if (known.time > 0 || self->table.identity.first_n != 0)
        upgrade_use (self, CAPABILITY_REPLICAS);
    if (own == NULL || gossip_has_left (self))
        return;
    if (replication_one_copy (&known, &self->table.identity) == ONE_COPY_DEFAULT &&
        !self->settings.n_by_default)
        known.time = 1; /* It loses against each `replicas`, which has no smaller time or n. */
    else if (known.time == 0)
        return;
    else if (known.time >= self->replicas.time)
        s_reply (self, STATUS_OK, "");
    replication_t told = {0};
    replication_merge (&told, &own->newest);
    if (replication_compare (&known, &told) > 0)
        s_write (self, &own->newest, known);
}

void replication_factor_unsent (gossip_t *self, uint64_t unsent)
{
    if (unsent == self->replicas.unsent || self->now_us < self->replicas.unsent_us ||
        gossip_cluster (self) == 0 || gossip_has_left (self))
        return;
    const member_t *own = &cluster_state_find (&self->table, self->node)->newest;
    replication_t told = {0};
    replication_merge (&told, own);
    s_write (self, own, told);
    self->replicas.unsent = unsent;
    self->replicas.unsent_us = self->now_us + UNSENT_US;
}

/* ---- steps ---- */

/*  A step needs the other owners of its region, or all if the region has none. */
static bool s_may_step (const gossip_t *self, const slot_t *step)
{
    bool alone = true, all = true;
    for (uint8_t slot = 0; slot < self->table.identity.n; slot++) {
        const slot_t *row = cluster_state_slot (&self->table, step->partition, slot);
        if (slot == step->slot || !cluster_state_active (&self->table, row->owner))
            continue;
        bool able = gossip_is_able (self, row->owner, 0);
        if (row->region == step->region && !able)
            return false;
        alone &= row->region != step->region;
        all &= able;
    }
    if ((alone && !all) || !voter_change_allows (self, step))
        return false;
    return !self->transfers.paused &&
           gossip_is_able (self, step->pending, step->owner == 0 ? REFUSES_SLOTS : 0);
}

bool replication_factor_step (gossip_t *self, const slot_list_t *steps)
{
    bool all = true;
    for (size_t i = 0; i < steps->count; i++) {
        const slot_t *step = &steps->items[i];
        slot_stage_t stage = step->owner == 0 ? STAGE_OPENING : STAGE_CLOSING;
        /* After a lost disk this node may decide anew, so the process is the author. */
        slot_t row = placement_stage (step, stage, step->pending, self->nonce);
        if (s_may_step (self, step) && row_slot_valid (&self->table.identity, &row))
            cluster_state_offer_slot (&self->table, &row);
        else
            all = false;
    }
    return all;
}
