/*  prepare.js - installs the dependencies for `npm install FOLDER`.
 *
 *  npm only links to a folder, and does not install its dependencies. For a registry, an archive or
 *  a repository, npm installs them itself.
 */
import { spawnSync } from "node:child_process";

try {
  import.meta.resolve("libsodium-wrappers");
} catch {
  const done = spawnSync("npm install --no-save --no-global --omit=dev --ignore-scripts --no-audit --no-fund",
    { cwd: import.meta.dirname, stdio: "inherit", shell: true }); // On Windows, only a shell can start npm.
  process.exitCode = done.status ?? 1;
}
