"""key_changes.py - writes with several changes, and a case that reads what a key shows."""
import harness
from cluster import ClusterCase
from key_states import read_state

HOUR = 3600


def change(op, field=b"", **more):
    return {"op": op, **({"field": field} if field else {}), **more}


class Case(ClusterCase):
    def ask(self, op, key, **fields):
        if fields.get("field") == b"":
            del fields["field"]
        reply = self.client.op(op, key=key, timeout=10000, **fields)
        self.assertIn(reply["status"], harness.FINE, reply)
        return reply

    def seen(self, key):
        return self.ask("get", key, fields=True)["context"]

    def shown(self, key, **fields):
        """The values and the counts, by field."""
        reply = self.ask("get", key, fields=True, **fields)
        every = [{**reply, "name": b""}, *reply["fields"]]
        return ({one["name"]: sorted(one["values"]) for one in every if one["values"]},
                {one["name"]: one["count"] for one in every if "count" in one})

    def versions(self, key):
        return len(read_state(self.ask("get", key, whole=True)).versions)
