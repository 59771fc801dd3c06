/*  escape.c - see escape.h. */
#include "escape.h"

#include <assert.h>
#include <stdio.h>

#include "utf8.h"

#define HEX_CHARS 4u /* of \xNN */

static char *s_escape (bytes_t text, bool keeps_newlines, char *out, size_t size)
{
    assert (size > 0);
    size_t used = 0;
    for (size_t i = 0, shown; i < text.size; i += shown > 0 ? shown : 1) {
        bool kept = keeps_newlines && text.data[i] == '\n';
        shown = kept ? 1 : utf8_shown (text.data + i, text.size - i);
        size_t needed = shown > 0 ? shown : HEX_CHARS;
        if (needed >= size - used)
            break;
        if (shown > 0)
            memcpy (out + used, text.data + i, shown);
        else
            snprintf (out + used, HEX_CHARS + 1, "\\x%02x", text.data[i]);
        used += needed;
    }
    out[used] = '\0';
    return out;
}

char *escape_text (bytes_t text, char *out, size_t size)
{
    return s_escape (text, false, out, size);
}

char *escape_lines (bytes_t text, char *out, size_t size)
{
    return s_escape (text, true, out, size);
}

static bool s_is_plain (bytes_t text)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                "0123456789_-.,:/@+";
    for (size_t i = 0; i < text.size; i++)
        if (!memchr (plain, text.data[i], sizeof plain - 1))
            return false;
    return text.size > 0;
}

char *escape_word (bytes_t text, char *out, size_t size)
{
    assert (size >= ESCAPE_WORD_BYTES (text.size));
    if (s_is_plain (text))
        return escape_text (text, out, size);
    size_t used = 0;
    out[used++] = '\'';
    for (size_t i = 0, shown; i < text.size; i += shown > 0 ? shown : 1) {
        const char *at = (const char *) text.data + i;
        shown = utf8_shown (text.data + i, text.size - i);
        if (shown == 0)
            used += (size_t) snprintf (out + used, size - used, "'$'\\x%02x''", text.data[i]);
        else if (*at == '\'')
            used += (size_t) snprintf (out + used, size - used, "'\\''");
        else
            used += (size_t) snprintf (out + used, size - used, "%.*s", (int) shown, at);
    }
    snprintf (out + used, size - used, "'");
    return out;
}
