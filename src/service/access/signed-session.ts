/** A session as the text of a cookie: `ISSUED.CLAIMS.SIGNATURE`, with JSON and its HMAC-SHA-256 in base64url. */

import { createHmac, timingSafeEqual } from 'node:crypto';
import type { ListedPeople } from '../../core/access/account.js';
import { isSignedOut, SESSION_LIMITS, type SessionRecord } from '../../core/access/session-record.js';
import { RingfoldError } from '../../core/errors.js';

/** The credential that a session depends on. */
export type SessionBasis =
  | { readonly tokenHash: string }
  | { readonly account: string; readonly email: string; readonly entry: ListedPeople };

export type Session = SessionBasis & { readonly id: string; readonly expiresAtMs: number };

/** Time for a new signing key to reach all nodes. The first session creates the key, and may reach a node before it. */
const KEY_SPREAD_MS = 5000;

export function signSession(basis: SessionBasis, id: string, key: string, nowMs: number): string {
  const session: Session = { ...basis, id, expiresAtMs: nowMs + SESSION_LIMITS.sessionMsMax };
  return signed(`${nowMs}.${Buffer.from(JSON.stringify(session)).toString('base64url')}`, key);
}

/** Checks a session's signature, expiry and sign-out. The caller checks the token or account that it is based on. */
export function verifySession(
  text: string,
  record: SessionRecord | undefined,
  nowMs: number,
): Session | RingfoldError {
  const [issuedAtMs, claims = ''] = text.split('.');
  if (record === undefined && Math.abs(nowMs - Number(issuedAtMs)) < KEY_SPREAD_MS)
    return new RingfoldError('UNAVAILABLE', 'this node does not know the session yet; try again');
  if (record === undefined || !areEqual(text, signed(`${issuedAtMs}.${claims}`, record.key)))
    return sessionEnded('it is damaged, or dates from before a restore');
  const session: Session = JSON.parse(Buffer.from(claims, 'base64url').toString());
  if (session.expiresAtMs <= nowMs) return sessionEnded('it has expired');
  return isSignedOut(record, session.id) ? sessionEnded('you have signed out') : session;
}

export function sessionEnded(reason: string): RingfoldError {
  return new RingfoldError('UNAUTHENTICATED', `your session has ended: ${reason}. Sign in again`, {
    details: { hasSessionEnded: 'true' },
  });
}

function signed(text: string, key: string): string {
  return `${text}.${createHmac('sha256', key).update(text).digest('base64url')}`;
}

function areEqual(one: string, other: string): boolean {
  const [left, right] = [Buffer.from(one), Buffer.from(other)];
  return left.length === right.length && timingSafeEqual(left, right);
}
