import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { writeText } from '../../../src/tools/backup/files/files.js';
import { MANIFEST_FILE, manifestText } from '../../../src/tools/backup/format/manifest.js';
import { readRepository, startOf } from '../../../src/tools/backup/repository/repository.js';
import { scheduledBackupName } from '../../../src/tools/backup/repository/scheduled-backup-name.js';
import { BackedUpNode } from '../../support/backed-up-node.js';
import { backupsIn } from '../../support/backup-repository.js';
import { collect } from '../../support/collect.js';
import { checkedRowsOf } from '../../support/node-backups.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';
import { filesWith } from '../../support/unpacked-backups.js';

const CUSTOMERS = ['ana', 'ben', 'cid'];
const DAY_MS = 24 * 60 * 60 * 1000;

/** The origin is side 0, and its clone side 1. */
type Side = 0 | 1;

type Step = { side: Side } & (
  | { kind: 'append' | 'put' | 'remove' | 'redact'; customerId: string }
  | { kind: 'backup'; prunes?: boolean; scrubs?: boolean; declares?: boolean }
  | { kind: 'scrub' | 'full' }
);

/** The customer of each event and value, by its text. A text occurs once. */
type Contents = Map<string, string>;

interface Taken {
  side: Side;
  contents: Contents;
}

const exitCodeOfScrub = (stderr: string) => (stderr.includes('has removed was left') ? 7 : 0);

class World implements AsyncDisposable {
  readonly #repository: string;
  readonly #nodes: readonly [BackedUpNode, BackedUpNode];
  readonly #taken = new Map<string, Taken>();
  /** By side: the texts that it has removed or redacted, and the customers that it has removed. */
  readonly #erased = [new Set<string>(), new Set<string>()] as const;
  readonly #removed = [new Set<string>(), new Set<string>()] as const;
  /** By backup: the texts that a declared successor was entitled to scrub from it. */
  readonly #handedOver = new Map<string, Set<string>>();
  readonly #haveDeclared = new Set<Side>();
  #successor: Side | undefined;
  #texts = 0;

  constructor(repository: string, nodes: readonly [BackedUpNode, BackedUpNode]) {
    this.#repository = repository;
    this.#nodes = nodes;
  }

  async clone(): Promise<void> {
    for (const customerId of CUSTOMERS) await this.take({ side: 0, kind: 'append', customerId });
    await this.take({ side: 0, kind: 'put', customerId: CUSTOMERS[0]! });
    await this.take({ side: 0, kind: 'backup' });
    await this.#nodes[1].must('restore', ...this.#taken.keys());
    await this.take({ side: 1, kind: 'backup' });
  }

