import type { RejectionReason } from '../../core/shop/write-keys.js';

/** Thrown for a message that no retry can store. It is not an Error, because a stack trace costs more than a message. */
export class Rejection {
  readonly reason: RejectionReason;
  readonly detail: string;

  constructor(reason: RejectionReason, detail: string) {
    this.reason = reason;
    this.detail = detail;
  }
}
