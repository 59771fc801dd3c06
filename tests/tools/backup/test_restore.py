#!/usr/bin/python3
"""test_restore.py - the options of `import --at` on real nodes, and the users after the loss of a secure cluster."""
import json
import pathlib
import shutil

import harness
import test_follow
from commands import ABSENT, DONE, LATE, REFUSED, Ran, environment
from following import Follower
from secure import Secure, fields_of, new_secret


class Restoring(test_follow.Case):
    def backup(self, node, *writes):
        for words in writes:
            self.command(node, *words)
        follower = self.enterContext(Follower([node]))
        follower.catch_up()
        return follower

    def test_a_merge_brings_back_only_what_the_cluster_lacks(self):
        node, new, rolled_back = self.one(), self.one(), self.one()
        follower = self.backup(node, ("put", "old", "x"), ("put", "both", "old"), ("add", "views", "5"),
                               ("write", "cart", "put", "milk", "1", "put", "tea", "1"))
        restore = "import", follower.path, "--at", "end"
        follower.kill()
        for words in ("put", "new", "x"), ("put", "both", "new"), ("add", "views", "1"), ("put", "cart", "2", "--field", "tea"):
            self.command(new, *words)
        self.assertRegex(self.command(new, *restore, status=REFUSED).err, "(?s)another cluster.*--merge")
        for created, added in (1, 2), (0, 0):
            report = json.loads(self.command(new, *restore, "--merge", "--json").out)
            self.assertEqual([report[name] for name in ("create", "replace", "delete", "other_cluster")], [created, added, 0, True])
            self.assertEqual([json.loads(line) for line in self.contents(new)], [
                {"key": "both", "value": "new"}, {"key": "cart", "fields": [{"field": "milk", "value": "1"}, {"field": "tea", "value": "2"}]},
                {"key": "new", "value": "x"}, {"key": "old", "value": "x"}, {"key": "views", "count": 6}])
        for words in restore, ("add", "views", "1"), (*restore, "--merge"):
            self.command(rolled_back, *words)
        self.assertEqual(self.command(rolled_back, "get", "views").out.strip(), b"6")
        self.command(node, "delete", "old")
        for option, status in ("--merge", ABSENT), ("--revive", DONE):
            self.assertNotIn("another cluster", self.command(node, *restore, option).err)
            self.command(node, "get", "old", status=status)

    def test_a_database_is_listed_restored_and_exported(self):
        node = self.one()

        def put(value, *keys):
            for key in keys:
                node.client.op("put", key=key, value=value, context=node.client.op("get", key=key)["context"])
        put(b"good", b"a", b"\xff\x03a", b"\xff\x03b")
        follower = self.backup(node)
        good, moment = self.contents(node), follower.moment()
        put(b"bad", b"a", b"\xff\x03a", b"\xff\x03b", b"\xff\x03ab", b"\xff\x04a")
        restore = "import", follower.path, "--at", moment
        for words, wanted in ((("3",), [rb"delete \xff\x03ab", rb"replace \xff\x03a", rb"replace \xff\x03b"]),
                              (("3", "--prefix", "a"), [rb"delete \xff\x03ab", rb"replace \xff\x03a"]),
                              (("3", "ab", "b"), [rb"delete \xff\x03ab", rb"replace \xff\x03b"]), (("0",), [b"replace a"])):
            self.assertEqual(sorted(self.command(node, *restore, "--dry-run", "--list", "--database", *words).out.splitlines()), wanted)
        self.command(node, *restore, "--dry-run", "--database", "5", status=ABSENT)
        ran = self.command(node, *restore, "--database", "0", "--list", "--json", "--undo", follower.new_folder())
        self.assertEqual(json.loads(ran.out)["keys"], [{"key": "a", "change": "replace"}])
        self.assertEqual(sum(b"bad" in line for line in self.contents(node)), 4)
        follower.kill()
        node.stop()
        self.assertEqual(sorted(self.command(node, *restore, "--output", "-", "--json-lines").out.splitlines()), good)
        file, target = node.folder + "/moment.export", self.one()
        self.command(node, *restore, "--output", file)
        self.command(target, "import", file, "--database", "3")
        self.assertEqual(self.contents(target), [line for line in good if b'"a"' not in line])
        said = Ran("import", follower.path, "--at", "1 hour ago", "--output", file, env=environment(TZ="XST-5:30"))
        self.assertRegex(said.err, r"--at means .* XST \(\+0530\), which is \d{4}-.*Z\n.*begins after")


