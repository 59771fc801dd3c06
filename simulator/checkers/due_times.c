/*  due_times.c - see due_times.h. */
#include "due_times.h"

#include "actors/replica/replica_state.h"

constexpr uint64_t EVERY_US = 1'000'000;

typedef struct {
    sim_t *sim;
    const node_t *node;
    const due_t *due;
} search_t;

static bool s_look (void *argument, bytes_t key, bytes_t value)
{
    static const char *const kinds[DUE_KINDS] = {"an end", "a purge", "a mark", "an ended key"};
    const search_t *search = argument;
    const due_t *due = search->due;
    stored_t record;
    if (!record_key_valid (key, false, due->partitions) ||
        record_decode (value, &record, NULL) != 0)
        return true;
    uint32_t partition = (uint32_t) bytes_read_number (key.data, 2);
    uint32_t leaf = merkle_node (due->partitions, due->depth, bytes_read_number (key.data + 2, 8));
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++) {
        uint32_t its = due_time_of (kind, &record);
        if (kind == DUE_AGED && its != DUE_NEVER) /* a search raises a WIDE record's to this */
            its = due_time (record.seen_ms);
        if (kind == DUE_AGED && its != DUE_NEVER && record.live > 0 &&
            (record.flags & (RECORD_ENDS | RECORD_TYPED)))
            its = UINT32_MAX; /* its header has no such time, or not that of its fold */
        /* Damage makes the count of marks inexact, and their times go when it is 0. */
        if (its == DUE_NEVER)
            continue;
        due_span_t span = {.until = its, .beyond = UINT32_MAX};
        if (due_find (due, kind, partition, leaf, span) != leaf)
            sim_fail (search->sim, "due",
                      "node%zu does not know that %s is due at %u in leaf %u of partition %u",
                      search->node->index + 1, kinds[kind], its, leaf, partition);
    }
    return !search->sim->failed;
}

void due_times_check (sim_t *sim, node_t *self)
{
    const replica_t *replica = self->actors[ROLE_REPLICA].core;
    if (sim->now_us < self->due_check_us || replica->halted || !replica->records.counted)
        return;
    self->due_check_us = sim->now_us + EVERY_US;
    search_t search = {.sim = sim, .node = self, .due = &replica->records.due};
    (void) store_scan (self->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_look, &search);
}
