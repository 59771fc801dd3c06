/*  key_limits.c - see key_limits.h. */
#include "key_limits.h"

#include <stdio.h>

#include "core/bytes_map.h"
#include "core/key/changes.h"
#include "core/key/field_index.h"
#include "core/key/key_expiry.h"
#include "core/wall_clocks.h"

#define SPARED_COUNT 4u /* If a field has this many versions, a put replaces all equal ones. */
#define NEAR_PERCENT 80u
constexpr uint64_t WARNING_US = 60'000'000; /* between two warnings */
#define SHOWN_CHARS 120u                    /* of a key's name */

/*  Returns the number of siblings of the first field that a put grows beyond `limit`, or 0. */
static size_t s_crowd (size_t limit, const object_t *before, const object_t *after,
                       const edit_list_t *edits)
{
    size_t max = after->siblings.count, crowd = 0;
    if (edits->count > 1 && max > limit)
        object_fields (after, &max);
    if (max <= limit)
        return 0;
    field_index_t former = {.object = before}, present = {.object = after};
    for (size_t i = 0; i < edits->count && crowd == 0; i++) {
        bytes_t field = edits->items[i].field;
        if (edits->items[i].kind != EDIT_PUT)
            continue;
        size_t versions = object_versions (field_index_narrow (&present, field), field);
        if (versions > limit &&
            versions > object_versions (field_index_narrow (&former, field), field))
            crowd = versions;
    }
    field_index_clear (&former);
    field_index_clear (&present);
    return crowd;
}

/*  Whether a put grows a key whose values together are at their limit. */
static bool s_too_heavy (const settings_t *settings, const object_t *before, const object_t *after,
                         const edit_list_t *edits)
{
    const edit_t *largest = NULL;
    for (size_t i = 0; i < edits->count; i++) {
        const edit_t *edit = &edits->items[i];
        if (edit->kind == EDIT_PUT && (largest == NULL || edit->value.size > largest->value.size))
            largest = edit;
    }
    uint64_t bytes = object_value_bytes (after);
    return largest != NULL &&
           bytes >= largest->value.size + LIMIT_SIBLINGS_VALUES * settings->value_bytes &&
           (object_live (after) > object_live (before) || bytes > object_value_bytes (before));
}

/*  Whether the write made a field beyond those that a key may have. */
static bool s_too_wide (const object_t *before, const object_t *after, const edit_list_t *edits)
{
    size_t max;
    if (after->siblings.count <= LIMIT_FIELDS_COUNT ||
        (edits->count == 1 && object_versions (before, edits->items[0].field) > 0))
        return false;
    size_t fields = object_fields (after, &max);
    return fields > LIMIT_FIELDS_COUNT && fields > object_fields (before, &max);
}

/*  Whether a reader would see several values of one field, or of the key itself. */
static bool s_has_siblings (const object_t *object)
{
    const sibling_list_t *all = &object->siblings;
    bytes_map_t firsts;
    bool found = false;
    bytes_map_init (&firsts, all->count);
    for (size_t i = 0; i < all->count && !found; i++)
        if (sibling_is (&all->items[i], KIND_VALUE)) {
            uint32_t first = *bytes_map_add (&firsts, all->items[i].field, (uint32_t) i);
            found = !bytes_equal (all->items[first].value, all->items[i].value);
        }
    bytes_map_clear (&firsts);
    return found;
}

static status_t s_check (const settings_t *settings, const object_t *before, const object_t *after,
                         const edit_list_t *edits)
{
    if (s_crowd (settings->siblings_count, before, after, edits) > 0 ||
        s_too_heavy (settings, before, after, edits))
        return STATUS_TOO_MANY_SIBLINGS;
    return s_too_wide (before, after, edits) ? STATUS_TOO_LARGE : STATUS_OK;
}

/*  Whether the write grows the key beyond its part of a record. Here ended values count. */
static bool s_too_large (const object_t *before, const object_t *after)
{
    uint64_t bytes = object_value_bytes (after);
    return (after->siblings.count > LIMIT_VERSIONS_COUNT &&
            object_live (after) > object_live (before)) ||
           (bytes > LIMIT_STATE_BYTES / LIMIT_REPLICAS && bytes > object_value_bytes (before));
}

/*  Drops the fields that have ended by all clocks. Puts without a context never replace the
 *  versions of expired own values, so those go when there are too many. */
static void s_prune (replica_t *self, object_t *object, uint64_t wall_ms)
{
    sibling_list_t *siblings = &object->siblings;
    const member_t *slow;
    uint64_t until_ms = 0;
    size_t kept = 0, expired = 0;
    for (size_t i = 0; i < siblings->count; i++)
        expired += sibling_is (&siblings->items[i], KIND_EXPIRED);
    bool piled = expired >= self->settings.siblings_count;
    if (object_ends (object) <= wall_ms)
        until_ms = wall_clocks_slowest_ms (self->ring, wall_ms, self->now_us, &slow);
    if (until_ms == 0 && !piled)
        return;
    for (size_t i = 0; i < siblings->count; i++) {
        sibling_t *sibling = &siblings->items[i];
        bool ended = sibling->field.size > 0 && sibling->ends > 0 && sibling->ends <= until_ms;
        self->expiry.removed += ended;
        if (ended || (piled && sibling_is (sibling, KIND_EXPIRED)))
            codec_clear (&sibling_schema, sibling);
        else
            siblings->items[kept++] = *sibling;
    }
    siblings->count = kept;
}

/*  Makes a view of the state without the versions that have expired by `time_ms`. */
static void s_alive (const object_t *object, uint64_t time_ms, object_t *result)
{
    object_t left;
    key_expiry_expire (object, time_ms, &left);
    object_expire (&left, time_ms, result);
    object_clear (&left);
}

