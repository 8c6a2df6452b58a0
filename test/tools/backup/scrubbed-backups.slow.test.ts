import { cpSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { decodeHistories } from '../../../src/client/calls/encoded-histories.js';
import { customerDigest } from '../../../src/client/customer-digest.js';
import { decodeCommit, decodeFoldedState, decodeStoredValue } from '../../../src/codec/rows.js';
import { ANONYMOUS } from '../../../src/core/access/authentication-gate.js';
import type { CustomerHistory } from '../../../src/core/customer-store.js';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { hexText, utf8Text } from '../../../src/lib/binary/bytes.js';
import { streamOf } from '../../../src/partition/backup/backup-rows.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { diskStore } from '../../../src/tools/backup/files/disk-store.js';
import { isLockFile } from '../../../src/tools/backup/files/lock.js';
import { HISTORY_FORMAT, ROW_FORMAT } from '../../../src/tools/backup/format/manifest.js';
import { mergedHistories } from '../../../src/tools/backup/merge/merged-histories.js';
import { mergedRows } from '../../../src/tools/backup/merge/merged-rows.js';
import { removalsToApply } from '../../../src/tools/backup/removals/removals-to-apply.js';
import { openChain } from '../../../src/tools/backup/repository/repository.js';
import { scrubRepository } from '../../../src/tools/backup/scrub/scrub-repository.js';
import { verifyBackup } from '../../../src/tools/backup/verify/verify-backup.js';
import { run } from '../../support/command-line.js';
import { backUpInFormat1 } from '../../support/format-1-backups.js';
import * as jobs from '../../support/job-rounds.js';
import { ManualClock } from '../../support/manual-clock.js';
import { backupAdminOf, checkedRowsOf } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent, appendIdOf, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';
import { unpackedFiles } from '../../support/unpacked-backups.js';

const noting = (type: string, retain?: { maxCount: number }) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: { text: '' },
    events: { noted: { schema: z.strictObject({ text: z.string() }), fold: (_, { data }) => data } },
    ...(retain && { retain }),
  });
const model = createModel([noting('visits', { maxCount: 3 }), noting('notes')]);
const CUSTOMERS = ['person-ada', 'person-bo', 'person-cy'];
const signal = new AbortController().signal;

type Step =
  | { kind: 'append'; customerId: string; aggregateType: string; count: number }
  | { kind: 'remove'; customerId: string; aggregateType?: string | undefined }
  | { kind: 'value'; customerId: string; name: string; isDeleted?: boolean }
  | { kind: 'retain' }
  | { kind: 'backup'; isFull?: boolean }
  /** Erases the removals that the backup before the last `spared` ones has seen. */
  | { kind: 'scrub'; spared: number };

/** An event, a truncated state or a value. Its text occurs nowhere else. */
interface Item {
  customerId: string;
  /** Undefined for a value. */
  aggregateType?: string;
  /** The revision or version. */
  number: number;
  text: string;
}

interface Moment {
  name: string;
  atMs: number;
  items: Item[];
  appendIds: string[];
  removals: CustomerHistory[];
}

/** A node with its repository, and what the node had at each backup. */
class World {
  readonly moments: Moment[] = [];
  readonly #clock = new ManualClock();
  readonly #format: number;
  repository!: string;
  node!: RingfoldNode;
  #steps = 0;
  /** The removals that a scrub has erased. */
  erased: CustomerHistory[] = [];

  constructor(format: number) {
    this.#format = format;
  }

