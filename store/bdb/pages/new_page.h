/*  new_page.h - has Berkeley DB clear all of a new page, and not only its header.
 *
 *  The memory of a new page has often held a page of another file, or of one that a compaction has
 *  replaced. A split logs a whole page, so the log would get pieces of data that was deleted long
 *  ago. The library has no setting for this. So this function has the symbol by which it sets the
 *  length to clear, and the dynamic linker uses it instead, as it does checksum.h.
 *
 *  A Berkeley DB that is linked statically, or binds its own symbols, keeps its function. The
 *  databases' files get no such pieces either way (vfs.h).
 */
#ifndef CARTWHEEL_NEW_PAGE_H
#define CARTWHEEL_NEW_PAGE_H

#include <db.h>
#include <stdint.h>

/*  Works as DB_MPOOLFILE->set_clear_len, but takes the size of a header for that of the page. */
[[nodiscard]] int new_page_set_clear_bytes (DB_MPOOLFILE *file,
                                            uint32_t bytes) __asm__ ("__memp_set_clear_len");

#endif
