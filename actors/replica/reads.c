/*  reads.c - see reads.h. */
#include "reads.h"

#include "actors/replica/purge/aging.h"
#include <string.h>

/*  Whether other nodes own slots of the partition. With `whole`, slots that are being rebuilt do
 *  not count. */
static bool s_has_others (const replica_t *self, uint32_t partition, bool whole)
{
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        const slot_t *row = ring_slot (self->ring, partition, slot);
        if (row->owner != 0 && row->owner != ring_self (self->ring) &&
            !(whole && row->phase == SLOT_REBUILD))
            return true;
    }
    return false;
}

/*  Returns true if the partition may have owners that this node has not heard of. A placeholder for
 *  the lost record would then spread to their intact copies. */
static bool s_may_have_unheard (const replica_t *self, uint32_t partition)
{
    uint8_t n = row_first_n (ring_identity (self->ring));
    for (uint8_t slot = 0; slot < n && !ring_heard (self->ring); slot++)
        if (ring_slot (self->ring, partition, slot)->version == 0)
            return true;
    return false;
}

static void s_complain (replica_t *self, place_t place, const char *advice)
{
    if (replica_may_complain (self))
        effects_log (EFFECTS (self), LEVEL_ERROR,
                     "a record of partition %u (key hash %016llx) is damaged; %s", place.partition,
                     (unsigned long long) place.hash, advice);
}

/*  Whether the slot is in a rebuild that began after that version. */
static bool s_rebuilds (const replica_t *self, uint32_t partition, int slot, uint64_t version)
{
    const slot_t *row = ring_slot (self->ring, partition, (uint8_t) slot);
    return row->phase == SLOT_REBUILD && row->version > version;
}

/*  Reports the slot of a damaged record to gossip, which tells the operator. */
static void s_tell (replica_t *self, place_t place, uint8_t slot)
{
    message_t *doubt = message_new (MESSAGE_slot_damaged);
    doubt->slot_damaged.id = (slot_id_t){.partition = place.partition, .slot = slot};
    doubt->slot_damaged.version = replica_version (self, place.partition, slot, false);
    effects_send_here (EFFECTS (self), ROLE_GOSSIP, &doubt);
}

/*  Deletes an unreadable record. If no other node is sure to have a copy, a placeholder for the
 *  loss replaces it. STORE_OK or STORE_FAILED. */
static int s_give_up (replica_t *self, place_t place)
{
    minter_forget (&self->minter, place.partition, &self->rng);
    if (s_has_others (self, place.partition, true))
        return records_drop (&self->records, place);
    return records_set_damaged (&self->records, place,
                                minter_next (&self->minter, place.partition));
}

/*  Likewise, and then loads the result as records_load does. */
static int s_replace (replica_t *self, place_t place, stored_t *record)
{
    int rc = s_give_up (self, place);
    return rc == STORE_OK ? records_load (&self->records, place, record) : rc;
}

/*  Gives up a damaged hint, because the key's other owners have its content. If there is no other
 *  owner, a placeholder replaces it. While the owners are unknown, the hint stays. */
static int s_lose_hint (replica_t *self, place_t place, uint8_t slot)
{
    aging_hint_moved (self, place);
    for (uint8_t other = 0; other < ring_identity (self->ring)->n; other++)
        if (other != slot && ring_slot (self->ring, place.partition, other)->owner != 0)
            return hints_remake (&self->hints, &self->records, place, slot);
    if (s_may_have_unheard (self, place.partition))
        return STORE_OK;
    return hints_set_damaged (&self->hints, place, slot, &self->rng);
}

int reads_lose_hints (replica_t *self, damaged_hints_t *damaged)
{
    int rc = STORE_OK;
    if (damaged->count > 0 && replica_may_complain (self))
        effects_log (EFFECTS (self), LEVEL_ERROR,
                     "%zu hints (writes kept for other nodes) are damaged and cannot be delivered; "
                     "the other replicas of their keys have them",
                     damaged->count);
    for (size_t i = 0; i < damaged->count; i++) {
        place_t place;
        uint8_t slot;
        bytes_t key = damaged->keys[i];
        bool placed = hints_place (key, self->settings.partitions, &place, &slot) &&
                      self->ring != NULL && slot < ring_identity (self->ring)->n;
        if (rc == STORE_OK)
            rc = placed ? s_lose_hint (self, place, slot) : hints_discard (&self->hints, key);
        bytes_clear (&damaged->keys[i]);
    }
    damaged->count = 0;
    return rc;
}

