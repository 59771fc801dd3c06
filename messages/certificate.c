/*  certificate.c - see certificate.h. */
#include "certificate.h"

#include <string.h>

static const char s_digits[] =
    "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";

void certificate_encode (const uint8_t key[LIMIT_PUBLIC_KEY_BYTES],
                         char text[CERTIFICATE_KEY_CHARS + 1])
{
    char *next = text;
    for (size_t i = 0; i < LIMIT_PUBLIC_KEY_BYTES; i += 4, next += 5) {
        uint64_t number = bytes_read_number (key + i, 4);
        for (size_t digit = 5; digit > 0; digit--, number /= 85)
            next[digit - 1] = s_digits[number % 85];
    }
    *next = '\0';
}

int certificate_decode (bytes_t text, uint8_t key[LIMIT_PUBLIC_KEY_BYTES])
{
    if (text.size != CERTIFICATE_KEY_CHARS)
        return -1;
    for (size_t i = 0; i < LIMIT_PUBLIC_KEY_BYTES; i += 4) {
        uint64_t number = 0;
        for (size_t digit = 0; digit < 5; digit++) {
            uint8_t byte = text.data[i / 4 * 5 + digit];
            const char *found = byte ? strchr (s_digits, byte) : NULL;
            if (!found)
                return -1;
            number = number * 85 + (uint64_t) (found - s_digits);
        }
        if (number > UINT32_MAX)
            return -1;
        bytes_write_number (key + i, number, 4);
    }
    return 0;
}

/*  The value after `name =` on a line, without quotes; no data for any other line. */
static bytes_t s_value (bytes_t line, const char *name)
{
    const char *data = (const char *) line.data, *end = data + line.size;
    while (data < end && (*data == ' ' || *data == '\t'))
        data++;
    size_t size = strlen (name);
    if ((size_t) (end - data) < size || memcmp (data, name, size) != 0)
        return bytes_view (NULL, 0);
    data += size;
    while (data < end && strchr (" \t", *data))
        data++;
    if (data == end || *data != '=')
        return bytes_view (NULL, 0);
    data++;
    while (data < end && strchr (" \t\"'", *data))
        data++;
    while (end > data && strchr (" \t\r\"'", end[-1]))
        end--;
    return bytes_view (data, (size_t) (end - data));
}

int certificate_parse (bytes_t text, certificate_t *self)
{
    *self = (certificate_t){.has_secret_key = false};
    bool found = false;
    while (text.size > 0) {
        const uint8_t *newline = memchr (text.data, '\n', text.size);
        size_t size = newline ? (size_t) (newline - text.data) : text.size;
        bytes_t line = bytes_view (text.data, size);
        bytes_t open = s_value (line, "public-key"), closed = s_value (line, "secret-key");
        if (open.data && certificate_decode (open, self->public_key) != 0)
            return -1;
        if (closed.data && certificate_decode (closed, self->secret_key) != 0)
            return -1;
        found = found || open.data;
        self->has_secret_key = self->has_secret_key || closed.data;
        size += newline != NULL;
        text = bytes_view (text.data + size, text.size - size);
    }
    return found ? 0 : -1;
}
