/*  page.h - the pages of Berkeley DB's B-trees with checksums, as they lie in a file.
 *
 *  Berkeley DB stops at the first damaged page, so a salvage (salvage.h) reads pages by itself.
 *  Numbers have the byte order of the machine. leaf.h has the sizes of items.
 */
#ifndef CARTWHEEL_PAGE_H
#define CARTWHEEL_PAGE_H

#include "leaf.h"
#include "messages/bytes.h"

constexpr uint64_t PAGE_BYTES_MIN = 512; /* also the part of a meta page that is used */
constexpr uint64_t PAGE_BYTES_MAX = 65'536;
#define PAGE_ROOT 1u /* the meta page is page 0 */
constexpr uint64_t PAGE_FILE_ID_BYTES = 20;
#define PAGE_LEVEL_LEAF 1u

enum { PAGE_FREE = 0, PAGE_INNER = 3, PAGE_LEAF = 5, PAGE_OVERFLOW = 7, PAGE_META = 9 };

/*  The first LEAF_HEADER_BYTES of each page but the meta page, which has `lsn` and `number`. */
typedef struct {
    uint32_t lsn[2]; /* file and offset of the last log record that changed the page */
    uint32_t number;
    uint32_t previous; /* leaves are chained in the order of their keys; 0: none */
    uint32_t next;     /* the next leaf, or the rest of an overflow item; 0: none */
    uint16_t items;    /* of a leaf: a key, its value, the next key ... */
    uint16_t used;     /* of a leaf: where its items begin; of an overflow page: its bytes */
    uint8_t level;
    uint8_t type;
    uint32_t checksum;
} page_header_t;

/*  A key or a value in a leaf. */
typedef struct {
    size_t offset;     /* in the page */
    size_t room;       /* that it takes there */
    bool deleted;      /* of a value: the entry waits for its removal */
    bytes_t bytes;     /* a view into the page; empty if the item overflows */
    uint32_t overflow; /* its first overflow page; 0: none */
    uint32_t size;
} page_item_t;

page_header_t page_header (const uint8_t *page);
/*  The page's position in the log, as file << 32 | offset. */
uint64_t page_lsn (const uint8_t *page);

/*  Whether the page has this number and a valid checksum. */
bool page_is_sound (const uint8_t *page, size_t size, uint32_t number);
/*  Whether it has no header. Such a page was never written, or was overwritten with zeros. */
bool page_is_blank (const uint8_t *page);
/*  Returns true for the empty page that Berkeley DB makes of a blank one when it reads that. A
 *  recovery may write such a page, and read it again. */
bool page_is_placeholder (const uint8_t *page);

/*  Decodes an item of a leaf, which may be damaged. False if the item is not within the page. */
bool page_item (const uint8_t *page, size_t size, size_t index, page_item_t *item);
/*  Decodes an item of an inner page: a child, and a view of the least key that it may have. The
 *  first item's key means nothing. False also if the key overflows. */
bool page_child (const uint8_t *page, size_t size, size_t index, bytes_t *min, uint32_t *child);
/*  The room between a leaf's index and its items. */
size_t page_free_bytes (const uint8_t *page);
/*  Copies a page into `copy` (PAGE_BYTES_MAX), with zeros in its unused space. The checksum is
 *  adjusted and not computed anew, so a damaged page stays damaged. Returns false, and copies
 *  nothing, if that space has only zeros. The input may be any bytes of any size. */
bool page_erase_unused (bytes_t page, uint8_t *copy);
/*  The free page behind a free page, or the first one if `number` is 0; 0: none. */
uint32_t page_next_free (const uint8_t *page, uint32_t number);

/*  These return the number of the file's last page, and its page size, from its meta page. */
uint32_t page_meta_last (const uint8_t *meta);
uint32_t page_meta_size (const uint8_t *meta);
/*  Returns false for damage that Berkeley DB would miss in page `number`. The library does not
 *  compare page numbers, and trusts any page that claims to be a meta page without a checksum. */
bool page_is_plausible (const uint8_t *page, uint32_t number);

/*  The page size in a file's meta page, unchecked; 0 for another file, such as a log. */
uint32_t page_size_of (int file);
/*  Returns true if that meta page is of a B-tree with checksums, and with pages of this size. */
bool page_file_has_layout (int file, size_t size);
/*  Fills PAGE_BYTES_MIN with a meta page for a file of `pages`. It has no position in the log, so
 *  recovery skips the changes to it. */
void page_make_meta (uint8_t *page, uint32_t size, uint32_t pages, const uint8_t *file_id);

#endif
