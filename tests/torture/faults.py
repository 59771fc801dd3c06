"""faults.py - what is done to a cluster.

A fault has `begin`, which tells what it did, `end`, and `struck`. That last one is asked at the end
of the round, and rests on evidence: dropped packets, a line of the log, an exit status.
"""
import glob
import os
import re
import signal
import struct
import subprocess

import disk
from clients import master_of
from history import BREAK, FAST_CLOCK, FIRST_PAGE, KILL, STOP, WRONG_CLOCK, Mark
from rig import PORTS
from sharded import data_paths, names_of
from users import TTL_SECONDS

PAGE_BYTES = 4096
HEADER_BYTES = 512  # the part of a file's first page that is in use


class Fault:
    name = ""
    node = None
    evidence = False
    outage = True  # By itself, it may take a key's majority from a gateway.

    def __init__(self, rig, rng):
        self.rig, self.rng = rig, rng

    def prepare(self):
        """Before any fault of the episode begins."""

    def take(self, among=None):
        self.node = self.rng.choice(among or self.rig.free())
        self.rig.held.add(self.node)
        self.logged = os.path.getsize(self.node.log) if os.path.exists(self.node.log) else 0
        return self.node.name

    def release(self):
        self.rig.held.discard(self.node)

    def has_logged(self, pattern):
        with open(self.node.log, "rb") as log:
            return re.search(pattern.encode(), log.read()[self.logged:]) is not None

    def halt(self, one, number=signal.SIGKILL):
        """Ends a node or gateway."""
        mark = self.rig.history.mark(BREAK)
        self.evidence = one.alive()
        one.process.send_signal(number)
        if number == signal.SIGKILL:
            one.process.wait()
            self.rig.history.marks.append(Mark(KILL + one.name, mark.began, self.rig.history.now()))
        else:
            self.rig.wait_end(one, (0, -signal.SIGTERM))  # it may not have its handler yet
        mark.ended = self.rig.history.now()

    def struck(self):
        return self.evidence


# ---- processes ----

class Kill(Fault):
    name, number, outage = "kill", signal.SIGKILL, False

    def begin(self):
        name = self.take()
        self.halt(self.node, self.number)
        return "%s gets %s" % (name, self.number.name)

    def end(self):
        self.node.launch()
        self.release()


class Stop(Kill):
    name, number = "stop", signal.SIGTERM


class KillShard(Fault):
    """Its supervisor restarts it."""
    name, outage = "kill-shard", False

    def begin(self):
        self.take()
        name, pid = self.rng.choice(sorted(self.rig.need(self.running, "shard-never-starts").items()))
        self.mark = self.rig.history.mark(BREAK)
        os.kill(pid, signal.SIGKILL)
        return name + " gets SIGKILL"

    def running(self):
        if not self.node.alive():
            self.node.launch()
        return self.node.shards()

    def end(self):
        self.mark.ended = self.rig.history.now()
        self.release()

    def struck(self):
        return self.has_logged("is down, and restarts")


class Reshard(Stop):
    """A machine restarts with another node/shards. Its slots then move while other faults strike."""
    name = "reshard"

    def begin(self):
        text, settings = super().begin(), self.node.settings
        settings["node/shards"] = 2 if settings["node/shards"] > 2 else self.rig.most_shards
        self.node.launch()
        return "%s, and starts with %d shards" % (text, settings["node/shards"])

    def end(self):
        self.release()
        names = sorted(names_of(self.node, self.node.settings["node/shards"]))
        self.evidence = self.rig.need(
            lambda: sorted(self.node.shards()) == names and all(self.rig.view(self.node).get(name, {}).get("state") == "up" for name in names),
            "reshard-never-ends", lambda: self.rig.status(self.node))


class KillGateway(Kill):
    name = "kill-gateway"

    def take(self):
        return super().take([one for one in self.rig.gateways if one not in self.rig.held])

    def begin(self):
        """The master of the group gets the signal too, and starts again at once as a replica."""
        text, named = super().begin(), master_of(self.rig.group)
        for gateway in self.rig.group:
            if gateway.address == named:
                self.halt(gateway, self.number)
                gateway.launch()
                text += ", and so does the master " + gateway.name
        return text


