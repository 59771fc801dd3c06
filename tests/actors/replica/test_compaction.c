/*  test_compaction.c - when a compaction begins. */
#include <criterion/criterion.h>

#include "actors/replica/compaction.h"
#include "messages/memory.h"

constexpr uint64_t FILE_BYTES = 100 << 20;
constexpr uint64_t STEP_BYTES = FILE_BYTES / 200;
constexpr uint64_t LOOK_US = 2'000'000;

static compression_t s_compression = COMPRESSION_NONE;

/*  Compressed records take 40 % of their size. */
static uint64_t s_size (store_t *store, store_database_t database)
{
    bool compressed = database == STORE_DATA && store->compression != COMPRESSION_NONE;
    return compressed ? FILE_BYTES / 5 * 2 : FILE_BYTES;
}

/*  Deletes slowly from a full database. Returns what is left when its compaction is wanted. */
static uint64_t s_left_bytes (store_database_t database, uint64_t last_bytes, bool disk_full)
{
    store_t store = {.vtable = &(store_vtable_t){.size = s_size}, .compression = s_compression};
    replica_t *self = memory_new (1, sizeof *self);
    self->store = &store;
    self->read_only = disk_full;
    self->records.counted = self->hints.counted = true;
    self->records.bytes = self->hints.bytes = FILE_BYTES;
    uint64_t *live = database == STORE_HINTS ? &self->hints.bytes : &self->records.bytes;
    for (unsigned look = 0; look < 300 && !self->compaction.wanted[database]; look++) {
        *live -= *live > last_bytes ? STEP_BYTES : 0;
        self->now_us += LOOK_US;
        compaction_consider (self);
    }
    cr_assert (self->compaction.wanted[database]);
    uint64_t left = *live;
    free (self);
    return left;
}

Test (compaction, of_the_data_begins_when_half_is_gone)
{
    cr_assert_eq (s_left_bytes (STORE_DATA, 0, false) / (FILE_BYTES / 10), 4);
}

/*  The file must also have 16 MB more than twice what the copy will take. */
Test (compaction, of_compressed_data_counts_the_bytes_of_the_copy)
{
    s_compression = COMPRESSION_ZSTD;
    cr_assert_eq (s_left_bytes (STORE_DATA, 0, false) / (FILE_BYTES / 100), 29);
    s_compression = COMPRESSION_LEFT;
    cr_assert_eq (s_left_bytes (STORE_DATA, 0, false) / (FILE_BYTES / 100), 12);
}

Test (compaction, of_compressed_data_on_a_full_disk_begins_after_few_deletes)
{
    for (s_compression = COMPRESSION_LEFT; s_compression <= COMPRESSION_ZSTD; s_compression++)
        cr_assert_gt (s_left_bytes (STORE_DATA, 0, true), FILE_BYTES / 100 * 95);
}

/*  An earlier request must not make the running compaction count as the operator's. */
Test (compaction, by_an_operator_has_the_data_although_that_of_the_hints_runs)
{
    store_t store = {.vtable = &(store_vtable_t){.size = s_size}};
    replica_t *self = memory_new (1, sizeof *self);
    self->store = &store;
    self->records.counted = self->hints.counted = self->compaction.asked = true;
    self->compaction.requested = true;
    self->records.bytes = FILE_BYTES;
    self->now_us = LOOK_US;
    compaction_consider (self);
    cr_assert (self->compaction.wanted[STORE_HINTS] && !self->compaction.wanted[STORE_DATA]);
    effects_t effects;
    effects_init (&effects);
    self->effects = &effects;
    compaction_delegated (self, &(message_t){.type = MESSAGE_delegated});
    cr_assert (self->compaction.wanted[STORE_DATA]);
    effects_clear (&effects);
    free (self);
}

Test (compaction, of_the_hints_waits_until_their_delivery_stops)
{
    cr_assert_eq (s_left_bytes (STORE_HINTS, 0, false), 0);
    cr_assert_eq (s_left_bytes (STORE_HINTS, FILE_BYTES / 4, false), FILE_BYTES / 4);
}

Test (compaction, on_a_full_disk_does_not_wait_for_the_delivery)
{
    cr_assert_gt (s_left_bytes (STORE_HINTS, 0, true), FILE_BYTES / 2);
}
