/*  leaf_index.c - see leaf_index.h. */
#include "leaf_index.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/io/vfs.h"
#include "store/bdb/pages/page.h"

#define WAYS_COUNT 4u       /* of a bucket, which fills a line of the processor's cache */
#define BUCKETS_PER_PAGE 4u /* of the file */
#define BUCKETS_MIN 256u
#define NOTES_PER_LOOK 1024u /* After so many new entries, the table follows the file's size. */
#define CALM_READS 32u       /* The table is used after so many reads that needed no file. */
constexpr uint64_t FRAME_BYTES = 96; /* of Berkeley DB's header in front of a cached page */
constexpr uint64_t KEY_BYTES = 128;  /* that are loaded behind a value, where its key usually is */

typedef struct {
    const uint8_t *address; /* The page was there. This is only prefetched, and may be NULL. */
    uint32_t page;
    unsigned tag : 12;  /* bits of the key's hash; 0: this entry is free */
    unsigned pair : 10; /* the key's number in the page, at which the search begins */
    unsigned line : 10; /* the value's offset in the page, in units of MEMORY_LINE_BYTES */
} guess_t;

typedef struct {
    guess_t ways[WAYS_COUNT]; /* the newest first */
} bucket_t;

struct leaf_index {
    bucket_t *buckets;
    size_t count; /* of the buckets: a power of two, or 0 */
    size_t max_bytes;
    unsigned pages_read; /* vfs_pages_read at the last get */
    unsigned calm;       /* gets since that has changed, up to CALM_READS */
    unsigned notes;
};

/*  The beginning of Berkeley DB's private struct __dbc_internal. Between two calls, a cursor holds
 *  no page, and `number` and `index` are its whole position. */
typedef struct {
    void *duplicates, *parent, *page;
    uint32_t partition, root, number;
    uint16_t index;
} position_t;

static position_t *s_position (const DBC *cursor)
{
    return (position_t *) cursor->internal;
}

/* ---- the table ---- */

leaf_index_t *leaf_index_new (size_t max_bytes)
{
    leaf_index_t *self = memory_new (1, sizeof *self);
    self->max_bytes = max_bytes;
    return self;
}

static void s_free_buckets (leaf_index_t *self)
{
    if (self->buckets)
        memory_table_free (self->buckets, self->count * sizeof *self->buckets);
}

void leaf_index_destroy (leaf_index_t **self_p)
{
    if (*self_p)
        s_free_buckets (*self_p);
    free (*self_p);
    *self_p = NULL;
}

/*  A larger table begins empty. */
static void s_follow_file (leaf_index_t *self, DB_MPOOLFILE *pages)
{
    db_pgno_t last = 0;
    (void) pages->get_last_pgno (pages, &last);
    size_t count = BUCKETS_MIN;
    while (count < (size_t) last * BUCKETS_PER_PAGE &&
           2 * count * sizeof (bucket_t) <= self->max_bytes)
        count *= 2;
    if (count <= self->count)
        return;
    s_free_buckets (self);
    self->buckets = memory_table_new (count * sizeof *self->buckets);
    self->count = count;
}

static guess_t *s_ways (const leaf_index_t *self, uint64_t hash)
{
    return self->buckets[hash >> 32 & (self->count - 1)].ways;
}

static unsigned s_tag (uint64_t hash)
{
    return (unsigned) (hash & 0xfff) | 1;
}

static guess_t *s_find (const leaf_index_t *self, uint64_t hash)
{
    for (unsigned i = 0; self->buckets && i < WAYS_COUNT; i++)
        if (s_ways (self, hash)[i].tag == s_tag (hash))
            return &s_ways (self, hash)[i];
    return NULL;
}

/*  Notes where a search has left the cursor. */
static void s_note (leaf_index_t *self, uint64_t hash, const DBC *cursor)
{
    if (self->notes++ % NOTES_PER_LOOK == 0)
        s_follow_file (self, cursor->dbp->mpf);
    guess_t *guess = s_find (self, hash);
    if (!guess) {
        guess = s_ways (self, hash);
        memmove (guess + 1, guess, (WAYS_COUNT - 1) * sizeof *guess);
    }
    *guess = (guess_t){.page = s_position (cursor)->number,
                       .tag = s_tag (hash) & 0xfff,
                       .pair = s_position (cursor)->index / 2u & 0x3ff};
}

/* ---- reads ---- */

/*  Finds a key in a page, and looks at `*pair` first. Returns false unless the page is a leaf that
 *  has the key and its whole value. */
static bool s_search (bytes_t page, bytes_t key, size_t *pair, page_item_t *value)
{
    page_header_t header = page_header (page.data);
    size_t low = 0, high = header.type == PAGE_LEAF ? header.items / 2u : 0;
    for (size_t at = *pair < high ? *pair : high / 2; low < high; at = (low + high) / 2) {
        page_item_t item;
        if (!page_item (page.data, page.size, 2 * at, &item) || item.overflow)
            return false;
        int order = bytes_compare (key, item.bytes);
        if (order == 0) {
            *pair = at;
            return page_item (page.data, page.size, 2 * at + 1, value) && !value->deleted &&
                   !value->overflow;
        }
        if (order < 0)
            high = at;
        else
            low = at + 1;
    }
    return false;
}

