/*  sweep.c - see sweep.h. */
#include "sweep.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

#define LOOKED_COUNT 256u /* records that a slice looks at: about a millisecond */
/* The bytes of the states that it hands on, unless it is a single one. */
constexpr uint64_t FOUND_BYTES = 1 << 18;

typedef struct {
    place_t place; /* The record's place, whose key is owned. */
    stored_t header;
} found_t;

/*  A leaf that a slice has read. */
typedef struct {
    uint32_t leaf;
    uint32_t time; /* The earliest time of the leaf's records that are not due. */
    size_t end;    /* The leaf's due records come before this index of the slice's `found`. */
    bool whole;    /* The leaf was read to its end. */
} leaf_seen_t;

typedef struct {
    const sweep_task_t *task;
    place_t after;  /* The slice begins behind this record, unless its key is empty. */
    uint32_t first; /* The leaf of the key in `after`, or 0. */
    leaf_seen_t *seen;
    size_t seen_count;
    found_t *found;
    size_t found_count;
    size_t bytes; /* The size of the states of the records in `found`. */
    uint32_t examined;
    buffer_t last; /* the key that was looked at last */
    uint64_t last_hash;
    bool cold; /* a page is not in memory */
    bool more; /* The partition has more leaves to read after this slice. */
} slice_t;

void sweep_begin (sweep_t *self, uint32_t partition)
{
    sweep_end (self);
    self->walking = true;
    self->partition = partition;
}

void sweep_end (sweep_t *self)
{
    bytes_clear (&self->after.key);
    self->after.hash = 0;
    self->walking = self->leaf_open = false;
}

static bool s_is_full (const slice_t *slice)
{
    return slice->examined == LOOKED_COUNT || slice->found_count == slice->task->max ||
           slice->bytes >= FOUND_BYTES;
}

static bool s_look (void *argument, place_t place, const stored_t *header)
{
    slice_t *slice = argument;
    leaf_seen_t *seen = &slice->seen[slice->seen_count];
    if (place.hash == slice->after.hash && bytes_compare (place.key, slice->after.key) <= 0)
        return true;
    if (s_is_full (slice)) {
        seen->whole = false;
        return false;
    }
    slice->examined++;
    slice->last_hash = place.hash;
    slice->last.size = 0;
    buffer_append (&slice->last, place.key.data, place.key.size);
    uint32_t time = header != NULL ? due_time_of_stored (slice->task->kind, header) : DUE_NEVER;
    if (header == NULL || !due_is (time, slice->task->span)) {
        seen->time = due_earlier (seen->time, time);
        return true;
    }
    place.key = bytes_copy (place.key.data, place.key.size);
    slice->found[slice->found_count++] = (found_t){.place = place, .header = *header};
    slice->bytes += header->bytes;
    return true;
}

/*  Reads the headers in the next due leaves, and changes nothing. It goes on after a miss, so that
 *  the reads of many leaves overlap. */
static int s_read (slice_t *slice, records_t *records, uint32_t partition)
{
    const sweep_task_t *task = slice->task;
    const due_t *due = &records->due;
    for (uint32_t leaf = slice->first;; leaf++) {
        leaf = due_find (due, task->kind, partition, leaf, task->span);
        slice->more = leaf < due->leaves;
        if (!slice->more || s_is_full (slice) || slice->seen_count == task->max)
            return STORE_OK;
        uint64_t first = merkle_first (due->partitions, partition, due->depth, leaf);
        uint64_t last = merkle_first (due->partitions, partition, due->depth, leaf + 1ull) - 1;
        leaf_seen_t *seen = &slice->seen[slice->seen_count];
        *seen = (leaf_seen_t){.leaf = leaf, .whole = true};
        int rc =
            records_try_visit (records, MAX_OF (first, slice->after.hash), last, s_look, slice);
        seen->end = slice->found_count;
        slice->seen_count++;
        slice->cold = slice->cold || rc == STORE_COLD;
        if (rc == STORE_FAILED || !seen->whole)
            return rc == STORE_FAILED ? rc : STORE_OK;
    }
}

/*  Probes all records that are due. STORE_OK if the slice needs no disk. */
static int s_probe (slice_t *slice, records_t *records)
{
    for (size_t i = 0; i < slice->found_count; i++) {
        int rc = records_probe (records, slice->found[i].place);
        if (rc == STORE_FAILED)
            return rc;
        slice->cold = slice->cold || rc == STORE_COLD;
    }
    return slice->cold ? STORE_COLD : STORE_OK;
}

/*  Hands on the records that are due, and raises the leaves. */
static int s_work (sweep_t *self, const slice_t *slice, due_t *due)
{
    const sweep_task_t *task = slice->task;
    size_t next = 0;
    for (size_t i = 0; i < slice->seen_count; i++) {
        const leaf_seen_t *seen = &slice->seen[i];
        if (slice->after.key.size == 0 || seen->leaf != slice->first) {
            due_begin (due, task->kind, self->partition, seen->leaf);
            self->leaf_open = true;
        }
        due_lower (due, task->kind, self->partition, seen->leaf, seen->time);
        for (; next < seen->end; next++) {
            const found_t *found = &slice->found[next];
            int rc = task->work (task->argument, found->place, &found->header);
            if (rc != STORE_OK)
                return rc;
        }
        if (seen->whole && self->leaf_open)
            due_end (due, task->kind);
        self->leaf_open = self->leaf_open && !seen->whole;
    }
    return STORE_OK;
}

static void s_advance (sweep_t *self, slice_t *slice, due_t *due, bool goes_on)
{
    self->examined += slice->examined;
    if (!goes_on) {
        sweep_end (self);
        due_settle (due, slice->task->kind, self->partition);
    } else if (slice->examined > 0) {
        bytes_clear (&self->after.key);
        self->after.key = buffer_take (&slice->last);
        self->after.hash = slice->last_hash;
    }
}

int sweep_slice (sweep_t *self, records_t *records, const sweep_task_t *task)
{
    assert (task->max >= SWEEP_MIN);
    due_t *due = &records->due;
    slice_t slice = {.task = task,
                     .after = self->after,
                     .first = merkle_node (due->partitions, due->depth, self->after.hash),
                     .seen = memory_new (task->max, sizeof (leaf_seen_t)),
                     .found = memory_new (task->max, sizeof (found_t))};
    buffer_init (&slice.last, LIMIT_KEY_BYTES);
    int rc = s_read (&slice, records, self->partition);
    if (rc == STORE_OK)
        rc = s_probe (&slice, records);
    if (rc == STORE_OK) {
        rc = s_work (self, &slice, due);
        s_advance (self, &slice, due, rc == STORE_OK && slice.more);
    }
    for (size_t i = 0; i < slice.found_count; i++)
        bytes_clear (&slice.found[i].place.key);
    buffer_clear (&slice.last);
    free (slice.found);
    free (slice.seen);
    return rc;
}
