/** A release writes a shop's data. This version must then give the same answers, also to that release's programs. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Client } from '../../src/client/index.js';
import * as currentLibrary from '../../src/client/index.js';
import { FEATURE_LEVEL, FEATURE_LEVELS } from '../../src/core/feature-levels.js';
import { collect } from '../support/collect.js';
import { installedPostgres, PostgresServer } from '../support/postgres-server.js';
import { Release, type ReleaseName } from '../support/releases.js';
import {
  finished,
  type NodeProcess,
  spawnRingfold,
  startRingfold,
  succeed,
} from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { patiently } from '../support/wait-until.js';

type Library = typeof currentLibrary;

const CUSTOMERS = ['ana', 'ana-at-the-till', 'ben', 'eva', 'gus'];
const AGGREGATES = ['customer', 'activity', '$identity'];
const FIRST_APPEND_ID = '0b7f5c1e-3a52-4c0d-9d55-6f1c2b9e8a01';
const GUS = { customerId: 'gus', email: 'gus@example.com' };
const IDA = { customerId: 'ida', email: 'ida@example.com' };

const postgres = installedPostgres();

const order = (orderId: string, amountMinor: number) => ({
  type: 'order-placed',
  data: { orderId, itemCount: 1, total: { amountMinor, currency: 'EUR' } },
});

/**
 * Uses each kind of stored data that the release's client knows. Returns a subscription's checkpoint from before the last
 * event.
 */
async function fill(client: Client, release: Release): Promise<string> {
  const comparesByMeaning = (await client.featureLevel()) >= FEATURE_LEVELS.meanings;
  if (release.featureLevel >= FEATURE_LEVELS.ledger) await reportEva(client);
  await client.append('ana', order('A-1', 1000), { appendId: FIRST_APPEND_ID });
  await client.append('ana', { type: 'registered', data: { name: 'Ana', email: 'ana@example.com' } });
  await client.identify({ customerId: 'ana', email: 'ana@example.com', anonymous: 'laptop' });
  await client.append('ana', { type: 'page-viewed', data: { path: '/shoes' } }, { aggregate: 'activity' });
  await client.append('ana-at-the-till', order('T-1', 250));
  await client.link('ana', 'ana-at-the-till', { evidence: 'loyalty card' });
  await client.values.put('ana', 'cart', { items: 2 });
  await client.append('ben', { type: 'note-added', data: { text: 'a secret' } });
  await client.redact('ben', 0, 'data.text', { with: 'removed' });
  await client.identify(GUS);
  await client.append('gus', order('G-1', 99));
  await client.persons.remove((await client.person('gus'))!);
  // The third release keeps an imported guest apart from the account with its address.
  await client.append(IDA.email, { type: 'email-changed', data: { email: IDA.email } });
  await client.identify(IDA);
  // The third release compares addresses by their letters.
  await client.segments.define('ana', { state: 'profile.email', eq: 'Ana@Example.com' });
  await client.segments.define('buyers', { did: 'order-placed' });
  await expect.poll(() => client.segments.get('buyers')).toMatchObject({ status: 'live', count: 1 });
  await expect
    .poll(() => client.segments.get('ana'))
    .toMatchObject({ status: 'live', count: comparesByMeaning ? 1 : 0 });

  const subscription = client.subscribe({ from: 'beginning' });
  for await (const item of subscription) if (item.kind === 'caughtUp') break;
  await client.append('ben', { type: 'tagged', data: { tag: 'after the checkpoint' } });
  return subscription.checkpoint;
}

/** Stores a dated profile with a trait, and a payment that waits for its order. */
async function reportEva(client: Client): Promise<void> {
  const origin = { customerId: 'eva', email: 'eva@example.com', asOf: '2026-03-02T10:00:00Z' };
  const profile = { name: 'Eva', traits: { plan: 'gold' }, consents: { newsletter: true } };
  await client.report({ ...origin, source: 'shop', profile });
  const payment = { id: 'pay-1', orderId: 'E-1', currency: 'EUR', amountMinor: 700 };
  await client.report({ ...origin, source: 'bank', payment });
}

