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

bytes_t names_redis (uint32_t key, char *text, size_t size)
{
    snprintf (text, size, "redis-%u", key);
    return bytes_text (text);
}

bytes_t names_burst (uint32_t key, char *text, size_t size)
{
    snprintf (text, size, "burst-%u", key);
    return bytes_text (text);
}

static uint32_t s_number (bytes_t name, bytes_t prefix)
{
    uint32_t key = 0;
    for (size_t i = prefix.size; i < name.size; i++)
        key = key * 10 + name.data[i] - '0';
    return bytes_begin (name, prefix) ? key : UINT32_MAX;
}

uint32_t names_lock_number (bytes_t name)
{
    return s_number (name, bytes_text ("lock-"));
}

uint32_t names_redis_number (bytes_t name)
{
    return s_number (name, bytes_text ("redis-"));
}

uint32_t names_burst_number (bytes_t name)
{
    return s_number (name, bytes_text ("burst-"));
}

bool names_is_aside (bytes_t name)
{
    return names_lock_number (name) != UINT32_MAX || names_redis_number (name) != UINT32_MAX ||
           bytes_begin (name, bytes_text ("burst-")) ||
           bytes_equal (name, bytes_text (NAMES_SCENE));
}
