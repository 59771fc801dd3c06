/*  text_file.c - see text_file.h. */
#include "text_file.h"

#include <string.h>

#include "utf8.h"

#define REPLACEMENT 0xfffdu /* half a pair stands for nothing */

typedef enum { BYTES, LITTLE, BIG } encoding_t; /* UTF-16 has its lower byte first, or last */

/*  Detects UTF-16 by its mark, or by the zero byte of an ASCII first character, which each
 *  configuration has. */
static encoding_t s_encoding (bytes_t file)
{
    if (file.size < 2 || file.size % 2 != 0)
        return BYTES;
    uint8_t first = file.data[0], second = file.data[1];
    if ((first == 0xff && second == 0xfe) || (first != 0 && first < 0x80 && second == 0))
        return LITTLE;
    if ((first == 0xfe && second == 0xff) || (first == 0 && second != 0 && second < 0x80))
        return BIG;
    return BYTES;
}

static uint32_t s_unit (bytes_t file, size_t at, encoding_t encoding)
{
    if (at + 2 > file.size)
        return 0;
    uint32_t low = file.data[at + (encoding == BIG)], high = file.data[at + (encoding == LITTLE)];
    return high << 8 | low;
}

/*  Converts UTF-16 to UTF-8. */
static bytes_t s_convert (bytes_t file, encoding_t encoding)
{
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    for (size_t i = 0; i < file.size; i += 2) {
        uint32_t number = s_unit (file, i, encoding);
        if (number >= 0xd800 && number < 0xe000) {
            uint32_t low = s_unit (file, i + 2, encoding);
            bool pair = number < 0xdc00 && low >= 0xdc00 && low < 0xe000;
            number = pair ? 0x10000 + ((number & 0x3ff) << 10 | (low & 0x3ff)) : REPLACEMENT;
            i += pair ? 2 : 0;
        }
        utf8_append (&text, number);
    }
    return buffer_take (&text);
}

/*  A carriage return that no newline follows ends a line too. */
static void s_end_lines (bytes_t text)
{
    for (size_t i = 0; i < text.size; i++) {
        size_t end = i;
        while (end < text.size && text.data[end] == '\r')
            end++;
        bool alone = end > i && (end == text.size || text.data[end] != '\n');
        for (; i < end; i++)
            if (alone)
                text.data[i] = '\n';
    }
}

bytes_t text_file_normalize (bytes_t file)
{
    encoding_t encoding = s_encoding (file);
    bytes_t text =
        encoding == BYTES ? bytes_copy (file.data, file.size) : s_convert (file, encoding);
    if (text.size >= 3 && memcmp (text.data, "\xef\xbb\xbf", 3) == 0) {
        text.size -= 3;
        memmove (text.data, text.data + 3, text.size);
    }
    s_end_lines (text);
    return text;
}
