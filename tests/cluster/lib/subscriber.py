"""subscriber.py - follows a node's monitor stream."""
import zmq

from cluster import shards_of
from harness import unpack

EVENT_SECONDS = 20


class Subscriber:
    """A SUB socket; it may connect before the node is there."""

    def __init__(self, node, topics=(b"",)):
        self.socket = zmq.Context.instance().socket(zmq.SUB)
        self.socket.linger = 0
        self.socket.reconnect_ivl = 1
        self.socket.rcvhwm = 0
        for topic in topics:
            self.socket.subscribe(topic)
        for shard in shards_of([node]):
            self.socket.connect(shard.monitor)

    def close(self):
        self.socket.close()

    def event(self, seconds=EVENT_SECONDS):
        """The next event: its topic and its map."""
        if not self.socket.poll(int(seconds * 1000)):
            raise AssertionError("no event within %g s" % seconds)
        frames = self.socket.recv_multipart()
        assert len(frames) == 2, "an event is two frames: %d" % len(frames)
        return frames[0].decode("utf-8"), unpack(frames[1])

    def pending(self):
        """All events that are here already."""
        while self.socket.poll(0):
            yield self.event()
