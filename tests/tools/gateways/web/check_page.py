#!/usr/bin/python3
"""check_page.py - `make suite OF=web`: a browser views `cartwheel web` while its cluster is healthy,
grows, loses a node, and is gone. browser.py has the environment.
"""
import os
import re
import subprocess

import harness
from browser import PICTURES, Browser, BrowserCase
from cluster import Cluster, ask
from commands import environment, start
from following import Follower
from redis_gateway import RedisGateway
from secure import Secure, new_secret
from web_gateway import TOKEN, Web

BULK = 6000
# A node counts a slot's progress once a second, and an idle cluster moves a slot in much less time; repair/rate is only a floor.
# So this script puts the figures of a half-moved slot into the status that the page reads.
HALFWAY = """{
    const {fetch} = window;
    window.fetch = async path => {
        const reply = await fetch(path);
        if (path !== '/api/status')
            return reply;
        const status = await reply.json();
        Object.assign(status.transfers[0], {done: 40, total: 94, rate: 200});
        status.progress.seconds_left = 12;
        status.nodes.forEach(node => node.paused = []);
        return Response.json(status);
    };
    null;
}"""
# The picture shows the folder of the service in place of a temporary one.
SERVICE_FOLDER = """{
    const {fetch} = window;
    window.fetch = async path => new Response((await (await fetch(path)).text()).replace(/"folder": ?"[^"]*"/, '"folder":"/var/lib/cartwheel-backup/shop"'));
    null;
}"""


