import { describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { hexText } from '../../../src/lib/binary/bytes.js';
import { JOURNAL_ENTRIES_MAX, Journal } from '../../../src/partition/feed/change-journal.js';
import { SlotKeys } from '../../../src/partition/rows/keys.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { CountingScope, catchUp, cursorAt, model } from '../../support/catch-up.js';
import { HurtStore, keysOf, verdictOf } from '../../support/hurt-store.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, aRemove } from '../../support/store-requests.js';

class Pages {
  readonly keys = new SlotKeys(1);
  readonly remote = undefined;
  readonly sizeBytes = 0;
  readonly rows = new Map<string, Uint8Array>();
  putCount = 0;
  isDamaged = false;

  get(key: Uint8Array): Uint8Array | undefined {
    if (this.isDamaged) throw new RingfoldError('STORAGE_DAMAGED', 'wrong checksum');
    return this.rows.get(hexText(key));
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.putCount++;
    this.isDamaged = false;
    this.rows.set(hexText(key), Buffer.from(value));
  }

  delete(): void {}

  /** Starts a journal and writes one batch, in which each index is its own hash. */
  run(afterIndex: number, throughIndex: number): Journal {
    const journal = new Journal(this);
    journal.startAt(afterIndex);
    for (let index = afterIndex + 1; index <= throughIndex; index++) journal.record(index, index);
    journal.put(this, throughIndex);
    return journal;
  }
}

describe('a journal', () => {
  it('writes one row for many appends', () => {
    const pages = new Pages();
    pages.run(0, 64);
    expect(pages.putCount).toBe(1);
  });

  it.each([63, 64, 65])('continues after a start at index %i', (index) => {
    const pages = new Pages();
    pages.run(0, index);
    expect(pages.run(index, 70).hashesBetween(62, 66)).toEqual(Uint32Array.of(63, 64, 65, 66));
  });

  it.each([10, 63, 64])('has a gap if the entry after %i was applied without it', (index) => {
    const pages = new Pages();
    pages.run(0, index);
    const journal = pages.run(index + 1, 70);
    expect(journal.hashesBetween(index, 70)).toBeUndefined();
    expect(journal.hashesBetween(index + 1, 70)).toHaveLength(69 - index);
    expect(journal.hashesBetween(index + 1, 71)).toBeUndefined();
  });

  it('replaces a damaged open page, and has a gap there', () => {
    const pages = new Pages();
    pages.run(0, 10);
    pages.isDamaged = true;
    const journal = pages.run(10, 11);
    expect(journal.hashesBetween(9, 11)).toBeUndefined();
    expect(journal.hashesBetween(10, 11)).toEqual(Uint32Array.of(11));
  });

  it('overwrites its oldest page at its limit', () => {
    const pages = new Pages();
    expect(pages.run(0, JOURNAL_ENTRIES_MAX).hashesBetween(0, 1)).toEqual(Uint32Array.of(1));
    const journal = pages.run(JOURNAL_ENTRIES_MAX, JOURNAL_ENTRIES_MAX + 1);
    expect(journal.hashesBetween(0, 1)).toBeUndefined();
    expect(journal.hashesBetween(64, JOURNAL_ENTRIES_MAX + 1)).toHaveLength(JOURNAL_ENTRIES_MAX - 63);
    expect(pages.rows.size).toBe(1024);
  });
});

function appendTo({ store }: RingfoldNode, count: number): Promise<unknown> {
  const append = (id: string) => anAppend(id, [anEvent('noted', { text: '' })], { aggregateType: 'notes' });
  return Promise.all(
    Array.from({ length: count }, (_, at) => store.append(append(`customer-${at}`), anyCall)),
  );
}

const startCluster = () =>
  MemoryCluster.start({ nodes: 1, model, settings: { partitions: 1, mailboxRequestsMax: 5000 } });

describe('a feed', () => {
  it.each([300, 3000])('reads few rows of %i customers after a restart', async (count) => {
    await using cluster = await startCluster();
    const member = cluster.nodes[0]!;
    await appendTo(member.node, count);
    const cursor = cursorAt(member.node.partitions[0]!.appliedIndex);
    await appendTo(member.node, 3);
    await member.node.store.remove(aRemove('customer-9'), anyCall);
    await cluster.stop(member);
    await cluster.restart(member);
    await cluster.settled();
    const scope = new CountingScope(member.node.partitions[0]!, 'journal');
    expect(await catchUp(scope, cursor)).toHaveLength(4);
    expect(scope.rowCount).toBeLessThan(150);
  });

  it('uses the journal in both halves of a partition that was split while it was written to', async () => {
    await using cluster = await startCluster();
    const { node } = cluster.nodes[0]!;
    await appendTo(node, 100);
    const cursor = cursorAt(node.partitions[0]!.appliedIndex);
    await appendTo(node, 70);
    await node.admin.splitPartition({ partition: 0 });
    let appendCount = 70;
    for (; node.partitions.length < 2; appendCount++) await appendTo(node, 1);
    await cluster.settled();
    const scopes = node.partitions.map((partition) => new CountingScope(partition, 'journal'));
    const sent = await Promise.all(scopes.map((scope) => catchUp(scope, cursor)));
    expect(sent.flat()).toHaveLength(appendCount);
    expect(scopes.map(({ isJournalUsed }) => isJournalUsed)).toEqual([true, true]);
  });

  it('does not seek each customer when many have changed', async () => {
    await using cluster = await startCluster();
    const { node } = cluster.nodes[0]!;
    await appendTo(node, 1000);
    const cursor = cursorAt(node.partitions[0]!.appliedIndex);
    await appendTo(node, 300);
    const scope = new CountingScope(node.partitions[0]!, 'journal');
    expect(await catchUp(scope, cursor)).toHaveLength(300);
    expect(scope.isJournalUsed).toBe(true);
    expect(scope.scanCount).toBeLessThan(12);
  });

  it("scans what came with a replica's snapshot, and uses the journal from there", async () => {
    await using cluster = await startCluster();
    const { node } = cluster.nodes[0]!;
    const early = cursorAt(node.partitions[0]!.appliedIndex);
    await appendTo(node, 20);
    const joined = await cluster.add();
    await cluster.settled();
    await cluster.replicasAgree();
    const replica = joined.node.partitions[0]!;
    const late = cursorAt(replica.appliedIndex);
    await appendTo(cluster.leaderOf(0)!.node, 2);
    await cluster.replicasAgree();
    const scope = new CountingScope(replica, 'journal');
    expect(await catchUp(scope, early)).toHaveLength(22);
    expect(scope.isJournalUsed).toBe(false);
    expect(await catchUp(scope, late)).toHaveLength(2);
    expect(scope.isJournalUsed).toBe(true);
  });
});

it('a recovery finds a damaged page, and reports no loss', async () => {
  const hurt = new HurtStore(model);
  await hurt.use((node) => appendTo(node, 1));
  await hurt.damage(keysOf('customer-0').slot.journal(0));
  expect(verdictOf(await hurt.look())).toEqual({ healthy: false, lost: {} });
});