/*  Returns the mint's edits. For a single put or increment, the list points to `only`. */
static edit_list_t s_edits (const minting_t *minting, edit_t *only)
{
    const mint_t *mint = minting->mint;
    *only = (edit_t){
        .kind = mint->add ? EDIT_ADD : EDIT_PUT, .field = mint->field, .value = mint->value};
    return mint->several ? minting->changes.edits : (edit_list_t){only, 1};
}

status_t key_limits_check (replica_t *self, minting_t *minting, bool *key_full)
{
    const mint_t *mint = minting->mint;
    if (!minting->changed || mint->remove)
        return STATUS_OK;
    edit_t only;
    edit_list_t edits = s_edits (minting, &only);
    if (minting->result.siblings.count > self->settings.siblings_count)
        s_prune (self, &minting->result, minting->wall_ms);
    status_t status = s_check (&self->settings, &minting->local, &minting->result, &edits);
    if (status != STATUS_OK) {
        object_t before, after;
        s_alive (&minting->local, minting->time_ms, &before);
        s_alive (&minting->result, minting->time_ms, &after);
        status = s_check (&self->settings, &before, &after, &edits);
        *key_full =
            s_too_heavy (&self->settings, &before, &after, &edits) && !s_has_siblings (&after);
        object_clear (&before);
        object_clear (&after);
    }
    return status == STATUS_OK && s_too_large (&minting->local, &minting->result) ? STATUS_TOO_LARGE
                                                                                  : status;
}

uint64_t key_limits_spared (const replica_t *self, const minting_t *minting)
{
    const mint_t *mint = minting->mint;
    const object_t *local = &minting->local;
    uint64_t hlc = (mint->begun_ms + 1) << 16;
    if (mint->begun_ms == 0 || object_hlc (local) < hlc)
        return 0;
    size_t max;
    if (mint->several)
        object_fields (local, &max);
    else
        max = object_versions (local, mint->field);
    bool room = max < SPARED_COUNT && max < self->settings.siblings_count &&
                object_value_bytes (local) <= self->settings.value_bytes;
    return room ? hlc : 0;
}

/* ---- warnings ---- */

typedef struct {
    uint64_t used; /* How much of `limit` the key uses, or 0 if the key is near no limit. */
    uint64_t limit;
    const char *text; /* The words for the log that give the limit's unit, and the remedy. */
} usage_t;

static uint64_t s_near (uint64_t limit)
{
    return (limit * NEAR_PERCENT + 99) / 100;
}

static usage_t s_usage (const settings_t *settings, const object_t *before, const object_t *after,
                        const edit_list_t *edits)
{
    uint64_t bytes = object_value_bytes (after),
             limit = LIMIT_SIBLINGS_VALUES * settings->value_bytes;
    if (bytes >= s_near (limit) && bytes > object_value_bytes (before))
        return (usage_t){bytes, limit, "bytes; use several keys, or raise limits/value"};
    if (after->siblings.count <= before->siblings.count)
        return (usage_t){0};
    size_t max, near = s_near (LIMIT_FIELDS_COUNT);
    size_t fields = after->siblings.count >= near ? object_fields (after, &max) : 0;
    if (fields >= near)
        return (usage_t){fields, LIMIT_FIELDS_COUNT, "fields; remove some, or use several keys"};
    near = s_near (settings->siblings_count);
    return (usage_t){s_crowd (near > 1 ? near - 1 : 1, before, after, edits),
                     settings->siblings_count,
                     "siblings; get it, and put a merged value with that context"};
}

static bool s_may_expire (const object_t *object)
{
    return object_ends (object) < UINT64_MAX || key_expiry_any (object);
}

/*  Like key_limits_check, it leaves out expired versions only if the key is near a limit with them,
 *  because that costs a copy. */
static usage_t s_live_usage (const settings_t *settings, const minting_t *minting)
{
    edit_t only;
    edit_list_t edits = s_edits (minting, &only);
    usage_t usage = s_usage (settings, &minting->local, &minting->result, &edits);
    if (usage.used == 0 || (!s_may_expire (&minting->local) && !s_may_expire (&minting->result)))
        return usage;
    object_t before, after;
    s_alive (&minting->local, minting->time_ms, &before);
    s_alive (&minting->result, minting->time_ms, &after);
    usage = s_usage (settings, &before, &after, &edits);
    object_clear (&before);
    object_clear (&after);
    return usage;
}

void key_limits_warn (replica_t *self, const minting_t *minting)
{
    if (minting->result.siblings.count < 2)
        return;
    usage_t usage = s_live_usage (&self->settings, minting);
    self->near_limit += usage.used > 0;
    if (usage.used == 0 || self->now_us < self->near_due_us)
        return;
    self->near_due_us = self->now_us + WARNING_US;
    bytes_t key = minting->place.key;
    char name[SHOWN_CHARS + sizeof "\\xff"] = "";
    size_t shown = 0;
    for (size_t at = 0; shown < key.size && at < SHOWN_CHARS; shown++) {
        uint8_t byte = key.data[shown];
        bool plain = byte >= ' ' && byte <= '~' && byte != '\\';
        at += (size_t) snprintf (name + at, sizeof name - at, plain ? "%c" : "\\x%02x", byte);
    }
    effects_log_private (
        EFFECTS (self), LEVEL_WARNING,
        "the key %s%s is near a limit, at which writes fail: it has %llu of %llu %s", name,
        shown < key.size ? "..." : "", (unsigned long long) usage.used,
        (unsigned long long) usage.limit, usage.text);
}
