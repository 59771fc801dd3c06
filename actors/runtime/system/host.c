/*  host.c - see host.h. */
#include "host.h"

#include <dirent.h>
#include <errno.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "messages/memory.h"
#include "store/folder.h"
#include "store/folder.h"

static uint64_t s_clock_us (clockid_t clock)
{
    struct timespec time;
    clock_gettime (clock, &time);
    return (uint64_t) time.tv_sec * 1000000 + (uint64_t) time.tv_nsec / 1000;
}

uint64_t host_now_us (void)
{
    return s_clock_us (CLOCK_BOOTTIME);
}

uint64_t host_wall_us (void)
{
    return s_clock_us (CLOCK_REALTIME);
}

uint64_t host_wall_ms (void)
{
    return host_wall_us () / 1000;
}

void host_random (void *data, size_t size)
{
    uint8_t *next = data;
    while (size > 0) {
        ssize_t got = getrandom (next, size, 0);
        if (got < 0 && errno == EINTR)
            continue;
        if (got <= 0) {
            fprintf (stderr, "no random numbers: getrandom: %s; Linux 3.17 or newer is needed\n",
                     strerror (errno));
            abort ();
        }
        next += got;
        size -= (size_t) got;
    }
}

rng_t host_rng (void)
{
    rng_t rng;
    do /* the one state that xoshiro cannot leave is all zeros */
        host_random (rng.state, sizeof rng.state);
    while ((rng.state[0] | rng.state[1] | rng.state[2] | rng.state[3]) == 0);
    return rng;
}

/*  Returns the second number in a file of /proc, or 0. */
static uint64_t s_second_number (const char *folder, const char *name)
{
    char line[128];
    folder_load (folder, name, line, sizeof line);
    const char *number = strchr (line, ' ');
    return number ? strtoull (number, NULL, 10) : 0;
}

uint64_t host_rss (void)
{
    return s_second_number ("/proc/self", "statm") * (uint64_t) sysconf (_SC_PAGESIZE);
}

uint64_t host_cpu_us (void)
{
    return s_clock_us (CLOCK_PROCESS_CPUTIME_ID);
}

uint64_t host_cpu_wait_us (void)
{
    return s_second_number ("/proc/thread-self", "schedstat") / 1000;
}

/*  Finds the folder of a thread with the role's name, whose state begins with `state`. */
static bool s_find_thread (role_id_t role, const char *state, char folder[PATH_MAX])
{
    DIR *threads = opendir ("/proc/self/task");
    if (!threads)
        return false;
    char wanted[32], line[64];
    snprintf (wanted, sizeof wanted, " (%s) %s", role_name (role), state);
    bool found = false;
    for (const struct dirent *entry; !found && (entry = readdir (threads));) {
        if (folder_path ("/proc/self/task", entry->d_name, folder) != 0)
            continue;
        folder_load (folder, "stat", line, sizeof line);
        found = entry->d_name[0] != '.' && strstr (line, wanted);
    }
    closedir (threads);
    return found;
}

bool host_is_runnable (role_id_t role)
{
    char folder[PATH_MAX];
    return s_find_thread (role, "R ", folder);
}

uint64_t host_role_cpu_us (role_id_t role)
{
    char folder[PATH_MAX], line[128] = "";
    if (s_find_thread (role, "", folder))
        folder_load (folder, "schedstat", line, sizeof line);
    return strtoull (line, NULL, 10) / 1000;
}

void host_trim (void)
{
#ifdef __GLIBC__
    malloc_trim (0);
#endif
}

/*  Makes one folder durably, unless it exists. Returns 0, or -1 with errno. */
static int s_make (const char *path, mode_t mode)
{
    if (mkdir (path, mode) == 0)
        return folder_sync_name (path);
    return errno == EEXIST ? 0 : -1;
}

int host_make_folder (const char *folder)
{
    char *path = memory_string (folder);
    int result = 0;
    for (char *slash = path; result == 0 && *slash; slash++) {
        if (*slash != '/' || slash == path)
            continue;
        *slash = '\0';
        result = s_make (path, 0755);
        *slash = '/';
    }
    if (result == 0)
        result = s_make (path, 0700);
    if (result == 0) {
        struct stat status;
        result = stat (path, &status);
        if (result == 0 && !S_ISDIR (status.st_mode)) {
            errno = ENOTDIR;
            result = -1;
        }
    }
    int error = errno;
    free (path);
    errno = error;
    return result;
}
