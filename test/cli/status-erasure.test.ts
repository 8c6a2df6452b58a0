import { expect, it } from 'vitest';
import type { NodeView } from '../../src/core/cluster-admin.js';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf } from '../support/made-up-cluster.js';

const IN_TIME = { oldestAgeMs: 60_000, withinMs: 60_000, busyMs: 60_000, measuredMs: 600_000 };
const BEHIND = { ...IN_TIME, oldestAgeMs: 200_000, busyMs: 150_000 };

/** Only the second node reports `said`. The others are too old to report erasure. */
async function statusWith(said: Partial<NodeView>, ...flags: string[]) {
  const members = new FakeMembers();
  members.says.set(nodeIdOf(2), (node) => ({ ...node, ...said }));
  const { stdout, exitCode } = await run(['status', ...flags], { adminAt: members.at });
  expect(exitCode).toBe(0);
  return { stdout, warnings: stdout.split('\n').filter((line) => line.startsWith('warning:')) };
}

it('gives the age of the oldest removal, without a warning while it is in time', async () => {
  const { stdout, warnings } = await statusWith({ erasure: IN_TIME });
  expect(stdout).toContain('oldest removal not yet erased: 60 s ago, on node 22222222');
  expect(warnings).toEqual([]);
  expect((await statusWith({ erasure: { ...IN_TIME, oldestAgeMs: 0 } })).stdout).not.toContain('removal');
});

it('warns of an erasure that is late, or takes over a tenth of the time', async () => {
  expect((await statusWith({ erasure: BEHIND })).warnings).toEqual([
    'warning: node 22222222 erases late: data that was removed or redacted 3 min ago is still in its files, and ' +
      "--erase-within-ms is 60 s. Let a running backup or copy end, and check the node's disk and log. If this " +
      'keeps happening, raise --erase-within-ms',
    'warning: node 22222222 has spent 25 % of the last 10 min on erasure. Raise --erase-within-ms from 60 s, and ' +
      'ask for fewer receipts, so that more removals share a round',
  ]);
  expect(JSON.parse((await statusWith({ erasure: BEHIND }, '--json')).stdout)).toMatchObject({
    healthy: true,
    findings: [{ kind: 'erasure_late', nodeIds: [nodeIdOf(2)] }, { kind: 'erasure_busy' }],
    members: [{ erasure: null }, { erasure: BEHIND }, { erasure: null }],
  });
});

it('on PostgreSQL warns only of rows that are deleted late', async () => {
  const database = { location: 'db/shop', problem: '', warnings: [] };
  expect((await statusWith({ erasure: BEHIND, database })).warnings).toEqual([
    expect.stringContaining("3 min ago is still in PostgreSQL's rows"),
  ]);
});

it('warns of a MANIFEST that a node cannot shrink', async () => {
  expect((await statusWith({ overgrownManifestBytes: 70 * 1024 * 1024 })).warnings).toEqual([
    expect.stringMatching(
      /node 22222222 cannot shrink LevelDB's MANIFEST .* 70(\.0)? MiB.*restart the node$/,
    ),
  ]);
});
