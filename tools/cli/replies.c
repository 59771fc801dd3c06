/*  replies.c - see replies.h. */
#include "replies.h"

#include <stdlib.h>

#include "messages/memory.h"

/*  Returns the name in the reply's field `node`, which is empty if there is none. */
static bytes_t s_node (const answer_t *answer)
{
    const field_t *field =
        answer->frame.size > 0 ? codec_field (answer->schema, "node", strlen ("node"), NULL) : NULL;
    return field ? *(const bytes_t *) ((const char *) &answer->other + field->offset)
                 : (bytes_t){0};
}

const answer_t *replies_find (const replies_t *self, bytes_t node)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (s_node (&self->items[i]), node))
            return &self->items[i];
    return NULL;
}

static bool s_is_new (const replies_t *self, const answer_t *answer)
{
    return s_node (answer).size > 0 && !replies_find (self, s_node (answer));
}

static answer_t *s_append (replies_t *self, const answer_t *answer)
{
    self->items = memory_grow (self->items, self->count, sizeof *self->items);
    self->items[self->count] = *answer;
    return &self->items[self->count++];
}

static void s_release (answer_t *item)
{
    if (item->frame.owner)
        answer_clear (item);
}

void replies_take (replies_t *self, answer_t *answer)
{
    if (!s_is_new (self, answer))
        return;
    s_append (self, answer);
    memset (answer, 0, sizeof *answer);
}

void replies_borrow (replies_t *self, const answer_t *answer)
{
    if (s_is_new (self, answer))
        s_append (self, answer)->frame = bytes_lend (answer->frame);
}

void replies_lead (replies_t *self, const answer_t *answer)
{
    replies_t all = {0};
    s_append (&all, answer)->frame = bytes_lend (answer->frame);
    for (size_t i = 0; i < self->count; i++)
        replies_take (&all, &self->items[i]);
    replies_clear (self);
    *self = all;
}

void replies_clear (replies_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_release (&self->items[i]);
    free (self->items);
    *self = (replies_t){0};
}
