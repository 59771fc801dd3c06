/*  record_field.c - see record_field.h. */
#include "record_field.h"

#include "codec_parts.h"

bool record_field_is_given (record_field_t self, const void *record)
{
    return codec_has (self.schema, record, self.index);
}

uint64_t record_field_number (record_field_t self, const void *record)
{
    const field_t *field = &self.schema->fields[self.index];
    const void *member = codec_member (field, record);
    return field->kind == KIND_TEXT ? ((const bytes_t *) member)->size > 0
                                    : codec_number (field, member);
}