class Page(harness.Case):
    """One story, in the order in which it happens."""
    options = None

    def test_story(self):
        cluster = Cluster(3, interval=500, settings={"cluster/partitions": 64})
        self.addCleanup(cluster.close)
        for _ in cluster.bulk(cluster[0], ({"op": "put", "key": b"key%d" % number, "value": os.urandom(4000)}
                                           for number in range(BULK))):
            pass
        web = Web(*cluster.nodes)
        self.addCleanup(web.process.communicate)
        self.addCleanup(web.process.kill)
        browser = Browser("http://%s:%d/" % (harness.address(), web.port))
        self.addCleanup(browser.close)
        self.healthy(browser)
        load = start("bench", "--node", cluster[0].client_endpoint, "--clients", "1", "--keys", "64", "--rate", "50", "--seconds", "3600",
                     stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)  # for the charts
        self.addCleanup(load.wait)
        self.addCleanup(load.kill)
        self.pointing(browser)
        self.growing(browser, cluster)
        self.losing(browser, cluster)
        cluster.kill()
        seen = browser.look("all-gone", until={"#health": "Unreachable No node answers.", "#node-rows tr:last-child .state": "no answer"},
                            texts=["#node-rows .state"])
        self.assertTrue(all(state.startswith("no answer") for state in seen["texts"]["#node-rows .state"]), seen)
        web.process.kill()
        seen = browser.look("page-alone", again=True, until={"#health": "No answer This page cannot reach"})
        self.assertIn("no answer", seen["title"])

    def healthy(self, browser):
        ready = {"#health": "Healthy", "#plots figure": "Reads per second", "#wheel": "", "#node-rows tr:nth-child(3)": "node3"}
        ready["#cache-rows tr:nth-child(3) [data-label='Waiting now']"] = "0"
        ready.update({"#security": "not secure", "#backups": "no continuous backup", "#scrubs .badge": ""})
        seen = browser.look(until=ready, texts=["#node-rows th", "#legend button", "#plots figcaption"])
        self.assertEqual(seen["texts"]["#node-rows th"], ["node1", "node2", "node3"])
        self.assertEqual(seen["texts"]["#legend button"], ["node1", "node2", "node3"])
        self.assertEqual(len(seen["texts"]["#plots figcaption"]), 8)
        cells = browser.do(texts=["#cache-rows [data-label='Memory']", "#cache-rows [data-label='CPU, %']"])
        self.assertRegex(" ".join(sum(cells.values(), [])), r"^([\d.]+ [MG]B ){3}\d+ \d+ \d+$")
        for label, title, errors in ("Hour", "Last hour", "30 s"), ("Day", "Last 24 hours", "10 min"), ("Minutes", "Last ", "5 s"):
            browser.do("#spans >> text=" + label, then={"#charts-title": title, "#plots figure:nth-child(3)": "Errors in " + errors})
        light = seen["ground"]
        # Uses only the keyboard. Typed input must appear as plain text everywhere.
        browser.look(again=True, tab="#key", type="key7", then={"#key-note": "Partition"}, texts=["#key-rows tr"])
        seen = browser.look(again=True, texts=["#key-rows tr", "#key-note", "#partition"])
        self.assertIn("3 owners, they agree", seen["texts"]["#key-note"][0])
        self.assertEqual(len(seen["texts"]["#key-rows tr"]), 3)
        self.assertRegex(seen["texts"]["#partition"][0], r"^Partition \d+: ")
        seen = browser.look(scheme="dark", until=ready)
        brightness = [sum(map(int, re.findall(r"\d+", ground)[:3])) for ground in (light, seen["ground"])]
        self.assertTrue(brightness[0] > 600 > 150 > brightness[1], brightness)

    def pointing(self, browser):
        seen = browser.look(steps=[["hover", ".plot"]], then={".tip .tag": "node1"}, texts=[".tip time"])
        middle = seen["texts"][".tip time"][0]
        seen = browser.look("healthy", tab=".plot", texts=[".tip time", ".tip b", ".release"],
                            steps=[["waitForSelector", ".tip b:text-matches('^[1-9]')"]])
        self.assertNotEqual(seen["texts"][".tip time"][0], middle)
        self.assertEqual(len(seen["texts"][".tip b"]), 4)
        self.assertRegex(seen["texts"][".release"][0], r"^\d+\.\d+")
        seen = browser.look(again=True, steps=[["click", "#keys-tab"], ["click", "#key-list a"]],
                            then={"#entry pre": "0000 "}, texts=[".operator:visible"])
        self.assertEqual(seen["texts"][".operator:visible"], [])
        browser.do(["goBack"], then={"#entry-title": "No key is open"})

    def growing(self, browser, cluster):
        """Two nodes join while the page is open. Their transfers are paused until the page has shown them."""
        browser.look(until={"#health": "Healthy"})
        new = [cluster.add(interval=500, settings={"cluster/join": "manual"}) for _ in range(2)]
        cluster.set_seeds()
        for node in new:
            node.launch()
            ask(node, 30, op="background", work="transfers", state="pause")
            harness.wait_for(lambda node=node: (ask(node, op="join") or {}).get("status") == "ok", "the node to join", 60)
        seen = browser.look(again=True, until={"#health": "Moving", "#progress-left": "transfers are paused on node4, node5",
                                               "#transfer-rows tr": ""}, texts=["#marks"])
        self.assertIn("being moved", seen["texts"]["#marks"][0])
        seen = browser.do(["evaluate", HALFWAY], picture="rebalancing", texts=["#transfer-rows tr", "#transfers-note"],
                          then={"#progress-left": "about", "#transfer-rows progress[value='40'][max='94']": ""})
        self.assertIn("40 of 94", seen["#transfer-rows tr"][0])
        self.assertIn("200 keys per second", seen["#transfers-note"][0])
        browser.do(["reload"])
        for node in new:
            ask(node, 30, op="background", work="transfers", state="run")
        browser.look(again=True, until={"#health": "Healthy", "#transfers-note": "No data"})

    def losing(self, browser, cluster):
        cluster[1].kill()
        seen = browser.look("one-dead", until={"#health": "Degraded node2 is down. One more failure can stop reads and conditional writes.",
                                               "#marks .warn": "", "#node-rows .silent .state": "down", "#legend .silent": "node2"},
                            texts=["#detail", "#events li", "#node-rows .silent .whole"])
        self.assertRegex(seen["texts"]["#node-rows .silent .whole"][0], r"^No answer at tcp://\S+ for \d+ s$")
        self.assertIn("not node2", seen["texts"]["#detail"][0])
        self.assertTrue(any("node2 does not answer" in event for event in seen["texts"]["#events li"]), seen)
        ask(cluster[0], 30, op="get", key=b"key1", r=99)
        browser.do(["waitForSelector", "figure:has-text('Errors') strong.bad"])
        browser.do(["setViewportSize", {"width": 360, "height": 640}],
                   ["waitForFunction", "document.querySelector('#node-rows .silent').getBoundingClientRect().bottom < 400"])
        seen = browser.do("#members-tab", picture="members", then={"#member-rows .silent": "node2down"}, texts=["#member-rows th"])
        self.assertEqual(sorted(seen["#member-rows th"]), ["node%d" % number for number in range(1, 6)])


