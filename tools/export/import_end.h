/*  import_end.h - what the end of a whole key (core/key_end.h) means to an import.
 *
 *  A plain merge would apply one side's end to all that the other side holds. The cluster's old end
 *  would hide what is imported, and an old file's end would take what was written since. So a side
 *  that is over counts as a delete of what it holds, and the key's next end is chosen here.
 */
#ifndef CARTWHEEL_IMPORT_END_H
#define CARTWHEEL_IMPORT_END_H

#include "draft.h"

/*  The state of one side for the merge. If it is over, it keeps only its marks, and the versions
 *  that the other side has renewed. The result borrows from `side`. */
void import_end_settle (const object_t *side, const object_t *other, uint64_t wall_ms,
                        object_t *result);

/*  Whether the merge has a live value or a share, whatever the key's end. If `seen` is not NULL,
 *  versions that it covers do not count, nor do extensions (import_plan.h). */
bool import_end_has_content (const object_t *merged, const context_t *seen, uint64_t wall_ms);

/*  Returns which of the cluster's state and the file's has the end that the key is to get. `merged`
 *  is their merge, after both were settled. */
const object_t *import_end_choose (const object_t *present, const object_t *filed,
                                   const object_t *merged, bool revive, uint64_t wall_ms);

/*  Gives the draft the end of that state, or none if it has none. */
void import_end_set (draft_t *next, const object_t *chosen);

#endif
