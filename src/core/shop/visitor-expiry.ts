import type { RemovalAudit } from '../customer-store.js';

/** The actor of the removals that `--expire-visitors-ms` causes. No account can have this name. */
export const EXPIRY_ACTOR = 'ringfold:expiry';

/** Whether the stream belonged to a visitor that has expired, and so was never part of a known person. */
export function isExpiry({ audit }: { readonly audit?: Pick<RemovalAudit, 'actor'> | undefined }): boolean {
  return audit?.actor === EXPIRY_ACTOR;
}
