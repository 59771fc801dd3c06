"""machine.py - a small Debian that real systemd boots, in namespaces and a cgroup of its own.

Its root is a temporary folder with copies of some of this machine's installed packages: the essential ones, systemd, and what
these and the package under test depend on. So it needs no download, and lacks what a small Debian lacks. It has no folder of this
machine, no network but that of the test, and cannot change the kernel's settings. Needs root, bubblewrap and cgroup v2.
"""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from harness import wait_for

SYSTEMD = "/lib/systemd/systemd"
SECONDS = 300
UNNEEDED = re.compile(r"/usr/share/(doc|info|locale|man)/|/usr/lib/[^/]*/gconv/")
# As systemd-nspawn keeps them, less those that reach beyond the namespaces.
CAPABILITIES = "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL NET_ADMIN SETGID SETPCAP SETUID SYS_ADMIN SYS_CHROOT " \
               "SYS_PTRACE".split()
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C.UTF-8"}


def _output(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, timeout=SECONDS, **options).stdout


def _own_cgroup():
    """The folder of this process's cgroup in version 2, or None."""
    mounts = re.findall(r"^\S+ (\S+) cgroup2 ", Path("/proc/self/mounts").read_text(), re.M)
    own = re.findall(r"^0::(.*)", Path("/proc/self/cgroup").read_text(), re.M)
    return Path(mounts[0] + own[0]) if mounts and own else None


def lacking():
    """Why no Machine can boot here, or None."""
    if os.geteuid() != 0:
        return "systemd boots only for root"
    for program in "bwrap", "nsenter", "dpkg-query", SYSTEMD:
        if not shutil.which(program):
            return "there is no " + program
    if not _own_cgroup() or not os.access(_own_cgroup(), os.W_OK):
        return "no cgroup of version 2 can be made"
    tried = subprocess.run(["bwrap", "--unshare-pid", "--unshare-net", "--unshare-cgroup", "--ro-bind", "/", "/", "--proc", "/proc",
                            "true"], capture_output=True, text=True, timeout=SECONDS)
    return "no namespaces can be made: " + tried.stderr.strip() if tried.returncode else None


def _packages(depends):
    """The installed packages that are essential, or that `depends` needs. That is a field of a package, such as "a (>= 1), b | c"."""
    def names(field):
        return [re.findall(r"(?:^|\|)\s*([^\s:(|]+)", choice) for choice in field.split(",") if choice.strip()]

    needs, providers, wanted = {}, {}, names(depends)
    native = "all", _output("dpkg", "--print-architecture").strip()
    for line in _output("dpkg-query", "-Wf", "${db:Status-Status};${Architecture};${Package};${binary:Package};${Essential};"
                                             "${Provides};${Pre-Depends},${Depends}\n").splitlines():
        status, architecture, name, full, essential, provides, needed = line.split(";")
        if status == "installed" and architecture in native:
            needs[full], providers[name] = names(needed), full
            for [other] in names(provides):
                providers.setdefault(other, full)
            wanted += [[name]] if essential == "yes" else []
    found = set()
    while wanted:
        choices = wanted.pop()
        installed = [providers[name] for name in choices if name in providers]
        assert installed, "this machine has none of the packages %s" % choices
        if found.isdisjoint(installed):
            found.add(installed[0])
            wanted += needs[installed[0]]
    return sorted(found)


def _make_root(root, packages):
    """Copies the packages' files, and makes what their scripts would."""
    for folder in "usr/bin", "usr/sbin", "usr/lib", "usr/lib64":
        (root / folder).mkdir(parents=True)
        (root / Path(folder).name).symlink_to(folder)
    for name in _output("dpkg-query", "--listfiles", *packages).splitlines():
        copy = root / name[1:]
        if not name.startswith("/") or UNNEEDED.match(name) or not os.path.lexists(name) or os.path.lexists(copy):
            continue
        assert copy.parent.resolve().is_relative_to(root), "a link leads out of the root: " + name
        if os.path.isdir(name):  # also a link to one, which might lead out of the root
            copy.mkdir(parents=True)
        else:
            shutil.copy(name, copy, follow_symlinks=False)
    _output("/sbin/ldconfig", "-r", root)  # a link may name a newer library of no package, such as that of another GCC
    (root / "tmp").chmod(0o1777)
    for name in "passwd", "group":
        shutil.copy(root / "usr/share/base-passwd" / (name + ".master"), root / "etc" / name)
    (root / "etc/machine-id").write_text(os.urandom(16).hex() + "\n")
    (root / "etc/systemd/system/systemd-journald-audit.socket").symlink_to("/dev/null")  # the kernel's audit log is not its own
    dpkg = root / "var/lib/dpkg"
    (dpkg / "status").write_text(_output("dpkg-query", "--status", *packages))
    (dpkg / "info").mkdir(exist_ok=True)
    (dpkg / "info/format").write_text("1\n")
    for name in packages:
        (dpkg / "info" / (name + ".list")).touch()


