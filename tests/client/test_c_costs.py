#!/usr/bin/python3
"""test_c_costs.py - the bytes and round trips of libcartwheel's calls and of the key commands do not grow with what they leave alone."""
import os

import callers
import harness
from cluster import ClusterCase
from commands import DONE, Ran
from meter import Meter

os.environ["CARTWHEEL_DISCOVERY"] = "off"  # Each request must pass the meter.
CALL_MS = 30000
SMALL, LARGE = 20, 2000  # fields


class Costs(ClusterCase):
    shape = {"number": 1, "durability": "none", "partitions": 256}

    def begin(self, quiet=0):
        self.meter = Meter(self, quiet)
        self.caller = callers.Caller(callers.libcartwheel())
        self.addCleanup(self.caller.close)
        self.caller.connect([self.meter.endpoint], timeout=CALL_MS)

    def call(self, do, status="ok", **fields):
        answer = self.caller.call(do, **fields)
        self.assertEqual(answer["status"], status, (do, answer))
        return answer

    def command(self, *words):
        ran = Ran("--node", self.meter.endpoint, "--timeout", str(CALL_MS), *words)
        self.assertEqual(ran.status, DONE, ran)
        return ran.out

    def fill(self, name, verb, value):
        """Makes a small and a large key, and returns them."""
        keys = []
        for count in SMALL, LARGE:
            keys.append(b"%s%d" % (name, count))
            self.command("write", keys[-1].decode(), *(word for i in range(count) for word in (verb, "f%d" % i, value)))
        self.call("exists", "not_found", key=b"nothing")  # The connection is open.
        return keys

    def compare(self, keys, calls):
        for name, call in calls.items():
            sizes = []
            for key in keys:
                before = self.meter.received
                call(key)
                sizes.append(self.meter.received - before)
            print("%s: %d and %d bytes" % (name, *sizes))
            with self.subTest(name):
                self.assertLess(sizes[1], 3 * sizes[0], "bytes for the large key, and three times those for the small one")

    def small_calls(self):
        """They change or remove the fields f1 to f5."""
        return {"cw_exists": lambda key: self.call("exists", key=key),
                "cw_field_exists": lambda key: self.call("exists", key=key, field=b"f1"),
                "cw_member_exists": lambda key: self.call("exists", key=key, field=b"f1", member=True),
                "cw_member_exists, no such": lambda key: self.call("exists", "not_found", key=key, field=b"g", member=True),
                "cw_remove_member": lambda key: self.call("remove", key=key, field=b"f1", member=True),
                "cw_remove_field": lambda key: self.call("remove", key=key, field=b"f2"),
                "cw_set_with": lambda key: self.call("set", key=key, field=b"f3", value=b"a"),
                "cw_update_with": lambda key: self.call("update", key=key, field=b"f3", value=b"b"),
                "cw_add_with": lambda key: self.call("add", key=key, field=b"n", amount=1),
                "cw_expire": lambda key: self.call("expire", key=key, seconds=3600),
                "write": lambda key: self.command("write", key.decode(), "put", "f4", "c", "delete", "f5", "add", "n", "2"),
                "add": lambda key: self.command("add", key.decode(), "--field", "n"),
                "an escaped key": lambda key: self.command("ttl", "\\x%02x%s" % (key[0], key[1:].decode()))}

    def check_small_calls(self, key):
        got = self.call("get", key=key, fields=True)
        self.assertEqual([got["fields"].get(b"f%d" % i) for i in range(1, 6)], [None, None, [b"ab"], [b"c"], None])
        self.assertEqual((len(got["fields"]), got["counts"][b"n"]), (LARGE - 2, 4))
        return got

    def test_a_small_call_downloads_no_other_field(self):
        self.begin()
        keys = self.fill(b"cart", "put", "x" * 20)
        self.compare(keys, self.small_calls())
        self.check_small_calls(keys[1])
        self.compare(keys, {"cw_set_fields": lambda key: self.call("set", key=key, changes=[{"op": "put", "field": b"f6", "value": b"d"}])})
        self.assertEqual(self.call("get", key=keys[1], field=b"f6")["values"], [b"d"])
        self.compare(keys, {"cw_remove_key": lambda key: self.call("remove", key=key)})
        self.call("get", "not_found", key=keys[1], fields=True)
        keys = self.fill(b"list", "put", "x" * 20)
        self.compare(keys, {"write --replace": lambda key: self.command("write", key.decode(), "put", "a", "b", "--replace")})
        self.assertEqual(self.call("get", key=keys[1], fields=True)["fields"], {b"a": [b"b"]})

    def test_nor_the_other_counters(self):
        self.begin()
        keys = self.fill(b"sold", "add", "7")
        self.compare(keys, self.small_calls())
        self.assertEqual(self.check_small_calls(keys[1])["counts"], {b"n": 4, **{b"f%d" % i: 7 for i in (0, *range(6, LARGE))}})

    def test_exists_downloads_no_value(self):
        self.begin()
        keys = b"icon", b"photo"
        for key, size in zip(keys, (10, 100000)):
            for field in {}, {"field": b"f"}:
                self.call("set", key=key, value=b"x" * size, **field)
        self.compare(keys, {"cw_exists": lambda key: self.call("exists", key=key),
                            "cw_field_exists": lambda key: self.call("exists", key=key, field=b"f"),
                            "delete": lambda key: self.command("delete", key.decode())})

    def test_a_listing_asks_for_several_partitions_at_once(self):
        self.begin(quiet=0.01)
        keys = [b"ten/%d" % i for i in range(10)]
        for key in keys:
            self.call("put", key=key, value=b"v")
        for name, most, listing in (("cw_each_key", 32, lambda: self.call("keys", key=b"ten/")["values"]),
                                    ("keys", 128, lambda: self.command("keys", "--prefix", "ten/").split())):
            before = self.meter.trips
            self.assertEqual(sorted(listing()), keys)
            print("%s: %d round trips" % (name, self.meter.trips - before))
            with self.subTest(name):
                self.assertLessEqual(self.meter.trips - before, most, "round trips for 256 partitions")


if __name__ == "__main__":
    harness.main()
