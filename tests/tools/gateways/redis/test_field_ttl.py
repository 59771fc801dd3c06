#!/usr/bin/python3
"""test_field_ttl.py - a Redis write neither spreads nor drops the `ttl` that a native client has given to a value."""
import harness
from cluster import ClusterCase, ask
from redis_gateway import RedisGateway

HOUR = 3600
SOON = 2  # seconds: less than a write may take


class FieldTtl(ClusterCase):
    shape = {"number": 1, "engine": "memory", "partitions": 4}

    def test_a_write_outlives_the_last_field(self):
        node = self.cluster[0]
        wire = RedisGateway(self, [node]).connect()
        for command, field in (("HSET", b"bonus"), ("HSET", b"name"), ("HINCRBYFLOAT", b"name")):
            for key_expires in (False, True):
                key = b"%s/%s/%d" % (command.encode(), field, key_expires)
                changes = [{"op": "put", "field": b"bonus", "value": b"100", "ttl": SOON}]
                self.assertEqual(ask(node, op="write", key=key, changes=changes, **({"ttl": HOUR} if key_expires else {}))["status"], "ok")
                wire(command, key, field, 7)
                left = ask(node, op="ttl", key=key, field=field)
                self.assertEqual(left["status"], "ok", key)
                self.assertGreater(left.get("ttl_ms", 1000 * HOUR), 1000 * SOON, key)

    def test_hset_drops_the_ttl_of_its_field_if_the_key_expires_soon(self):
        node = self.cluster[0]
        wire = RedisGateway(self, [node], "--timeout", "60000").connect()
        for own_ttl in 30, HOUR:  # before the key's expiry time, and hidden by it
            key = self.new_key()
            changes = [{"op": "put", "field": b"bonus", "value": b"100", "ttl": own_ttl}, {"op": "put", "field": b"name", "value": b"Ada"}]
            self.assertEqual(ask(node, op="write", key=key, changes=changes, ttl=50)["status"], "ok")
            self.assertEqual(wire("HSET", key, "bonus", 7), 0)
            self.assertIn(wire("TTL", key), range(1, 51))
            self.assertEqual(wire("PERSIST", key), 1)
            left = ask(node, op="ttl", key=key, field=b"bonus")
            self.assertEqual((left["status"], left.get("ttl_ms")), ("ok", None), own_ttl)

    def test_a_value_keeps_its_ttl_if_a_counter_or_a_field_outlives_it(self):
        node = self.cluster[0]
        value, counter, field = {"op": "put", "value": b"100", "ttl": HOUR}, {"op": "add", "amount": 1}, {"op": "put", "field": b"f", "value": b"1"}
        writes = ("SET", 7, "KEEPTTL"), ("INCRBYFLOAT", 0.5), ("APPEND", 0), ("SETRANGE", 0, 2)
        cases = [((value, counter), write) for write in writes] + [((field, value), writes[0]), ((value, field), writes[0])]
        for options in (), ("--relaxed", "*"):
            wire = RedisGateway(self, [node], *options).connect()
            for changes, (verb, *rest) in cases:
                key = self.new_key()
                for change in changes:
                    self.assertEqual(ask(node, key=key, **change)["status"], "ok")
                self.assertEqual(wire("TTL", key), -1)
                wire(verb, key, *rest)
                self.assertIn(wire("TTL", key), range(HOUR - 600, HOUR + 1), (options, changes, verb))


if __name__ == "__main__":
    harness.main()
