/*  import_expiry.c - see import_expiry.h. */
#include "import_expiry.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

/*  An expiry version with this clock overrides notes, but loses to any that a client writes. */
#define UNDATED_HLC 1u

/*  Returns true if the version is a value or a share whose own expiry time has not passed. */
static bool s_is_content (const sibling_t *version, uint64_t wall_ms)
{
    return sibling_is (version, KINDS_LIVE) && version_times (version).own_ms > wall_ms;
}

/* ---- the sides ---- */

static bool s_is_live (const import_side_t *side, const sibling_t *version, uint64_t wall_ms)
{
    return sibling_is (version, KINDS_LIVE) &&
           key_expiry_visible_until (&side->expiries, version) > wall_ms;
}

static void s_init_side (import_side_t *side, const object_t *state, uint64_t wall_ms)
{
    *side = (import_side_t){.state = state};
    key_expiry_collect (state, &side->expiries);
    for (size_t i = 0; i < state->siblings.count; i++) {
        if (!s_is_live (side, &state->siblings.items[i], wall_ms))
            continue;
        uint64_t its_ms = key_expiry_of (&side->expiries, &state->siblings.items[i]);
        side->uneven |= side->expiry_ms > 0 && its_ms != side->expiry_ms;
        side->expiry_ms = MAX_OF (its_ms, side->expiry_ms);
    }
    const sibling_t *newest = key_expiry_find (state);
    if (newest && newest->hlc != UNDATED_HLC && key_expiry_read (newest) > wall_ms)
        side->running = newest;
}

void import_expiry_init (import_expiry_t *self, const object_t *present, const object_t *filed,
                         uint64_t wall_ms)
{
    *self = (import_expiry_t){.wall_ms = wall_ms};
    s_init_side (&self->present, present, wall_ms);
    s_init_side (&self->filed, filed, wall_ms);
    object_merge (present, filed, &self->plain);
}

void import_expiry_clear (import_expiry_t *self)
{
    object_clear (&self->plain);
}

/*  Returns true if `other` has a renewal that `side` has missed, for versions that `side` knows. */
static bool s_renews (const import_side_t *other, const import_side_t *side, uint64_t wall_ms)
{
    const context_t *seen = &side->state->context;
    if (!other->running || object_covers (seen, other->running))
        return false;
    for (size_t i = 0; i < other->state->siblings.count; i++) {
        const sibling_t *version = &other->state->siblings.items[i];
        if (s_is_live (other, version, wall_ms) && object_covers (seen, version))
            return true;
    }
    return false;
}

static bool s_has_expired (const import_side_t *side, const sibling_t *version, uint64_t wall_ms)
{
    return sibling_is (version, KINDS_LIVE) && key_expiry_of (&side->expiries, version) <= wall_ms;
}

/*  Returns true if `other` has the same version, and it is live there. */
static bool s_shows (const import_expiry_t *self, const import_side_t *other,
                     const sibling_t *version)
{
    const sibling_t *its = object_at (other->state, version->dot);
    return its && s_is_live (other, its, self->wall_ms);
}

void import_expiry_settle (const import_expiry_t *self, const import_side_t *side, object_t *result)
{
    const import_side_t *other = side == &self->present ? &self->filed : &self->present;
    uint64_t wall_ms = self->wall_ms;
    bool renews = s_renews (other, side, wall_ms);
    key_expiries_t both;
    key_expiry_collect (&self->plain, &both);
    object_merge (side->state, &(object_t){0}, result);
    size_t kept = 0;
    for (size_t i = 0; i < result->siblings.count; i++) {
        sibling_t version = result->siblings.items[i];
        uint64_t its_ms = UINT64_MAX;
        bool stays = true;
        if (sibling_is (&version, KIND_EXPIRY))
            stays = side->running && key_expiry_read (&version) > wall_ms &&
                    (side->expiry_ms > 0 || object_covers (&other->state->context, &version));
        else if (s_has_expired (side, &version, wall_ms)) {
            const sibling_t *merged = object_at (&self->plain, version.dot);
            stays = merged && sibling_is (merged, KINDS_LIVE) &&
                    key_expiry_of (&both, merged) > wall_ms &&
                    (renews || s_shows (self, other, &version));
        } else if (sibling_is (&version, KIND_FOLD_PLAN))
            stays = side->expiry_ms > 0 || renews;
        else if (!side->running && sibling_is (&version, KINDS_LIVE))
            its_ms = key_expiry_of (&side->expiries, &version);
        version_note_key_expiry (&version, its_ms);
        if (!stays && sibling_is_latest (&version))
            key_expiry_empty (&version);
        if (stays || sibling_is_latest (&version))
            result->siblings.items[kept++] = version;
    }
    result->siblings.count = kept;
}

