#!/usr/bin/python3
"""check_recipes.py - runs the recipes of docs/develop/import-export.md against the real stores: `make suite OF=recipes`.

Each server has a temporary folder, and listens only on a Unix socket or on loopback. PostgreSQL and MariaDB are Debian's, and
the others are in other-stores/ of the build folder. test_recipes.py has Redis, and the files of DynamoDB.
The recipes are known to work with PostgreSQL 15, MariaDB 10.11, MySQL 9.6, MongoDB 8.3, etcd 3.4, Consul 1.7 and Redis 7.0.
"""
import base64
import glob
import json
import os
import shlex
import shutil
import subprocess
import tempfile
import time
import urllib.parse
import urllib.request

import harness
from commands import PROGRAM
from test_recipes import RecipeCase, block

STORES = os.path.join(os.path.dirname(os.path.abspath(PROGRAM)), "other-stores", "bin")
SECONDS = 300
SQL = "PostgreSQL and MySQL"
TEXTS = {"gift 🎁": "for Zoë 🎁", "class": "App\\Model\\name", "lines": 'one\n"two",\t\\N\r\n\\.\n', "\\x41": "\\x41", "empty": "",
         "k" * 100: "long " * 5000}
TEXT_ROWS = {key.encode(): value.encode() for key, value in TEXTS.items()}
BINARY_ROWS = {b"s1": b"milk", b"\xff\0": bytes(range(256)), **TEXT_ROWS}


def free_address() -> str:
    return "%s:%d" % harness.host_port(harness.free_endpoints(1)[0])


class Store(RecipeCase):
    def setUp(self) -> None:
        super().setUp()
        self.home = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))

    def define(self, name: str, *words: str) -> None:
        """The recipes' command `name` then reaches only the test's own server."""
        self.tools += '%s () { %s "$@"; }\n' % (name, shlex.join(words))

    def run_program(self, *words: str, text: str = "", user: str | None = None) -> str:
        done = subprocess.run(words, input=text, capture_output=True, encoding="utf-8", cwd=self.home, user=user, timeout=SECONDS)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def serve(self, words: list[str], probe: list[str], user: str | None = None) -> None:
        log = self.enterContext(tempfile.TemporaryFile())
        server = subprocess.Popen(words, stdout=log, stderr=log, cwd=self.home, user=user, preexec_fn=harness._follow_parent)
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)
        harness.wait_for(lambda: server.poll() is not None or subprocess.run(probe, capture_output=True).returncode == 0, words[0], SECONDS)
        if server.poll() is not None:
            log.seek(0)
            self.fail(log.read().decode(errors="replace"))

    def expect_import(self, recipe: str, rows: dict[bytes, bytes]) -> None:
        def read(line: dict[str, str], plain: str, coded: str) -> bytes:
            return base64.b64decode(line[coded]) if coded in line else line[plain].encode()
        self.wipe()
        self.follow(recipe)
        self.assertEqual({read(one, "key", "key_base64"): read(one, "value", "base64") for one in self.exported()}, rows)

    def expect_refusal(self, recipe: str, words: str) -> None:
        self.wipe()
        self.assertIn(words, self.follow(recipe, succeeds=False).decode(errors="replace"))
        self.assertEqual(self.exported(), [])

    def expect_expiry(self, recipe: str) -> None:
        self.wipe()
        self.follow(recipe.rstrip() + " --expires-from ends")
        self.assertEqual(["key_expires" in one for one in self.exported()], [True])


