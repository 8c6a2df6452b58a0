/** Scrubs a backup of format 1. Each backup of a chain can be rewritten by itself. */

import { encodeHistories } from '../../../client/calls/encoded-histories.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { redactedEvent } from '../../../core/redaction.js';
import { hexText } from '../../../lib/binary/bytes.js';
import type { Backup, BackupPart } from '../format/manifest.js';
import type { PartContent } from '../format/part-writer.js';
import { readPart } from '../format/read-part.js';
import { affectedInHistories, takesFromHistory, takesValue } from '../removals/affected-customers.js';
import {
  countOf,
  HashLookup,
  historyOf,
  type RemovedCustomer,
  type RemovedCustomers,
  takesEvent,
} from '../removals/removal.js';
import { appendsOf } from '../removals/removed-appends.js';
import type { SpillStore } from '../removals/spill-store.js';
import { historiesIn } from '../removals/tombstones.js';
import type { BackupChanges, PartChange } from './rewrite-backup.js';

export async function historyChanges(
  backup: Backup,
  due: RemovedCustomers,
  spill: SpillStore,
  signal: AbortSignal,
): Promise<BackupChanges> {
  const lookup = new HashLookup(due);
  const parts = new Map<BackupPart, PartChange>();
  let customers = 0;
  for (const part of backup.manifest.parts) {
    if ((await lookup.firstFrom(part.start)) >= part.end) continue;
    const affected = await spill.keep(
      affectedInHistories(historiesIn(backup, part, signal), lookup, isAffected),
    );
    if (affected.isEmpty) continue;
    customers += await countOf(affected);
    parts.set(part, { contents: () => contentsWithout(backup, part, affected) });
  }
  return { customers, parts };
}

/**
 * Whether a history must be rewritten. That includes the record of an earlier removal that still has the customer's id,
 * because some data remained at that time.
 */
function isAffected(customer: RemovedCustomer, history: CustomerHistory): boolean {
  return takesFromHistory(customer, history) || (isOnlyRemoval(history) && history.customerId !== '');
}

/** Returns a customer's removals as a history. Redactions are left out: format 1 only rewrites their events. */
function removalHistoryOf(customer: RemovedCustomer): CustomerHistory[] {
  const { hash, digest, streams, values } = customer;
  return streams.length + values.length === 0 ? [] : [historyOf({ hash, digest, streams, values })];
}

function isOnlyRemoval({ events, values = [], earlierStates = [] }: CustomerHistory): boolean {
  return events.length + values.length + earlierStates.length === 0;
}

async function* contentsWithout(
  backup: Backup,
  part: BackupPart,
  affected: RemovedCustomers,
): AsyncGenerator<PartContent> {
  const lookup = new HashLookup(affected);
  let lastHash = -1;
  for await (const histories of readPart(backup, part)) {
    const left: CustomerHistory[] = [];
    for (const history of histories) {
      const removed = await lookup.at(history.customerHash);
      // Removals precede the other histories of their hash.
      if (history.customerHash !== lastHash) left.push(...removed.flatMap(removalHistoryOf));
      lastHash = history.customerHash;
      const customer = removed.find(({ digest }) => digest === hexText(history.customerDigest));
      left.push(...(customer === undefined ? [history] : historiesWithout(history, customer)));
    }
    if (left.length === 0) continue;
    const sum = (count: (history: CustomerHistory) => number) =>
      left.reduce((all, one) => all + count(one), 0);
    yield {
      bytes: encodeHistories(left),
      firstHash: left[0]!.customerHash,
      lastHash: left.at(-1)!.customerHash,
      events: sum(({ events }) => events.length),
      values: sum(({ values = [] }) => values.length),
      removals: sum(({ removals }) => removals.length),
    };
  }
}

function historiesWithout(history: CustomerHistory, customer: RemovedCustomer): CustomerHistory[] {
  if (isOnlyRemoval(history)) return [{ ...history, customerId: '' }];
  const isTaken = (one: { aggregateType: string; revision: number }) =>
    takesEvent(customer, one.aggregateType, one.revision);
  const left: CustomerHistory = {
    ...history,
    events: history.events
      .filter((event) => !isTaken(event))
      .map((event) => redactedEvent(event, event, customer.redactions ?? [])),
    values: history.values?.filter(({ version }) => !takesValue(customer, version)),
    earlierStates: history.earlierStates?.filter((state) => !isTaken(state)),
  };
  const { customerHash, customerDigest } = history;
  const removedAppends = appendsOf(history.events.filter(isTaken));
  const appendIds = {
    customerId: '',
    customerHash,
    customerDigest,
    removals: [],
    removedAppends,
    events: [],
  };
  return [...(isOnlyRemoval(left) ? [] : [left]), ...(removedAppends.length === 0 ? [] : [appendIds])];
}
