/*  tsan.h - tells ThreadSanitizer about memory that passes from thread to thread through ZeroMQ.
 *
 *  ThreadSanitizer does not understand the pipes of libzmq, so it would report each pointer that
 *  passes through them as a race. The sender calls TSAN_GIVE, and the receiver TSAN_TAKE. Without
 *  the sanitizer, both do nothing.
 */
#ifndef CARTWHEEL_TSAN_H
#define CARTWHEEL_TSAN_H

#if defined(__SANITIZE_THREAD__)
#define TSAN_CHECKED 1
#elif defined(__has_feature)
#if __has_feature(thread_sanitizer)
#define TSAN_CHECKED 1
#endif
#endif

#ifdef TSAN_CHECKED
#include <sanitizer/tsan_interface.h>
#define TSAN_GIVE(pointer) __tsan_release ((void *) (pointer))
#define TSAN_TAKE(pointer) __tsan_acquire ((void *) (pointer))
#else
#define TSAN_GIVE(pointer) ((void) (pointer))
#define TSAN_TAKE(pointer) ((void) (pointer))
#endif

#endif
