#!/usr/bin/python3
"""check_editing.py - `make suite OF=web`: the dashboard shows keys as they are stored, and overwrites nothing unseen.

browser.py has the environment.
"""
import json

import harness
from browser import CLOSED, EDIT, BrowserCase, focused, in_sight, opened
from redis_gateway import RedisGateway

# The page's next request with this method waits for release().
HOLD = """{
    const {fetch} = window, {promise, resolve} = Promise.withResolvers();
    window.held = false;
    window.release = resolve;
    window.fetch = async (path, options) => {
        if (/^.api.(key|delete)[?]/.test(path) && (options.method ?? 'GET') === '%s') {
            Object.assign(window, {fetch, held: true});
            await Promise.race([promise, new Promise(stop => options.signal.onabort = stop)]);
        }
        return fetch(path, options);
    };
    null;
}"""
HELD = ("waitForFunction", "window.held")
RELEASE = ("evaluate", "release()")
# An application's increment comes just before each of the page's writes, so that no condition holds.
BUSY = """{
    const {fetch} = window;
    window.fetch = async (path, options) => {
        if (options.method)
            await fetch('/api/key?key=%s&field=%s', {method: 'POST', headers: {Authorization: options.headers.get('Authorization')}});
        return fetch(path, options);
    };
    window.confirm = text => window.question = text;
    null;
}"""
LATER = "{ const {now} = Date; Date.now = () => now() + %d * 1000; null; }"  # shifts the browser's clock
EXPIRE = "#entry-actions >> text=Expire"


def hold(method):
    return "evaluate", HOLD % method


