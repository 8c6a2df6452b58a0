/**
 * An opt-out can end a consent without an event in that customer's stream, and a restore can lose the reason for it:
 * - A withdrawal counts for linked customers. If the link is lost, they get the withdrawal themselves.
 * - An opt-out by address reaches those who have the address. If a change of address is lost, the cluster checks again.
 */

import { CUSTOMER } from '../../../core/access/caller.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../../core/reserved-names.js';
import { asBuffer } from '../../../lib/binary/bytes.js';
import { streamOf } from '../../../partition/backup/backup-rows.js';
import type { Backup } from '../format/manifest.js';
import { partOf } from '../merge/merged-histories.js';
import { mergedRows } from '../merge/merged-rows.js';
import { inheritedOptOuts, type Links, linksAfter } from '../removals/inherited-opt-outs.js';
import { datedEventsOf } from '../removals/opt-outs.js';
import { type RemovedCustomers, union } from '../removals/removal.js';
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
interface LostChanges extends Links {
  hasMoved: boolean;
}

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
  const kept = await restore.spill.keep(await inheritedOptOuts(changes, logged));
  return {
    suppressions: { [Symbol.asyncIterator]: () => union(logged, kept) },
    movedIds: byAddress ? await restore.spill.keep(movedIds()) : undefined,
  };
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
        if (isLink) changes.links = linksAfter(changes.links, { type, data });
      }
    }
  }
  yield* ofHash;
}
