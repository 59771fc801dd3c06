/*  key_census.c - see key_census.h. */
#include "key_census.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "queue_names.h"
#include "tools/common/cleanup.h"

void key_census_clear (key_census_t *self)
{
    size_t position = 0;
    for (key_row_t *row; (row = key_table_next (&self->proposals, &position));) {
        free (((key_proposal_t *) row->data)->why);
        free (row->data);
    }
    key_groups_clear (&self->groups);
    key_table_clear (&self->proposals);
    *self = (key_census_t){0};
}

static key_group_t *s_group (key_census_t *self, const redis_key_t *key)
{
    return key_groups_find (&self->groups, &self->rest, key->database, key->name, 0);
}

/* ---- proposals ---- */

/*  Returns the proposal of this prefix, or NULL if there is no room. An earlier kind prevails. */
static key_proposal_t *s_propose (key_census_t *self, bytes_t prefix, key_proposal_kind_t kind)
{
    prefix.size = MIN_OF (prefix.size, LIMIT_KEY_BYTES);
    key_row_t *row = key_table_find (&self->proposals, prefix);
    if (!row && (prefix.size == 0 || self->proposed[kind] == KEY_CENSUS_NAMES_COUNT))
        return NULL;
    if (!row) {
        row = key_table_add (&self->proposals, prefix);
        row->data = memory_new (1, sizeof (key_proposal_t));
        *(key_proposal_t *) row->data = (key_proposal_t){.kind = kind};
        self->proposed[kind]++;
        self->sizes[prefix.size] = true;
    }
    key_proposal_t *proposal = row->data;
    proposal->kind = MIN_OF (proposal->kind, kind);
    return proposal;
}

/*  Returns the next longer proposal that the name begins with, or NULL. The first size is 0. */
static const key_row_t *s_next_covering (const key_census_t *self, bytes_t name, size_t *size)
{
    const key_row_t *row = NULL;
    while (!row && ++*size <= MIN_OF (name.size, LIMIT_KEY_BYTES))
        if (self->sizes[*size])
            row = key_table_find (&self->proposals, bytes_view (name.data, *size));
    return row;
}

void key_census_count (key_census_t *self, const redis_key_t *key)
{
    key_group_t *group = s_group (self, key);
    group->keys++;
    group->bytes += key->bytes;
    group->kinds |= 1u << key->kind;
    queue_names_t queue = queue_names_find (key);
    for (const char *const *ending = queue.endings; ending && *ending; ending++) {
        AUTO (buffer_clear) buffer_t prefix = {0};
        buffer_init (&prefix, SIZE_MAX);
        buffer_append (&prefix, queue.stem.data, queue.stem.size);
        buffer_append (&prefix, *ending, strlen (*ending));
        key_proposal_t *proposal = s_propose (self, buffer_view (&prefix), KEY_PROPOSAL_QUEUE);
        if (proposal) {
            proposal->certain = proposal->certain || queue.certain;
            proposal->whole = !key_groups_is_separator (prefix.data[prefix.size - 1]);
            proposal->stem = proposal->stem || !**ending;
        }
    }
}

const key_proposal_t *key_census_find_queue (const key_census_t *self, bytes_t name)
{
    size_t size = 0;
    for (const key_row_t *row; (row = s_next_covering (self, name, &size));) {
        const key_proposal_t *proposal = row->data;
        if (proposal->kind == KEY_PROPOSAL_QUEUE && (!proposal->whole || size == name.size))
            return proposal;
    }
    return NULL;
}

void key_census_keep (key_census_t *self, const redis_key_t *key, const char *why)
{
    key_group_t *group = s_group (self, key);
    if (group->staying++ == 0)
        group->shared = bytes_copy (key->name.data, MIN_OF (key->name.size, LIMIT_KEY_BYTES));
    while (!bytes_begin (key->name, group->shared))
        group->shared.size--;
    key_proposal_t *proposal = group->named < KEY_CENSUS_GROUP_NAMES_COUNT
                                   ? s_propose (self, key->name, KEY_PROPOSAL_NAME)
                                   : NULL;
    group->named += proposal != NULL;
    if (proposal && !proposal->why) {
        proposal->whole = true;
        proposal->database = key->database;
        proposal->why = memory_string (why);
    }
}

bool key_census_propose (key_census_t *self)
{
    size_t position = 0;
    for (const key_row_t *row; (row = key_table_next (&self->groups, &position));) {
        const key_group_t *group = row->data;
        bytes_t prefix = bytes_lend (group->shared);
        while (prefix.size > group->prefix.size &&
               !key_groups_is_separator (prefix.data[prefix.size - 1]))
            prefix.size--;
        key_proposal_t *proposal =
            group->staying > 1 ? s_propose (self, prefix, KEY_PROPOSAL_SHARED) : NULL;
        if (!proposal)
            continue;
        proposal->staying += group->staying;
        proposal->needed = proposal->needed || group->named < group->staying;
    }
    return self->proposals.count > 0;
}

void key_census_cover (key_census_t *self, const redis_key_t *key)
{
    const key_row_t *row = key_table_find (
        &self->proposals, bytes_view (key->name.data, MIN_OF (key->name.size, LIMIT_KEY_BYTES)));
    const key_proposal_t *own = row ? row->data : NULL;
    bool meant = (own && own->why && own->database == key->database) ||
                 key_census_find_queue (self, key->name);
    size_t size = 0;
    while ((row = s_next_covering (self, key->name, &size))) {
        key_proposal_t *proposal = row->data;
        proposal->covered++;
        proposal->covered_unnamed += !meant;
        proposal->equal += size == key->name.size;
        proposal->equal_unnamed += size == key->name.size && !meant;
    }
}

/* ---- the decision ---- */

bool key_census_is_exact (const key_row_t *row)
{
    const key_proposal_t *proposal = row->data;
    return proposal->whole && !proposal->stem &&
           proposal->covered_unnamed > proposal->equal_unnamed && row->size < LIMIT_KEY_BYTES;
}

/*  A queue's prefix that has none of its keys yet is not worth the loss of other keys. */
static bool s_is_good (const key_census_t *self, const key_row_t *row)
{
    const key_proposal_t *proposal = row->data;
    if (proposal->kind != KEY_PROPOSAL_SHARED)
        return key_census_is_exact (row) || proposal->covered_unnamed == 0 ||
               proposal->covered_unnamed < proposal->covered;
    if (self->cautious) /* The others are then probably older keys of the same client. */
        return proposal->needed || proposal->covered < 2 * proposal->staying;
    return proposal->covered <= proposal->staying;
}

/*  Returns true if all keys with this prefix are excluded. */
static bool s_is_excluded (const key_census_t *self, bytes_t prefix)
{
    size_t size = 0;
    for (const key_row_t *row; (row = s_next_covering (self, prefix, &size));)
        if (s_is_good (self, row) && !key_census_is_exact (row))
            return true;
    return false;
}

bool key_census_is_chosen (const key_census_t *self, const key_row_t *row)
{
    return s_is_good (self, row) && !s_is_excluded (self, bytes_view (row->key, row->size - 1u));
}

uint64_t key_census_uncovered (const key_census_t *self)
{
    uint64_t count = self->rest.staying - self->rest.named;
    size_t position = 0;
    for (const key_row_t *row; (row = key_table_next (&self->groups, &position));) {
        const key_group_t *group = row->data;
        if (!s_is_excluded (self, group->shared))
            count += group->staying - group->named;
    }
    return count;
}
