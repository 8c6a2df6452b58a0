/** What the cluster's record holds for the console's sessions. */

import { RingfoldError } from '../errors.js';
import type { AccessChange } from './access-admin.js';
import type { Account } from './account.js';

export const SESSION_LIMITS = {
  /** Duration of a console session. Past this limit, the console asks you to sign in again. */
  sessionMsMax: 8 * 3_600_000,
  /**
   * @limit access Sessions that were signed out and have not yet expired. Signing out only deletes the cookie, and the
   * node logs a warning.
   */
  signedOutSessionsMax: 1024,
} as const;

export interface SignedOutSession {
  readonly id: string;
  readonly expiresAtMs: number;
}

export interface SessionRecord {
  /** Signs the sessions. No call returns it, and no backup holds it. */
  readonly key: string;
  readonly signedOut: readonly SignedOutSession[];
}

export type SessionCommand =
  /** The first key stays, so several nodes can propose one at once. */
  | { readonly kind: 'set_session_key'; readonly key: string }
  | ({ readonly kind: 'sign_out'; readonly atMs: number } & SignedOutSession);

/** Applies a command to the record of sessions. Returns the same object if nothing changes. */
export function changedSessions(
  before: SessionRecord | undefined,
  command: SessionCommand,
): SessionRecord | undefined | RingfoldError {
  if (command.kind === 'set_session_key') return before ?? { key: command.key, signedOut: [] };
  const { id, expiresAtMs, atMs } = command;
  if (before === undefined || isSignedOut(before, id)) return before;
  const others = before.signedOut.filter((session) => session.expiresAtMs > atMs);
  const { signedOutSessionsMax } = SESSION_LIMITS;
  if (others.length >= signedOutSessionsMax)
    return new RingfoldError(
      'RESOURCE_EXHAUSTED',
      `the cluster remembers at most ${signedOutSessionsMax} sessions that were signed out`,
    );
  return { ...before, signedOut: [...others, { id, expiresAtMs }] };
}

/**
 * Whether a change discards the session key: turning access control off, or rotating an operator's token without a
 * grace period. The key can sign an operator's session, so it is as sensitive as that token.
 */
export function endsAllSessions(change: AccessChange, accounts: readonly Account[]): boolean {
  if (change.kind !== 'rotate') return change.kind === 'turn_off';
  return change.graceMs === 0 && accounts.some(({ name, rights }) => name === change.name && rights.operate);
}

export function isSignedOut({ signedOut }: SessionRecord, id: string): boolean {
  return signedOut.some((session) => session.id === id);
}
