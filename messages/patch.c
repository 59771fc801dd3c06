/*  patch.c - see patch.h.
 *
 *  The two runs are compared from the front. After a difference, short samples of the target are
 *  searched in the base, at growing distances. A match is then extended in both directions. This
 *  needs no index of the base, so a few changes cost little more than one comparison.
 *
 *  A sample of new bytes is nowhere, and its search reads the whole base. So in a long base, the
 *  samples are first searched just behind the last match. That stops after several short matches in
 *  a row: equal values match everywhere, and the right place is then further away.
 */
#include "patch.h"

#include "minmax.h"

constexpr uint64_t NUMBER_BYTES = 4;
constexpr uint64_t STEP_BYTES = 3 * NUMBER_BYTES;
constexpr uint64_t SAMPLE_BYTES = 32;
constexpr uint64_t COMPARED_BYTES = 1024; /* patch_common compares blocks of this size, ... */
#define COMPARED_SHARE 32u                /* ... and then of this part of it. */
#define PASSES_MAX 32u /* All searches together read the base at most this often. */
/* A near search reads so much of the target, and twice that of the base. */
constexpr uint64_t NEAR_BYTES = 2048;
#define NEAR_MISSES_MAX 4u /* A miss is a match that is shorter than NEAR_BYTES. */
constexpr uint64_t LONG_BYTES = 8 * NEAR_BYTES;
#define REST_SHARE 256u /* No search of a long base pays for so small a part of its size. */

size_t patch_common (bytes_t a, bytes_t b)
{
    size_t max = MIN_OF (a.size, b.size), size = 0;
    for (size_t block = COMPARED_BYTES; block > 1; block /= COMPARED_SHARE)
        while (max - size >= block && memcmp (a.data + size, b.data + size, block) == 0)
            size += block;
    while (size < max && a.data[size] == b.data[size])
        size++;
    return size;
}

typedef struct {
    bytes_t base;
    size_t from; /* The previous step's part of the base ends here. */
    size_t max_bytes;
    size_t work; /* bytes searched */
    unsigned misses;
} maker_t;

/*  Returns the sample's offset in the `reach` bytes of the base that begin at `from` and go on at
 *  its start, or SIZE_MAX. */
static size_t s_search (maker_t *self, const uint8_t *sample, size_t reach)
{
    const uint8_t *base = self->base.data;
    size_t ahead = MIN_OF (reach, self->base.size - self->from);
    const uint8_t *found = memmem (base + self->from, ahead, sample, SAMPLE_BYTES);
    self->work += found != NULL ? (size_t) (found - base) - self->from : reach;
    if (found == NULL)
        found = memmem (base, reach - ahead, sample, SAMPLE_BYTES);
    return found != NULL ? (size_t) (found - base) : SIZE_MAX;
}

/*  Returns the step that makes the beginning of `rest`, by a sample from its first `span` bytes. */
static patch_step_t s_match (maker_t *self, bytes_t rest, size_t span, size_t reach)
{
    bytes_t base = self->base;
    for (size_t at = 0; at + SAMPLE_BYTES <= MIN_OF (span, rest.size) &&
                        at / 2 <= self->max_bytes && self->work / PASSES_MAX < base.size;
         at = 2 * at + SAMPLE_BYTES) {
        size_t offset = s_search (self, rest.data + at, reach);
        if (offset == SIZE_MAX)
            continue;
        for (; at > 0 && offset > 0 && rest.data[at - 1] == base.data[offset - 1]; at--)
            offset--;
        return (patch_step_t){bytes_view (rest.data, at), offset,
                              patch_common (bytes_view (base.data + offset, base.size - offset),
                                            bytes_view (rest.data + at, rest.size - at))};
    }
    return (patch_step_t){.fresh = rest};
}

static patch_step_t s_next_step (maker_t *self, bytes_t rest)
{
    size_t base_bytes = self->base.size;
    bool is_long = base_bytes >= LONG_BYTES, ends = is_long && rest.size <= base_bytes / REST_SHARE;
    patch_step_t step = {0};
    if (ends || (is_long && self->misses < NEAR_MISSES_MAX))
        step = s_match (self, rest, NEAR_BYTES, (size_t) 2 * NEAR_BYTES);
    if (step.size == 0 && !ends)
        step = s_match (self, rest, rest.size, base_bytes);
    self->misses = step.size < NEAR_BYTES ? self->misses + 1 : 0;
    self->from = step.offset + step.size;
    return step;
}

bytes_t patch_make (bytes_t base, bytes_t target, size_t max_bytes)
{
    buffer_t patch;
    buffer_init (&patch, max_bytes);
    maker_t maker = {.base = base, .max_bytes = max_bytes};
    for (size_t done = 0; done < target.size && !patch.overflowed;) {
        patch_step_t step =
            s_next_step (&maker, bytes_view (target.data + done, target.size - done));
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
