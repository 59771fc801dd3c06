/*  refusal_log.c - see refusal_log.h. */
#include "refusal_log.h"

#include <ctype.h>

#include "tools/cli/command.h"

#define OTHER "other"

static refused_command_t *s_open (refusal_log_t *self, bytes_t command, bool known)
{
    refused_command_t fresh = {0};
    for (size_t i = 0; i < command.size && i + 1 < sizeof fresh.name; i++) {
        int letter = command.data[i];
        fresh.name[i] = (char) (isascii (letter) && isalnum (letter) ? tolower (letter) : '_');
    }
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->commands[i].name, fresh.name))
            return &self->commands[i];
    bool fits = command.size > 0 && self->count + 1 < REFUSAL_LOG_COUNT &&
                (known || self->unknown_count < REFUSAL_LOG_UNKNOWN_COUNT);
    if (!fits && strcmp (fresh.name, OTHER) != 0)
        return s_open (self, bytes_text (OTHER), true);
    self->unknown_count += !known;
    self->commands[self->count] = fresh;
    return &self->commands[self->count++];
}

/*  Reasons that differ only in their numbers are one kind. */
static uint32_t s_hash (bytes_t reason)
{
    uint32_t hash = 0;
    for (size_t i = 0; i < reason.size; i++)
        if (isalpha (reason.data[i]))
            hash = 31 * hash + (uint32_t) tolower (reason.data[i]);
    return hash | 1u << 31;
}

void refusal_log_note (refusal_log_t *self, bytes_t command, bool known, bytes_t reason)
{
    refused_command_t *refused = s_open (self, command, known);
    uint32_t hash = s_hash (reason);
    refused->count++;
    for (size_t i = 0; i < REFUSAL_LOG_REASONS_COUNT && refused->reasons[i] != hash; i++)
        if (refused->reasons[i] == 0) {
            refused->reasons[i] = hash;
            command_say ("refused %s: %.*s", refused->name, (int) reason.size,
                         (const char *) reason.data);
            return;
        }
}
