#!/usr/bin/python3
"""test_follow_folder.py - the folder of a continuous backup: its size, damage, --exclude, and the files of 0.6.0.

test_restore_model.py damages, removes and ships files, and begins new histories.
"""
import json
import os
import pathlib
import time

import msgpack
import xxhash

import harness
import test_follow
from commands import REFUSED, Ran
from following import Follower, flip_bit
from harness import wait_for


def write_old_file(path, records):
    """Writes a file of a backup as 0.6.0 did."""
    checksum = 0
    with open(path, "wb") as file:
        for body in map(msgpack.packb, records):
            checksum = xxhash.xxh3_64_intdigest(body, checksum)
            file.write(b"\xc6" + len(body).to_bytes(4, "big") + body + b"\xcf" + checksum.to_bytes(8, "big"))


class Folder(test_follow.Case):
    def fill(self, node, count, size):
        for number in range(count):
            node.client.op("put", key=b"cart:%d" % number, value=os.urandom(size), ttl=3600)

    def exported(self, folder, *more):
        return sorted(self.command(self.node, "import", folder, "--at", "end", "--output", "-", "--json-lines", *more).out.splitlines())

    def setUp(self):
        self.node = self.one()

    def test_changes_are_stored_alone_and_damage_brings_a_new_copy(self):
        node = self.node
        self.fill(node, 200, 1000)
        for number in range(200):
            node.client.op("put", key=b"set", field=os.urandom(100), value=b"")
        follower = self.enterContext(Follower([node], "--keep", "8s"))

        def cost(write):
            before = set(follower.files())
            write()
            follower.catch_up()
            return sum(path.stat().st_size for path in set(follower.files("*")) - before if "-000000000001-" not in path.name)
        follower.catch_up()
        self.assertLess(cost(lambda: [node.client.op("expire", key=b"cart:%d" % number, ttl=7200) for number in range(200)]), 200 * 121)
        self.assertLess(cost(lambda: node.client.op("put", key=b"set", field=b"new", value=b"")), 2000)
        self.assertEqual((self.exported(follower.path), follower.metric("damage")), (self.contents(node), 0))
        for path in follower.files("000000000001-*"):
            flip_bit(path)
        wait_for(lambda: follower.metric("damage") > 0, "the scrub", 60)
        follower.catch_up()
        self.assertEqual(self.exported(follower.path), self.contents(node))

    def test_a_salvage_deletes_no_key(self):
        self.fill(self.node, 40, 300)
        follower = self.enterContext(Follower([self.node]))
        follower.catch_up()
        follower.kill()
        flip_bit(max(follower.files(), key=lambda path: path.stat().st_size))
        before = self.contents(self.node)
        ran = self.command(self.node, "import", follower.path, "--at", "end", "--undo", follower.new_folder(), "--skip-damaged", "--json")
        self.assertRegex(json.loads(ran.out)["missing"][0], r"\d+ of its \d+ records cannot be read")
        self.assertTrue(self.contents(self.node) == before, "against the model: keys have changed")

    def test_a_salvage_deletes_no_key_whose_last_readable_state_has_expired(self):
        node = self.node
        self.fill(node, 1, 300)
        follower = self.enterContext(Follower([node]))
        follower.catch_up()
        node.client.op("expire", key=b"cart:0", ends=int(time.time() * 1000) - 1000)
        follower.catch_up()
        follower.kill()
        older = set(follower.files())
        self.fill(node, 1, 300)
        follower.launch()
        follower.catch_up()
        follower.kill()
        for path in set(follower.files()) - older:
            flip_bit(path, 20)
        before = self.contents(node)
        self.command(node, "import", follower.path, "--at", "end", "--undo", follower.new_folder(), "--skip-damaged")
        self.assertEqual((len(before), self.contents(node)), (1, before))

    def test_thinning_refuses_a_folder_without_a_backup(self):
        self.assertIn("has no files of a backup", self.command(self.node, "export", "--thin", self.node.folder, status=REFUSED).err)

    def test_excluded_keys_are_neither_saved_nor_deleted(self):
        node = self.node
        for key in "cart", "cache:1", "tmp:1":
            self.command(node, "put", key, "milk")
        cart, words = [b'{"key":"cart","value":"milk"}'], ("--exclude", "tmp:", "--exclude", "cache:")
        self.assertEqual(self.command(node, "export", "--json-lines", *words).out.splitlines(), cart)
        follower = self.enterContext(Follower([node], *words))
        follower.catch_up()
        self.command(node, "put", "cache:2", "tea")
        follower.catch_up()
        follower.kill()
        self.assertEqual(self.exported(follower.path), cart)
        before = self.contents(node)
        for keys in (), ("cart", "cache:2"):
            ran = Ran("--node", node.client_endpoint, "import", follower.path, *keys, "--at", "end", "--undo", follower.new_folder())
            self.assertIn("begin with cache: or tmp:", ran.err)
            self.assertEqual(self.contents(node), before)
        follower.words = [word.replace("tmp:", "cart") for word in follower.words]
        follower.launch()
        follower.catch_up()
        self.assertEqual(self.exported(follower.path), [b'{"key":"tmp:1","value":"milk"}'])

    def test_keys_and_prefixes_within_a_redis_database(self):
        node = self.node

        def keys(*words):
            return sorted(self.command(node, *words).out.split())

        def values(lines):
            return sorted(json.loads(line)["value"] for line in lines)
        for database, key in ("0", "views/a"), ("2", "views/a"), ("2", "cart"), ("3", "views/a"):
            self.command(node, "put", "--database", database, key, database + key[0])
        for words in ("get",), ("ttl",), ("inspect",), ("expire", "1h"), ("persist",), ("add", "--field", "n"), ("write", "delete", "n"):
            self.command(node, words[0], "cart", *words[1:], "--database", "2")
        self.assertEqual(keys("keys"), [rb"\xff\x02cart", rb"\xff\x02views/a", rb"\xff\x03views/a", b"views/a"])
        self.assertEqual(keys("keys", "--database", "2"), [b"cart", b"views/a"])
        self.assertEqual([keys("keys", "--database", "0"), keys("keys", "--database", "2", "--prefix", "v")], [[b"views/a"]] * 2)
        self.assertEqual(values([self.begin(node, "watch", "--all", "--database", "3").stdout.readline()]), ["3v"])
        for words, wanted, warning in (("--exclude views/", "2c 2v 3v", ""), ("--database 2 --exclude views/", "2c", ""),
                                       ("--exclude-in 2:views/ --exclude-in 3:", "0v 2c", ""), ("--database 0", "0v", ""),
                                       ("--exclude v --exclude views --exclude cart", "2c 2v 3v", "no key begins with cart,"),
                                       ("--prefix views/*", "", "is no pattern")):
            ran = self.command(node, "export", "--json-lines", *words.split())
            self.assertEqual((values(ran.out.splitlines()), ran.err.count("warning")), (wanted.split(), bool(warning)), words)
            self.assertIn(warning, ran.err)
        follower = self.enterContext(Follower([node], "--exclude-in", "2:views/", "--exclude", "cart"))
        follower.moment()
        self.assertEqual((values(self.exported(follower.path)), follower.log.read_text().count("no key begins with cart,")), (["0v", "2c", "3v"], 1))
        self.command(node, "delete", "--database", "2", "--prefix", "views/", "--yes")
        self.command(node, "delete", "--database", "3", "views/a")
        self.assertEqual(keys("keys"), [rb"\xff\x02cart", b"views/a"])

    def test_a_folder_of_the_last_release_is_restored_salvaged_and_resumed(self):
        node = self.node
        self.fill(node, 20, 300)
        follower = self.enterContext(Follower([node]))
        follower.catch_up()
        follower.kill()
        tail = follower.files()[0].read_bytes()
        rounds = msgpack.unpackb(tail[tail.rindex(b"CWBt") + 20:-12])
        for path in follower.files():
            path.unlink()
        self.command(node, "export", node.folder + "/export")
        with open(node.folder + "/export", "rb") as file:
            keys = [msgpack.unpackb(body) for body in list(msgpack.Unpacker(file))[2:-2:2]]
        old = pathlib.Path(follower.path, "000000000001-000000000001")
        rounds.update(whole=True, ended=int(time.time() * 1000))
        write_old_file(old, [{"version": 2}, *keys, {"keys": len(keys), "rounds": rounds}])
        wanted = self.contents(node)
        self.assertEqual(self.exported(follower.path), wanted)
        first_key = old.read_bytes().index(b"cart:") - 30
        for at in 3, 8, *range(first_key, first_key + 30, 5), None, -20:
            flip_bit(old, at)
            self.assertIn("--skip-damaged", self.command(node, "import", follower.path, "--at", "end", "--dry-run", status=REFUSED).err)
            found = self.exported(follower.path, "--skip-damaged")
            self.assertTrue(len(found) >= 19 and set(found) <= set(wanted), at)
            flip_bit(old, at)
        node.client.op("expire", key=b"cart:1", ttl=7200)
        follower.launch()
        follower.catch_up()
        self.assertLess(max(path.stat().st_size for path in follower.files()), 500)
        self.assertEqual(self.exported(follower.path), self.contents(node))
        self.assertNotIn(b"history", self.command(node, "import", follower.path, "--verify").out)


if __name__ == "__main__":
    harness.main()