int reads_damaged (replica_t *self, place_t place, uint8_t slot, bool hint, stored_t *record)
{
    memset (record, 0, sizeof *record);
    if (hint) {
        s_complain (self, place, "it was a hint for another node, and is dropped");
        int rc = s_lose_hint (self, place, slot);
        return rc == STORE_OK ? hints_load (&self->hints, place, slot, record) : rc;
    }
    if (!s_has_others (self, place.partition, false)) {
        if (s_may_have_unheard (self, place.partition))
            return RECORDS_DAMAGED;
        s_complain (self, place,
                    "no other node has a copy: write its key again or delete it (`cartwheel "
                    "export` names it), or restore a backup");
        s_tell (self, place, slot);
        return s_replace (self, place, record);
    }
    if (!replica_serves (self, place.partition, slot, false)) {
        s_complain (self, place, "the slot's owner has a copy");
        return s_replace (self, place, record);
    }
    size_t noted = damage_find (&self->damage, place);
    if (noted < self->damage.count &&
        s_rebuilds (self, place.partition, slot, self->damage.items[noted].version)) {
        damage_forget (&self->damage, noted);
        return s_replace (self, place, record);
    }
    s_complain (self, place,
                s_has_others (self, place.partition, true)
                    ? "requests for it are refused; the slot is rebuilt from the other replicas"
                    : "requests for it are refused; the slot is rebuilt from the other replicas, "
                      "which are being rebuilt too: if `get` of its key fails after that, write it "
                      "again or delete it (`cartwheel export` names it)");
    uint64_t version = replica_version (self, place.partition, slot, false);
    if (damage_note (&self->damage, place, version, self->now_us))
        s_tell (self, place, slot);
    return RECORDS_DAMAGED;
}

/*  Deletes a record noted as damaged, unless it was rewritten since. STORE_OK or STORE_FAILED. */
static int s_drop_damaged (replica_t *self, const damaged_t *item)
{
    place_t place = {.partition = item->partition, .hash = item->hash, .key = item->key};
    stored_t record;
    int rc = records_load (&self->records, place, &record);
    if (rc == STORE_OK) {
        object_t object;
        if (object_decode (record.object, &object) != 0)
            rc = RECORDS_DAMAGED;
        object_clear (&object);
    }
    if (rc == RECORDS_DAMAGED) /* the other owners may have been removed since */
        rc = s_give_up (self, place);
    return rc == STORE_FAILED ? STORE_FAILED : STORE_OK;
}

int reads_settle (replica_t *self)
{
    for (size_t i = self->damage.count; i-- > 0 && self->ring != NULL;) {
        uint32_t partition = self->damage.items[i].partition;
        bool known = partition < ring_identity (self->ring)->partitions;
        int slot = known ? ring_slot_of (self->ring, partition, ring_self (self->ring)) : -1;
        if (slot >= 0 && !s_rebuilds (self, partition, slot, self->damage.items[i].version))
            continue;
        if (slot >= 0 && s_drop_damaged (self, &self->damage.items[i]) != STORE_OK)
            return STORE_FAILED;
        minter_forget (&self->minter, partition, &self->rng);
        damage_forget (&self->damage, i);
    }
    return STORE_OK;
}

int reads_load (replica_t *self, place_t place, uint8_t slot, bool hint, stored_t *record)
{
    if (hint) /* It may have been merged with the record (merged_read.h). */
        unflushed_note_read (&self->records.unflushed, place.hash);
    int rc = hint ? hints_load (&self->hints, place, slot, record)
                  : records_load (&self->records, place, record);
    return rc == RECORDS_DAMAGED ? reads_damaged (self, place, slot, hint, record) : rc;
}

int reads_load_own (replica_t *self, place_t place, stored_t *record)
{
    int slot = ring_slot_of (self->ring, place.partition, ring_self (self->ring));
    return slot < 0 ? records_load (&self->records, place, record)
                    : reads_load (self, place, (uint8_t) slot, false, record);
}
