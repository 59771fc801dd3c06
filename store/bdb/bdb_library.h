/*  bdb_library.h - checks the version of the Berkeley DB that the process has loaded.
 *
 *  The library's structures differ between versions, and the store relies on its internals
 *  (store/README.md). With the header of one version and the library of another, a node would call
 *  the wrong functions.
 */
#ifndef CARTWHEEL_BDB_LIBRARY_H
#define CARTWHEEL_BDB_LIBRARY_H

/*  Returns true if the library has the major and minor version of the header, and cursors that
 *  leaf_index.h can move. Otherwise `why` (LIMIT_SENTENCE_BYTES) says what differs. Call it before
 *  any other use of the store. */
bool bdb_library_fits (char *why);

#endif