/*  Copies the key's value from a page, and moves the cursor there. Returns false if that needs a
 *  search of the tree. */
static bool s_take (guess_t *guess, bytes_t page, DBC *cursor, bytes_t key, DBT *entry)
{
    page_item_t value;
    size_t pair = guess->pair;
    if (!s_search (page, key, &pair, &value))
        return false;
    uint32_t size = entry->flags & DB_DBT_PARTIAL ? MIN_OF (entry->dlen, value.size) : value.size;
    if (size > entry->ulen)
        return false;
    if (size > 0)
        memcpy (entry->data, value.bytes.data, size);
    entry->size = size;
    s_position (cursor)->number = guess->page;
    s_position (cursor)->index = (uint16_t) (2 * pair);
    guess->address = page.data;
    guess->pair = pair & 0x3ff;
    guess->line = value.offset / MEMORY_LINE_BYTES & 0x3ff;
    return true;
}

/*  Returns 0, DB_NOTFOUND if the guess has not served, or another error. */
static int s_try (guess_t *guess, DBC *cursor, bytes_t key, DBT *entry)
{
    DB_MPOOLFILE *pages = cursor->dbp->mpf;
    uint32_t number = guess->page, page_bytes = cursor->dbp->pgsize;
    uint8_t *page;
    if (guess->address) {
        size_t wanted = entry->flags & DB_DBT_PARTIAL ? entry->dlen : entry->ulen;
        memory_prefetch (guess->address - FRAME_BYTES, FRAME_BYTES + 2 * MEMORY_LINE_BYTES);
        memory_prefetch (guess->address + (size_t) guess->line * MEMORY_LINE_BYTES,
                         (wanted <= page_bytes / 4 ? wanted : KEY_BYTES) + KEY_BYTES);
    }
    int error = pages->get (pages, &number, NULL, 0, &page);
    if (error)
        return error == DB_PAGE_NOTFOUND ? DB_NOTFOUND : error; /* The file has shrunk. */
    bool taken = s_take (guess, bytes_view (page, page_bytes), cursor, key, entry);
    error = pages->put (pages, page, DB_PRIORITY_UNCHANGED, 0);
    return error || taken ? error : DB_NOTFOUND;
}

static bool s_is_calm (leaf_index_t *self)
{
    unsigned pages_read = vfs_pages_read ();
    self->calm = pages_read == self->pages_read ? MIN_OF (self->calm + 1, CALM_READS) : 0;
    self->pages_read = pages_read;
    return self->calm == CALM_READS;
}

int leaf_index_get (leaf_index_t *self, DBC *cursor, DBT *key, DBT *entry)
{
    if (!self || !s_is_calm (self))
        return cursor->get (cursor, key, entry, DB_SET);
    assert (entry->flags & DB_DBT_USERMEM && entry->doff == 0);
    assert (s_position (cursor)->page == NULL);
    uint64_t hash = XXH3_64bits (key->data, key->size);
    guess_t *guess = s_find (self, hash);
    int error =
        guess ? s_try (guess, cursor, bytes_view (key->data, key->size), entry) : DB_NOTFOUND;
    if (error != DB_NOTFOUND)
        return error;
    error = cursor->get (cursor, key, entry, DB_SET);
    if (!error)
        s_note (self, hash, cursor);
    else if (guess && error == DB_NOTFOUND)
        guess->tag = 0;
    return error;
}

/* ---- the check of the library ---- */

/*  The tree has the keys `a` and `b`. Nothing is written unless the position reads as expected. */
static bool s_moves (DBC *cursor)
{
    DBT key = {0}, entry = {0};
    if (cursor->get (cursor, &key, &entry, DB_LAST))
        return false;
    position_t *position = s_position (cursor);
    if (position->page != NULL || position->number != PAGE_ROOT || position->index != 2)
        return false;
    position->index = 0;
    return cursor->get (cursor, &key, &entry, DB_CURRENT) == 0 &&
           bytes_equal (bytes_view (key.data, key.size), bytes_text ("a"));
}

bool leaf_index_fits_library (void)
{
    char names[] = "ab";
    DBT first = {.data = names, .size = 1}, second = {.data = names + 1, .size = 1};
    DB *db;
    DBC *cursor;
    if (db_create (&db, NULL, 0))
        return false;
    bool fits = db->open (db, NULL, NULL, NULL, DB_BTREE, DB_CREATE, 0) == 0 &&
                db->put (db, NULL, &first, &first, 0) == 0 &&
                db->put (db, NULL, &second, &second, 0) == 0 &&
                db->cursor (db, NULL, &cursor, 0) == 0 && s_moves (cursor);
    db->close (db, DB_NOSYNC); /* It closes the cursor too. */
    return fits;
}