class StopGateway(KillGateway):
    name, number = "stop-gateway", signal.SIGTERM
    FINISH_SECONDS = 10  # Then a gateway ends without the replies that it owes.

    def begin(self):
        began, text, ended = self.rig.history.now(), super().begin(), self.rig.history.now()
        if self.node.process.returncode == 0 and ended - began < self.FINISH_SECONDS:
            self.rig.history.marks.append(Mark(STOP + self.node.name, began, ended))
        return text


class Pause(Fault):
    name = "pause"

    def begin(self):
        name = self.take()
        self.evidence = self.node.alive()
        if self.evidence:
            self.node.pause()
        return name + " gets SIGSTOP"

    def end(self):
        self.node.resume()
        self.release()


class Clock(Fault):
    name, outage = "clock", False

    def set(self, seconds):
        with open(self.node.clock, "r+b") as file:
            file.write(struct.pack("q", seconds))

    def begin(self):
        name, self.shift = self.take(), self.rng.choice((-600, -30, 30, 240, 2 * TTL_SECONDS))
        self.mark = self.rig.history.mark(FAST_CLOCK) if self.shift > TTL_SECONDS else None
        self.wrong = self.rig.history.mark(WRONG_CLOCK)
        self.set(self.shift)
        return "the clock of %s is off by %+d s" % (name, self.shift)

    def end(self):
        offsets_ms = [one.get("clock_offset") or 0 for one in self.rig.view(self.node).values()]
        self.evidence = any(abs(one) > 500 * abs(self.shift) for one in offsets_ms)
        self.set(0)
        self.wrong.ended = self.rig.history.now()
        if self.mark:
            self.mark.ended = self.rig.history.now()
        self.release()


# ---- wires ----

class Cut(Fault):
    """Hosts drop some of what they receive."""

    def drop(self, target, sources=(), match="", verdict="drop"):
        if sources:
            match += " ip saddr { %s }" % ", ".join(one.host.address for one in sources)
        self.filters.append((target.host, target.host.filter(match, verdict)))

    def split(self, side):
        others = [node for node in self.rig.nodes if node not in side]
        for node in self.rig.nodes:
            self.drop(node, others if node in side else side)
        return "%s: cut off from the other nodes" % ", ".join(node.name for node in side)

    def begin(self):
        self.filters = []
        return self.cut()

    def end(self):
        self.evidence = sum(host.unfilter(name) for host, name in self.filters) > 0


