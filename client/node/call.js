/*  call.js - one request of a call, with its retries and failovers.
 *
 *  The rules are those of libcartwheel (failover.md). Once a try of a write has an unknown
 *  outcome, a later "nothing was stored" applies only to the later try. The call as a whole then
 *  ends as `unknown`. Only `ok` and `changed` settle the earlier tries of a conditional write.
 */
import { KEY_BYTES } from "./arguments.js";
import { now, pause } from "./clock.js";
import { CartwheelError } from "./error.js";
import { BACKING_OFF } from "./health.js";
import { CONNECT_MS, HELD_UP_MS, RETRY_MS, suits, WRITES } from "./link.js";
import { ABSENCE } from "./prior.js";
import { reasonOf } from "./reasons.js";
import { outcomeOf, RETRIES } from "./retry.js";
import { LARGE_BYTES, limitsOf, nextPace } from "./timeouts.js";

const CONNECT_BRIEF_MS = 100; // the wait for a connection to one of several given nodes; connecting continues afterwards
const SPILLS = 2; // learned members that a call tries after its given nodes have refused it
const SPILL_BRIEF_MS = 25; // the wait for their connections, if the call is a read that its write can do without
export const SHED_MS = 20; // pause before retrying nodes that shed load; it doubles
export const SHED_MS_MOST = 500;

const SETTLED = new Set(["bad_request", "bad_context", "too_large", "too_many_siblings", "forbidden", "changed"]);
const STATUSES = new Set([...SETTLED, "ok", "not_found", "unavailable", "timeout", "unknown", "overloaded", "read_only", "internal"]);
// Statuses that end a call regardless of earlier tries.
const FINAL = new Set(["bad_context", "too_large", "internal"]);

const LATE = new Set(["timeout", "unknown"]);

export const VOID = Symbol("void"); // marks the error of an add whose ticket no node will count
export const KEEP = Symbol("keep"); // marks a request whose reply has the ticket for the next add

const isCount = (count) => typeof count === "number" || typeof count === "bigint";
const isBytes = (value) => value instanceof Uint8Array;

const areBytes = (values) => Array.isArray(values) && values.every(isBytes);

function isWhole (request, { status, values, context, acks, count, counts, ticket, tag, revision, omitted, fields = [] }) {
  const { op } = request;
  const counted = isCount(count);
  if ((request.decided || request.if_unchanged) && !(isBytes(tag) && isCount(revision))) return false;
  if (op === "get") {
    return isBytes(context) && areBytes(values) && Array.isArray(fields) && fields.every((one) => isBytes(one?.name) && areBytes(one.values)) &&
      (!request.ranks || fields.every((one) => Number.isInteger(one.rank) && Number.isInteger(omitted?.[0]))) &&
      (request.only !== undefined || (values.length + fields.length > 0 || counted) === (status === "ok"));
  }
  if (op === "add") return counted && isBytes(ticket);
  if (request.ticket && !isBytes(ticket)) return false;
  if (request.changes?.some((one) => one.op === "add") && !(Array.isArray(counts) && counts.every(isCount))) return false;
  return (op !== "put" && op !== "delete" && op !== "write") || (isBytes(context) && Number.isInteger(acks));
}

/*  The payload size of a request or a reply. */
const sizeOf = (bytes) => (isBytes(bytes) ? bytes.length : 0);
const sumOf = (items, size) => (Array.isArray(items) ? items.reduce((sum, one) => sum + size(one), 0) : 0);
export const weightOf = ({ value, values, context, fields, changes }) => sizeOf(value) + sizeOf(context) + sumOf(values, sizeOf) +
  sumOf(fields, (one) => sumOf(one?.values, sizeOf)) + sumOf(changes, (one) => sizeOf(one?.field) + sizeOf(one?.value));

/*  The time that a further request of a call needs. With less, it would only turn a clean failure into `unknown`. */
export const marginOf = (timeout) => Math.min(RETRY_MS, limitsOf(timeout, "once", 0, 0).patience / 2);

export const choiceOf = (nodes, request) => ({ suits: suits(request), homes: nodes.homes(request.key), asked: new Set(), reached: new Set(), spills: false });

