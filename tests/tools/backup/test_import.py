#!/usr/bin/python3
# tier: release
# queue: patient
# sanitized: yes
"""test_import.py - what an import brings back, what it names as lost, and what it costs. test_import_model.py has random histories."""
import json
import os
import time

import msgpack
import zmq

import harness
from commands import DONE, REFUSED, Ran, environment, start
from export_files import record, write_export
from harness import Node, wait_for
from key_states import DELETED, END, read_state, shown
from test_import_model import read_file

POLICIES = "siblings", "last-write-wins"


class Case(harness.Case):
    options = None

    def begin(self, policy="siblings", **options):
        self.node = Node(durability="none", settings={"conflict/policy": policy}, **options)
        self.addCleanup(self.node.close)
        self.client = self.node.client
        self.path = os.path.join(self.node.folder, "file")

    def run_on(self, *arguments, status=DONE, stdin=b""):
        ran = Ran("--node", self.node.client_endpoint, "--timeout", "20000", *arguments, stdin=stdin)
        self.assertEqual(ran.status, status, ran)
        return ran.err

    def export(self, name):
        path = os.path.join(self.node.folder, name)
        self.run_on("export", path)
        return path

    def state(self, key):
        return read_state(self.client.op("get", key=key, whole=True))

    def holds(self, key):
        """The values and the count of each field."""
        reply = self.client.op("get", key=key, fields=True, timeout=20000)
        self.assertIn(reply["status"], harness.FINE, reply)
        found = {one["name"]: sorted(one["values"]) + [one["count"]] if "count" in one else sorted(one["values"])
                 for one in [{**reply, "name": b""}, *reply["fields"]]}
        return {name: held for name, held in found.items() if held}


class Restores(Case):
    def test_a_value_that_both_hold_stays_until_the_later_end(self):
        for policy in POLICIES:
            self.begin(policy)
            files = []
            for ttl in "2h", "1h":
                self.run_on("put", "session", "anna", "--ttl", ttl)
                self.run_on("put", "tags", "--field", "sale", "--ttl", ttl)
                files.append(self.export(ttl))
                if ttl == "2h":
                    wanted = [shown(self.state(key).versions) for key in (b"session", b"tags")]
            for order in files, files[::-1]:
                self.begin(policy)
                for path in order:
                    self.run_on("import", "--merge", path)
                self.assertEqual([shown(self.state(key).versions) for key in (b"session", b"tags")], wanted)

    def test_a_count_comes_back_once(self):
        for policy in POLICIES:
            self.begin(policy)
            self.run_on("add", "sold", "1200")
            monday = self.export("monday")
            self.ok("add", key=b"sold", amount=-200)
            tuesday = self.export("tuesday")
            self.run_on("import", monday)
            self.assertEqual(self.holds(b"sold"), {b"": [1000]}, "it went on, and has lost nothing")
            self.run_on("delete", "sold")
            self.assertIn("--revive", self.run_on("import", "--merge", monday))
            self.run_on("add", "sold", "5")
            for path, count in (monday, 1205), (monday, 1205), (tuesday, 1005), (monday, 1005):
                self.run_on("import", path)
                self.assertEqual(self.holds(b"sold"), {b"": [count]})

    def test_a_count_of_a_text_file_comes_back_once(self):
        def load(count):
            self.run_on("import", "--csv", stdin=b"key,field,count\n" + b"".join(b"k,%d,%d\n" % (field, count) for field in range(20)))
        self.begin()
        load(100)
        path = self.export("all")
        for deleted, count in (False, 7), (True, 107):
            if deleted:
                self.run_on("delete", "k")
            load(7)
            self.run_on("import", path)
            self.assertEqual(list(self.holds(b"k").values()), [[count]] * 20)

    def test_imports_at_the_same_time_count_once(self):
        self.begin()
        keys = [b"%d" % number for number in range(200)]
        for key in keys:
            self.ok("add", key=key, amount=7)
        path = self.export("all")
        for key in keys:
            self.delete(key, self.client.op("get", key=key)["context"])
        for process in [start("--node", self.node.client_endpoint, "--timeout", "20000", "import", path) for _ in range(3)]:
            process.communicate()
            self.assertEqual(process.returncode, DONE)
        self.assertEqual([self.holds(key) for key in keys], [{b"": [7]}] * len(keys))

    def test_fields_and_the_value_come_back_where_the_last_write_wins(self):
        self.begin("last-write-wins")
        for key in "field", "value":
            self.run_on("put", key, "mine")
            self.run_on("put", key, "2", "--field", "milk")
        path = self.export("all")
        self.run_on("delete", "field", "--field", "milk")
        self.run_on("delete", "value")
        self.run_on("put", "value", "2", "--field", "milk")
        self.run_on("import", path)
        self.assertEqual([self.holds(b"field"), self.holds(b"value")], [{b"": [b"mine"], b"milk": [b"2"]}] * 2)

    def test_the_policy_of_the_cluster_applies(self):
        self.begin("last-write-wins")
        self.run_on("add", "k")  # a share shows no policy
        write_export(self.path, record(b"k", (b"", b"a"), (b"", b"b"), (b"f", b"a"), (b"f", b"b")))
        for _ in range(2):
            self.run_on("import", self.path)
            self.assertEqual(self.holds(b"k"), {b"": [b"b", 1], b"f": [b"a", b"b"]})

    def test_a_count_of_0_4_0_that_may_have_been_deleted_is_named(self):
        self.begin()
        older, later = record(b"stock", (b"", 1200)), record(b"stock", (b"", 5))
        later["context"][0][0][1], later["versions"][0][:3] = 2, [[1, 2], b"", 6]
        write_export(self.path, later)
        self.run_on("import", self.path)
        write_export(self.path, older)
        self.run_on("import", "--merge", self.path)
        self.assertRegex(self.run_on("import", self.path, status=REFUSED), "the key stock: the count ")
        self.assertEqual(self.holds(b"stock"), {b"": [5]})
        self.ok("restore", key=b"stock", object=msgpack.packb([later["context"], []]))  # a delete of 0.4.0 leaves no mark
        self.run_on("import", self.path)
        self.assertEqual(self.holds(b"stock"), {b"": [1200]})
        later["context"][0][0][1], later["versions"][0][:3] = 3, [[1, 3], b"", 7]
        self.ok("restore", key=b"stock", object=msgpack.packb(  # that node adds 5 again
            [later["context"], [later["versions"][0][:4] + later["values"]]]))
        both = self.export("both")
        for path in self.path, both:
            self.run_on("import", path)
            self.assertEqual(self.holds(b"stock"), {b"": [1205]})
        self.run_on("delete", "stock")
        self.run_on("import", both)
        self.assertEqual(self.holds(b"stock"), {b"": [1205]})


