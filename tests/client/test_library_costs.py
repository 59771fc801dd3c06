#!/usr/bin/python3
"""test_library_costs.py - the bytes, messages and round trips of calls in Python and Node.js.

Environment as in harness.py.
"""
import select

import callers
import harness
from bundles import unbundle
from fakes import FakeNode
from harness import pack, unpack
from test_owners import KEYS, Relay

CALL_MS = 30000
PARTITIONS, PAGES = 32, 8


class Costs(harness.Case):
    def callers(self, endpoint):
        for language, command in callers.commands().items():
            if language != "C":
                caller = callers.Caller(command)
                self.addCleanup(caller.close)
                caller.connect([endpoint], timeout=CALL_MS, discovery=False)
                yield language, caller

    def test_a_small_call_receives_no_more_of_a_large_key(self):
        def measure(reply):
            if "context" in reply:
                sizes.append(len(pack(reply)))
            return reply

        def fill(key, count):
            self.put(key, bytes(20 * count))
            names = [b"%d" % number for number in range(count)]
            self.ok("write", key=key, changes=[{"op": "put", "field": name, "value": b"old"} for name in names])
            self.ok("write", key=key, changes=[{"op": "add", "field": name, "amount": 5} for name in names],
                    ticket=self.ok("add", key=key, amount=0)["ticket"])

        def costs(caller, key):
            for do, fields, end in (("exists", {}, "ok"), ("exists", {"field": b"1"}, "ok"), ("exists", {"field": b"none"}, "not_found"),
                                    ("create", {"value": b"v"}, "changed"), ("set_fields", {"entries": [[b"1", b"new"], [b"2", b"new"]]}, "ok"),
                                    ("remove_fields", {"names": [b"3", b"none"]}, "ok"), ("remove_members", {"names": [b"4"]}, "ok"),
                                    ("remove", {"field": b"5"}, "ok"), ("remove", {"field": b"5"}, "not_found")):
                sizes.clear()
                self.assertEqual(caller.call(do, key=key, **fields)["status"], end, do)
                yield do, sum(sizes)
        sizes = []
        for language, caller in self.callers(Relay(self, self.node, measure).client_endpoint):
            small, large = self.new_key("small " + language), self.new_key("large " + language)
            fill(small, 10)
            fill(large, 500)
            for (do, few), (_, many) in zip(costs(caller, small), costs(caller, large)):
                self.assertLess(many, 2 * few, (language, do))
            left = {one["name"]: (one["values"], one.get("count")) for one in self.ok("get", key=large, fields=True)["fields"]}
            self.assertEqual((len(left), left[b"1"], left[b"6"]), (497, ([b"new"], None), ([b"old"], 5)), language)
            self.assertEqual([caller.call(do, key=large)["status"] for do in ("remove", "exists")], ["ok", "not_found"], language)

    def test_a_batch_travels_in_bundles_if_the_node_takes_them(self):
        for hidden in (), ("bundles",):
            relay = Relay(self, self.node, lambda reply, hidden=hidden: {name: reply[name] for name in reply if name not in hidden})
            for language, caller in self.callers(relay.client_endpoint):
                caller.call("many", count=len(KEYS))  # The client learns whether the node takes them.
                for fields in {"value": bytes(200)}, {}:
                    relay.bodies.clear()
                    self.assertEqual(caller.call("many", count=len(KEYS), **fields)["failed"], 0)
                    bodies = [body for body in relay.bodies if b"key-" in body]
                    self.assertEqual(sorted(unpack(one)["key"] for body in bodies for one in unbundle(body)), sorted(KEYS), language)
                    self.assertTrue(len(bodies) == len(KEYS) if hidden else len(bodies) < len(KEYS) / 4, (language, len(bodies)))
                    self.assertLessEqual(max(map(len, bodies)), 8192)

    def test_a_listing_asks_for_several_pages_before_it_waits(self):
        node = FakeNode(["ok"])
        self.addCleanup(node.close)
        for language, caller in self.callers(node.endpoint):
            caller.send("keys", key=b"")
            held = []
            while not select.select([caller.process.stdout], [], [], 0)[0]:
                if node.socket.poll(10):
                    client, _, body = node.socket.recv_multipart()
                    request = unpack(body)
                    reply = {"status": "ok", "id": request["id"], "partitions": PARTITIONS, "keys": [b"%d" % request.get("partition", 0)], "next": None}
                    if request["op"] == "keys":
                        held.append(reply)
                    for one in [reply] if request["op"] != "keys" else held[-PAGES:] * (len(held) % PAGES == 0):
                        node.socket.send_multipart([client, b"", pack(one)])
            self.assertEqual(sorted(map(int, caller.receive().get("values", ()))), list(range(PARTITIONS)), language)


if __name__ == "__main__":
    harness.main()