class Databases(Store):
    def test_postgresql(self) -> None:
        programs = os.path.dirname(max(glob.glob("/usr/lib/postgresql/*/bin/initdb")))
        user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses root.
        if user:
            shutil.chown(self.home, user)
        self.run_program(programs + "/initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-A", "trust", "-U", "shop", "data", user=user)
        psql = [programs + "/psql", "-h", self.home, "-p", "5432", "-U", "shop", "-d", "postgres"]
        self.serve([programs + "/postgres", "-D", "data", "-k", self.home, "-p", "5432", "-h", "", "-F"], [*psql, "-c", "SELECT 1"], user)
        self.define("psql", *psql)

        def sql(text: str, *options: str) -> str:
            return self.run_program(*psql, "-Xq", "-v", "ON_ERROR_STOP=1", *options, text=text)

        def fill(columns: str, cell: str, rows: dict[bytes, bytes], *options: str) -> None:
            values = ", ".join("(%s, %s)" % (cell % key.hex(), cell % value.hex()) for key, value in rows.items())
            sql(f"DROP TABLE IF EXISTS sessions; CREATE TABLE sessions ({columns}); INSERT INTO sessions VALUES {values};", *options)
        recipe, text, binary = block(SQL, "sh"), "convert_from('\\x%s', 'UTF8')", "'\\x%s'"
        self.expect_refusal(recipe, "does not exist")
        sql("CREATE DOMAIN blob AS bytea")
        for columns, cell, rows in [("id bytea, data blob", binary, BINARY_ROWS), ("id varchar(128), data text", text, TEXT_ROWS),
                                    ("id text, data text", text, {b"class": b"App\\\\name"})]:
            fill(columns, cell, rows)
            self.expect_import(recipe, rows)
        for delimiter in ",;|\t":
            self.expect_refusal(f"""psql -X -c "COPY sessions TO STDOUT (HEADER, DELIMITER '{delimiter}')" >text.csv &&
                                    cartwheel import --csv --key id --value data text.csv""", "backslash escapes")
        sql("""DROP TABLE sessions; CREATE TABLE sessions AS SELECT 7 AS id, '{"a": 1}'::jsonb AS data, now() + '1 day' AS ends""")
        self.expect_import(recipe, {b"7": b'{"a": 1}'})
        self.expect_expiry(recipe.replace("AS base64", "AS base64, ends"))
        sql("CREATE DATABASE latin ENCODING LATIN1 TEMPLATE template0")
        fill("id text, data text", text, {"Zoë".encode(): "müde".encode()}, "-d", "latin")
        self.define("psql", *psql, "-d", "latin")
        self.expect_import(recipe, {"Zoë".encode(): "müde".encode()})

    def follow_mysql(self, server: str, client: str) -> None:
        socket = "--socket=%s/socket" % self.home
        mysql = [client, "--no-defaults", "--protocol=socket", socket, "--user=root"]
        self.serve([server, *self.server_options(), socket, "--skip-networking", "--loose-mysqlx=OFF"], [*mysql, "-e", "SELECT 1"])
        self.define("mysql", *mysql, "--safe-updates", "--select-limit=1")  # as from a user's .my.cnf

        def fill(columns: str, values: str) -> None:
            self.run_program(*mysql, text=f"""DROP DATABASE IF EXISTS shop; CREATE DATABASE shop CHARSET utf8mb4;
                                              CREATE TABLE shop.sessions ({columns}); INSERT INTO shop.sessions VALUES {values};""")
        recipe, text, binary = block(SQL, "sh", 1), "_utf8mb4 x'%s'", "x'%s'"
        self.expect_refusal(recipe, "shop")
        for columns, cell, rows in [("id varbinary(128), data blob", binary, BINARY_ROWS), ("id varchar(128), data text", text, TEXT_ROWS),
                                    ("id text CHARSET latin1, data text CHARSET utf16", text, {"Zoë".encode(): "🎁".encode()})]:
            fill(columns, ", ".join("(%s, %s)" % (cell % key.hex(), cell % value.hex()) for key, value in rows.items()))
            self.expect_import(recipe, rows)
        fill("id int, data json, ends bigint", """(7, '{"a": 1}', %d)""" % (time.time() + 86400))
        self.expect_import(recipe, {b"7": b'{"a": 1}'})
        self.expect_expiry(recipe.replace("JSON_OBJECT(", "JSON_OBJECT('ends', ends,"))
        fill("id int, data text", "(1, 'a'), (2, NULL)")
        self.expect_refusal(recipe, "the value is missing")

    def server_options(self) -> list[str]:
        return ["--no-defaults", "--datadir=%s/data" % self.home, "--tmpdir=" + self.home, *["--user=root"] * (os.geteuid() == 0)]

    def test_mariadb(self) -> None:
        self.run_program("mariadb-install-db", *self.server_options(), "--auth-root-authentication-method=normal", "--skip-name-resolve")
        self.follow_mysql("/usr/sbin/mariadbd", "mariadb")

    def test_mysql(self) -> None:
        self.run_program(STORES + "/mysqld", *self.server_options(), "--initialize-insecure")
        self.follow_mysql(STORES + "/mysqld", STORES + "/mysql")


