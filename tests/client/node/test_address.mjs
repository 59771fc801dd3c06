/*  test_address.mjs - which names have last good addresses when the name server fails, and that no script waits for them. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import dns from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Name } from "../../../client/node/address.js";
import { Nodes } from "../../../client/node/nodes.js";

test("the names of unused nodes are looked up in time", { timeout: 60000 }, async (t) => {
  let works;
  const { mock } = t.mock.method(dns, "lookup", async (hostname) => {
    if (!works || hostname.startsWith("never")) throw Object.assign(new Error("no such name"), { hostname });
    return [{ address: "127.0.0.1", family: 4 }];
  });
  t.mock.method(dns.Resolver.prototype, "resolve4", () => Promise.reject(Object.assign(new Error("no such name"), { code: "ENOTFOUND" })));
  syncBuiltinESMExports();
  for (const discovery of [false, true]) {
    const [never, unused, learned] = ["never", "unused", "learned"].map((host) => `tcp://${host}-${discovery}.test:1`);
    const status = { cluster_id: "1d", members: [{ name: "other", client: learned, state: "up" }] };
    const kept = discovery ? [unused, learned] : [unused];
    works = true;
    new Nodes([never, unused], null, [], false, discovery, assert.fail).refresh({ named: "1d", exchange: async () => ({ reply: status }) }, { clock: 1 });
    while (!mock.calls.some((call) => kept.at(-1).includes(call.arguments[0]))) await sleep(1, null, { signal: t.signal });
    works = false;
    for (const endpoint of kept) {
      const { found, stale } = await Name.of(endpoint).resolve(() => {});
      assert.deepEqual([found[0].host, stale, Name.of(endpoint).cluster], ["127.0.0.1", true, "1d"]);
    }
    await assert.rejects(Name.of(never).resolve(assert.fail), /no such name/);
  }
});

test("a silent name server keeps no script from ending, and a long-running program still looks the name up", async () => {
  const script = `
    import { createSocket } from "node:dgram";
    import dns from "node:dns/promises";
    import { once } from "node:events";
    import { syncBuiltinESMExports } from "node:module";
    import { Name } from "${new URL("../../../client/node/address.js", import.meta.url)}";
    const server = createSocket("udp4").bind(0, "127.0.0.1");
    await once(server, "listening");
    dns.Resolver = class extends dns.Resolver {
      constructor () { super({ timeout: 600000 }); this.setServers(["127.0.0.1:" + server.address().port]); }
    };
    dns.lookup = async (host) => console.log(host) ?? [];
    syncBuiltinESMExports();
    const name = Name.of("tcp://member.test:1");
    await name.prefetch("1d");
    await name.prefetch("1d");
    console.log("later");
    performance.now = () => 3600000;
    await name.prefetch("1d");
    server.close();`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script], { timeout: 60000 });
  assert.equal(stdout, "later\nmember.test\n");
});
