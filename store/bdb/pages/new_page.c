/*  new_page.c - see new_page.h. */
#include "new_page.h"

#include "leaf.h"

constexpr uint32_t WHOLE_PAGE = UINT32_MAX; /* The library's own name is DB_CLEARLEN_NOTSET. */

__attribute__ ((weak, used)) int new_page_set_clear_bytes (DB_MPOOLFILE *file, uint32_t bytes)
{
    file->clear_len = bytes == LEAF_HEADER_BYTES ? WHOLE_PAGE : bytes;
    return 0;
}
