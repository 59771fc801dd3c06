"""processors.py - how long processes waited for a processor, as Linux counts it for each thread (schedstat).

A thread that waits more than half of the time has less than it needs, whatever else the machine does.
So a judge of time-outs can tell a starved process from a slow one, and nothing has to be guessed.
"""
import glob
import time

SHARE = 0.5
PAUSE = 0.25  # seconds between two readings


class Processors:
    def __init__(self):
        self.readings = []  # (ms, {name: {thread: ms that it has waited}})

    def read(self, pids):
        """`pids`: of each name a process. To be called often; what comes too soon is passed over."""
        now = 1000 * time.monotonic()
        if self.readings and now < self.readings[-1][0] + 1000 * PAUSE:
            return
        self.readings.append((now, {name: _waited(pid) for name, pid in pids.items()}))

    def starved(self, began, ended):
        """Names of those processes that had a starved thread from `began` to `ended` (ms)."""
        first = max((one for one in self.readings if one[0] <= began), default=self.readings[0])
        last = min((one for one in self.readings if one[0] >= ended), default=self.readings[-1])
        most = SHARE * (last[0] - first[0])
        return {name for name, threads in last[1].items()
                if any(waited - first[1].get(name, {}).get(thread, 0) > most for thread, waited in threads.items())}


def _waited(pid):
    found = {}
    for path in glob.glob("/proc/%d/task/*/schedstat" % pid):
        try:
            with open(path) as file:
                found[path] = int(file.read().split()[1]) / 1e6
        except (OSError, IndexError):
            pass  # the thread has ended
    return found
