/*  number.h - a value plus its counter, as every reader shows that sum; pure.
 *
 *  A *number* is a decimal integer of 64 bits, without `+` or a leading 0. A point and 1 to 17
 *  digits may follow, because an INCR that races with INCRBYFLOAT leaves a counter beside such a
 *  fraction. The sum is exact, and stops at the ends of 64 bits. The clients for Python and Node.js
 *  have the same rule.
 */
#ifndef CARTWHEEL_NUMBER_H
#define CARTWHEEL_NUMBER_H

#include "bytes.h"

constexpr uint64_t NUMBER_TEXT_BYTES = 40;

bool number_is_valid (bytes_t value);
/*  Returns the sum in digits, as a view of `room`. If the count is 0 or the value is no number, it
 *  returns a view of the value. */
bytes_t number_add (bytes_t value, int64_t count, uint8_t room[NUMBER_TEXT_BYTES]);

#endif