export class Call {
  #nodes;
  #turns;
  #job;
  #request;
  #timeout;
  #write;
  #choice; // as in nodes.js
  #status = "no_node";
  #reason;
  #message = "";
  #sent = false;
  #doubtful = false;
  #repeats = false; // The try follows one in doubt at the same node.
  #refusals = 0; // in this round of the nodes
  #refusal = ""; // the outcome of the last one
  #spillUntil = Infinity; // the end of the wait for learned members
  #shed = 0; // how many of them were `overloaded`
  #shedMs = SHED_MS;
  #bytes;
  #kind; // as in timeouts.js
  #smallKind; // the same, whatever the request's size
  #group; // as in outlier.js
  #watched = []; // the terms of each try
  #overdue = null; // { link, ended } of a read's try that is awaited beside later ones
  #winner = null; // its answer and link, if that is a success

  constructor (nodes, turns, job, request, timeout) {
    this.#nodes = nodes;
    this.#turns = turns;
    this.#job = job;
    this.#request = request;
    this.#timeout = timeout;
    this.#write = WRITES.has(request.op) || request.ticket !== undefined;
    const decided = Boolean(request.decided || request.if_unchanged);
    this.#bytes = weightOf(request);
    this.#smallKind = decided || request.ticket ? "once" : this.#write ? "plain" : "read";
    this.#kind = this.#bytes >= LARGE_BYTES ? "large" : this.#smallKind;
    this.#group = this.#write + 2 * (decided || request.quorum === "each");
    this.#choice = choiceOf(nodes, request);
    if (request.if_unchanged && request.put_id) this.#doubtful = request.again || nodes.isInDoubt(request.put_id);
  }

  get #reach () { return this.#choice.suits ? this.#nodes.reach : this.#nodes.given.length; }

