"""scripted.py - runs the steps of a call against a list of replies, without sockets."""
import json
import time
from pathlib import Path

from cartwheel.calls import CartwheelError
from cartwheel.discovery import Transport
from cartwheel.link import Answer, Link
from cartwheel.nodes import Nodes

TIMEOUT = 60.0
SILENT, ABSENT = Answer(), Answer(sent=False)
STORED = {"status": "ok", "context": b"stored", "acks": 2}


def table(name):
    rows = json.loads((Path(__file__).parent.parent / "cases.json").read_text())[name]
    assert rows
    return rows


def found(*values, **more):
    return {"status": "ok" if values or more.get("fields") else "not_found", "values": list(values), "context": b"read", **more}


def refusal(status, **more):
    return {"status": status, "message": "told to say so", **more}


def new_nodes(count=1, direct=False, discovers=False):
    links = [Link("tcp://10.0.0.%d:7101" % number) for number in range(count)]
    return Nodes(links, direct, discovers, Transport(*3 * [lambda one: None]))


def add_standby(nodes, ready=True, remote=False):
    endpoint = "tcp://10.0.1.%d:7101" % len(nodes.learned)
    nodes.learned[endpoint] = Link(endpoint, None, True, True, remote=remote, connected=ready, opened=time.monotonic())
    return nodes.learned[endpoint]


class Run:
    """`end` is the call's result or its error. `requests` has each try, and `asked` the index of its node.
    `ends` has the time limit of each try and pause."""

    def __init__(self, nodes, steps, replies):
        self.requests, self.asked, self.ends = [], [], []
        left, answer = list(replies), None
        try:
            while True:
                one = steps.send(answer)
                answer = ABSENT
                self.ends.append(one.until)
                if one.request:  # A try without a request is a pause, which takes no time here.
                    self.requests.append(one.request)
                    self.asked.append(nodes.links().index(one.link))
                    assert left, "one request too many: %r" % one.request
                    answer = left.pop(0)
                    answer = answer if isinstance(answer, Answer) else Answer(dict(answer))
        except StopIteration as stop:
            self.end = stop.value
        except CartwheelError as error:
            self.end = error
        assert not left, "%d replies were not asked for" % len(left)
        self.status = self.end.status if isinstance(self.end, CartwheelError) else "ok"

    def sent(self, name):
        return [request.get(name) for request in self.requests]


def run(call, *arguments, replies, count=1):
    """For a call that takes the nodes first, and the time-out and its start last."""
    nodes = new_nodes(count)
    return Run(nodes, call(nodes, *arguments, TIMEOUT, time.monotonic()), replies)
