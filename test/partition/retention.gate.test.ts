import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connect } from '../../src/client/index.js';
import { defineAggregate, z } from '../../src/core/model/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { waitUntil } from '../support/wait-until.js';

const meter = (stateVersion: number) =>
  defineAggregate({
    type: 'meter',
    stateVersion,
    initial: { sum: 0 },
    retain: { maxCount: 20 },
    events: {
      read: {
        schema: z.strictObject({ value: z.int() }),
        fold: ({ sum }, { data }) => ({ sum: sum + data.value }),
      },
    },
  });

let directory: string;
let node: RunningNode | undefined;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ringfold-retention-'));
});
afterEach(async () => {
  await node?.stop();
  node = undefined;
  rmSync(directory, { recursive: true });
});

const start = async (name: string, stateVersion = 1) => {
  const data = { ephemeral: false, dataDir: join(directory, name) };
  node = await startRealNode({ ...data, aggregates: [meter(stateVersion)] });
  return node;
};
const ofMeter = ['--aggregate', 'meter', '--json'];

it('a node keeps the latest events and the state of all, which go with an export', async () => {
  const first = await start('first');
  const client = connect({ address: first.address });
  // A stream is looked at every 16 events.
  for (let value = 1; value <= 48; value++)
    await client.append('ana', { type: 'read', data: { value } }, { aggregate: 'meter' });
  const revisions = async () => {
    const events = [];
    for await (const { revision } of client.read('ana', { aggregate: 'meter' }))
      events.push(Number(revision));
    return events;
  };
  await waitUntil(async () => (await revisions()).length < 48);
  const [firstRevision] = await revisions();
  expect(firstRevision).toBeLessThanOrEqual(28);
  await client.close();

  const early = await runAt(first, ['get', 'ana', '--at-revision', '3', ...ofMeter]);
  expect(early.stderr).toContain(`its events begin at revision ${firstRevision}`);
  const why = await runAt(first, ['why', 'ana', 'sum', ...ofMeter]);
  expect(JSON.parse(why.stdout)).toMatchObject({ value: 1176, events: { length: 48 - firstRevision! } });
  const exported = await runAt(first, ['export']);
  await first.stop();

  await expect(start('first', 2)).rejects.toMatchObject({ code: 'INVALID_MODEL' });
  const second = await start('second');
  const imported = await runAt(second, ['import', '-'], { stdin: exported.stdout });
  expect(imported.stdout).toContain(`${48 - firstRevision!} events imported`);
  const got = await runAt(second, ['get', 'ana', ...ofMeter]);
  expect(JSON.parse(got.stdout)).toMatchObject({ revision: 47, state: { sum: 1176 } });
  expect((await runAt(second, ['export'])).stdout).toBe(exported.stdout);
});

describe('an import of events that retention has dropped', () => {
  const readings = (count: number, value = 1) =>
    Array.from({ length: count }, (_, at) =>
      JSON.stringify({ customerId: 'ana', aggregate: 'meter', key: `r${at}`, type: 'read', data: { value } }),
    ).join('\n');
  const RESTORE = ['--on-removed', 'restore'];

  async function imported(stdin: string, ...options: string[]) {
    const { stdout, ...result } = await runAt(node!, ['import', '-', '--json', ...options], { stdin });
    return { ...result, ...JSON.parse(stdout) };
  }
  const sum = async () => JSON.parse((await runAt(node!, ['get', 'ana', ...ofMeter])).stdout).state.sum;
  const exported = async () => (await runAt(node!, ['export'])).stdout;
  const whenTruncated = () => waitUntil(async () => (await exported()).includes('stateBefore'));

  async function expectRepeats(file: string, repeatedEvents: number): Promise<void> {
    for (const options of [['--dry-run'], [], RESTORE])
      expect(await imported(file, ...options)).toMatchObject({ exitCode: 0, events: 0, repeatedEvents });
    expect(await sum()).toBe(48);
  }

  it('adds nothing, even in a copy of the store', async () => {
    const first = await start('first');
    await imported(readings(5));
    const early = await exported();
    await imported(readings(48));
    await whenTruncated();
    await expectRepeats(readings(48), 48);
    await expectRepeats(early, 5);

    const late = await exported();
    await first.stop();
    await start('second');
    await imported(late);
    await expectRepeats(readings(48), 48);
    await expectRepeats(early, 5);
  });

  it('refuses a changed line, and restores the events once after a removal', async () => {
    await start('first');
    await imported(readings(48));
    await whenTruncated();
    for (const options of [[], ['--on-change', 'correct']])
      expect(await imported(readings(1, 2), ...options)).toMatchObject({
        exitCode: 4,
        stderr: expect.stringContaining('retention'),
      });
    expect(await imported(readings(1, 2), '--on-change', 'skip')).toMatchObject({ exitCode: 0, events: 0 });

    await runAt(node!, ['remove', 'ana', '--yes']);
    expect(await imported(readings(48))).toMatchObject({ exitCode: 1, removedEvents: 48 });
    expect(await imported(readings(48), ...RESTORE)).toMatchObject({ exitCode: 0, events: 48 });
    await expectRepeats(readings(48), 48);
  });
});
