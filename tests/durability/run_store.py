#!/usr/bin/python3
"""run_store.py - kills the store at random moments, and checks each acknowledged key.

run_store.py PROGRAM LIBRARY [ROUNDS [SEED]]

PROGRAM is kill_store, and LIBRARY is powercut.so. Each durability gets ROUNDS kills with SIGKILL on
the same folder. `batch` also gets ROUNDS power cuts that keep only synced data, and ROUNDS that
also keep random unsynced blocks. With other durabilities, the store must open after a power cut and
hold a sequence of commits without a gap. The seed is 1, unless SEED is given here or in the environment.

A further series of power cuts has compression, which some of its writers turn off. No compressed
record may lack its dictionary, or the mark that keeps 0.14.0 away. With fewer than 10 ROUNDS, only
`batch` gets this series.
"""

import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

import powercut

DICTIONARY_KEYS = 3000  # A writer has made a dictionary after so many.


class Lost(Exception):
    pass


def write_until_killed(program, folder, durability, first, rng, extra=None, ready=None, compression="none", least=0):
    """Runs a writer, and kills it at a random moment after the file `ready` exists, or else soon
    after `least` further keys. Returns the number of acknowledged keys."""
    writer = subprocess.Popen(
        [program, "write", folder, durability, str(first), compression],
        stdout=subprocess.PIPE, env=dict(os.environ, **(extra or {})))
    while ready and not os.path.exists(ready) and writer.poll() is None:
        time.sleep(0.001)
    lines = []
    for line in writer.stdout if least else ():
        lines.append(line)
        if line.startswith(b"acked ") and int(line.split()[1]) >= first + least:
            break
    # Most kills hit the writes, some the open, and a few come after logs have been removed.
    timer = threading.Timer((0.02 if least else rng.choice([0.02, 0.1, 0.3, 1.0])) * rng.random(), writer.kill)
    timer.start()
    lines += writer.stdout.read().splitlines(keepends=True)
    writer.wait()
    timer.cancel()
    if writer.returncode != -signal.SIGKILL:
        raise Lost(f"the writer ended by itself with {writer.returncode}")
    # Each complete line printed before the kill is an acknowledgement.
    acked = [int(line.split()[1]) for line in lines if line[:6] == b"acked " and line[-1:] == b"\n"]
    return acked[-1] if acked else first


def read(program, folder, acked):
    """Returns how many keys are there, and how many records use a dictionary. Raises Lost if a key
    below `acked` is missing, or anything is wrong."""
    result = subprocess.run([program, "read", folder, str(acked)], capture_output=True, text=True)
    if result.returncode != 0:
        raise Lost(result.stderr.strip())
    return [int(word) for word in result.stdout.split()[-2:]]


def kills(program, work, durability, rounds, rng):
    folder = os.path.join(work, "killed")
    os.makedirs(folder)
    found = 0
    for _ in range(rounds):
        acked = write_until_killed(program, folder, durability, found, rng)
        found, _ = read(program, folder, acked)
    shutil.rmtree(folder)
    return found


def cuts(program, library, work, durability, rounds, rng, chance, compressed=False):
    """A series of power cuts. Each run starts from the folder that the previous cut left."""
    live, shadow, image = (os.path.join(work, name) for name in ("live", "shadow", "image"))
    found = most_with_dictionary = 0
    for turn in range(rounds):
        extra = powercut.environment(library, live, shadow)
        compression = "zstd" if compressed and turn % 5 < 3 else "none"
        # Two cuts of five come at about the time of a dictionary, and after it.
        least = {0: rng.randrange(DICTIONARY_KEYS), 1: DICTIONARY_KEYS}.get(turn % 5, 0) if compressed else 0
        # Until then, powercut.so has not recorded the existing files.
        acked = write_until_killed(program, live, durability, found, rng, extra, os.path.join(shadow, "names"),
                                   compression, least)
        powercut.make_image(live, shadow, image, rng if chance else None)
        shutil.rmtree(live)
        shutil.rmtree(shadow)
        os.rename(image, live)
        # The reader recovers a copy, so that the next writer recovers the cut folder itself.
        shutil.copytree(live, image)
        found, with_dictionary = read(program, image, acked if durability == "batch" else 0)
        most_with_dictionary = max(most_with_dictionary, with_dictionary)
        shutil.rmtree(image)
    if compressed and rounds > 1 and most_with_dictionary == 0:
        raise Lost("no record has used a dictionary")
    shutil.rmtree(live)
    return found


def main():
    program, library = sys.argv[1:3]
    rounds = int(sys.argv[3]) if len(sys.argv) > 3 else 50
    seed = int(sys.argv[4]) if len(sys.argv) > 4 else int(os.environ.get("SEED", 1))
    rng = random.Random(seed)
    work = tempfile.mkdtemp(prefix="cartwheel.")
    what = ""
    try:
        for durability in ("batch", "periodic", "none"):
            what = f"{durability}, {rounds} kills"
            print(f"{what}: {kills(program, work, durability, rounds, rng)} keys", flush=True)
            for chance in (False, True):
                what = f"{durability}, {rounds} power cuts, {'chance blocks' if chance else 'synced only'}"
                found = cuts(program, library, work, durability, rounds, rng, chance)
                print(f"{what}: {found} keys", flush=True)
            if durability == "batch" or rounds >= 10:
                what = f"{durability}, {rounds} power cuts with compression"
                print(f"{what}: {cuts(program, library, work, durability, rounds, rng, True, True)} keys", flush=True)
    except Lost as error:
        print(f"FAILED (seed {seed}): {what}: {error}; the folders are kept in {work}")
        return 1
    shutil.rmtree(work)
    return 0


if __name__ == "__main__":
    sys.exit(main())
