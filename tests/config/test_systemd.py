#!/usr/bin/python3
# tier: release
# needs: prometheus
"""test_systemd.py - the installed Debian package under real systemd, as config/README.md describes it.

The tests share four booted machine.Machine. Their network is their own, so the default ports are free there.
"""
import glob
import os
import re
import shutil

import harness
import installed
import machine
from harness import wait_for
from releases import BUILD

NODE = "cartwheel@node1"
NODES = "db1", "db2", "db3"
MACHINES = {}  # by name
PROMETHEUS = glob.glob(os.path.join(BUILD, "web-browser/prometheus_*.deb"))  # Debian's package, if it is there
# A machine reaches no mirror, so the package's dependencies stay missing. The server needs only adduser, whose work systemd does
# here. A machine also lacks the right to make the user namespace that the unit asks for.
INSTALL_PROMETHEUS = "; ".join([
    "systemd-sysusers --inline 'u prometheus'",
    "ln -sf /bin/true /usr/sbin/adduser",
    "mkdir /run/systemd/system/prometheus.service.d",
    r"printf '[Service]\nPrivateUsers=no\n' >/run/systemd/system/prometheus.service.d/machine.conf",
    "dpkg --force-unsafe-io --force-depends --install /root/prometheus.deb"])


def setUpModule():
    MACHINES.update(installed.boot(*NODES, "ops"))


