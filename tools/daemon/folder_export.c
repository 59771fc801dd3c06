/*  folder_export.c - see folder_export.h. */
#include "folder_export.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actors/gossip/join/identity.h"
#include "actors/replica/metadata_store.h"
#include "actors/runtime/system/host.h"
#include "actors/runtime/system/log.h"
#include "tools/common/archive.h"
#include "core/key/object.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/atomic_file.h"
#include "shard_folders.h"
#include "store/folder.h"
#include "store/bdb/io/overlay.h"
#include "store/record.h"
#include "store/salvage/salvage.h"

#define PAGE_KEYS 256u /* keys read at once: a store accepts no other call during a scan */
constexpr uint64_t PART_CACHE_BYTES = 64 << 20;

/*  A key's position, which is the same in both databases except for the slot. */
typedef struct {
    uint32_t partition;
    uint64_t hash;
    bytes_t key; /* a view */
} place_t;

/*  The store of one shard. */
typedef struct {
    char folder[PATH_MAX];
    overlay_t overlay;
    store_t *store;
    salvage_report_t report;
} part_t;

/*  Where a key has a record. */
typedef struct {
    const part_t *part; /* NULL: nowhere */
    uint8_t slot;       /* of a hint; LIMIT_N: it is the key's own record */
} source_t;

typedef struct {
    part_t parts[LIMIT_SHARDS_COUNT];
    size_t parts_count;
    bool lacks_shard;
    archive_t archive;
    bytes_t page[PAGE_KEYS]; /* keys of the database; owned */
    size_t count;
    bool damaged;      /* a record of the current key is unreadable */
    uint64_t missing;  /* the number of keys with an unreadable record */
    const char *error; /* that ended the export, unless it is the store's */
} export_t;

/* ---- a key's state ---- */

/*  Whether the state is valid. */
static bool s_is_whole (bytes_t state)
{
    object_t object;
    if (object_decode (state, &object) != 0)
        return false;
    bool whole = !object_is_damaged (&object);
    object_clear (&object);
    return whole;
}

/*  Reads a record's state into `state`, which the caller owns. It is empty if the record is absent
 *  or unreadable. `found` receives whether the record exists. */
static int s_read (export_t *self, store_t *store, store_database_t database, bytes_t key,
                   bytes_t *state, bool *found)
{
    bytes_t value;
    stored_t record;
    *state = bytes_view (NULL, 0);
    int rc = store_get (store, database, key, &value);
    *found = rc == STORE_OK;
    if (rc != STORE_OK)
        return rc == STORE_ABSENT ? 0 : -1;
    if (record_decode (value, &record, NULL) == 0 && s_is_whole (record.object))
        *state = bytes_copy (record.object.data, record.object.size);
    else
        self->damaged = true;
    return 0;
}

/*  Merges `other` into `state`, both owned. */
static int s_merge (export_t *self, bytes_t *state, bytes_t other)
{
    object_t one, two, both;
    if (state->size == 0 || other.size == 0) {
        bytes_t kept = state->size > 0 ? *state : other;
        *state = kept;
        return 0;
    }
    bool sound = object_decode (*state, &one) == 0;
    if (sound && object_decode (other, &two) != 0) {
        object_clear (&one);
        sound = false;
    }
    if (sound) {
        object_merge (&one, &two, &both);
        bytes_t merged = object_encode (&both);
        object_clear (&both);
        object_clear (&two);
        object_clear (&one);
        bytes_clear (state);
        *state = merged;
    } else
        self->error = "a key's record is damaged";
    bytes_clear (&other);
    return sound ? 0 : -1;
}

/*  Merges the key's records in one store into `state`, and notes the first one that is found. */
static int s_gather (export_t *self, const part_t *part, const place_t *place, bytes_t *state,
                     source_t *first)
{
    for (uint8_t position = 0; position <= LIMIT_N; position++) {
        uint8_t data[RECORD_HINT_KEY_BYTES],
            slot = (uint8_t) (position == 0 ? LIMIT_N : position - 1u);
        bytes_t key = position == 0
                          ? record_key (data, place->partition, place->hash, place->key)
                          : record_hint_key (data, place->partition, slot, place->hash, place->key);
        bytes_t read;
        bool found;
        if (s_read (self, part->store, position == 0 ? STORE_DATA : STORE_HINTS, key, &read,
                    &found) != 0 ||
            s_merge (self, state, read) != 0)
            return -1;
        if (found && !first->part)
            *first = (source_t){part, slot};
    }
    return 0;
}

