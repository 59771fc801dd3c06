"""disk.py - small disks for tests that fill them.

The test process goes into a mount namespace of its own, so that what it mounts is seen by it and its children alone and
is gone with them. Needs root, or leave to make a user namespace.
"""
import ctypes
import os

CLONE_NEWNS = 0x00020000
CLONE_NEWUSER = 0x10000000
MS_REMOUNT = 32
MS_REC = 16384
MS_PRIVATE = 1 << 18
MB = 1 << 20
SMALL_CACHE = {"store/cache": "2MB"}  # for a node whose disk gets `leave`

libc = ctypes.CDLL(None, use_errno=True)


def _check(result, what):
    if result != 0:
        error = ctypes.get_errno()
        raise OSError(error, "%s: %s" % (what, os.strerror(error)))


def _mount(source, target, kind, flags, options):
    _check(libc.mount(source, target.encode(), kind, ctypes.c_ulong(flags), options), "mount " + target)


def enter():
    """Moves this process into a mount namespace of its own. To be called before any thread is made. Returns None, or why
    it is not possible."""
    user, group = os.getuid(), os.getgid()
    try:
        try:
            _check(libc.unshare(CLONE_NEWNS), "unshare")
        except PermissionError:
            _check(libc.unshare(CLONE_NEWUSER | CLONE_NEWNS), "unshare")
            for name, text in (("setgroups", "deny"), ("uid_map", "0 %d 1" % user), ("gid_map", "0 %d 1" % group)):
                with open("/proc/self/" + name, "w") as file:
                    file.write(text)
        _mount(None, "/", None, MS_REC | MS_PRIVATE, None)
    except OSError as error:
        return "no mount namespace can be made (%s): be root" % error
    return None


class Disk:
    """A disk of `size` bytes in memory, mounted at the empty data folder of a node."""

    def __init__(self, node, size):
        self.node = node
        self.folder = node.data
        _mount(b"none", self.folder, b"tmpfs", 0, b"size=%d" % size)

    def free(self):
        status = os.statvfs(self.folder)
        return status.f_bavail * status.f_frsize

    def leave(self, size):
        """Resizes the disk so that this much is free, less what the node writes meanwhile. A node ends if it loses the room
        for its dirty pages, which it may write at any moment. So it must have few of them."""
        assert SMALL_CACHE.items() <= self.node.settings.items() and size >= 16 * MB, "the dirty pages may not fit"
        status = os.statvfs(self.folder)
        self.resize((status.f_blocks - status.f_bavail) * status.f_frsize + size)

    def resize(self, size):
        _mount(b"none", self.folder, b"tmpfs", MS_REMOUNT, b"size=%d" % size)

    def close(self):
        libc.umount2(self.folder.encode(), 2)  # lazily, should somebody still be in it