/* ---- the choice ---- */

bool import_expiry_has_content (const object_t *merged, const context_t *seen, uint64_t wall_ms)
{
    for (size_t i = 0; i < merged->siblings.count; i++) {
        const sibling_t *version = &merged->siblings.items[i];
        dot_t named = version_value (version).extended;
        bool extends = !sibling_is (version, KINDS_COUNTED) && named.counter > 0 &&
                       context_covers_in (&merged->context, version->field, named);
        if (s_is_content (version, wall_ms) &&
            (!seen || !(extends || object_covers (seen, version))))
            return true;
    }
    return false;
}

const import_side_t *import_expiry_choose (const import_expiry_t *self, const object_t *merged,
                                           bool revive)
{
    const import_side_t *present = &self->present, *filed = &self->filed;
    if (filed->expiry_ms == 0 || present->expiry_ms == 0)
        return filed->expiry_ms == 0 ? present : filed;
    import_side_t both;
    s_init_side (&both, merged, self->wall_ms);
    uint64_t merged_ms = both.running ? key_expiry_read (both.running) : both.expiry_ms;
    if (filed->expiry_ms <= present->expiry_ms)
        return merged_ms == filed->expiry_ms &&
                       !import_expiry_has_content (merged, &filed->state->context, self->wall_ms)
                   ? filed
                   : present;
    /* The cluster's end may have come back from an older file. */
    bool newer =
        revive && filed->running && present->running && filed->running->hlc > present->running->hlc;
    return merged_ms != present->expiry_ms || newer ? filed : present;
}

/* ---- the next state ---- */

typedef struct {
    const import_expiry_t *sides;
    state_draft_t *next;
    uint64_t expiry_ms;      /* of the key; 0: no version is live */
    bool uneven;             /* A version may keep an earlier expiry time from its note. */
    key_expiries_t expiries; /* the expiry versions of the next state */
    sibling_t made;          /* a new expiry version, or zeroed if none is needed */
} expiry_plan_t;

/*  Returns the version with the note that the cluster will store, in place of its settled note. */
static sibling_t s_unsettle (const import_expiry_t *self, sibling_t version)
{
    const sibling_t *stored = object_at (&self->plain, version.dot);
    version.note = stored ? stored->note : version.note;
    return version;
}

/*  Returns true if the planned expiry versions make each value and share expire at the intended
 *  time. Sets `since` to the hybrid clock of the oldest of those, or UINT64_MAX if there is
 *  none. */
static bool s_fits (const expiry_plan_t *self, uint64_t *since)
{
    const state_draft_t *next = self->next;
    bool fits = true;
    *since = UINT64_MAX;
    for (size_t i = 0; i < next->sorted.count + next->added.count; i++) {
        bool added = i >= next->sorted.count;
        const sibling_t *planned =
            added ? &next->added.items[i - next->sorted.count] : &next->sorted.items[i];
        if ((!added && next->dropped[i]) || !s_is_content (planned, next->wall_ms))
            continue;
        sibling_t version = added ? *planned : s_unsettle (self->sides, *planned);
        uint64_t its_ms = key_expiry_of (&self->expiries, &version);
        bool early = self->uneven && its_ms < self->expiry_ms && its_ms == planned->note;
        fits = fits && (its_ms == self->expiry_ms || early);
        *since = MIN_OF (version.hlc, *since);
    }
    return fits;
}

