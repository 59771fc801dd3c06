"""large_rig.py - the machine of large.py: a slow disk, memory limits, and processes under both.

All of it belongs to one ExitStack, which takes it down in reverse order. The mounts are in a
namespace of this process, and its children die with it. So even `kill -9` leaves only empty
folders and cgroups.
"""
import contextlib
import ctypes
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Iterator, Optional

BUILD = Path(os.environ.get("CARTWHEEL_BUILD", "."))
PROGRAMS = ("losetup", "mkfs.ext4", "mount", "umount")
PAGE_BYTES = 4096
CLONE_NEWNS = 0x20000
PR_SET_PDEATHSIG = 1
SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
LIBC = ctypes.CDLL(None)


def run(*words: object) -> str:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, start_new_session=True)
    if done.returncode != 0:
        sys.exit(f"{words[0]} failed: {done.stderr.strip()}")
    return done.stdout.strip()


def has_file_system(name: str) -> bool:
    return bool(shutil.which(f"mkfs.{name}")) and name in Path("/proc/filesystems").read_text().split()


def cgroup_parent() -> Optional[Path]:
    """Where a cgroup with a memory limit can be made: below this process's own. In version 2 a cgroup
    with processes cannot pass the controller on, so it is the nearest ancestor that does."""
    root = Path("/sys/fs/cgroup")
    lines = [line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines()]
    own = {controller: path.lstrip("/") for _, controllers, path in lines for controller in controllers.split(",")}
    if "memory" in own:
        found = [root / "memory" / own["memory"], root / "memory"]  # a container sees its own as the root
    else:
        path = root / own.get("", "")
        controls = (folder / "cgroup.subtree_control" for folder in (path, *path.parents))
        found = [file.parent for file in controls if file.exists() and "memory" in file.read_text().split()]
    return next((folder for folder in found if os.access(folder, os.W_OK)), None)


def lacks_for_disks(disk_bytes: int, *programs: str, limits: bool = False) -> Iterator[str]:
    """What this machine does not have. With `limits`, it needs cgroups too."""
    missing = [name for name in programs + PROGRAMS if shutil.which(name) is None]
    if missing:
        yield f"{', '.join(missing)}: run `bash tools/install large`"
    if os.geteuid() != 0:
        yield "root, to mount a disk and to limit memory"
    elif LIBC.unshare(CLONE_NEWNS) != 0:
        yield "the right to mount: a container needs --privileged"
    elif limits and cgroup_parent() is None:
        yield "a writeable cgroup with the memory controller, below /sys/fs/cgroup"
    for device, module in ("/dev/fuse", "fuse"), ("/dev/loop-control", "loop"):
        if not os.path.exists(device):
            yield f"{device}: run `modprobe {module}`"
    words = Path("/proc/meminfo").read_text().split()
    if int(words[words.index("MemAvailable:") + 1]) * 1024 < disk_bytes:
        yield f"{disk_bytes / 1e9:.0f} GB of free memory, which holds the disk: choose fewer KEYS or a smaller SIZE"


def end(process: "subprocess.Popen[Any]") -> None:
    with process:
        process.kill()


class Cgroup:
    """A limit for the memory of processes, with the pages that they bring into the page cache."""

    def __init__(self, stack: contextlib.ExitStack, name: str, limit_bytes: int) -> None:
        parent = cgroup_parent()
        assert parent is not None
        self.folder = parent / f"cartwheel-bench-{os.getpid()}-{name}"
        self.folder.mkdir()
        stack.callback(self.folder.rmdir)
        for file, number in (("memory.max", limit_bytes), ("memory.swap.max", 0),
                             ("memory.limit_in_bytes", limit_bytes), ("memory.swappiness", 0)):
            if (self.folder / file).exists():
                (self.folder / file).write_text(str(number))


class Host:
    """A temporary `folder` with the folder `disk` for nodes, and the processes that work there."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack = stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="cartwheel-large-")))
        self.disk = self.folder / "disk"
        self.disk.mkdir()

    def spawn(self, *words: object, limit: Optional[Cgroup] = None, **more: Any) -> "subprocess.Popen[Any]":
        """In a session of its own, so that Ctrl-C does not end it out of order."""
        def prepare() -> None:
            LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
            if limit is not None:
                (limit.folder / "cgroup.procs").write_text("0")
        process = subprocess.Popen([str(word) for word in words], preexec_fn=prepare, start_new_session=True, **more)
        self.stack.callback(end, process)
        return process

    def evict(self) -> None:
        """Drops the disk's files from the page cache."""
        for path in self.disk.rglob("*"):
            with contextlib.suppress(FileNotFoundError, IsADirectoryError), path.open("rb") as file:
                os.fdatasync(file)
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


