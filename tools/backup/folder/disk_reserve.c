/*  disk_reserve.c - see disk_reserve.h. */
#include "disk_reserve.h"

#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

constexpr uint64_t STEP_BYTES = 65'536; /* The size is a multiple of this. */

static char *s_path (const char *folder)
{
    return print_format ("%s/.reserve", folder);
}

static uint64_t s_held (const char *folder)
{
    struct stat status;
    AUTO_FREE char *path = s_path (folder);
    return stat (path, &status) == 0 ? (uint64_t) status.st_blocks * S_BLKSIZE : 0;
}

uint64_t disk_reserve_free_bytes (const char *folder)
{
    struct statvfs disk;
    return statvfs (folder, &disk) == 0 ? (uint64_t) disk.f_bavail * disk.f_frsize : 0;
}

/*  A failure costs only the reserve, so it is not reported. */
static void s_grow (const char *folder, uint64_t bytes)
{
    bytes -= bytes % STEP_BYTES;
    if (bytes <= s_held (folder))
        return;
    AUTO_FREE char *path = s_path (folder);
    int file = open (path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (file >= 0) {
        (void) fallocate (file, FALLOC_FL_KEEP_SIZE, 0, (off_t) bytes);
        close (file);
    }
}

uint64_t disk_reserve_release (const char *folder)
{
    uint64_t bytes = s_held (folder);
    AUTO_FREE char *path = s_path (folder);
    unlink (path);
    return bytes;
}

void disk_reserve_restore (const char *folder, uint64_t bytes)
{
    s_grow (folder, MIN_OF (bytes, disk_reserve_free_bytes (folder)));
}

void disk_reserve_adjust (const char *folder, uint64_t bytes)
{
    uint64_t held = s_held (folder), wanted = roundup (bytes + STEP_BYTES, STEP_BYTES);
    if (held > 4 * wanted) {
        disk_reserve_release (folder);
        disk_reserve_restore (folder, wanted);
    } else
        s_grow (folder, MIN_OF (wanted, (held + disk_reserve_free_bytes (folder)) / 2));
}
