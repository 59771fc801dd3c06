/*  float_sum.h - the arithmetic of INCRBYFLOAT and HINCRBYFLOAT; pure.
 *
 *  It uses `long double`, as Redis does, so the digits are those of Redis on the same kind of CPU.
 *  A counter cannot hold a fraction, so the sum replaces the item's value and counter.
 */
#ifndef CARTWHEEL_FLOAT_SUM_H
#define CARTWHEEL_FLOAT_SUM_H

#include "verb.h"

/*  Reads the command's last word, which may be infinite. If it fails, it replies with the error. */
bool float_sum_read_amount (action_t *action, long double *amount);
/*  Adds to an item, and replies with the sum or an error. */
void float_sum_add (action_t *action, key_copy_t *key, key_type_t type, bytes_t name,
                    long double amount);

#endif
