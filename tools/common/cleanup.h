/*  cleanup.h - locals that free themselves at the end of their block, so that a function can return
 *  early. They are released in reverse order, after the value of a `return` has been computed.
 *
 *  - Initialise such a local in its declaration, if only with NULL or {0}.
 *  - A macro applies to each variable of its declaration. Declare borrowed ones separately.
 *  - An assignment does not release the old value. Release that explicitly.
 *  - To hand on what a local owns, leave it empty: use AUTO_TAKE, bytes_take or answer_move.
 *  - No `case` or `goto` may jump past the declaration.
 *  - Keep the explicit call where a large buffer is freed early on purpose, or where the order of
 *    release or the result of a close matters.
 *  - Allocate with messages/memory.h. clang-tidy ignores cleanups, and reports malloc as a leak.
 *  - Never use these macros where Lua's longjmp can cross the function, because it skips cleanups.
 *
 *  For a json_t, use jansson's json_auto_t, with the same rules.
 */
#ifndef CARTWHEEL_CLEANUP_H
#define CARTWHEEL_CLEANUP_H

#include <stdlib.h>
#include <string.h>

/*  Calls `release` with the local's address: AUTO (answer_clear) answer_t answer = {0}; */
#define AUTO(release) [[gnu::cleanup (release)]]
/*  Frees what a pointer points to: AUTO_FREE char *size = print_bytes (bytes); */
#define AUTO_FREE AUTO (cleanup_free)
/*  Returns the value of a pointer variable, and sets the variable to NULL. */
#define AUTO_TAKE(pointer) ((typeof (&*(pointer))) cleanup_take (&(pointer)))

/*  These serve the macros. `variable` is the address of a pointer of any type. */
static inline void *cleanup_take (void *variable)
{
    void *pointer, *none = NULL;
    memcpy (&pointer, variable, sizeof pointer);
    memcpy (variable, &none, sizeof none);
    return pointer;
}

static inline void cleanup_free (void *variable)
{
    free (cleanup_take (variable));
}

#endif
