/*  leaves.c - see leaves.h. */
#include "leaves.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "store/bdb/trees/bases.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/io/overlay.h"
#include "store/record.h"
#include "store/bdb/trees/slabs.h"

/* The bytes of a first key: its hash or its cell's address is within them. */
constexpr uint64_t PREFIX_BYTES = 12;

typedef struct {
    uint8_t prefix[PREFIX_BYTES];
    uint32_t number;
    uint32_t next;
    bool sound;
    bool complete;
} leaf_t;

struct leaves {
    int file;
    leaves_options_t options;
    uint32_t pages;
    leaf_t *index; /* the leaves with entries, in the order of their keys */
    size_t count;
    uint8_t *scratch; /* a page */
    int error;
};

/* ---- pages ---- */

/*  Reads a page. False if there is none; its header is then blank. */
static bool s_read (leaves_t *self, uint32_t number, uint8_t *page)
{
    size_t size = self->options.page_bytes;
    ssize_t got = overlay_read (self->file, page, size, (off_t) number * (off_t) size);
    if (got < 0 && errno != EIO && !self->error)
        self->error = errno;
    if (got != (ssize_t) size)
        memset (page, 0, size);
    return got == (ssize_t) size;
}

/*  Appends an item that the cursor's leaf keeps in overflow pages. A page of another time than the
 *  leaf may belong to another key by now, and that key's record would pass its checksum. */
static void s_read_overflow (leaves_t *self, const leaves_cursor_t *cursor, const page_item_t *item,
                             size_t max, buffer_t *into)
{
    size_t left = MIN_OF (item->size, max);
    if (page_lsn (cursor->page) > self->options.consistent)
        return;
    for (uint32_t number = item->overflow; number != 0 && left > 0;) {
        s_read (self, number, self->scratch);
        page_header_t header = page_header (self->scratch);
        size_t size = MIN_OF (header.used, left);
        if (header.type != PAGE_OVERFLOW || header.number != number || size == 0 ||
            size > leaf_room (self->options.page_bytes) ||
            page_lsn (self->scratch) > self->options.consistent ||
            buffer_append (into, self->scratch + LEAF_HEADER_BYTES, size) != 0)
            return;
        left -= size;
        number = header.next;
    }
}

/* ---- one leaf ---- */

static void s_cursor_empty (leaves_cursor_t *cursor)
{
    while (cursor->count > 0)
        bytes_clear (&cursor->entries[--cursor->count].key);
}

void leaves_cursor_clear (leaves_cursor_t *cursor)
{
    s_cursor_empty (cursor);
    free (cursor->entries);
    free (cursor->page);
    *cursor = (leaves_cursor_t){0};
}

/*  Whether a key without a page's checksum can be believed. Rows of slots and members have no
 *  checksum of their own. A wrong cell fails the checksum of its record. */
static bool s_is_verified (const leaves_t *self, bytes_t key)
{
    store_database_t database = self->options.database;
    if (database != STORE_DATA && database != STORE_HINTS)
        return false;
    return slabs_owns (key) ||
           record_key_valid (key, database == STORE_HINTS, self->options.partitions);
}

/*  Adds an entry to the cursor's list. False if its key is lost. */
static bool s_add_entry (leaves_t *self, leaves_cursor_t *cursor, const page_item_t *key,
                         const page_item_t *value)
{
    leaves_entry_t entry = {.key = key->bytes, .key_offset = key->offset, .value = *value};
    if (key->overflow) {
        buffer_t whole;
        buffer_init (&whole, BASES_KEY_BYTES);
        s_read_overflow (self, cursor, key, SIZE_MAX, &whole);
        entry.key = buffer_take (&whole);
    }
    bool ascends =
        cursor->count == 0 || bytes_compare (cursor->entries[cursor->count - 1].key, entry.key) < 0;
    if (!ascends || entry.key.size == 0 ||
        ((!cursor->sound || key->overflow) && !s_is_verified (self, entry.key))) {
        bytes_clear (&entry.key);
        return false;
    }
    cursor->entries[cursor->count++] = entry;
    return true;
}

