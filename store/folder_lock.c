/*  folder_lock.c - the lock of folder.h. It is apart because its message needs Berkeley DB. */
#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "store/bdb/errors/diagnosis.h"
#include "folder.h"

int folder_lock (const char *folder, char *why)
{
    int file = folder_open (folder, FOLDER_LOCK, O_RDWR | O_CREAT);
    if (file >= 0 && flock (file, LOCK_EX | LOCK_NB) == 0)
        return file;
    diagnosis_explain (why, folder, "locking", errno, "");
    if (file >= 0)
        close (file);
    return -1;
}

bool folder_locked (const char *folder)
{
    int file = folder_open (folder, FOLDER_LOCK, O_RDONLY);
    bool locked = file >= 0 && flock (file, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    if (file >= 0)
        close (file);
    return locked;
}
