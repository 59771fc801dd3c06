/*  zmtp.js - one connection of a DEALER, in ZeroMQ's protocol (RFC 37), like client/transport/zmtp.c.
 *
 *  zeromq.js is not used: it aborts the process if a worker thread ends during a receive. A
 *  connection is never reopened, and does not keep the process alive.
 *
 *  The first command goes with the greeting, which saves a round trip. But if libzmq then finds
 *  another mechanism, it closes without naming its own. A *cautious* connection therefore waits for
 *  the node's greeting.
 */
// @ts-check
import { randomBytes } from "node:crypto";
import { connect } from "node:net";
import { Timer } from "./clock.js";
import { Curve } from "./curve.js";

const MORE = 1;
const LONG = 2;
const COMMAND = 4;
const SEALED_COMMAND = 2; // the flag inside a box of CURVE
const GREETING_BYTES = 64;
const MECHANISM_AT = 12;
const FRAME_BYTES = 2 ** 30; // a larger frame closes the connection
const CONNECT_MS = 2000; // the kernel would keep trying a vanished machine for two minutes
const HANDSHAKE_MS = 5000;
const IDLE_MS = 10000; // before TCP keepalive, as in client/transport/channel.c
const NOTHING = Buffer.alloc(0);
const METADATA = Buffer.from("\x0bSocket-Type\0\0\0\x06DEALER");
// 16 random bytes follow, because a client that guesses another one's routing id gets its replies.
const IDENTITY = Buffer.from("\x08Identity\0\0\0\x11n");
export const DENIED = "this token is unknown, or was removed; ask an operator for a new one";
const NO_NODE = "it accepts the connection, but is not a Cartwheel node; " +
  "check that this is a listen/client endpoint, and not a gateway's";
const VERSION_BYTES = 11; // After so much of a greeting, the peer sends all of its own.

/** How far a connection has come, as zmtp_stage_t in client/transport/zmtp.h. An error has it as `stage`. */
export const [UNCONNECTED, CONNECTED, GREETED, REFUSED, ADMITTED] = [0, 1, 2, 3, 4];

/** @type {(stage: number, message: string) => Error & { stage: number }} */
const failure = (stage, message) => Object.assign(new Error(message), { stage });

/** @typedef {object} Listener
 *  @property {() => void} open - is called when the handshake is complete
 *  @property {() => void} bytes - is called for each later arrival, also of a part of a message
 *  @property {(body: Buffer) => void} reply - gets each message that has the shape of a reply
 *  @property {(error: NodeJS.ErrnoException) => void} end - is called once, unless after `close` */

