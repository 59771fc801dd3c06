/*  patch.c - see patch.h.
 *
 *  The two runs are compared from the front. After a difference, short samples of the target are
 *  searched in the base, at growing distances. A match is then extended in both directions. This
 *  needs no index of the base, so a few changes cost little more than one comparison.
 */
#include "patch.h"

#define NUMBER_BYTES ((size_t) 4)
#define STEP_BYTES (3 * NUMBER_BYTES)
#define SAMPLE_BYTES 32u
#define BLOCK_BYTES 128u
#define PASSES_MAX 32u /* All searches together read the base at most this often. */

static size_t s_common_prefix (const uint8_t *a, const uint8_t *b, size_t max)
{
    size_t size = 0;
    while (max - size >= BLOCK_BYTES && memcmp (a + size, b + size, BLOCK_BYTES) == 0)
        size += BLOCK_BYTES;
    while (size < max && a[size] == b[size])
        size++;
    return size;
}

/*  Returns the sample's offset in the base, or SIZE_MAX. An offset at or after `from` is preferred.
 *  `work` counts the bytes searched. */
static size_t s_search (bytes_t base, size_t from, const uint8_t *sample, size_t *work)
{
    const uint8_t *found = memmem (base.data + from, base.size - from, sample, SAMPLE_BYTES);
    *work += found != NULL ? (size_t) (found - base.data) - from : base.size;
    if (found == NULL)
        found = memmem (base.data, from, sample, SAMPLE_BYTES);
    return found != NULL ? (size_t) (found - base.data) : SIZE_MAX;
}

/*  Returns the step that makes the beginning of `rest`. The previous step's part of the base ends
 *  at `from`. */
static patch_step_t s_next_step (bytes_t base, size_t from, bytes_t rest, size_t max_bytes,
                                 size_t *work)
{
    for (size_t at = 0;
         at + SAMPLE_BYTES <= rest.size && at / 2 <= max_bytes && *work / PASSES_MAX < base.size;
         at = 2 * at + SAMPLE_BYTES) {
        size_t offset = s_search (base, from, rest.data + at, work);
        if (offset == SIZE_MAX)
            continue;
        for (; at > 0 && offset > 0 && rest.data[at - 1] == base.data[offset - 1]; at--)
            offset--;
        size_t max = base.size - offset < rest.size - at ? base.size - offset : rest.size - at;
        return (patch_step_t){bytes_view (rest.data, at), offset,
                              s_common_prefix (base.data + offset, rest.data + at, max)};
    }
    return (patch_step_t){.fresh = rest};
}

bytes_t patch_make (bytes_t base, bytes_t target, size_t max_bytes)
{
    buffer_t patch;
    buffer_init (&patch, max_bytes);
    patch_step_t step = {0};
    for (size_t done = 0, work = 0; done < target.size && !patch.overflowed;) {
        bytes_t rest = bytes_view (target.data + done, target.size - done);
        step = s_next_step (base, step.offset + step.size, rest, max_bytes, &work);
        uint8_t head[STEP_BYTES];
        bytes_write_number (head, step.fresh.size, NUMBER_BYTES);
        bytes_write_number (head + NUMBER_BYTES, step.offset, NUMBER_BYTES);
        bytes_write_number (head + 2 * NUMBER_BYTES, step.size, NUMBER_BYTES);
        buffer_append (&patch, head, sizeof head);
        buffer_append (&patch, step.fresh.data, step.fresh.size);
        done += step.fresh.size + step.size;
    }
    if (!patch.overflowed)
        return buffer_take (&patch);
    buffer_clear (&patch);
    return bytes_view (NULL, 0);
}

bool patch_read (size_t base_bytes, bytes_t *patch, patch_step_t *step)
{
    if (patch->size < STEP_BYTES)
        return false;
    size_t count = bytes_read_number (patch->data, NUMBER_BYTES);
    step->offset = bytes_read_number (patch->data + NUMBER_BYTES, NUMBER_BYTES);
    step->size = bytes_read_number (patch->data + 2 * NUMBER_BYTES, NUMBER_BYTES);
    if (count > patch->size - STEP_BYTES || step->offset > base_bytes ||
        step->size > base_bytes - step->offset)
        return false;
    step->fresh = bytes_view (patch->data + STEP_BYTES, count);
    *patch = bytes_view (patch->data + STEP_BYTES + count, patch->size - STEP_BYTES - count);
    return true;
}

int patch_apply (bytes_t base, bytes_t patch, buffer_t *result)
{
    patch_step_t step;
    uint64_t size = 0;
    bytes_t rest = patch;
    while (patch_read (base.size, &rest, &step))
        size += step.fresh.size + step.size;
    if (rest.size > 0 || size > result->maximum || buffer_reserve (result, size) != 0)
        return -1;
    while (patch_read (base.size, &patch, &step)) {
        buffer_append (result, step.fresh.data, step.fresh.size);
        if (step.size > 0)
            buffer_append (result, base.data + step.offset, step.size);
    }
    return 0;
}
