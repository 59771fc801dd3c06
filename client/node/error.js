/*  error.js - the error that a call rejects with. */

export class CartwheelError extends Error {
  constructor (status, message) {
    super(message);
    this.name = "CartwheelError";
    this.status = status;
  }
}
