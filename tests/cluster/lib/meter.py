"""meter.py - a relay that counts the bytes and the round trips between a client and a node."""
import selectors
import socket
import threading

import harness


class Meter(threading.Thread):
    """Passes connections on to a node, and counts the bytes of its replies in `received`.

    It holds requests until the client has been silent for `quiet` seconds. Each release is one of `trips`."""

    def __init__(self, test, quiet=0):
        super().__init__()
        self.node, self.quiet = harness.host_port(test.cluster[0].client_endpoint), quiet
        self.received = self.trips = 0
        self.door = socket.create_server(("127.0.0.1", 0))
        self.endpoint = "tcp://127.0.0.1:%d" % self.door.getsockname()[1]
        self.stopped, stop = socket.socketpair()
        self.start()
        test.addCleanup(self.join)
        test.addCleanup(stop.close)

    def run(self):
        held, sockets = [], [self.door, self.stopped]
        with selectors.DefaultSelector() as events:
            for one in sockets:
                events.register(one, selectors.EVENT_READ)
            while self.stopped not in (ready := {key.fileobj: key.data for key, _ in events.select(self.quiet if held else None)}):
                if not ready:
                    self.trips += 1
                    while held:
                        self.send(*held.pop(0))
                for one, way in ready.items():
                    if one is self.door:
                        near, far = self.door.accept()[0], socket.create_connection(self.node)
                        sockets += near, far
                        for end, other in (near, far), (far, near):
                            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                            events.register(end, selectors.EVENT_READ, (other, end is near))
                    elif not (data := self.read(one)):
                        events.unregister(one)
                    elif way[1]:
                        held.append((way[0], data))
                    else:
                        self.received += len(data)
                        self.send(way[0], data)
        for one in sockets:
            one.close()

    @staticmethod
    def read(source):
        try:
            return source.recv(1 << 20)
        except OSError:
            return b""

    @staticmethod
    def send(target, data):
        try:
            target.sendall(data)
        except OSError:
            pass  # A command has ended.