class Split(Cut):
    name = "split"

    def cut(self):
        return self.split(self.rng.sample(self.rig.members, self.rng.randint(1, len(self.rig.members) // 2)))


class LostLinks(Cut):
    name = "lost-links"

    def cut(self):
        node, *others = self.rng.sample(self.rig.members, self.rng.randint(3, len(self.rig.members)))
        self.drop(node, others)
        for other in others:
            self.drop(other, [node])
        return "%s has lost its links to %s" % (node.name, ", ".join(one.name for one in others))


class RegionCut(Cut):
    name = "region-cut"

    def cut(self):
        return self.split(self.rig.of_region(self.rig.story.regions[-1]))


class OneWay(Cut):
    name = "one-way"

    def cut(self):
        source, target = self.rng.sample(self.rig.members, 2)
        self.drop(target, [source])
        return "nothing of %s reaches %s" % (source.name, target.name)


class PeerPort(Cut):
    name, ALONE = "peer-port", 0.4

    def cut(self):
        """Of one node, or of all, as by a firewall's rule."""
        port = self.name.split("-")[0]
        self.node = self.rng.choice(self.rig.members) if self.rng.random() < self.ALONE or self.rig.story.alone else None
        for node in [self.node] if self.node else self.rig.members:
            self.drop(node, match="tcp dport " + self.rig.ports(port))
        return "the %s port of %s is closed" % (port, self.node.name if self.node else "each node")


class GossipPort(PeerPort):
    name, ALONE = "gossip-port", 0.7


class ClientPort(PeerPort):
    name, ALONE = "client-port", 1


class Resets(Cut):
    name = "resets"

    def cut(self):
        node, self.mark = self.rng.choice(self.rig.members), self.rig.history.mark(BREAK)
        self.drop(node, match="meta l4proto tcp numgen random mod 100 < 3", verdict="reject with tcp reset")
        return "3 %% of the packets for %s reset their connection" % node.name

    def end(self):
        super().end()
        self.mark.ended = self.rig.history.now()


class LostReplies(Resets):
    """The nodes carry out writes, and their clients send them again. A cut would already stop the read before a write."""
    name = "lost-replies"

    def cut(self):
        match, self.mark = "tcp sport %s numgen random mod 100 < 3" % self.rig.ports("client"), self.rig.history.mark(BREAK)
        self.filters += [(node.host, node.host.filter(match, "reject with tcp reset", "output")) for node in self.rig.members]
        return "3 % of the packets for clients are lost, and reset their connection"


class GatewayCut(Fault):
    """A Redis gateway's connections to the nodes lose its requests or their replies, and are then reset. It can make new ones."""
    name = "gateway-cut"
    RESET_SECONDS = 0.2

    @staticmethod
    def local_ports(gateway):
        own = {os.path.basename(os.path.realpath(one)) for one in glob.glob("/proc/%d/fd/*" % gateway.process.pid)}
        lines = subprocess.check_output(["ss", "-Htne", "dport", "=", ":%d" % PORTS["client"]], text=True)
        return [port for port, inode in re.findall(r":(\d+) +\S+:\d+ .*\bino:(\d+)", lines) if "socket:[%s]" % inode in own]

    def begin(self):
        gateway, self.mark = self.rng.choice(self.rig.redis), self.rig.history.mark(BREAK)
        self.ports = "{ %s }" % ", ".join(["1", *self.local_ports(gateway)])  # nftables refuses an empty set
        lost, port, hook = self.rng.choice((("requests", "sport", "output"), ("replies", "dport", "input")))
        self.losing = self.rig.hub.filter("tcp %s %s" % (port, self.ports), "drop", hook)
        return "%s loses %s" % (gateway.name, lost)

    def end(self):
        resetting = self.rig.hub.filter("tcp sport " + self.ports, "reject with tcp reset", "output")
        self.evidence = self.rig.hub.unfilter(self.losing) > 0
        self.rig.go_on(self.RESET_SECONDS)
        self.rig.hub.unfilter(resetting)
        self.mark.ended = self.rig.history.now()


class Slow(Fault):
    name = "slow-link"

    def begin(self):
        name, kbit = self.take(), self.rng.choice((100, 200))
        return "the link of %s is slow (%s, %d kbit/s)" % (name, self.node.host.slow(kbit=kbit), kbit)

    def end(self):
        self.evidence = self.node.host.delayed() > 0
        self.node.host.slow(False)
        self.release()


# ---- disks ----

class Frozen(Fault):
    name = "frozen-disk"

    def begin(self):
        name = self.take()
        with open(self.node.order, "w") as file:
            file.write("read pread preadv2 write pwrite fsync fdatasync hang\n")
        self.size = os.path.getsize(self.node.order)
        return "the disk of %s does not answer" % name

    def end(self):
        self.evidence = os.path.getsize(self.node.order) > self.size
        os.unlink(self.node.order)
        self.release()


class Full(Fault):
    name = "full-disk"

    def begin(self):
        name = self.take()
        self.node.disk.leave(16 * disk.MB * self.rig.most_shards)
        return "the disk of %s is full" % name

    def end(self):
        self.evidence = self.has_logged("disk is nearly full")
        self.node.disk.resize(self.rig.disk_bytes)
        self.release()


class Loss(Kill):
    """One disk loses data. Each acknowledged write has another copy first."""

    def prepare(self):
        self.rig.wait_healthy()
        if self.rig.fragile:
            self.rig.wait_equal()
        self.rig.fragile = True


class LostFolder(Loss):
    name = "lost-folder"

    def begin(self):
        text = super().begin()
        self.rig.empty(self.node)
        return text + ", and loses its folder"

    def struck(self):
        return self.has_logged("is empty: its slots")


class FlippedBits(Loss):
    name = "flipped-bits"

    def flip(self, path, first, last):
        offset, bit = self.rng.randrange(first, last), self.rng.randrange(8)
        with open(path, "r+b") as file:
            os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, offset)[0] ^ 1 << bit]), offset)
        return "%s:%d.%d" % (os.path.relpath(path, self.node.data), offset, bit)

    def damage(self, folder):
        files = sorted(glob.glob(folder + "/*.db") + glob.glob(folder + "/log.*"))
        chosen = [folder + "/data.db"] * 2 + self.rng.choices(files, k=2)
        return [self.flip(path, PAGE_BYTES, os.path.getsize(path))
                for path in chosen if os.path.getsize(path) > PAGE_BYTES]

    def begin(self):
        self.number = self.rng.choice((signal.SIGKILL, signal.SIGTERM))
        text = super().begin()
        self.rig.excused.add(self.node)
        folder = self.rng.choice(data_paths(self.node)) if self.rig.most_shards > 1 else self.node.data
        return "%s, and bits flip at %s" % (text, " ".join(self.damage(folder)))

    def struck(self):
        return self.has_logged("damaged|salvag")


