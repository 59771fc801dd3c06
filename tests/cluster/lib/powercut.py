"""powercut.py - builds the folder that a power cut leaves, from the shadow of powercut.so.

The program runs with environment (folder, shadow) and is killed. `make_image` then writes a
possible disk content to `out`. Without `rng`, that is only the synced data. With `rng`, each block,
file length and directory listing is randomly the synced or the last written one. A real disk may
also write unsynced data, in any order.
"""

import os
import shutil

BLOCK = 4096


def environment(library, folder, shadow):
    """Environment variables that run a program on a disk which keeps only synced data."""
    os.makedirs(folder, exist_ok=True)
    os.makedirs(shadow, exist_ok=True)
    return {
        "LD_PRELOAD": os.path.abspath(library),
        "CARTWHEEL_POWERCUT_FOLDER": os.path.abspath(folder),
        "CARTWHEEL_POWERCUT_SHADOW": os.path.abspath(shadow),
    }


def _numbers(shadow):
    numbers = {}
    path = os.path.join(shadow, "numbers")
    if not os.path.exists(path):  # the program ended before it had a file
        return numbers
    with open(path) as lines:
        for line in lines:
            inode, number = line.split()
            numbers[int(inode)] = int(number)
    return numbers


def _synced_names(shadow, directory):
    """{name: (kind, number)} of a directory, "" or "/x/y"; empty when it was never synced."""
    path = os.path.join(shadow, "names" + directory.replace("/", "%"))
    names = {}
    if os.path.exists(path):
        with open(path) as lines:
            for line in lines:
                kind, number, name = line.rstrip("\n").split(" ", 2)
                names[name] = (kind, int(number))
    return names


def _live_names(live, directory, numbers):
    names = {}
    for entry in os.scandir(live + directory):
        if entry.is_dir(follow_symlinks=False):
            names[entry.name] = ("d", 0)
        elif entry.is_file(follow_symlinks=False):
            names[entry.name] = ("f", numbers.get(entry.inode(), 0))
    return names


def _read(path):
    if path is None or not os.path.exists(path):
        return b""
    with open(path, "rb") as file:
        return file.read()


def _mix(synced, written, rng):
    """Block by block one of the two; the length is that of either. A gap is zeros."""
    size = rng.choice([len(synced), len(written)])
    mixed = bytearray()
    for at in range(0, size, BLOCK):
        least = min(BLOCK, size - at)
        mixed += rng.choice([synced, written])[at:at + least].ljust(least, b"\0")
    return bytes(mixed)


class _Image:
    def __init__(self, live, shadow, out, rng):
        self.live, self.shadow, self.out, self.rng = live, shadow, out, rng
        self.numbers = _numbers(shadow)
        self.paths = {}  # number: path of the file as it was last written
        for folder, _, names in os.walk(live):
            for name in names:
                path = os.path.join(folder, name)
                number = self.numbers.get(os.stat(path).st_ino)
                if number:
                    self.paths[number] = path

    def directory(self, directory):
        os.makedirs(self.out + directory)
        names = _synced_names(self.shadow, directory)
        if self.rng and os.path.isdir(self.live + directory) and self.rng.random() < 0.5:
            names = _live_names(self.live, directory, self.numbers)
        for name in sorted(names):
            kind, number = names[name]
            if kind == "d":
                self.directory(directory + "/" + name)
            else:
                self.file(directory + "/" + name, number)

    def file(self, name, number):
        content = _read(os.path.join(self.shadow, str(number)))
        if self.rng and number in self.paths:
            content = _mix(content, _read(self.paths[number]), self.rng)
        with open(self.out + name, "wb") as file:
            file.write(content)


def make_image(live, shadow, out, rng=None):
    """Replaces `out` with the disk's content after the power cut."""
    shutil.rmtree(out, ignore_errors=True)
    if not os.path.exists(os.path.join(shadow, "names")):
        # The cut came before the program began, so all files were synced.
        shutil.copytree(live, out)
        return
    _Image(live, shadow, out, rng).directory("")
