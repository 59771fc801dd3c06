#!/usr/bin/python3
"""test_resolve.py - the option `resolve`, and a reply's `text` and `json`, on a real node."""
import asyncio
import pickle

import harness
from cartwheel import AsyncClient, CartwheelError, Client, Get


def join(key, field, values):
    return b"%s %s %s" % (key[-1:], field or b"-", b"".join(sorted(values)))


class Resolve(harness.Case):
    def connect(self, resolve):
        """Its key has two values, and so has the field f."""
        client, self.key = self.enterContext(Client(self.node.client_endpoint, timeout=30, resolve=resolve)), self.id() + "k"
        for value in "2", "1":
            client.put(self.key, value)
            client.put(self.key, value, field="f")
            written = self.ok("ping")["clock"]
            harness.wait_for(lambda: self.ok("ping")["clock"] > written + 1, "a later time")
        client.put(self.key, "3", field="g")
        return client

    def test_a_function_gives_each_read_one_value_and_stores_nothing(self):
        client = self.connect(join)
        whole = client.get(self.key, fields=True)
        self.assertEqual((whole.value, sorted(whole.values), whole.fields[b"f"].text), (b"k - 12", [b"1", b"2"], "k f 12"))
        self.assertEqual(pickle.loads(pickle.dumps(whole)).fields[b"f"].value, b"k f 12")
        self.assertEqual(client.get_fields(self.key), {b"f": b"k f 12", b"g": b"3"})
        self.assertEqual([one.value for one in client.many([Get(self.key, field="f"), Get(self.key, newest=True)])], [b"k f 12", b"1"])
        self.assertEqual(len(self.ok("get", key=self.key.encode())["values"]), 2)
        client.put(self.key, whole.value, whole.context)
        self.assertEqual(client.get(self.key).values, [b"k - 12"])

    def test_a_call_overrides_its_client(self):
        client = self.connect("newest")
        self.assertEqual((client.get(self.key).values, client.get_fields(self.key)[b"f"]), ([b"1"], b"1"))
        self.assertEqual(client.get(self.key, resolve=join).value, b"k - 12")
        self.assertRaisesRegex(CartwheelError, "^conflict", client.get_fields, self.key, resolve=False)

    def test_an_update_merges_all_values(self):
        client, seen = self.connect("newest"), []
        for atomic in False, True:
            self.assertEqual(client.update(self.key, lambda values: seen.append(sorted(values)), atomic=atomic).value, b"1")
        self.assertEqual(seen, 2 * [[b"1", b"2"]])

    def test_a_wrong_resolver_ends_only_its_call(self):
        client = self.connect(lambda *_: 1 / 0)
        self.assertRaises(ZeroDivisionError, client.get, self.key)
        self.assertRaisesRegex(TypeError, "^resolve: ", client.get, self.key, resolve=lambda *_: None)
        self.assertRaisesRegex(ValueError, "^resolve: ", client.get, self.key, resolve=join, newest=True)
        self.assertRaisesRegex(ValueError, "^resolve: ", Client, resolve="oldest")
        self.assertEqual(client.set(self.key, "4").json(), 4)

    def test_asyncio(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=30, resolve=join) as client:
                [many] = await client.many([Get(self.key)])
                return (await client.get(self.key)).text, many.text, (await client.get_fields(self.key))[b"f"]
        self.connect(None)
        self.assertEqual(asyncio.run(run()), ("k - 12", "k - 12", b"k f 12"))

    def test_text_and_json(self):
        client = self.connect(None)
        client.set("json", '{"é": 1}')
        found, missing = client.get("json"), client.get("missing")
        self.assertEqual((found.text, found.json(), missing.text, missing.json()), ('{"é": 1}', {"é": 1}, None, None))
        self.assertRaisesRegex(CartwheelError, "^conflict", client.get(self.key).json)


if __name__ == "__main__":
    harness.main()
