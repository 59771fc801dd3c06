/*  record_field.h - names a field of a record in a table, so that the compiler checks it. */
#ifndef CARTWHEEL_RECORD_FIELD_H
#define CARTWHEEL_RECORD_FIELD_H

#include "codec.h"

typedef struct {
    const schema_t *schema;
    size_t index; /* in its `fields` */
} record_field_t;

#define RECORD_FIELD(record, field) {&record##_schema, offsetof (record##_index_t, field)}

bool record_field_is_given (record_field_t self, const void *record);
/*  Returns an unsigned number, or 0 or 1 for a bool. A text counts as 1 unless it is empty. */
uint64_t record_field_number (record_field_t self, const void *record);

#endif
