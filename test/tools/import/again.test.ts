import { describe, expect, it } from 'vitest';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';

interface Line {
  customerId?: string;
  [member: string]: unknown;
}

const order = (totalMinor: number, more: Line = {}): Line => ({
  customerId: 'mia',
  type: 'order-placed',
  data: { orderId: 'B-7', itemCount: 2, total: { amountMinor: totalMinor, currency: 'EUR' } },
  ...more,
});

/** Imports lines and returns the summary, with the exit code and what was told. */
async function importing(client: FakeClient, lines: readonly Line[], ...words: string[]) {
  const stdin = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const { exitCode, stdout, stderr } = await run(['import', '-', '--json', ...words], { stdin, client });
  return { exitCode, stderr, ...JSON.parse(stdout) };
}

const typesIn = ({ log }: FakeClient) => log.map(({ type }) => type);
const appendIdOfAnImportWithoutKeys = async (line: Line): Promise<FakeClient> => {
  // A note has no key of its own, so its id follows from its content, as that of an order once did.
  const { AppendIds } = await import('../../../src/tools/import/append-ids.js');
  const { canonicalJson } = await import('../../../src/tools/import/canonical-json.js');
  const client = new FakeClient();
  const { appendId } = new AppendIds('').next(canonicalJson(line));
  const { customerId, type, data } = line as { customerId: string; type: string; data: unknown };
  await client.append(customerId, { type, data }, { appendId });
  return client;
};

describe('an order that is imported again', () => {
  it.each([
    ['with its time in another zone', { occurredAt: '2025-03-02T12:30:00Z' }],
    ['with metadata', { occurredAt: '2025-03-02T14:30:00+02:00', metadata: { shop: 'north' } }],
    ['at another time', { occurredAt: '2025-03-02T12:31:00Z' }],
  ])('is the same one %s', async (_, more) => {
    const client = new FakeClient();
    await importing(client, [order(100, { occurredAt: '2025-03-02T14:30:00+02:00' })]);
    expect(await importing(client, [order(100, more)])).toMatchObject({ events: 0, repeatedEvents: 1 });
    expect(client.log).toHaveLength(1);
  });

  it('is the same one when it was written before lines had keys', async () => {
    const client = await appendIdOfAnImportWithoutKeys(order(100));
    expect(await importing(client, [order(100)])).toMatchObject({ events: 0, repeatedEvents: 1 });
    expect(client.log).toHaveLength(1);
  });

  it('has the name of a key, whatever its event is', async () => {
    const client = new FakeClient();
    const note = (text: string) => ({ customerId: 'mia', key: 'note-3', type: 'note-added', data: { text } });
    await importing(client, [note('hello')]);
    expect(await importing(client, [note('hello'), { ...note('hello'), key: 'note-4' }])).toMatchObject({
      events: 1,
      repeatedEvents: 1,
    });
    expect(
      await importing(client, [{ ...note('hello'), appendId: '7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11' }]),
    ).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('leave one of them out') });
  });
});

describe('an order that has changed since it was imported', () => {
  it('stops the import, and the message says how it differs and what to do', async () => {
    const client = new FakeClient();
    await importing(client, [order(100)]);
    const { exitCode, stderr } = await importing(client, [order(250)]);
    expect(exitCode).toBe(4);
    expect(JSON.parse(stderr).error.message).toContain(
      'line 1: it was imported before and has changed: total.amountMinor: 100 became 250; ' +
        '--on-change correct appends the difference, --on-change skip keeps what was recorded',
    );
  });

  it('is kept as recorded with --on-change skip', async () => {
    const client = new FakeClient();
    await importing(client, [order(100)]);
    expect(await importing(client, [order(250)], '--on-change', 'skip')).toMatchObject({
      exitCode: 0,
      events: 0,
      changedEvents: 1,
    });
    expect(client.log).toHaveLength(1);
  });

  it('is corrected once by the difference to its last version with --on-change correct', async () => {
    const client = new FakeClient();
    const correct = (...totals: number[]) =>
      importing(
        client,
        totals.map((total) => order(total)),
        '--on-change',
        'correct',
      );
    const differences = () =>
      client.log.slice(1).map(({ data }) => (data as { total: { amountMinor: number } }).total.amountMinor);
    await importing(client, [order(100)]);
    expect(await correct(250)).toMatchObject({ exitCode: 0, correctedEvents: 1 });
    expect(await correct(250)).toMatchObject({ repeatedEvents: 1 });
    expect(await importing(client, [order(250)])).toMatchObject({ exitCode: 0, repeatedEvents: 1 });
    await correct(240);
    expect(await correct(100)).toMatchObject({ correctedEvents: 1 });
    expect(differences()).toEqual([150, -10, -140]);
    expect(typesIn(client).slice(1)).toEqual(['order-corrected', 'order-corrected', 'order-corrected']);
    // Of several versions in a file the last one counts, however often the file is imported.
    await correct(100, 300);
    await correct(100, 300);
    expect(differences()).toEqual([150, -10, -140, 200]);
  });

  it('says so when no event corrects the difference', async () => {
    const client = new FakeClient();
    const cancelled = (itemCount: number) => [
      { ...order(100), type: 'order-cancelled', data: { orderId: 'B-7', itemCount } },
    ];
    await importing(client, cancelled(1));
    const { exitCode, stderr } = await importing(client, cancelled(2), '--on-change', 'correct');
    expect(exitCode).toBe(4);
    expect(stderr).toContain('no event corrects that: itemCount: 1 became 2');
  });
});

describe('events of a customer who was removed', () => {
  it('are left out and told, until they are restored', async () => {
    const client = new FakeClient();
    const lines = [order(100), { customerId: 'mia', type: 'tagged', data: { tag: 'vip' } }];
    await importing(client, lines);
    await client.remove('mia');
    const { exitCode, stderr, ...summary } = await importing(client, lines);
    expect(exitCode).toBe(1);
    expect(summary).toMatchObject({ events: 0, repeatedEvents: 0, removedEvents: 2 });
    expect(stderr).toBe('');
    expect(summary.warnings).toEqual([
      '2 events skipped, because these customers were removed: mia. ' +
        'To add them again, import the file with --on-removed restore.',
    ]);
    expect(await importing(client, lines, '--on-removed', 'skip')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(client.log).toHaveLength(0);
    expect(await importing(client, lines, '--on-removed', 'restore')).toMatchObject({ events: 2 });
    expect(await importing(client, lines)).toMatchObject({ exitCode: 0, repeatedEvents: 2 });
    expect(typesIn(client)).toEqual(['order-placed', 'tagged']);
  });
});