/*  Writes a key, even a deleted one: another node's folder may hold an older value. */
static int s_write (export_t *self, bytes_t key, bytes_t state)
{
    object_t object;
    if (state.size == 0)
        return 0;
    if (object_decode (state, &object) != 0) {
        self->error = "a key's record is damaged";
        return -1;
    }
    int result = archive_add (&self->archive, key, &object);
    if (result != 0)
        self->error = strerror (errno);
    object_clear (&object);
    return result;
}

/* ---- all keys ---- */

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    export_t *self = argument;
    (void) value;
    self->page[self->count++] = bytes_copy (key.data, key.size);
    return self->count < PAGE_KEYS;
}

/*  Parses a record's key; `slot` is set for a hint. Returns -1 if it is malformed. */
static int s_place (store_database_t database, bytes_t key, place_t *place, uint8_t *slot)
{
    size_t prefix = database == STORE_DATA ? RECORD_KEY_PREFIX_BYTES : RECORD_HINT_PREFIX_BYTES;
    if (key.size <= prefix || key.size > prefix + LIMIT_KEY_BYTES)
        return -1;
    place->partition = (uint32_t) bytes_read_number (key.data, 2);
    place->hash = bytes_read_number (key.data + prefix - 8, 8);
    place->key = bytes_view (key.data + prefix, key.size - prefix);
    *slot = database == STORE_DATA ? LIMIT_N : key.data[2];
    return 0;
}

/*  Reports a damaged key. `some`: its other records were exported. */
static void s_name (const place_t *place, bool some)
{
    fprintf (stderr, "cartwheeld: a record of ");
    for (size_t i = 0; i < place->key.size; i++) {
        uint8_t byte = place->key.data[i];
        fprintf (stderr, byte >= 0x20 && byte < 0x7f ? "%c" : "\\x%02x", byte);
    }
    fprintf (stderr, " is damaged: %s\n",
             some ? "the export has only the copy from a hint, which may be incomplete"
                  : "the key is not in the export");
}

/*  A key is written once, at its first record. */
static int s_key (export_t *self, const part_t *part, store_database_t database, bytes_t key)
{
    place_t place;
    uint8_t slot;
    source_t first = {0};
    bytes_t state = {0};
    if (s_place (database, key, &place, &slot) != 0) {
        self->error = "a record has an invalid key";
        return -1;
    }
    int result = 0;
    self->damaged = false;
    for (size_t i = 0; i < self->parts_count && result == 0; i++)
        result = s_gather (self, &self->parts[i], &place, &state, &first);
    if (result == 0 && (!first.part || (first.part == part && first.slot == slot))) {
        if (self->damaged)
            s_name (&place, state.size > 0);
        self->missing += self->damaged;
        result = s_write (self, place.key, state);
    }
    bytes_clear (&state);
    return result;
}

static int s_database (export_t *self, const part_t *part, store_database_t database)
{
    bytes_t first = {0};
    const bytes_t none = {0};
    int result = 0;
    do {
        self->count = 0;
        if (store_scan (part->store, database, first, none, 1, s_visit, self) != STORE_OK)
            result = -1;
        for (size_t i = 0; i < self->count && result == 0; i++)
            result = s_key (self, part, database, self->page[i]);
        bytes_clear (&first);
        if (self->count == PAGE_KEYS) { /* the next page begins right after the last key */
            const bytes_t *last = &self->page[PAGE_KEYS - 1];
            first = bytes_own (memory_new (last->size + 1, 1), last->size + 1);
            memcpy (first.data, last->data, last->size);
        }
        for (size_t i = 0; i < self->count; i++)
            bytes_clear (&self->page[i]);
    } while (result == 0 && first.size > 0);
    bytes_clear (&first);
    return result;
}

/* ---- the folder's age ---- */

typedef struct {
    uint64_t until_ms;  /* Versions from this time on do not count. */
    uint64_t newest_ms; /* of the others; 0: there is none */
} dating_t;

