/*  hints.h - states that this node keeps for other nodes' slots until they are delivered (Dynamo
 *  4.6).
 *
 *  A hint is named by partition, slot and key, never by a node: it goes to the slot's owner at the
 *  time of delivery. States for the same key and slot are merged, so the data bounds the hints. A
 *  hint counts as a copy of an acknowledged write, so none is dropped to make room. A hint that
 *  would exceed limits/hints is refused. Hints never enter this node's own slots.
 *
 *  Versions minted into a hint use an actor that lasts only while this process holds the hint.
 *  After delivery, this node has forgotten that actor's versions, so it draws a new one. With the
 *  same actor, it could make a dot twice.
 */
#ifndef CARTWHEEL_HINTS_H
#define CARTWHEEL_HINTS_H

#include "budget.h"
#include "hint_tally.h"
#include "records.h"
#include "core/rng.h"

enum { HINTS_FULL = 3 }; /* beside STORE_OK, STORE_ABSENT, STORE_FAILED and RECORDS_DAMAGED */

/*  The actor that mints into one hint. In memory only: an evicted one is replaced by a new one,
 *  which is always safe. */
typedef struct {
    uint64_t hash;    /* The hash of the hint's key. */
    uint64_t actor;   /* The actor that mints into the hint, or 0 if there is none. */
    uint64_t counter; /* The counter of the actor's last dot. */
    uint8_t slot;
} hint_actor_t;

/*  Unreadable hints that a page has skipped. Zeroed: none. */
#define HINTS_DAMAGED_COUNT 64u
typedef struct {
    /* The keys of the damaged hints, as the store has them. They are owned. */
    bytes_t keys[HINTS_DAMAGED_COUNT];
    size_t count;
} damaged_hints_t;

#define HINTS_ACTOR_BUCKETS 4096u
#define HINTS_ACTOR_WAYS 8u
#define HINTS_SLOT_SETS 1024u /* With more partitions, several share a set. */

typedef struct {
    store_t *store; /* The node's store. */
    /* The most bytes that the hints' keys and values may take (limits/hints). */
    uint64_t max;
    uint64_t count;
    uint64_t bytes;
    /* No hint was stored before this time of the wall clock. It is UINT64_MAX if there is no
     * hint. */
    uint64_t oldest_ms;
    uint64_t blocks[LIMIT_REGIONS]; /* the number of hints for each region */
    /* For each region, when its number in `blocks` last rose from 0. */
    uint64_t block_ms[LIMIT_REGIONS];
    bool refused;       /* a hint was refused, and little room was freed since */
    uint64_t refusals;  /* writes that were not kept, since the process started */
    uint64_t stored;    /* hints that were made since the process started */
    uint64_t delivered; /* hints that were delivered since the process started */
    /* A counter that rises when a hint is lost, or may be the only copy of a write. */
    uint64_t sole;
    bytes_t cursor;     /* the last record that the census has passed */
    bool counted;       /* The census has passed all records. */
    bool walking;       /* a walk that looks for the oldest is under way, from `cursor` */
    bool oldest_gone;   /* The oldest hint has gone. */
    uint64_t found_ms;  /* When the oldest hint that the running walk has seen was stored. */
    uint64_t walked_us; /* when the last walk began */
    /* The actors of hints, in buckets with the newest first. It is NULL until an actor is
     * needed. */
    hint_actor_t *actors;
    uint32_t brand;  /* The brand that new actors get (minter.h). */
    buffer_t buffer; /* the record being written */
    hint_tally_t tally;
    /* By partition, a bit for each slot that has had a hint since `count` was 0. */
    uint16_t slots[HINTS_SLOT_SETS];
} hints_t;

void hints_init (hints_t *self, store_t *store, uint64_t max_bytes);
void hints_clear (hints_t *self);

/*  An upper bound in ms for the age of the hints of a region's block of slots; 0: there is none. */
uint64_t hints_block_ms (const hints_t *self, unsigned block, uint64_t wall_ms);

/*  Returns false if the slot surely has no hint, so that a search of the store can be spared. */
bool hints_may_have (const hints_t *self, uint32_t partition, uint8_t slot);

/*  Reads a hint; its state is a view until the next call on the store. STORE_OK, STORE_ABSENT
 *  (`record` is then empty), STORE_FAILED or RECORDS_DAMAGED. */
int hints_load (hints_t *self, place_t place, uint8_t slot, stored_t *record);

/*  Writes a state to the open batch, replacing `before` from hints_load. STORE_OK, STORE_FAILED, or
 *  HINTS_FULL with nothing written. `state` is as in records_save. */
int hints_save (hints_t *self, place_t place, uint8_t slot, const object_t *object,
                const stored_t *before, uint64_t wall_ms, bytes_t *state);

/*  Whether limits/hints is reached: a hint was refused, and there is hardly more room since. */
bool hints_full (const hints_t *self);

/*  The actor for the next version of this hint; a new one if `fresh`. Valid until the next call. */
hint_actor_t *hints_actor (hints_t *self, place_t place, uint8_t slot, bool fresh, rng_t *rng);

/*  Fills `reply` with hints of one slot, from the page's position on. Stops at `limit` hints or
 *  LIMIT_HINTS_BATCH_BYTES. `damaged` gets the skipped hints, as many as fit. STORE_OK or
 *  STORE_FAILED; or STORE_COLD with a part of the page. */
int hints_page (hints_t *self, uint32_t partitions, const hint_page_t *page,
                hint_page_reply_t *reply, damaged_hints_t *damaged);

/*  Parses a hint's key in the store; `place` has views into it. False if the key is damaged. */
bool hints_place (bytes_t key, uint32_t partitions, place_t *place, uint8_t *slot);
/*  Deletes the hint with this key in the store, even if damaged. STORE_OK or STORE_FAILED. */
int hints_discard (hints_t *self, bytes_t key);
/*  Replaces a hint that cannot be read by the merge of this node's other copies of the key: its
 *  record, and its hints for other slots. Without any, or without room, the hint is only deleted.
 *  STORE_OK or STORE_FAILED. */
int hints_remake (hints_t *self, records_t *records, place_t place, uint8_t slot);
/*  Writes object_make_damaged in the place of a hint that cannot be read. STORE_OK or
 *  STORE_FAILED. */
int hints_set_damaged (hints_t *self, place_t place, uint8_t slot, rng_t *rng);

/*  Deletes the hint if it is still the state of that hash. STORE_OK or STORE_FAILED. */
int hints_drop (hints_t *self, place_t place, const hint_id_t *id);

/*  Whether the key has a hint, damaged or not, for any of `n` slots. STORE_OK or STORE_FAILED. */
int hints_has (hints_t *self, place_t place, uint8_t n, bool *has);
/*  STORE_COLD if that needs the disk; otherwise STORE_OK. */
int hints_probe (hints_t *self, place_t place, uint8_t n);

/*  These two run the walk over the headers as a job (background_jobs.h). */
uint64_t hints_due_us (const hints_t *self);
int hints_walk (hints_t *self, budget_t *budget, uint64_t now_us);

/*  The age of the oldest hint, in s. After that hint is deleted, the age is too high until the next
 *  walk. budget.c sets the time between walks. */
uint64_t hints_oldest_s (const hints_t *self, uint64_t wall_ms);

#endif