class OtherStores(Store):
    def test_mongodb(self) -> None:
        host, port = free_address().rsplit(":", 1)
        server = ["--host", host, "--port", port]
        load = [STORES + "/mongoimport", *server, "--db", "shop", "--collection", "products", "--drop"]
        self.serve([STORES + "/mongod", "--dbpath", self.home, "--bind_ip", host, "--port", port, "--nounixsocket"], [*load, os.devnull])
        self.define("mongoexport", STORES + "/mongoexport", *server)

        def fill(ids: list[object]) -> None:
            self.run_program(*load, text="".join(json.dumps({"_id": one, "name": "🎁\\n", "ean": {"$numberLong": str(2**63 - 1)}}) + "\n" for one in ids))
        uuid = "AAECAwQFRgeICQoLDA0ODw=="
        ids = {b"tea": "tea", b"7": 7, b"8": {"$numberDouble": "8.0"}, b"12345678": {"$numberDouble": "12345678.0"},
               b"9007199254740993": {"$numberLong": "9007199254740993"}, b"65a1" * 6: {"$oid": "65a1" * 6},
               b"00010203-0405-4607-8809-0a0b0c0d0e0f": {"$binary": {"base64": uuid, "subType": "04"}}}
        fill(list(ids.values()))
        self.expect_import(block("MongoDB", "sh"), dict.fromkeys(ids, '{"name":"🎁\\\\n","ean":9223372036854775807}'.encode()))
        others = [{"$numberDouble": "8.5"}, {"shop": "a"}, {"$binary": {"base64": uuid, "subType": "03"}}]
        fill(others)
        self.expect_refusal(block("MongoDB", "sh"), "import-export.md shows for MongoDB")
        self.expect_refusal("jq () { return 127; }\n" + block("MongoDB", "sh", 1), "")
        self.expect_import(block("MongoDB", "sh", 1), {json.dumps(one, separators=(",", ":")).encode():
                           '{"name":"🎁\\\\n","ean":{"$numberLong":"9223372036854775807"}}'.encode() for one in others})

    def test_etcd(self) -> None:
        url, peer = "http://" + free_address(), "http://" + free_address()
        etcdctl = [STORES + "/etcdctl", "--endpoints", url]
        self.serve([STORES + "/etcd", "--data-dir", "data", "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peer,
                    "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=" + peer], [*etcdctl, "endpoint", "health"])
        self.define("etcdctl", *etcdctl)
        for key, value in BINARY_ROWS.items():
            put = {"key": base64.b64encode(key).decode(), "value": base64.b64encode(value).decode()}
            send(url + "/v3/kv/put", "POST", json.dumps(put).encode())
        self.run_program(*etcdctl, "put", "lock", "anna", "--lease", self.run_program(*etcdctl, "lease", "grant", "3600").split()[1])
        self.expect_import(block("etcd", "sh"), BINARY_ROWS)

    def test_consul(self) -> None:
        (host, http), (_, server), (_, gossip) = (harness.host_port(one) for one in harness.free_endpoints(3))
        url = "http://%s:%d" % (host, http)
        settings = (f"disable_update_check = true\nconnect {{ enabled = false }}\n"
                    f"ports {{ http = {http}, server = {server}, serf_lan = {gossip}, serf_wan = -1, dns = -1, grpc = -1 }}")
        consul = ["env", "CONSUL_HTTP_ADDR=" + url, STORES + "/consul"]
        self.serve([STORES + "/consul", "agent", "-dev", "-bind", host, "-client", host, "-hcl", settings], [*consul, "kv", "export"])
        self.define("consul", *consul)
        rows = {"app/🎁".encode(): bytes(range(256)), **TEXT_ROWS}
        for key, value in rows.items():
            send(url + "/v1/kv/" + urllib.parse.quote(key), "PUT", value)
        self.expect_import(block("Consul", "sh"), rows)
        send(url + "/v1/kv/z%ff", "PUT", b"v")
        self.expect_refusal(block("Consul", "sh"), "is not UTF-8")


def send(url: str, method: str, body: bytes) -> None:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    direct.open(urllib.request.Request(url, body, method=method), timeout=SECONDS).close()


if __name__ == "__main__":
    harness.main()
