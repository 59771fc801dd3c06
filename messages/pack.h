/*  pack.h - appends single MessagePack values to a buffer, for the codec and for RAW fields. Each
 *  function returns 0, or -1 if the buffer's maximum would be exceeded.
 */
#ifndef CARTWHEEL_PACK_H
#define CARTWHEEL_PACK_H

#include "bytes.h"

int pack_nil (buffer_t *buffer);
int pack_bool (buffer_t *buffer, bool value);
int pack_uint (buffer_t *buffer, uint64_t value);
int pack_int (buffer_t *buffer, int64_t value);
int pack_double (buffer_t *buffer, double value);
int pack_bin (buffer_t *buffer, bytes_t bytes);
int pack_text (buffer_t *buffer, bytes_t text);
int pack_array (buffer_t *buffer, size_t count);
/*  So many pairs follow, a name and a value each. */
int pack_map (buffer_t *buffer, size_t count);

#endif