  /*  Whether a node may have got a write. */
  get wrote () { return this.#write && this.#watched.some((terms) => terms.sent !== undefined); }

  /*  Gives up the tries. One that is not sent yet never will be. */
  abort () {
    for (const terms of this.#watched) terms.needless = true;
    if (this.wrote && this.#request.put_id) this.#nodes.doubtWrite(this.#request.put_id);
  }

  async run (turn) {
    let deadline = now() + this.#timeout;
    const { patience } = limitsOf(this.#timeout, this.#kind, 0, 0);
    const margin = marginOf(this.#timeout);
    const { asked, reached } = this.#choice;
    let link = turn.member?.check() ? turn.member : this.#nodes.first(this.#choice); // An add follows its ticket, and a put its read.
    this.#nodes.traffic.requests++;
    for (let time = now(); !this.#winner && time + (this.#status === "no_node" || this.#overdue ? 0 : margin) < deadline; time = now()) {
      this.#job.check();
      if (this.#nodes.closed) throw new CartwheelError(this.#doubtful ? "unknown" : "no_node", "the client was closed");
      if (this.#overdue && (reached.has(link) || this.#shed > 0)) {
        await Promise.race([this.#overdue.ended, ...this.#shed > 0 || reached.size >= this.#reach ? [] : [pause(patience, { ref: false })]]);
        link = this.#nodes.next(link, this.#choice);
        continue;
      }
      asked.add(link);
      this.#job.report?.try(link.endpoint);
      const terms = this.#terms(link, deadline);
      const answer = await this.#send(link, terms, deadline);
      this.#job.check();
      if (this.#winner) break;
      const { reply, sent, verdict, heldUp, took, latency } = answer;
      // A blocked event loop takes no time from the call's next requests either.
      turn.waited += heldUp + (took - latency >= HELD_UP_MS ? took - latency : 0);
      if (sent) this.#nodes.traffic.resends += reached.size > 0;
      if (reply && this.#choice.suits) this.#nodes.refresh(link, reply);
      if (terms.queued && reply && sent) this.#nodes.pace = nextPace(this.#nodes.pace, terms.queued, took);
      if (this.#isSuccess(reply)) return this.#succeed(answer, link, turn, patience);
      if (sent) reached.add(link);
      const expired = now() - time > (terms.arrival || Infinity);
      const rule = this.#take(answer, link, time, expired || now() - time > (deadline - time) / 2);
      // The next writes get a later `until`.
      if (expired && reply?.status === "overloaded" && this.#kind === "plain") link.health.latency.means[this.#group] = Math.floor(now() - time);
      deadline += heldUp;
      const late = reply ? LATE.has(this.#status) : sent && (verdict === "silent" || verdict === "lost");
      if (late) this.#turns.timedOut(time, this.#bytes);
      if (!this.#overdue && (late || reply?.status === "overloaded")) deadline += await this.#turns.waitToResend(turn, time);
      // A write in doubt goes to its node once more, because that node knows its put_id.
      this.#repeats = rule?.next === "same_once" && this.#write && !this.#repeats && !link.health.unresponsive;
      if (this.#repeats) continue;
      link = this.#next(link);
      const isHopeful = !asked.has(link) && link.state < BACKING_OFF && deadline - now() > this.#timeout * 2 / 3;
      if (this.#request[ABSENCE]?.ends(isHopeful)) break;
      const isRoundOver = this.#refusals >= this.#reach || (this.#shed > 0 && !this.#doubtful && this.#turns.isBudgetSpent);
      if (isRoundOver && !this.#overdue && !this.#choice.spills && !await this.#backOff(deadline - margin)) break;
    }
    if (this.#winner) return this.#succeed(this.#winner, this.#winner.link, turn, patience);
    this.#turns.missed();
    throw this.#error(link);
  }

  /*  The node of the next try. After a round of refusals the call may *spill* to learned members. */
  #next (link) {
    const choice = this.#choice;
    choice.spills = this.#refusals >= this.#reach && RETRIES[this.#refusal].next === "learned" && !this.#nodes.direct;
    const next = this.#nodes.next(link, choice);
    if (!choice.spills) return next;
    const isFree = this.#refusal === "ask_another" && this.#nodes.givenFail();
    this.#spillUntil = isFree ? Infinity : Math.min(this.#spillUntil, now() + (this.#request[ABSENCE]?.level ? SPILL_BRIEF_MS : CONNECT_MS));
    const spilled = [...choice.reached].filter((one) => one.role === "learned").length;
    choice.spills = !choice.asked.has(next) && (isFree || (spilled < SPILLS && (next.isReady || now() < this.#spillUntil)));
    return choice.spills ? next : this.#nodes.next(link, choice);
  }

  #terms (link, deadline) {
    const [nodes, choice, mean] = [this.#nodes, this.#choice, link.health.latency.means[this.#group]];
    const limits = limitsOf(this.#timeout, this.#kind, this.#bytes, mean);
    const reached = choice.reached.size + !choice.reached.has(link);
    const terms = {
      limits,
      size: this.#bytes - (this.#kind === "large" ? 0 : sizeOf(this.#request.context)),
      leaves: (since) => nodes.hasQuicker(link, choice, since),
      yields: () => nodes.yields(link, choice),
      hedges: this.#kind === "read" && reached < this.#reach && !this.#overdue && !this.#turns.isBudgetLow,
      probe: reached < nodes.given.length + nodes.members.size && this.#request.key ? () => this.#probe() : null,
    };
    if (this.#kind === "plain" && mean <= limits.patience && deadline - now() > 2 * limits.patience) terms.lost = deadline - limits.patience;
    if (this.#kind === "large") [terms.pace, limits.hedge] = [nodes.pace, limitsOf(this.#timeout, this.#smallKind, 0, mean).hedge];
    if (this.#smallKind === "plain") terms.arrival = limits.hedge;
    this.#watched.push(terms);
    return terms;
  }

  /*  A read that needs as many replicas as the request. Of another key, it waits for no large value. */
  #probe () {
    const { key, strict, decided, if_unchanged: tag, w, r } = this.#request;
    if (this.#kind !== "large" && (strict || decided || tag)) return { op: "ttl", key, strict: true, r: this.#nodes.clusterCheck.majority };
    return { op: "ttl", key: Buffer.concat([Buffer.from(key).subarray(0, KEY_BYTES - 1), Buffer.alloc(1)]), ...(w || r) && { r: w || r } };
  }

  /*  Makes a try. Returns early if the overdue one succeeds. */
  #send (link, terms, deadline) {
    const ms = this.#reach < 2 || this.#repeats || link.role === "learned" ? CONNECT_MS : CONNECT_BRIEF_MS;
    const answer = link.exchange(this.#nextRequest(), Math.min(deadline, now() + ms, this.#choice.spills ? this.#spillUntil : Infinity), deadline, terms);
    return this.#overdue ? Promise.race([answer, this.#overdue.ended.then(() => this.#winner ?? answer)]) : answer;
  }

  #isSuccess (reply) {
    return (reply?.status === "ok" || (reply?.status === "not_found" && !this.#request.if_unchanged)) && isWhole(this.#request, reply);
  }

  #succeed ({ reply, took = 0, latency = took, pinged = 0 }, link, turn, patience) {
    const [received, began] = [weightOf(reply), now() - took - pinged];
    for (const terms of this.#watched) terms.needless = true;
    if (typeof reply.region === "string") link.region = reply.region;
    if (this.#request[KEEP]) link.keepTicket(this.#request.key, reply.ticket, began);
    if (this.#overdue) this.#nodes.markSlow(this.#overdue.link);
    this.#nodes.served(link);
    this.#job.report?.served(link.endpoint);
    turn.member = link.role === "learned" ? link : null;
    if (this.#request.key && Math.max(this.#bytes, received) < LARGE_BYTES) this.#nodes.timed(link, this.#group, latency);
    else if (this.#kind === "large" && this.#turns.spreads) this.#nodes.moveOn(link);
    this.#turns.served({ sent: this.#bytes, sends: turn.sends, received, began, until: began + (this.#kind === "large" ? this.#timeout : patience) });
    return reply;
  }

  /*  Returns the request of the next try, with `again` if an earlier try may have been stored. */
  #nextRequest () {
    const putId = this.#request.put_id;
    const again = putId && (this.#doubtful || this.#nodes.isInDoubt(putId));
    return again ? { ...this.#request, again: true } : this.#request;
  }

  /*  After a round in which most nodes shed load, pauses before the next round. */
  async #backOff (deadline) {
    const ms = this.#shedMs * (1 + Math.random()) / 2; // jitter spreads the retries
    if (2 * this.#shed < this.#refusals || now() + ms >= deadline) return false;
    this.#turns.spendBudget();
    await pause(ms);
    this.#shedMs = Math.min(2 * this.#shedMs, SHED_MS_MOST);
    this.#refusals = this.#shed = 0;
    return true;
  }

  /*  Records a try without success, and returns its row of the retry table. A hedged read has none
   *  yet. Throws if the reply is a final error. */
  #take (answer, link, began, slow) {
    const { reply, sent, silent, denied, overdue } = answer;
    this.#sent ||= sent || silent === true;
    link.forgetTickets();
    if (overdue) {
      const ended = overdue.then((later) => {
        this.#overdue = null;
        if (this.#isSuccess(later.reply)) this.#winner = { ...later, link };
      });
      this.#overdue = { link, ended };
      return null;
    }
    // A new token may not have reached this node yet, so the others are tried.
    if (denied) [this.#status, this.#reason, this.#message] = ["forbidden", "unknown_token", denied];
    if (reply) this.#takeRefusal(reply, link, began);
    const outcome = outcomeOf(answer, this.#write && !this.#repeats);
    const rule = RETRIES[outcome];
    this.#doubtful ||= this.#write && rule.stored;
    if (rule.refusal) this.#refusal = outcome;
    this.#refusals += rule.refusal && !slow; // A node that starts holds a request, and is asked again.
    const reason = reply ? `${this.#status}: ${this.#message}` : sent || silent ? "no answer" : "no connection";
    const failsOver = rule.next !== "same_once" && this.#nodes.given.length + this.#nodes.members.size > 1;
    if (!this.#request[ABSENCE]?.take(reply, link, this.#nodes)) this.#nodes.failed(link, rule.health, failsOver ? reason : "");
    return rule;
  }

  #takeRefusal (reply, link, began) {
    this.#turns.heard();
    this.#status = reply.status;
    this.#reason = reasonOf(reply);
    // Control characters are replaced, so that the message is safe to log.
    this.#message = typeof reply.message === "string" ? reply.message.replace(/\p{C}/gu, " ").slice(0, 1000) : "";
    if (!STATUSES.has(reply.status)) {
      this.#status = "internal";
      this.#message = "the reply has no status that is known here";
    } else if (reply.status === "not_found" && this.#request.if_unchanged) { // The write only sets an expiry time.
      throw new CartwheelError(reply.status, this.#message);
    } else if (reply.status === "ok" || reply.status === "not_found") {
      this.#status = "internal";
      this.#message = "the reply lacks what it should have";
    }
    if (this.#write && (this.#status === "unknown" || this.#status === "internal")) this.#doubtful = true;
    if (this.#write && this.#status === "unavailable" && reply.ticket) throw Object.assign(this.#error(link), { [VOID]: true });
    if (SETTLED.has(this.#status) || (this.#write && this.#status === "internal")) throw this.#error(link);
    if (this.#status === "overloaded") {
      this.#shed++;
      this.#turns.shed(began);
    }
  }

  #error (link) {
    for (const terms of this.#watched) terms.needless = true;
    if (this.#doubtful && this.#request.put_id) this.#nodes.doubtWrite(this.#request.put_id);
    // With a put_id, the node may have refused only the resend's `again`.
    const malformed = this.#status === "bad_request" && !this.#request.put_id;
    const final = this.#request.if_unchanged ? this.#status === "changed" : malformed || FINAL.has(this.#status);
    if (this.#doubtful && !final) {
      const silence = "no answer came in time";
      if (this.#request.if_unchanged) { // The node's advice is dropped: it ignores earlier tries.
        return new CartwheelError("unknown", "the write takes effect once or never, perhaps later: " +
          `${this.#message.split(";")[0] || silence}; check the key with a linearizable get`);
      }
      return new CartwheelError("unknown", "the write may or may not have been stored: " +
        `${this.#message || silence}; read the key, or send it again with the same putId`);
    }
    if (this.#status !== "no_node") return new CartwheelError(this.#status, this.#message || this.#status, this.#reason);
    return this.#silence(link.role === "learned" ? this.#nodes.given[0] : link);
  }

  /*  The error of a call without a reply. It names the node that has come furthest. */
  #silence (last) {
    const link = this.#nodes.given.filter((one) => this.#sent || !one.connected)
      .reduce((best, one) => (one.progress.stage > best.progress.stage ? one : best), last);
    if (this.#sent) {
      return new CartwheelError("timeout", `${link.endpoint} ${link.connected ? "has admitted this client, but " : ""}` +
        `did not answer within ${this.#timeout} ms; try again, or with a longer timeout`);
    }
    if (this.#nodes.clusterCheck.trouble) return new CartwheelError("no_node", this.#nodes.clusterCheck.trouble);
    const stranger = this.#nodes.given.find((one) => one.isStranger);
    if (stranger?.named) {
      return new CartwheelError("no_node", `${stranger.endpoint} leads to another cluster; check where that address leads from this machine`);
    }
    if (stranger) {
      return new CartwheelError("unavailable", `${stranger.endpoint} leads to a node that is starting, or in no cluster; see that node's log`,
        "ask_another");
    }
    if (last.failure?.code === "EMFILE" || last.failure?.code === "ENFILE") {
      return new CartwheelError("no_socket", `this program has no file descriptor left for a socket to ${last.endpoint}; ` +
        "close unused clients, or raise `ulimit -n`");
    }
    const others = this.#nodes.reach > 1 ? " or the other endpoints" : "";
    return new CartwheelError("no_node", `no node could be reached at ${link.endpoint}${others} within ${this.#timeout} ms: ` +
      (link.progress.cause || "check that the node is running, and that this is its listen/client endpoint"));
  }
}
