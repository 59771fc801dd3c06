/*  damage.h - remembers unreadable records of this node's slots until a rebuild replaces them.
 *
 *  Damage is not absence, so requests for the record are refused. If other nodes have copies,
 *  gossip starts or restarts a rebuild of the slot. The record is deleted once the rebuild runs
 *  under a newer slot version than the one that had the damage. The trees then show it as missing;
 *  an intact header would otherwise keep them equal. An earlier delete could hit a range that the
 *  rebuild has already merged.
 */
#ifndef CARTWHEEL_DAMAGE_H
#define CARTWHEEL_DAMAGE_H

#include "records.h"

#define DAMAGE_COUNT 256u /* a forgotten record is found again by its next read */

typedef struct {
    uint32_t partition;
    uint64_t hash;
    bytes_t key;          /* The damaged record's key, which is owned. */
    uint64_t version;     /* The slot's version when the damage was found. */
    uint64_t reported_us; /* When gossip was told of the damage in this partition. */
} damaged_t;

/*  Zeroed: none. */
typedef struct {
    damaged_t items[DAMAGE_COUNT];
    size_t count;
    size_t next; /* The index of the item that is replaced next, when all are in use. */
} damage_t;

/*  Remembers a record found damaged under that slot version. Returns whether to tell gossip: at
 *  most once a second for a partition. */
bool damage_note (damage_t *self, place_t place, uint64_t version, uint64_t now_us);
/*  The place in `items` of that record, or `count`. */
size_t damage_find (const damage_t *self, place_t place);
/*  Forgets items[index]; another takes its place. */
void damage_forget (damage_t *self, size_t index);
void damage_clear (damage_t *self);

#endif
