"""outages.py - marks the times in which a gateway may lack a majority. At other times no command may merge.

An outage begins with a fault that can cause one, and lasts until the cluster is healthy again. Slow disks and one dead
node cause none. But nobody can tell a stalled machine from frozen nodes. So a thread pings the running nodes, and an
outage also begins if that takes long.
"""
import math
import threading

import harness
from cluster import connect
from history import OUTAGE, Mark

PAUSE_SECONDS = 0.1
SILENT_SECONDS = 0.5  # docs/reference/failover.md, Frozen nodes
MEMORY_SECONDS = 1  # docs/reference/edge-cases.md, Quorums and merges


class Outages:
    def __init__(self, history, members):
        self.history, self.members = history, members
        self.marks, self.last_began = [], 0.0
        self.lock, self.stopping, self.thread = threading.Lock(), threading.Event(), None

    def begin(self, since=None):
        with self.lock:
            self.last_began = self.history.now()
            if not self.marks or self.marks[-1].ended < math.inf:
                self.marks.append(Mark(OUTAGE, self.last_began if since is None else since))
                self.history.marks.append(self.marks[-1])

    def end(self, since):
        """All members have said `healthy` since this time."""
        with self.lock:
            if self.marks and self.last_began <= since:
                self.marks[-1].ended = min(self.marks[-1].ended, self.history.now() + MEMORY_SECONDS)

    def first_after(self, moment):
        """The first time of an outage from this moment on."""
        return min((max(one.began, moment) for one in self.marks if one.ended > moment), default=math.inf)

    def ping(self, clients):
        """Returns the running nodes that have not answered."""
        running, silent = [node for node in self.members() if node.alive()], []
        for node in running:
            clients[node] = clients.get(node) or connect(node)
            clients[node].send({"op": "ping"})
        for node in running:
            try:
                clients[node].receive(SILENT_SECONDS)
            except harness.NoReply:
                silent.append(node)
        return silent

    def run(self):
        clients, since = {}, self.history.now()
        while not self.stopping.wait(PAUSE_SECONDS):
            silent, now = self.ping(clients), self.history.now()
            killed = len(silent) == 1 and not silent[0].alive()
            if now - since > SILENT_SECONDS * (1 + killed) + PAUSE_SECONDS * killed:
                self.begin(since)
            since = now
        for client in clients.values():
            client.close()

    def watch(self):
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def close(self):
        self.stopping.set()
        if self.thread:
            self.thread.join()
