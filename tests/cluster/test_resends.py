#!/usr/bin/python3
"""test_resends.py - a repeated write has witnesses, which no user sees, and which an export keeps."""
import os

import harness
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


if __name__ == "__main__":
    harness.main()
