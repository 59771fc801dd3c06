/*  presence.c - see presence.h. */
#include "presence.h"

#include <fcntl.h>
#include <unistd.h>

static struct flock s_lock (short type, uint64_t mark)
{
    return (struct flock){.l_type = type, .l_start = (off_t) (mark & UINT64_MAX >> 2), .l_len = 1};
}

int presence_open (void)
{
    return open ("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
}

void presence_add (int presence, uint64_t mark)
{
    struct flock lock = s_lock (F_RDLCK, mark);
    (void) fcntl (presence, F_OFD_SETLK, &lock);
}

bool presence_has (uint64_t mark)
{
    int presence = presence_open ();
    if (presence < 0)
        return false;
    struct flock lock = s_lock (F_WRLCK, mark);
    bool has = fcntl (presence, F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
    close (presence);
    return has;
}
