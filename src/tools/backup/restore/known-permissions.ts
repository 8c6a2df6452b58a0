/** Collects what the newest backup, the removal log and `--removals` know of permissions, whichever backup is restored. */

import { createHash } from 'node:crypto';
import { CUSTOMER } from '../../../core/access/caller.js';
import { RingfoldError } from '../../../core/errors.js';
import { hasBuiltInFields } from '../../../core/model/built-in-versions.js';
import { WRITE_KEYS_STREAM } from '../../../core/shop/write-keys.js';
import { type Backup, ROW_FORMAT } from '../format/manifest.js';
import { SingleCustomerReader } from '../merge/single-customer-reader.js';
import { type Access, LiveKeys } from '../removals/access.js';
import type { RestoredCustomer } from '../removals/removal.js';
import type { RemovalsToApply } from '../removals/removals-to-apply.js';
import type { SpillStore } from '../removals/spill-store.js';
import { faultOf } from '../repository/check-chain.js';
import { openChain } from '../repository/repository.js';
import { reachOf } from './check-until.js';
import { followLostChanges } from './lost-changes.js';
import { withOptedOutIds } from './opted-out-ids.js';

export interface PermissionsRequest {
  /** The backups to restore, the oldest first. */
  readonly chain: readonly Backup[];
  readonly untilMs: number | undefined;
  readonly ignoreLedger: boolean;
  readonly removals: Pick<RemovalsToApply, 'read' | 'suppressions' | 'newerBackups' | 'listedAccess'>;
  readonly spill: SpillStore;
  readonly signal: AbortSignal;
  readonly onWarning: (message: string) => void;
}

export interface Permissions extends Access {
  /** The suppressions and opt-outs that the restored cluster must have. Undefined: only those of the backup. */
  readonly suppressions: AsyncIterable<RestoredCustomer> | undefined;
  /** The customers who get a former address back, which may have opted out since. */
  readonly movedIds: AsyncIterable<string> | undefined;
  /** Changes with everything that the restore may add to the rows. */
  readonly digest: string;
}

const OWN_CUSTOMER_NOTE =
  'Warning: the model replaces `customer`, so the restore knows only the opt-outs that look like the built-in event. ' +
  'Repeat all others that came after the restored data.';

export async function knownPermissions(request: PermissionsRequest): Promise<Permissions> {
  const { chain, ignoreLedger, removals, onWarning } = request;
  const newer = ignoreLedger ? [] : removals.newerBackups.filter(hasRows);
  let accounts: Access['accounts'] | undefined;
  for (const backup of newer.toReversed()) {
    // A manifest is enough for the accounts, so they come from the newest backup even if its rows are damaged.
    accounts ??= backup.manifest.accounts;
    try {
      return await permissionsIn(await openChain(backup), request, accounts);
    } catch (thrown) {
      if (!['STORAGE_DAMAGED', 'INVALID_ARGUMENT'].includes(RingfoldError.from(thrown).code)) throw thrown;
      onWarning(
        `Warning: ${faultOf(thrown)}. Write keys that only ${backup.directory} knows as revoked work again.`,
      );
    }
  }
  return await permissionsIn(chain, request, accounts);
}

async function permissionsIn(
  newest: readonly Backup[],
  request: PermissionsRequest,
  accounts: Access['accounts'] | undefined,
): Promise<Permissions> {
  const { chain, untilMs, ignoreLedger, removals, spill, signal } = request;
  const backedUp = await accessIn(newest, ignoreLedger ? untilMs : undefined, accounts);
  const { listedAccess } = removals;
  const access = listedAccess && listedAccess.knownUntilMs > backedUp.knownUntilMs ? listedAccess : backedUp;
  const losesChanges =
    !ignoreLedger && hasRows(newest.at(-1)!) && (newest !== chain || untilMs !== undefined);
  const customer = chain.at(-1)!.manifest.model?.find(({ type }) => type === CUSTOMER);
  if (customer && !hasBuiltInFields(customer) && (losesChanges || access === listedAccess))
    request.onWarning(OWN_CUSTOMER_NOTE);
  let { suppressions } = removals;
  let movedIds: Permissions['movedIds'];
  if (losesChanges && suppressions !== undefined) {
    ({ suppressions, movedIds } = await followLostChanges(newest, suppressions, request));
    const live = { chain: newest, removals: removals.read?.() };
    suppressions = await spill.keep(withOptedOutIds(suppressions, live, signal));
  }
  const digest = createHash('sha256').update(JSON.stringify(access.keyEvents));
  for (const items of [suppressions, movedIds])
    for await (const item of items ?? []) digest.update(JSON.stringify(item));
  return { ...access, suppressions, movedIds, digest: digest.digest('hex') };
}

async function accessIn(
  chain: readonly Backup[],
  untilMs: number | undefined,
  accounts = chain.at(-1)!.manifest.accounts ?? [],
): Promise<Access> {
  const keys = new LiveKeys();
  if (hasRows(chain.at(-1)!)) {
    const reader = new SingleCustomerReader(chain, WRITE_KEYS_STREAM.customerId, untilMs);
    for await (const { events } of reader.histories()) keys.read(events);
  }
  return { knownUntilMs: untilMs ?? reachOf(chain), accounts, keyEvents: keys.events };
}

function hasRows({ manifest }: Backup): boolean {
  return manifest.format === ROW_FORMAT;
}
