/*  resp_parser.c - see resp_parser.h. */
#include "resp_parser.h"

#include <ctype.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/resp.h"

constexpr uint64_t SIZE_BYTES = 4;
constexpr uint64_t LINE_BYTES = 65'536;
constexpr uint64_t BEFORE_AUTH_BYTES = 16'384;
constexpr uint64_t KEPT_BYTES = 4096; /* of each buffer, between commands */
constexpr uint64_t MIN_BYTES = 6;     /* of a word in an array */
#define TLS_HANDSHAKE 0x16

void resp_parser_init (resp_parser_t *self)
{
    *self = (resp_parser_t){0};
    buffer_init (&self->line, LINE_BYTES);
    buffer_init (&self->words, LIMIT_REDIS_REQUEST_BYTES);
}

void resp_parser_clear (resp_parser_t *self)
{
    buffer_clear (&self->line);
    buffer_clear (&self->words);
}

static void s_empty (buffer_t *buffer)
{
    if (buffer->capacity > KEPT_BYTES)
        buffer_clear (buffer);
    buffer->size = 0;
}

static void s_begin_word (resp_parser_t *self, size_t size)
{
    uint8_t head[SIZE_BYTES];
    bytes_write_number (head, size, SIZE_BYTES);
    buffer_append (&self->words, head, sizeof head);
    self->count++;
}

/* ---- inline commands ---- */

/*  The byte for which the text after a backslash stands. */
static uint8_t s_unescape (bytes_t line, size_t *at)
{
    static const char letters[] = "nrtba", meant[] = "\n\r\t\b\a";
    const uint8_t *text = line.data + (*at)++;
    if (text[0] == 'x' && *at + 2 <= line.size && isxdigit (text[1]) && isxdigit (text[2])) {
        *at += 2;
        return (uint8_t) strtoul ((char[]){(char) text[1], (char) text[2], 0}, NULL, 16);
    }
    const char *letter = memchr (letters, text[0], sizeof letters - 1);
    return letter ? (uint8_t) meant[letter - letters] : text[0];
}

/*  Appends the word at `at`. Returns whether its quotes are balanced. */
static bool s_take_word (buffer_t *words, bytes_t line, size_t *at)
{
    uint8_t quote = 0;
    while (*at < line.size && (quote || !isspace (line.data[*at]))) {
        uint8_t byte = line.data[(*at)++];
        if (quote && byte == quote)
            return *at == line.size || isspace (line.data[*at]);
        if (!quote && (byte == '"' || byte == '\'')) {
            quote = byte;
            continue;
        }
        if (quote && byte == '\\' && *at < line.size && (quote == '"' || line.data[*at] == quote))
            byte = s_unescape (line, at);
        buffer_append (words, &byte, 1);
    }
    return !quote;
}

static bool s_is_http (bytes_t line)
{
    bytes_t head = bytes_view (line.data, MIN_OF (line.size, 5));
    const uint8_t *blank = memchr (line.data, ' ', line.size);
    return resp_is (head, "post ") || resp_is (head, "host:") ||
           (blank && blank[1] == '/' && memmem (line.data, line.size, " HTTP/1.", 8));
}

static const char *s_take_inline (resp_parser_t *self, bytes_t line)
{
    if (s_is_http (line))
        return "this port does not serve HTTP; `cartwheel http` does";
    for (size_t at = 0; at < line.size; at++) {
        if (isspace (line.data[at]))
            continue;
        s_begin_word (self, 0);
        size_t begin = self->words.size;
        if (!s_take_word (&self->words, line, &at))
            return "unbalanced quotes in request";
        bytes_write_number (self->words.data + begin - SIZE_BYTES, self->words.size - begin,
                            SIZE_BYTES);
    }
    return NULL;
}

/* ---- arrays ---- */

static const char *s_check_size (const resp_parser_t *self)
{
    size_t min = self->bytes + self->missing * MIN_BYTES;
    if (self->before_auth && min > BEFORE_AUTH_BYTES)
        return "a request before AUTH has at most 16 KiB";
    return min > LIMIT_REDIS_REQUEST_BYTES ? "a request has at most 32 MiB" : NULL;
}

/*  Takes a whole line, with its LF. Returns an error, or NULL. */
static const char *s_take_line (resp_parser_t *self, bytes_t line)
{
    if (self->missing == 0 && line.data[0] != '*')
        return s_take_inline (self, line);
    int64_t number;
    bool valid = line.size > 3 && line.data[line.size - 2] == '\r' &&
                 resp_read_integer (bytes_view (line.data + 1, line.size - 3), &number);
    if (self->missing == 0) {
        if (!valid || number > LIMIT_REDIS_WORDS_COUNT)
            return "invalid multibulk length; a request has at most 1048576 words";
        self->missing = (size_t) MAX_OF (number, 0);
        self->bytes = line.size;
        return s_check_size (self);
    }
    if (line.data[0] != '$')
        return "expected '$'";
    if (!valid || number < 0)
        return "invalid bulk length";
    self->left = (size_t) MIN_OF (number, (int64_t) LIMIT_REDIS_REQUEST_BYTES) + 2;
    self->bytes += line.size + self->left;
    self->missing--;
    s_begin_word (self, self->left - 2);
    return s_check_size (self);
}

static size_t s_feed_line (resp_parser_t *self, bytes_t input)
{
    const uint8_t *end = memchr (input.data, '\n', input.size);
    size_t size = end ? (size_t) (end + 1 - input.data) : input.size;
    if (self->line.size == 0 && input.data[0] == TLS_HANDSHAKE)
        self->error = "this port has no TLS; the gateway needs --tls-certificate for that";
    else if (buffer_append (&self->line, input.data, size))
        self->error = "too big inline request; a line has at most 64 KiB";
    else if (end) {
        self->error = s_take_line (self, buffer_view (&self->line));
        s_empty (&self->line);
    }
    return size;
}

static size_t s_feed_word (resp_parser_t *self, bytes_t input)
{
    size_t size = self->left > 2 ? MIN_OF (self->left - 2, input.size) : 1;
    if (self->left > 2)
        buffer_append (&self->words, input.data, size);
    else if (input.data[0] != (self->left == 2 ? '\r' : '\n'))
        self->error = "a bulk string does not end with CRLF";
    self->left -= size;
    return size;
}

static words_t s_deliver (resp_parser_t *self)
{
    words_t words = {.count = self->count,
                     .bytes = self->count * sizeof (bytes_t) + self->words.size};
    words.items = memory_resize (NULL, words.bytes, 1);
    uint8_t *at = memcpy (words.items + words.count, self->words.data, self->words.size);
    for (size_t i = 0; i < words.count; i++) {
        words.items[i] =
            (bytes_t){.data = at + SIZE_BYTES, .size = bytes_read_number (at, SIZE_BYTES)};
        at += SIZE_BYTES + words.items[i].size;
    }
    self->count = 0;
    s_empty (&self->words);
    return words;
}

bool resp_parser_is_midway (const resp_parser_t *self)
{
    return self->line.size > 0 || self->missing > 0 || self->left > 0;
}

size_t resp_parser_feed (resp_parser_t *self, bytes_t input, words_t *words)
{
    size_t taken = 0;
    *words = (words_t){0};
    while (taken < input.size && !self->error && words->count == 0) {
        bytes_t rest = {.data = input.data + taken, .size = input.size - taken};
        taken += self->left > 0 ? s_feed_word (self, rest) : s_feed_line (self, rest);
        if (!self->error && self->count > 0 && self->missing == 0 && self->left == 0)
            *words = s_deliver (self);
    }
    return taken;
}
