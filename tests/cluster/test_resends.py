#!/usr/bin/python3
# tier: short
"""test_resends.py - a repeated write has witnesses, which no user sees, and which an export keeps."""
import os

import harness
from cluster import ask
from test_fold import Case

WITNESS = 66
FIELDS = 1000


class Resends(Case):
    def write(self, **fields):
        changes = [{"op": "put", "field": "f%d" % number, "value": b"v"} for number in range(FIELDS)]
        return self.do("write", "cart", changes=changes, **fields)

    def test_a_delete_removes_the_try_of_another_cluster(self):
        put_id = os.urandom(16)
        self.begin(1, n=1, r=1, w=1, settings={"request/timeout": 20000})
        self.write(put_id=put_id, again=True)
        self.do("put", "cart", value=b"own")
        self.assertEqual(self.flags("cart").count(WITNESS), FIELDS)
        self.assertEqual(self.command("export", "resent").status, 0)
        context = self.do("get", "cart", fields=True)["context"]

        file = os.path.join(self.files, "resent")
        self.begin(1, n=1, r=1, w=1, settings={"request/timeout": 20000})
        self.write(put_id=put_id)
        self.assertNotIn(WITNESS, self.flags("cart"))
        self.assertEqual(self.command("import", file).status, 0)
        self.assertEqual(self.flags("cart").count(WITNESS), FIELDS)
        fields = self.do("get", "cart", fields=True)["fields"]
        self.assertEqual([one["values"] for one in fields], [[b"v"]] * FIELDS)

        self.do("delete", "cart", context=context)
        self.assertEqual(self.flags("cart"), [])
        self.assertEqual(self.command("import", file).status, 0)
        self.assertEqual(len(self.do("get", "cart", fields=True)["fields"]), FIELDS, "an import revives")

    def test_a_new_write_with_the_put_id_of_a_deleted_value_is_stored_or_refused(self):
        self.begin(1, n=1, r=1, w=1)
        changes = [{"op": "put", "field": "new", "value": b"v"}]
        for key, op, write in (("own", "put", {"value": b"v"}), ("field", "put", {"field": "f", "value": b"v"}),
                               ("several", "write", {"changes": changes})):
            write["put_id"] = os.urandom(16)
            self.do(op, key, **write)
            stale = self.do("get", key, fields=True)["context"]
            self.do("delete", key, context=stale)
            for more in ({}, {"context": stale}):
                refusal = ask(self.nodes[0], 30, op=op, key=key, **write, **more)
                self.assertEqual((refusal["status"], refusal.get("reason")), ("bad_request", "put_id_used"), key)
            self.do(op, key, again=True, **write)
            read = self.do("get", key, fields=True)
            self.assertEqual(read["status"], "not_found", key)
            self.do(op, key, context=read["context"], **write)
            self.assertEqual(self.do("get", key, fields=True)["status"], "ok", key)

    def test_a_resend_at_any_node_undoes_no_later_write(self):
        self.begin(3)
        for node in range(3):
            cart, tags, session = ("%s%d" % (name, node) for name in ("cart", "tags", "session"))
            self.do("put", session, value=b"anna")
            tries = [("put", cart, {"value": b"milk"}), ("put", tags, {"field": "sale"}),
                     ("expire", session, {"ttl": 600})]
            for op, key, write in tries:
                write["put_id"] = os.urandom(16)
                self.do(op, key, w=3, **write)
            self.do("put", cart, value=b"eggs", context=self.do("get", cart)["context"], w=3)
            self.do("delete", tags, field="sale", context=self.do("get", tags, field="sale")["context"])
            self.do("persist", session)
            for op, key, write in tries:
                self.do(op, key, node=node, again=True, **write)
            self.assertEqual(self.do("get", cart, r=3)["values"], [b"eggs"])
            self.assertEqual(self.do("get", tags, field="sale", r=3)["status"], "not_found")
            self.assertNotIn("ends", self.do("ttl", session, r=3))
            refusal = ask(self.nodes[node], 30, op="put", key=cart, **tries[0][2])
            self.assertEqual(refusal.get("reason"), "put_id_used")
            self.do("put", cart, field="other", again=True, **tries[0][2])
            self.assertEqual(self.do("get", cart, field="other")["values"], [b"milk"], "the field is part of the name")

    def test_a_put_id_serves_again_after_a_read_of_the_deleted_key(self):
        self.begin(1, n=1, r=1, w=1)
        put = {"value": b"milk", "put_id": os.urandom(16)}
        replaced = self.do("put", "cart", value=b"eggs", context=self.do("put", "cart", **put)["context"])
        self.do("delete", "cart", context=replaced["context"])
        self.do("put", "cart", context=self.do("get", "cart")["context"], **put)
        self.assertEqual(self.do("get", "cart")["values"], [b"milk"])

    def test_a_resent_replace_removes_what_its_first_try_has_missed_and_nothing_later(self):
        self.begin(3)
        write = {"changes": [{"op": "delete"}, {"op": "put", "value": b"new"}], "put_id": os.urandom(16), "w": 3}
        empty = self.do("get", "order", fields=True)["context"]
        self.do("put", "order", field="old", value=b"v", w=3)
        self.do("write", "order", context=empty, again=True, **write)  # It is stored like a try whose lease has ended.
        self.do("put", "order", field="later", value=b"v", w=3)
        self.assertNotIn("replaced", self.do("write", "order", replace=True, again=True, **write))
        for node in range(3):
            reply = self.do("write", "order", node=node, replace=True, again=True, completes=True, **write)
            self.assertTrue(reply.get("replaced"))
            read = self.do("get", "order", fields=True, r=3)
            self.assertEqual((read["values"], [field["name"] for field in read["fields"]]), ([b"new"], [b"later"]))
        self.do("put", "order", value=b"paid", context=read["context"], w=3)
        self.assertTrue(self.do("write", "order", replace=True, again=True, **write).get("replaced"))
        self.assertEqual(self.do("get", "order", r=3)["values"], [b"paid"])

    def test_a_delete_holds_against_a_resend_that_waits_in_a_hint(self):
        self.begin(2, n=1, r=1, w=1)
        fallback, owner = self.nodes[0], self.nodes[1]
        puts = {"cart%d" % number: {"field": "milk", "value": b"1", "put_id": os.urandom(16)} for number in range(40)}
        for key, put in puts.items():
            self.do("put", key, **put)
        owner.kill()
        self.nodes.wait_down(owner)
        owned = [key for key in puts if ask(fallback, op="get", key=key, field="milk")["status"] == "unavailable"]
        self.assertTrue(owned)
        for key in owned:
            self.do("put", key, again=True, **puts[key])
        fallback.kill()

        owner.start()
        for key in owned:
            read = self.do("get", key, node=1, field="milk")
            self.assertEqual(read["values"], [b"1"])
            self.do("delete", key, node=1, field="milk", context=read["context"])
        fallback.start()
        self.nodes.wait_ready()
        self.nodes.wait_drained()
        self.assertEqual([self.flags(key) for key in owned], [[]] * len(owned))


if __name__ == "__main__":
    harness.main()