static bool s_date_record (void *argument, bytes_t key, bytes_t value)
{
    dating_t *dating = argument;
    stored_t record;
    object_t object;
    (void) key;
    if (record_decode (value, &record, NULL) != 0 || object_decode (record.object, &object) != 0)
        return true;
    for (size_t i = 0; i < object.siblings.count; i++) {
        uint64_t written_ms = object.siblings.items[i].hlc >> 16;
        if (written_ms < dating->until_ms)
            dating->newest_ms = MAX_OF (dating->newest_ms, written_ms);
    }
    object_clear (&object);
    return true;
}

/*  Returns the time of the folder's newest write. A mere start on an old copy renews the times of
 *  its files and of its checkpoint. And a node that no member has confirmed takes writes without
 *  learning of the deletes that it has missed, so those writes do not count. */
static uint64_t s_date (const export_t *self)
{
    const bytes_t none = {0};
    uint64_t now_ms = host_wall_ms (), newest_ms = 0;
    for (const part_t *part = self->parts; part < self->parts + self->parts_count; part++) {
        load_rows_reply_t rows = {0};
        metadata_store_load (part->store, &rows);
        uint64_t since_ms = rows.identity.unconfirmed > 0 ? rows.identity.unconfirmed_ms : 0;
        codec_clear (&load_rows_reply_schema, &rows);
        dating_t dating = {.until_ms = since_ms > 0 ? since_ms : UINT64_MAX};
        /* A failure is final, so the export itself reports it. */
        (void) store_scan (part->store, STORE_DATA, none, none, 0, s_date_record, &dating);
        (void) store_scan (part->store, STORE_HINTS, none, none, 0, s_date_record, &dating);
        newest_ms = MAX_OF (newest_ms, dating.newest_ms > 0 ? dating.newest_ms : since_ms);
    }
    return newest_ms > 0 ? MIN_OF (newest_ms, now_ms) : now_ms;
}

/* ---- the folder and the file ---- */

static int s_open_part (part_t *part, const config_t *config, unsigned sharers, char *sentence)
{
    /* An automatic cache would be as large for each store as for all. */
    uint64_t cache_bytes = sharers > 1 ? PART_CACHE_BYTES : config->cache_bytes;
    if (overlay_open (&part->overlay, part->folder, sentence) == 0)
        part->store = salvage_open (part->overlay.shadow, config->settings.partitions, cache_bytes,
                                    &part->report, sentence);
    if (!part->store)
        return -1;
    load_rows_reply_t rows = {0};
    metadata_store_load (part->store, &rows); /* Damaged rows leave the keys readable. */
    bool readable = identity_is_readable (&rows.identity, sentence);
    codec_clear (&load_rows_reply_schema, &rows);
    return readable ? 0 : -1;
}

/*  Opens the store of each shard that has one. Returns 0, or -1 with a sentence. */
static int s_open (export_t *self, const config_t *config, char *sentence)
{
    uint64_t shards = folder_shards (config->data) | 1;
    if (shards != 1 && !salvage_has_store (config->data))
        snprintf (sentence, LIMIT_SENTENCE_BYTES, "shard 1 has no store, so its keys are missing");
    self->lacks_shard = salvage_has_store (config->data)
                            ? shard_folders_lack (config->data, sentence) ||
                                  shard_folders_is_part (config->data, sentence)
                            : shards != 1;
    if (self->lacks_shard)
        log_print ("cartwheeld: %s\n", folder_pin_reveal (&config->pin, sentence));
    for (unsigned shard = 0; shard < LIMIT_SHARDS_COUNT && config->engine != ENGINE_MEMORY;
         shard++) {
        part_t *part = &self->parts[self->parts_count];
        folder_of_shard (config->data, shard, part->folder);
        if (!(shards >> shard & 1) || !salvage_has_store (part->folder))
            continue;
        self->parts_count++;
        if (s_open_part (part, config, (unsigned) __builtin_popcountll (shards), sentence) != 0)
            return -1;
    }
    if (self->parts_count > 0)
        return 0;
    snprintf (sentence, LIMIT_SENTENCE_BYTES,
              "node/data: %.512s is not the data directory of a node", config->data);
    return -1;
}

