"""name_server.py - a name server inside the test, which its nodes ask.

A test sets `no_names` to what `enter` returns.
"""
import ctypes
import os
import socket
import struct
import tempfile
import threading
import unittest

import network

CLONE_NEWNS = 0x00020000
MS_BIND, MS_REC, MS_PRIVATE = 0x1000, 0x4000, 0x40000
SERVER = "127.0.0.53"
DOMAIN = ".cart.test"
no_names = "it was not tried"  # why there can be no name server, or None


class NameServer:
    """Answers questions for addresses by `names`, each of which has one or several (with spaces), as long as it is not silent."""

    def __init__(self):
        self.names = {}
        self.silent = False
        self.asked = 0
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((SERVER, 53))
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        while True:
            question, peer = self.socket.recvfrom(4096)
            self.asked += 1
            if not self.silent:
                self.socket.sendto(self.answer(question), peer)

    def answer(self, question):
        labels, at = [], 12
        while question[at]:
            labels.append(question[at + 1:at + 1 + question[at]].decode())
            at += 1 + question[at]
        kind = question[at + 1:at + 3]
        addresses = self.names.get(".".join(labels).lower(), "").split()
        records = []
        for address in addresses:
            if kind == (b"\0\x1c" if ":" in address else b"\0\1"):
                packed = socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)
                records.append(b"\xc0\x0c" + kind + struct.pack(">HIH", 1, 0, len(packed)) + packed)
        head = struct.pack(">HHHHH", 0x8180 if addresses else 0x8183, 1, len(records), 0, 0)
        return question[:2] + head + question[12:at + 5] + b"".join(records)


def enter():
    """Has this process and its children ask SERVER for names. Returns why that is not possible, or None."""
    why = network.enter()
    if why is not None:
        return why
    libc = ctypes.CDLL(None, use_errno=True)
    with tempfile.NamedTemporaryFile("w") as file:
        file.write("nameserver %s\n" % SERVER)
        file.flush()
        if libc.unshare(CLONE_NEWNS) != 0 or libc.mount(b"none", b"/", None, MS_REC | MS_PRIVATE, None) != 0 or \
                libc.mount(file.name.encode(), b"/etc/resolv.conf", None, MS_BIND, None) != 0:
            return "no file system of its own can be had: %s" % os.strerror(ctypes.get_errno())
    return None


def start():
    """Returns the running server, or skips the test."""
    if no_names is not None:
        raise unittest.SkipTest("no name server: " + no_names)
    server = NameServer()
    server.names["probe" + DOMAIN] = "127.0.0.9"
    try:
        socket.getaddrinfo("probe" + DOMAIN, None, socket.AF_INET)
    except OSError as error:
        raise unittest.SkipTest("this machine asks no name server: %s" % error) from error
    return server
