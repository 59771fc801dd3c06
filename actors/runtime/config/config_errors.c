/*  config_errors.c - see config_errors.h. */
#include "config_errors.h"
#include "messages/memory.h"
#include "messages/secret_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/utf8.h"

void config_errors_init (config_errors_t *self)
{
    *self = (config_errors_t){.items = memory_new (LIMIT_MISTAKES_COUNT, sizeof (config_error_t))};
}

void config_errors_clear (config_errors_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        free (self->items[i].text);
    free (self->items);
    *self = (config_errors_t){.items = NULL};
}

void config_errors_add (config_errors_t *self, config_place_t place, const char *subject,
                        const char *sentence)
{
    if (self->count == LIMIT_MISTAKES_COUNT) {
        self->lost++;
        return;
    }
    char quoted[CONFIG_ERRORS_QUOTE_BYTES];
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text, "%s: %s", config_errors_quote (subject, quoted), sentence);
    self->items[self->count] =
        (config_error_t){.place = place, .order = self->count, .text = memory_string (text)};
    self->count++;
}

/*  The file before --set, each by number, and then as they came. */
static int s_compare (const void *a, const void *b)
{
    const config_error_t *left = a, *right = b;
    if (!left->place.override != !right->place.override)
        return left->place.override ? 1 : -1;
    if (left->place.line != right->place.line)
        return left->place.line < right->place.line ? -1 : 1;
    return left->order < right->order ? -1 : 1;
}

void config_errors_print (config_errors_t *self, const char *file, buffer_t *buffer)
{
    if (self->count > 1)
        qsort (self->items, self->count, sizeof *self->items, s_compare);
    for (size_t i = 0; i < self->count; i++) {
        const config_error_t *error = &self->items[i];
        char quoted[CONFIG_ERRORS_QUOTE_BYTES];
        if (error->place.origin)
            buffer_print (buffer, "%s: %s\n", config_errors_quote (error->place.origin, quoted),
                          error->text);
        else if (error->place.override)
            buffer_print (buffer, "--set %s: %s\n",
                          config_errors_quote (error->place.override, quoted), error->text);
        else
            buffer_print (buffer, "%s:%u: %s\n", file, error->place.line, error->text);
    }
    if (self->lost > 0)
        buffer_print (buffer, "%s:1: file: %zu more mistakes are not listed; fix these first\n",
                      file, self->lost);
}

size_t config_errors_character (const char *text)
{
    return *text ? utf8_character ((const uint8_t *) text, strnlen (text, 4), &(uint32_t){0}) : 0;
}

char *config_errors_quote (const char *text, char *out)
{
    size_t size = 0;
    const char *at = text;
    while (*at && size < CONFIG_ERRORS_QUOTE_BYTES - 16) {
        size_t bytes = utf8_shown ((const uint8_t *) at, strnlen (at, 4));
        if (bytes == 0) {
            size += (size_t) snprintf (out + size, 5, "\\x%02x", (unsigned char) *at);
            at++;
        } else {
            memcpy (out + size, at, bytes);
            size += bytes;
            at += bytes;
        }
    }
    snprintf (out + size, CONFIG_ERRORS_QUOTE_BYTES - size, "%s", *at ? "..." : "");
    return secret_text_hide (out);
}