class Disk(Host):
    """`disk` is the folder of the slow disk. `folder` is an ordinary one. A `volatile` disk can lose its power.
    A `packed` ext4 has the journal and the inodes before all data. `file_system` is ext4, xfs or btrfs."""

    def __init__(self, stack: contextlib.ExitStack, disk_bytes: int, volatile: bool = False, sector_bytes: int = PAGE_BYTES,
                 packed: bool = False, file_system: str = "ext4") -> None:
        super().__init__(stack)
        self.sector_bytes = sector_bytes
        image = self.folder / "image"
        image.touch()
        run("mount", "--make-rprivate", "/")  # `lacks_for_disks` has entered the namespace
        self.server = self.spawn(BUILD / "tests/bench/slow_disk", image, disk_bytes >> 20,
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.latency(0)
        if volatile:
            self.command("cache")
        stack.callback(run, "umount", "--lazy", image)
        with contextlib.suppress(PermissionError):  # a real disk does not wait for a processor
            os.setpriority(os.PRIO_PROCESS, self.server.pid, -10)
        options = {"ext4": ["-F", "-b", str(PAGE_BYTES), "-N", "16384", "-E",
                            "nodiscard,lazy_itable_init=0,lazy_journal_init=0" + ",packed_meta_blocks=1" * packed],
                   "xfs": ["-f", "-K", "-s", f"size={sector_bytes}"], "btrfs": ["-f", "-K"]}
        run(f"mkfs.{file_system}", "-q", *options[file_system], image)
        self.mount()
        stack.callback(run, "umount", self.disk)

    def mount(self) -> None:
        device = run("losetup", "--find", "--show", "--direct-io=on", "--sector-size", self.sector_bytes, self.folder / "image")
        try:
            run("mount", device, self.disk)
        finally:
            run("losetup", "--detach", device)  # the kernel defers it until the disk is unmounted
        self.device = Path("/sys/block") / Path(device).name
        (self.device / "queue/read_ahead_kb").write_text("128")  # as on most disks

    def cut_power(self, flushes: int, percent: int, seed: int) -> None:
        """Cuts it in place of that flush from now on; 0: at once. This share of the unflushed sectors stays."""
        self.command(f"cut {flushes} {self.sector_bytes} {percent} {seed}")

    def reboot(self) -> None:
        """Mounts what a power cut has left. No process may use the disk."""
        run("umount", self.disk)
        self.command("on")
        self.mount()

    def latency(self, microseconds: int) -> None:
        self.latency_us = microseconds
        self.writes()

    def quota(self, requests: int) -> None:
        """Limits the requests a second; 0: no limit."""
        self.command(f"quota {requests}")

    def writes(self) -> int:
        """The requests to write so far."""
        return self.command(str(self.latency_us))

    def command(self, line: str) -> int:
        assert self.server.stdin is not None and self.server.stdout is not None
        with contextlib.suppress(BrokenPipeError):
            os.write(self.server.stdin.fileno(), line.encode() + b"\n")
        return int(self.server.stdout.readline() or sys.exit("the slow disk has ended"))

    def pages_read(self) -> float:
        """From the disk so far."""
        return int((self.device / "stat").read_text().split()[2]) * 512 / PAGE_BYTES


class Rig(Disk):
    """A disk, and two limits of memory."""

    def __init__(self, stack: contextlib.ExitStack, disk_bytes: int, memory_bytes: int) -> None:
        self.limit = Cgroup(stack, "first", memory_bytes)
        self.second_limit = Cgroup(stack, "second", memory_bytes)
        super().__init__(stack, disk_bytes)

    def output(self, *words: object, limit: Optional[Cgroup] = None) -> str:
        """Empty if the program ran out of memory."""
        process = self.spawn(*words, limit=limit, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        said, errors = process.communicate()
        if process.returncode == -signal.SIGKILL and limit is not None:
            return ""
        if process.returncode != 0:
            sys.exit(f"{words[0]} ended with {process.returncode}: {errors[-500:]}")
        return str(said)


@contextlib.contextmanager
def machine(bench: str, lacks: Iterator[str]) -> Iterator[contextlib.ExitStack]:
    """Ends the program if the machine lacks something."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    lacking = list(lacks)
    if lacking:
        sys.exit(f"make bench OF={bench} needs:\n" + "\n".join(f"- {what}" for what in lacking))

    def on_signals(handler: Any) -> None:
        for number in SIGNALS:
            signal.signal(number, handler)

    def interrupt(number: int, _: object) -> None:
        on_signals(signal.SIG_IGN)
        sys.exit(128 + number)
    on_signals(interrupt)
    with contextlib.ExitStack() as stack:
        try:
            yield stack
        finally:
            on_signals(signal.SIG_IGN)


@contextlib.contextmanager
def rig(disk_bytes: int, memory_bytes: int) -> Iterator[Rig]:
    with machine("large", lacks_for_disks(disk_bytes, "fio", "db_bench", limits=True)) as stack:
        yield Rig(stack, disk_bytes, memory_bytes)