static int s_export (export_t *self, const config_t *config, FILE *file, char *sentence)
{
    int result = archive_create (&self->archive, file, bytes_text (config->settings.cluster),
                                 bytes_text (config->settings.name), s_date (self));
    for (const part_t *part = self->parts; part < self->parts + self->parts_count; part++) {
        if (result == 0)
            result = s_database (self, part, STORE_DATA);
        if (result == 0)
            result = s_database (self, part, STORE_HINTS);
    }
    if (result == 0)
        result = archive_finish (&self->archive);
    const char *error = "";
    for (size_t i = 0; i < self->parts_count && !*error; i++)
        error = store_error (self->parts[i].store);
    if (result != 0)
        snprintf (sentence, LIMIT_SENTENCE_BYTES, "the export failed: %s",
                  *error        ? error
                  : self->error ? self->error
                                : strerror (errno));
    return result;
}

/*  Reports the damage that names no key. Returns whether there is any. */
static bool s_tell_damage (const part_t *part, const folder_pin_t *pin)
{
    char name[LIMIT_SENTENCE_BYTES];
    snprintf (name, sizeof name, "%.512s", part->folder);
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    salvage_describe (&part->report, &text);
    bool damaged = text.size > 0;
    if (damaged)
        fprintf (stderr, "cartwheeld: %s is damaged: %.*s\n", folder_pin_reveal (pin, name),
                 (int) text.size, (const char *) text.data);
    buffer_clear (&text);
    return damaged;
}

/*  Gives the file its name. An existing FILE stays if the folder is damaged: it may have the keys
 *  that are missing here. */
static folder_export_t s_finish (const export_t *self, atomic_file_t *output, const char *path,
                                 bool whole, char *sentence)
{
    char why[LIMIT_SENTENCE_BYTES];
    bool beside = output->path != NULL;
    if (atomic_file_commit (output, whole ? "" : ".part", false, why) != 0) {
        memcpy (sentence, why, sizeof why);
        return FOLDER_EXPORT_FAILED;
    }
    bool all = self->missing == 0 && !self->lacks_shard;
    for (size_t i = 0; i < self->parts_count; i++)
        all = all && !salvage_lost_keys (&self->parts[i].report);
    int said = snprintf (sentence, LIMIT_SENTENCE_BYTES, "exported %" PRIu64 " key%s%s",
                         self->archive.keys, self->archive.keys == 1 ? "" : "s",
                         whole               ? ""
                         : all               ? ", and none is missing"
                         : self->lacks_shard ? "; those of other shards are missing"
                                             : "; damaged keys were skipped");
    if (!whole && beside)
        snprintf (sentence + said, LIMIT_SENTENCE_BYTES - (size_t) said,
                  ". The export is in %.512s.part; `cartwheel import` can load it", path);
    return whole ? FOLDER_EXPORT_WHOLE : FOLDER_EXPORT_DAMAGED;
}

folder_export_t folder_export (const config_t *config, const char *path, char *sentence)
{
    export_t *self = memory_new (1, sizeof *self);
    atomic_file_t output = {0};
    folder_export_t result = FOLDER_EXPORT_FAILED;
    if (strcmp (path, "-") == 0 && isatty (STDOUT_FILENO))
        snprintf (
            sentence, LIMIT_SENTENCE_BYTES,
            "refusing to write binary data to a terminal; name a file, or redirect the output");
    else if (s_open (self, config, sentence) == 0 &&
             atomic_file_open (&output, path, ATOMIC_FILE_SECRET, sentence) == 0 &&
             s_export (self, config, output.file, sentence) == 0) {
        bool damaged = self->missing > 0 || self->lacks_shard;
        for (size_t i = 0; i < self->parts_count; i++)
            damaged |= s_tell_damage (&self->parts[i], &config->pin);
        result = s_finish (self, &output, path, !damaged, sentence);
    }
    archive_clear (&self->archive);
    atomic_file_discard (&output);
    for (size_t i = 0; i < self->parts_count; i++) {
        store_destroy (&self->parts[i].store);
        overlay_close (&self->parts[i].overlay);
    }
    free (self);
    return result;
}
