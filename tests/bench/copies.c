/*  copies.c - an LD_PRELOAD library that counts a node's large memory copies, by thread and call
 *  site. At exit it writes a line for each to the file named by CARTWHEEL_COPIES: process, thread,
 *  library+place, bytes. `addr2line -f -e LIBRARY PLACE` gives the source line.
 *
 *  It sees calls of memcpy and memmove. Values are far above COPY_BYTES, and all else is far below.
 */
#include <dlfcn.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

constexpr uint64_t COPY_BYTES = 32'768;
#define KINDS_MAX 256

typedef void *(copy_fn) (void *to, const void *from, size_t size);

typedef struct {
    char thread[16];
    const void *caller;
    unsigned long long bytes;
} kind_t;

static pthread_mutex_t s_lock = PTHREAD_MUTEX_INITIALIZER;
static kind_t s_kinds[KINDS_MAX]; /* guarded by the lock */

static void s_count (const void *caller, size_t size)
{
    char thread[16] = "";
    prctl (PR_GET_NAME, thread);
    pthread_mutex_lock (&s_lock);
    size_t i = 0;
    while (i < KINDS_MAX - 1 && s_kinds[i].bytes > 0 &&
           (strcmp (s_kinds[i].thread, thread) != 0 || s_kinds[i].caller != caller))
        i++;
    snprintf (s_kinds[i].thread, sizeof s_kinds[i].thread, "%s", thread);
    s_kinds[i].caller = caller;
    s_kinds[i].bytes += size;
    pthread_mutex_unlock (&s_lock);
}

/*  memmove does for both. */
static void *s_copy (void *to, const void *from, size_t size, const void *caller)
{
    static copy_fn *real;
    if (!real) /* two threads find the same */
        *(void **) &real = dlsym (RTLD_NEXT, "memmove");
    if (size >= COPY_BYTES)
        s_count (caller, size);
    return real (to, from, size);
}

void *memcpy (void *restrict to, const void *restrict from, size_t size)
{
    return s_copy (to, from, size, __builtin_return_address (0));
}

void *memmove (void *to, const void *from, size_t size)
{
    return s_copy (to, from, size, __builtin_return_address (0));
}

/*  Their names under _FORTIFY_SOURCE. */
void *checked_move (void *to, const void *from, size_t size, size_t room) __asm__ ("__memmove_chk");
void *checked_move (void *to, const void *from, size_t size, size_t room)
{
    if (size > room)
        abort ();
    return s_copy (to, from, size, __builtin_return_address (0));
}
void *checked_copy (void *, const void *, size_t, size_t) __asm__ ("__memcpy_chk")
    __attribute__ ((alias ("__memmove_chk")));

__attribute__ ((destructor)) static void s_tell (void)
{
    const char *report = getenv ("CARTWHEEL_COPIES");
    FILE *file = report ? fopen (report, "a") : NULL;
    if (!file)
        return;
    for (size_t i = 0; i < KINDS_MAX && s_kinds[i].bytes > 0; i++) {
        const char *caller = s_kinds[i].caller;
        Dl_info info = {0};
        const char *path = dladdr (caller, &info) && info.dli_fname ? info.dli_fname : "?";
        const char *slash = strrchr (path, '/');
        fprintf (file, "%d %s %s+0x%tx %llu\n", (int) getpid (), s_kinds[i].thread,
                 slash ? slash + 1 : path, caller - (const char *) info.dli_fbase,
                 s_kinds[i].bytes);
    }
    fclose (file);
}
