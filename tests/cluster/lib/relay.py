"""relay.py - a TCP relay inside the test, which stands for a load balancer or for a slow link."""
import asyncio
import contextlib
import threading

PORT = 7101


class Relay:
    """Passes each connection to `address` on to the first of `targets` that accepts it, and each reply back `delay` seconds late.
    A test may change both. A connection stays open when its target leaves the list, as with HAProxy's defaults."""

    def __init__(self, address, targets):
        self.address, self.targets, self.delay = address, list(targets), 0
        self.loop, self.ends, self.connections = asyncio.new_event_loop(), asyncio.Event(), set()
        self.server = self.loop.run_until_complete(asyncio.start_server(self.serve, address, PORT))
        self.thread = threading.Thread(target=self.loop.run_until_complete, args=[self.run()], daemon=True)
        self.thread.start()

    async def run(self):
        await self.ends.wait()
        self.server.close()
        for task in self.connections:
            task.cancel()
        await asyncio.gather(*self.connections, return_exceptions=True)

    async def serve(self, reader, writer):
        self.connections.add(asyncio.current_task())
        with contextlib.closing(writer), contextlib.suppress(asyncio.CancelledError):
            for target in self.targets:
                try:
                    far_reader, far_writer = await asyncio.open_connection(target, PORT)
                except OSError:
                    continue
                with contextlib.closing(far_writer):
                    await asyncio.gather(self.carry(reader, far_writer, False), self.carry(far_reader, writer, True))
                return

    async def carry(self, reader, writer, is_reply):
        pieces = asyncio.Queue()  # (when it is due, bytes); the last one is empty

        async def read():
            with contextlib.suppress(OSError):
                while data := await reader.read(1 << 16):
                    pieces.put_nowait((self.loop.time() + self.delay * is_reply, data))
            pieces.put_nowait((0, b""))

        async def write():
            while (piece := await pieces.get())[1] and not writer.is_closing():
                await asyncio.sleep(piece[0] - self.loop.time())
                writer.write(piece[1])
            writer.close()
        await asyncio.gather(read(), write())

    def close(self):
        self.loop.call_soon_threadsafe(self.ends.set)
        self.thread.join()
        self.loop.close()
