import type { RemovalAudit } from '../customer-store.js';
import { ANONYMOUS } from './authentication-gate.js';

/** Whether a log entry's principal is shown to readers as the actor. An empty or `anonymous` one is not. */
export function isActor(principal: string): boolean {
  return principal !== '' && principal !== ANONYMOUS;
}

/** Copies the `audit` field of a removal, from any of its forms. */
export function auditOf({ audit }: { audit?: { actor?: string | null; atMs?: number | null } | null }): {
  audit?: RemovalAudit;
} {
  return audit == null ? {} : { audit: { actor: audit.actor ?? '', atMs: audit.atMs ?? 0 } };
}
