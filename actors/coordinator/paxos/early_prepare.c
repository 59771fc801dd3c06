/*  early_prepare.c - see early_prepare.h. */
#include "early_prepare.h"

/*  A key is busy after this many writes in a row. Any ballot of another request ends the row, so a
 *  get through another coordinator seldom meets a saved promise twice. */
#define ROW_COUNT 16u
#define GAP_US 100000u /* A longer pause between two writes ends the row too. */
/*  A saved ballot has the time of its predecessor. After this time, a write draws a new one. */
#define SAVED_US 1000000u
_Static_assert(GAP_US < SAVED_US, "the next write of a row finds its saved ballot");

static busy_key_t *s_entry (early_prepare_t *self, const operation_t *operation)
{
    return &self->keys[operation->hash % BUSY_KEYS_COUNT];
}

/*  Revisions and the dots of shares follow the time of their ballot, which must not stand still. */
static bool s_is_recent (uint64_t time_ms, ballot_t ballot)
{
    uint64_t time_us = time_ms * 1000;
    return time_us < ballot.us + SAVED_US && ballot.us < time_us + SAVED_US;
}

ballot_t early_prepare_note_chosen (early_prepare_t *self, const operation_t *operation,
                                    early_prepare_win_t win)
{
    busy_key_t *entry = s_entry (self, operation);
    ballot_t ballot = operation->paxos->ballot;
    if (entry->hash != operation->hash &&
        win.now_us < entry->chosen_us + (entry->unused ? SAVED_US : GAP_US))
        return ballot; /* Another key has the entry. */
    unsigned needed = win.busy_count > 0 ? win.busy_count : ROW_COUNT;
    bool follows = entry->hash == operation->hash &&
                   ballot_compare (entry->chosen, operation->paxos->previous) == 0 &&
                   operation->began_us < entry->chosen_us + GAP_US;
    unsigned row = follows ? entry->streak + (entry->streak < needed) : 1;
    if (win.awaited)
        row = needed;
    *entry = (busy_key_t){.hash = operation->hash,
                          .chosen = ballot,
                          .chosen_us = win.now_us,
                          .streak = row,
                          .unused = row >= needed && s_is_recent (win.time_ms, ballot) &&
                                    ballot.id < UINT64_MAX};
    return entry->unused ? paxos_successor (ballot) : ballot;
}

bool early_prepare_find (const early_prepare_t *self, const operation_t *operation,
                         uint64_t time_ms, ballot_t *ballot)
{
    const busy_key_t *entry = &self->keys[operation->hash % BUSY_KEYS_COUNT];
    *ballot = paxos_successor (entry->chosen);
    return early_prepare_is_unused (self, operation, *ballot) && s_is_recent (time_ms, *ballot);
}

bool early_prepare_is_unused (const early_prepare_t *self, const operation_t *operation,
                              ballot_t ballot)
{
    const busy_key_t *entry = &self->keys[operation->hash % BUSY_KEYS_COUNT];
    return entry->unused && entry->hash == operation->hash &&
           ballot_compare (paxos_successor (entry->chosen), ballot) == 0;
}

void early_prepare_spend (early_prepare_t *self, const operation_t *operation)
{
    if (early_prepare_is_unused (self, operation, operation->paxos->ballot))
        s_entry (self, operation)->unused = false;
}
