import { expect, it } from 'vitest';
import { run } from '../support/command-line.js';
import { FakeMembers } from '../support/fake-members.js';
import { nodeIdOf } from '../support/made-up-cluster.js';

it.each([
  [
    { aheadMs: 400 * 86_400_000, isOutvoted: true },
    "400 d ahead of the others, so it uses the majority's time",
  ],
  [
    { aheadMs: -6990, isOutvoted: false },
    '7 s behind the others, and it dates and expires data by that clock',
  ],
])('warns of the clock %j, and names its node', async (clockOffset, text) => {
  const members = new FakeMembers();
  members.says.set(nodeIdOf(2), (node) => ({ ...node, clockOffset }));
  const { stdout } = await run(['status', '--json'], { adminAt: members.at });
  expect(JSON.parse(stdout).findings).toEqual([
    {
      severity: 'warning',
      kind: 'clock_wrong',
      message: `the clock of node 22222222 is ${text}. Synchronise the clocks with NTP`,
      nodeIds: [nodeIdOf(2)],
    },
  ]);
});
