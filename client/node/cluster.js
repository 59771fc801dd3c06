/*  cluster.js - finds the default cluster, like cw_find_cluster in client/cartwheel.h. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { parseToken, refuseMisplaced, shuffled, withSpares } from "./token.js";

const LOOPBACK = "tcp://127.0.0.1:7101";
const LINE = /^\s*([\w-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^#]*?))\s*(?:#.*)?$/;
const HOST = /^(?:tcp:\/\/)?(?:([\w.-]+|\[[\w:.%-]+\])(?::(\d{1,5}))?|([\da-f]*:[\da-f]*:[\da-f:.]*))$/i;
const PORT = 7101;

/*  Reads a key, in Z85, from a file of `cartwheel keygen` or CZMQ. */
function readKey (path, kind) {
  const found = readFileSync(path, "utf8").match(new RegExp(`^\\s*${kind}-key\\s*=\\s*"([!-~]{40})"`, "m"));
  if (found === null) throw new Error(`${path}: there is no ${kind} key in it; \`cartwheel keygen\` makes certificates`);
  return found[1];
}

const readPublic = (path) => readKey(path, "public");

/*  Reads the secret key from `path`_secret or `path`. security.md lists the allowed modes. */
function readSecret (path) {
  const secret = existsSync(`${path}_secret`) ? `${path}_secret` : path;
  const { uid, mode } = statSync(secret);
  const lent = uid === 0 && (process.geteuid?.() !== 0 || !(mode & 0o200));
  if (mode & (lent ? 0o037 : 0o077)) throw new Error(`${secret}: others may read the secret key; chmod 600 it`);
  return readKey(secret, "secret");
}

function completeOne (word) {
  const [, host, port = PORT, ipv6] = HOST.exec(word) ?? [];
  return (host || ipv6) && port > 0 && port < 65536 ? `tcp://${host ?? `[${ipv6}]`}:${port}` : word;
}

/*  Returns whole endpoints for nodes as client/node_list.h reads them. Other items stay as they are. */
function complete (text) {
  const words = typeof text === "string" && !text.startsWith("ipc://") && text.match(/[^\s,]+/g);
  return words ? words.map(completeOne) : [text];
}

function pathOf (env) {
  if (env.CARTWHEEL_CLUSTER) return env.CARTWHEEL_CLUSTER;
  const settings = env.XDG_CONFIG_HOME || join(homedir(), ".config");
  return [join(settings, "cartwheel", "cluster"), "/etc/cartwheel/cluster"].find(existsSync);
}

/*  Decodes a file. UTF-16 is detected by its byte order mark, or by a zero byte in the first
 *  character. */
function textOf (saved) {
  const [first, second] = saved.length % 2 === 0 ? saved : [];
  const little = (first === 0xff && second === 0xfe) || (first > 0 && first < 0x80 && second === 0);
  const big = (first === 0xfe && second === 0xff) || (first === 0 && second > 0 && second < 0x80);
  const text = little ? saved.toString("utf16le") : big ? Buffer.from(saved).swap16().toString("utf16le") : saved.toString();
  return text.replace(/^\uFEFF/, "");
}

const warned = new Set();

function warnIfShared (path) {
  if (process.platform === "win32" || warned.has(path) || !(statSync(path).mode & 0o004)) return;
  warned.add(path);
  process.emitWarning(`${path}: all users may read the token in this file; run chmod o-r on it`);
}

function read (path) {
  const endpoints = [];
  const serverKeys = [];
  let certificate = null;
  let token = null;
  refuseMisplaced({ CARTWHEEL_CLUSTER: path });
  const fileOf = (value) => resolve(dirname(path), value);
  for (const [index, line] of textOf(readFileSync(path)).split(/\r*\n|\r/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const found = LINE.exec(line) ?? [];
    const value = found[2] ?? found[3] ?? found[4];
    if (found[1] === "node" && /^\S+$/.test(value)) endpoints.push(value);
    else if (found[1] === "key" && value && serverKeys.length + 1 === endpoints.length) serverKeys.push(fileOf(value));
    else if (found[1] === "certificate" && value && certificate === null) certificate = fileOf(value);
    else if (found[1] === "token" && value && token === null) token = value;
    else {
      throw new Error(`${path}:${index + 1}: \`node = ENDPOINT\` is needed, with CURVE also \`key = FILE\` below each, and one ` +
        "`certificate = FILE`");
    }
  }
  if (token) {
    warnIfShared(path);
    return { endpoints, token };
  }
  if (endpoints.length === 0 || serverKeys.length !== (certificate ? endpoints.length : 0)) {
    throw new Error(`${path}: it is to name nodes, and with CURVE a certificate and the key of each node`);
  }
  return { endpoints, certificate, serverKeys };
}

/*  Returns the cluster file's token. A bad file is ignored, so that given endpoints work. */
function savedToken (env) {
  try {
    return read(pathOf(env)).token;
  } catch {
    return null;
  }
}

/*  Returns the given endpoints, else those of $CARTWHEEL_NODE, the token or the cluster file. They
 *  may be empty. With them come a token, or the file's certificate and serverKeys. */
function findCluster (given, token, env) {
  const endpoints = given === undefined ? (env.CARTWHEEL_NODE ?? "").split(/\s+/).filter(Boolean) : [given].flat();
  const path = given === undefined && endpoints.length === 0 && token === null && pathOf(env);
  return path ? read(path) : { endpoints, token: token ?? savedToken(env) };
}

/*  Returns { given, own, keys, spreadsLater } for the constructor's arguments. */
export function nodesOf (endpoints, options, env = process.env) {
  const certified = options.certificate || options.serverKeys?.length > 0;
  if (certified && options.token) throw new TypeError("token: it cannot be combined with certificate or serverKeys");
  const found = findCluster(endpoints, certified ? null : options.token ?? (env.CARTWHEEL_TOKEN || null), env);
  const { certificate = null, serverKeys = [], token = null } = certified ? options : found;
  refuseMisplaced({ endpoints: found.endpoints, certificate, serverKeys });
  const user = token === null ? null : parseToken(token);
  const named = found.endpoints.length > 0 || endpoints !== undefined;
  const given = named ? found.endpoints.flatMap(complete) : user?.nodes.length ? shuffled(user) : [LOOPBACK];
  if (given.length === 0 || !given.every((one) => typeof one === "string" && one.includes("://"))) {
    throw new TypeError(`a client needs the client endpoints of nodes, such as tcp://127.0.0.1:7101; got ${given}`);
  }
  if (user) {
    const all = withSpares(given, user.spare);
    const own = { secretKey: user.secret, sparePorts: all.length - given.length };
    return { given: all, own, keys: all.map(() => user.server), spreadsLater: !named && user.local === 0 };
  }
  if (serverKeys.length !== (certificate ? given.length : 0)) {
    throw new TypeError("with CURVE a client needs its own certificate, and in serverKeys one of each node, in order");
  }
  const own = certificate && { publicKey: readPublic(certificate), secretKey: readSecret(certificate) };
  return { given, own, keys: serverKeys.map(readPublic), spreadsLater: false };
}
