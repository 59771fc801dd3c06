/*  secret_line.c - see secret_line.h. */
#include "secret_line.h"

#include <errno.h>
#include <iconv.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

#define UTF8_MARK "\xef\xbb\xbf"

/*  `raw` begins with the mark. Its last character may be incomplete. */
static bool s_convert (char *raw, size_t raw_size, char *line, size_t size)
{
    iconv_t converter = iconv_open ("UTF-8", "UTF-16");
    if ((intptr_t) converter == -1)
        return false;
    size_t room = size - 1;
    bool good = iconv (converter, &raw, &raw_size, &line, &room) != (size_t) -1 || errno != EILSEQ;
    *line = 0;
    iconv_close (converter);
    return good;
}

bool secret_line_read (FILE *file, char *line, size_t size)
{
    size_t raw_size = 0, max_size = 2 * size + strlen (UTF8_MARK);
    char *raw = memory_new (max_size + 1, 1);
    bool wide = false;
    for (int byte; raw_size < max_size && (byte = getc (file)) != EOF;) {
        raw[raw_size++] = (char) byte;
        wide = !memcmp (raw, "\xff\xfe", 2) || !memcmp (raw, "\xfe\xff", 2);
        if (byte == '\n' && !wide) /* A pipe may stay open. */
            break;
    }
    bool marked = !strncmp (raw, UTF8_MARK, strlen (UTF8_MARK)), good = raw_size > 0;
    snprintf (line, size, "%s", raw + (marked ? strlen (UTF8_MARK) : 0));
    if (wide)
        good = s_convert (raw, raw_size, line, size);
    line[strcspn (line, "\r\n")] = 0;
    free (raw);
    return good;
}
