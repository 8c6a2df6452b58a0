import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { type AdminClient, connectAdmin, RingfoldError } from '../../../src/client/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { run } from '../../support/command-line.js';
import { sampleOf } from '../../support/exposition.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const HOUR_S = 3600;

const runOn = (node: RunningNode, words: readonly string[], more: Partial<AdminClient> = {}) =>
  run(words, { adminAt: () => Object.assign(connectAdmin(node.controlAddress), more) });

async function ageSecondsAt({ metricsAddress }: RunningNode): Promise<number | undefined> {
  const response = await fetch(`http://${metricsAddress}/metrics`);
  return sampleOf(await response.text(), 'ringfold_backup_age_seconds');
}

it('status and a metric give the age of the last backup, after a restart and on a new node too', async () => {
  const directory = await temporaryDirectory();
  const options = { ephemeral: false, dataDir: join(directory, 'data'), partitions: 2 };
  const path = join(directory, 'monday');
  await using before = await startRealNode(options);
  expect((await runOn(before, ['status'])).stdout).toContain('last backup: none');
  expect(await ageSecondsAt(before)).toBeUndefined();
  const { id } = JSON.parse((await runOn(before, ['backup', path, '--json'])).stdout);
  await before.stop();

  const { nowMs } = systemClock;
  const later = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => nowMs() + 26 * HOUR_S * 1000);
  onTestFinished(() => later.mockRestore());
  await using first = await startRealNode(options);
  await using second = await startRealNode({ join: [first.gossipAddress] });
  await waitUntil(async () => (await ageSecondsAt(second)) !== undefined, 'the new node knows the backup');
  for (const node of [first, second]) {
    expect(Math.floor((await ageSecondsAt(node))! / HOUR_S)).toBe(26);
    expect((await runOn(node, ['status'])).stdout).toContain(`last backup: 26 h ago, to ${path}\n`);
    const { lastBackup } = JSON.parse((await runOn(node, ['status', '--json'])).stdout);
    expect(lastBackup).toMatchObject({ id, location: path });
  }
});

it('a backup that fails is not recorded, and one that cannot be recorded succeeds with a warning', async () => {
  await using node = await startRealNode({ partitions: 1 });
  const directory = await temporaryDirectory();
  const failed = await runOn(node, ['backup', join(directory, 'one'), '--since', directory]);
  expect(failed.exitCode).not.toBe(0);
  const recordBackup = () => Promise.reject(new RingfoldError('UNAVAILABLE', 'no leader'));
  const unrecorded = await runOn(node, ['backup', join(directory, 'two')], { recordBackup });
  expect(unrecorded).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(/^warning: .*no\sleader/s) });
  expect(await ageSecondsAt(node)).toBeUndefined();
});

it('a node refuses a record of another cluster, and a malformed one', async () => {
  await using node = await startRealNode({ partitions: 1 });
  await using admin = connectAdmin(node.controlAddress);
  const { clusterId } = node;
  const backup = { id: 'b', location: '/b', takenAtMs: Date.now() + 1e9 };
  const refused = (request: Parameters<AdminClient['recordBackup']>[0], message: RegExp) =>
    expect(admin.recordBackup(request)).rejects.toMatchObject({ message: expect.stringMatching(message) });
  await refused({ clusterId: 'other', backup }, /not the one that was backed up/);
  await refused({ clusterId, backup: { ...backup, location: 'x'.repeat(4097) } }, /location/);
  await refused({ clusterId, backup: { ...backup, takenAtMs: -1 } }, /time/);
  expect((await admin.listMembers()).lastBackup).toBeUndefined();
  // A time in the future counts as now.
  await admin.recordBackup({ clusterId, backup });
  expect((await admin.listMembers()).lastBackup!.takenAtMs).toBeLessThanOrEqual(Date.now());
});
