/*  reasons.js - reads the reason of a node's refusal (docs/reference/protocol.md, Reasons). */
// @ts-check

/** The only status that goes with each reason, as in messages/reason.h.
 *  @type {Map<unknown, string>} */
export const STATUS_OF = new Map([
  ["ask_another", "unavailable"],
  ["unknown_token", "forbidden"],
  ["no_such_member", "bad_request"],
  ["put_id_used", "bad_request"],
  ["siblings_limit", "too_many_siblings"],
  ["oversized_write", "too_large"],
  ["key_full", "too_many_siblings"],
]);

/** Returns the reply's reason. That is undefined also if it is unknown, or of another status.
 *  @type {(reply: Record<string, unknown>) => string | undefined} */
export function reasonOf ({ status, reason }) {
  return STATUS_OF.has(reason) && STATUS_OF.get(reason) === status ? String(reason) : undefined;
}
