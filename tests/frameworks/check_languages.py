#!/usr/bin/python3
"""check_languages.py - runs the programs of examples/gateways/, with only another address,
and clients of the native protocol in PHP and Perl."""
import os
import re
import subprocess
from pathlib import Path

import harness
from cluster import ClusterCase, ask
from http_gateway import Gateway
from redis_gateway import RedisGateway

HERE = Path(__file__).resolve().parent
DEBIAN_GO = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}


class Languages(ClusterCase):
    shape = None

    def follow(self, protocol: str, *command: str) -> None:
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        program = (HERE / "../../examples/gateways" / command[-1]).read_text()
        redis = RedisGateway(self, cluster.nodes[:1])
        http = self.enterContext(Gateway(cluster[0].client_endpoint, arguments=["--timeout", "20000"]))
        Path(cluster[0].folder, command[-1]).write_text(
            program.replace("http://127.0.0.1:7190", http.url).replace("127.0.0.1:6379", "%s:%d" % redis.address))

        def add(item: str) -> list[str]:
            return re.findall(r"\w+", subprocess.check_output([*command, item], cwd=cluster[0].folder, text=True, timeout=300,
                                                              env={**os.environ, **DEBIAN_GO}))
        self.assertEqual(add("milk"), ["milk"])
        if protocol == "HTTP":
            self.assertEqual(ask(cluster[1], op="put", key=b"cart", value=b"milk\ntea", w=3)["status"], "ok")  # a sibling
        else:
            add("tea")
        cluster[0].kill()
        self.assertCountEqual(add("eggs"), ["eggs", "milk", "tea"])
        self.assertCountEqual(add("milk"), ["eggs", "milk", "tea"])
        if protocol == "HTTP":
            self.assertEqual(ask(cluster[1], op="get", key=b"cart")["values"], [b"eggs\nmilk\ntea"])

    def speak_natively(self, interpreter: str, program: str) -> None:
        node = self.new_cluster(1, partitions=1).start()[0]
        said = subprocess.check_output([interpreter, HERE / program, node.client_endpoint], text=True, timeout=300)
        self.assertEqual(said.splitlines(), ["eggs", "cart list note", "cart note"])

    def test_php_over_zeromq(self) -> None:
        self.speak_natively("php", "native.php.in")

    def test_perl_over_zeromq(self) -> None:
        self.speak_natively("perl", "native.pl.in")

    def test_go_over_http(self) -> None:
        self.follow("HTTP", "go", "run", "cart_http.go")

    def test_go_over_redis(self) -> None:
        self.follow("Redis", "go", "run", "cart_redis.go")

    def test_java(self) -> None:
        self.follow("HTTP", "java", "Cart.java")


if __name__ == "__main__":
    harness.main()
