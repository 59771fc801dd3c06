/*  revisions.c - see revisions.h. */
#include "revisions.h"

#include <string.h>

#include "messages/limits.h"

constexpr uint64_t PAIR_BYTES = 16;
constexpr uint64_t KEPT_US = 600'000'000;
static_assert (KEPT_US > 10 * LIMIT_TIMEOUT_MS * 1000, "far longer than a client resends a write");

size_t revisions_count (bytes_t list)
{
    return list.size >= PAIR_BYTES ? list.size / PAIR_BYTES - 1 : 0;
}

static uint64_t s_read (bytes_t list, size_t pair, size_t half)
{
    return list.size >= PAIR_BYTES ? bytes_read_number (list.data + pair * PAIR_BYTES + half * 8, 8)
                                   : 0;
}

static void s_write (uint8_t *list, size_t pair, uint64_t first, uint64_t second)
{
    bytes_write_number (list + pair * PAIR_BYTES, first, 8);
    bytes_write_number (list + pair * PAIR_BYTES + 8, second, 8);
}

uint64_t revisions_last (bytes_t list)
{
    return s_read (list, 0, 0);
}

uint64_t revisions_dropped (bytes_t list)
{
    return s_read (list, revisions_count (list), 0);
}

uint64_t revisions_before (bytes_t list, size_t index)
{
    return index < revisions_count (list) ? s_read (list, index + 1, 0) : 0;
}

bool revisions_follow (bytes_t list, uint64_t number)
{
    for (size_t i = 1; i <= revisions_count (list) && number > 0; i++)
        if (s_read (list, i, 0) == number)
            return true;
    return false;
}

revision_tag_t revisions_find (bytes_t list, uint64_t write_id)
{
    size_t count = revisions_count (list);
    for (size_t i = 0; i < count; i++)
        if (s_read (list, i, 1) == write_id)
            return (revision_tag_t){s_read (list, i, 0), i == 0 ? s_read (list, count, 1) : 0};
    return (revision_tag_t){0};
}

bytes_t revisions_add (bytes_t list, revision_tag_t tag, uint64_t write_id)
{
    uint8_t next[LIMIT_REVISIONS_BYTES];
    size_t kept = revisions_count (list);
    while (kept >= LIMIT_REVISIONS_COUNT ||
           (kept > 0 && s_read (list, kept - 1, 0) + KEPT_US < tag.revision))
        kept--;
    s_write (next, 0, tag.revision, write_id);
    if (kept > 0)
        memcpy (next + PAIR_BYTES, list.data, kept * PAIR_BYTES);
    s_write (next, kept + 1, s_read (list, kept, 0), tag.digest);
    return bytes_copy (next, (kept + 2) * PAIR_BYTES);
}