class Limits(Case):
    def test_each_value_that_is_too_large_is_named_and_the_rest_comes(self):
        self.begin(value="1KB")
        keys = [b"key%d" % number for number in range(12)]
        write_export(self.path, *(record(key, (b"photo", b"small")) for key in keys))
        self.run_on("import", self.path)
        records = [record(key, (b"", b""), (b"photo", b"x" * 2000), (b"title", b"sea")) for key in keys]
        for one in records:  # the first version is the small photo, which the large one has replaced
            del one["versions"][0]
        write_export(self.path, *records)
        said = self.run_on("import", self.path, status=REFUSED)
        for key in keys:
            self.assertIn("too_large: the key %s, field photo: " % key.decode(), said)
            self.assertEqual(self.holds(key), {b"photo": [b"small"], b"title": [b"sea"]})

    def test_old_values_keep_to_the_limits_of_a_put(self):
        self.begin(siblings=2)
        write_export(self.path, record(b"set", (b"old", b"")), record(b"cart", (b"", b"old"), (b"f", b"old")))
        self.run_on("import", self.path)
        self.run_on("delete", "set")
        self.run_on("delete", "cart")
        self.put(b"cart", b"a")
        self.put(b"cart", b"b")
        self.run_on("import", "--csv", stdin=b"key,field,value\n" + b"".join(b"set,%d,\n" % number for number in range(10000)))
        said = self.run_on("import", self.path, status=REFUSED)
        self.assertIn("too_large: the key set, field old: ", said)
        self.assertIn("too_many_siblings: the key cart: ", said)
        self.assertEqual(self.holds(b"cart"), {b"": [b"a", b"b"], b"f": [b"old"]})

    def test_a_key_from_the_future_stops_no_other(self):
        self.begin("last-write-wins")
        ahead = record(b"ahead", (b"", b"v"))
        ahead["versions"][0][2] = 2 ** 63
        write_export(self.path, ahead, *(record(b"%d" % number, (b"", b"v")) for number in range(200)))
        said = self.run_on("import", self.path, status=REFUSED)
        self.assertIn("the key ahead: ", said)
        self.assertIn("200 new values, 1 key refused", said)


