import { expect, it } from 'vitest';
import type { NodeView } from '../../src/core/cluster-admin.js';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf } from '../support/made-up-cluster.js';

const consumer = (name: string, behindMs: number, processes = 0) => {
  return { name, processes, appendsBehind: 5, behindMs, waitingCount: 0, parkedCount: 0 };
};
const hold = (name: string, heldMs: number, kind = 'consumer') => ({
  kind,
  name,
  aggregateType: 'meter',
  heldMs,
});

/** Each argument is what one node reports. */
async function warningsOf(...reports: Partial<NodeView>[]): Promise<string[]> {
  const members = new FakeMembers();
  for (const [at, report] of reports.entries())
    members.says.set(nodeIdOf(at + 1), (node) => ({ ...node, ...report }));
  const { stdout, exitCode } = await run(['status', '--json'], { adminAt: members.at });
  expect(exitCode).toBe(0);
  return JSON.parse(stdout).findings.map(
    ({ kind, message }: Record<string, string>) => `${kind}: ${message}`,
  );
}

it('names the consumer that holds back retention, with the longest time of all nodes', async () => {
  const consumers = [consumer('billing', 600_000)];
  const remedy = 'No process runs: start one, or run `ringfold consumers forget billing`';
  expect(
    await warningsOf(
      { consumers, retentionHolds: [hold('billing', 5000)] },
      { consumers, retentionHolds: [hold('billing', 180_000)] },
    ),
  ).toEqual([
    `consumer_lagging: the consumer billing is 10 minutes behind. ${remedy}`,
    `retention_held: the consumer billing has held back the retention of meter for 3 minutes. ${remedy}`,
  ]);
});

it('groups 150 consumers without a process', async () => {
  const consumers = Array.from({ length: 150 }, (_, at) => consumer(`w${at}`, 600_000 - at));
  const retentionHolds = consumers.map(({ name }) => hold(name, 180_000));
  const rest =
    'w0, w1, w2, w3, w4 and 145 more. No process runs: start them, or pass their names to `ringfold consumers forget`';
  expect(await warningsOf({ consumers: [...consumers, consumer('done', 0)], retentionHolds })).toEqual([
    `consumer_lagging: 150 consumers are up to 10 minutes behind: ${rest}`,
    `retention_held: 150 consumers have held back the retention of meter for up to 3 minutes: ${rest}`,
  ]);
});

it('names a running consumer or a view only if its hold lasts', async () => {
  const consumers = [consumer('brief', 10, 1), consumer('slow', 10, 1)];
  const retentionHolds = [hold('brief', 60_000), hold('slow', 300_000), hold('serial', 180_000, 'index')];
  expect(await warningsOf({ consumers, retentionHolds })).toEqual([
    expect.stringContaining(
      'the consumer slow has held back the retention of meter for 5 minutes. Let it catch up',
    ),
    expect.stringContaining(
      'the index serial has held back the retention of meter for 3 minutes. Wait until',
    ),
  ]);
});

it('says which events have no process, and how to skip them', async () => {
  const mail = (...unserved: string[]) => ({ consumers: [{ ...consumer('mail', 7000, 1), unserved }] });
  expect(await warningsOf(mail('tagged events of customer'), mail('events of cart'))).toEqual([
    'consumer_blocked: the consumer mail has no process for tagged events of customer, events of cart, so these wait ' +
      'and hold up later events. Start that process again, or run `ringfold consumers narrow mail` to skip them',
  ]);
});
