import { NotALinkMessage } from '../../codec/peer-link.js';
import { HandshakeRefusal } from './handshake/refusal.js';
import { LinkViolation } from './message-assembler.js';

/** Why one side has to end a link. */
export interface LinkFailure {
  /** The cause as a code for programs: one of the values of `RefusalReason`, `broken` or `unencrypted`. */
  readonly reason: string;
  readonly message: string;
}

/** Classifies an error from reading the other side's data. @throws the error if it is not the other side's fault */
export function linkFailureOf(thrown: unknown): LinkFailure {
  if (thrown instanceof HandshakeRefusal) {
    return { reason: thrown.reason, message: thrown.message };
  }
  if (thrown instanceof LinkViolation || thrown instanceof NotALinkMessage) {
    return { reason: 'malformed', message: `the other side ${thrown.message}` };
  }
  throw thrown;
}
