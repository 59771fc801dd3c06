/*  prepare.js - installs the dependencies for `npm install FOLDER`.
 *
 *  npm only links to a folder, and does not install its dependencies. For a registry, an archive or
 *  a repository, npm installs them itself.
 */
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

try {
  createRequire(import.meta.url).resolve("libsodium-wrappers");
} catch {
  const done = spawnSync("npm", ["install", "--no-save", "--no-global", "--omit=dev", "--ignore-scripts", "--no-audit", "--no-fund"],
    { cwd: fileURLToPath(new URL(".", import.meta.url)), stdio: "inherit", shell: process.platform === "win32" });
  process.exitCode = done.status ?? 1;
}