class Editing(BrowserCase):
    def begin(self, **options):
        self.nodes = self.new_cluster(1, **options).start()
        self.client = self.client_of(self.nodes[0])
        return self.unlock(self.nodes[0], "keys")

    def read(self, key, **more):
        return self.client.op("get", key=key, times=True, **more)

    def replace(self, key, value, **more):
        self.put(key, value, context=self.read(key, fields=True).get("context", b""), **more)

    def delete(self, key):
        self.ok("delete", key=key, context=self.read(key, fields=True)["context"])

    def test_a_deleted_key_comes_back_only_on_request(self):
        do = self.begin()
        self.put(b"session", b"anna", ttl=9000)
        do(*opened("session"), EDIT, ("fill", "#edit-value", "draft"))
        self.delete(b"session")
        do(("dblclick", "#edit-save"), then={"#edit-note.bad": "The key has been deleted", "#edit-save": "Save anyway"})
        self.assertEqual(self.read(b"session")["status"], "not_found")
        do("#edit-save", CLOSED, then={"#entry pre": "draft"})
        self.assertAlmostEqual(self.ok("ttl", key=b"session")["ttl_ms"], 9000000, delta=600000)
        self.ok("add", key=b"views", amount=5)
        do(*opened("views"), "article >> text=Add")
        self.delete(b"views")
        do("#edit-save", then={"#edit-note.bad": "The key has been deleted"})
        self.assertEqual(self.read(b"views")["status"], "not_found")

    def test_last_write_wins_destroys_no_unseen_value(self):
        do = self.begin(settings={"conflict/policy": "last-write-wins"})
        self.put(b"k", b"first")
        do(*opened("k"), EDIT, ("fill", "#edit-value", "draft"))
        for value in "second", "third":
            self.replace(b"k", value.encode())
            do("#edit-save", picture="changed", then={"#edit-note.bad": "The key has changed", "#edit-siblings pre": value})
            self.assertEqual(self.read(b"k")["values"], [value.encode()])
        do(hold("PUT"), "#edit-save", HELD)  # The page has checked the key, and its write is on the way.
        self.replace(b"k", b"fourth")
        do(RELEASE, then={"#edit-siblings pre": "fourth"})
        do("#edit-save", CLOSED, then={"#entry pre": "draft"})
        self.replace(b"k", b"fifth")
        do("text=Delete key", then={"#entry-alert": "The key has changed", "#entry pre": "fifth"})
        do(hold("DELETE"), "text=Delete key", HELD)
        self.replace(b"k", b"sixth")
        do(RELEASE, then={"#entry-alert": "The key has changed", "#entry pre": "sixth"})
        do("text=Delete key", then={"#entry-note": "This key has no value"})

    def test_a_counter_and_a_newer_value_are_not_overlooked(self):
        do = self.begin()
        self.ok("add", key=b"views", amount=5)
        do("#keys-new", ("fill", "#edit-key", "views"), ("selectOption", "#edit-form", "count"), "#edit-save",
           then={"#edit-note.bad": "The key already has a value"})
        do(("fill", "#edit-field", "more"), "#edit-save", then={"#edit-note.bad": "The key already exists"})
        self.assertEqual(self.read(b"views")["count"], 5)
        do("#edit-cancel", *opened("views"))
        self.ok("add", key=b"views", amount=1)
        do("text=Delete key", then={"#entry-alert": "The key has changed", ".count": "6"})
        self.ok("add", key=b"views", amount=2)  # A busy key can still be deleted.
        do("text=Delete key", then={"#entry-note": "This key has no value"})

    def test_a_write_undoes_nothing_that_came_after_its_check(self):
        do = self.begin()
        redis = RedisGateway(self, [self.nodes[0]]).connect()
        for key, command, left in ("ended", ["DEL"], None), ("demoted", ["SET", "guest"], b"guest"):
            self.put(key.encode(), b"admin")
            do(*opened(key), EDIT, ("fill", "#edit-value", "draft"), hold("PUT"), "#edit-save", HELD)
            redis(command[0], key, *command[1:])
            do(RELEASE, then={"#edit-note.bad": "The key has "})
            self.assertEqual(redis("GET", key), left)
            do("#edit-cancel", then={"#entry pre": "guest"} if left else {"#entry-note": "This key has no value"})

    def test_each_new_value_field_or_replaced_increment_asks_again(self):
        do = self.begin()
        self.ok("add", key=b"k", field=b"hits", amount=1)
        do(*opened("k"))
        changes = (lambda: self.put(b"k", b"1", field=b"a"), lambda: self.replace(b"k", b"2", field=b"a"),
                   lambda: self.ok("add", key=b"k", field=b"more", amount=1), lambda: self.put(b"k", b"own"))
        for change in changes:
            change()
            before = self.read(b"k", fields=True)
            do("text=Delete key", then={"#entry-alert": "The key has changed"})
            self.assertEqual(self.read(b"k", fields=True)["fields"], before["fields"])
        do("article:has-text('hits') >> text=Add", ("selectOption", "#edit-form", "text"), ("fill", "#edit-value", "0"))
        for count in 2, 3:
            self.ok("add", key=b"k", field=b"hits", amount=1)
            do("#edit-save", ("waitForSelector", "#edit-note:has-text('The count is now %d')" % count))
        self.ok("expire", key=b"k", ttl=600)
        do("#edit-save", then={"#edit-note.bad": "The key has changed"})
        do("#edit-save", CLOSED)
        self.assertEqual(self.read(b"k", field=b"hits")["values"], [b"0"])

    def test_a_busy_key_can_be_expired_added_to_and_deleted(self):
        do = self.begin()
        redis = RedisGateway(self, [self.nodes[0]]).connect()
        redis("HSET", "stats", "hits", "10", "name", "shop")
        for number in range(150):  # These are too many for an ETag.
            redis("HINCRBY", "stats", "page%03d" % number, "1")
        do(*opened("stats"), ("evaluate", BUSY % ("stats", "hits")))
        redis("HINCRBY", "stats", "hits", "1")  # Readers get the sum from now on.
        do(EXPIRE, ("fill", "#expire-ttl", "1h"), "#expire-save", then={"#expire-save": "Expire anyway"})
        do("#expire-save", ("waitForSelector", "#entry-note:has-text('The key expires in')"))
        self.assertAlmostEqual(redis("TTL", "stats"), 3600, delta=600)
        do("article:has-text('page000') >> text=Add", ("fill", "#edit-amount", "5"), "#edit-save", CLOSED)
        self.assertEqual(redis("HGET", "stats", "page000"), b"6")
        do("article:has-text('shop') >> text=Edit", "#edit-save", then={"#edit-save": "Save anyway"})
        do("#edit-save", then={"#edit-note.bad": "Nothing was written: the key changes faster"})
        do("#edit-cancel", "article:has-text('shop') >> text=Delete", then={"#entry-alert": "The key has changed"})
        do("article:has-text('shop') >> text=Delete", then={"#entry-note": "151 fields"})
        do("text=Delete key", then={"#entry-alert": "The key has changed"})
        self.assertNotIn("increments", self.browser.evaluate("question"))
        do(hold("POST"), "text=Delete key", HELD)  # The page has given up its condition.
        redis("HSET", "stats", "page007", "unseen")
        do(RELEASE, then={"#entry-alert": "The key has changed"})
        self.assertEqual((redis("HLEN", "stats"), redis("HGET", "stats", "page007")), (151, b"unseen"))
        do("text=Delete key", then={"#entry-note": "This key has no value"})
        self.assertIn("Later increments go too", self.browser.evaluate("question"))
        self.assertEqual(redis("EXISTS", "stats"), 0)

    def test_without_a_majority_a_command_is_named(self):
        cluster = self.new_cluster(3, r=1, w=1).start()
        self.client = self.client_of(cluster[0])
        self.put(b"k", b"old", w=3)
        do = self.unlock(cluster[0], "keys")
        cluster.kill(cluster.nodes[1:])
        for node in cluster.nodes[1:]:
            cluster.wait_down(node)
        refusal = "%s:has-text('without a majority'):has-text('cartwheel %s')"
        do(*opened("k"), EDIT, ("fill", "#edit-value", "new"), "#edit-save", ("waitForSelector", refusal % ("#edit-note", "put")),
           "#edit-cancel", "text=Delete key", ("waitForSelector", refusal % ("#entry-alert", "delete")),
           "#keys-new", ("fill", "#edit-key", "other"), "#edit-save", ("waitForSelector", refusal % ("#edit-note", "put")))
        self.assertEqual((self.read(b"k")["values"], self.read(b"other")["status"]), ([b"old"], "not_found"))

    def test_a_held_enter_and_a_double_click_act_once(self):
        do = self.begin()
        self.put(b"k", b"first", ttl=9000)
        do(*opened("k"), EDIT, ("fill", "#edit-value", "draft"), ("focus", "#edit-save"))
        self.replace(b"k", b"second", ttl=9000)
        do(("down", "Enter"), then={"#edit-save": "Save anyway"})
        do(("down", "Enter"), ("down", "Enter"), ("up", "Enter"), then={"#edit-note.bad": "The key has changed"})
        do(("press", "#edit-save", "Escape"), then={"#entry pre": "second"})
        for delay in 0, 150:  # The second click comes before the reply, or after it.
            self.ok("expire", key=b"k", ttl=9000)
            seen = do(*opened("k"), ("dblclick", "text=Persist", {"delay": delay}), then={"#entry-note": "Read at"},
                      texts=["#entry-alert", "dialog[open]"])
            self.assertEqual((seen, self.read(b"k")["values"]), ({"#entry-alert": [""], "dialog[open]": []}, [b"second"]))

    def test_a_refusal_and_its_field_stay_in_sight(self):
        do = self.begin()
        self.ok("write", key=b"hash", changes=[{"op": "put", "field": b"f%03d" % number, "value": b"v"} for number in range(250)])
        do(*opened("hash"), "#entry-more", "#entry-more", then={"#entry-shown": "250 of 250"})
        self.replace(b"hash", b"new", field=b"f220")
        field = "[data-field=f220]"
        do(field + " >> text=Delete", ("waitForSelector", field + " pre:has-text('new')"), in_sight("#entry-alert"), in_sight(field),
           focused(field), then={"#entry-alert": "The key has changed"})
        do(field + " >> text=Edit", ("fill", "#edit-value", "mine"), "#edit-save", ("waitForSelector", field + " pre:has-text('mine')"),
           in_sight(field), focused(field))
        do(field + " >> text=Delete", focused("[data-field=f221]"), in_sight("[data-field=f221]"), then={"#entry-shown": "249 of 249"})

    def test_a_count_of_zero_and_an_emptied_page(self):
        do = self.begin()
        do("#keys-new", ("fill", "#edit-key", "views"), ("selectOption", "#edit-form", "count"), ("fill", "#edit-amount", "0"), "#edit-save",
           then={"#edit-note.bad": "Adding 0 stores nothing"})
        for number in range(51):
            self.put(b"%d" % number, b"v")
        do("#edit-cancel", "#prefix-form .primary", "#keys-next", then={"#keys-note": "Page 2: 1 key"})
        do("#key-list a", "text=Delete key", then={"#keys-note": "50 keys"})

    def test_a_lifetime_that_a_field_cuts_short_is_told(self):
        do = self.begin()
        self.put(b"k", b"v", field=b"f", ttl=600)
        do(*opened("k"), EXPIRE, ("fill", "#expire-ttl", "7d"), "#expire-save", then={"#entry-alert": "The fields keep their own time"})
        date = self.browser.evaluate("document.querySelector('#entry .badge').title")
        do("#entry-actions >> text=Replicas", ("waitForSelector", "#key-rows:has-text('until %s')" % date))
        self.put(b"own", b"v", ttl=600)  # The key's expiry time replaces that of its own value.
        do("#keys-tab", *opened("own"), EXPIRE, ("fill", "#expire-ttl", "7d"), "#expire-save", then={"#entry .badge": "expires in 7 days"})
        date = self.browser.evaluate("document.querySelector('#entry .badge').title")
        do("#entry-actions >> text=Replicas", ("waitForSelector", "#key-rows:has-text('until %s')" % date))

    def test_an_expired_field_does_not_cut_a_lifetime_short(self):
        do = self.begin()
        for key, typed, wanted in (b"long", "7d", 7 * 86400000), (b"lasting", "", None):
            self.put(key, b"own")
            self.put(key, b"x", field=b"f", ttl=1)
            self.ok("expire", key=key, ttl=3600)
            harness.wait_for(lambda key=key: self.read(key, field=b"f")["status"] == "not_found", "the field to expire")
            do(*opened(key.decode()), EDIT, ("fill", "#edit-ttl", typed), "#edit-save", CLOSED)
            self.assertAlmostEqual(self.ok("ttl", key=key).get("ttl_ms"), wanted, delta=600000)

    def test_dates_follow_the_cluster(self):
        do = self.begin()
        self.put(b"k", b"v", ttl=9000)
        dates = "new Date(%d).toLocaleString('en-GB', {dateStyle: 'medium', timeStyle: 'medium'})"
        date = self.browser.evaluate(dates % self.ok("ttl", key=b"k")["ends"])
        do(("evaluate", LATER % 86400), *opened("k"), ("waitForSelector", "#entry-note:has-text('expires in 2 h, on %s')" % date))
        do(("evaluate", LATER % (-3 * 86400)), "#entry-actions >> text=Replicas",
           ("waitForFunction", "import('/format.js').then(({now}) => Math.abs(now() - new Date()) < 10000)"))

    def test_cancel_stops_a_slow_save(self):
        do = self.begin()
        self.put(b"k", b"old")
        do(*opened("k"))
        for method, cancel in ("GET", "#edit-cancel"), ("PUT", ("press", "#edit-save", "Escape")):
            do(EDIT, ("fill", "#edit-value", "cancelled"), hold(method), "#edit-save", HELD, cancel, CLOSED,
               "#keys-new", ("fill", "#edit-key", method), RELEASE, "#edit-save", CLOSED, then={"#entry-title": method})
            self.assertEqual(self.read(b"k")["values"], [b"old"])
            do(*opened("k"))
        do(EDIT, hold("PUT"), "#edit-save", HELD, "#edit-cancel", then={"#entry-alert": "The change had already been sent"})

    def test_the_lifetime_that_is_shown_is_stored(self):
        do = self.begin()
        self.put(b"cart", b"2", field=b"milk")
        self.ok("expire", key=b"cart", ttl=3600)
        do(*opened("cart"), EDIT, ("fill", "#edit-ttl", "7d"), "#edit-save", then={"#edit-note.bad": "The key expires in"})
        self.assertIn("the key expires in", self.browser.evaluate("document.querySelector('#edit-ttl').placeholder"))
        do(("fill", "#edit-ttl", "30m"), "#edit-save", CLOSED)
        self.assertAlmostEqual(self.ok("ttl", key=b"cart")["ttl_ms"], 1800000, delta=600000)
        self.put(b"loose", b"2", field=b"milk", ttl=3600)  # The key has no expiry time of its own.
        do(*opened("loose"), EDIT, ("fill", "#edit-ttl", "7d"), "#edit-save", CLOSED, then={"#entry .badge": "expires in 7 days"})
        for key, field in (b"limit", {}), (b"limits", {"field": b"anna"}):
            self.ok("add", key=key, amount=9, ttl=3600, **field)
            ends = self.ok("ttl", key=key)["ends"]
            do(*opened(key.decode()), "article >> text=Add", ("selectOption", "#edit-form", "text"), ("fill", "#edit-value", "0"),
               "#edit-save", CLOSED)
            self.assertEqual((self.read(key, **field)["values"], self.ok("ttl", key=key).get("ends")), ([b"0"], ends))
        do(*opened("cart"), "#entry-actions >> text=Expire", ("fill", "#expire-ttl", "5s"), "#expire-cancel",
           *opened("loose"), "#entry-actions >> text=Expire")
        self.assertEqual(self.browser.evaluate("document.querySelector('#expire-ttl').value"), "")

    def test_a_lifetime_counts_down(self):
        do = self.begin()
        self.put(b"k", b"v", ttl=600)
        # The page must not learn the cluster's time again.
        freeze = "{ const {fetch} = window; window.fetch = (path, more) => path === '/api/status' ? new Promise(() => window.frozen = true) : fetch(path, more); null; }"
        do(*opened("k"), ("evaluate", freeze), ("waitForFunction", "window.frozen"), ("evaluate", LATER % 270), then={"#entry .badge": "expires in 5 min"})
        do(EDIT, ("evaluate", LATER % 240), ("waitForFunction", "parseInt(document.querySelector('#edit-ttl').value) < 100"))
        do("#edit-cancel", ("evaluate", LATER % 100), then={"#entry .badge": "has expired", "#entry-note": "The key has expired"})
        do(EDIT, "#edit-save", then={"#edit-note.bad": "The value has expired"})

    def test_names_are_shown_by_one_rule(self):
        do = self.begin()
        plain = ["first name", "first  name", "Größe", "می\u200cخواهم", "👩\u200d💻", "❤\ufe0f", "a\\b"]
        names = {name.encode(): name for name in plain}
        names.update({b"first name ": r"first name\x20", "ö\u200db".encode(): r"ö\xe2\x80\x8db", b"\xc3\xb6\xc3\n": r"ö\xc3\x0a",
                      "a\u00a0b".encode(): r"a\xc2\xa0b", "o\u0308".encode(): r"o\xcc\x88", b"\\x41": r"\x5cx41"})
        for name in names:
            self.put(name, b"v")
            self.put(b"hash", b"v", field=name)
        seen = do("#prefix-form .primary", *opened("hash"), picture="names", texts=["#key-list a", "#entry h3 code"],
                  then={"#keys-note": "%d keys" % (len(names) + 1)})
        self.assertCountEqual(seen["#entry h3 code"], names.values())
        self.assertCountEqual(seen["#key-list a"], ["hash", *names.values()])
        for name in names.values():
            do(*opened(name), then={"#entry pre": "v"})
        self.put("Größe  2".encode(), b"v" * 500000)
        seen = do("#cluster-tab", "#prefixes-start", texts=["#largest a", "#prefix-rows th"],
                  then={"#largest a": "Größe", "#prefix-rows th": "Größe"})
        self.assertEqual(seen["#largest a"][0], "Größe  2")

    def test_differences_of_siblings(self):
        do = self.begin()
        long = b"line\n" * 30000
        cases = [(b"a\nb\nc", b"b\na\nc", ["a", "b", "b", "a"], "Their differences"), (b"a\na", b"a", ["a"], "Their differences"),
                 (b"a,", b"a", ["a,", "a"], "Their differences"), (b'{"a": 1}', b'{"a":1}', ['{"a": 1}', '{"a":1}'], "Their differences"),
                 (long + b"a", long + b"b", [], "The siblings first differ at byte 150,000")]
        for number, (one, other, marks, note) in enumerate(cases):
            for value in one, other:
                self.put(b"%d" % number, value)
            seen = do(*opened(str(number)), texts=["mark"], then={"#entry .siblings + .note": note})
            self.assertCountEqual([line.strip() for line in seen["mark"]], marks)

    def test_any_database(self):
        do = self.begin()
        keys = [b"\xff\3user:%d" % number for number in range(120)] + [b"user:0", b"\xff\4other", b"\xff\5user:7"]
        list(self.nodes.bulk(self.nodes[0], ({"op": "put", "key": key, "value": b"v"} for key in keys)))
        found = do(("fill", "#prefix", "user:"), "#prefix-form .primary", then={"#keys-note": "Page 1: 50"}, texts=["#key-list a"])["#key-list a"]
        for note in "Page 2: 50", "Page 3: 22":
            found += do("#keys-next", then={"#keys-note": note}, texts=["#key-list a"])["#key-list a"]
        self.assertCountEqual(found, ["user:%d database 3" % number for number in range(120)] + ["user:0", "user:7 database 5"])
        do(*opened("user:7"), "#entry-fields a", then={"#entry-title": "user:7 database 3"})
        do("#entry-actions >> text=Replicas", then={"#key-caption": "user:7 database 3", "#key-rows td:nth-child(3)": "1 value"})
        do(("fill", "#key", "nobody"), "#key-form button", ("waitForSelector", "#key-note:has-text('does not exist')"))
        do(("fill", "#key", "user:7"), "#key-form button", picture="replicas",
           then={"#key-caption": "user:7 database 3", "#key-others": "There is also user:7 database 5"})

    def test_large_keys(self):
        do = self.begin()
        self.ok("write", key=b"hash", changes=[{"op": "put", "field": b"field%05d" % number, "value": b"v"} for number in range(10000)])
        self.put(b"text", b"some words\n" * (2 ** 20 // 11))
        self.put(b"json", json.dumps(list(range(130000))).encode())
        self.put(b"bytes", bytes(range(256)) * 4096)
        seen = do(*opened("hash"), texts=["#entry h3"], then={"#entry-note": "10,000 fields", "#entry-shown": "100 of 10,000"})
        self.assertEqual(len(seen["#entry h3"]), 100)
        do("#entry-more", then={"#entry-shown": "200 of 10,000"})
        do(("fill", "#entry-filter", "09999"), EDIT, ("fill", "#edit-value", "new"), picture="large")
        do("#edit-save", CLOSED, then={"#entry h3": "field09999", "#entry pre": "new"})
        for key in b"text", b"json", b"bytes":
            before = self.read(key)
            do(*opened(key.decode()), EDIT, "#edit-save", CLOSED)
            after = self.read(key)
            self.assertTrue(after["values"] == before["values"] and after["times"] != before["times"], key)


if __name__ == "__main__":
    harness.main()
