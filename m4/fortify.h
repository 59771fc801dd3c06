/*  fortify.h - turns on the C library's checks of buffer sizes. Each file is compiled after it.
 *
 *  A plain -D would be wrong in three cases. The checks need optimisation, which some files lack.
 *  They hide calls from a sanitizer. And a distribution may have chosen its own level.
 */
#ifndef CARTWHEEL_FORTIFY_H
#define CARTWHEEL_FORTIFY_H

#if defined __OPTIMIZE__ && !defined _FORTIFY_SOURCE && !__has_feature(address_sanitizer) && \
    !__has_feature(thread_sanitizer) && !__has_feature(memory_sanitizer)
#define _FORTIFY_SOURCE 3
#endif

#endif