class Ends(Case):
    def end(self, key):
        return self.ok("ttl", key=key).get("ends")

    def end_now(self, key):
        self.ok("expire", key=key, ends=int(time.time() * 1000) - 1000)

    def copy(self, name):
        path = os.path.join(self.node.folder, name)
        self.run_on("backup", path + ".copy")
        status, _, said = harness.run("--export", path, "--config", self.node.config, "--set", "node/data=%s.copy" % path)
        self.assertEqual(status, 0, said)
        return path

    def test_a_key_comes_back_with_its_end(self):
        for policy in POLICIES:
            self.begin(policy)
            self.ok("put", key=b"k", value=b"anna", ttl=600)
            self.ok("add", key=b"k", field=b"views", ttl=3600)
            end, path = self.end(b"k"), self.export("all")
            self.ok("put", key=b"k", field=b"later")
            for lose in self.end_now, lambda key: self.run_on("delete", key):
                lose(b"k")
                self.assertEqual(read_file(self.export("none")), {})
                self.assertIn("--revive", self.run_on("import", "--merge", path))
                self.assertEqual(self.holds(b"k"), {})
                self.run_on("import", path)
                self.assertEqual((self.holds(b"k"), self.end(b"k")), ({b"": [b"anna"], b"views": [1]}, end))

    def test_a_renewal_holds_against_a_copy_that_missed_it(self):
        for policy in POLICIES:
            self.begin(policy)
            self.ok("put", key=b"k", value=b"anna")
            first = self.copy("first")
            self.end_now(b"k")
            ended = self.copy("ended")
            self.begin(policy)
            self.run_on("import", first)
            self.ok("expire", key=b"k", ttl=3600)
            end, renewed = self.end(b"k"), self.copy("renewed")
            for order in (first, ended, renewed), (renewed, ended, first):
                self.begin(policy)
                for path in order:
                    self.run_on("import", path)
                self.assertEqual((self.holds(b"k"), self.end(b"k")), ({b"": [b"anna"]}, end))

    def test_a_renewal_holds_against_a_copy_that_was_written_again(self):
        self.begin()
        self.ok("put", key=b"k", field=b"old")
        first = self.copy("first")
        self.end_now(b"k")
        self.ok("put", key=b"k", field=b"new")
        again = self.copy("again")
        self.begin()
        self.run_on("import", first)
        self.ok("expire", key=b"k", ttl=3600)
        renewed = self.copy("renewed")
        for order, fields in ((first, again), [b"new"]), ((again, renewed), [b"new", b"old"]), ((renewed, again), [b"new", b"old"]):
            self.begin()
            for path in order:
                self.run_on("import", path)
            self.assertEqual(list(self.holds(b"k")), fields)

    def test_parts_keep_their_different_ends(self):
        self.begin()
        soon = int(time.time() + 3600) * 1000
        uneven, ends = record(b"k", (b"a", b"v"), (b"b", b"v"), (b"c", b"v")), [soon, soon + 10 ** 7, 0]
        for version, note in zip(uneven["versions"], ends):
            version.append(note)
        write_export(self.path, uneven)
        for _ in "as it is", "as new versions":
            self.run_on("import", self.path)
            self.assertEqual([self.ok("ttl", key=b"k", field=field).get("ends", 0) for field in "abc"], ends)
            self.run_on("export", "--csv", self.path + ".csv")
            self.run_on("delete", "k")
        self.run_on("import", "--csv", self.path + ".csv")
        for field, end in zip("abc", ends):
            self.assertAlmostEqual(self.ok("ttl", key=b"k", field=field).get("ends", 0), end, delta=10 ** 6)

    def test_an_end_takes_nothing_that_its_side_has_not_seen(self):
        self.begin()
        self.ok("add", key=b"k", field=b"filed", ttl=3600)
        end, live = self.end(b"k"), self.copy("live")
        self.end_now(b"k")
        ended = self.copy("ended")
        for path, over, fields in (live, False, [b"filed", b"own"]), (ended, False, [b"own"]), (live, True, [b"filed"]):
            self.begin()
            self.ok("put", key=b"k", field=b"own")
            if over:
                self.end_now(b"k")
            self.run_on("import", path)
            self.assertEqual((list(self.holds(b"k")), self.end(b"k")), (fields, end if over else None))

    def test_a_count_that_was_reset_beside_an_add(self):
        def reset(amount):
            context = self.ok("get", key=b"k")["context"]
            self.ok("add", key=b"k", amount=amount)
            self.delete(b"k", context)

        def check(count, *arguments):
            for _ in range(2):
                self.run_on("import", *arguments)
                self.assertEqual(self.holds(b"k"), {b"": [count]})
        self.begin()
        self.ok("add", key=b"k", amount=1000)
        before = self.export("before")
        reset(1)
        after = self.export("after")
        check(1, "--merge", before)
        check(1001, before)
        reset(20)
        check(20, "--merge", after)
        check(21, after)
        self.run_on("delete", "k")
        check(1, after)
        check(1001, before)
        self.begin()
        check(1, after)

    def test_only_a_key_with_an_end_has_a_field_that_0_4_0_refuses(self):
        self.begin()
        self.ok("add", key=b"plain")
        for key in b"ends", b"empty":
            self.ok("add", key=key, field=b"f", ttl=3600)
        self.run_on("delete", "empty", "--field", "f")
        with open(self.copy("all"), "rb") as file:
            records = [msgpack.unpackb(body) for body in list(msgpack.Unpacker(file))[2:-2:2]]
        self.assertEqual({one["key"]: set(one) - {"key", "values", "context", "versions"} for one in records},
                         {b"plain": set(), b"ends": {"ends_and_marks"}, b"empty": {"ends_and_marks"}})

    def test_a_key_whose_end_0_4_0_has_not_exported_is_named(self):
        self.begin()
        lacking = record(b"k", (b"", b"anna"), (b"", b""))
        lacking["versions"][1][3:] = DELETED | END, 0
        write_export(self.path, lacking, record(b"plain", (b"", b"v")))
        self.assertIn("the key k: release 0.4.0", self.run_on("import", self.path, status=REFUSED))
        self.assertEqual((self.holds(b"k"), self.holds(b"plain")), ({b"": [b"anna"]}, {b"": [b"v"]}))

    def test_ended_fields_keep_no_field_out(self):
        self.begin()
        self.ok("put", key=b"k", field=b"old")
        path = self.export("all")
        self.run_on("delete", "k")
        self.ok("write", key=b"k", changes=[{"op": "put", "field": b"%d" % number, "ttl": 1} for number in range(10000)])
        wait_for(lambda: not self.holds(b"k"), "the fields to end")
        self.run_on("import", path)
        self.assertEqual(self.holds(b"k"), {b"old": [b""]})

    def test_text_begins_a_key_that_is_over(self):
        self.begin()
        for counts in [5], [2 ** 60], [5] * 20:
            self.ok("write", key=b"k", changes=[{"op": "add", "field": field} for field in (b"0", b"old")])
            self.end_now(b"k")
            self.run_on("import", "--csv", stdin=b"key,field,count\n" + b"".join(b"k,%d,%d\n" % row for row in enumerate(counts)))
            self.assertEqual((list(self.holds(b"k").values()), self.end(b"k")), ([[count] for count in counts], None))

    def test_text_gives_a_key_its_end_although_a_value_is_refused(self):
        self.begin(siblings=2)
        self.run_on("import", "--json-lines", stdin=b'{"key":"k","key_ttl":3600,"siblings":["a","b","c"]}', status=REFUSED)
        self.assertEqual(self.holds(b"k"), {b"": [b"a", b"b"]})
        self.assertIsNotNone(self.end(b"k"))


