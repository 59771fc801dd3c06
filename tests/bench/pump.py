"""pump.py - helpers of the Python benchmarks: running `pump`, its samples, and CPU time."""
import array
import contextlib
import glob
import os
import subprocess
import sys
from typing import Any, Optional, Sequence

FAILED = 2 ** 63  # beside how long it took
SHED = 2 ** 62  # with it: the answer was `overloaded`
LOST = 2 ** 64 - 1  # failed, and nothing came

Samples = list[tuple[float, int]]  # when a request was due (s, as time.monotonic), and how long it took (us)


def program() -> str:
    path = os.path.join(os.environ.get("CARTWHEEL_BUILD", "."), "tests/bench/pump")
    if not os.access(path, os.X_OK):
        sys.exit("%s is not built: `make tests/bench/pump`" % path)
    return path


def endpoints(nodes: Sequence[Any]) -> str:
    """A repeated node gets another connection. ZeroMQ needs a distinct endpoint for that, so a
    source address is added."""
    names: list[str] = []
    for node in nodes:
        name = node.client_endpoint
        if name in names:
            name = name.replace("://", "://127.1.%d.%d:0;" % divmod(len(names), 250))
        names.append(name)
    return ",".join(names)


def load(nodes: Sequence[Any], first: int, count: int, size: int, rate: int = 0, wait: bool = True,
         options: Sequence[str] = ()) -> Any:
    """Puts new keys. With `wait`, prints pump's result line; otherwise returns the process."""
    process = subprocess.Popen([program(), *options, "load", endpoints(nodes), str(first), str(count), str(size), str(rate)],
                               stdout=subprocess.PIPE, text=True)
    return finish(process) if wait else process


def finish(process: "subprocess.Popen[str]") -> str:
    said = process.communicate()[0].strip()
    if process.returncode:
        raise AssertionError("pump failed: %s" % said)
    return said


class Reader:
    """Reads the keys 0 .. count - 1 at a fixed rate, until `stop`. With `put_size`, each tenth
    request puts a new key with a value of that size. pump.c has the `options`."""

    def __init__(self, nodes: Sequence[Any], count: int, rate: int, path: str, put_size: Optional[int] = None,
                 options: Sequence[str] = ()) -> None:
        self.path = path
        puts = [] if put_size is None else [str(put_size), self.put_path()]
        self.process = subprocess.Popen([program(), *options, "read", endpoints(nodes), str(count), str(rate), path, *puts],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)

    def put_path(self) -> str:
        return self.path + ".puts"

    def stop(self) -> tuple[Samples, str]:
        """All samples of reads, and pump's result line."""
        said = finish(self.process)
        return samples(self.path), said


def samples(path: str) -> Samples:
    numbers = array.array("Q")
    with open(path, "rb") as file:
        numbers.frombytes(file.read())
    return sorted(zip((due / 1e6 for due in numbers[0::2]), numbers[1::2]))


def percentile(ordered: Sequence[float], share: float) -> float:
    return ordered[min(len(ordered) - 1, int(share * len(ordered)))] if ordered else float("nan")


def cpu_us(pids: Sequence[int]) -> float:
    """CPU time of all threads of these processes so far."""
    total = 0
    for pid in pids:
        for path in glob.glob("/proc/%d/task/*/schedstat" % pid):
            with contextlib.suppress(OSError), open(path, encoding="ascii") as file:
                total += int(file.read().split()[0])
    return total / 1000


def cpu_seconds(node: Any) -> float:
    return cpu_us([node.process.pid]) / 1e6