class Systemd(installed.Operator):
    def setUp(self):
        self.machine = MACHINES["db1"]
        self.addCleanup(self.clear)
        self.configure("node1")

    def clear(self):
        for self.machine in MACHINES.values():
            self.sh("systemctl stop 'cartwheel*'; systemctl reset-failed; rm -rf /var/lib/cartwheel/* /var/lib/cartwheel-backup/* /etc/cartwheel/*")

    def configure(self, name):
        self.sh("sed 's|data = data/node1|data = /var/lib/cartwheel/%s|' /usr/share/doc/cartwheel/examples/node.cfg "
                ">/etc/cartwheel/%s.cfg" % (name, name))

    def shown(self, name, unit=NODE):
        return self.sh("systemctl show --value --property %s %s" % (name, unit))

    def wait(self, condition, what):
        wait_for(condition, what, machine.SECONDS, pause=0.1)

    def start(self):
        """Starts the node, and stores a key."""
        self.sh("systemctl start %s; cartwheel --timeout 20000 put cart milk" % NODE)

    def expect_key(self):
        self.assertEqual(self.sh("cartwheel --timeout 20000 get cart"), "milk")

    def test_start(self):
        self.assertEqual(self.shown("ActiveState"), "inactive", "the package starts nothing")
        # The command returns when clients are served: the port is open at once.
        self.sh("systemctl enable --now %s; : </dev/tcp/127.0.0.1/7101; cartwheel --timeout 20000 put cart milk" % NODE)
        self.expect_key()
        self.assertIn(NODE, self.shown("Wants", "multi-user.target"))
        self.assertEqual(self.sh("stat -c %%U /proc/%s /var/lib/cartwheel/node1" % self.shown("MainPID")).split(), ["cartwheel"] * 2)
        self.wait(lambda: "keys here" in self.shown("StatusText"), "the line for people")
        self.assertEqual(self.shown("NRestarts"), "0")

    def test_the_watchdog_is_fed(self):
        self.sh("sed -i 's/interval = 1000 /interval = 200 /' /etc/cartwheel/node1.cfg")  # a sign goes with each `stats` event
        self.start()
        self.assertEqual(self.shown("WatchdogUSec"), "1min")
        signs = set()
        self.wait(lambda: signs.add(self.shown("WatchdogTimestampMonotonic")) or len(signs) > 3, "signs of life")
        self.assertEqual(self.shown("NRestarts"), "0")

    def test_reload(self):
        self.start()
        pid = self.shown("MainPID")
        self.sh("systemctl reload " + NODE)
        self.wait(lambda: "SIGHUP" in self.sh("journalctl _PID=" + pid), "the node to log the signal")
        self.expect_key()
        self.assertEqual(self.shown("MainPID"), pid)

    def test_stop(self):
        self.start()
        pid = self.shown("MainPID")
        self.addCleanup(self.sh, "systemctl log-level info")
        self.sh("systemctl log-level debug; systemctl stop " + NODE)
        self.wait(lambda: "from PID %s (STOPPING=1" % pid in self.sh("journalctl -u " + NODE), "the notice of the stop")
        self.assertEqual([self.shown(name) for name in ("ActiveState", "Result")], ["inactive", "success"])
        self.sh("test ! -e /var/lib/cartwheel/node1/boot")  # only a clean stop removes it
        self.sh("systemctl start " + NODE)
        self.expect_key()

    def test_restart_after_a_kill(self):
        self.start()
        self.sh("kill -KILL " + self.shown("MainPID"))
        self.wait(lambda: self.shown("NRestarts") == "1" and self.shown("ActiveState") == "active", "the restart")
        self.expect_key()

    def test_shards_are_one_unit(self):
        def shards():
            return re.findall(r"/proc/(\d+)/cmdline", self.machine.run("grep -lsxz -e '[-]-shard' /proc/[0-9]*/cmdline").stdout)
        self.sh("sed -i 's/shards = 1 /shards = 2 /' /etc/cartwheel/node1.cfg")
        self.start()
        self.wait(lambda: "node1#2 is up" in self.sh("journalctl -u " + NODE), "the second shard")
        killed = shards()[1]
        self.sh("kill -KILL " + killed)
        self.wait(lambda: len(shards()) == 2 and killed not in shards(), "a new shard")
        self.assertEqual(self.shown("NRestarts"), "0")
        self.sh("kill -KILL " + self.shown("MainPID"))
        self.wait(lambda: self.shown("NRestarts") == "1" and self.shown("ActiveState") == "active", "the restart")
        self.wait(lambda: self.machine.run("cartwheel get cart").stdout.strip() == "milk", "the key")
        self.sh("systemctl stop " + NODE)
        self.assertEqual((self.shown("Result"), shards()), ("success", []))

    def test_backup(self):
        self.start()
        self.sh("install -d -o cartwheel /var/backups/cartwheel; cartwheel --timeout 20000 backup /var/backups/cartwheel/monday")
        self.sh("systemctl stop %s; rm -r /var/lib/cartwheel/node1; mv /var/backups/cartwheel/monday /var/lib/cartwheel/node1" % NODE)
        self.sh("systemctl start " + NODE)
        self.expect_key()

    def test_the_continuous_backup(self):
        unit, folder = "cartwheel-backup@shop", "/var/lib/cartwheel-backup/shop"

        def catch_up():
            now = float(self.sh("date +%s.%N"))
            self.wait(lambda: float(self.sh("tail -n 1 %s.prom || echo 0" % folder).split()[-1]) > now, "a whole round")
        self.start()
        self.sh("echo 'OPTIONS=--node 127.0.0.1 --every 1' >/etc/cartwheel/backup-shop.env; systemctl start " + unit)
        catch_up()
        self.assertIn('{backup="shop"}', self.sh("setpriv --reuid nobody cat %s.prom" % folder))
        self.assertEqual(self.sh("stat -c '%U %a' " + folder), "cartwheel 700")
        self.sh("kill -KILL %s; cartwheel --timeout 20000 put later tea" % self.shown("MainPID", unit))
        catch_up()
        self.sh("systemctl stop " + unit)
        self.assertEqual(self.shown("Result", unit), "success")
        self.sh("cartwheel --timeout 20000 delete cart later; cartwheel --timeout 20000 import %s --at end" % folder)
        self.expect_key()
        self.assertEqual(self.sh("cartwheel --timeout 20000 get later"), "tea")
        self.sh("echo OPTIONS=--evry >/etc/cartwheel/backup-shop.env; systemctl start --no-block " + unit)
        self.wait(lambda: self.shown("ActiveState", unit) == "failed", "the unit to give up")

    def test_a_wrong_setting_ends_in_failed(self):
        self.sh("sed -i 's/durability = batch/durability = often/' /etc/cartwheel/node1.cfg; systemctl start --no-block " + NODE)
        self.wait(lambda: self.shown("ActiveState") == "failed" or self.shown("NRestarts") != "0", "the start to end")
        self.assertIn("store/durability", self.journal())
        self.assertEqual([self.shown(name) for name in ("ActiveState", "NRestarts")], ["failed", "0"])

    def expect_failed(self, options, words):
        self.sh("systemctl stop cartwheel; systemctl reset-failed; echo 'OPTIONS=%s' >/etc/cartwheel/node.env" % options)
        self.machine.run("systemctl start cartwheel")
        self.wait(lambda: self.shown("ActiveState", "cartwheel") == "failed" or self.shown("NRestarts", "cartwheel") != "0", "its end")
        self.assertEqual(self.shown("NRestarts", "cartwheel"), "0", self.journal())
        self.assertIn(words, self.sh("journalctl --sync; journalctl -n 5 -t cartwheeld"))

    def test_what_no_restart_mends_ends_in_failed(self):
        self.sh("systemctl start cartwheel; cartwheel --timeout 20000 put cart milk")
        self.expect_failed("--lissen here", "--help")
        self.expect_failed("--set node/name=other", "belongs to node db1")
        self.expect_failed("--set node/data=/usr/data", "/usr/data")
        self.expect_failed("--set listen/client=tcp://127.0.0.1:80", "listen/client")
        self.expect_failed("--set security/curve=yes", "security/certificate")
        self.assertNotEqual(self.machine.run("systemctl start cartwheel-redis@absent").returncode, 0)
        self.assertEqual(self.shown("ActiveState", "cartwheel-redis@absent"), "inactive")

    def test_the_guide(self):
        """production.md, behind firewalls that open only the ports which it names. One machine is both app and ops."""
        page = installed.production()
        ports = ", ".join(re.findall(r"^\| (\d+) \|", page, re.M))
        for one in MACHINES.values():
            self.addCleanup(one.host.unfilter, one.host.filter('iifname "eth0" tcp flags == syn tcp dport != { %s }' % ports))
        self.sh("rm /etc/cartwheel/*")
        if PROMETHEUS:
            shutil.copy(*PROMETHEUS, MACHINES["ops"].root / "root/prometheus.deb")
            self.addCleanup(MACHINES["ops"].run, "systemctl stop prometheus")
            page = page.replace("apt-get install prometheus", INSTALL_PROMETHEUS)
        else:
            page = re.sub(r"(?m)^ops# .*prometheus.*\n", "", page)
        self.follow(page, MACHINES)

        def answers(port, request, words):
            ask = r"exec 3<>/dev/tcp/127.0.0.1/%d; printf '%s\r\n' >&3; cat <&3" % (port, request)
            self.wait(lambda: words in self.machine.run(ask).stdout, words)
        self.machine = MACHINES["ops"]
        password = self.sh("sed -n 's/.*_PASSWORD=//p' /etc/cartwheel/redis-shop.env")
        answers(6379, r"GET cart\r\nQUIT", "NOAUTH")
        answers(6379, "AUTH " + password + r"\r\nSET cart milk\r\nGET cart\r\nQUIT", "milk")
        answers(7180, r"GET /metrics HTTP/1.0\r\nHost: localhost\r\n", 'cartwheel_node_up{node="db3"} 1')
        for unit in "redis", "backup", "web":
            self.assertEqual([self.shown(name, "cartwheel-%s@shop" % unit) for name in ("UnitFileState", "NRestarts")], ["enabled", "0"])

        self.machine = MACHINES["db1"]
        self.sh("systemctl stop cartwheel; rm -r /var/lib/cartwheel/node; systemctl start cartwheel")
        self.sh("until cartwheel status | grep '^healthy: cluster shop, 3 of 3'; do sleep 1; done")
        self.expect_key()
        self.assertEqual(set(re.findall(r"\bdb\d\b", self.sh("cartwheel --timeout 20000 ring"))), set(NODES))
        for self.machine in map(MACHINES.get, NODES):
            self.assertEqual([self.shown(name, "cartwheel") for name in ("UnitFileState", "NRestarts")], ["enabled", "0"])

        if not PROMETHEUS:
            self.skipTest("the package of Prometheus is missing: remove web-browser/, and run tests/run test_systemd")
        self.machine = MACHINES["ops"]
        self.assertEqual([self.shown(name, "prometheus") for name in ("UnitFileState", "NRestarts")], ["enabled", "0"])
        for query, words in (("rules", '"name":"CartwheelNodeDown"'),
                             ("query?query=cartwheel_node_up", '"node":"db3"'),
                             ("query?query=cartwheel_gateway_refused_total", '"machine":"ops"'),
                             ("query?query=cartwheel_backup_lag_seconds", '"backup":"shop","cluster":"shop"')):
            answers(9090, r"GET /api/v1/%s HTTP/1.0\r\n" % query, words)

    def test_a_port_that_is_free_only_later(self):
        """By default, systemd gives up after five starts in ten seconds."""
        late = "cartwheel@late"
        self.start()
        self.configure("late")
        self.sh("cd /run/systemd/system; mkdir %s.service.d; echo '[Service]\nRestartSec=10ms' >%s.service.d/soon.conf" % (late, late))
        self.sh("systemctl daemon-reload; systemctl start --no-block " + late)
        self.wait(lambda: int(self.shown("NRestarts", late)) > 6 or self.shown("ActiveState", late) == "failed", "seven starts")
        self.assertNotEqual(self.shown("ActiveState", late), "failed", self.journal())
        self.sh("systemctl stop " + NODE)
        self.wait(lambda: self.shown("ActiveState", late) == "active", "the start")
        self.sh("cartwheel --timeout 20000 put cart tea")

    def test_the_redis_gateway(self):
        self.start()
        self.sh("echo 'OPTIONS=--listen 127.0.0.1:6379' >/etc/cartwheel/redis-shop.env; systemctl start cartwheel-redis@shop")
        self.wait(lambda: self.machine.run(": </dev/tcp/127.0.0.1/6379").returncode == 0, "the gateway's port")
        self.assertEqual(self.sh(r"exec 3<>/dev/tcp/127.0.0.1/6379; printf 'GET cart\r\n' >&3; head -n 2 <&3").split(), ["$4", "milk"])
        self.assertEqual(self.shown("NRestarts", "cartwheel-redis@shop"), "0")

    def test_a_socket_unit_holds_a_gateways_port(self):
        self.start()
        for gateway, port, request in ("redis", 6379, r"GET cart\r\nQUIT"), ("http", 7190, r"GET /keys/cart HTTP/1.0\r\n"):
            unit = "cartwheel-%s@held" % gateway
            self.sh("touch /etc/cartwheel/%s-held.env; systemctl start %s.socket %s" % (gateway, unit, unit))
            for verb in "restart", "stop", "kill --signal KILL":
                ask = r"exec 3<>/dev/tcp/127.0.0.1/%d; printf '%s\r\n' >&3; cat <&3" % (port, request)
                self.assertIn("milk", self.sh("systemctl %s %s; %s" % (verb, unit, ask)))
            self.sh("systemctl stop %s.socket %s" % (unit, unit))

    def test_a_drop_in_hides_the_secret_from_a_gateway(self):
        unit, secret = "cartwheel-redis@hidden", "/etc/cartwheel/cluster.secret"
        self.sh("cartwheel secret new >%s; chown cartwheel %s; chmod 600 %s" % (secret, secret, secret))
        self.start()
        token = self.sh("cartwheel user add shop")
        self.sh("echo 'OPTIONS=--users' >/etc/cartwheel/redis-hidden.env")

        def readable():
            self.sh("systemctl daemon-reload; systemctl restart " + unit)
            self.wait(lambda: self.machine.run(": </dev/tcp/127.0.0.1/6379").returncode == 0, "the gateway's port")
            said = self.sh(r"exec 3<>/dev/tcp/127.0.0.1/6379; printf 'AUTH %s\r\nGET cart\r\n' >&3; head -n 3 <&3" % token)
            self.assertEqual(said.split(), ["+OK", "$4", "milk"])
            user, group = self.sh("stat -c '%u %g' /proc/" + self.shown("MainPID", unit)).split()
            return self.machine.run("setpriv --reuid %s --regid %s --clear-groups cat %s" % (user, group, secret)).returncode == 0

        self.assertTrue(readable())
        self.sh("install -D -t /run/systemd/system/%s.service.d /usr/share/doc/cartwheel/examples/hide-secret.conf" % unit)
        self.assertFalse(readable())

    def test_removal_stops_the_nodes(self):
        self.start()
        pid = self.shown("MainPID")
        self.sh("dpkg --remove cartwheel")
        gone = self.machine.run("test ! -e /proc/" + pid).returncode == 0
        self.sh("dpkg --force-unsafe-io --install /root/package.deb; systemctl start " + NODE)
        self.assertTrue(gone)
        self.expect_key()


if __name__ == "__main__":
    harness.main()
