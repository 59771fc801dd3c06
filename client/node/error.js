/*  error.js - the error that a call rejects with. */

/*  Words of the client's own refusal of a `write`. */
export const OVERSIZED = "one message holds only";

export class CartwheelError extends Error {
  constructor (status, message) {
    super(message);
    this.name = "CartwheelError";
    this.status = status;
  }
}
