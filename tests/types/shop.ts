/*  shop.ts - a typical TypeScript program that must pass the Node client's declarations, and
 *  mistakes that they must reject. `tsc` fails if an expected error does not occur. This file is
 *  never run.
 */
import { randomBytes } from "node:crypto";
import { CartwheelError, Client, type Reply, version } from "cartwheel";

const client = new Client(["tcp://127.0.0.1:7101", "tcp://127.0.0.1:7201"], { timeout: 500, direct: true, logger: console });
const secure = new Client("tcp://127.0.0.1:7101", { certificate: "shop.cert", serverKeys: ["node1.cert"], timeout: "500" });

async function fill (key: string, item: string): Promise<Reply> {
  const cart = await client.get(key, { r: 2, strict: true });
  const putId = randomBytes(16);
  try {
    return await client.put(key, Buffer.concat([...cart.values, Buffer.from(item)]), { context: cart.context, putId, w: 2 });
  } catch (error) {
    if (!(error instanceof CartwheelError) || error.status !== "unknown") throw error;
    return client.put(key, item, { context: cart.context, putId, ttl: 1800 });
  }
}

async function empty (key: string): Promise<number> {
  const { context, values, stale } = await client.get(key, { floor: (await fill(key, "milk")).context });
  const gone = await client.delete(key, context, { putId: randomBytes(16), timeout: 1000n });
  const [first] = values;
  return stale || first === undefined ? 0 : first.length + gone.acks;
}

async function add (key: Uint8Array, item: string): Promise<void> {
  await client.update(key, (siblings) => siblings.map(String).sort().join("\n") + item, { w: 1 });
  await client.update(key, async () => null);
  const status = await client.ask("status", { timeout: 100 });
  console.log(status.members, await empty("cart"));
}

async function resolving (): Promise<number> {
  const shop = new Client(undefined, { resolve: (key, field, values) => (field === null ? Buffer.concat(values) : `${key}`) });
  const text: string | null = (await shop.get("cart", { resolve: "newest" })).text;
  const cart = (await shop.get("cart")).json<{ items: string[] }>();
  console.log(text, cart?.items.length, await shop.getFields("cart", { resolve: false }));
  // @ts-expect-error: a resolver returns a value
  await shop.get("cart", { resolve: () => null });
  // @ts-expect-error: there is no such resolver
  new Client(undefined, { resolve: "oldest" });
  // @ts-expect-error: the key may be missing
  cart.items;
  await shop.withLock("report", (lock) => lock.extend());
  return shop.withLock("report", { ttl: 30, wait: 5000 }, async (lock) => lock.revision);
}

async function everyday (): Promise<string> {
  const stored = await client.set("greeting", "hello", { ttl: 60 });
  for await (const key of client.keys("greet")) console.log(key.toString(), await client.exists(key));
  const gone: boolean = await client.remove("greeting", { w: 1 });
  await client.put("cart", "2", { field: "milk" });
  const cart = await client.get("cart", { fields: true });
  for (const [name, values] of cart.fields) console.log(`${name}: ${values.value ?? cart.counts.get(name)}`, values.length);
  await client.delete("cart", cart.context, { field: "milk" });
  const { counts } = await client.write("cart", [{ op: "put", field: "tea", value: "1" }, { op: "add", field: "n" }], { ttl: 60 });
  const exact: bigint | undefined = (await client.get("sold", { bigint: true, newest: true, times: true })).count;
  const sold: number = await client.add("sold", counts.get("n"), { ttl: 60 }) + await client.removeFields("cart", ["tea"]);
  if ((await client.ttl("cart") ?? Infinity) < 60) console.log(exact, sold, await client.expire("cart", 60));
  return `${stored.value?.toString() ?? version} ${gone} ${client.traffic.failovers}`;
}

async function modern (signal: AbortSignal): Promise<number | null> {
  await using shop = new Client({ endpoints: "127.0.0.1", queueTimeout: 1000 });
  using plain = new Client({ timeout: 500 });
  console.log((await plain.setJson("user", { name: "anna" }, { signal })).catchingUp);
  for (const [name, score] of await shop.top("sold", 10, { signal })) console.log(`${name}`, score + 1);
  // @ts-expect-error: a controller is no signal
  await shop.get("cart", { signal: new AbortController() });
  return shop.rank("sold", "Emma");
}

async function wrong (): Promise<void> {
  // @ts-expect-error: a value is bytes
  await client.put("cart", 5);
  // @ts-expect-error: a delete needs a context
  await client.delete("cart");
  // @ts-expect-error: a context is not text
  await client.put("cart", "milk", { context: "milk" });
  // @ts-expect-error: an update finds its context itself
  await client.update("cart", () => "milk", { context: Buffer.alloc(0) });
  // @ts-expect-error: a put has a value
  await client.write("cart", [{ op: "put", field: "tea" }]);
  // @ts-expect-error: an update merges all siblings
  await client.update("cart", () => "milk", { newest: true });
  // @ts-expect-error: only a decided get has a tag
  await client.put("cart", "milk", { ifUnchanged: (await client.get("cart")).tag });
  // @ts-expect-error: the key may exist
  (await client.create("lock", "anna")).revision;
  // @ts-expect-error: a field has a name
  await client.get("cart", { field: true });
  // @ts-expect-error: a get makes no version
  await client.get("cart", { putId: randomBytes(16) });
  // @ts-expect-error: there is no value, perhaps
  (await client.get("cart")).value.length;
  // @ts-expect-error: a set finds its context itself
  await client.set("cart", "milk", { context: Buffer.alloc(0) });
}

await add(Buffer.from("cart"), "eggs").then(resolving).then(everyday).then(wrong).finally(() => client.close());
await modern(AbortSignal.timeout(1000));
secure.close();