/*  Decodes an item, and counts the uses of its place up to 2. An invalid item is zeroed. */
static bool s_item (const leaves_t *self, const leaves_cursor_t *cursor, size_t index,
                    uint8_t *uses, page_item_t *item)
{
    bool valid = page_item (cursor->page, self->options.page_bytes, index, item);
    if (valid)
        uses[item->offset / LEAF_ALIGNMENT] = uses[item->offset / LEAF_ALIGNMENT] ? 2 : 1;
    else
        *item = (page_item_t){0};
    return valid;
}

/*  Forgets the values of a damaged leaf that may be those of other keys: two entries point to one
 *  item, or the number of an overflow page may be wrong. */
static void s_distrust_values (leaves_cursor_t *cursor, const uint8_t *uses)
{
    for (leaves_entry_t *entry = cursor->entries; entry < cursor->entries + cursor->count; entry++)
        if (entry->value.overflow || entry->value.deleted ||
            uses[entry->key_offset / LEAF_ALIGNMENT] != 1 ||
            uses[entry->value.offset / LEAF_ALIGNMENT] != 1)
            entry->value = (page_item_t){0};
}

/*  Lists the entries of the cursor's page. */
static void s_parse (leaves_t *self, leaves_cursor_t *cursor)
{
    size_t size = self->options.page_bytes, room = 0;
    page_header_t header = page_header (cursor->page);
    uint8_t *uses = memory_new (size / LEAF_ALIGNMENT, 1);
    cursor->entries =
        memory_resize (cursor->entries, header.items / 2u + 1, sizeof *cursor->entries);
    cursor->complete = header.items % 2 == 0;
    for (size_t i = 0; i + 1 < header.items; i += 2) {
        page_item_t key, value;
        bool has_key = s_item (self, cursor, i, uses, &key);
        s_item (self, cursor, i + 1, uses, &value);
        room += key.room + value.room;
        if (!(value.deleted && cursor->sound) &&
            !(has_key && s_add_entry (self, cursor, &key, &value)))
            cursor->complete = false;
    }
    if (!cursor->sound) {
        s_distrust_values (cursor, uses);
        /* Items leave no space between them. If they do, the number of items may be wrong. */
        cursor->complete = cursor->complete && room + header.used == size;
    }
    free (uses);
}

/*  Reads a page into the cursor. Unless it is a leaf, it has no entries. False: it is damaged. */
static bool s_load (leaves_t *self, leaves_cursor_t *cursor, uint32_t number)
{
    if (!cursor->page)
        cursor->page = memory_new (self->options.page_bytes, 1);
    s_cursor_empty (cursor);
    cursor->number = number;
    bool read = s_read (self, number, cursor->page);
    page_header_t header = page_header (cursor->page);
    cursor->sound = page_is_sound (cursor->page, self->options.page_bytes, number);
    cursor->complete = false;
    if (header.type == PAGE_LEAF && header.number == number)
        s_parse (self, cursor);
    return cursor->sound || (read && page_is_blank (cursor->page));
}

/* ---- the index ---- */

static void s_prefix (bytes_t key, uint8_t prefix[PREFIX_BYTES])
{
    memset (prefix, 0, PREFIX_BYTES);
    if (key.size > 0)
        memcpy (prefix, key.data, MIN_OF (key.size, PREFIX_BYTES));
}

/*  The first or the last key of a leaf, which the caller owns. */
static bytes_t s_edge (leaves_t *self, const leaf_t *leaf, bool last)
{
    leaves_cursor_t cursor = {0};
    s_load (self, &cursor, leaf->number);
    bytes_t key = {0};
    if (cursor.count > 0)
        key = bytes_take (&cursor.entries[last ? cursor.count - 1 : 0].key);
    leaves_cursor_clear (&cursor);
    return key;
}

