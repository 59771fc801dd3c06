/*  disk_damage.c - see disk_damage.h. */
#include "disk_damage.h"

#include "core/ring.h"
#include "simulator/checkers/lost_disks.h"
#include "store/record.h"
#include "simulator/checkers/inventory.h"

typedef struct {
    rng_t *rng;
    const store_t *store;
    store_database_t database;
    uint64_t seen;
    bytes_t key; /* owned */
} choice_t;

/*  Chooses among flushed records only, because a later flush writes a whole record. */
static bool s_choose (void *argument, bytes_t key, bytes_t value)
{
    choice_t *choice = argument;
    (void) value;
    if (!memory_store_is_flushed (choice->store, choice->database, key))
        return true;
    if (rng_below (choice->rng, ++choice->seen) == 0) {
        bytes_clear (&choice->key);
        choice->key = bytes_copy (key.data, key.size);
    }
    return true;
}

void disk_damage_strike (sim_t *sim, node_t *self)
{
    if (!sim->observed.founded || inventory_damaged (sim) > 0 ||
        (!sim->plan.reckless && !lost_disks_whole (sim)))
        return;
    choice_t choice = {.rng = &sim->rng_faults, .store = self->store, .database = STORE_HINTS};
    (void) store_scan (self->store, STORE_HINTS, (bytes_t){0}, (bytes_t){0}, 0, s_choose, &choice);
    if (choice.seen == 0 || rng_below (&sim->rng_faults, 2)) {
        choice.database = STORE_DATA;
        choice.seen = 0;
        bytes_clear (&choice.key);
        (void) store_scan (self->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_choose,
                           &choice);
    }
    const store_database_t database = choice.database;
    size_t prefix = database == STORE_DATA ? RECORD_KEY_PREFIX_BYTES : RECORD_HINT_PREFIX_BYTES;
    if (choice.key.size > 0) {
        inventory_t *before = inventory_new (sim, self);
        size_t place =
            memory_store_damage (self->store, database, choice.key, rng_next (&sim->rng_faults));
        trace_say (&sim->trace, sim->now_us, "node%zu: byte %zu of its %s of %.*s is changed",
                   self->index + 1, place, database == STORE_DATA ? "record" : "hint",
                   (int) (choice.key.size - prefix), (const char *) choice.key.data + prefix);
        lost_disks_count (sim, self, &before, LOSS_RECORD);
        self->miscounted |= database == STORE_DATA;
        sim->score.faults[FAULT_DAMAGE]++;
    }
    if (database == STORE_HINTS) { /* a replica just drops a damaged hint */
        bytes_clear (&choice.key);
        return;
    }
    bytes_clear (&sim->damaged_record.key);
    sim->damaged_record = (damaged_record_t){.node = self->index, .key = choice.key};
}

void disk_damage_doubted (sim_t *sim, const node_t *self, const slot_damaged_t *doubt)
{
    const damaged_record_t *damaged_record = &sim->damaged_record;
    if (damaged_record->key.size > 0 && damaged_record->node == self->index &&
        damaged_record->doubt == 0 &&
        (uint32_t) (damaged_record->key.data[0] << 8 | damaged_record->key.data[1]) ==
            doubt->id.partition)
        sim->damaged_record.doubt = doubt->version;
}

/*  The version under which the node's slot of the partition is being rebuilt; 0: it is not. */
static uint64_t s_rebuilt_under (const sim_t *sim, const node_t *self, uint32_t partition)
{
    uint8_t n = sim->plan.settings.n;
    const slot_t *rows = &self->view.slots[(size_t) partition * n];
    for (uint8_t s = 0; s < n; s++)
        if (rows[s].owner == self->view.node && rows[s].phase == SLOT_REBUILD)
            return rows[s].version;
    return 0;
}

/*  Whether no other node has a slot of the partition, by the rows on this node's disk. */
static bool s_is_alone (const sim_t *sim, const node_t *self, uint32_t partition)
{
    uint8_t n = sim->plan.settings.n;
    const slot_t *rows = &self->view.slots[(size_t) partition * n];
    for (uint8_t s = 0; s < n; s++)
        if (rows[s].owner != 0 && rows[s].owner != self->view.node)
            return false;
    return true;
}

/*  Returns true if the node owns a slot of the partition or, with `takes`, is its next owner. Any
 *  other node drops its records of the partition. */
static bool s_holds (const sim_t *sim, const node_t *self, uint32_t partition, bool takes)
{
    uint8_t n = sim->plan.settings.n;
    const slot_t *rows = &self->view.slots[(size_t) partition * n];
    for (uint8_t s = 0; s < n; s++)
        if (rows[s].owner == self->view.node || (takes && rows[s].pending == self->view.node))
            return true;
    return false;
}

void disk_damage_watch (sim_t *sim, const node_t *self)
{
    damaged_record_t *damaged_record = &sim->damaged_record;
    bytes_t value;
    stored_t record;
    if (damaged_record->key.size == 0 || damaged_record->node != self->index)
        return;
    int rc = store_get (self->store, STORE_DATA, damaged_record->key, &value);
    if (self->up &&
        (rc == STORE_FAILED || (rc == STORE_OK && record_decode (value, &record, NULL) != 0)))
        return;
    uint32_t partition = (uint32_t) damaged_record->key.data[0] << 8 | damaged_record->key.data[1];
    uint64_t version = s_rebuilt_under (sim, self, partition);
    bool replaced = rc == STORE_OK && s_is_alone (sim, self, partition);
    /* The taker of a slot gets whole states from its owner, which make up for the record. */
    if (self->up && !replaced && s_holds (sim, self, partition, rc != STORE_OK) &&
        (damaged_record->doubt == 0 || version <= damaged_record->doubt))
        sim_fail (sim, "damage",
                  "node%zu has written over a damaged record of partition %u, and does not rebuild "
                  "the slot because of it",
                  self->index + 1, partition);
    bytes_clear (&damaged_record->key);
}

void disk_damage_cut (sim_t *sim, node_t *self)
{
    bool partial = self->settings.durability != DURABILITY_BATCH && sim->observed.founded;
    inventory_t *before = partial ? inventory_new (sim, self) : NULL;
    memory_store_cut (self->store);
    if (!partial)
        return;
    lost_disks_count (sim, self, &before, LOSS_UNCLEAN);
    self->unclean = true;
    sim->score.uncleans++;
}
