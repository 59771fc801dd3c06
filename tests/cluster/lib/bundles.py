"""bundles.py - several requests or replies in one frame (docs/reference/protocol.md, Transport)."""
from harness import pack, unpack


def bundle(frames):
    return b"\xc2" + b"".join(len(frame).to_bytes(2, "big") + frame for frame in frames)


def unbundle(body):
    if body[:1] != b"\xc2":
        return [body]
    frames, at = [], 1
    while at < len(body):
        size = int.from_bytes(body[at:at + 2], "big")
        frames.append(body[at + 2:at + 2 + size])
        at += 2 + size
    return frames


def exchange(client, requests):
    """Sends one bundle, and returns the replies in the order of its requests."""
    client.send_frames(b"", bundle(pack({**one, "id": number}) for number, one in enumerate(requests)))
    replies = []
    while len(replies) < len(requests):
        replies += map(unpack, unbundle(client.receive_body()))
    return sorted(replies, key=lambda reply: reply["id"])
