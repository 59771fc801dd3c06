/*  read_probe.c - see read_probe.h. */
#include "read_probe.h"

#include <string.h>

#include "messages/minmax.h"
#include "store/bdb/pages/page.h"
#include "store/record.h"
#include "stub.h"

#define FREE_PAGES_MAX 64u /* that a probe looks at for a put */
#define HOLES_AHEAD 16u
#define LEVELS_MAX 32u

static uint32_t s_page_bytes (const read_probe_t *self)
{
    uint32_t bytes = 0;
    self->db->get_pagesize (self->db, &bytes);
    return bytes;
}

/*  Ends a probe, whose calls have returned `error`. */
static int s_end (const read_probe_t *self, int error)
{
    return readers_probed (self->readers) ? READ_PROBE_COLD : error;
}

static int s_page_get (const read_probe_t *self, uint32_t number, uint8_t **page)
{
    DB_MPOOLFILE *pages = self->db->get_mpf (self->db);
    return pages->get (pages, &number, NULL, 0, page);
}

static int s_page_put (const read_probe_t *self, uint8_t *page)
{
    DB_MPOOLFILE *pages = self->db->get_mpf (self->db);
    return pages->put (pages, page, DB_PRIORITY_UNCHANGED, 0);
}

/* ---- a key ---- */

/*  The pages that a new value may take from the list of free ones. */
static int s_probe_free_pages (const read_probe_t *self, size_t put_bytes)
{
    size_t count = 1 + put_bytes / s_page_bytes (self);
    count = MIN_OF (count, FREE_PAGES_MAX);
    readers_probe (self->readers, (read_ahead_t){.free_pages = (uint32_t) count - 1});
    int error = 0;
    for (uint32_t i = 0, number = 0; i <= count && !error && (i == 0 || number != 0); i++) {
        uint8_t *page;
        error = s_page_get (self, number, &page);
        if (!error) {
            number = page_next_free (page, number);
            error = s_page_put (self, page);
        }
    }
    return s_end (self, error);
}

/*  The slab that has the next hole. If it is cold, those of the next puts probably are too. */
static int s_probe_holes (const read_probe_t *self, unsigned per_slab)
{
    int result = 0;
    uint64_t hole = 0;
    for (unsigned i = 0; i < HOLES_AHEAD && (i == 0 || (result && hole != 0)); i++) {
        readers_probe (self->readers, (read_ahead_t){0});
        int error = s_end (self, btrees_probe_hole (self->trees, self->database, per_slab, &hole));
        if (error && error != READ_PROBE_COLD)
            return error;
        result = result ? result : error;
    }
    return result;
}

int read_probe_key (const read_probe_t *self, bytes_t key, size_t put_bytes)
{
    static const stub_t none = {0};
    size_t page_bytes = put_bytes > 0 ? s_page_bytes (self) : 0;
    bool whole = put_bytes > 0 && put_bytes < page_bytes / 8;
    size_t entry = key.size + (whole ? put_bytes : page_bytes / 32);
    bool present;
    readers_probe (self->readers,
                   (read_ahead_t){.value = true, .room = put_bytes > 0 ? (uint32_t) entry : 0});
    int error = s_end (self, btrees_probe (self->trees, self->database, key, &present));
    if (!error && put_bytes > STORE_EXTENTS_MIN_BYTES) {
        readers_probe (self->readers, (read_ahead_t){.room = (uint32_t) entry});
        error = s_end (self, btrees_probe_base (self->trees, self->database, put_bytes));
    }
    if (error || present || put_bytes == 0)
        return error;
    stub_t stub = stub_plan (page_bytes, key, put_bytes, &none);
    error = stub.count > 0 ? s_probe_holes (self, stub.per_slab) : 0;
    return error ? error : s_probe_free_pages (self, put_bytes);
}

/* ---- a range ---- */

typedef struct {
    const read_probe_t *probes;
    int file;
    uint32_t page_bytes;
    bytes_t from;
    bytes_t end;
} ahead_t;

