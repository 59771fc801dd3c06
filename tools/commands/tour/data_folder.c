/*  data_folder.c - see data_folder.h. */
#include "data_folder.h"

#include <errno.h>
#include <ftw.h>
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
            tour_complain ("%s cannot be created: %s", self->path,
                           folder_strerror (self->path, errno));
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
                   folder_strerror (self->path, errno));
    return -1;
}

static int s_remove (const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void) status, (void) kind, (void) walk;
    return remove (path);
}

void data_folder_clear (data_folder_t *self)
{
    if (self->temporary && nftw (self->path, s_remove, FOPEN_MAX, FTW_DEPTH | FTW_PHYS))
        tour_complain ("%s cannot be removed: %s", self->path, strerror (errno));
    free (self->path);
    *self = (data_folder_t){0};
}
