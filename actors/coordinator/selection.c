/*  selection.c - see selection.h. */
#include "selection.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/request.h"
#include "core/bytes_map.h"
#include "core/key/key_expiry.h"

#define NAMED (1u << 31) /* This bit in a field's sibling count means that `only` names it. */

typedef struct {
    request_t request;
    bytes_map_t fields;
    count_t *omitted;
} selection_t;

static void s_omit (selection_t *self, bytes_t name)
{
    const key_name_list_t *prefixes = &self->request.prefixes;
    self->omitted[0].count++;
    for (size_t i = 0; i < prefixes->count; i++)
        self->omitted[1 + i].count += bytes_begin (name, prefixes->items[i].bytes);
}

/*  Counts as omitted each field that the request does not name, and that has only one live value.
 *  That spares most fields the sorting. Returns the other siblings; the caller frees the list. */
static sibling_list_t s_omit_simple (selection_t *self, const object_t *object, uint64_t wall_ms)
{
    const sibling_list_t *all = &object->siblings;
    sibling_list_t rest = {0};
    uint32_t **counts = (uint32_t **) memory_new (all->count, sizeof *counts);
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    for (size_t i = 0; i < all->count; i++)
        if (all->items[i].field.size > 0) {
            counts[i] = bytes_map_add (&self->fields, all->items[i].field, 0);
            ++*counts[i];
        }
    for (size_t i = 0; i < all->count; i++) {
        const sibling_t *sibling = &all->items[i];
        if (counts[i] != NULL && *counts[i] == 1 && sibling_is (sibling, KIND_VALUE) &&
            key_expiry_visible_until (&ends, sibling) > wall_ms)
            s_omit (self, sibling->field);
        else {
            rest.items = memory_grow (rest.items, rest.count, sizeof *rest.items);
            rest.items[rest.count++] = *sibling;
        }
    }
    free ((void *) counts);
    return rest;
}

static void s_omit_value (get_reply_t *got)
{
    if (got->values.count > 0 || HAS (get_reply, got, count))
        GIVE (get_reply, got, has_value, true);
    got->values.count = got->times.count = 0;
    got->has &= ~CODEC_BIT (get_reply, count);
}

bool selection_show (bytes_t frame, const object_t *object, reader_view_t *view, get_reply_t *got)
{
    char why[LIMIT_SENTENCE_BYTES];
    selection_t self;
    request_decode (frame, &self.request, why, sizeof why);
    const key_name_list_t *names = &self.request.only;
    size_t counts = 1 + self.request.prefixes.count, kept = 0;
    self.omitted = memory_new (counts, sizeof *self.omitted);
    GIVE (get_reply, got, omitted, ((count_list_t){self.omitted, counts}));
    bytes_map_init (&self.fields, names->count + object->siblings.count);
    for (size_t i = 0; i < names->count; i++)
        bytes_map_add (&self.fields, names->items[i].bytes, NAMED);
    if (!bytes_map_has (&self.fields, bytes_text ("")))
        s_omit_value (got);

    object_t rest = {.siblings = s_omit_simple (&self, object, view->wall_ms)};
    view_fields (&rest, view, &got->fields);
    for (size_t i = 0; i < got->fields.count; i++) {
        field_values_t *field = &got->fields.items[i];
        if (*bytes_map_add (&self.fields, field->name, 0) >= NAMED)
            got->fields.items[kept++] = *field;
        else {
            s_omit (&self, field->name);
            codec_clear (&field_values_schema, field);
        }
    }
    got->fields.count = kept;
    free (rest.siblings.items);
    bytes_map_clear (&self.fields);
    request_clear (&self.request);
    return got->has_value || self.omitted[0].count > 0;
}
