/*  warnings.c - see warnings.h. */
#include "warnings.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

void warnings_add (warnings_t *self, char *sentence)
{
    AUTO_FREE char *text = print_text (bytes_text (sentence), false);
    free (sentence);
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->items[i], text))
            return;
    self->items = memory_grow (self->items, self->count, sizeof *self->items);
    self->items[self->count++] = AUTO_TAKE (text);
}

static void s_free (warnings_t self)
{
    for (size_t i = 0; i < self.count; i++)
        free (self.items[i]);
    free (self.items);
}

void warnings_attach (warnings_t self, json_t *document, const char *name)
{
    json_auto_t *sentences = json_array ();
    for (size_t i = 0; i < self.count; i++)
        json_array_append_new (sentences, json_string (self.items[i]));
    if (self.count > 0)
        json_object_set (document, name, sentences);
    s_free (self);
}

void warnings_print (warnings_t self, FILE *out)
{
    for (size_t i = 0; i < self.count; i++)
        fprintf (out, "warning: %s\n", self.items[i]);
    s_free (self);
}
