/*  exported_state.h - the state of a key as exports and backups store it.
 *
 *  A restore needs no ballots, and no bytes of damaged records, so both are left out. The record of
 *  an export (backup-formats.md) has the values apart from the data of their versions.
 */
#ifndef CARTWHEEL_EXPORTED_STATE_H
#define CARTWHEEL_EXPORTED_STATE_H

#include "object.h"

/*  Returns what a backup stores. It borrows from the object, and the caller frees only
 *  `siblings.items`. */
object_t exported_state_select (const object_t *object);

/*  Fills `values`, `ends_and_marks` and `versions` of a zeroed record. The caller frees those three
 *  lists, which point into the object. */
void exported_state_split (const object_t *object, export_record_t *record);

/*  Rebuilds the encoded state from a record, for the caller to clear. Returns -1 if its parts are
 *  inconsistent. Versions whose bytes belong in a missing `ends_and_marks` are left out, and
 *  `lacks_expiry` is then set. */
[[nodiscard]] int exported_state_join (const export_record_t *record, bytes_t *state,
                                       bool *lacks_expiry);

#endif
