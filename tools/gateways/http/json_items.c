/*  json_items.c - see json_items.h. */
#include "json_items.h"

#include <assert.h>
#include <stdio.h>

static bool s_is_space (uint8_t byte)
{
    return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n';
}

static bytes_t s_after (bytes_t text, size_t size)
{
    return bytes_view (text.data + size, text.size - size);
}

static bytes_t s_trim (bytes_t text)
{
    while (text.size > 0 && s_is_space (text.data[0]))
        text = s_after (text, 1);
    while (text.size > 0 && s_is_space (text.data[text.size - 1]))
        text.size--;
    return text;
}

typedef struct {
    size_t size;   /* up to the comma behind it, or to the end of the text */
    size_t values; /* It has no more than these. */
} extent_t;

/*  Measures the first item. Each value but the first follows a comma or an opening bracket. */
static extent_t s_measure (bytes_t text)
{
    size_t values = 1;
    ptrdiff_t depth = 0;
    bool quoted = false;
    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte = text.data[i];
        if (byte == '"')
            quoted = !quoted;
        else if (quoted)
            i += byte == '\\';
        else if (byte == ',' && depth == 0)
            return (extent_t){i, values};
        else {
            bool opens = byte == '[' || byte == '{';
            values += opens || byte == ',';
            depth += opens - (byte == ']' || byte == '}');
        }
    }
    return (extent_t){text.size, values};
}

int json_items_open (json_items_t *self, bytes_t text, size_t min, size_t max)
{
    *self = (json_items_t){};
    text = s_trim (text);
    if (text.size < 2 || text.data[0] != '[' || text.data[text.size - 1] != ']')
        return -1;
    self->rest = text = s_trim (bytes_view (text.data + 1, text.size - 2));
    for (bool more = text.size > 0; more; self->count++) {
        if (self->count == max) {
            snprintf (self->error, sizeof self->error, "it has more");
            return -1;
        }
        extent_t item = s_measure (text);
        if (item.values > JSON_ITEMS_VALUES_COUNT) {
            snprintf (self->error, sizeof self->error, "item %zu has over %u values", self->count,
                      JSON_ITEMS_VALUES_COUNT);
            return -1;
        }
        more = item.size < text.size;
        text = s_after (text, item.size + more);
    }
    return self->count >= min ? 0 : -1;
}

json_t *json_items_next (json_items_t *self)
{
    assert (self->taken < self->count);
    size_t size = s_measure (self->rest).size;
    json_error_t error;
    json_t *item = json_loadb ((const char *) self->rest.data, size,
                               JSON_DECODE_ANY | JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, &error);
    if (!item) {
        snprintf (self->error, sizeof self->error, "item %zu is not valid: %s", self->taken,
                  error.text);
        return NULL;
    }
    self->taken++;
    self->rest = s_after (self->rest, size + (size < self->rest.size));
    return item;
}
