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
