/*  certificate.js - reads keys, in Z85, from the files of `cartwheel keygen` and CZMQ. */
import { existsSync, readFileSync, statSync } from "node:fs";

function read (path, kind) {
  const found = readFileSync(path, "utf8").match(new RegExp(`^\\s*${kind}-key\\s*=\\s*"([!-~]{40})"`, "m"));
  if (found === null) throw new Error(`${path}: there is no ${kind} key in it; \`cartwheel keygen\` makes certificates`);
  return found[1];
}

export const readPublic = (path) => read(path, "public");

/*  Reads the secret key from `path`_secret or `path`. security.md lists the allowed modes. */
export function readSecret (path) {
  const secret = existsSync(`${path}_secret`) ? `${path}_secret` : path;
  const { uid, mode } = statSync(secret);
  const lent = uid === 0 && (process.geteuid?.() !== 0 || !(mode & 0o200));
  if (mode & (lent ? 0o037 : 0o077)) throw new Error(`${secret}: others may read the secret key; chmod 600 it`);
  return read(secret, "secret");
}
