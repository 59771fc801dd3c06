#!/usr/bin/python3
# tier: release-only
# queue: patient
"""test_package.py - the folder of a release. Its Debian packages are checked by lintian, installed, upgraded under nodes that run, and
removed; a program is built with the client library.

All goes into a folder of the test's own, which dpkg takes for the root of a system; nothing of this machine is touched.
If the last release is built, the nodes run that before the upgrade.
"""
import glob
import os
import random
import shutil
import subprocess
import sys
import tempfile

import harness
import releases
from cluster import Cluster
from load import Load
from releases import BUILD
from sources import SOURCE

NEEDED = ("dpkg-deb", "dpkg-shlibdeps", "systemd-analyze", "systemd-sysusers", "systemd-tmpfiles", "cc", "pkg-config", "npm", "mkdocs")
MAINTAINER = "Anna Lind <anna@example.org>"


class Package(harness.Case):
    options = None

    def run_all(self, *command):
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600)
        self.assertEqual(done.returncode, 0, "%s\n%s" % (" ".join(command), done.stdout))
        return done.stdout

    def package(self):
        """Makes a release. Returns the files of cartwheel, libcartwheel-dev and python3-cartwheel."""
        release = os.path.join(self.folder, "release")
        self.run_all("env", "DEBEMAIL=" + MAINTAINER, "CROSS=", "XZ_OPT=-0", "bash", os.path.join(SOURCE, "tools/release"), BUILD, release)
        names = sorted(set(os.listdir(release)) - {"SHA256SUMS"})
        self.assertEqual(self.run_all("env", "-C", release, "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS"), "".join(name + ": OK\n" for name in names))
        top = "cartwheel-" + self.run_all(harness.program(), "--version").split()[-1]
        found = [name for name in names if name.endswith(".deb")]
        self.assertEqual(set(names) - set(found), {"README.md", "helm-%s.tgz" % top, *(top + end for end in ("-manual.tar.gz", "-py3-none-any.whl", ".tar.gz", ".tar.xz", ".tgz"))})
        self.assertIn(top + "/configure\n", self.run_all("tar", "-tf", os.path.join(release, top + ".tar.xz")))
        self.assertIn(top + "-manual/docs/reference/settings.html\n", self.run_all("tar", "-tf", os.path.join(release, top + "-manual.tar.gz")))
        with open(os.path.join(release, "README.md"), encoding="utf-8") as file:
            self.assertIn(MAINTAINER, file.read())
        self.assertEqual([name.split("_")[0] for name in found], ["cartwheel", "libcartwheel-dev", "python3-cartwheel"])
        return [os.path.join(release, name) for name in found]

    def build_example(self):
        """With what libcartwheel-dev has installed, and nothing else of ours."""
        flags = subprocess.run(["pkg-config", "--cflags", "--libs", "libcartwheel"], stdout=subprocess.PIPE, text=True, check=True, env={
            **os.environ, "PKG_CONFIG_SYSROOT_DIR": self.root, "PKG_CONFIG_LIBDIR": self.root + "/usr/lib/pkgconfig"})
        example = os.path.join(self.folder, "cart")
        self.run_all("cc", "-o", example, self.root + "/usr/share/doc/libcartwheel-dev/examples/cart.c", *flags.stdout.split())
        return example

    def check_unit(self, unit):
        """By systemd, which need not run for it; it complains of other units of the machine too."""
        path = os.path.join(self.folder, "cartwheel@.service")
        with open(path, "w") as file:
            file.write(unit.replace("/usr/bin/", self.root + "/usr/bin/"))
        self.assertNotIn("cartwheel@", self.run_all("systemd-analyze", "verify", "--man=no", path))

    def next_revision(self, package):
        """The same files under a later version, which is quicker than to make them again."""
        tree, later = os.path.join(self.folder, "tree"), os.path.join(self.folder, "later.deb")
        self.run_all("dpkg-deb", "--raw-extract", package, tree)
        self.run_all("sed", "-i", "/^Version:/s/$/.1/", os.path.join(tree, "DEBIAN/control"))
        self.run_all("dpkg-deb", "--build", tree, later)
        return later

    def dpkg(self, *arguments):
        return self.run_all("dpkg", "--root=" + self.root, "--force-depends", "--force-script-chrootless", *arguments)

    def upgrade(self, program, package):
        """Three nodes get a later package one after another; a client that fails over sees no error, and misses nothing."""
        with Cluster(3, start=False) as cluster:
            for node in cluster.nodes:
                node.program = releases.LAST or program
            cluster.start()
            self.assertIn("milk", self.run_all(self.build_example(), *(node.client_endpoint for node in cluster.nodes[:2])))
            load = Load(cluster.nodes, random.Random(self.draw_seed()), rate=100)
            self.addCleanup(load.close)
            inode = os.stat(program).st_ino
            said = self.dpkg("--install", self.next_revision(package))
            self.assertIn("one after another", said)
            self.assertNotEqual(os.stat(program).st_ino, inode)
            for node in cluster.nodes:
                for other in cluster.nodes:
                    self.assertTrue(other.alive(), other.story())
                load.phase(node.name + " upgraded")
                releases.restart(self, cluster, node, program, load)
            releases.expect_unharmed(self, cluster, load)

    def test_install_upgrade_remove(self):
        if os.geteuid() != 0 or not all(map(shutil.which, NEEDED)):
            self.skipTest("this takes root, and " + ", ".join(NEEDED))
        self.folder = tempfile.mkdtemp(prefix="cartwheel-package-")
        self.addCleanup(shutil.rmtree, self.folder)
        self.root = os.path.join(self.folder, "root")
        for path in ("var/lib/dpkg/info", "var/lib/dpkg/updates", "etc", "usr/bin"):
            os.makedirs(os.path.join(self.root, path))
        open(os.path.join(self.root, "var/lib/dpkg/status"), "w").close()

        first, library, python = self.package()
        if shutil.which("lintian"):
            print(self.run_all("lintian", "--allow-root", "--fail-on", "error", first, library, python))
        self.dpkg("--install", first, library, python)
        modules = self.root + "/usr/lib/python3/dist-packages"
        self.assertIn(modules, self.run_all("env", "PYTHONPATH=" + modules, sys.executable, "-B", "-c", "import cartwheel; print(cartwheel.__file__)"))
        program = os.path.join(self.root, "usr/bin/cartwheeld")
        with open(os.path.join(self.root, "etc/passwd")) as file:
            self.assertIn("cartwheel:", file.read())
        [path] = glob.glob(self.root + "/**/lib/systemd/system/cartwheel@.service", recursive=True)
        with open(path) as file:
            unit = file.read()
        self.assertIn("ExecStart=/usr/bin/cartwheeld --config /etc/cartwheel/%i.cfg", unit)
        self.assertNotIn("@SERVICE", unit)
        self.check_unit(unit)
        with open(path.replace("cartwheel@", "cartwheel-redis@")) as file:
            unit = file.read()
        self.assertIn("EnvironmentFile=/etc/cartwheel/redis-%i.env\nExecStart=/usr/bin/cartwheel redis $OPTIONS", unit)
        self.check_unit(unit)
        for gateway, port in ("redis", 6379), ("http", 7190):
            units = [path.replace("cartwheel@.service", "cartwheel-%s@.%s" % (gateway, kind)) for kind in ("service", "socket")]
            with open(units[0]) as service, open(units[1]) as socket:
                self.assertIn("ExecStart=/usr/bin/cartwheel %s $OPTIONS" % gateway, service.read())
                self.assertIn("\nListenStream=127.0.0.1:%d\n" % port, socket.read())
        for needed in "libevent", "libhiredis", "liblua5.1", "lua-cjson", "lua-bitop", "libzstd":
            self.assertIn(needed, self.run_all("dpkg-deb", "--field", first, "Depends"))
        self.assertEqual(self.run_all("dpkg-deb", "--field", first, "Maintainer"), MAINTAINER + "\n")
        with open(self.root + "/usr/share/doc/cartwheel/copyright", encoding="utf-8") as file:
            self.assertIn("Sleepycat", file.read())
        linked = {name for name in os.listdir(self.root + "/usr/bin") if name != "cartwheel-cluster" and
                  "[libdb-" in self.run_all("readelf", "--dynamic", self.root + "/usr/bin/" + name)}
        self.assertEqual(linked, {"cartwheeld"}, "docs/install.md and the copyright file say so")
        self.assertIn("[libzstd.so.1]", self.run_all("readelf", "--dynamic", self.root + "/usr/bin/cartwheeld"), "so Depends has its version")
        self.run_all("bash", "-c", ". '%s/usr/share/bash-completion/completions/cartwheel' && complete -p cartwheel" % self.root)
        sources = r"(^|[^a-z/.-])(config|docs|tests|tools)/[a-z].*"
        named = subprocess.run(["grep", "-rnIE", sources, self.root + "/usr/share/doc/cartwheel"], stdout=subprocess.PIPE, text=True)
        self.assertEqual(named.stdout, "", "no text names what is not installed")
        self.run_all(os.path.join(self.root, "usr/bin/cartwheel"), "tour", "--", "--help")
        with open(self.root + "/usr/share/doc/cartwheel/operations.md", encoding="utf-8") as guide:
            self.assertIn("cp /usr/share/doc/cartwheel/examples/three/", guide.read())
        example = os.path.join(self.root, "usr/share/doc/cartwheel/examples/node.cfg")
        self.run_all(program, "--check", "--config", example)

        self.upgrade(program, first)

        data = os.path.join(self.root, "var/lib/cartwheel/node1")
        os.makedirs(data)
        self.dpkg("--purge", "cartwheel")
        self.assertFalse(os.path.exists(program))
        self.assertTrue(os.path.isdir(data), "what nodes hold stays")


if __name__ == "__main__":
    harness.main()
