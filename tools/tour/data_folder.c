/*  data_folder.c - see data_folder.h. */
#include "data_folder.h"

#include <errno.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "messages/memory.h"
#include "store/folder.h"
#include "tools/common/print.h"

int data_folder_make (data_folder_t *self, const tour_t *tour)
{
    *self = (data_folder_t){0};
    if (tour->data) {
        self->path = memory_string (tour->data);
        if (mkdir (self->path, 0755) && errno != EEXIST) {
            tour_complain ("%s cannot be created: %s", self->path, strerror (errno));
            return -1;
        }
        if (folder_empty (self->path))
            return 0;
        tour_complain ("%s is not an empty folder; name an empty one, or omit --data", self->path);
        return -1;
    }
    /* Not /tmp, which is often in memory: the tour should use a disk. */
    const char *parent = getenv ("TMPDIR");
    self->path = print_format ("%s/cartwheel-tour-XXXXXX", parent && *parent ? parent : "/var/tmp");
    if (mkdtemp (self->path)) {
        self->temporary = true;
        return 0;
    }
    tour_complain ("%s cannot be created: %s; set TMPDIR to a folder on a disk", self->path,
                   strerror (errno));
    return -1;
}

/*  Sums the disk usage of a folder's files, and removes them if `removing`. Fails with -1 and
 *  errno. */
static int s_walk (char *folder, bool removing, uint64_t *bytes)
{
    FTS *walk = fts_open ((char *[]){folder, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (!walk)
        return -1;
    int rc = 0;
    *bytes = 0;
    for (FTSENT *entry; (entry = fts_read (walk));) {
        if (entry->fts_info == FTS_F)
            *bytes += (uint64_t) entry->fts_statp->st_blocks * 512;
        if (removing && entry->fts_info != FTS_D && remove (entry->fts_accpath))
            rc = -1;
    }
    fts_close (walk);
    return rc;
}

uint64_t data_folder_disk (const data_folder_t *self)
{
    uint64_t bytes = 0;
    s_walk (self->path, false, &bytes);
    return bytes;
}

void data_folder_clear (data_folder_t *self)
{
    uint64_t bytes;
    if (self->temporary && s_walk (self->path, true, &bytes))
        tour_complain ("%s cannot be removed: %s", self->path, strerror (errno));
    free (self->path);
    *self = (data_folder_t){0};
}
