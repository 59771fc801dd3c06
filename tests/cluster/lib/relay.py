"""relay.py - a TCP relay inside the test, which stands for a load balancer or for a slow link."""
import collections
import contextlib
import select
import socket
import threading
import time

PORT = 7101


class Relay:
    """Passes each connection to `address` on to the first of `targets` that accepts it, and each reply back `delay` seconds late.
    A test may change both. A connection stays open when its target leaves the list, as with HAProxy's defaults."""

    def __init__(self, address, targets):
        self.address, self.targets, self.delay = address, list(targets), 0
        self.listener = socket.create_server((address, PORT))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=self.listener.accept()[:1], daemon=True).start()

    def serve(self, near):
        with contextlib.suppress(OSError), near:
            for target in self.targets:
                with socket.socket() as far:
                    if far.connect_ex((target, PORT)) == 0:
                        return self.carry(near, far)

    def carry(self, near, far):
        """Returns when one side ends."""
        poll, replies = select.poll(), collections.deque()  # of (when it is due, bytes)
        for end in near, far:
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            poll.register(end, select.POLLIN)
        while True:
            for file, _ in poll.poll(max(0, 1000 * (replies[0][0] - time.monotonic())) if replies else None):
                source = near if file == near.fileno() else far
                if not (data := source.recv(1 << 16)):
                    return
                if source is near:
                    far.sendall(data)
                else:
                    replies.append((time.monotonic() + self.delay, data))
            while replies and replies[0][0] <= time.monotonic():
                near.sendall(replies.popleft()[1])

    def close(self):
        """Takes no more connections. Those that are open end with their clients."""
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
