/*  order.js - makes a client's calls on one key take effect in the order in which they were made.
 *
 *  A key has a *line* of calls, and so has each field that is being written. Neighbours in a line
 *  that may overlap form a group. A call begins when its group is the first in each of its lines.
 *  It joins all of them at once, so no two calls wait for each other. This is a database's locking
 *  at several granularities, and tests/client/cases.json has the rule as a table.
 */
// @ts-check
import { plainOf } from "./fields.js";

/** @typedef {"read" | "parts" | "add" | `add for ${number}` | "alone"} Mode Calls of the same mode may overlap, unless that is `alone`. */
/** @typedef {{ mode: Mode, fields?: Map<string, Mode> }} Access What a call does to its key, and to each field that it writes. */
/** @typedef {{ mode: Mode, size: number, waiting: Place[] | null, next: Group | null }} Group */
/** @typedef {{ lines: Map<string, Line>, name: string, first: Group, last: Group, fields: Map<string, Line> | null }} Line */
/** @typedef {{ op: string, field?: Buffer, ttl?: number, persist?: boolean, if_unchanged?: Buffer, changes?: Request[] }} Request */

/** @type {Access} */
export const READ = { mode: "read" };
/** @type {Access} */
export const ALONE = { mode: "alone" };

/** The key's own value and count are the field without a name. @type {(request: Request) => Access} */
export function accessOf (request) {
  const { op } = request;
  if (op === "get" || op === "ttl") return READ;
  if (op === "expire" || op === "persist" || request.if_unchanged || request.persist) return ALONE;
  if (request.ttl && op !== "put") return op === "add" ? { mode: `add for ${request.ttl}` } : ALONE;
  /** @type {Map<string, Mode>} */
  const fields = new Map();
  for (const change of request.changes ?? [request]) {
    if (!change.field && change.op !== "add") return ALONE;
    const name = change.field ? plainOf(change.field.toString("latin1")) : "";
    fields.set(name, change.op === "add" && fields.get(name) !== "alone" ? "add" : "alone");
  }
  return { mode: "parts", fields };
}

/** One call's place in its lines. */
export class Place {
  blockers = 0; // the lines in which it is not first
  /** @type {(() => void) | null} It is called when the last of those lets it go. */
  begin = null;
  /** @type {{ line: Line, group: Group }[]} */
  #held = [];

  /** @param {Map<string, Line>} lines by key @param {string} key @param {Access} access */
  join (lines, key, { mode, fields }) {
    const line = this.#joinLine(lines, key, mode);
    if (fields) for (const [name, how] of fields) this.#joinLine(line.fields ??= new Map(), name, how);
  }

  /** @param {Map<string, Line>} lines @param {string} name @param {Mode} mode */
  #joinLine (lines, name, mode) {
    let line = lines.get(name);
    const group = line?.last.mode === mode && mode !== "alone" ? line.last : { mode, size: 0, waiting: null, next: null };
    if (!line) lines.set(name, line = { lines, name, first: group, last: group, fields: null });
    else if (group !== line.last) line.last = line.last.next = group;
    group.size++;
    if (group !== line.first) {
      (group.waiting ??= []).push(this);
      this.blockers++;
    }
    this.#held.push({ line, group });
    return line;
  }

  /** Lets the later calls go on. A call may leave before it has begun, and may leave twice. */
  leave () {
    this.begin = null;
    for (let held; (held = this.#held.pop());) {
      const { line, group } = held;
      if (--group.size > 0 || group !== line.first) continue;
      let first = group.next;
      while (first?.size === 0) first = first.next;
      if (!first) {
        line.lines.delete(line.name);
        continue;
      }
      line.first = first;
      for (const place of first.waiting?.splice(0) ?? []) if (--place.blockers === 0) place.begin?.();
    }
  }
}