class Picture(harness.Case):
    """Takes page.png, the picture for docs/: four secure nodes under load, of which one has been killed."""
    options = None

    def test_picture(self):
        cluster = self.enterContext(Secure(4, interval=1000, settings={"cluster/name": "shop", "cluster/partitions": 64}))
        cluster.give(new_secret())
        cluster.up()
        shop, backup, monitor = ({"CARTWHEEL_TOKEN": cluster.must("user", "add", *user)}
                                 for user in (["shop"], ["backup", "--read-only"], ["dashboard", "--monitor"]))
        for node, rate in zip(cluster.nodes, ("400", "300", "200", "100")):
            load = start("bench", "--node", node.client_endpoint, "--clients", "2", "--keys", "500", "--rate", rate,
                         "--seconds", "3600", stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=environment(**shop))
            self.addCleanup(load.wait)
            self.addCleanup(load.kill)
        with Web(*cluster.nodes, env=environment(**monitor)) as web:  # The charts of the picture begin later.
            harness.wait_for(lambda: all(node.get("reads") for node in web.status()["nodes"]), "the keys to be written", 120)
        self.enterContext(Follower(cluster[:1], "--label", "shop", environment=backup)).catch_up()
        web = self.enterContext(Web(*cluster.nodes, env=environment(**monitor)))
        browser = Browser("http://%s:%d/" % (web.host, web.port))
        self.addCleanup(browser.close)

        def wait_steps(count):
            harness.wait_for(lambda: web.json("/api/history")["nodes"].get("node1", {}).get("hints", [None] * count)[-count] is not None,
                             "the charts to fill", 120)
        browser.look(until={"#health": "Healthy"})  # Its start would show in the last latencies.
        wait_steps(6)
        cluster[1].kill()
        wait_steps(11)
        browser.look(again=True, until={"#health": "Degraded node2 is down. One more failure", "#plots strong": "", "#security": "secure"})
        browser.do(["evaluate", SERVICE_FOLDER], ["waitForSelector", "#backups:has-text('/var/lib')"],
                   ["setViewportSize", {"width": 1280, "height": 1062}], ["screenshot", {"path": os.path.join(PICTURES, "page.png")}])


