/*  import_fold.h - keeps an import from counting the parts of a fold (core/key/counter_fold.h)
 *  beside it.
 *
 *  A fold does not say which adds it holds. So if one side has a fold that may hold a share of the
 *  other side, and the merge would keep both, the file's count is left out as a whole.
 */
#ifndef CARTWHEEL_IMPORT_FOLD_H
#define CARTWHEEL_IMPORT_FOLD_H

#include "state_draft.h"

/*  Gets the field of a count that is left out, although the cluster may lack some of its adds. */
typedef void (import_fold_lost_fn) (void *argument, bytes_t field);

/*  Takes such counts out of `filed`, whose siblings own no bytes, and may then borrow from
 *  `present`. */
void import_fold_settle (const state_draft_t *present, object_t *filed, import_fold_lost_fn *lost,
                         void *argument);

/*  The first sibling of a field that is this fold, under whatever dot; NULL if there is none. */
const sibling_t *import_fold_find (const object_t *field, const sibling_t *fold);

#endif
