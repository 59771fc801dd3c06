/*  float_sum.c - see float_sum.h. */
#include "float_sum.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

/* This is Redis's limit; the largest sum has 4,933 digits before its point. */
constexpr uint64_t TEXT_BYTES = 5120;
#define NO_FLOAT "ERR value is not a valid float"

static bool s_read (bytes_t word, long double *number)
{
    char text[TEXT_BYTES], *end;
    if (word.size == 0 || word.size >= sizeof text || isspace (word.data[0]))
        return false;
    memcpy (text, word.data, word.size);
    text[word.size] = '\0';
    errno = 0;
    *number = strtold (text, &end);
    bool out_of_range = errno == ERANGE && (isinf (*number) || *number == 0);
    return end == text + word.size && !out_of_range && !isnan (*number);
}

/*  Writes 17 decimals, without an exponent or trailing zeros. */
static bytes_t s_write (long double number, char room[TEXT_BYTES])
{
    size_t size = (size_t) snprintf (room, TEXT_BYTES, "%.17Lf", number);
    while (room[size - 1] == '0')
        size--;
    bytes_t text = bytes_view (room, size - (room[size - 1] == '.'));
    return bytes_equal (text, bytes_text ("-0")) ? bytes_text ("0") : text;
}

bool float_sum_read_amount (action_t *action, long double *amount)
{
    return s_read (action->words[action->count - 1], amount) ||
           resp_error (&action->reply, NO_FLOAT);
}

void float_sum_add (action_t *action, key_copy_t *key, key_type_t type, bytes_t name,
                    long double amount)
{
    uint8_t shown[RESP_DIGITS_BYTES];
    char room[TEXT_BYTES];
    const item_t *item = key_copy_find (key, name);
    long double before = 0;
    if (item && !s_read (key_copy_show (item, shown), &before)) {
        resp_error (&action->reply, type == KEY_HASH ? "ERR hash value is not a float" : NO_FLOAT);
        return;
    }
    if (!isfinite (before + amount)) {
        resp_error (&action->reply, "ERR increment would produce NaN or Infinity");
        return;
    }
    bytes_t sum = s_write (before + amount, room);
    if (!action_check_size (action, sum.size))
        return;
    key_copy_put_sum (key, type, name, bytes_copy (sum.data, sum.size));
    resp_bulk (&action->reply, sum);
}