/*  Compares the first or the last key of one leaf with the first key of another. */
static int s_compare_keys (leaves_t *self, const leaf_t *one, bool last, const leaf_t *other)
{
    bytes_t left = s_edge (self, one, last), right = s_edge (self, other, false);
    int order = bytes_compare (left, right);
    bytes_clear (&left);
    bytes_clear (&right);
    return order;
}

static int s_compare_leaves (const void *one, const void *other, void *self)
{
    int order =
        memcmp (((const leaf_t *) one)->prefix, ((const leaf_t *) other)->prefix, PREFIX_BYTES);
    return order != 0 ? order : s_compare_keys (self, one, false, other);
}

static void s_find_leaves (leaves_t *self, leaves_report_t *report)
{
    leaves_cursor_t cursor = {0};
    for (uint32_t number = PAGE_ROOT; number < self->pages && !self->error; number++) {
        report->damaged += !s_load (self, &cursor, number);
        page_header_t header = page_header (cursor.page);
        report->used += cursor.count > 0 || header.type == PAGE_OVERFLOW;
        if (cursor.count == 0)
            continue;
        self->index = memory_grow (self->index, self->count, sizeof *self->index);
        leaf_t *leaf = &self->index[self->count++];
        *leaf = (leaf_t){.number = number,
                         .next = header.next,
                         .sound = cursor.sound,
                         .complete = cursor.complete};
        s_prefix (cursor.entries[0].key, leaf->prefix);
    }
    leaves_cursor_clear (&cursor);
    if (self->count > 1)
        qsort_r (self->index, self->count, sizeof *self->index, s_compare_leaves, self);
}

/*  Drops the damaged leaves whose keys lie among those of a neighbour. */
static void s_drop_misfits (leaves_t *self)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++) {
        const leaf_t *leaf = &self->index[i];
        bool fits = leaf->sound ||
                    ((kept == 0 || s_compare_keys (self, &self->index[kept - 1], true, leaf) < 0) &&
                     (i + 1 == self->count || s_compare_keys (self, leaf, true, leaf + 1) < 0));
        if (fits)
            self->index[kept++] = *leaf;
    }
    self->count = kept;
}

/*  Whether the chain leads from one page to another (0: its end) through empty leaves alone. */
static bool s_leads (leaves_t *self, uint32_t from, uint32_t to, bool back)
{
    leaves_cursor_t cursor = {0};
    for (uint32_t steps = 0; from != to && from != 0 && steps < self->pages; steps++) {
        s_load (self, &cursor, from);
        if (!cursor.sound || !cursor.complete || cursor.count > 0)
            break;
        from = back ? page_header (cursor.page).previous : page_header (cursor.page).next;
    }
    leaves_cursor_clear (&cursor);
    return from == to;
}

static bool s_is_cell (leaves_t *self, size_t leaf, bool last)
{
    bytes_t key = s_edge (self, &self->index[leaf], last);
    bool cell = slabs_owns (key);
    bytes_clear (&key);
    return cell;
}

/*  Whether only cells can lie between two leaves of the index. The stubs of lost cells name their
 *  keys. With the most partitions, the records of the last one follow the cells. */
static bool s_among_cells (leaves_t *self, size_t before, size_t after)
{
    return s_is_cell (self, before, true) &&
           (after < self->count ? s_is_cell (self, after, false)
                                : self->options.database == STORE_MEMBERS ||
                                      self->options.partitions < LIMIT_PARTITIONS_COUNT);
}

static uint64_t s_count_gaps (leaves_t *self)
{
    if (self->count == 0)
        return !s_leads (self, PAGE_ROOT, 0, false);
    s_read (self, self->index[0].number, self->scratch);
    uint64_t gaps = !s_leads (self, page_header (self->scratch).previous, 0, true);
    for (size_t i = 0; i < self->count; i++) {
        const leaf_t *leaf = &self->index[i];
        if (!leaf->complete)
            gaps += i == 0 || !s_among_cells (self, i - 1, i + 1);
        else if (!s_leads (self, leaf->next, i + 1 < self->count ? leaf[1].number : 0, false))
            gaps += !s_among_cells (self, i, i + 1);
    }
    return gaps;
}