/*  Chooses the expiry versions of the next state. It tries those of both sides, then only `chosen`
 *  (none if that is NULL), and makes a new one if neither gives the intended time. */
static void s_choose_expiries (expiry_plan_t *self, const sibling_t *chosen)
{
    const import_expiry_t *sides = self->sides;
    uint64_t since;
    key_expiry_collect (&sides->plain, &self->expiries);
    bool fits = s_fits (self, &since);
    if (since == UINT64_MAX || fits)
        return;
    self->expiries.items[0] = chosen ? object_at (&sides->plain, chosen->dot) : NULL;
    self->expiries.count = self->expiries.items[0] != NULL;
    if ((!chosen || self->expiries.count > 0) && s_fits (self, &since))
        return;
    /* The new version keeps the old clock, so that a client's concurrent renewal wins. */
    self->made = key_expiry_make ((dot_t){0}, chosen ? chosen->hlc : UNDATED_HLC, self->expiry_ms);
    version_set_since (&self->made, since);
    self->expiries = (key_expiries_t){.count = 1, .items = {&self->made}};
}

/*  Returns true if a version of the plain merge counts as expired in the next state. */
static bool s_stays_hidden (const expiry_plan_t *self, const sibling_t *version)
{
    return version && sibling_is (version, KINDS_LIVE) &&
           key_expiry_of (&self->expiries, version) <= self->sides->wall_ms;
}

static void s_gather (const expiry_plan_t *self, sibling_list_t *all)
{
    const object_t *plain = &self->sides->plain;
    const state_draft_t *next = self->next;
    all->items = memory_new (next->sorted.count + plain->siblings.count, sizeof *all->items);
    for (size_t i = 0; i < next->sorted.count; i++) {
        const sibling_t *version = &next->sorted.items[i],
                        *stored = object_at (plain, version->dot);
        bool emptied =
            stored && sibling_is (stored, KINDS_LIVE) && !sibling_is (version, KINDS_LIVE);
        if (next->dropped[i] || sibling_is (version, KIND_EXPIRY))
            continue;
        all->items[all->count++] = !emptied ? s_unsettle (self->sides, *version)
                                   : s_stays_hidden (self, stored) ? *stored
                                                                   : *version;
    }
    /* An expired share must go, or after a renewal it would count beside its restored copy. */
    bool restores = object_has (&(object_t){.siblings = next->added}, KINDS_COUNTED);
    for (size_t i = 0; i < plain->siblings.count; i++) {
        const sibling_t *version = &plain->siblings.items[i];
        if (!sibling_is_latest (version) && !(restores && sibling_is (version, KINDS_COUNTED)) &&
            s_stays_hidden (self, version) && !object_at (next->base, version->dot) &&
            object_covers (&next->base->context, version))
            all->items[all->count++] = *version;
    }
    for (size_t i = 0; i < self->expiries.count && !self->made.flags; i++)
        all->items[all->count++] = *self->expiries.items[i];
    object_sort (all);
}

void import_expiry_finish (const import_expiry_t *self, const import_side_t *chosen,
                           state_draft_t *next, object_t *base)
{
    expiry_plan_t plan = {.sides = self,
                          .next = next,
                          .expiry_ms = chosen->expiry_ms,
                          .uneven = self->present.uneven || self->filed.uneven};
    for (size_t i = 0; i < next->added.count; i++) {
        sibling_t *version = &next->added.items[i];
        if (!plan.uneven || version->note == 0 || version->note > plan.expiry_ms)
            version->note = plan.expiry_ms;
        if (version->note == UINT64_MAX || !sibling_is (version, KINDS_LIVE))
            version->note = 0;
    }
    s_choose_expiries (&plan, chosen->running);
    *base = (object_t){0};
    codec_copy (&context_schema, &next->base->context, &base->context);
    s_gather (&plan, &base->siblings);
    state_draft_rebase (next, base);
    if (plan.made.flags)
        state_draft_add (next, plan.made);
}
