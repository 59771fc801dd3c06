/*  error.js - the error that a call rejects with. */

export class CartwheelError extends Error {
  constructor (status, message, reason) {
    super(message);
    this.name = "CartwheelError";
    this.status = status;
    if (reason !== undefined) this.reason = reason;
  }
}
