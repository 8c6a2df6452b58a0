import type { RemovalAudit } from '../customer-store.js';
import { ANONYMOUS } from './gate.js';

/** Entries also name `anonymous`, or nobody. Readers are not told of those. */
export function isActor(principal: string): boolean {
  return principal !== '' && principal !== ANONYMOUS;
}

/** The `audit` member for a copy of a removal, in any of its forms. */
export function auditOf({ audit }: { audit?: { actor?: string | null; atMs?: number | null } | null }): {
  audit?: RemovalAudit;
} {
  return audit == null ? {} : { audit: { actor: audit.actor ?? '', atMs: audit.atMs ?? 0 } };
}
