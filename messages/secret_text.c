/*  secret_text.c - see secret_text.h. */
#include "secret_text.h"

#include <string.h>

#define KEY_CHARS 43u   /* 32 bytes in base64 */
#define HIDDEN_CHARS 8u /* Fewer characters reveal nothing, and may be an ordinary name. */
#define DOTS_CHARS 3u

static bool s_is_base64 (uint8_t byte)
{
    return (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'z') ||
           (byte >= 'A' && byte <= 'Z') || byte == '-' || byte == '_';
}

/*  Returns the length of the base64 behind a head at this offset, or 0 if no head is there. */
static size_t s_body_chars (bytes_t text, size_t at)
{
    bytes_t rest = bytes_view (text.data + at, text.size - at);
    size_t end = SECRET_TEXT_HEAD_CHARS;
    if (text.data[at] != SECRET_HEAD[0] || (!bytes_begin (rest, bytes_text (SECRET_HEAD)) &&
                                            !bytes_begin (rest, bytes_text (TOKEN_HEAD))))
        return 0;
    while (end < rest.size && s_is_base64 (rest.data[end]))
        end++;
    return end - SECRET_TEXT_HEAD_CHARS;
}

bool secret_text_is_in (bytes_t text)
{
    for (size_t at = 0; at < text.size; at++)
        if (s_body_chars (text, at) >= KEY_CHARS)
            return true;
    return false;
}

char *secret_text_hide (char *text)
{
    size_t size = strlen (text);
    for (size_t at = 0; at < size; at++) {
        size_t chars = s_body_chars (bytes_view (text, size), at);
        if (chars < HIDDEN_CHARS)
            continue;
        char *body = text + at + SECRET_TEXT_HEAD_CHARS;
        memmove (body + DOTS_CHARS, body + chars, strlen (body + chars) + 1);
        memset (body, '.', DOTS_CHARS);
        size -= chars - DOTS_CHARS;
    }
    return text;
}
