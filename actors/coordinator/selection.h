/*  selection.h - a get with `only` shows the named fields, and counts the others. */
#ifndef CARTWHEEL_SELECTION_H
#define CARTWHEEL_SELECTION_H

#include "core/key/view.h"

/*  Fills `fields` and `omitted` of `got` for the checked request in `frame`. The fields borrow from
 *  the object. Removes the key's own value from `got`, unless `only` has an empty name. Returns
 *  true if anything was left out. */
bool selection_show (bytes_t frame, const object_t *object, reader_view_t *view, get_reply_t *got);

#endif
