/*  visit.h - the records of a large value that is stored, renewed, and replaced by a decided write. */
#ifndef CARTWHEEL_TEST_VISIT_H
#define CARTWHEEL_TEST_VISIT_H

#include <string.h>

#include "messages/minmax.h"
#include "store/record.h"

typedef enum {
    VISIT_STORED,
    VISIT_RENEWED,
    VISIT_PROPOSED,
    VISIT_DECIDED,
    VISIT_STEPS
} visit_step_t;

/*  Sizes of records on both sides of each limit, with pages of 4 KB: the smallest record in extents,
 *  a full overflow page, a proposal that gets a base at once, and a record that does. */
static const size_t VISIT_SIZES[] = {2048, 2049, 4070, 4071, 8184, 8224, 16383, 16384};
#define VISIT_SIZES_COUNT (sizeof VISIT_SIZES / sizeof *VISIT_SIZES)
constexpr uint64_t VISIT_MAX_BYTES = 2 * 16'384;

static inline void visit_fill (uint8_t *data, size_t size, uint64_t seed)
{
    uint64_t word = seed * UINT64_C (0x9e3779b97f4a7c15) + 1;
    for (size_t at = 0; at < size; at += sizeof word) {
        word = (word ^ word >> 29) * UINT64_C (0xbf58476d1ce4e5b9) + 1;
        memcpy (data + at, &word, MIN_OF (size - at, sizeof word));
    }
}

/*  Writes the record to `data`, which has VISIT_MAX_BYTES. A proposal appends the next value. */
static inline bytes_t visit_record (uint8_t *data, size_t size, uint64_t visit, visit_step_t step)
{
    const size_t value_at = RECORD_HEADER_BYTES + 16, value_bytes = size - value_at;
    record_head (&(stored_t) {.flags = RECORD_TYPED}, data);
    visit_fill (data + RECORD_HEADER_BYTES, value_at - RECORD_HEADER_BYTES, step);
    data[RECORD_HEADER_BYTES] = 0x92; /* as in each object; other bytes are the store's tags */
    visit_fill (data + value_at, value_bytes, 2 * visit + (step == VISIT_DECIDED));
    if (step != VISIT_PROPOSED)
        return bytes_view (data, size);
    visit_fill (data + size, value_bytes, 2 * visit + 1);
    return bytes_view (data, size + value_bytes);
}

#endif
