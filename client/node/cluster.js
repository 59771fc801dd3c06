/*  cluster.js - finds the default cluster, like cw_find_cluster in client/cartwheel.h. */
import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";

const LOOPBACK = "tcp://127.0.0.1:7101";
const LINE = /^\s*([\w-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^#]*?))\s*(?:#.*)?$/;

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

function read (path) {
  const endpoints = [];
  const serverKeys = [];
  let certificate = null;
  const fileOf = (value) => resolve(dirname(path), value);
  for (const [index, line] of textOf(readFileSync(path)).split(/\r*\n|\r/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const found = LINE.exec(line) ?? [];
    const value = found[2] ?? found[3] ?? found[4];
    if (found[1] === "node" && /^\S+$/.test(value)) endpoints.push(value);
    else if (found[1] === "key" && value && serverKeys.length + 1 === endpoints.length) serverKeys.push(fileOf(value));
    else if (found[1] === "certificate" && value && certificate === null) certificate = fileOf(value);
    else {
      throw new Error(`${path}:${index + 1}: \`node = ENDPOINT\` is needed, with CURVE also \`key = FILE\` below each, and one ` +
        "`certificate = FILE`");
    }
  }
  if (endpoints.length === 0 || serverKeys.length !== (certificate ? endpoints.length : 0)) {
    throw new Error(`${path}: it is to name nodes, and with CURVE a certificate and the key of each node`);
  }
  return { endpoints, certificate, serverKeys };
}

/*  Returns { endpoints, certificate, serverKeys } from $CARTWHEEL_NODE, else from the cluster file,
 *  else for the node on loopback. */
export function findCluster (env = process.env) {
  const endpoints = (env.CARTWHEEL_NODE ?? "").split(/\s+/).filter(Boolean);
  const path = endpoints.length > 0 ? undefined : pathOf(env);
  return path ? read(path) : { endpoints: endpoints.length > 0 ? endpoints : [LOOPBACK], certificate: null, serverKeys: [] };
}
