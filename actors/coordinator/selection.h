/*  selection.h - a get with `only` shows the named fields, and counts the others. */
#ifndef CARTWHEEL_SELECTION_H
#define CARTWHEEL_SELECTION_H

#include "values.h"

/*  `frame` is the request, which was checked before. `got` shows the key's own value, and loses it
 *  unless the request has an empty name. It gets `fields`, which borrow from the object, and
 *  `omitted`. Returns whether anything was left out. */
bool selection_show (bytes_t frame, const object_t *object, reader_view_t *view, get_reply_t *got);

#endif
