/*  page.c - see page.h. */
#include "page.h"

#include <assert.h>
#include <string.h>
#include <unistd.h>

#include "checksum.h"
#include "messages/minmax.h"

static_assert (sizeof (page_header_t) == LEAF_HEADER_BYTES, "the header is read as a struct");

/* The offsets in a meta page. */
enum { AT_MAGIC = 12, AT_VERSION = 16, AT_SIZE = 20, AT_TYPE = 25, AT_FLAGS = 26, AT_LAST = 32 };
enum { AT_FREE = 28, AT_FILE_ID = 52, AT_KEYS_MIN = 76, AT_ROOT = 88, AT_META_CHECKSUM = 492 };
#define TREE_MAGIC 0x053162u
#define TREE_VERSION 9u
#define TREE_KEYS_MIN 2u
#define META_HAS_CHECKSUMS 1u

/* An item is its size (2 bytes), its kind, and its bytes. Or it is 2 bytes, its kind, 1 byte, its
 * first overflow page and its size. */
enum { ITEM_AT_KIND = 2, ITEM_AT_OVERFLOW = 4, ITEM_AT_SIZE = 8, ITEM_OVERFLOW_BYTES = 12 };
/* An item of an inner page has its size and its kind likewise, then its child and its key. */
enum { INNER_AT_CHILD = 4, INNER_AT_KEY = 12 };
enum { KIND_HERE = 1, KIND_OVERFLOW = 3, KIND_DELETED = 0x80 };

static uint16_t s_short (const uint8_t *data)
{
    uint16_t number;
    memcpy (&number, data, sizeof number);
    return number;
}

static uint32_t s_word (const uint8_t *data)
{
    uint32_t number;
    memcpy (&number, data, sizeof number);
    return number;
}

static void s_set_word (uint8_t *data, uint32_t number)
{
    memcpy (data, &number, sizeof number);
}

page_header_t page_header (const uint8_t *page)
{
    page_header_t header;
    memcpy (&header, page, sizeof header);
    return header;
}

uint64_t page_lsn (const uint8_t *page)
{
    page_header_t header = page_header (page);
    return (uint64_t) header.lsn[0] << 32 | header.lsn[1];
}

bool page_is_sound (const uint8_t *page, size_t size, uint32_t number)
{
    uint8_t copy[PAGE_BYTES_MAX]; /* the checksum covers zeros in its own place */
    size_t at = number == 0 ? AT_META_CHECKSUM : offsetof (page_header_t, checksum);
    size_t covered = number == 0 ? PAGE_BYTES_MIN : size;
    assert (size >= PAGE_BYTES_MIN && size <= PAGE_BYTES_MAX);
    if (page_header (page).number != number || (number == 0 && page[AT_TYPE] != PAGE_META))
        return false;
    memcpy (copy, page, covered);
    s_set_word (copy + at, 0);
    return checksum_bytes (NULL, copy, (uint32_t) covered) == s_word (page + at);
}

bool page_is_blank (const uint8_t *page)
{
    page_header_t header = page_header (page);
    return page_lsn (page) == 0 && header.number == 0 && header.type == PAGE_FREE;
}

bool page_is_placeholder (const uint8_t *page)
{
    constexpr uint8_t TYPE_HASH = 13; /* The library uses it in a B-tree too. */
    return page_lsn (page) == 0 && page_header (page).type == TYPE_HASH;
}

bool page_item (const uint8_t *page, size_t size, size_t index, page_item_t *item)
{
    size_t at = LEAF_HEADER_BYTES + index * LEAF_ITEM_INDEX_BYTES;
    size_t first = page_header (page).used;
    if (first > size || at + LEAF_ITEM_INDEX_BYTES > first)
        return false;
    *item = (page_item_t){.offset = s_short (page + at)};
    if (item->offset < first || item->offset >= size || item->offset % LEAF_ALIGNMENT != 0)
        return false;
    const uint8_t *data = page + item->offset;
    unsigned kind = data[ITEM_AT_KIND] & ~(unsigned) KIND_DELETED;
    item->deleted = data[ITEM_AT_KIND] & KIND_DELETED;
    item->room = kind == KIND_HERE ? leaf_item_bytes (s_short (data)) - LEAF_ITEM_INDEX_BYTES
                                   : ITEM_OVERFLOW_BYTES;
    if ((kind != KIND_HERE && kind != KIND_OVERFLOW) || item->room > size - item->offset)
        return false;
    if (kind == KIND_OVERFLOW) {
        item->overflow = s_word (data + ITEM_AT_OVERFLOW);
        item->size = s_word (data + ITEM_AT_SIZE);
        return item->overflow != 0;
    }
    item->size = s_short (data);
    item->bytes = bytes_view (data + LEAF_ITEM_HEADER_BYTES, item->size);
    return true;
}

