/*  plain_key.c - see plain_key.h. */
#include "plain_key.h"

#include <assert.h>

#include "messages/minmax.h"

void plain_key_pass (plain_key_t *self, uint64_t now_ms)
{
    for (plain_field_t *field = self->fields; field < self->fields + NAMES_FIELDS; field++) {
        size_t kept = 0;
        for (size_t i = 0; i < field->values_count; i++)
            if (field->values[i].ends_ms > now_ms)
                field->values[kept++] = field->values[i];
        field->values_count = kept;
    }
    if (plain_key_ends (self) <= now_ms)
        *self = PLAIN_KEY_EMPTY;
}

/* ---- writes ---- */

void plain_key_put (plain_key_t *self, uint8_t field, plain_value_t value)
{
    plain_field_t *its = &self->fields[field];
    assert (its->values_count < PLAIN_SIBLINGS_COUNT);
    its->values[its->values_count++] = value;
}

static bool s_has_fields (const plain_key_t *self)
{
    for (uint8_t field = 1; field < NAMES_FIELDS; field++)
        if (plain_key_field_ends (self, field) > 0)
            return true;
    return false;
}

/*  Returns the last own end of the field's values, or 0 if it has none. */
static uint64_t s_values_end (const plain_field_t *field)
{
    uint64_t last_ms = 0;
    for (size_t i = 0; i < field->values_count; i++)
        if (field->values[i].ends_ms > last_ms)
            last_ms = field->values[i].ends_ms;
    return last_ms;
}

void plain_key_set (plain_key_t *self, uint8_t field, plain_value_t value, bool keep_ttl)
{
    plain_field_t *its = &self->fields[field];
    if (keep_ttl)
        value.ends_ms = its->values_count > 0 ? s_values_end (its) : PLAIN_NEVER;
    else if (field == 0 && !s_has_fields (self))
        self->ends_ms = PLAIN_NEVER;
    *its = (plain_field_t){.values = {value}, .values_count = 1};
}

void plain_key_remove (plain_key_t *self, uint8_t field)
{
    if (field == 0)
        *self = PLAIN_KEY_EMPTY;
    else
        self->fields[field] = (plain_field_t){0};
}

int64_t plain_key_add (plain_key_t *self, uint8_t field, int64_t amount, bool conditional)
{
    plain_field_t *its = &self->fields[field];
    its->has_counter = true;
    its->joins |= conditional;
    return its->count += amount;
}

void plain_key_expire (plain_key_t *self, uint64_t ends_ms)
{
    self->ends_ms = ends_ms;
    for (size_t i = 0; i < self->fields[0].values_count; i++)
        self->fields[0].values[i].ends_ms = PLAIN_NEVER;
}

/* ---- reads ---- */

uint64_t plain_key_field_ends (const plain_key_t *self, uint8_t field)
{
    const plain_field_t *its = &self->fields[field];
    uint64_t own_ms = its->has_counter ? PLAIN_NEVER : s_values_end (its);
    return MIN_OF (own_ms, self->ends_ms);
}

uint64_t plain_key_ends (const plain_key_t *self)
{
    uint64_t last_ms = 0;
    for (uint8_t field = 0; field < NAMES_FIELDS; field++)
        if (plain_key_field_ends (self, field) > last_ms)
            last_ms = plain_key_field_ends (self, field);
    return last_ms;
}

int64_t plain_key_sum (const plain_key_t *self, uint8_t field)
{
    const plain_field_t *its = &self->fields[field];
    return its->count + (its->values_count > 0 ? its->values[its->values_count - 1].number : 0);
}

bool plain_key_changes_within (const plain_key_t *self, uint64_t from_ms, uint64_t to_ms)
{
    for (const plain_field_t *field = self->fields; field < self->fields + NAMES_FIELDS; field++)
        for (size_t i = 0; i < field->values_count; i++)
            if (field->values[i].ends_ms >= from_ms && field->values[i].ends_ms <= to_ms)
                return true;
    return self->ends_ms >= from_ms && self->ends_ms <= to_ms;
}
