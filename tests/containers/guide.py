"""guide.py - the commands of docs/operate/kubernetes.md, and the release from which they upgrade."""
import pathlib
import re

from sources import SOURCE

PAGE = pathlib.Path(SOURCE, "docs/operate/kubernetes.md").read_text(encoding="utf-8")
LAST_RELEASE = pathlib.Path(SOURCE, "tests/releases/commits").read_text().split()[-1]
UPGRADE = 'helm upgrade cartwheel "$chart" -f values.yaml '


def section(heading, count=1, skip=0):
    """Returns the first blocks of commands after that heading, without the first `skip`."""
    return "".join(re.findall(r"^```sh\n(.*?)^```", re.split(r"^#+ %s\n" % heading, PAGE, flags=re.M)[1], re.M | re.S)[skip:skip + count])
