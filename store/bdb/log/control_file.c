/*  control_file.c - see control_file.h. */
#include "control_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

#include "store/folder.h"

/*  The file's content. It is smaller than a sector, so it cannot be torn. */
typedef struct {
    char magic[8];
    lsn_t end;
    lsn_t checkpoint;
    uint64_t checksum; /* of the bytes before it */
    uint64_t salt;     /* Folders before 0.9.0 lack it. */
} content_t;

static const char s_magic[8] = {'C', 'W', 'f', 'l', 'u', 's', 'h', '1'};

bool control_file_exists (const char *folder)
{
    char path[PATH_MAX];
    return folder_path (folder, CONTROL_FILE_NAME, path) == 0 && access (path, F_OK) == 0;
}

int control_file_open (const char *folder)
{
    return folder_open (folder, CONTROL_FILE_NAME, O_RDWR);
}

int control_file_create (const char *folder)
{
    int file = folder_open (folder, CONTROL_FILE_NAME, O_RDWR | O_CREAT);
    if (file < 0)
        return -1;
    int error = control_file_write (file, (control_file_t){0});
    if (!error && fsync (file) == 0 && folder_sync (folder) == 0)
        return file;
    if (!error)
        error = errno;
    close (file);
    errno = error;
    return -1;
}

bool control_file_read (int file, control_file_t *flushed)
{
    content_t content = {0};
    if (pread (file, &content, sizeof content, 0) < (ssize_t) offsetof (content_t, salt) ||
        memcmp (content.magic, s_magic, sizeof s_magic) != 0 ||
        content.checksum != XXH3_64bits (&content, offsetof (content_t, checksum)))
        return false;
    *flushed = (control_file_t){content.end, content.checkpoint, content.salt};
    return true;
}

bool control_file_load (const char *folder, control_file_t *flushed)
{
    int file = folder_open (folder, CONTROL_FILE_NAME, O_RDONLY);
    if (file < 0)
        return false;
    bool valid = control_file_read (file, flushed);
    close (file);
    return valid;
}

int control_file_write (int file, control_file_t flushed)
{
    content_t content = {
        .end = flushed.end, .checkpoint = flushed.checkpoint, .salt = flushed.salt};
    memcpy (content.magic, s_magic, sizeof s_magic);
    content.checksum = XXH3_64bits (&content, offsetof (content_t, checksum));
    ssize_t written = pwrite (file, &content, sizeof content, 0);
    if (written == sizeof content)
        return 0;
    return written < 0 ? errno : ENOSPC;
}