class Relayed(Case):
    def relay(self, change, *arguments, status=DONE):
        """Runs a command through a relay, which updates each reply of the node with change(request)."""
        [endpoint] = harness.free_endpoints(1)
        with zmq.Context.instance().socket(zmq.ROUTER) as socket:
            socket.linger = 0
            socket.bind(endpoint)
            process = start("--node", endpoint, "--timeout", "20000", *arguments, env=environment(CARTWHEEL_DISCOVERY="off"))
            self.addCleanup(process.kill)
            while process.poll() is None:
                if socket.poll(20):
                    *envelope, body = socket.recv_multipart()
                    request = harness.unpack(body)
                    self.client.send(request)
                    socket.send_multipart([*envelope, harness.pack({**self.client.receive(), "bundles": 0, **change(request)})])
        said = process.communicate()[1].decode()
        self.assertEqual(process.returncode, status, said)
        return said

    def test_nothing_is_deleted_or_counted_over_a_read_of_fallbacks(self):
        def fallback(request):
            return {"no_owner": True} if request["op"] == "get" else {}
        self.begin()
        self.ok("put", key=b"cart", field=b"milk")
        with open(self.path, "w") as file:
            file.write('{"key": "cart", "field": "clicks", "count": 5}')
        for words in ("delete", "--yes", "--prefix", "cart"), ("import", "--json-lines", self.path):
            self.assertIn("no owner", self.relay(fallback, *words, status=REFUSED))
        self.assertEqual([one["name"] for one in self.ok("get", key=b"cart", fields=True)["fields"]], [b"milk"])

    def test_a_slow_try_before_a_refusal_does_not_stop_the_import(self):
        def slow(request):
            first = "put_id" in request and request["put_id"] not in tried
            tried.add(request.get("put_id"))
            return {"status": "unknown", "message": "no answer came"} if first else {}
        tried = set()
        self.begin(siblings=2)
        with open(self.path, "w") as file:
            file.write("key,field,value\nk,full,a\nk,full,b\nk,full,c\nk,next,d\n")
        self.assertIn("line 4: too_many_siblings", self.relay(slow, "import", "--csv", self.path, status=REFUSED))
        self.assertEqual(self.holds(b"k"), {b"full": [b"a", b"b"], b"next": [b"d"]})

    def test_what_only_fallbacks_show_is_read_again(self):
        def fallback(request):
            return {"stale": True, "object": part} if request["op"] == "get" and not request.get("strict") else {}
        self.begin()
        self.ok("put", key=b"cart", field=b"salt")
        part = self.ok("get", key=b"cart", whole=True)["object"]
        self.ok("put", key=b"cart", field=b"milk")
        self.relay(fallback, "export", self.path)
        self.run_on("delete", "cart")
        self.relay(fallback, "import", self.path)
        self.assertEqual(list(self.holds(b"cart")), [b"milk", b"salt"])


