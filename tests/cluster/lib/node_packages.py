"""node_packages.py - installs what the Node client needs, as a module or as a program."""
import fcntl
import os
import subprocess

from sources import SOURCE

NODE_CLIENT = os.path.join(SOURCE, "client", "node")
INSTALL_SECONDS = 300


def install(folder=NODE_CLIENT):
    """Fetches the packages of that folder if they are missing or older than their list. Tests run
    side by side, so only one of them may do this at a time."""
    wanted, there = (os.path.join(folder, name) for name in ("package-lock.json", "node_modules/.package-lock.json"))
    with open(wanted, "rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(there) or os.path.getmtime(there) < os.path.getmtime(wanted):
            subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"], check=True,
                           cwd=folder, stdin=subprocess.DEVNULL, timeout=INSTALL_SECONDS)
            os.utime(there)


if __name__ == "__main__":
    install()
