/*  resp.c - see resp.h. */
#include "resp.h"

#include <stdarg.h>
#include <stdckdint.h>
#include <stdio.h>
#include <sys/time.h>

#include "messages/limits.h"
#include "messages/secret_text.h"
#include "redis_score.h"

bytes_t resp_digits (uint8_t room[RESP_DIGITS_BYTES], int64_t number)
{
    size_t at = RESP_DIGITS_BYTES;
    uint64_t rest = number < 0 ? -(uint64_t) number : (uint64_t) number;
    do
        room[--at] = (uint8_t) ('0' + rest % 10);
    while (rest /= 10);
    if (number < 0)
        room[--at] = '-';
    return bytes_view (room + at, RESP_DIGITS_BYTES - at);
}

bool resp_read_integer (bytes_t word, int64_t *number)
{
    bool negative = word.size > 1 && word.data[0] == '-';
    *number = 0;
    if (word.size == 0 || (word.size > 1 && word.data[negative] == '0'))
        return false;
    for (size_t i = negative; i < word.size; i++) {
        int digit = word.data[i] - '0';
        if (digit < 0 || digit > 9 || ckd_mul (number, *number, 10) ||
            ckd_add (number, *number, negative ? -digit : digit))
            return false;
    }
    return true;
}

bool resp_is (bytes_t word, const char *name)
{
    for (size_t i = 0; i < word.size; i++) {
        int letter = word.data[i];
        if (!name[i] || name[i] != (letter >= 'A' && letter <= 'Z' ? letter | 0x20 : letter))
            return false;
    }
    return !name[word.size];
}

static void s_line (resp_t *self, const char *head, bytes_t text)
{
    buffer_append (&self->buffer, head, strlen (head));
    buffer_append (&self->buffer, text.data, text.size);
    buffer_append (&self->buffer, "\r\n", 2);
}

static void s_number (resp_t *self, const char *head, int64_t number)
{
    uint8_t room[RESP_DIGITS_BYTES];
    s_line (self, head, resp_digits (room, number));
}

void resp_status (resp_t *self, const char *text)
{
    s_line (self, "+", bytes_text (text));
}

bool resp_error (resp_t *self, const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    secret_text_hide (text);
    for (char *at = text; *at; at++) /* a quoted word must not end the line */
        if (*at < ' ' || *at > '~')
            *at = ' ';
    s_line (self, "-", bytes_text (text));
    return false;
}

void resp_line (resp_t *self, const char *head, const char *text)
{
    size_t at = self->buffer.size;
    s_line (self, head, bytes_text (text));
    for (; at + 2 < self->buffer.size; at++)
        if (self->buffer.data[at] == '\r' || self->buffer.data[at] == '\n')
            self->buffer.data[at] = ' ';
}

bytes_t resp_refusal (const resp_t *self)
{
    static const char code[] = "-" RESP_REFUSED;
    size_t head = sizeof code - 1;
    if (self->buffer.size < head + 2 || memcmp (self->buffer.data, code, head) != 0)
        return (bytes_t){0};
    return bytes_view (self->buffer.data + head, self->buffer.size - head - 2);
}

void resp_time (resp_t *self)
{
    uint8_t room[RESP_DIGITS_BYTES];
    struct timeval now;
    gettimeofday (&now, NULL);
    resp_array (self, 2);
    resp_bulk (self, resp_digits (room, now.tv_sec));
    resp_bulk (self, resp_digits (room, now.tv_usec));
}

void resp_integer (resp_t *self, int64_t number)
{
    s_number (self, ":", number);
}

void resp_score (resp_t *self, double score)
{
    char room[REDIS_SCORE_BYTES];
    if (self->resp3)
        s_line (self, ",", redis_score_print (room, score));
    else
        resp_bulk (self, redis_score_print (room, score));
}

void resp_bulk (resp_t *self, bytes_t bytes)
{
    s_number (self, "$", (int64_t) bytes.size);
    s_line (self, "", bytes);
}

void resp_text (resp_t *self, const char *text)
{
    resp_bulk (self, bytes_text (text));
}

void resp_texts (resp_t *self, const char *const *texts)
{
    while (*texts)
        resp_text (self, *texts++);
}

void resp_verbatim (resp_t *self, bytes_t text)
{
    const char *format = self->resp3 ? "txt:" : "";
    s_number (self, self->resp3 ? "=" : "$", (int64_t) (strlen (format) + text.size));
    s_line (self, format, text);
}

void resp_null (resp_t *self)
{
    s_line (self, self->resp3 ? "_" : "$-1", (bytes_t){0});
}

void resp_null_array (resp_t *self)
{
    s_line (self, self->resp3 ? "_" : "*-1", (bytes_t){0});
}

void resp_array (resp_t *self, size_t count)
{
    s_number (self, "*", (int64_t) count);
}

void resp_map (resp_t *self, size_t count)
{
    s_number (self, self->resp3 ? "%" : "*", (int64_t) (self->resp3 ? count : 2 * count));
}

void resp_set (resp_t *self, size_t count)
{
    s_number (self, self->resp3 ? "~" : "*", (int64_t) count);
}

void resp_append (resp_t *self, const resp_t *other)
{
    buffer_append (&self->buffer, other->buffer.data, other->buffer.size);
    self->buffer.overflowed |= other->buffer.overflowed;
}
