/** What must hold for the shop of each release, wherever this version finds it. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import type { StartNodeOptions } from '../../src/embedded.js';
import type { Hook } from '../features/webhooks/connected-shop.js';
import { collect } from '../support/collect.js';
import { patiently } from '../support/wait-until.js';
import { FILES } from './freezing/archive.js';
import {
  answersOf,
  awaitSegments,
  FIRST_APPEND_ID,
  IDA,
  METER,
  modelFilesOf,
  order,
  SINCE,
  tagged,
  WEBHOOK_SECRETS,
  WISHES,
} from './freezing/shop.js';
import type { RecordOf } from './frozen-stores.js';
import { OpenedStore, stubEnvironment } from './opened-store.js';

/** The id of Ana's person, which is that of her oldest customer. */
const ANA = 'ana-at-the-till';
const IMPORTED_BUYERS = ['ines@example.com', 'lev@example.com'];

export class FrozenShop {
  readonly #level: number;
  readonly #record: RecordOf<'shop'>;
  readonly #importedAgain = new WeakSet<OpenedStore>();

  constructor(level: number, record: RecordOf<'shop'>) {
    this.#level = level;
    this.#record = record;
    stubEnvironment(WEBHOOK_SECRETS);
  }

  open(options: StartNodeOptions): Promise<OpenedStore> {
    return OpenedStore.open({ ...options, model: modelFilesOf(this.#level) }, this.#record.tokens?.root);
  }

  /** Opens three nodes. They come back at other addresses, which they learn from the first one. */
  async openCluster(dataDirOf: (number: number) => string): Promise<OpenedStore[]> {
    const first = await this.open({ dataDir: dataDirOf(0) });
    const stores = [first];
    for (const number of [1, 2])
      stores.push(await this.open({ dataDir: dataDirOf(number), join: [first.node.gossipAddress] }));
    return stores;
  }

  /** Checks the store that the release has left, before and after `ringfold upgrade`, and then writes to it. */
  async expectTakenOver(store: OpenedStore): Promise<void> {
    await this.expectAnswers(store);
    await this.#expectPositions(store.client);
    await this.#expectRepeatsAddNothing(store);
    await store.upgrade();
    await this.expectAnswers(store);
    await this.#expectAccounts(store);
    if (this.#level >= SINCE.consumers) await expectConsumerContinues(store.client);
    await this.#expectWrites(store);
  }

  /** Restores the newest backup in the archive's root into a new node. */
  async restore(root: string, { withRemovals }: { withRemovals: boolean }): Promise<OpenedStore> {
    const backups = join(root, FILES.backups);
    const names = readdirSync(backups).filter((name) => /^(\d{4}-|incremental$)/.test(name));
    const list = join(root, 'removals.jsonl');
    writeFileSync(list, this.#record.removals!);
    const store = await this.open({ partitions: 2 });
    await store.run([
      'restore',
      join(backups, names.sort().at(-1)!),
      ...(withRemovals ? ['--removals', list] : []),
    ]);
    return store;
  }

  /** Adds a backup of the release's directory to the chain in the archive's root, and restores it. */
  async expectBackupsContinued(root: string, dataDir: string): Promise<void> {
    const source = await this.open({ dataDir });
    const backups = join(root, FILES.backups);
    await source.run(['backup', backups, '--once']);
    const { stdout } = await source.run(['backup', 'list', backups, '--json']);
    expect(stdout.match(/"incremental":true/g)).toHaveLength(2);
    await this.expectAnswers(await this.restore(root, { withRemovals: false }));
  }

  /** The earliest backups hold only the customers' histories and values. */
  async expectRestored(store: OpenedStore): Promise<void> {
    await this.expectAnswers(store);
    await this.#expectRepeatsAddNothing(store);
    if (this.#level >= SINCE.rowBackups) {
      await this.#expectAccounts(store);
      await expectConsumerContinues(store.client);
      await awaitSegments(store.client);
      const events = await collect(store.client.read(ANA, { aggregate: '$segments' }));
      // The restored cluster compares by meaning. If the release did too, the backup already has the entry.
      const cause = this.#level < SINCE.comparisonsByMeaning ? 'restore' : 'definition';
      expect(events.filter(({ data }) => Object(data).segment === 'ana')).toMatchObject([
        { type: 'backfill-entered', data: { cause } },
      ]);
    }
    await this.#expectWrites(store);
  }

  async expectAnswers(store: OpenedStore): Promise<void> {
    const { client } = store;
    const { customerIds, answers: frozen } = this.#record;
    const answers = this.#importedAgain.has(store) ? withIdentifiedBuyers(frozen) : frozen;
    if (this.#level >= SINCE.segments) await patiently(() => awaitSegments(client));
    const given = await patiently(() => answersOf(client, this.#level, customerIds));
    expect(given).toMatchObject(answers);
    // Only the states of the earliest releases, and a segment's members, have gained fields since.
    if (this.#level >= SINCE.persons) expect({ ...given, members: answers.members }).toEqual(answers);
    const retry = await client.append('ana', order('A-1', 1000), { appendId: FIRST_APPEND_ID });
    expect(retry).toMatchObject({ repeated: true });
  }

  async #expectPositions(client: Client): Promise<void> {
    const { checkpoint, sessionToken } = this.#record;
    const missed = [];
    for await (const item of client.subscribe({ from: { checkpoint } })) {
      if (item.kind === 'caughtUp') break;
      missed.push(item.event.data);
    }
    expect(missed).toEqual([{ tag: 'after the checkpoint' }]);
    expect(await client.get('ben', { sessionToken })).toMatchObject({ status: 'found', revision: 2n });
  }

  async #expectRepeatsAddNothing(store: OpenedStore): Promise<void> {
    for (const text of this.#record.files)
      expect(await store.import(text)).toMatchObject({ events: 0, correctedEvents: 0 });
    this.#importedAgain.add(store);
    for (const hook of this.#record.hooks.filter((hook) => !this.#bringsInternalId(hook)))
      expect(await store.send(hook[0], hook), hook[1]).toBe('unchanged');
    await this.expectAnswers(store);
  }

  #bringsInternalId([, topic]: Hook): boolean {
    return this.#level < SINCE.internalOrderIds && topic.startsWith('order');
  }

  async #expectAccounts({ node, admin }: OpenedStore): Promise<void> {
    const { tokens } = this.#record;
    if (tokens === undefined) return;
    expect((await admin.access.list()).map(({ name }) => name)).toEqual(['reader', 'root']);
    await using stranger = connect(node.address);
    await expect(stranger.get('ana')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    await using reader = connect({ address: node.address, token: tokens.reader });
    expect(await reader.get('ana')).toMatchObject({ status: 'found' });
    await expect(reader.append('ana', tagged('no'))).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  }

  async #expectWrites(store: OpenedStore): Promise<void> {
    const { client } = store;
    const { earlyExport, hooks } = this.#record;
    for (const hook of hooks) if (this.#bringsInternalId(hook)) await expectOnlyIdAdded(store, hook);
    expect(await client.append('ben', order('B-1', 500), { expected: 2n })).toMatchObject({
      firstRevision: 3n,
    });
    expect(await client.find('order', 'B-1').toArray()).toMatchObject([{ customerId: 'ben' }]);
    await client.values.put('ana', 'cart', { items: 3 });
    expect(await client.values.get('ana', 'cart')).toMatchObject({ value: { items: 3 } });
    if (earlyExport !== undefined) await expectOnlyRemovedLinesReturn(store, earlyExport);
    await expectLedgerTakesOver(client, this.#level >= SINCE.persons);
    if (this.#level >= SINCE.segments) await expectSegmentsContinue(client);
    if (this.#level >= SINCE.persons) await expectRemovalCoversGuest(client);
    if (this.#level >= SINCE.reports) await expectReportsContinue(client);
  }
}

/** The releases imported these buyers without `--identify`. Another import makes each one's address its identifier. */
function withIdentifiedBuyers(answers: Record<string, unknown>): Record<string, unknown> {
  const streams = (answers.streams as { customerId: string; aggregate: string }[]).map((stream) => {
    const { customerId, aggregate } = stream;
    if (aggregate !== '$identity' || !IMPORTED_BUYERS.includes(customerId)) return stream;
    const identifier = expect.objectContaining({ kind: 'email', value: customerId });
    const events = [{ type: 'began' }, { type: 'identifier-added', data: identifier }];
    return {
      ...stream,
      status: 'found',
      state: expect.anything(),
      events: events.map((event) => expect.objectContaining(event)),
    };
  });
  return { ...answers, streams };
}

/**
 * The consumer gets only the event that it has not had, with its state. Its timer fires, its parked event
 * waits, and its filter can grow.
 */
async function expectConsumerContinues(client: Client): Promise<void> {
  const [delivered, reminded]: [unknown[], string[]] = [[], []];
  await using _consumer = client.consume(
    'wishes',
    {
      ...WISHES,
      aggregates: ['wishlist', 'activity'],
      onFailure: 'park',
      onTimer: ({ customerId }) => void reminded.push(customerId),
    },
    ({ customerId, data }, { state }) => void delivered.push({ customerId, data, state }),
  );
  await expect.poll(() => delivered).not.toEqual([]);
  await expect.poll(() => reminded).toEqual(['ana']);
  await expect
    .poll(() => client.consumers.list())
    .toMatchObject([
      {
        appendsBehind: 0,
        parked: 1,
        events: [{ customerId: 'pat', message: expect.stringContaining('out of stock') }],
      },
    ]);
  expect(delivered).toEqual([{ customerId: 'ana', data: { sku: 'f' }, state: 5 }]);
  await client.append('ben', { type: 'page-viewed', data: {} }, { aggregate: 'activity' });
  await expect.poll(() => delivered.slice(1)).toMatchObject([{ customerId: 'ben' }]);
}

/** The first repeat of an order's webhook records the vendor's id, if the release has left it out. No sum changes. */
async function expectOnlyIdAdded(store: OpenedStore, hook: Hook): Promise<void> {
  const { client } = store;
  const { id, name, number } = Object(hook[2]);
  const { customerId } = (await client.find('order', name ?? number).toArray())[0]!;
  const { state, revision } = Object(await client.get(customerId));
  for (const result of ['stored', 'unchanged']) expect(await store.send(hook[0], hook)).toBe(result);
  expect(await collect(client.read(customerId, { fromRevision: revision + 1n }))).toMatchObject([
    { type: 'order-reported', metadata: { orderReference: `id:${id}` } },
  ]);
  expect(Object(await client.get(customerId)).state).toEqual(state);
}

/** Max's line was truncated, and still counts in his state. Moe's was removed. */
async function expectOnlyRemovedLinesReturn(store: OpenedStore, earlyExport: string): Promise<void> {
  const { state } = Object(await store.client.get('max', METER));
  await store.import(earlyExport, '--on-removed', 'restore');
  expect(await store.client.getMany(['max', 'moe'], METER)).toMatchObject([
    { state },
    { state: { count: 1 } },
  ]);
}

/** A report finds the order that a plain append has stored. */
async function expectLedgerTakesOver(client: Client, isLinked: boolean): Promise<void> {
  if (!isLinked) await client.link('ana', 'ana-at-the-till');
  const order = { id: 'T-1', currency: 'EUR', totalMinor: 250, itemCount: 1 };
  const report = { source: 'till', customerId: 'ana', asOf: new Date(), order };
  const { customerId, events } = await patiently(() => client.report(report));
  expect(customerId).toBe('ana-at-the-till');
  expect(events.map(({ type }) => type)).not.toContain('order-placed');
  expect(await client.person('ana')).toMatchObject({
    state: { orders: { placed: 2 }, spend: { EUR: { placedMinor: 1250 } } },
  });
}

/** Ben's first order is the only true change. Nobody else enters or leaves because the software has changed. */
async function expectSegmentsContinue(client: Client): Promise<void> {
  await awaitSegments(client);
  const changes = [];
  for (const id of ['ana', 'ana-at-the-till', 'ben', 'eva', 'gus'])
    for await (const { type, data } of client.read(id, { aggregate: '$segments' }))
      if (/entered|left/.test(type)) changes.push(`${id} ${type} ${Object(data).segment}`);
  expect(changes.toSorted()).toEqual([
    `${ANA} backfill-entered ana`,
    `${ANA} backfill-entered buyers`,
    'ben entered buyers',
  ]);
}

async function expectRemovalCoversGuest(client: Client): Promise<void> {
  const person = await client.person({ email: IDA.email });
  const { customerIds } = await patiently(() => client.persons.remove(person!));
  expect(customerIds.toSorted()).toEqual(['ida', IDA.email]);
}

/** A statement from before the stored one changes nothing, and the order gets the payment that has waited. */
async function expectReportsContinue(client: Client): Promise<void> {
  const origin = { source: 'shop', email: 'eva@example.com', asOf: '2026-03-01T10:00:00Z' };
  await client.report({ ...origin, profile: { name: 'Eve', traits: { plan: 'trial' } } });
  const order = { id: 'E-1', currency: 'EUR', totalMinor: 700, itemCount: 1, paidMinor: 700 };
  await client.report({ ...origin, order });
  expect(await client.person('eva')).toMatchObject({
    state: {
      profile: { name: 'Eva', traits: { plan: 'gold' } },
      spend: { EUR: { placedMinor: 700, paidMinor: 700 } },
    },
  });
}