/** @type {(flags: number, size: number) => Buffer} */
function headOf (flags, size) {
  if (size < 256) return Buffer.from([flags, size]);
  const head = Buffer.from([flags | LONG, 0, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(size, 5);
  return head;
}

/** What follows a command's name, or null for another command.
 *  @type {(command: Buffer, name: string) => Buffer | null} */
function after (command, name) {
  const fits = command[0] === name.length && command.toString("latin1", 1, 1 + command[0]) === name;
  return fits ? command.subarray(1 + name.length) : null;
}

export class Connection {
  #socket;
  #curve;
  #listener;
  #timer;
  /** @type {"connect" | "greeting" | "WELCOME" | "READY" | "open" | "closed"} */
  #phase = "connect";
  #cautious;
  #hello;
  #incompatible = false; // The node has greeted with another mechanism.
  /** @type {Buffer[]} */
  #chunks = []; // received, and not yet parsed
  #size = 0; // of the chunks
  #wanted = 1; // the size at which parsing can go on
  #frames = 0; // of the current message so far
  #delimited = false; // its first frame was empty

  /** @param {import("./address.js").Address} address
   *  @param {{ own: import("./curve.js").Own, key: import("./curve.js").Key } | null} keys - for CURVE
   *  @param {Listener} listener */
  constructor (address, keys, listener, cautious = false) {
    this.#cautious = cautious;
    this.#curve = keys && new Curve(keys.own, keys.key);
    this.#listener = listener;
    this.#hello = this.#curve?.hello() ?? Buffer.concat([Buffer.from("\x05READY"), METADATA]);
    this.#socket = connect(address).setNoDelay().setKeepAlive(true, IDLE_MS).unref();
    this.#timer = this.#limit(CONNECT_MS);
    this.#socket.on("connect", () => this.#begin());
    this.#socket.on("data", (/** @type {Buffer} */ chunk) => this.#take(chunk));
    this.#socket.on("error", (error) => this.#lose(error));
    this.#socket.on("end", () => this.#lose(new Error("the node closed the connection")));
  }

  /** Whether the handshake is complete, and the connection has not ended. */
  get isReady () { return this.#phase === "open"; }

  /** The error for a caller who stops waiting for the handshake now. */
  get stall () {
    if (this.#phase === "connect") return failure(UNCONNECTED, "that machine does not answer; check that it is up, and the firewall");
    if (this.#incompatible) return this.#guessCause();
    return this.#phase === "greeting"
      ? failure(CONNECTED, "it accepts the connection, but does not greet; the node hangs, or this is the port of another program")
      : failure(GREETED, "it greets, but does not finish the handshake; the node hangs");
  }

  /** Whether there are bytes that the kernel has not yet taken. They keep the process alive. */
  get isBackedUp () { return this.#socket.writableLength > 0; }

  /** Sends a request after an empty delimiter. @param {Uint8Array} body */
  send (body) {
    this.#socket.write(Buffer.concat([...this.#frame(MORE, NOTHING), ...this.#frame(0, body)]));
  }

  close () {
    this.#phase = "closed";
    this.#timer.cancel();
    this.#socket.destroy();
  }

  /** @param {Error} error */
  #fail (error) {
    if (this.#phase === "closed") return;
    this.close();
    this.#listener.end(error);
  }

  /** Ends a connection that the other side has refused or closed. @param {Error} error */
  #lose (error) {
    this.#fail(this.#phase === "connect" || this.isReady ? error : this.#guessCause());
  }

  /** The likely cause of a close by the node during the handshake. */
  #guessCause () {
    if (this.#incompatible) {
      return failure(REFUSED, this.#curve
        ? "it greets, but takes no tokens and no certificates (security/curve = no); connect without them"
        : "it greets, but wants a token in CARTWHEEL_TOKEN, or a certificate (security/curve = yes)");
    }
    if (this.#phase === "greeting") {
      return failure(CONNECTED, this.#cautious
        ? "it accepts the connection, but closes it without a greeting; this is the port of another program, or of a proxy without a node"
        : "it closed the connection at once; check whether it wants a token or a certificate");
    }
    if (!this.#curve) return failure(GREETED, "it greets, but then closes the connection; this may be another port of the node");
    return failure(REFUSED, this.#phase === "WELCOME"
      ? "it greets, but has another key; the token is of another cluster, or the node's certificate is the wrong one"
      : "it greets, but refuses this client; check that its certificate is in the node's security/clients or " +
        "security/operators, and the port. A node that starts refuses tokens for up to 10 s");
  }

  /** @param {number} ms */
  #limit (ms) {
    return new Timer(ms, () => this.#fail(this.stall));
  }

  /** @param {number} flags @param {Uint8Array} body */
  #frame (flags, body) {
    if (!this.#curve || !this.isReady) return [headOf(flags, body.length), body];
    const box = this.#curve.seal(flags === COMMAND ? SEALED_COMMAND : flags, body);
    return [headOf(0, box.length), box];
  }

  /** @param {Buffer} command */
  #command (command) {
    this.#socket.write(Buffer.concat(this.#frame(COMMAND, command)));
  }

  get #mechanism () { return this.#curve ? "CURVE\0" : "NULL\0\0"; }

  /** See s_is_self_connected in client/transport/channel.c. */
  get #isSelfConnected () {
    const { localAddress, localPort, remoteAddress, remotePort } = this.#socket;
    return localPort !== undefined && localPort === remotePort && localAddress === remoteAddress;
  }

  #begin () {
    if (this.#isSelfConnected) {
      this.#socket.resetAndDestroy(); // A reset frees the node's port at once.
      this.#fail(Object.assign(new Error("the socket is connected to itself"), { code: "ECONNREFUSED" }));
      return;
    }
    this.#timer.cancel();
    this.#timer = this.#limit(HANDSHAKE_MS);
    this.#phase = "greeting";
    this.#socket.write(this.#opening.subarray(0, this.#cautious ? VERSION_BYTES : undefined));
  }

  /** The greeting and the first command. */
  get #opening () {
    const greeting = Buffer.alloc(GREETING_BYTES);
    greeting.write(`\xff\0\0\0\0\0\0\0\x01\x7f\x03\x01${this.#mechanism}`, "latin1");
    return Buffer.concat([greeting, ...this.#frame(COMMAND, this.#hello)]);
  }

  /** @param {Buffer} chunk */
  #take (chunk) {
    if (this.isReady) this.#listener.bytes();
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#size < this.#wanted) return;
    let bytes = this.#chunks.length > 1 ? Buffer.concat(this.#chunks) : chunk;
    try {
      while (this.#phase !== "closed" && bytes.length >= this.#wanted) {
        bytes = this.#phase === "greeting" ? this.#takeGreeting(bytes) : this.#takeFrame(bytes);
      }
    } catch (error) {
      this.#fail(/** @type {Error} */ (error));
    }
    this.#chunks = bytes.length > 0 ? [bytes] : [];
    this.#size = bytes.length;
  }

  /** Returns the bytes that follow the greeting. @param {Buffer} bytes */
  #takeGreeting (bytes) {
    if (bytes[0] !== 0xff) throw failure(CONNECTED, NO_NODE);
    this.#wanted = GREETING_BYTES;
    if (bytes.length < GREETING_BYTES) return bytes;
    if (!(bytes[9] & 1) || bytes[10] < 3) throw failure(CONNECTED, NO_NODE);
    if (this.#cautious) this.#socket.write(this.#opening.subarray(VERSION_BYTES));
    if (bytes.toString("latin1", MECHANISM_AT, MECHANISM_AT + 6) !== this.#mechanism) {
      // The node closes the connection. If the client did, the node could not log its address.
      this.#socket.removeAllListeners("data");
      this.#incompatible = true;
      return NOTHING;
    }
    this.#phase = this.#curve ? "WELCOME" : "READY";
    this.#wanted = 2;
    return bytes.subarray(GREETING_BYTES);
  }

  /** Handles a frame if it is complete, and returns the remaining bytes. @param {Buffer} bytes */
  #takeFrame (bytes) {
    const head = bytes[0] & LONG ? 9 : 2;
    const size = head === 2 ? bytes[1] : bytes.length < head ? 0 : Number(bytes.readBigUInt64BE(1));
    if (size > FRAME_BYTES) throw new Error("a frame is too large");
    this.#wanted = head + size;
    if (bytes.length < this.#wanted) return bytes;
    this.#wanted = 2;
    const frame = bytes.subarray(head, head + size);
    if (!this.isReady) this.#shakeHands(frame);
    // A copy, so that a value which the program keeps does not hold the whole chunk.
    else if (!this.#curve) this.#deliver(bytes[0], Buffer.from(frame));
    else {
      const plain = this.#curve.unseal(frame);
      this.#deliver(plain[0] & SEALED_COMMAND ? COMMAND : plain[0] & MORE, plain.subarray(1));
    }
    return bytes.subarray(head + size);
  }

  /** @param {Buffer} command */
  #shakeHands (command) {
    const refusal = after(command, "ERROR");
    if (refusal) throw failure(REFUSED, refusal.toString("latin1", 1) === "400" ? DENIED : "it greets, but refuses the connection");
    const rest = after(command, this.#phase);
    if (!rest) throw failure(GREETED, NO_NODE);
    if (this.#curve && this.#phase === "WELCOME") {
      this.#command(this.#curve.initiate(rest, Buffer.concat([METADATA, IDENTITY, randomBytes(16)])));
      this.#phase = "READY";
      return;
    }
    this.#curve?.confirm(rest);
    this.#timer.cancel();
    this.#phase = "open";
    this.#listener.open();
  }

  /** @param {number} flags @param {Buffer} frame */
  #deliver (flags, frame) {
    if (flags & COMMAND) {
      const context = after(frame, "PING")?.subarray(2, 18);
      if (context) this.#command(Buffer.concat([Buffer.from("\x04PONG"), context]));
      return;
    }
    if (this.#frames++ === 0) this.#delimited = frame.length === 0;
    if (flags & MORE) return;
    const isReply = this.#frames === 2 && this.#delimited;
    this.#frames = 0;
    if (isReply) this.#listener.reply(frame);
  }
}
