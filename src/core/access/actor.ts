import type { RemovalAudit } from '../customer-store.js';
import { ANONYMOUS } from './authentication-gate.js';

/** An entry's principal may also be `anonymous` or empty. Readers are not shown those. */
export function isActor(principal: string): boolean {
  return principal !== '' && principal !== ANONYMOUS;
}

/** Copies the `audit` field of a removal, from any of its forms. */
export function auditOf({ audit }: { audit?: { actor?: string | null; atMs?: number | null } | null }): {
  audit?: RemovalAudit;
} {
  return audit == null ? {} : { audit: { actor: audit.actor ?? '', atMs: audit.atMs ?? 0 } };
}