class Users(test_follow.Case):
    def secure(self, secret, nodes=1):
        cluster = self.enterContext(Secure(nodes))
        cluster.give(secret)
        cluster.up()
        return cluster

    def test_an_import_with_removals_needs_all_members(self):
        cluster = self.secure(new_secret(), 3)
        cluster.must("user", "add", "gone")
        cluster.must("user", "remove", "gone")
        cluster.must("put", "cart", "milk")
        follower = self.enterContext(Follower(cluster.nodes, environment={"CARTWHEEL_TOKEN": cluster.must("user", "add", "backup", "--operator")}))
        restore = "import", follower.path, "--at", follower.moment(), "--merge"
        follower.catch_up()
        follower.kill()
        cluster[2].stop()
        ran = cluster.run(*restore)
        self.assertEqual((ran.status, "node3 has not confirmed the removal" in ran.err), (LATE, True), ran)
        cluster.up()
        cluster.must(*restore)

    def test_tokens_work_after_a_total_loss(self):
        secret = new_secret()
        old = self.secure(secret)
        tokens = {name: old.must("user", "add", name, *more) for name, *more in (
            ("shop", "--prefix", "shop:"), ("rotated",), ("removed",), ("renamed",), ("all",), ("backup", "--operator"))}
        old.must("put", "shop:cart", "milk")
        follower, reader = (self.enterContext(Follower(old.nodes, environment={"CARTWHEEL_TOKEN": tokens[name]})) for name in ("backup", "all"))
        moment = follower.moment()
        copy = shutil.copytree(follower.path, follower.new_folder(), ignore=shutil.ignore_patterns(".*"))
        tokens["newest"] = old.must("user", "rotate", "rotated")
        old.must("user", "remove", "rotated", "--old")
        old.must("user", "remove", "removed")
        for one in follower, reader:
            one.catch_up()
            one.kill()
        self.assertEqual((reader.log.read_text().count("leaves out the users"), list(reader.path.glob("users-*"))), (1, []))
        file, = follower.path.glob("users-*")
        for hidden in secret.encode(), *(token.encode() for token in tokens.values()), *(fields_of(token)["secret"] for token in tokens.values()):
            self.assertNotIn(hidden, file.read_bytes())
        shutil.copytree(follower.path, copy, dirs_exist_ok=True)
        old[0].kill()

        new, restore = self.secure(secret), ("import", copy, "--at", moment, "--merge")
        new.must("user", "add", "renamed")
        new.must("user", "remove", "renamed")
        self.assertIn("leaves out the users", new.run(*restore, token=new.must("user", "add", "writer")).err)
        new.must(*restore, "--prefix", "shop:")
        self.assertIn("would restore 4 users; 1 left out as removed", new.run(*restore, "--dry-run").err)
        self.assertEqual(json.loads(new.must(*restore, "--json"))["users"], 4)
        new[0].kill()
        new.up()
        self.assertEqual([name for name, token in tokens.items() if new.run("get", "shop:cart", token=token, timeout=5000).status == DONE],
                         ["shop", "all", "backup", "newest"])
        self.assertEqual(new.run("put", "other", "x", token=tokens["shop"]).status, REFUSED)
        new.must("user", "remove", "shop")
        self.assertEqual(json.loads(new.must(*restore, "--json"))["users"], 0)

        other = self.secure(new_secret())
        self.assertIn("has another secret", other.run(*restore).err)
        self.assertEqual(json.loads(other.must("user", "list", "--json"))["users"], [])
        self.assertIn("has no secret", self.command(self.one(), *restore).err)
        pathlib.Path(copy, file.name).write_bytes(file.read_bytes().replace(b"shop", b"shoe"))
        for ran in new.run(*restore), Ran("import", copy, "--verify"):
            self.assertEqual((ran.status, file.name + " is damaged" in ran.err), (REFUSED, True))


if __name__ == "__main__":
    harness.main()