class Machine:
    """A booted system that has what the file `package` depends on. That is /root/package.deb there, and not installed yet.

    With `host`, it has the network of that network.Host."""

    def __init__(self, package, name="machine", host=None):
        self.name, self.host = name, host
        self.folder = Path(tempfile.mkdtemp(prefix="cartwheel-machine-")).resolve()
        self.root = self.folder / "root"
        self.cgroup = _own_cgroup() / self.folder.name
        self.process = self.pid = None
        try:
            _make_root(self.root, _packages("systemd, " + _output("dpkg-deb", "--field", package, "Depends")))
            shutil.copy(package, self.root / "root/package.deb")
            self.boot()
        except BaseException:
            self.close()
            raise

    def boot(self):
        def prepare():
            (self.cgroup / "cgroup.procs").write_text("0")
            if self.host:
                self.host.enter()
        log = self.folder / "log"
        self.cgroup.mkdir()
        with open(self.folder / "info", "w+") as info, open(log, "w") as output:
            self.process = subprocess.Popen([
                "bwrap", "--as-pid-1", "--die-with-parent", "--new-session", "--info-fd", str(info.fileno()),
                *("--unshare-" + space for space in ("pid", "ipc", "uts", "cgroup")), *(() if self.host else ["--unshare-net"]),
                "--hostname", self.name,
                "--bind", self.root, "/", "--dev", "/dev", "--proc", "/proc", "--ro-bind", "/proc/sys", "/proc/sys",
                "--tmpfs", "/run", "--tmpfs", "/sys", "--bind", self.cgroup, "/sys/fs/cgroup", "--remount-ro", "/sys",
                "--cap-drop", "ALL", *(word for name in CAPABILITIES for word in ("--cap-add", "CAP_" + name)),
                SYSTEMD, "--unit=multi-user.target"],
                env={**ENVIRONMENT, "container": "bwrap"}, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                pass_fds=[info.fileno()], preexec_fn=prepare)
            wait_for(lambda: (self.folder / "info").read_text().endswith("}\n") or self.process.poll() is not None, "bwrap", SECONDS)
        assert self.process.poll() is None, log.read_text()
        self.pid = json.loads((self.folder / "info").read_text())["child-pid"]

        def listens():
            """Until bwrap has changed the root, that process sees this machine's files."""
            assert self.process.poll() is None, "systemd has ended: " + log.read_text()
            inside = Path("/proc/%d/root" % self.pid)
            return inside.samefile(self.root) and (inside / "run/systemd/private").exists()
        wait_for(listens, "systemd", SECONDS)
        state = self.run("systemctl is-system-running --wait").stdout
        assert state == "running\n", state + self.run("systemctl --failed; journalctl -n 40").stdout

    def run(self, script):
        """Runs a shell script there, as root. Returns a CompletedProcess, with all output in `stdout`."""
        assert self.process.poll() is None, "systemd has ended"
        return subprocess.run(["nsenter", "--target", str(self.pid), "--all", "--root", "--wd", "bash", "-ec", script],
                              env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=SECONDS)

    def lose_power(self):
        """All processes of the namespace end with its first one. `boot` starts the machine again."""
        if self.process is not None and self.process.poll() is None:
            os.kill(self.pid or self.process.pid, signal.SIGKILL)
            self.process.wait()
        if self.cgroup.exists():
            wait_for(lambda: "populated 0" in (self.cgroup / "cgroup.events").read_text(), "the machine's processes to end", SECONDS)
            for folder, _, _ in os.walk(self.cgroup, topdown=False):
                os.rmdir(folder)

    def close(self):
        self.lose_power()
        if self.folder.exists():
            shutil.rmtree(self.folder)