class FirstPage(FlippedBits):
    name = "first-page"

    def damage(self, folder):
        mark = self.rig.history.mark(FIRST_PAGE)
        mark.ended = mark.began
        return [self.flip(folder + "/data.db", 0, HEADER_BYTES)]

    def struck(self):
        """Each start reads this page, whether or not it tells of the damage."""
        return self.evidence


# ---- what operators do ----

class Order(Fault):
    """A command that runs while other faults strike. It is safe to repeat, and must succeed after them."""

    def order(self, node, *words):
        self.at, self.words = node, words
        self.process = self.rig.begin(node, *words)
        return "`cartwheel %s` at %s" % (" ".join(words), node.name)

    def has_succeeded(self):
        if self.process.poll() is None:
            return False
        self.said = self.process.communicate()[0]
        if self.process.returncode == 0:
            return True
        self.order(self.at, *self.words)
        return False

    def finish(self):
        self.said = "no end"
        self.rig.need(self.has_succeeded, self.name + "-never-ends",
                      lambda: "`cartwheel %s`: %s" % (" ".join(self.words), self.said.strip()))
        self.evidence = True


class Join(Order):
    name = "join"

    def begin(self):
        name = self.take([node for node in self.rig.nodes if node not in self.rig.members])
        self.rig.empty(self.node)
        self.node.launch()
        self.rig.members.append(self.node)
        return name + " joins"

    def end(self):
        self.release()
        self.evidence = self.rig.need(lambda: self.rig.view(self.node).get(self.node.name, {}).get("state") == "up",
                                      "join-never-ends", lambda: self.rig.status(self.node))


class Leave(Order):
    name = "leave"

    def begin(self):
        self.take(self.rig.free(self.rig.story.regions[0]))
        return self.order(self.node, "leave")

    def end(self):
        self.finish()
        if self.node.alive():
            self.halt(self.node, signal.SIGTERM)
        self.rig.members.remove(self.node)
        self.release()


class Remove(Order):
    """A machine is gone for good."""
    name, prepare = "remove", Loss.prepare

    def begin(self):
        name = self.take(self.rig.free(self.rig.story.regions[0]))
        self.halt(self.node)
        self.rig.members.remove(self.node)
        self.release()
        return "%s is killed; %s" % (name, self.order(self.rng.choice(self.rig.members), "remove", name))

    def end(self):
        self.finish()


class Replicas(Order):
    """Another n in one region, and then three again."""
    name = "replicas"

    def change(self, number):
        self.rig.replicas[self.region] = number
        self.rig.fragile |= number == 1
        self.rig.had_one_replica |= number == 1
        word = str(number) if self.region == "default" else "%s=%d" % (self.region, number)
        return self.order(self.rng.choice(self.rig.members), "replicas", word)

    def begin(self):
        self.region = self.rng.choice(sorted(self.rig.replicas))
        most = len(self.rig.members) if self.region == "default" else 3
        return self.change(self.rng.choice([n for n in range(1, most + 1) if n != 3]))

    def end(self):
        self.finish()
        self.rig.history.tell(self.change(3))
        self.finish()


class NewRegion(Replicas):
    name = "new-region"

    def begin(self):
        self.region = self.rig.story.regions[-1]
        return self.change(3)

    def end(self):
        self.finish()


class Upgrade(Stop):
    """One node of the last release, and one gateway, are replaced by the programs under test."""
    name = "upgrade"

    def take(self):
        return super().take([node for node in self.rig.members if node.program != self.rig.cartwheeld])

    def begin(self):
        text = super().begin()
        self.node.program = self.rig.cartwheeld
        self.node.launch()
        gateway = self.rig.gateways[self.rig.first.index(self.node)]
        self.halt(gateway, signal.SIGTERM)
        gateway.program = self.rig.cartwheel
        gateway.launch()
        return "%s; it and %s start with the new programs" % (text, gateway.name)

    def end(self):
        self.release()