leaves_t *leaves_new (int file, const leaves_options_t *options, leaves_report_t *report)
{
    leaves_t *self = memory_new (1, sizeof *self);
    off_t size = lseek (file, 0, SEEK_END);
    self->file = file;
    self->options = *options;
    self->error = size < 0 ? errno : 0;
    self->pages = size < 0 ? 0 : (uint32_t) (size / options->page_bytes);
    self->scratch = memory_new (options->page_bytes, 1);
    *report = (leaves_report_t){0};
    s_find_leaves (self, report);
    s_drop_misfits (self);
    report->gaps = s_count_gaps (self);
    return self;
}

void leaves_destroy (leaves_t **self_p)
{
    leaves_t *self = *self_p;
    if (!self)
        return;
    close (self->file);
    free (self->index);
    free (self->scratch);
    free (self);
    *self_p = NULL;
}

int leaves_error (const leaves_t *self)
{
    return self->error;
}

/* ---- cursors ---- */

/*  Moves to the first entry of a leaf of the index. Without the log, a leaf from before a split
 *  may lie beside the new one. Its entries then end where those of the new leaf begin. */
static void s_enter (leaves_t *self, leaves_cursor_t *cursor, size_t leaf)
{
    cursor->leaf = leaf;
    cursor->at = 0;
    if (cursor->number == self->index[leaf].number)
        return;
    s_load (self, cursor, self->index[leaf].number);
    if (cursor->count == 0 && !self->error)
        self->error = EIO; /* it had entries when the index was made */
    bool may_overlap = self->options.consistent != UINT64_MAX && leaf + 1 < self->count;
    while (may_overlap && cursor->count > 0) {
        uint8_t prefix[PREFIX_BYTES];
        s_prefix (cursor->entries[cursor->count - 1].key, prefix);
        if (memcmp (prefix, self->index[leaf + 1].prefix, PREFIX_BYTES) < 0)
            break;
        bytes_clear (&cursor->entries[--cursor->count].key);
    }
}

/*  Goes on to the next leaves until the cursor is on an entry. False at the end. */
static bool s_settle (leaves_t *self, leaves_cursor_t *cursor)
{
    while (cursor->at >= cursor->count && cursor->leaf + 1 < self->count)
        s_enter (self, cursor, cursor->leaf + 1);
    return cursor->at < cursor->count;
}

bool leaves_next (leaves_t *self, leaves_cursor_t *cursor)
{
    cursor->at++;
    return s_settle (self, cursor);
}

bool leaves_seek (leaves_t *self, leaves_cursor_t *cursor, bytes_t key)
{
    uint8_t prefix[PREFIX_BYTES];
    size_t low = 0, high = self->count; /* the last leaf that begins below the key is in between */
    if (self->count == 0)
        return false;
    s_prefix (key, prefix);
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        if (memcmp (self->index[middle].prefix, prefix, PREFIX_BYTES) < 0)
            low = middle;
        else
            high = middle;
    }
    s_enter (self, cursor, low);
    bool found = s_settle (self, cursor);
    while (found && bytes_compare (leaves_key (cursor), key) < 0)
        found = leaves_next (self, cursor);
    return found;
}

bytes_t leaves_key (const leaves_cursor_t *cursor)
{
    return bytes_lend (cursor->entries[cursor->at].key);
}

void leaves_value (leaves_t *self, const leaves_cursor_t *cursor, size_t max, buffer_t *value)
{
    const page_item_t *item = &cursor->entries[cursor->at].value;
    if (item->overflow)
        s_read_overflow (self, cursor, item, max, value);
    else
        buffer_append (value, item->bytes.data, MIN_OF (item->bytes.size, max));
}
