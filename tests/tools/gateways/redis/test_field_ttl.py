#!/usr/bin/python3
"""test_field_ttl.py - a Redis write to a hash does not take over the `ttl` that a native client has given to a field."""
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


if __name__ == "__main__":
    harness.main()
