/*  number.c - see number.h. */
#include "number.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

#define FRACTION_DIGITS 17
#define ONE INT64_C (100000000000000000) /* in the unit of a fraction */

/*  Both parts have the number's sign. */
typedef struct {
    int64_t whole, fraction;
} number_t;

/*  Reads the digits from `*at` on. Returns how many there are, or 0 if they overflow. */
static size_t s_read_digits (bytes_t text, size_t *at, int sign, int64_t *number)
{
    size_t first = *at;
    for (; *at < text.size && text.data[*at] >= '0' && text.data[*at] <= '9'; ++*at)
        if (*at - first == NUMBER_TEXT_BYTES || ckd_mul (number, *number, 10) ||
            ckd_add (number, *number, sign * (text.data[*at] - '0')))
            return 0;
    return *at - first;
}

static bool s_read (bytes_t text, number_t *number)
{
    bool negative = text.size > 0 && text.data[0] == '-';
    int sign = negative ? -1 : 1;
    size_t at = negative, digits = s_read_digits (text, &at, sign, &number->whole);
    if (digits == 0 || (digits > 1 && text.data[negative] == '0'))
        return false;
    if (at == text.size)
        return !negative || number->whole != 0;
    if (text.data[at++] != '.')
        return false;
    digits = s_read_digits (text, &at, sign, &number->fraction);
    if (digits == 0 || digits > FRACTION_DIGITS || at < text.size)
        return false;
    for (; digits < FRACTION_DIGITS; digits++)
        number->fraction *= 10;
    return true;
}

static bytes_t s_write (number_t number, char *room)
{
    bool minus_zero = number.whole == 0 && number.fraction < 0;
    int size =
        snprintf (room, NUMBER_TEXT_BYTES, "%s%" PRId64, minus_zero ? "-" : "", number.whole);
    if (number.fraction != 0) {
        size += snprintf (room + size, NUMBER_TEXT_BYTES - (size_t) size, ".%0*lld",
                          FRACTION_DIGITS, llabs (number.fraction));
        while (room[size - 1] == '0')
            size--;
    }
    return bytes_view (room, (size_t) size);
}

bool number_is_valid (bytes_t value)
{
    return s_read (value, &(number_t){0});
}

bytes_t number_add (bytes_t value, int64_t count, uint8_t room[NUMBER_TEXT_BYTES])
{
    number_t sum = {0};
    if (count == 0 || !s_read (value, &sum))
        return bytes_lend (value);
    if (ckd_add (&sum.whole, sum.whole, count))
        sum = (number_t){count < 0 ? INT64_MIN : INT64_MAX, 0};
    else if (sum.whole > 0 && sum.fraction < 0)
        sum = (number_t){sum.whole - 1, sum.fraction + ONE};
    else if (sum.whole < 0 && sum.fraction > 0)
        sum = (number_t){sum.whole + 1, sum.fraction - ONE};
    return s_write (sum, (char *) room);
}
