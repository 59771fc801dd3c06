/*  copy_on_write.c - see copy_on_write.h. */
#include "copy_on_write.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "store/store.h"

/* These are values of statfs.f_type. Some system headers lack the last two. */
#define KIND_BTRFS 0x9123683eu
#define KIND_ZFS 0x2fc12fc1u
#define KIND_BCACHEFS 0xca451a4eu

static uint32_t s_kind (const char *folder)
{
    struct statfs disk;
    return statfs (folder, &disk) ? 0 : (uint32_t) disk.f_type;
}

/*  Returns true if a btrfs file or folder had the attribute C. With `set`, tries to add it. */
static bool s_in_place (const char *path, bool set)
{
    int flags = 0, file = open (path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return false;
    if (ioctl (file, FS_IOC_GETFLAGS, &flags) == 0 && set)
        (void) ioctl (file, FS_IOC_SETFLAGS, &(int){flags | FS_NOCOW_FL});
    close (file);
    return flags & FS_NOCOW_FL;
}

void copy_on_write_disable (const char *folder)
{
    if (s_kind (folder) == KIND_BTRFS)
        s_in_place (folder, true);
}

bool copy_on_write_applies (const char *path)
{
    uint32_t kind = s_kind (path);
    return kind == KIND_BTRFS ? !s_in_place (path, false)
                              : kind == KIND_ZFS || kind == KIND_BCACHEFS;
}

bool copy_on_write_is_overlay (const char *folder)
{
    return s_kind (folder) == OVERLAYFS_SUPER_MAGIC;
}

bool copy_on_write_warning (const char *folder, char *sentence)
{
    char path[PATH_MAX];
    snprintf (path, sizeof path, "%s/%s", folder, bdb_file_name (STORE_DATA));
    if (!copy_on_write_applies (path))
        return false;
    snprintf (
        sentence, LIMIT_SENTENCE_BYTES,
        "the files in %.512s are copied on write, so deletes on a full disk can end this node; %s",
        folder,
        s_kind (folder) == KIND_BTRFS
            ? "to turn that off, stop the node, run `chattr +C` on a new directory, copy the files "
              "there with `cp -a --reflink=never`, and put it in place of this one"
            : "do not let the disk fill");
    return true;
}
