/*  certificate.js - reads keys, in Z85, from the files of `cartwheel keygen` and CZMQ. */
import { existsSync, readFileSync, statSync } from "node:fs";

function read (path, kind) {
  const found = readFileSync(path, "utf8").match(new RegExp(`^\\s*${kind}-key\\s*=\\s*"([!-~]{40})"`, "m"));
  if (found === null) throw new Error(`${path}: there is no ${kind} key in it; \`cartwheel keygen\` makes certificates`);
  return found[1];
}

export const readPublic = (path) => read(path, "public");

/*  Reads the secret key from `path`_secret or from `path`. Only its owner may access that file. */
export function readSecret (path) {
  const secret = existsSync(`${path}_secret`) ? `${path}_secret` : path;
  if (statSync(secret).mode & 0o077) throw new Error(`${secret}: others may read the secret key; chmod 600 it`);
  return read(secret, "secret");
}
