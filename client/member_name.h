/*  member_name.h - the plain names of the members of sets and sorted sets; pure.
 *
 *  Native clients store a member under its own name. The Redis gateway puts a prefix before that
 *  name (tools/common/redis_layout.h). The library knows a member by both *spellings*.
 */
#ifndef CARTWHEEL_CLIENT_MEMBER_NAME_H
#define CARTWHEEL_CLIENT_MEMBER_NAME_H

#include "messages/codec.h"

typedef enum { MEMBER_OF_SET = 's', MEMBER_OF_SORTED_SET = 'z' } member_kind_t;

/*  Returns the plain name of a field, as a view of it. */
bytes_t member_name_plain (member_kind_t kind, bytes_t field);

typedef struct {
    key_name_t names[2];
    uint8_t prefixed[LIMIT_FIELD_BYTES];
} member_spellings_t;

/*  Returns the fields that may hold a member: none, one or two. They borrow `name` and `room`. */
key_name_list_t member_name_spellings (member_kind_t kind, bytes_t name, member_spellings_t *room);

#endif
