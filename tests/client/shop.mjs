/*  shop.mjs - typical applications on the Node client: shop.mjs KIND NAME SEED ENDPOINT ...
 *
 *  `cart` fills carts from several devices at once, `sessions` keeps the sessions of a server, and
 *  `import` sends many puts at once. shop.py has the details. tests/client/test_applications.py
 *  checks the output.
 */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { CartwheelError, Client } from "../../client/node/index.js";

const TIMEOUT_MS = 4000;
const WORKERS = 4;
const BATCH = 50;
const PAUSE_MS = 50; // between two calls of one worker, on average
const CART = 10; // items that one worker puts into a cart before it takes the next one
const RARE = 0.001; // share of the large values
const LARGE_BYTES = 1000000;
const TRIES = 3; // of a put whose outcome is not known

const [kind, name, seed, ...endpoints] = process.argv.slice(2);
let over = false;
process.stdin.on("end", () => { over = true; }).resume();
process.on("SIGUSR2", () => {});

let state = BigInt(seed);
const random = () => {
  state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
  return Number(state >> 11n) / 2 ** 53;
};
const rest = (most) => pause(random() * 2 * most);
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
const SCHEDSTAT = "/proc/self/schedstat";
const isCounted = existsSync(SCHEDSTAT);
/*  The time that the JavaScript thread has waited for a processor; 0 if the kernel does not count
 *  it. */
const starvedMs = () => (isCounted ? Number(readFileSync(SCHEDSTAT, "utf8").split(" ")[1]) / 1e6 : 0);

/*  A value that begins with a unique word, which gives the length of the rest. A few values are
 *  large enough to make the client ask for the node's limit. */
function valueOf (word) {
  const size = random() > RARE ? Math.floor(10 ** (4 * random())) : LARGE_BYTES;
  return [`${word}:${size}`, `${word}:${size} ${".".repeat(size)}`];
}

const wordOf = (value) => `${value}`.split(" ")[0];

/*  The end of the last call on each cart, and starvedMs then. */
const lastEnds = new Map();

/*  Makes a call and writes down how it went. Returns its reply, or null. The workers' calls on one cart
 *  take turns, and a call's time-out begins with its turn. */
async function note (op, key, word, call) {
  let status, reply;
  for (let tries = 0; tries < TRIES && (tries === 0 || status === "unknown"); tries++) {
    const made = [nowMs(), starvedMs()];
    [status, reply] = ["ok", null];
    try {
      reply = await call();
      if (op === "get" && !reply.values.map(wordOf).includes(word)) [status, reply] = ["lost", null];
    } catch (error) {
      if (!(error instanceof CartwheelError)) throw error;
      status = error.status;
    }
    const ended = nowMs();
    const [began, starved] = lastEnds.get(key)?.[0] > made[0] ? lastEnds.get(key) : made;
    if (kind === "cart") lastEnds.set(key, [ended, starvedMs()]);
    writeSync(1, `${op} ${key} ${word} ${status} ${began.toFixed(3)} ${ended.toFixed(3)} ${(starvedMs() - starved).toFixed(3)}\n`);
  }
  return reply;
}

/*  All programs fill the same carts. */
async function cart (client, me, number) {
  const [key, item] = [`cart/${Math.floor(number / CART)}`, `${me}.${number}`];
  const unite = (siblings) => [...new Set([item, ...siblings.flatMap((one) => `${one}`.split("\n"))])].sort().join("\n");
  await note("add", key, item, () => client.update(key, unite));
}

/*  A login must be visible on the next page. Half of the users log out. */
async function session (client, me, number) {
  const key = `session/${me}.${number}`;
  const put = ([word, value], context, putId = randomBytes(16)) =>
    note("put", key, word, () => client.put(key, value, { context, putId }));
  const first = valueOf("in");
  const entered = await put(first);
  if (entered === null || await note("get", key, first[0], () => client.get(key)) === null) return;
  const seen = await put(valueOf("page"), entered.context);
  if (seen !== null && random() < 0.5) await note("delete", key, "-", () => client.delete(key, seen.context));
}

/*  Failed puts are repeated in the next batch. */
const waiting = new Map();
async function bringIn (client, me, batch) {
  for (let number = batch * BATCH; waiting.size < BATCH; number++) {
    waiting.set(`import/${me}.${number}`, { content: valueOf("row"), putId: randomBytes(16) });
  }
  await Promise.all([...waiting].map(async ([key, { content: [word, value], putId }]) => {
    if (await note("row", key, word, () => client.put(key, value, { putId })) !== null) waiting.delete(key);
  }));
  await rest(10 * PAUSE_MS);
}

const steps = { cart, sessions: session, import: bringIn };
const first = Math.floor(random() * endpoints.length);
const client = new Client([...endpoints.slice(first), ...endpoints.slice(0, first)], {
  timeout: TIMEOUT_MS, direct: Number(seed) % 2 === 1,
});
writeSync(1, "ready\n");
await Promise.all(Array.from({ length: kind === "import" ? 1 : WORKERS }, async (_, worker) => {
  for (let number = 1; !over; number++) {
    await steps[kind](client, `${name}.${worker}`, number);
    await rest(PAUSE_MS);
  }
}));
client.close();