  async open(): Promise<this> {
    this.repository = await temporaryDirectory();
    this.node = await openTestNode({ settings: { partitions: 2 }, clock: this.#clock, model });
    return this;
  }

  async take(step: Step): Promise<void> {
    const { store, partitions } = this.node;
    const at = ++this.#steps;
    const appendId = appendIdOf(at);
    await this.#clock.advance(400);
    if (step.kind === 'append') {
      const { customerId, aggregateType, count } = step;
      const events = Array.from({ length: count }, (_, n) => anEvent('noted', { text: `<${at}.${n}>` }));
      await store.append(anAppend(customerId, events, { aggregateType, appendId }), anyCall);
    } else if (step.kind === 'value') {
      const value = step.isDeleted ? undefined : `<${at}>`;
      await store.write(aWrite(step.customerId, [{ name: step.name, value }], { appendId }), anyCall);
    } else if (step.kind === 'remove') {
      // Without an audit, a removal has the time of the first backup that has seen it.
      await store.remove(step, { ...anyCall, principal: ANONYMOUS });
    } else if (step.kind === 'retain') for (const partition of partitions) await jobs.retain(partition);
    else if (step.kind === 'backup') await this.#backUp(`backup-${at}`, step.isFull);
    else await this.scrub(this.repository, step.spared);
  }

  /** Returns the number of backups that were rewritten. */
  async scrub(location: string, spared = 0): Promise<number> {
    const moment = this.moments.at(-1 - spared);
    if (moment === undefined) return 0;
    let rewritten = 0;
    const { failures } = await scrubRepository({
      location,
      removedUntilMs: moment.atMs,
      signal,
      onWarning: (message) => expect.fail(message),
      onRewritten: () => rewritten++,
    });
    expect(failures).toEqual([]);
    this.erased.push(...moment.removals);
    return rewritten;
  }

  /** Every backup is good, and restores without what was removed. */
  async expectRestorable(repository: string): Promise<void> {
    for (const { name, items, appendIds } of this.moments) {
      const directory = join(repository, name);
      if (this.#format === ROW_FORMAT) await checkedRowsOf(directory);
      else await verifyBackup((await openChain(directory)).at(-1)!, () => undefined);
      const found = await restored(directory, false);
      expect(found.texts, name).toEqual(textsLeft(items, this.moments.at(-1)!.removals));
      expect(found.appendIds, name).toEqual(expect.arrayContaining(appendIds));
    }
  }

  /** Exactly the erased removals are gone from the files. */
  async expectErased(repository: string): Promise<void> {
    const all = [...(await unpackedFiles(repository)).values()].join('\n');
    const items = this.moments.flatMap((moment) => moment.items);
    for (const item of items) expect(all.includes(item.text), item.text).toBe(!isRemoved(item, this.erased));
    for (const id of CUSTOMERS)
      if (items.every((item) => item.customerId !== id || isRemoved(item, this.erased)))
        expect(all.includes(id), id).toBe(false);
    for (const { name, items } of this.moments)
      expect((await restored(join(repository, name), true)).texts, name).toEqual(
        textsLeft(items, this.erased),
      );
  }

  async #backUp(name: string, isFull = false): Promise<void> {
    const admin = backupAdminOf(() => this.node);
    const base = isFull ? undefined : this.moments.at(-1);
    const [directory, baseDirectory] = [
      join(this.repository, name),
      base && join(this.repository, base.name),
    ];
    if (this.#format === HISTORY_FORMAT) await backUpInFormat1(admin, directory, baseDirectory);
    else {
      const since = baseDirectory === undefined ? [] : ['--since', baseDirectory];
      const result = await run(['backup', directory, ...since], { adminAt: () => admin });
      expect(result.exitCode, result.stderr).toBe(0);
    }
    const [histories, removals]: [CustomerHistory[], CustomerHistory[]] = [[], []];
    for (const partition of [0, 1]) {
      for await (const piece of admin.snapshot({ partition }))
        histories.push(...decodeHistories(piece.histories));
      for await (const piece of admin.snapshot({ partition, removalsOnly: true }))
        removals.push(...decodeHistories(piece.histories));
    }
    const appendIds = histories.flatMap(({ events }) => events.map(({ appendId }) => hexText(appendId)));
    this.moments.push({
      name,
      atMs: this.#clock.nowMs(),
      items: histories.flatMap(itemsOf),
      appendIds,
      removals,
    });
  }
}

const textIn = (bytes: Uint8Array) => /<[\d.]+>/.exec(utf8Text(bytes))![0];
const textsOf = (items: readonly Item[]) =>
  items.map(({ customerId, text }) => `${customerId} ${text}`).sort();

function textsLeft(items: readonly Item[], removals: readonly CustomerHistory[]): string[] {
  return textsOf(items.filter((item) => !isRemoved(item, removals)));
}

function itemsOf({ customerId, events, values = [], earlierStates = [] }: CustomerHistory): Item[] {
  const item = (aggregateType: string, number: number, bytes: Uint8Array) => {
    return { customerId, aggregateType, number, text: textIn(bytes) };
  };
  return [
    ...earlierStates.map((one) => item(one.aggregateType, one.revision, one.state)),
    ...events.flatMap(({ aggregateType, revision, data, stateBefore }) => [
      ...(stateBefore === undefined ? [] : [item(aggregateType, revision - 1, stateBefore.state)]),
      item(aggregateType, revision, data),
    ]),
    ...values.map(({ version, value }) => ({ customerId, number: version, text: textIn(value) })),
  ];
}

function isRemoved(
  { customerId, aggregateType, number }: Item,
  removals: readonly CustomerHistory[],
): boolean {
  return removals.some(
    (history) =>
      hexText(history.customerDigest) === customerDigest(customerId) &&
      (aggregateType === undefined
        ? number <= (history.removedValueVersion ?? 0)
        : history.removals.some((one) => one.aggregateType === aggregateType && number <= one.lastRevision)),
  );
}

/** What a restore sends to its cluster. */
async function restored(directory: string, ignoreLedger: boolean) {
  const chain = await openChain(directory);
  const { read, close } = await removalsToApply({ chain, ignoreLedger, signal });
  const [items, appendIds]: [Item[], string[]] = [[], []];
  if (chain[0]!.manifest.format === HISTORY_FORMAT) {
    for await (const history of mergedHistories({ chain, removals: read?.() })) {
      items.push(...itemsOf(history));
      appendIds.push(
        ...[...history.events, ...history.removedAppends].map(({ appendId }) => hexText(appendId)),
      );
    }
  } else {
    for await (const rows of mergedRows({ chain, removals: read?.() })) {
      for (const row of rows) {
        const add = (bytes: Uint8Array) =>
          items.push({ customerId: streamOf(row).customerId, number: 0, text: textIn(bytes) });
        if (row.kind === 'commit') for (const { data } of decodeCommit(row.value).events) add(data);
        if (row.kind === 'cut') add(decodeFoldedState(row.value).state);
        if (row.kind === 'value') add(decodeStoredValue(row.value).value);
        if (row.kind === 'appendId') appendIds.push(hexText(row.key.subarray(-16)));
      }
    }
  }
  await close();
  return { texts: textsOf(items), appendIds };
}

const customerId = fc.constantFrom(...CUSTOMERS);
const aggregateType = fc.constantFrom('visits', 'notes');
const named = <const Kind extends string>(kind: Kind) => fc.constant(kind);
const weighted = (weight: number, arbitrary: fc.Arbitrary<Step>) => ({ weight, arbitrary });
const anyStep = fc.oneof(
  weighted(
    6,
    fc.record({ kind: named('append'), customerId, aggregateType, count: fc.constantFrom(1, 2, 20) }),
  ),
  weighted(
    3,
    fc.record({
      kind: named('remove'),
      customerId,
      aggregateType: fc.option(aggregateType, { nil: undefined, freq: 2 }),
    }),
  ),
  weighted(
    4,
    fc.record({
      kind: named('value'),
      customerId,
      name: fc.constantFrom('cart', 'code'),
      isDeleted: fc.constantFrom(false, false, true),
    }),
  ),
  weighted(2, fc.record({ kind: named('retain') })),
  weighted(4, fc.record({ kind: named('backup'), isFull: fc.constantFrom(false, false, false, true) })),
  weighted(1, fc.record({ kind: named('scrub'), spared: fc.nat(2) })),
);

const [ADA, BO, CY] = CUSTOMERS as [string, string, string];
const STORY: Step[] = [
  ...CUSTOMERS.flatMap((customerId): Step[] => [
    { kind: 'append', customerId, aggregateType: 'visits', count: 20 },
    { kind: 'append', customerId, aggregateType: 'visits', count: 2 },
    { kind: 'append', customerId, aggregateType: 'notes', count: 1 },
  ]),
  { kind: 'value', customerId: ADA, name: 'cart' },
  { kind: 'retain' },
  { kind: 'backup' },
  { kind: 'append', customerId: ADA, aggregateType: 'notes', count: 1 },
  { kind: 'backup' },
  { kind: 'remove', customerId: ADA },
  { kind: 'remove', customerId: BO },
  { kind: 'append', customerId: BO, aggregateType: 'notes', count: 1 },
  { kind: 'remove', customerId: CY, aggregateType: 'visits' },
  { kind: 'backup', isFull: true },
];

afterEach(() => void vi.restoreAllMocks());

/** Calls back after every change to a file, other than a lock. */
function onEveryFileOperation(callback: () => void): void {
  const watched = async <Result>(operation: () => Promise<Result>) => {
    const result = await operation();
    callback();
    return result;
  };
  const { create, deleteFile } = diskStore;
  vi.spyOn(diskStore, 'deleteFile').mockImplementation((file) =>
    isLockFile(basename(file)) ? deleteFile(file) : watched(() => deleteFile(file)),
  );
  vi.spyOn(diskStore, 'create').mockImplementation(async (file) => {
    if (isLockFile(basename(file))) return await create(file);
    const writer = await watched(() => create(file));
    return {
      write: (bytes) => watched(() => writer.write(bytes)),
      commit: () => watched(() => writer.commit()),
      discard: () => writer.discard(),
    };
  });
}

describe.each([HISTORY_FORMAT, ROW_FORMAT])('backups of format %i', (format) => {
  it('restore without later removals, and a scrub erases exactly those that are due', async () => {
    await fc.assert(
      fc.property(fc.array(anyStep, { minLength: 15, maxLength: 40, size: 'max' }), async (steps) => {
        const world = await new World(format).open();
        try {
          for (const step of [...steps, { kind: 'backup' } as const]) await world.take(step);
          await world.expectRestorable(world.repository);
          await world.expectErased(world.repository);
          await world.scrub(world.repository);
          await world.expectRestorable(world.repository);
          await world.expectErased(world.repository);
        } finally {
          await world.node.close();
        }
      }),
      { numRuns: times(3, 300), endOnFailure: true },
    );
  }, 600_000);

  it('stay good when a scrub is killed after any file operation, and the next scrub finishes', async () => {
    const world = await new World(format).open();
    onTestFinished(() => world.node.close());
    for (const step of STORY) await world.take(step);
    const copies = await temporaryDirectory();
    const states: string[] = [];
    onEveryFileOperation(() => {
      states.push(join(copies, `${states.length}`));
      // The locks of a killed process expire; those of this one would not.
      cpSync(world.repository, states.at(-1)!, {
        recursive: true,
        filter: (path) => !isLockFile(basename(path)),
      });
    });
    expect(await world.scrub(world.repository)).toBe(2);
    vi.restoreAllMocks();
    expect(states.length).toBeGreaterThan(20);
    for (const state of states) {
      await world.expectRestorable(state);
      await world.scrub(state);
      await world.expectErased(state);
      expect(readdirSync(state, { recursive: true }).sort()).toEqual(
        readdirSync(world.repository, { recursive: true }).sort(),
      );
      rmSync(state, { recursive: true });
    }
  });
});
