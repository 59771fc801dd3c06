/*  names.c - see names.h. */
#include "names.h"

#include <stdio.h>

bytes_t names_key (uint32_t key, char *text, size_t size)
{
    snprintf (text, size, "key-%u", key);
    return bytes_text (text);
}

bytes_t names_field (uint8_t field)
{
    static const char *const names[NAMES_FIELDS] = {"", "milk", "eggs", "tea"};
    return bytes_text (names[field]);
}

uint32_t names_key_number (const sim_t *sim, bytes_t name)
{
    char text[32];
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        if (bytes_equal (name, names_key (key, text, sizeof text)))
            return key;
    return UINT32_MAX;
}

bytes_t names_lock (uint32_t key, char *text, size_t size)
{
    snprintf (text, size, "lock-%u", key);
    return bytes_text (text);
}

bool names_is_lock (bytes_t name)
{
    return bytes_begin (name, bytes_text ("lock-"));
}

uint32_t names_lock_number (bytes_t name)
{
    uint32_t key = 0;
    for (size_t i = sizeof "lock-" - 1; i < name.size; i++)
        key = key * 10 + name.data[i] - '0';
    return names_is_lock (name) ? key : UINT32_MAX;
}
