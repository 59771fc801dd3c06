/*  member_name.c - see member_name.h. */
#include "member_name.h"

#define ESCAPE 0xffu
constexpr uint64_t PREFIX_BYTES = 2; /* ESCAPE and the kind */

bytes_t member_name_plain (member_kind_t kind, bytes_t field)
{
    bool has_prefix =
        field.size >= PREFIX_BYTES && field.data[0] == ESCAPE && field.data[1] == kind;
    return has_prefix ? bytes_view (field.data + PREFIX_BYTES, field.size - PREFIX_BYTES) : field;
}

key_name_list_t member_name_spellings (member_kind_t kind, bytes_t name, member_spellings_t *room)
{
    key_name_list_t list = {.items = room->names};
    if (name.size > 0 && name.size <= LIMIT_FIELD_BYTES &&
        member_name_plain (kind, name).size == name.size)
        list.items[list.count++] = (key_name_t){.bytes = name};
    if (name.size > LIMIT_FIELD_BYTES - PREFIX_BYTES)
        return list;
    room->prefixed[0] = ESCAPE;
    room->prefixed[1] = (uint8_t) kind;
    if (name.size > 0)
        memcpy (room->prefixed + PREFIX_BYTES, name.data, name.size);
    list.items[list.count++] =
        (key_name_t){.bytes = bytes_view (room->prefixed, PREFIX_BYTES + name.size)};
    return list;
}
