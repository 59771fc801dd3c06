/*  discovery.js - picks the members that a client learns from a reply to `status`. */
// @ts-check
import { isTcp } from "./link.js";

/** @typedef {Record<string, any>} Fields */

/** The members that may serve. Reachable ones come first, and then those of the region. Among equals the machines take turns.
 *  @type {(members: Fields[], region: unknown) => Fields[]} */
export function preferred (members, region) {
  const counts = new Map();
  return members.filter((one) => ["up", "joining"].includes(one?.state) && isTcp(one.client))
    .map((one) => ({ one, draw: Math.random() })).sort((a, b) => a.draw - b.draw)
    .map(({ one }) => {
      const machine = one.machine ?? one.name;
      counts.set(machine, (counts.get(machine) ?? 0) + 1);
      return { one, rank: (one.reachable ? 0 : 2) + ((one.region ?? "") === region ? 0 : 1), turn: counts.get(machine) };
    })
    .sort((a, b) => a.rank - b.rank || a.turn - b.turn).map(({ one }) => one);
}