static bool s_is_behind (const ahead_t *ahead, bytes_t key)
{
    return ahead->end.size > 0 && bytes_compare (key, ahead->end) >= 0;
}

/*  A scan of headers reads the first overflow page of each large value. */
static void s_note_values (const ahead_t *ahead, const uint8_t *leaf)
{
    page_item_t key, value;
    for (size_t i = 0; i + 1 < page_header (leaf).items; i += 2)
        if (page_item (leaf, ahead->page_bytes, i, &key) &&
            page_item (leaf, ahead->page_bytes, i + 1, &value) && value.overflow != 0 &&
            bytes_compare (key.bytes, ahead->from) >= 0 && !s_is_behind (ahead, key.bytes))
            readers_note (ahead->probes->readers, ahead->file, ahead->page_bytes, value.overflow);
}

/*  Returns the child of an inner page that has `from`, or 0. Notes the leaves behind it. */
static uint32_t s_descend (const ahead_t *ahead, const uint8_t *page)
{
    page_header_t header = page_header (page);
    uint32_t found = 0, noted = 1, child;
    bytes_t min;
    for (size_t i = 0; i < header.items && noted < READERS_WINDOW_PAGES; i++) {
        if (!page_child (page, ahead->page_bytes, i, &min, &child))
            break;
        if (i == 0 || (noted == 1 && bytes_compare (min, ahead->from) <= 0)) {
            found = child;
            continue;
        }
        if (header.level != PAGE_LEVEL_LEAF + 1 || s_is_behind (ahead, min))
            break;
        readers_note (ahead->probes->readers, ahead->file, ahead->page_bytes, child);
        noted++;
    }
    return found;
}

/*  After a miss of a walk that has come to `from`: notes the next pages, up to `end` (empty: no
 *  bound). Returns READ_PROBE_COLD or an error. */
static int s_read_ahead (const read_probe_t *self, bytes_t from, bytes_t end)
{
    ahead_t ahead = {.probes = self, .page_bytes = s_page_bytes (self), .from = from, .end = end};
    int error = self->db->fd (self->db, &ahead.file);
    readers_probe (self->readers, (read_ahead_t){0});
    for (uint32_t i = 0, number = PAGE_ROOT; i < LEVELS_MAX && number != 0 && !error; i++) {
        uint8_t *page;
        error = s_page_get (self, number, &page);
        if (error)
            break;
        number = page_header (page).type == PAGE_INNER ? s_descend (&ahead, page) : 0;
        if (page_header (page).type == PAGE_LEAF)
            s_note_values (&ahead, page);
        error = s_page_put (self, page);
    }
    error = s_end (self, error);
    return error ? error : READ_PROBE_COLD;
}

typedef struct {
    store_visit_fn *visit;
    void *argument;
    uint8_t last[RECORD_HINT_KEY_BYTES]; /* the beginning of the key that was visited last */
    size_t size;
} scanning_t;

static bool s_visit_one (void *argument, bytes_t key, bytes_t value)
{
    scanning_t *scanning = argument;
    scanning->size = MIN_OF (key.size, sizeof scanning->last);
    memcpy (scanning->last, key.data, scanning->size);
    return scanning->visit (scanning->argument, key, value);
}

int read_probe_scan (const read_probe_t *self, bytes_t first, bytes_t end, size_t prefix,
                     store_visit_fn *visit, void *argument)
{
    scanning_t scanning = {.visit = visit, .argument = argument};
    readers_probe (self->readers, (read_ahead_t){.value = prefix == 0});
    int error = s_end (self, btrees_scan (self->trees, self->database, first, end, prefix,
                                          s_visit_one, &scanning));
    if (error != READ_PROBE_COLD)
        return error;
    return s_read_ahead (
        self, scanning.size > 0 ? bytes_view (scanning.last, scanning.size) : first, end);
}
