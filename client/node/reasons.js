/*  reasons.js - reads the reason of a node's refusal (docs/reference/protocol.md, Reasons).
 *
 *  Nodes of 0.6.0 send no reason. Their sentences cannot change any more, so a table here translates
 *  them. No other module searches a node's message. The table stays while the clients serve
 *  nodes of 0.6.0.
 */
// @ts-check

/** The only status that goes with each reason, as in messages/reason.h.
 *  @type {Map<unknown, string>} */
export const STATUS_OF = new Map([
  ["ask_another", "unavailable"],
  ["older_member", "unavailable"],
  ["unknown_token", "forbidden"],
  ["no_such_member", "bad_request"],
  ["put_id_used", "bad_request"],
  ["siblings_limit", "too_many_siblings"],
  ["oversized_write", "too_large"],
]);

const SENTENCES = [
  ["ask_another", "ask another"],
  ["older_member", "need support on all members"],
  ["unknown_token", "this token is unknown, or was removed"],
  ["no_such_member", "there is no member named"],
  ["no_such_member", "node: no member has this name"],
  ["siblings_limit", "the setting limits/siblings allows only"],
];

/** Returns the reply's reason. That is undefined also if it is unknown, or of another status.
 *  @type {(reply: Record<string, unknown>) => string | undefined} */
export function reasonOf ({ status, reason, message }) {
  /** @type {(name: unknown) => boolean} */
  const fits = (name) => STATUS_OF.has(name) && STATUS_OF.get(name) === status;
  if (reason !== undefined) return fits(reason) ? String(reason) : undefined;
  if (typeof message !== "string") return undefined;
  return SENTENCES.find(([name, words]) => fits(name) && message.includes(words))?.[0];
}