class Costs(Case):
    def written(self):
        with open("/proc/%d/io" % self.node.process.pid) as file:
            return int(dict(line.split(":") for line in file)["wchar"])

    def cheaply(self, size, *arguments, **more):
        before = self.written()
        said = self.run_on("import", *arguments, **more)
        self.assertLess(self.written() - before, 40 * size)
        return said

    def test_a_key_costs_its_size(self):
        """When it is new, and when it was deleted. Merges may take a key beyond the limits of a put."""
        shapes = {b"members": [(b"user%d" % number, b"") for number in range(1000)],
                  b"counts": [(b"page%d" % (number // 3), number) for number in range(3000)],
                  b"starts": [(b"", number) for number in range(600)],
                  b"beyond a frame": [(b"%d" % number, bytes([number]) * 50000) for number in range(100)],
                  b"merged": [(b"user%d" % (number // 2), b"%d" % number) for number in range(20400)]}
        self.begin(siblings=100)
        for key, versions in shapes.items():
            with self.subTest(key=key):
                write_export(self.path, record(key, *versions))
                wanted = {}
                for field, value in versions:
                    wanted[field] = [sum(wanted.get(field, []), value)] if isinstance(value, int) else sorted(wanted.get(field, []) + [value])
                for _ in range(1 if key == b"merged" else 2):
                    marks = len(self.client.op("get", key=key, whole=True)["object"])  # which the delete has left
                    self.cheaply(os.path.getsize(self.path) + marks, self.path)
                    self.assertEqual(self.holds(key), wanted)
                    self.run_on("delete", key)

    def test_so_does_a_key_of_a_text_file(self):
        self.begin(siblings=3)
        self.run_on("put", "k", "stays", "--field", "other")
        self.run_on("add", "k", "5", "--field", "n0")
        for turn in range(3):
            rows = [{"field": "v%d" % number, "value": str(turn), "ttl": 3600} for number in range(499)]
            rows += [{"field": "n%d" % number, "count": turn - number} for number in range(500)]
            said = self.cheaply(70000, "--json-lines", stdin=json.dumps({"key": "k", "value": "own", "fields": rows}).encode())
            self.assertIn("1 key: 500 values, 500 counts", said)
            self.assertEqual(self.holds(b"k"), {b"": [b"own"], b"other": [b"stays"], **{
                row["field"].encode(): [row["value"].encode() if "value" in row else row["count"]] for row in rows}})
            versions = self.state(b"k").versions
            self.assertEqual((len(versions), sum(version.ends > 0 for version in versions)), (1001, 499))
        full = self.client.op("write", key=b"k", changes=[{"op": "put", "field": b"f%d" % n} for n in range(9000)])
        self.assertEqual(full["status"], "ok")
        rows = b"key,field,value\nk,new,\n" + b"k,v0,a\nk,v0,b\nk,v0,c\nk,v0,d\n" + b"".join(b"k,v%d,x\n" % n for n in range(1, 499))
        said = self.cheaply(500000, "--csv", stdin=rows, status=REFUSED)
        self.assertIn("line 2: too_large", said)
        self.assertIn("line 6: too_many_siblings", said)
        self.assertEqual([self.holds(b"k")[field] for field in (b"v0", b"v498")], [[b"a", b"b", b"c"], [b"x"]])


if __name__ == "__main__":
    harness.main()
