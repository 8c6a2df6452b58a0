import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { DryRunStore } from '../../../src/tools/import/write/dry-run-store.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { ImportedFiles } from '../imported-files.js';

const order = (customerId: string, orderId: string, amountMinor: number) =>
  JSON.stringify({
    customerId,
    type: 'order-placed',
    occurredAt: '2025-02-03T10:00:00Z',
    data: { orderId, itemCount: 1, total: { amountMinor, currency: 'EUR' } },
  });
const tag = (customerId: string, more = {}) =>
  JSON.stringify({ customerId, type: 'tagged', data: { tag: 'a' }, ...more });
const COUNTS = [
  'exitCode',
  'events',
  'repeatedEvents',
  'correctedEvents',
  'changedEvents',
  'removedEvents',
  'failed',
];

describe('import --dry-run', () => {
  let node: Awaited<ReturnType<typeof startRealNode>>;
  let files: ImportedFiles;
  beforeAll(async () => {
    node = await startRealNode();
    files = new ImportedFiles(node);
  });
  afterAll(() => files.close());

  const exported = async () => (await runAt(node, ['export'])).stdout;

  /** Checks that a dry run stores nothing and ends like the import after it. */
  async function foreseen(lines: readonly string[], ...words: string[]) {
    const before = await exported();
    const dry = await files.import(lines, '--dry-run', ...words);
    expect(await exported()).toBe(before);
    const real = await files.import(lines, ...words);
    const countsOf = (summary: Record<string, unknown>) => COUNTS.map((name) => [name, summary[name]]);
    expect(countsOf(dry)).toEqual(countsOf(real));
    return dry;
  }

  it('counts new and stored events apart, and shows the new ones', async () => {
    await foreseen([order('ute', 'U-1', 100)]);
    expect(await foreseen([order('ute', 'U-1', 100), order('ute', 'U-2', 250)])).toMatchObject({
      exitCode: 0,
      events: 1,
      repeatedEvents: 1,
      sums: { 'order-placed EUR': 250 },
      firstEvents: [{ data: { orderId: 'U-2' } }],
    });
  });

  it.each([
    [[], { exitCode: 4, failed: 1 }],
    [['--keep-going'], { exitCode: 1, failed: 1 }],
    [['--on-change', 'skip'], { exitCode: 0, changedEvents: 1 }],
    [['--on-change', 'correct'], { exitCode: 0, correctedEvents: 1 }],
  ])('finds a changed order with %j, in the store and in the file itself', async (words, verdict) => {
    const [stored, fresh] = [`a${words.join('')}`, `b${words.join('')}`];
    await files.import([order(stored, 'V-1', 100)]);
    expect(await foreseen([order(stored, 'V-1', 120)], ...words)).toMatchObject(verdict);
    expect(await foreseen([order(fresh, 'V-2', 100), order(fresh, 'V-2', 120)], ...words)).toMatchObject(
      verdict,
    );
  });

  it("leaves nothing of new events in the node's log", async () => {
    const position = async () => (await files.client.get('vic')).sessionToken;
    const before = await position();
    await files.import([tag('vic')], '--dry-run');
    expect(await position()).toBe(before);
  });

  it('checks expected revisions against the store and earlier lines', async () => {
    const lines = [
      tag('wes', { expected: 'no_stream' }),
      tag('wes', { expected: 0 }),
      tag('wes', { expected: 7 }),
    ];
    expect(await foreseen(lines)).toMatchObject({ exitCode: 4, events: 2, failed: 1 });
  });

  it("asks the node's model, and knows removed customers", async () => {
    expect(await foreseen([tag('xia', { type: 'horoscope-cast' })])).toMatchObject({ failed: 1 });
    await files.import([tag('xia')]);
    await files.client.remove('xia');
    expect(await foreseen([tag('xia')])).toMatchObject({ exitCode: 1, removedEvents: 1 });
    expect(await foreseen([tag('xia')], '--on-removed', 'restore')).toMatchObject({ exitCode: 0, events: 1 });
  });

  it('recognises the lines of an export', async () => {
    await files.import([tag('yan'), order('yan', 'Y-1', 5)]);
    const lines = (await exported()).split('\n').filter((line) => line.includes('"yan"'));
    expect(await foreseen(lines)).toMatchObject({ events: 0, repeatedEvents: 2 });
    expect(await foreseen(lines.map((line) => line.replace('"yan"', '"zed"')))).toMatchObject({ events: 2 });
  });

  it.each(['refused', 'not answered'])('works if the connection is %s, and says so', async (how) => {
    const error = new RingfoldError('UNAVAILABLE', 'nobody listens');
    const client = new FakeClient();
    client.getMany = () => Promise.reject(error);
    const stdin = `${order('ute', 'U-1', 100)}\n${order('ute', 'U-1', 100)}\n`;
    const options = { stdin, client, connectError: how === 'refused' ? error : undefined };
    const { exitCode, stdout, stderr } = await run(['import', '-', '--dry-run', '--json'], options);
    expect({ exitCode, ...JSON.parse(stdout) }).toMatchObject({ exitCode: 0, events: 1 });
    expect(stdout + stderr).toContain('not compared with a store');
    expect(client.batchSizes).toEqual([]);
  });

  it('refuses a line of an export whose time was changed', async () => {
    await files.import([order('abe', 'A-1', 5)]);
    const line = (await exported()).split('\n').find((one) => one.includes('"abe"'))!;
    expect(await foreseen([line.replace('2025-02-03', '2025-02-04')])).toMatchObject({
      exitCode: 4,
      failed: 1,
    });
  });

  it('ignores an event that another writer stores at a planned revision', async () => {
    const tagged = (name: string) => ({ type: 'tagged', data: { tag: name } });
    const store = new DryRunStore(files.client, {});
    await files.client.append('bea', tagged('stored'));
    await store.appendMany([
      { customerId: 'bea', events: [tagged('planned')], appendId: '7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11' },
    ]);
    await files.client.append('bea', tagged('later'));
    expect(await collect(store.read('bea'))).toMatchObject([tagged('stored'), tagged('planned')]);
  });

  it('learns from the node which appends are stored, removed, new or refused', async () => {
    const { client } = files;
    const item = (customerId: string, appendId: string, tag: unknown = 'a') => ({
      customerId,
      appendId,
      events: { type: 'tagged', data: { tag } },
    });
    await client.appendMany(['kept', 'gone', 'back'].map((id) => item(id, 'first')));
    for (const id of ['gone', 'back']) await client.remove(id);
    await client.appendMany([item('back', 'second')]);
    const items = ['kept', 'gone', 'back', 'never'].flatMap((id) => [
      item(id, 'first'),
      item(id, 'first', 'b'),
      item(id, 'second'),
      item(id, 'first', 7),
    ]);
    const checks = await client.checkAppends(items);
    expect(checks.map(({ status }) => status).join(' ')).toBe(
      'stored stored new refused removed removed new refused removed removed stored refused new new new refused',
    );
  });

  it('lists the first bad lines in the order of the file', async () => {
    const lines = Array.from({ length: 30 }, (_, at) => tag(`bad-${at}`, { data: {} }));
    const { printed } = await files.import([...lines, '{'], '--dry-run', '--keep-going');
    const listed = Array.from(printed.matchAll(/"line":(\d+)/g), ([, line]) => Number(line));
    expect(listed).toEqual(Array.from({ length: 20 }, (_, at) => at + 1));
  });

  it('works for an account that may not read', async () => {
    const client = new FakeClient();
    client.getMany = () => Promise.reject(new RingfoldError('PERMISSION_DENIED', 'it may only append'));
    const { exitCode, stdout } = await run(['import', '-', '--dry-run', '--json'], {
      stdin: tag('cy'),
      client,
    });
    expect({ exitCode, ...JSON.parse(stdout) }).toMatchObject({ exitCode: 0, events: 1 });
  });

  it('runs without the node if its lookups fail as unavailable', async () => {
    const client = new FakeClient();
    client.getMany = async () => [{ status: 'failed', error: new RingfoldError('UNAVAILABLE', 'no leader') }];
    const { stdout } = await run(['import', '-', '--dry-run', '--json'], { stdin: tag('cy'), client });
    expect(stdout).toContain('not compared with a store');
  });

  it('does not hide a mistake in the settings of the connection', async () => {
    const connectError = new RingfoldError('INVALID_ARGUMENT', 'the address has no port');
    expect(await run(['import', '-', '--dry-run'], { stdin: tag('cy'), connectError })).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('the address has no port'),
    });
  });

  it.each([
    [{ data: {} }, 1],
    [{ type: 'taged' }, 1],
    [{ type: 'horoscope-cast' }, 0],
    [{ data: {}, aggregate: 'photo' }, 0],
  ])('without a node, judges only events of the built-in model: %j', async (more, failed) => {
    const connectError = new RingfoldError('UNAVAILABLE', 'nobody listens');
    const { stdout } = await run(['import', '-', '--dry-run', '--json'], {
      stdin: tag('cy', more),
      connectError,
    });
    expect(JSON.parse(stdout)).toMatchObject({ failed, events: 1 - failed });
  });
});
