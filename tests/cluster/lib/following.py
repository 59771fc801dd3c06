"""following.py - runs `cartwheel export --follow`, for tests and benchmarks."""
import contextlib
import datetime
import os
import pathlib
import tempfile
import time

import harness
from commands import DONE, PROGRAM, start


def stamp(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat()


@contextlib.contextmanager
def paused_import(node, follower, *words):
    """The import has named its moment, and writes only after the block: its undo folder's lock is a pipe until then."""
    undo = pathlib.Path(follower.new_folder())
    undo.mkdir()
    os.mkfifo(undo / ".lock")
    with start("--node", node.client_endpoint, "--timeout", "20000", "import", follower.path, "--undo", undo, *words) as process:
        try:
            first = process.stderr.readline()
            assert first.startswith(b"the moment is"), first
            yield undo
        finally:
            lock = os.open(undo / ".lock", os.O_RDONLY | os.O_NONBLOCK)
            said = process.communicate()
            os.close(lock)
    assert process.returncode == DONE, said


def flip_bit(path, at=None):
    """Damages a file, by default in its middle."""
    data = bytearray(path.read_bytes())
    data[len(data) // 2 if at is None else at] ^= 1
    path.write_bytes(data)


class Follower:
    """Its backup is in `path`. As a context manager, it ends the process and removes all files."""

    def __init__(self, nodes, *options, program=PROGRAM, environment=None, start=True):
        self.temporary = tempfile.TemporaryDirectory(prefix="cartwheel-")
        self.path, self.metrics, self.log = (pathlib.Path(self.temporary.name, name) for name in ("backup", "metrics", "log"))
        self.words = ["export", "--follow", str(self.path), "--every", "1", "--metrics", str(self.metrics), *options,
                      *(word for node in nodes for word in ("--node", node.client_endpoint))]
        self.program, self.environment = program, environment
        if start:
            self.launch()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()
        self.temporary.cleanup()

    def launch(self):
        with open(self.log, "ab") as log:
            self.process = harness.launch(self.words, log, self.environment, other=self.program)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def new_folder(self):
        return os.path.join(tempfile.mkdtemp(dir=self.temporary.name), "it's new")

    def files(self, rounds="*"):
        """Returns the files whose FIRST-LAST match the pattern, in the order of their names."""
        return sorted(self.path.glob("[0-9a-f]*-%s-*" % rounds))

    def metric(self, name):
        with contextlib.suppress(FileNotFoundError):
            for line in self.metrics.read_text().splitlines():
                if line.startswith("cartwheel_backup_" + name):
                    return float(line.split()[-1])
        return 0

    def complete(self):
        """The backup has all writes before this time."""
        return self.metric("complete")

    def catch_up(self, seconds=90):
        now = time.time()
        harness.wait_for(lambda: self.complete() >= now or self.process.poll() is not None, "a whole round", seconds, pause=0.05)
        assert self.complete() >= now, self.log.read_text()

    def moment(self):
        """Returns a time at which the backup has all writes so far."""
        self.catch_up()
        now = stamp(time.time() + 0.001)
        self.catch_up()
        return now
