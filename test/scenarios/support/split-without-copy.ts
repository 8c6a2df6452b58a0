import { expect } from 'vitest';
import type { Cluster } from './cluster.js';
import { STAYING } from './customers.js';
import { carries, indexOfEntry, overflowLog } from './log-entries.js';
import type { Sent } from './network.js';
import { GROUP } from './steps.js';
import type { Batch } from './stored-rows.js';
import type { StoryNode } from './story-node.js';

/**
 * Splits the first partition so that a voter applies the split while it waits for the slot of its copy. The split
 * needs a copy on every voter, so this one loses its first copy to a snapshot. The cluster needs a short log.
 */
export async function splitWhileWaitingForSlot(
  cluster: Cluster,
  { leader, follower }: { leader: StoryNode; follower: StoryNode },
): Promise<void> {
  const { network } = cluster;
  const { disk } = follower;

  // The follower misses a large append. The leader proposes the split behind it, and commits neither yet.
  const missed = network.drop(
    (sent) => sent.to === follower.id && (carries('append', sent) || carries('split', sent)),
  );
  const splitForOther = network.hold((sent) => sent.to !== follower.id && carries('split', sent));
  const appendForOther = network.hold((sent) => carries('append', sent));
  const append = overflowLog(leader, STAYING[0]!);
  await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
  await cluster.until('the leader proposes the split', () => splitForOther.hasCaught);
  const splitIndex = indexOfEntry('split', splitForOther.caught[0]!)!;
  expect(disk.rows({ kind: 'splitCopy' }), 'the follower has its first copy').toHaveLength(1);

  // The append leaves the log, so the follower gets a snapshot and begins to copy again.
  const secondCopy = disk.holdScans(({ kind }) => kind === 'appendId');
  const acknowledgement = network.hold(
    ({ group, message }) =>
      group === GROUP &&
      message?.kind === 'append_response' &&
      !message.isRejected &&
      message.matchIndex >= splitIndex,
  );
  const { slot } = disk.placeOf(GROUP);
  appendForOther.end();
  await cluster.run(append);
  await cluster.until('the follower has a snapshot', () => disk.placeOf(GROUP).slot !== slot);
  missed.end();
  await cluster.until('the follower has the split in its log', () => acknowledgement.hasCaught);
  await cluster.until('the follower copies again', () => secondCopy.hasCaught);

  // That copy fails, and the split is committed while the slot for the next one is being written.
  const failure = disk.failReads((read) => secondCopy.caught.includes(read));
  const allocation = disk.holdWrites(takesSlot);
  secondCopy.end();
  await cluster.until('the follower asks for another slot', () => failure.hasCaught && allocation.hasCaught);
  const commits = network.watch((sent) => sent.to === follower.id && commitOf(sent) >= splitIndex);
  acknowledgement.end();
  splitForOther.end();
  await cluster.until('the follower hears that the split is committed', () => commits.length > 0);
  allocation.end();
  await cluster.until('the follower has stored the split', () =>
    follower.hasLogged('the partition was split'),
  );
}

function takesSlot({ puts }: Batch): boolean {
  return puts.some(({ kind }) => kind === 'slots');
}

function commitOf({ group, message }: Sent): number {
  return group === GROUP && message !== undefined && 'commit' in message ? message.commit : 0;
}
