/*  body_sum.h - verifies the checksum headers of a request: RFC 1864, 3230 and 9530. */
#ifndef CARTWHEEL_BODY_SUM_H
#define CARTWHEEL_BODY_SUM_H

#include "input.h"

/*  Refuses the input if a checksum does not match the body, or if a header has none of a known
 *  algorithm. */
void body_sum_verify (input_t *input, bytes_t body);

#endif
