/*  unclean_stop.c - see unclean_stop.h. */
#include "unclean_stop.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "messages/limits.h"
#include "store/folder.h"

#define BOOT_FILE "boot"
#define KERNEL_FILE "/proc/sys/kernel/random/boot_id"
#define FILE_MODE 0640
#define WORD_BYTES 64

/*  The file's one line: the machine's boot id, and the durability of the process. */
typedef struct {
    char machine[WORD_BYTES];
    char durability[WORD_BYTES];
} note_t;

/*  In place of a durability: the machine stopped, and writes may still be missing. */
static const char s_unclean[] = "unclean";

static const char *s_word (durability_t durability)
{
    switch (durability) {
    case DURABILITY_BATCH: return "batch";
    case DURABILITY_PERIODIC: return "periodic";
    case DURABILITY_NONE: break;
    }
    return "none";
}

/*  Up to two words of a file. Returns how many; -1 when there is no such file. */
static int s_read (const char *path, note_t *note)
{
    note->machine[0] = note->durability[0] = '\0';
    FILE *file = fopen (path, "re");
    if (!file)
        return -1;
    char line[2 * WORD_BYTES] = "";
    char *read = fgets (line, sizeof line, file);
    fclose (file);
    int words = read ? sscanf (line, "%63s %63s", note->machine, note->durability) : 0;
    return words < 0 ? 0 : words; /* an empty line */
}

static int s_write (const char *folder, const char *path, const note_t *note)
{
    char line[3 * WORD_BYTES], fresh[PATH_MAX];
    int size = snprintf (line, sizeof line, "%s %s\n", note->machine, note->durability);
    if (snprintf (fresh, sizeof fresh, "%s.new", path) >= (int) sizeof fresh) {
        errno = ENAMETOOLONG;
        return -1;
    }
    int file = open (fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, FILE_MODE);
    if (file < 0)
        return -1;
    ssize_t written = write (file, line, (size_t) size);
    if (written >= 0 && written != size)
        errno = ENOSPC;
    bool done = written == size && fsync (file) == 0;
    int error = errno;
    close (file);
    errno = error;
    return done && rename (fresh, path) == 0 ? folder_sync (folder) : -1;
}

int unclean_stop_begin (const char *folder, durability_t durability, bool *unclean, char *why)
{
    char path[PATH_MAX];
    note_t now, before;
    snprintf (path, sizeof path, "%s/" BOOT_FILE, folder);
    if (s_read (KERNEL_FILE, &now) < 1)
        snprintf (now.machine, sizeof now.machine, "unknown");
    int words = s_read (path, &before);
    bool stopped = words >= 0 && strcmp (before.machine, now.machine) != 0;
    *unclean = (stopped && strcmp (before.durability, s_word (DURABILITY_BATCH)) != 0) ||
               strcmp (before.durability, s_unclean) == 0;
    snprintf (now.durability, sizeof now.durability, "%s",
              *unclean ? s_unclean : s_word (durability));
    if (s_write (folder, path, &now) == 0)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "node/data: cannot write in %.512s: %s; give this user write permission, or free "
              "some space",
              folder, strerror (errno));
    return -1;
}

void unclean_stop_end (const char *folder)
{
    char path[PATH_MAX];
    snprintf (path, sizeof path, "%s/" BOOT_FILE, folder);
    /* If the file reappears after a power cut, the next start counts as unclean. That only costs
     * work. */
    if (unlink (path) == 0)
        folder_sync (folder);
}
