/*  identity_row.c - see identity_row.h. */
#include "identity_row.h"

#include <string.h>

#define GUARD_NOTE " of Cartwheel 0.5.0 or later (this older release cannot read it)"
#define GUARD_POLICY 0x80u /* an unknown one, if the name leaves no room for the note */

int identity_row_encode (const identity_t *identity, bool guarded, buffer_t *buffer)
{
    identity_t row = *identity;
    buffer_t name;
    buffer_init (&name, LIMIT_NAME_BYTES);
    if (guarded && buffer_append (&name, row.node_name.data, row.node_name.size) == 0 &&
        buffer_append (&name, GUARD_NOTE, sizeof GUARD_NOTE - 1) == 0)
        row.node_name = buffer_view (&name);
    else if (guarded)
        row.policy |= GUARD_POLICY;
    int rc = codec_encode (&identity_schema, &row, buffer);
    buffer_clear (&name);
    return rc;
}

int identity_row_decode (bytes_t row, identity_t *identity, const char **why)
{
    if (codec_decode (&identity_schema, row, identity, why) != 0)
        return -1;
    bytes_t *name = &identity->node_name, note = bytes_text (GUARD_NOTE);
    if (name->size > note.size &&
        memcmp (name->data + name->size - note.size, note.data, note.size) == 0)
        name->size -= note.size;
    identity->policy &= GUARD_POLICY - 1;
    return 0;
}
