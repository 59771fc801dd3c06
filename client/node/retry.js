/*  retry.js - the table of what follows a failed try. client/README.md explains it, and tests/client/cases.json has it too. */
// @ts-check
import { reasonOf } from "./reasons.js";

/** @type {(health: "failure" | "stall", stored: boolean, refusal: boolean, next: "other" | "same_once" | "learned" | "backoff") => object} */
const rule = (health, stored, refusal, next) => ({ health, stored, refusal, next });

/*  By outcome: what the node's health observes, whether a write may be stored, whether the try counts
 *  as a refusal, and where the next one goes. */
export const RETRIES = {
  not_sent: rule("failure", false, false, "other"),
  broken: rule("failure", true, false, "same_once"),
  timed_out: rule("stall", true, false, "other"),
  dropped: rule("failure", true, false, "other"),
  unknown: rule("failure", true, false, "same_once"),
  ask_another: rule("stall", false, true, "learned"),
  unavailable: rule("failure", false, true, "learned"),
  overloaded: rule("failure", false, true, "backoff"),
  refused: rule("failure", false, true, "other"),
};

/** Classifies what Link.exchange has returned. `mayRepeat`: the try is a write, and not itself a repeat.
 *  @type {(answer: { reply?: Record<string, unknown>, sent: boolean, denied?: string, verdict?: string }, mayRepeat: boolean) => string} */
export function outcomeOf ({ reply, sent, denied, verdict }, mayRepeat) {
  if (denied) return "refused";
  if (!reply && !sent) return "not_sent";
  if (!reply) return verdict === "lost" ? "dropped" : verdict ? "timed_out" : "broken";
  if (reasonOf(reply) === "ask_another") return "ask_another";
  if (reply.status === "unknown" && mayRepeat) return "unknown";
  return reply.status === "unavailable" || reply.status === "overloaded" ? reply.status : "refused";
}
