#!/usr/bin/python3
# tier: release
"""test_many_keys.py - a MULTI or a command with many keys lets the commands and pipelines of other connections pass.

The test counts requests at the node, and measures no time.
"""
import concurrent.futures

import harness
from cluster import ClusterCase
from real_redis import SECONDS, encode, plain
from redis_gateway import TappedGateway

KEYS = ["many:%d" % number for number in range(900)]


class ManyKeys(ClusterCase):
    shape = None

    def run_beside(self, tap, commands):
        """Returns the long command's last reply, and how many of its keys have reached the node before the last key of the others."""
        def seen():
            return [request["key"] for request in tap.requests]

        def pass_until(condition):
            while not condition():
                self.assertTrue(tap.relay.poll(1000 * SECONDS))
                tap.pass_on()
        visitors = [b"visitor:%d" % number for number in range(17)]
        single, pipeline = tap.gateway.connect(), tap.gateway.connect()
        tap.requests = []
        tap.wire.socket.sendall(b"".join(encode(command) for command in commands))
        pass_until(seen)
        single.socket.sendall(encode(["GET", visitors[0]]))
        pipeline.socket.sendall(b"".join(encode(["GET", key]) for key in visitors[1:]))
        pass_until(lambda: set(visitors) <= set(seen()))
        before = len(set(seen())) - len(visitors)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            replies = pool.submit(lambda: [tap.wire.receive() for _ in commands])
            while not replies.done():
                if tap.relay.poll(10):
                    tap.pass_on()
        return plain(replies.result()[-1]), before

    def test_others_do_not_wait_for_the_whole_command(self):
        cluster = self.new_cluster(1, partitions=4, engine="memory").start()
        for options, commands, reply in (((), [["SET", key, "v"] for key in KEYS], [b"OK"] * len(KEYS)),
                                         (("--max-wait", "30000"), [["MGET", *KEYS]], [[b"v"] * len(KEYS)]),
                                         ((), [["DEL", *KEYS]], [len(KEYS)])):
            tap = TappedGateway(self, cluster[0], "--relaxed", "*", *options)
            got, before = self.run_beside(tap, [["MULTI"], *commands, ["EXEC"]])
            self.assertEqual(got, reply)
            self.assertLess(before, len(KEYS) * 2 // 3, commands[0][0])


if __name__ == "__main__":
    harness.main()