bool page_child (const uint8_t *page, size_t size, size_t index, bytes_t *min, uint32_t *child)
{
    size_t at = LEAF_HEADER_BYTES + index * LEAF_ITEM_INDEX_BYTES;
    size_t offset = at + LEAF_ITEM_INDEX_BYTES <= size ? s_short (page + at) : size;
    if (offset + INNER_AT_KEY > size || page[offset + ITEM_AT_KIND] != KIND_HERE ||
        offset + INNER_AT_KEY + s_short (page + offset) > size)
        return false;
    *min = bytes_view (page + offset + INNER_AT_KEY, s_short (page + offset));
    *child = s_word (page + offset + INNER_AT_CHILD);
    return true;
}

size_t page_free_bytes (const uint8_t *page)
{
    page_header_t header = page_header (page);
    size_t index_end = LEAF_HEADER_BYTES + header.items * LEAF_ITEM_INDEX_BYTES;
    return header.used > index_end ? header.used - index_end : 0;
}

/*  Returns the bytes of a page that Berkeley DB never reads, also not in a recovery or an abort. */
static bytes_t s_unused (bytes_t page)
{
    if (page.size < PAGE_BYTES_MIN || page.size > PAGE_BYTES_MAX)
        return (bytes_t){0};
    page_header_t header = page_header (page.data);
    size_t begin = LEAF_HEADER_BYTES, end = page.size;
    if (header.type == PAGE_LEAF || header.type == PAGE_INNER) {
        begin += header.items * LEAF_ITEM_INDEX_BYTES;
        end = header.items > 0 ? header.used : end; /* `used` cannot hold 65,536. */
    } else if (header.type == PAGE_OVERFLOW)
        begin += header.used;
    else if (header.type != PAGE_FREE)
        return (bytes_t){0};
    return begin < end && end <= page.size ? bytes_view (page.data + begin, end - begin)
                                           : (bytes_t){0};
}

/*  Most unused space is erased already, and a comparison is much faster than the checksum. */
bool page_erase_unused (bytes_t page, uint8_t *copy)
{
    static const uint8_t zeros[256];
    bytes_t unused = s_unused (page);
    uint32_t share = 0;
    bool found = false;
    for (size_t at = 0, size; at < unused.size; at += size) {
        const uint8_t *piece = unused.data + at;
        size = MIN_OF (sizeof zeros, unused.size - at);
        if (memcmp (piece, zeros, size) == 0)
            continue;
        size_t behind = page.size - (size_t) (piece - page.data) - size;
        share += checksum_share (piece, (uint32_t) size, (uint32_t) behind);
        found = true;
    }
    if (!found)
        return false;
    memcpy (copy, page.data, page.size);
    memset (copy + (unused.data - page.data), 0, unused.size);
    s_set_word (copy + offsetof (page_header_t, checksum), page_header (copy).checksum - share);
    return true;
}

uint32_t page_next_free (const uint8_t *page, uint32_t number)
{
    return number == 0 ? s_word (page + AT_FREE) : page_header (page).next;
}

uint32_t page_meta_last (const uint8_t *meta)
{
    return s_word (meta + AT_LAST);
}

uint32_t page_meta_size (const uint8_t *meta)
{
    return s_word (meta + AT_SIZE);
}

bool page_is_plausible (const uint8_t *page, uint32_t number)
{
    if (number == 0)
        return page_is_sound (page, PAGE_BYTES_MIN, 0);
    return page_header (page).number == number && page_header (page).type <= PAGE_OVERFLOW;
}

/*  Reads the first LEAF_HEADER_BYTES of a file. Returns false if that is no B-tree. */
static bool s_read_head (int file, uint8_t *head)
{
    return pread (file, head, LEAF_HEADER_BYTES, 0) == LEAF_HEADER_BYTES &&
           s_word (head + AT_MAGIC) == TREE_MAGIC;
}

uint32_t page_size_of (int file)
{
    uint8_t head[LEAF_HEADER_BYTES];
    return s_read_head (file, head) ? page_meta_size (head) : 0;
}

bool page_file_has_layout (int file, size_t size)
{
    uint8_t head[LEAF_HEADER_BYTES];
    return s_read_head (file, head) && page_meta_size (head) == size &&
           head[AT_FLAGS] & META_HAS_CHECKSUMS;
}

void page_make_meta (uint8_t *page, uint32_t size, uint32_t pages, const uint8_t *file_id)
{
    memset (page, 0, PAGE_BYTES_MIN);
    s_set_word (page + AT_MAGIC, TREE_MAGIC);
    s_set_word (page + AT_VERSION, TREE_VERSION);
    s_set_word (page + AT_SIZE, size);
    page[AT_TYPE] = PAGE_META;
    page[AT_FLAGS] = META_HAS_CHECKSUMS;
    s_set_word (page + AT_LAST, pages - 1);
    memcpy (page + AT_FILE_ID, file_id, PAGE_FILE_ID_BYTES);
    s_set_word (page + AT_KEYS_MIN, TREE_KEYS_MIN);
    s_set_word (page + AT_ROOT, PAGE_ROOT);
    s_set_word (page + AT_META_CHECKSUM, checksum_bytes (NULL, page, PAGE_BYTES_MIN));
}