class Operating(BrowserCase):
    def test_keys(self):
        node = self.new_cluster(1).start()[0]
        self.client = self.client_of(node)
        for number in range(60):
            self.put(b"cart/%d" % number, b"<b>milk</b>")
        for item in (b"eggs", b"tea"):
            self.put(b"cart", b'{"id":12345678901234567891,"items":["milk","%s"]}' % item, ttl=9000)
        self.put(b"cart", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", field=b"icon")
        self.ok("add", key=b"cart", field=b"views", amount=2 ** 53)
        do = self.unlock(node, "keys")
        closed = ("waitForSelector", "#editor", {"state": "hidden"})

        def fields():
            return {one["name"]: one.get("count", one["values"])
                    for one in self.ok("get", key=b"cart", fields=True)["fields"]}
        do(("fill", "#prefix", "cart/"), "#prefix-form .primary", then={"#keys-note": "Page 1: 50"})
        do("#keys-next", then={"#keys-note": "Page 2: 10 keys"})
        do("#keys-back", "#key-list a", then={"#entry pre": "<b>milk</b>"})
        seen = do(("fill", "#prefix", "cart"), "#keys-open", picture="siblings", texts=["mark"],
                  then={".count": "9,007,199,254,740,992", "#entry .badge.busy": "expires in 2 h",
                        "#entry pre": '{\n  "id": 12345678901234567891,'})
        self.assertCountEqual([line.strip() for line in seen["mark"]], ['"eggs"', '"tea"'])
        before = fields()
        ends = self.ok("get", key=b"cart", times=True)["ends"]
        do("#entry .primary", "#edit-siblings figure:last-child button", picture="merge")
        do(("selectOption", "#edit-form", "json"), ("fill", "#edit-value", "["), "#edit-save",
           then={"#edit-note.bad": ""})
        do(("fill", "#edit-value", '["all"]'), "#edit-save", closed, then={"#entry .badge": "expires"})
        do("article:has-text('icon') >> text=Edit", "#edit-save", closed)
        self.assertEqual((self.get(b"cart")["values"], fields()), ([b'["all"]'], before))
        self.assertEqual(self.ok("get", key=b"cart", times=True)["ends"], ends)
        do("#entry-actions >> text=Expire", ("fill", "#expire-ttl", "80h"), "#expire-save", picture="expiring",
           then={"#entry-note": "2 fields. The key expires in 3 days", "#entry time": "written "})
        do("#entry-actions >> text=Persist", ("waitForSelector", "#entry .badge.busy", {"state": "detached"}),
           then={"#entry-note": "2 fields"})
        self.assertNotIn("ends", self.ok("ttl", key=b"cart"))
        do("article >> text=Add", ("fill", "#edit-amount", "-2"), "#edit-save", closed,
           "article:has-text('icon') >> text=Delete", then={"#entry-note": "1 field"})
        self.assertEqual(fields(), {b"views": 2 ** 53 - 2})
        do("text=Delete key", then={"#entry-note": "This key has no value"})
        do("#keys-new", ("fill", "#edit-key", "cart/1"), ("fill", "#edit-value", "new"),
           "#edit-save", then={"#edit-note": "The key already has a value"})
        do(("fill", "#edit-key", r"\xff?"), "#edit-save", closed)
        self.assertEqual(self.get(b"\xff?")["values"], [b"new"])
        self.put(b"a/b #1 50% \xc3\xbc", b"linked")
        do(("fill", "#prefix", "a/"), "#prefix-form .primary", "#key-list a:has-text('50%')", then={"#entry pre": "linked"})
        do(("reload",), ("fill", "#token", TOKEN), "#token-form button",
           then={"#entry-title": "a/b #1 50% \u00fc", "#entry pre": "linked"})

    def test_slow_requests(self):
        cluster = self.new_cluster(2).start()
        cluster[1].pause()
        self.client_of(cluster[0]).request({"op": "get", "key": b"<b>order:1", "strict": True, "timeout": 20})
        cluster[1].resume()
        self.browse(cluster[0])
        seen = self.browser.do(picture="slow-requests", then={"#slow-table": "Request"}, texts=["#slow-rows th", "#slow-rows td"])
        self.assertTrue(any(text.endswith("for an answer from node2.") for text in seen["#slow-rows td"]), seen)
        self.assertIn("get <b>order:1 (timeout)", seen["#slow-rows th"])
        self.browser.do("#slow-rows a", then={"#entry-title": "<b>order:1"})

    def test_sets_of_redis(self):
        node = self.new_cluster(1).start()[0]
        self.client = self.client_of(node)
        self.put(b"best", b"10.5", field=b"\xffzt\xc3\xa9")
        self.put(b"best", b"-inf", field=b"\xffzsalt")
        for name, amount in (b"t\xc3\xa9", 25), (b"eggs", 6):
            self.ok("add", key=b"best", field=b"\xffz" + name, amount=amount)
        for name in b"", b"red":
            self.put(b"tags", b"", field=b"\xffs" + name)
        do = self.unlock(node, "keys")
        shown = ["#entry h3", "#entry .count"]
        seen = do(("fill", "#prefix", "best"), "#keys-open", picture="scores", texts=shown, then={"#entry-note": "3 members"})
        self.assertEqual([seen[one] for one in shown], [["eggs", "salt", "t\u00e9"], ["6 score", "-inf score", "35.5 score"]])
        do("article:has-text('35.5') >> text=Edit", "#edit-save", ("waitForSelector", "#editor", {"state": "hidden"}))
        saved = self.ok("get", key=b"best", field=b"\xffzt\xc3\xa9")
        self.assertEqual((saved["values"], saved.get("count", 0)), ([b"35.5"], 0))
        seen = do(("fill", "#prefix", "tags"), "#keys-open", texts=shown, then={"#entry-note": "2 members"})
        self.assertEqual(seen["#entry h3"], ["The empty member", "red"])
        do("article:has-text('red') >> text=Delete", then={"#entry-note": "1 member"})

    def test_keys_of_redis_keep_their_types(self):
        node = self.new_cluster(1).start()[0]
        self.client = self.client_of(node)
        redis = RedisGateway(self, [node], "--exact", "stock:*").connect()
        RedisGateway(self, [node], "--relaxed", "cache:*", "--no-merge")
        for command in "SET name ann", "SELECT 3", "ZADD best 5 tea", "EXPIRE best 9000", "SADD tags red", "HSET cart milk 1":
            redis(*command.split())
        self.put(b"\xff\3stock", b"10")
        self.ok("add", key=b"\xff\3stock", amount=2)
        do = self.unlock(node, "keys")
        closed = ("waitForSelector", "#editor", {"state": "hidden"})

        def show(name, kind):
            return do(("fill", "#prefix", name), "#keys-open", then={"#entry-title": "%s database 3 %s" % (name, kind)}, texts=["#entry-actions button"])
        seen = do(("selectOption", "#database", "3"), then={"#keys-note": "4 keys"}, texts=["#key-list a"])
        self.assertEqual(seen["#key-list a"], [name + " database 3" for name in ("best", "cart", "stock", "tags")])
        self.assertNotIn("New field", show("stock", "string")["#entry-actions button"])
        do(picture="redis-sum", then={".count": "12 "})
        do("article >> text=Edit", "#edit-save", closed, then={"#entry pre": "12"})
        self.assertEqual(redis("GET", "stock"), b"12")
        show("best", "sorted set")
        do("text=New member", ("fill", "#edit-field", "rice"), ("fill", "#edit-value", "many"), "#edit-save", picture="redis-member",
           then={"#edit-note.bad": "A score is a number"})
        do(("fill", "#edit-value", "4"), "#edit-save", closed, then={"#entry-note": "2 members"})
        self.assertEqual(redis("ZRANGE", "best", "0", "-1", "WITHSCORES"), [b"rice", b"4", b"tea", b"5"])
        self.assertGreater(redis("TTL", "best"), 0)
        show("tags", "set")
        do("#entry-actions >> text=New member", ("fill", "#edit-field", "blue"), "#edit-save", closed, then={"#entry-note": "2 members"})
        self.assertCountEqual(redis("SMEMBERS", "tags"), [b"red", b"blue"])
        show("cart", "hash")
        do("#entry-actions >> text=New field", "#edit-save", then={"#edit-note.bad": "Redis clients would see a string in place of this hash"})
        do("#edit-cancel", "#keys-new", ("fill", "#edit-key", "best"), ("fill", "#edit-field", "x"), "#edit-save",
           then={"#edit-note.bad": "Redis clients would see a hash in place of this sorted set"})
        do("#edit-cancel", ("selectOption", "#database", "0"), ("fill", "#prefix", ""), "#prefix-form .primary", then={"#keys-note": "1 key"})
        do("#key-list a", ("evaluate", "window.confirm = () => false; null"), then={"#entry-title": "name string"})
        do("#entry-actions >> text=New field", ("fill", "#edit-field", "x"), "#edit-save", then={"#edit-note.bad": "Redis clients would see a hash"})
        self.assertEqual([redis("TYPE", key) for key in ("cart", "best")], [b"hash", b"zset"])
        seen = do("#edit-cancel", "#cluster-tab", "#prefixes-start", picture="gateways-prefixes", texts=["#gateway-rows code", "#prefix-rows th"],
                  then={"#gateways-warning": "The Redis gateways differ", "#prefixes-note": "This is an estimate from 5 keys"})
        self.assertCountEqual(seen["#gateway-rows code"], ["--timeout 30000 --exact 'stock:*'", "--timeout 30000 --relaxed 'cache:*' --no-merge"])
        cells = ["#gateway-rows tr:first-child [data-label='%s']" % label for label in ("Requests/s", "Errors/s", "p99, ms")]
        self.assertRegex(" ".join(sum(do(texts=cells).values(), [])), r"^\d+ \d+ (–|[\d.]+)$")
        self.assertLessEqual({"name", "best database 3", "All"}, set(seen["#prefix-rows th"]))
        do("#prefix-rows >> text=best", then={"#prefix-rows tr:last-child": "All with best database 3"})

    def test_a_key_with_a_revision_is_changed_only_conditionally(self):
        node = self.new_cluster(1).start()[0]
        self.client = self.client_of(node)

        def state():
            return self.client.op("get", key=b"lock", decided=True, fields=True, times=True)

        def decide(value):
            self.ok("put", key=b"lock", value=value, if_unchanged=state()["tag"])

        def change(*steps):
            """The steps make one conditional write."""
            revision = state()["revision"]
            do(*steps, ("waitForSelector", "#entry-note:not(:has-text('revision %d.')):has-text('revision')" % revision))
            self.assertGreater(state()["revision"], revision)
            return state()

        def refused(value):
            do("article >> text=Edit", ("fill", "#edit-value", "page"))
            decide(value)
            do("#edit-save", then={"#edit-note.bad": "The key has changed"})
            self.assertEqual(state()["values"], [value])
            do("#edit-cancel", "#entry-actions >> text=Reload", then={"#entry-note": "It has revision", "#entry pre": value.decode()})
        self.put(b"lock", b"plain")
        do = self.unlock(node, "keys")
        do(("fill", "#prefix", "lock"), "#keys-open", then={"#entry pre": "plain"})
        refused(b"anna")  # The key gets its first revision meanwhile.
        refused(b"ben")
        self.assertEqual(change("article >> text=Edit", ("fill", "#edit-value", "page"), "#edit-save")["values"], [b"page"])
        after = change("text=New field", ("fill", "#edit-field", r"n\xff"), ("selectOption", "#edit-form", "count"), "#edit-save")
        self.assertEqual((after["values"], after["fields"][0]["name"], after["fields"][0]["count"]), ([b"page"], b"n\xff", 1))
        self.assertEqual(len(change("article >> text=Edit", "#edit-save")["fields"]), 1)
        self.assertIn("ends", change("#entry-actions >> text=Expire", ("fill", "#expire-ttl", "80h"), "#expire-save"))
        self.assertNotIn("ends", change("#entry-actions >> text=Persist"))
        self.assertEqual(change("text=Delete key")["status"], "not_found")
        self.assertEqual(change("#keys-new", ("fill", "#edit-key", "lock"), ("fill", "#edit-value", "new"), "#edit-save")["values"], [b"new"])
        do("#keys-new", ("fill", "#edit-key", "lock"), "#edit-save", then={"#edit-note": "The key already has a value"})

    def test_a_secure_cluster_with_a_backup_and_a_scrub(self):
        cluster = self.enterContext(Secure(1, n=1, r=1, w=1))
        cluster.give(new_secret())
        cluster.up()
        cluster.must("user", "add", "shop", "--prefix", "<b>cart:")
        token = cluster.must("user", "add", "backup", "--read-only")
        cluster.must("scrub")
        self.enterContext(Follower(cluster.nodes, "--label", "nightly", environment={"CARTWHEEL_TOKEN": token})).catch_up()
        do = self.unlock(cluster[0], "keys", env=environment(CARTWHEEL_SECRET=cluster.secret))
        seen = do("#cluster-tab", picture="secure", texts=["#security", "#backups", "#scrubs", "#user-rows tr", "[data-label='Last scrub']"],
                  then={"#security": "secure", "#backups .good": "", "#scrubs .good": "", "#user-rows tr": ""})
        self.assertIn("2 tokens", seen["#security"][0])
        self.assertRegex(seen["#backups"][0], r"^\d+ s behind nightly: /.*/backup$")
        self.assertRegex(seen["[data-label='Last scrub']"][0], r"^\d+ (s|min) ago$")
        rows = sorted(row.split("\t") for row in seen["#user-rows tr"])
        self.assertEqual([row[:4] for row in rows], [["backup", "read", "1", "all"], ["shop", "write", "1", "<b>cart:\u2026"]])
        self.assertEqual([row[4].endswith(" ago") for row in rows], [True, False])
        self.assertEqual(do(("reload",), then={"#users-note": "Unlock this page"}, texts=["#user-rows tr"])["#user-rows tr"], [])

    def test_members(self):
        cluster = self.new_cluster(2, n=1, r=1, w=1)
        old, new = cluster.nodes
        new.settings["cluster/join"] = "manual"
        new.launch()
        old.start()
        list(cluster.bulk(old, ({"op": "put", "key": b"%d" % key, "value": b"v" * 9000}
                                for key in range(99))))
        do = self.unlock(old, "members")
        ask(new, 30, op="background", work="transfers", state="pause")
        do(("fill", "#join-name", "node2"), "#plan-send", then={"dd": "8"}, picture="plan-join")
        do(("fill", "#join-endpoint", new.client_endpoint), "#order-send",
           then={"#progress-left": "transfers are paused on node2"})
        ask(new, 30, op="background", work="transfers", state="run")
        cluster.wait_ready()
        do(("selectOption", "#change", "leave"), ("selectOption", "#member", "node2"), "#plan-send",
           then={"#order-send": "Retire node2"})
        cluster.kill([new])
        cluster.wait_down(new)
        do(("selectOption", "#change", "remove"), "#plan-send", "#order-send", picture="plan-loss",
           then={"#plan-cautions": "without node2 the data", "#order-note": "Nothing was changed"})
        do(("fill", "#consent", "node2"), "#order-send",
           then={"#order-note": "node2 is removed", "#health": "Healthy"})


if __name__ == "__main__":
    harness.main()