/** A statement from before the stored one changes nothing, and the order gets the payment that has waited. */
async function expectReportsContinue({ address }: NodeProcess): Promise<void> {
  await using client = currentLibrary.connect({ address });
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

/** Returns plain data, because each release's client has its own classes. */
async function answersOf(client: Client): Promise<unknown> {
  const streamOf = async (customerId: string, aggregate: string) => {
    const { status, state } = (await client.get(customerId, { aggregate })) as {
      status: string;
      state?: unknown;
    };
    const events = await collect(client.read(customerId, { aggregate }));
    return {
      status,
      state,
      events: events.map(({ revision, type, data, appendId, occurredAt }) => [
        revision,
        type,
        data,
        appendId,
        occurredAt,
      ]),
    };
  };
  return structuredClone({
    streams: await Promise.all(
      CUSTOMERS.flatMap((id) => AGGREGATES.map((aggregate) => streamOf(id, aggregate))),
    ),
    person: await client.person({ email: 'ana@example.com' }),
    cart: (await client.values.get('ana', 'cart'))?.value,
    found: (await client.find('order', 'T-1').toArray()).map(({ customerId }) => customerId),
    members: await collect(client.segments.members('buyers')),
    isBuyer: (await client.segmentsOf('ana-at-the-till')).includes('buyers'),
    latest: (await collect(client.read('ana', { direction: 'backwards', limit: 1 }))).map(({ type }) => type),
    gus: (await client.identify(GUS, { passive: true, dryRun: true })).status,
  });
}

async function expectAnswers(
  { connect }: Library,
  { address }: NodeProcess,
  expected: unknown,
): Promise<void> {
  await using client = connect({ address });
  await expect.poll(() => client.segments.get('buyers')).toMatchObject({ status: 'live' });
  expect(await patiently(() => answersOf(client))).toEqual(expected);
  const retry = await client.append('ana', order('A-1', 1000), { appendId: FIRST_APPEND_ID });
  expect(retry).toMatchObject({ repeated: true });
}

/** Starts a node of the release, and fills it through the release's client. */
async function releasedNode(release: Release, args: readonly string[] = []) {
  const directory = await temporaryDirectory();
  const node = await startRingfold(directory, {
    args: ['--partitions', '4', ...args],
    wrapper: release.wrapper,
  });
  const library = await release.client();
  await using client = library.connect({ address: node.address });
  const checkpoint = await fill(client, release);
  const answers = await answersOf(client);
  expect(answers).toMatchObject({
    person: { id: 'ana', state: { orders: { placed: 2 } } },
    cart: { items: 2 },
    found: ['ana-at-the-till'],
    members: [{ personId: 'ana' }],
    isBuyer: true,
    gus: 'suppressed',
  });
  await using current = currentLibrary.connect({ address: node.address });
  expect(await answersOf(current)).toEqual(answers);
  return { node, directory, library, checkpoint, answers };
}

async function expectLedgerTakesOver({ address }: NodeProcess): Promise<void> {
  await using client = currentLibrary.connect({ address });
  const report = {
    source: 'till',
    customerId: 'ana',
    asOf: new Date(),
    order: { id: 'T-1', currency: 'EUR', totalMinor: 250, itemCount: 1 },
  };
  const { customerId, events } = await patiently(() => client.report(report));
  expect(customerId).toBe('ana-at-the-till');
  expect(events.map(({ type }) => type)).not.toContain('order-placed');
  expect(await client.person('ana')).toMatchObject({
    state: { orders: { placed: 2 }, spend: { EUR: { placedMinor: 1250 } } },
  });

  // A true change shows that the segment is being evaluated.
  await client.append('ben', order('B-1', 500));
  await expect.poll(() => client.segments.get('buyers')).toMatchObject({ status: 'live', count: 2 });
  const changes = [];
  for (const id of CUSTOMERS)
    for await (const { type, data } of client.read(id, { aggregate: '$segments' }))
      if (/entered|left/.test(type)) changes.push(`${id} ${type} ${Object(data).segment}`);
  expect(changes.toSorted()).toEqual([
    'ana backfill-entered ana',
    'ana backfill-entered buyers',
    'ben entered buyers',
  ]);
}

async function expectRemovalCoversGuest({ address }: NodeProcess): Promise<void> {
  await using client = currentLibrary.connect({ address });
  const person = await client.person({ email: IDA.email });
  const { customerIds } = await patiently(() => client.persons.remove(person!));
  expect(customerIds.toSorted()).toEqual(['ida', IDA.email]);
}

async function expectTakenOver(release: Release, args: readonly string[]): Promise<void> {
  const released = await releasedNode(release, args);
  await released.node.kill('SIGKILL');
  const node = await startRingfold(released.directory, { args });
  for (const library of [currentLibrary, released.library])
    await expectAnswers(library, node, released.answers);

  await succeed(['upgrade', '--control', node.controlAddress]);
  await using client = released.library.connect({ address: node.address });
  await expect.poll(() => client.featureLevel()).toBe(FEATURE_LEVEL);
  for (const library of [currentLibrary, released.library])
    await expectAnswers(library, node, released.answers);
  const missed = [];
  for await (const item of client.subscribe({ from: { checkpoint: released.checkpoint } })) {
    if (item.kind === 'caughtUp') break;
    missed.push(item.event.data);
  }
  expect(missed).toEqual([{ tag: 'after the checkpoint' }]);
  await expectLedgerTakesOver(node);
  await expectRemovalCoversGuest(node);
  if (release.featureLevel >= FEATURE_LEVELS.ledger) await expectReportsContinue(node);
}

export async function testReleasedShop(name: Exclude<ReleaseName, 'first' | 'second'>): Promise<void> {
  const release = await Release.build(name);
  describe.runIf(release)(`of the ${name} release`, () => registerTests(release!));
}

function registerTests(release: Release): void {
  it('a store is served as it was, before and after the upgrade', () => expectTakenOver(release, []));

  it.runIf(postgres)('a PostgreSQL schema is served as it was, before and after the upgrade', async () => {
    const server = await PostgresServer.start(postgres!);
    onTestFinished(() => server.stop());
    await expectTakenOver(release, ['--postgres', server.url]);
  });

  it('a backup is continued, and restored with a list of removals', async () => {
    const released = await releasedNode(release);
    const repository = join(await temporaryDirectory(), 'backups');
    const backUp = ({ controlAddress }: NodeProcess) => [
      'backup',
      repository,
      '--once',
      '--control',
      controlAddress,
    ];
    await succeed(backUp(released.node), release.wrapper);
    const list = join(await temporaryDirectory(), 'removals.jsonl');
    const listing = ['removals', '--control', released.node.controlAddress];
    writeFileSync(list, await succeed(listing, release.wrapper));
    const { stderr } = await finished(spawnRingfold(listing));
    if (release.featureLevel < FEATURE_LEVELS.removedSales)
      expect(stderr).toContain('this list lacks suppressions');
    else expect(stderr).toBe('');
    await released.node.kill('SIGTERM');
    const expectRestored = async (...words: string[]) => {
      const target = await startRingfold(await temporaryDirectory(), { args: ['--partitions', '2'] });
      const newest = readdirSync(repository)
        .filter((name) => /^\d{4}-/.test(name))
        .sort()
        .at(-1)!;
      await succeed(['restore', join(repository, newest), '--address', target.address, ...words]);
      await expectAnswers(currentLibrary, target, released.answers);
      await using client = currentLibrary.connect({ address: target.address });
      await expect.poll(() => client.segments.get('ana')).toMatchObject({ status: 'live', count: 1 });
      const events = await collect(client.read('ana', { aggregate: '$segments' }));
      // The restored cluster compares by meaning. If the release did too, the backup already has the entry.
      const cause = release.featureLevel < FEATURE_LEVELS.meanings ? 'restore' : 'definition';
      expect(events.filter(({ data }) => Object(data).segment === 'ana')).toMatchObject([
        { type: 'backfill-entered', data: { cause } },
      ]);
    };
    await expectRestored('--removals', list);

    await succeed(backUp(await startRingfold(released.directory)));
    expect(await succeed(['backup', 'list', repository, '--json'])).toContain('"incremental":true');
    await expectRestored();
  });

  it('the client and the command work with a new store', async () => {
    const node = await startRingfold(await temporaryDirectory(), { args: ['--partitions', '4'] });
    await using client = (await release.client()).connect({ address: node.address });
    await fill(client, release);
    await expectAnswers(currentLibrary, node, await answersOf(client));
    for (const words of [
      ['get', 'ana'],
      ['person', 'ana'],
      ['events', 'ben'],
      ['export', '--customer', 'ben'],
    ]) {
      const command = [...words, '--json', '--address', node.address];
      const printedBy = async (wrapper?: readonly string[]) =>
        // A token names the partition's position, which background work moves.
        (await succeed(command, wrapper)).replaceAll(/"sessionToken":"[^"]*"/g, '');
      expect(await printedBy(release.wrapper)).toBe(await printedBy());
    }
  });
}
