/*  import_expiry.h - what the expiry time of a whole key (core/key/key_expiry.h) means to an
 *  import.
 *
 *  The two *sides* are the key's states in the cluster and in the file. A plain merge would apply
 *  one side's expiry time to the other's values: the cluster's would hide what is imported, and an
 *  old file's would hide what was written since. So the plan is made on *settled* sides, in which
 *  expired versions count as deleted. The key's next expiry time is chosen here.
 *
 *  Afterwards the expired versions are put back, provided that they stay hidden. Another node, or
 *  its export, may have a renewal for them.
 */
#ifndef CARTWHEEL_IMPORT_EXPIRY_H
#define CARTWHEEL_IMPORT_EXPIRY_H

#include "key_expiry.h"
#include "state_draft.h"

typedef struct {
    const object_t *state;
    key_expiries_t expiries;
    const sibling_t *running; /* the expiry version that applies to all live versions, or NULL */
    uint64_t expiry_ms;       /* of the key; 0: no version is live */
    bool uneven;              /* The key expires earlier for some live versions. */
} import_side_t;

typedef struct {
    import_side_t present, filed;
    object_t plain; /* the merge of both sides, as a replica makes it */
    uint64_t wall_ms;
} import_expiry_t;

/*  Borrows both states, until import_expiry_clear. */
void import_expiry_init (import_expiry_t *self, const object_t *present, const object_t *filed,
                         uint64_t wall_ms);
void import_expiry_clear (import_expiry_t *self);

/*  Sets `result` to the side without its expired versions, except those that the other side has
 *  renewed. The key's expiry time is then either in expiry versions or in notes, and has not
 *  passed. The result borrows from the side. */
void import_expiry_settle (const import_expiry_t *self, const import_side_t *side,
                           object_t *result);

/*  Returns true if the merge has a live value or a share. If `seen` is not NULL, versions that it
 *  covers do not count, nor do extensions (import_plan.h). */
bool import_expiry_has_content (const object_t *merged, const context_t *seen, uint64_t wall_ms);

/*  Returns the side whose expiry time the key gets. `merged` is the merge of the settled sides. */
const import_side_t *import_expiry_choose (const import_expiry_t *self, const object_t *merged,
                                           bool revive);

/*  Gives `next`, a draft based on `merged`, the expiry time of `chosen`, and puts the expired
 *  versions back. `base` becomes the draft's base, and the caller clears it after the draft. */
void import_expiry_finish (const import_expiry_t *self, const import_side_t *chosen,
                           state_draft_t *next, object_t *base);

#endif
