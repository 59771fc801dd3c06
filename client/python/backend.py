"""backend.py - builds the package `cartwheel` for pip (PEP 517 and 660), with Python alone.

The package only needs copying. pip therefore fetches no build tool, works offline, and leaves
nothing in this folder.
"""
import base64
import hashlib
import io
import os
import re
import tarfile
import zipfile
from collections.abc import Iterable, Iterator

FOLDER = os.path.dirname(os.path.abspath(__file__))
METADATA = """\
Metadata-Version: 2.1
Name: cartwheel
Version: %s
Summary: A client of Cartwheel, an always-writeable key-value store
License: MPL-2.0
Requires-Python: >=3.9
Requires-Dist: pyzmq>=24
Requires-Dist: msgpack>=1.0.3
Provides-Extra: direct
Requires-Dist: xxhash>=3; extra == "direct"
Description-Content-Type: text/markdown

%s"""
WHEEL = "Wheel-Version: 1.0\nGenerator: cartwheel\nRoot-Is-Purelib: true\nTag: py3-none-any\n"


def _read(name: str) -> bytes:
    with open(os.path.join(FOLDER, name), "rb") as file:
        return file.read()


def _version() -> str:
    found = re.search(r'^__version__ = "(.*)"$', _read("cartwheel/__init__.py").decode(), re.MULTILINE)
    assert found, "cartwheel/__init__.py has no __version__"
    return found.group(1)


def _metadata() -> bytes:
    return (METADATA % (_version(), _read("README.md").decode())).encode()


def _files(*folders: str) -> Iterator[tuple[str, bytes]]:
    """Yields names and contents, without Python's caches."""
    for folder in folders:
        for name in sorted(os.listdir(os.path.join(FOLDER, folder))):
            if name.endswith((".py", ".typed")):
                yield "%s/%s" % (folder, name), _read("%s/%s" % (folder, name))


def _wheel(folder: str, files: Iterable[tuple[str, bytes]]) -> str:
    info = "cartwheel-%s.dist-info/" % _version()
    files = [*files, (info + "METADATA", _metadata()), (info + "WHEEL", WHEEL.encode())]
    record = "".join("%s,sha256=%s,%d\n" % (name, base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("="), len(data))
                     for name, data in files)
    name = "cartwheel-%s-py3-none-any.whl" % _version()
    with zipfile.ZipFile(os.path.join(folder, name), "w", zipfile.ZIP_DEFLATED) as archive:
        for path, data in [*files, (info + "RECORD", (record + info + "RECORD,,\n").encode())]:
            entry = zipfile.ZipInfo(path)  # dated 1980, so that the wheel is reproducible
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return name


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _wheel(wheel_directory, _files("cartwheel"))


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _wheel(wheel_directory, [("cartwheel.pth", (FOLDER + "\n").encode())])


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    top = "cartwheel-%s" % _version()
    files = [(name, _read(name)) for name in ("README.md", "backend.py", "pyproject.toml")]
    with tarfile.open(os.path.join(sdist_directory, top + ".tar.gz"), "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for name, data in [("PKG-INFO", _metadata()), *files, *_files("cartwheel", "examples")]:
            entry = tarfile.TarInfo("%s/%s" % (top, name))
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return top + ".tar.gz"
