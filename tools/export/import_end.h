/*  import_end.h - what the end of a whole key (core/key_end.h) means to an import.
 *
 *  A plain merge would apply one side's ends to all that the other side holds. The cluster's old
 *  end would hide what is imported, and an old file's end would take what was written since. So the
 *  plan is made on *settled* sides, in which what has ended counts as deleted. The key's next end
 *  is chosen here.
 *
 *  Afterwards the ended versions go back in, as far as they stay hidden. Another node, or its file,
 *  may have a renewal for them.
 */
#ifndef CARTWHEEL_IMPORT_END_H
#define CARTWHEEL_IMPORT_END_H

#include "core/key_end.h"
#include "draft.h"

typedef struct {
    const object_t *state;
    key_ends_t ends;
    const sibling_t *running; /* the end that holds for all its live versions, or NULL */
    uint64_t ends_ms;         /* of the key; 0: it shows nothing */
    bool uneven;              /* the key ends earlier for some live versions */
} import_side_t;

typedef struct {
    import_side_t present, filed;
    object_t plain; /* their merge, as a replica makes it */
    uint64_t wall_ms;
    bool notes; /* the cluster takes them; if not, its newest end hides all versions */
} import_end_t;

/*  Borrows both states, until import_end_clear. `lifetimes`: all members have that capability. */
void import_end_init (import_end_t *self, const object_t *present, const object_t *filed,
                      bool lifetimes, uint64_t wall_ms);
void import_end_clear (import_end_t *self);

/*  One of the two sides without its ended versions, unless the other side has renewed them. Either
 *  its ends or its notes tell when the key ends, and none has passed. The result borrows. */
void import_end_settle (const import_end_t *self, const import_side_t *side, object_t *result);

/*  Whether the merge has a live value or a share. If `seen` is not NULL, versions that it covers do
 *  not count, nor do extensions (import_plan.h). */
bool import_end_has_content (const object_t *merged, const context_t *seen, uint64_t wall_ms);

/*  The side whose end the key is to get. `merged` is the merge of the settled sides. */
const import_side_t *import_end_choose (const import_end_t *self, const object_t *merged,
                                        bool revive);

/*  Gives a draft on that merge the chosen end, and the ended versions. `base` becomes the draft's
 *  base, and the caller clears it after the draft. */
void import_end_finish (const import_end_t *self, const import_side_t *chosen, draft_t *next,
                        object_t *base);

#endif
