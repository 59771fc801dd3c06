/*  entry_spool.h - keeps the entries of an import in a temporary file, and returns them key by key.
 *
 *  A pipe can thus be validated before the first write, and a key's lines may be anywhere in the
 *  input. Memory holds only an index, of 24 bytes an entry.
 */
#ifndef CARTWHEEL_ENTRY_SPOOL_H
#define CARTWHEEL_ENTRY_SPOOL_H

#include "entry.h"

typedef struct spool entry_spool_t;

/*  The file is in $TMPDIR or /tmp, and has no name. See entry_spool_error for a failure. */
entry_spool_t *entry_spool_new (void);
void entry_spool_destroy (entry_spool_t **self_p);

void entry_spool_add (entry_spool_t *self, const entry_t *entry);
/*  Ends the adding. Returns the number of keys. */
size_t entry_spool_sort (entry_spool_t *self);
/*  Fills an empty list with the entries of the next key. Those of one field are together: values,
 *  then counts, each in the order of the input. False at the end or an error. */
bool entry_spool_next (entry_spool_t *self, entries_t *entries);

/*  The errno of the first failure, after which all calls do nothing; or 0. */
int entry_spool_error (const entry_spool_t *self);

#endif
