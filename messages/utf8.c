/*  utf8.c - see utf8.h. */
#include "utf8.h"

#define CODE_POINT_MAX 0x10ffffu

size_t utf8_character (const uint8_t *data, size_t size, uint32_t *number)
{
    static const uint32_t min[] = {0, 0, 0x80, 0x800, 0x10000}; /* overlong forms are invalid */
    uint8_t first = size > 0 ? data[0] : 0xff;
    size_t bytes = first < 0x80             ? 1
                   : (first & 0xe0) == 0xc0 ? 2
                   : (first & 0xf0) == 0xe0 ? 3
                   : (first & 0xf8) == 0xf0 ? 4
                                            : 0;
    if (bytes == 0 || bytes > size)
        return 0;
    *number = bytes == 1 ? first : first & (0x7fu >> bytes);
    for (size_t i = 1; i < bytes; i++) {
        if ((data[i] & 0xc0) != 0x80)
            return 0;
        *number = *number << 6 | (data[i] & 0x3f);
    }
    bool surrogate = *number >= 0xd800 && *number < 0xe000;
    return *number < min[bytes] || *number > CODE_POINT_MAX || surrogate ? 0 : bytes;
}

void utf8_append (buffer_t *to, uint32_t code)
{
    static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
    unsigned more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    buffer_append (to, &(uint8_t){(uint8_t) (leads[more] | code >> 6 * more)}, 1);
    while (more-- > 0)
        buffer_append (to, &(uint8_t){(uint8_t) (0x80 | (code >> 6 * more & 0x3f))}, 1);
}

size_t utf8_skip_ascii (bytes_t run, size_t offset)
{
    const uint64_t ones = UINT64_MAX / 0xff;
    for (uint64_t word; run.size - offset >= sizeof word; offset += sizeof word) {
        memcpy (&word, run.data + offset, sizeof word);
        if ((word | (word - ' ' * ones) | (word + ones)) & 0x80 * ones)
            break;
    }
    while (offset < run.size && run.data[offset] >= ' ' && run.data[offset] < 0x7f)
        offset++;
    return offset;
}

bool utf8_is_text (bytes_t run)
{
    uint32_t number;
    for (size_t i = 0, size; (i = utf8_skip_ascii (run, i)) < run.size; i += size)
        if ((size = utf8_character (run.data + i, run.size - i, &number)) == 0)
            return false;
    return true;
}

size_t utf8_shown (const uint8_t *data, size_t size)
{
    static const struct {
        uint32_t first, last;
    } hidden[] = {
        {0x00, 0x1f},        {0x7f, 0x9f},       {0xad, 0xad},     /* controls, the soft hyphen */
        {0x061c, 0x061c},    {0x180e, 0x180e},   {0x200b, 0x200b}, /* zero-width marks */
        {0x200e, 0x200f},    {0x2028, 0x202e},   {0x2060, 0x206f}, /* line ends, directions */
        {0xfe00, 0xfe0e},    {0xfeff, 0xfeff},   {0xfff0, 0xfffb},
        {0xfffe, 0xffff},    {0xe0000, 0xe0fff}, {0xe000, 0xf8ff}, /* tags, private characters */
        {0xf0000, 0x10ffff},
    };
    uint32_t number = 0;
    size_t bytes = utf8_character (data, size, &number);
    for (size_t i = 0; i < sizeof hidden / sizeof hidden[0]; i++)
        if (number >= hidden[i].first && number <= hidden[i].last)
            return 0;
    return bytes;
}

size_t utf8_length (const char *text)
{
    size_t count = 0;
    for (; *text; text++)
        count += ((uint8_t) *text & 0xc0) != 0x80;
    return count;
}

const char *utf8_skip (const char *text, size_t count)
{
    while (*text && ((*text & 0xc0) == 0x80 || count-- > 0))
        text++;
    return text;
}
