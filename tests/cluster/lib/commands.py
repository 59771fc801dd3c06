"""commands.py - runs the program `cartwheel` as a person does, and names its exit statuses."""
import os
import pty
import subprocess

import harness

PROGRAM = os.path.join(harness.build_folder(), "cartwheel")
RUN_SECONDS = 180
DONE, ABSENT, USAGE, REFUSED, LATE = range(5)
COMMANDS = "get put add delete keys watch user secret inspect status ring plan join leave remove pause resume rate monitor " \
           "timeline top hotkeys slow prefixes bench export import backup compact scrub web http keygen simulate tour ping shell " \
           "write expire persist ttl replicas redis spread create rank".split()


def environment(**more):
    clean = {name: value for name, value in os.environ.items()
             if name not in ("CARTWHEEL_NODE", "CARTWHEEL_MONITOR")}
    return {**clean, **more}


def start(*arguments, **options):
    """Starts the program; it dies with this process."""
    defaults = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "env": environment()}
    return subprocess.Popen([PROGRAM, *arguments], **{"preexec_fn": harness._follow_parent, **defaults, **options})


class Ran:
    """What one run of the program gave."""

    def __init__(self, *arguments, stdin=b"", env=None):
        done = subprocess.run([PROGRAM, *arguments], input=stdin, capture_output=True, timeout=RUN_SECONDS,
                              env=env or environment(), preexec_fn=harness._follow_parent)
        self.status, self.out, self.err = done.returncode, done.stdout, done.stderr.decode("utf-8", "replace")

    def __repr__(self):
        return "status %d, out %r, err %r" % (self.status, self.out[:500], self.err[:500])


def answer(node, word, *arguments):
    """A command at a terminal, where somebody answers its question with this word: its exit status, and all that it said."""
    master, slave = pty.openpty()
    with subprocess.Popen([PROGRAM, "--node", node.client_endpoint, *arguments], stdin=slave, stdout=slave, stderr=slave) as process:
        os.close(slave)
        said = b""
        try:
            while piece := os.read(master, 4096):
                said += piece
                if piece.rstrip().endswith(b"[y/N]"):
                    os.write(master, word.encode() + b"\n")
        except OSError:  # its end
            pass
        status = process.wait(RUN_SECONDS)
    os.close(master)
    return status, said.decode()
