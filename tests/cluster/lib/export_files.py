"""export_files.py - reads and writes export files by hand (docs/internals/backup-formats.md)."""
import msgpack
import xxhash

import harness
from key_states import SHARE


def archive(path):
    """What an export holds, by key; the end of the file says how many there are."""
    with open(path, "rb") as file:
        records = [harness.unpack(one) for one in msgpack.Unpacker(file, raw=False, max_buffer_size=0) if isinstance(one, bytes)]
    found = {record["key"]: record["values"] for record in records[1:-1]}
    assert records[0]["version"] == 1 and records[-1]["keys"] == len(records) - 2 == len(found), records[-1]
    return found


def write_export(path, *records):
    """A file as docs/internals/backup-formats.md describes it, with these records between the first and the last."""
    checksum = 0
    with open(path, "wb") as file:
        for record in ({"version": 1, "cluster": "test", "time": 1}, *records, {"keys": len(records)}):
            body = msgpack.packb(record)
            checksum = xxhash.xxh3_64_intdigest(body, seed=checksum)
            file.write(b"\xc6" + len(body).to_bytes(4, "big") + body + b"\xcf" + checksum.to_bytes(8, "big"))


def record(key, *versions):
    """A key of an export. Each version is (field, value); a number is a share of 0.4.0. Each has an actor of its own."""
    values = [value.to_bytes(8, "big", signed=True) if isinstance(value, int) else value for _, value in versions]
    return {"key": key, "values": values, "context": [[[i + 1, 1] for i in range(len(versions))], []],
            "versions": [[[i + 1, 1], b"", 5, SHARE * isinstance(value, int), i, *([0, field] if field else [])]
                         for i, (field, value) in enumerate(versions)]}


def read_export(path):
    """As docs/internals/backup-formats.md says that it can be read: {key: sorted values}."""
    with open(path, "rb") as file:
        items = msgpack.Unpacker(file)
        records = [msgpack.unpackb(record) for record, checksum in zip(items, items)]
    assert records[0]["version"] == 1 and records[-1] == {"keys": len(records) - 2}, (records[0], records[-1])
    return {record["key"]: sorted(record["values"]) for record in records[1:-1]}
