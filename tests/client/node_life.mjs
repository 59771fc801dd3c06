/*  node_life.mjs - how the Node client's threads, processes and connections end.
 *  test_node_client.py runs `node_life.mjs PART ENDPOINT` against one real node.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, openSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { Client } from "../../client/node/index.js";

const [part, endpoint] = isMainThread ? process.argv.slice(2) : workerData;
const options = { timeout: 60000 };

/*  Passes connections on to the node. `pass` gets both sockets of each. */
async function proxy (pass, place = [0, "127.0.0.1"]) {
  const { hostname, port } = new URL(endpoint);
  const server = createServer((near) => {
    const far = connect(port, hostname);
    for (const socket of [near, far]) socket.setNoDelay().unref().on("error", () => {});
    pass(near, far);
  }).listen(...place).unref();
  await once(server, "listening");
  return `tcp://127.0.0.1:${server.address().port}`;
}

const parts = {
  async workers () {
    for (const kind of ["resting", "calling", "exiting"]) {
      const worker = new Worker(new URL(import.meta.url), { workerData: [kind, endpoint] });
      await once(worker, "message");
      await worker.terminate();
    }
  },

  async resting () {
    await new Client(endpoint, options).get("job");
    parentPort.on("message", () => {}).postMessage("ready");
  },

  async calling () {
    const client = new Client(endpoint, options);
    await client.get("job");
    parentPort.postMessage("ready");
    for (;;) await Promise.all(Array.from({ length: 50 }, () => client.get("job")));
  },

  async exiting () {
    const client = new Client(endpoint, options);
    await client.get("job");
    client.get("job");
    parentPort.postMessage("ready");
    process.exit();
  },

  /*  The script ends although no client is closed, and not before the calls have ended. */
  async unclosed () {
    await new Client(endpoint, { ...options, direct: true }).set("unclosed", "milk");
    const mute = new Client(await proxy(() => {}), { timeout: 200 });
    await assert.rejects(mute.get("unclosed"), { status: "no_node" });
  },

  /*  A connection falls silent in a long call, like one to a machine without power. */
  async silence () {
    const nears = [];
    const client = new Client(await proxy((near, far) => nears.push(near.pipe(far).pipe(near))),
      options);
    await client.set("silence", "milk");
    for (const near of nears) near.unpipe();
    assert.equal(`${(await client.get("silence")).value}`, "milk");
  },

  /*  A ping waits behind the value for longer than the patience, and a new connection answers at once. */
  async upload () {
    let passed = 0;
    const client = new Client(await proxy(async (near, far) => {
      far.pipe(near);
      for await (const chunk of near) {
        await sleep(chunk.length / 100);
        passed += chunk.length;
        far.write(chunk);
      }
    }), options);
    await client.create("upload", Buffer.alloc(300000));
    assert.ok(passed < 400000, `${passed} bytes`);
  },

  /*  All nodes seem frozen, so a write stays with its own. */
  async lateness () {
    let ms = 0;
    const late = () => proxy((near, far) => near.pipe(far).on("data", (chunk) => setTimeout(() => near.write(chunk), ms)));
    const client = new Client([await late(), await late()], { ...options, discovery: false });
    await client.get("lateness");
    const before = client.traffic.resends;
    ms = 1500;
    await client.put("lateness", "milk");
    assert.equal(client.traffic.resends, before);
  },

  /*  The event loop blocks during each call. A round counts if the node itself is quick in it. */
  async blocked () {
    for (let round = 0, isSlow = true; isSlow; round++) {
      assert.ok(round < 20, "the node was called slow in each round");
      isSlow = false;
      const client = new Client([endpoint, endpoint], { ...options, logger: { warn: (sentence) => { isSlow ||= /slow/.test(sentence); } } });
      for (let call = 0; call < 6; call++) {
        const read = client.get("blocked");
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
        await read;
      }
      client.close();
    }
  },

  /*  The node's bytes come one by one. */
  async trickle () {
    const client = new Client(await proxy(async (near, far) => {
      near.pipe(far);
      for await (const chunk of far) {
        for (const byte of chunk) {
          near.write(Uint8Array.of(byte));
          await new Promise(setImmediate);
        }
      }
    }), options);
    await client.set("trickle", "m".repeat(300));
    assert.equal((await client.get("trickle")).value.length, 300);
  },

  /*  Other endpoints of ZeroMQ than tcp://HOST:PORT. */
  async endpoints () {
    const folder = mkdtempSync(`${tmpdir()}/tunnel`);
    process.on("exit", () => rmSync(folder, { recursive: true }));
    process.chdir(folder); // the path of a Unix socket has to be short
    const sources = [];
    const pass = (near, far) => sources.push(near.pipe(far).pipe(near).remoteAddress);
    const { host, port } = new URL(await proxy(pass));
    await proxy(pass, ["socket"]);
    for (const one of [`tcp://127.0.0.2:0;${host}`, "ipc://socket",
      `tcp://lo:*;${host}`, `tcp://localhost:${port}`]) {
      assert.equal(await new Client(one, options).exists("none"), false, one);
    }
    assert.equal(sources[0], "127.0.0.2");
    await assert.rejects(new Client(`http://${host}`, { timeout: 200 }).get("none"),
      { status: "no_node", message: /tcp:\/\/HOST:PORT/ });
  },

  async descriptors () {
    const client = new Client(endpoint, { timeout: 200 });
    assert.throws(() => { for (;;) openSync("/dev/null"); }, { code: "EMFILE" });
    await assert.rejects(client.get("job"), { status: "no_socket", message: /ulimit/ });
  },
};

await parts[part]();
