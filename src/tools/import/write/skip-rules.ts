import type { AppendItem, CallOptions, Client } from '../../../client/types.js';
import { checkFeatureLevel, FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { ImportStore } from '../import-store.js';

/** Returns a store whose writes, and their checks, skip the rules and the unique indexes. */
export function skippingRules(store: ImportStore): ImportStore {
  const marked = (items: readonly AppendItem[]) => items.map((item) => ({ ...item, skipRules: true }));
  return {
    ...store,
    appendMany: (items, options) => store.appendMany(marked(items), options),
    checkAppends: (items, options) => store.checkAppends(marked(items), options),
    report: (report, options) =>
      store.report({ ...report, import: { ...report.import, skipsRules: true } }, options),
  };
}

/**
 * Refuses the import before it has linked or stored anything. The nodes would refuse each of its lines.
 * @throws PERMISSION_DENIED, or INVALID_ARGUMENT below the feature level
 */
export async function checkMaySkipRules(client: Client, options: CallOptions): Promise<void> {
  checkFeatureLevel(await client.featureLevel(options), FEATURE_LEVELS.skippedRules, 'skip rules');
  const probe = { customerId: 'skip-rules', events: { type: 'probe', data: {} }, skipRules: true };
  const [check] = await client.checkAppends([probe], options);
  if (check?.status === 'refused' && check.error.details.right === '--operate') throw check.error;
}