  async take(step: Step): Promise<void> {
    const { side } = step;
    const node = this.#nodes[side];
    const { client } = node;
    const text = `<text ${++this.#texts}>`;
    switch (step.kind) {
      case 'append':
        return void (await client.append(step.customerId, { type: 'tagged', data: { tag: text } }));
      case 'put':
        return void (await client.values.put(step.customerId, 'cart', text));
      case 'remove':
        for (const { contents } of [...this.#taken.values(), { contents: await contentsOf(node) }])
          for (const [text, customerId] of contents)
            if (customerId === step.customerId) this.#erased[side].add(text);
        this.#removed[side].add(step.customerId);
        return void (await client.remove(step.customerId));
      case 'redact': {
        const [event] = await eventsOf(node, step.customerId);
        if (event === undefined) return;
        this.#erased[side].add(event.text);
        return void (await client.redact(step.customerId, event.revision, 'tag'));
      }
      case 'scrub': {
        const { exitCode, stderr } = await node.run(
          'backup',
          'scrub',
          this.#repository,
          '--removed-before',
          '0s',
        );
        expect(exitCode, stderr).toBe(exitCodeOfScrub(stderr));
        return await this.#afterScrub();
      }
      case 'full': {
        // Only a new chain makes the older ones unneeded.
        const directory = join(this.#repository, scheduledBackupName(Date.now()));
        await node.must('backup', directory);
        if (this.#successor !== side) this.#successor = undefined;
        return await this.#record(directory, side);
      }
      case 'backup':
        return await this.#backUp(step);
    }
  }

  async expectRestorable(): Promise<void> {
    const { stdout } = await this.#nodes[0].must('backup', 'list', this.#repository, '--json');
    for (const line of stdout.trim().split('\n')) {
      const { directory, state } = JSON.parse(line);
      expect(state, directory).toBe('whole');
      const { side, contents } = this.#taken.get(directory)!;
      await using target = await BackedUpNode.start({ partitions: 1 });
      expect((await target.must('restore', directory, '--ignore-ledger')).stderr).not.toContain('Warning');
      const found = [...(await contentsOf(target)).keys()];
      const owed = [...contents.keys()].filter(
        (text) => !this.#erased[side].has(text) && !this.#handedOver.get(directory)!.has(text),
      );
      expect(found, directory).toEqual(expect.arrayContaining(owed));
      expect([...contents.keys()], directory).toEqual(expect.arrayContaining(found));
    }
  }

  /** A scrub that did nothing would pass the other checks. */
  async expectErasable(): Promise<void> {
    for (const side of [0, 1] as const) await this.take({ side, kind: 'backup' });
    await this.take({ side: 0, kind: 'scrub' });
    for (const directory of await backupsIn(this.#repository))
      for (const text of this.#erased[this.#taken.get(directory)!.side])
        expect(await filesWith(directory, text), text).toEqual([]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.#nodes) await node[Symbol.asyncDispose]();
  }

  async #backUp({ side, prunes, scrubs, declares }: Extract<Step, { kind: 'backup' }>): Promise<void> {
    const node = this.#nodes[side];
    if (prunes) await this.#ageBackups();
    const before = await backupsIn(this.#repository);
    const { exitCode, stderr } = await node.run(
      'backup',
      this.#repository,
      '--once',
      ...(prunes ? ['--keep', '1h'] : []),
      ...(scrubs ? ['--scrub-after', '0s'] : []),
      ...(declares ? ['--successor-of', this.#nodes[1 - side]!.id] : []),
    );
    const isRefused = declares && this.#successor !== side && this.#haveDeclared.has(side);
    expect(exitCode, stderr).toBe(isRefused ? 2 : exitCodeOfScrub(stderr));
    if (this.#successor !== side) this.#successor = declares && !isRefused ? side : undefined;
    if (declares) this.#haveDeclared.add(side);

    const after = await backupsIn(this.#repository);
    const made = after.filter((directory) => !before.includes(directory));
    expect(made).toHaveLength(1);
    await this.#record(made[0]!, side);
    if (this.#successor !== side)
      expect(after).toEqual(
        expect.arrayContaining(before.filter((one) => this.#taken.get(one)!.side !== side)),
      );
    if (scrubs) await this.#afterScrub();
  }

  async #record(directory: string, side: Side): Promise<void> {
    this.#taken.set(directory, { side, contents: await contentsOf(this.#nodes[side]) });
    this.#handedOver.set(directory, new Set());
    await checkedRowsOf(directory);
  }

  async #afterScrub(): Promise<void> {
    for (const directory of await backupsIn(this.#repository)) await checkedRowsOf(directory);
    const successor = this.#successor;
    if (successor === undefined) return;
    for (const [directory, { side, contents }] of this.#taken)
      for (const [text, customerId] of side === successor ? [] : contents)
        if (this.#erased[successor].has(text) || this.#removed[successor].has(customerId))
          this.#handedOver.get(directory)!.add(text);
  }

  async #ageBackups(): Promise<void> {
    for (const backup of (await readRepository(this.#repository)).backups) {
      const startedAt = new Date(startOf(backup) - DAY_MS).toISOString();
      await writeText(join(backup.directory, MANIFEST_FILE), manifestText({ ...backup.manifest, startedAt }));
    }
  }
}

/** Returns the events that are not redacted. */
async function eventsOf({ client }: BackedUpNode, customerId: string) {
  if ((await client.get(customerId)).status !== 'found') return [];
  return (await collect(client.read(customerId)))
    .map(({ revision, data }) => ({ revision, text: (data as { tag: string }).tag }))
    .filter(({ text }) => text.startsWith('<'));
}

async function contentsOf(node: BackedUpNode): Promise<Contents> {
  const contents: Contents = new Map();
  for (const customerId of CUSTOMERS) {
    for (const { text } of await eventsOf(node, customerId)) contents.set(text, customerId);
    for (const { value } of await node.client.values.list(customerId))
      contents.set(String(value), customerId);
  }
  return contents;
}

const side = fc.constantFrom<Side>(0, 1);
const sometimes = fc.constantFrom(false, false, false, true);
const anyStep: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 7,
    arbitrary: fc.record({
      side,
      kind: fc.constantFrom('append', 'append', 'put', 'remove', 'redact', 'redact'),
      customerId: fc.constantFrom(...CUSTOMERS),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      side,
      kind: fc.constant('backup'),
      prunes: sometimes,
      scrubs: fc.boolean(),
      declares: sometimes,
    }),
  },
  { weight: 2, arbitrary: fc.record({ side, kind: fc.constantFrom('scrub', 'full') }) },
);

it('a cluster and its clone lose nothing to each other in one repository', async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { minLength: 20, maxLength: 30, size: 'max' }), async (steps) => {
      await using world = new World(await temporaryDirectory(), [
        await BackedUpNode.start(),
        await BackedUpNode.start(),
      ]);
      await world.clone();
      for (const step of steps) await world.take(step);
      await world.expectRestorable();
      await world.expectErasable();
    }),
    { numRuns: times(2, 150), endOnFailure: true },
  );
}, 3_600_000);
