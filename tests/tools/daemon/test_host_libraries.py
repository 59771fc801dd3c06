#!/usr/bin/python3
"""test_host_libraries.py - the node on a system that has another Berkeley DB, or that refuses system calls.

A preloaded library plays that system.
"""
import os
import resource
import socket
import subprocess
import tempfile
import types

import harness

NEWER_DB = 'char *db_version (int *major, int *minor, int *patch) { *major = 6, *minor = 2, *patch = 32; return "6.2.32"; }'
REFUSING = "#include <errno.h>\nint %s () { errno = EPERM; return -1; }"
# Only the options that shut a listening socket: SO_ATTACH_FILTER and IP_MINTTL.
NO_SHUTTING = """
#include <errno.h>
#include <sys/syscall.h>
#include <unistd.h>
int setsockopt (int fd, int level, int name, const void *value, unsigned size)
{
    if ((level != 1 || name != 26) && (level != 0 || name != 21))
        return (int) syscall (SYS_setsockopt, fd, level, name, value, size);
    errno = EPERM;
    return -1;
}
"""


def limited(soft, hard):
    """Stands for a network.Host with this limit of open files."""
    return types.SimpleNamespace(enter=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard)))


class HostLibraries(harness.Case):
    options = None

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))

    def preloading(self, source):
        library = os.path.join(self.folder, "system.so")
        subprocess.run(["cc", "-w", "-shared", "-fPIC", "-o", library, "-x", "c", "-"], input=source, text=True, check=True)
        return {"LD_PRELOAD": library}

    def logs(self, node, text):
        harness.wait_for(lambda: text in node.errors(), "the log to say: " + text)
        self.assertEqual(node.client.op("put", key=b"cart", value=b"milk")["status"], "ok")
        self.assertEqual(node.errors().count(text), 1)

    def test_another_berkeley_db_is_refused_by_name(self):
        node = self.enterContext(harness.Node(start=False))
        ran = subprocess.run([harness.program(), "--config", node.config], capture_output=True, text=True,
                             env={**os.environ, **self.preloading(NEWER_DB)}, timeout=harness.READY_SECONDS)
        self.assertEqual(ran.returncode, 1, ran)
        self.assertIn("needs Berkeley DB 5.3, but has loaded version 6.2.32", ran.stderr)
        self.assertEqual(os.listdir(node.data), [])

    def test_the_limit_of_files_cannot_be_raised(self):
        with harness.Node(host=limited(500, 1000), environment=self.preloading(REFUSING % "setrlimit")) as node:
            self.logs(node, "the kernel refused to raise the limit of open files, so it stays at 500")

    def test_the_scheduling_policy_cannot_be_changed(self):
        with harness.Node(settings={"node/scheduling": "batch"}, environment=self.preloading(REFUSING % "sched_setscheduler")) as node:
            self.logs(node, "the kernel refused to change the scheduling policy (Operation not permitted)")

    def test_a_socket_cannot_be_shut(self):
        with harness.Node(host=limited(256, 256), environment=self.preloading(NO_SHUTTING)) as node:
            node.client.ping()

            def crowd():
                self.enterContext(socket.create_connection(harness.host_port(node.client_endpoint), harness.REPLY_SECONDS))
                return "nearly no file descriptors" in node.errors()
            harness.wait_for(crowd, "the log to name the limit", 120, pause=0.02)
            self.logs(node, "the kernel refused to hold back new connections (Operation not permitted)")


if __name__ == "__main__":
    harness.main()
