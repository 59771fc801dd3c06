/*  minmax.h - the smaller and the larger of two numbers.
 *
 *  Each argument is evaluated once, unlike those of the macros in <sys/param.h>. The result has the
 *  type of the arguments' sum. It is no constant expression, so a constant spells out its choice.
 */
#ifndef CARTWHEEL_MINMAX_H
#define CARTWHEEL_MINMAX_H

#define MIN_OF(a, b) MINMAX_CALL (min, a, b)
#define MAX_OF(a, b) MINMAX_CALL (max, a, b)

/* clang-format off */
/*  The comparison is never evaluated. It lets GCC warn of a signed and an unsigned argument. */
#define MINMAX_CALL(which, a, b)                      \
    ((void) sizeof ((a) < (b)),                       \
     _Generic ((a) + (b),                             \
         int: minmax_##which##_int,                   \
         unsigned: minmax_##which##_uint,             \
         long: minmax_##which##_long,                 \
         unsigned long: minmax_##which##_ulong,       \
         long long: minmax_##which##_llong,           \
         unsigned long long: minmax_##which##_ullong, \
         double: minmax_##which##_double) (a, b))

#define MINMAX_DEFINE(name, type)                                                   \
    static inline type minmax_min_##name (type a, type b) { return a < b ? a : b; } \
    static inline type minmax_max_##name (type a, type b) { return a > b ? a : b; }
MINMAX_DEFINE (int, int)
MINMAX_DEFINE (uint, unsigned)
MINMAX_DEFINE (long, long)
MINMAX_DEFINE (ulong, unsigned long)
MINMAX_DEFINE (llong, long long)
MINMAX_DEFINE (ullong, unsigned long long)
MINMAX_DEFINE (double, double)
#undef MINMAX_DEFINE
/* clang-format on */

#endif
