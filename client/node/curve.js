/*  curve.js - the client's side of CurveZMQ (ZeroMQ RFC 26), like client/transport/curve.c.
 *
 *  The ciphers are libsodium's, compiled to WebAssembly. Only a client with keys loads it.
 */
// @ts-check
import { randomBytes } from "node:crypto";

/** @typedef {string | Uint8Array} Key - in Z85, or as bytes */
/** @typedef {{ publicKey?: Key, secretKey: Key }} Own - the client's keys */

const Z85 = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
const KEY_BYTES = 32;
const NUMBER_BYTES = 8;
const LONG_NONCE_BYTES = 16;
const MESSAGE = Buffer.from("\x07MESSAGE");

/** @type {any} */
let sodium = null;

/** Must have resolved before the first `Curve` is made. */
export async function loadCiphers () {
  const { default: library } = await import("libsodium-wrappers");
  await library.ready;
  sodium = library;
}

export const hasCiphers = () => sodium !== null;

/** @type {(...parts: (string | Uint8Array)[]) => Buffer} */
const join = (...parts) =>
  Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part) : part)));

/** @param {Key} text */
function keyOf (text) {
  if (typeof text !== "string") return text;
  const key = Buffer.alloc(KEY_BYTES);
  for (let word = 0; word < KEY_BYTES / 4; word++) {
    const digits = [...text.slice(5 * word, 5 * word + 5)].map((sign) => Z85.indexOf(sign));
    key.writeUInt32BE(digits.reduce((sum, digit) => 85 * sum + digit), 4 * word);
  }
  return key;
}

/** The keys and nonces of one connection. A method throws if a box is not authentic. */
export class Curve {
  #own;
  #node;
  #transient = sodium.crypto_box_keypair();
  /** @type {Uint8Array | null} */
  #shared = null;
  #sent = 0n;
  #received = 0n;

  /** @param {Own} own @param {Key} node - its public key */
  constructor (own, node) {
    this.#own = own;
    this.#node = keyOf(node);
  }

  /** The first command. Its padding makes it no shorter than the reply. */
  hello () {
    const { publicKey, privateKey } = this.#transient;
    const number = this.#nextNumber();
    const nonce = join("CurveZMQHELLO---", number);
    const box = sodium.crypto_box_easy(Buffer.alloc(64), nonce, this.#node, privateKey);
    return join("\x05HELLO\x01\x00", Buffer.alloc(72), publicKey, number, box);
  }

  /** Answers WELCOME. @param {Buffer} welcome - after its name @param {Buffer} metadata */
  initiate (welcome, metadata) {
    const { publicKey, privateKey } = this.#transient;
    const opened = sodium.crypto_box_open_easy(welcome.subarray(LONG_NONCE_BYTES),
      join("WELCOME-", welcome.subarray(0, LONG_NONCE_BYTES)), this.#node, privateKey);
    const [theirs, cookie] = [opened.subarray(0, KEY_BYTES), opened.subarray(KEY_BYTES)];
    this.#shared = sodium.crypto_box_beforenm(theirs, privateKey);
    const random = randomBytes(LONG_NONCE_BYTES);
    const vouch = sodium.crypto_box_easy(join(publicKey, this.#node), join("VOUCH---", random),
      theirs, keyOf(this.#own.secretKey));
    const own = this.#own.publicKey ?? sodium.crypto_scalarmult_base(this.#own.secretKey);
    const plain = join(keyOf(own), random, vouch, metadata);
    return join("\x08INITIATE", cookie, ...this.#box("CurveZMQINITIATE", plain));
  }

  /** Checks READY. @param {Buffer} ready - after its name */
  confirm (ready) {
    this.#open("CurveZMQREADY---", ready);
  }

  /** Encrypts a frame. @param {number} flags @param {Uint8Array} body */
  seal (flags, body) {
    return join(MESSAGE, ...this.#box("CurveZMQMESSAGEC", join(Uint8Array.of(flags), body)));
  }

  /** Decrypts a frame. The first byte of the result has its flags. @param {Buffer} frame */
  unseal (frame) {
    if (!MESSAGE.equals(frame.subarray(0, MESSAGE.length))) throw new Error("no MESSAGE");
    return this.#open("CurveZMQMESSAGES", frame.subarray(MESSAGE.length));
  }

  #nextNumber () {
    const number = Buffer.alloc(NUMBER_BYTES);
    number.writeBigUInt64BE(++this.#sent);
    return number;
  }

  /** @param {string} prefix - of the nonce @param {Buffer} plain @returns {Uint8Array[]} */
  #box (prefix, plain) {
    const number = this.#nextNumber();
    return [number, sodium.crypto_box_easy_afternm(plain, join(prefix, number), this.#shared)];
  }

  /** @param {string} prefix - of the nonce @param {Buffer} numbered - a number and a box */
  #open (prefix, numbered) {
    const number = numbered.readBigUInt64BE();
    if (number <= this.#received) throw new Error("a nonce is repeated");
    const plain = sodium.crypto_box_open_easy_afternm(numbered.subarray(NUMBER_BYTES),
      join(prefix, numbered.subarray(0, NUMBER_BYTES)), this.#shared);
    this.#received = number;
    return Buffer.from(plain.buffer, plain.byteOffset, plain.length);
  }
}
