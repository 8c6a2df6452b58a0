/**
 * An opt-out can end a consent without an event in that customer's stream, and a restore can lose the reason for it:
 * - A withdrawal counts for linked customers. If the link is lost, they get the withdrawal themselves.
 * - An opt-out by address reaches those who have the address. If a change of address is lost, the cluster checks again.
 */

import { CUSTOMER } from '../../../core/access/caller.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../../core/reserved-names.js';
import { asBuffer, parseJsonBytes } from '../../../lib/binary/bytes.js';
import { streamOf } from '../../../partition/backup/backup-rows.js';
import type { Backup } from '../format/manifest.js';
import { partOf } from '../merge/merged-histories.js';
import { mergedRows } from '../merge/merged-rows.js';
import { datedEventsOf, joinOptOuts, type OptOut } from '../removals/opt-outs.js';
import {
  compareCustomers,
  HashLookup,
  namedCustomer,
  type RemovedCustomers,
  union,
} from '../removals/removal.js';
import type { SpillStore } from '../removals/spill-store.js';
import { unlessStopped } from '../removals/tombstones.js';

interface Restore {
  /** The backups to restore, the oldest first. */
  readonly chain: readonly Backup[];
  readonly untilMs: number | undefined;
  readonly spill: SpillStore;
  readonly signal: AbortSignal;
}

/** What one customer has in the newest backup, and lacks after the restore. */
interface LostChanges {
  readonly customerId: string;
  readonly hash: number;
  links: string[];
  hasMoved: boolean;
}

/** @limit backup Links in a row, all made after the restored backup, over which a withdrawal is passed on. Customers beyond them keep their consents. */
const LOST_LINKS_MAX = 8;

const ADDRESS_EVENTS = ['registered', 'email-changed', 'phone-changed'];
const EVENT_BYTES = [...LINK_EVENTS, ...ADDRESS_EVENTS].map((type) => Buffer.from(type));

/** Reads the newest chain once. Only the customers who inherit a withdrawal are held in memory. */
export async function followLostChanges(
  newest: readonly Backup[],
  logged: RemovedCustomers,
  restore: Restore,
): Promise<{ suppressions: RemovedCustomers; movedIds: AsyncIterable<string> | undefined }> {
  let [byCustomer, byAddress] = [false, false];
  for await (const { optOuts, suppression } of logged) {
    byCustomer ||= optOuts !== undefined;
    byAddress ||= suppression?.optOuts !== undefined;
    if (byCustomer && byAddress) break;
  }
  if (!byCustomer && !byAddress) return { suppressions: logged, movedIds: undefined };
  const changes = await restore.spill.keep(lostChanges(newest, restore));
  const movedIds = async function* () {
    for await (const { customerId, hasMoved } of changes) if (hasMoved) yield customerId;
  };
  const inherited = [...(await inheritedOptOuts(changes, logged))]
    .map(([customerId, optOuts]) => ({ ...namedCustomer(customerId), optOuts }))
    .sort(compareCustomers);
  const kept = await restore.spill.keep(inherited);
  return {
    suppressions: { [Symbol.asyncIterator]: () => union(logged, kept) },
    movedIds: byAddress ? await restore.spill.keep(movedIds()) : undefined,
  };
}

async function inheritedOptOuts(
  changes: AsyncIterable<LostChanges>,
  logged: RemovedCustomers,
): Promise<Map<string, OptOut[]>> {
  const inherited = new Map<string, OptOut[]>();
  for (let [round, hasGrown] = [0, true]; hasGrown && round < LOST_LINKS_MAX; round++) {
    hasGrown = false;
    // The log's own opt-outs are all passed on in the first round.
    const lookup = round === 0 ? new HashLookup(logged) : undefined;
    for await (const { customerId, hash, links } of changes) {
      if (links.length === 0) continue;
      const own = (await lookup?.at(hash))?.find(({ digest }) => digest === namedCustomer(customerId).digest);
      const optOuts = joinOptOuts(own?.optOuts, inherited.get(customerId));
      if (optOuts === undefined) continue;
      for (const linkedId of links) {
        const known = inherited.get(linkedId) ?? [];
        const all = joinOptOuts(known, optOuts)!;
        hasGrown ||= JSON.stringify(all) !== JSON.stringify(known);
        inherited.set(linkedId, all);
      }
    }
  }
  return inherited;
}

async function* lostChanges(newest: readonly Backup[], restore: Restore): AsyncGenerator<LostChanges> {
  const { chain, untilMs = Number.POSITIVE_INFINITY, signal } = restore;
  const ofHash: LostChanges[] = [];
  for await (const rows of unlessStopped(mergedRows({ chain: newest }), signal)) {
    for (const row of rows) {
      if (row.kind !== 'commit' || !EVENT_BYTES.some((type) => asBuffer(row.value).includes(type))) continue;
      const { hash } = row;
      if (hash !== ofHash[0]?.hash) yield* ofHash.splice(0);
      const { customerId, aggregateType } = streamOf(row);
      const lostFromMs = Math.min(untilMs + 1, Date.parse(partOf(chain.at(-1)!, hash).takenAt));
      for (const { type, data, recordedAtMs, revision } of datedEventsOf(row)) {
        const isMove = aggregateType === CUSTOMER && ADDRESS_EVENTS.includes(type) && revision > 0;
        const isLink = aggregateType === IDENTITY_AGGREGATE && LINK_EVENTS.includes(type);
        if (recordedAtMs < lostFromMs || !(isMove || isLink)) continue;
        let changes = ofHash.find((one) => one.customerId === customerId);
        if (changes === undefined) {
          changes = { customerId, hash, links: [], hasMoved: false };
          ofHash.push(changes);
        }
        changes.hasMoved ||= isMove;
        if (isMove) continue;
        const other: { customerId: string; isAnonymous?: boolean } = Object(parseJsonBytes(data));
        changes.links = changes.links.filter((id) => id !== other.customerId);
        // Several persons can share a device, so no withdrawal is passed on to one.
        if (type === 'linked' && !other.isAnonymous) changes.links.push(other.customerId);
      }
    }
  }
  yield* ofHash;
}
