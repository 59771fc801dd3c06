/*  redis_choice.c - see redis_choice.h. */
#include "redis_choice.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"

static redis_prefixes_t s_read (const options_t *options, const char *name)
{
    redis_prefixes_t list = {.count = options_given (options, name)};
    list.items = memory_new (list.count, sizeof *list.items);
    for (size_t i = 0; i < list.count; i++)
        list.items[i] = options_nth (options, name, i);
    return list;
}

redis_choice_t redis_choice_read (const options_t *options)
{
    return (redis_choice_t){s_read (options, "--prefix"), s_read (options, "--exclude"),
                            s_read (options, "--exclude-key")};
}

void redis_choice_clear (redis_choice_t *self)
{
    free (self->included.items);
    free (self->excluded.items);
    free (self->names.items);
    *self = (redis_choice_t){0};
}

bool redis_choice_is_all (const redis_choice_t *self)
{
    return self->included.count + self->excluded.count + self->names.count == 0;
}

static bool s_has (const redis_prefixes_t *list, bytes_t name)
{
    for (size_t i = 0; i < list->count; i++)
        if (key_begins (name, list->items[i]))
            return true;
    return false;
}

static bool s_has_name (const redis_prefixes_t *list, bytes_t name)
{
    for (size_t i = 0; i < list->count; i++) {
        AUTO (bytes_clear) bytes_t read = key_read (list->items[i]);
        if (bytes_equal (name, read) || bytes_equal (name, bytes_text (list->items[i])))
            return true;
    }
    return false;
}

bool redis_choice_has (const redis_choice_t *self, bytes_t name)
{
    return (self->included.count == 0 || s_has (&self->included, name)) &&
           !s_has (&self->excluded, name) && !s_has_name (&self->names, name);
}

bytes_t redis_choice_tracked (const redis_choice_t *self, size_t index)
{
    bytes_t prefix = key_read_prefix (self->included.items[index]);
    for (size_t i = 0; i < self->included.count; i++) {
        AUTO (bytes_clear) bytes_t other = key_read_prefix (self->included.items[i]);
        if (bytes_begin (prefix, other) && (other.size < prefix.size || i < index))
            bytes_clear (&prefix);
    }
    return prefix;
}
