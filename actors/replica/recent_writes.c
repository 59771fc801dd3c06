/*  recent_writes.c - see recent_writes.h. */
#include "recent_writes.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "core/memory_share.h"
#include "replica_state.h"

constexpr uint64_t HEAD_BYTES = 10; /* the actor, and the size of the name */

void recent_writes_init (recent_writes_t *self, const setup_t *setup)
{
    *self = (recent_writes_t){.table.max_bytes =
                                  memory_share (setup->memory_bytes, RECENT_WRITES_BYTES),
                              .secret = setup->secret};
}

void recent_writes_clear (recent_writes_t *self)
{
    name_table_clear (&self->table);
}

static name_digest_t s_digest (const replica_t *self, place_t place, bytes_t name)
{
    uint8_t all[HEAD_BYTES + LIMIT_PUT_NAME_BYTES + LIMIT_KEY_BYTES];
    name_digest_t digest;
    static_assert (sizeof digest == crypto_shorthash_siphashx24_BYTES);
    static_assert (sizeof self->recent_writes.secret >= crypto_shorthash_siphashx24_KEYBYTES);
    assert (name.size <= LIMIT_PUT_NAME_BYTES && place.key.size <= LIMIT_KEY_BYTES);
    bytes_write_number (all, minter_actor (&self->minter, place.partition), 8);
    bytes_write_number (all + 8, name.size, 2);
    memcpy (all + HEAD_BYTES, name.data, name.size);
    memcpy (all + HEAD_BYTES + name.size, place.key.data, place.key.size);
    crypto_shorthash_siphashx24 ((uint8_t *) &digest, all, HEAD_BYTES + name.size + place.key.size,
                                 (const uint8_t *) &self->recent_writes.secret);
    return digest;
}

bool recent_writes_has (const replica_t *self, place_t place, bytes_t name)
{
    return name.size > 0 &&
           name_table_has (&self->recent_writes.table, s_digest (self, place, name), self->now_us);
}

void recent_writes_add (replica_t *self, place_t place, bytes_t name)
{
    if (name.size > 0)
        name_table_add (&self->recent_writes.table, s_digest (self, place, name), self->now_us);
}

/*  Returns true if `local` has the version. `at` is where the search for an earlier dot ended. */
static bool s_has (const object_t *local, const sibling_t *version, size_t *at)
{
    int order = 1;
    while (*at < local->siblings.count &&
           (order = context_compare_dots (local->siblings.items[*at].dot, version->dot)) < 0)
        ++*at;
    return order == 0;
}

void recent_writes_merge (replica_t *self, place_t place, const object_t *local, bool outline,
                          const object_t *theirs, uint64_t time_ms)
{
    const sibling_t *added = NULL;
    dot_t covered = {0}; /* One search in the context serves a whole run of dots. */
    size_t at = 0;
    for (size_t i = 0; i < theirs->siblings.count; i++) {
        const sibling_t *version = &theirs->siblings.items[i];
        /* Old versions are left out, or a rebuild would push the young ones out of the table. */
        if ((version->hlc >> 16) + NAME_TABLE_KEEP_S * UINT64_C (1000) < time_ms ||
            (version->dot.actor == covered.actor && version->dot.counter <= covered.counter))
            continue;
        if (outline && context_covers (&local->context, version->dot)) {
            covered = context_last_covered (&local->context, version->dot);
            continue;
        }
        /* The versions of one write are neighbours, and the first one names it. */
        if ((!outline && s_has (local, version, &at)) ||
            (added != NULL && changes_made (version, added->put_id)))
            continue;
        put_name_t name;
        put_name_of_version (&name, version);
        recent_writes_add (self, place, put_name_bytes (&name));
        added = name.size > 0 ? version : added;
    }
}
