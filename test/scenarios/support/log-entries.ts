import { decodeLogEntry } from '../../../src/codec/log-entry.js';
import type { LogEntry } from '../../../src/core/stream/log-entry.js';
import { anyCall } from '../../support/open-node.js';
import { raftOf } from '../../support/raft-node.js';
import { anAppend, anOrder } from '../../support/store-requests.js';
import type { Cluster } from './cluster.js';
import type { Sent } from './network.js';
import { GROUP } from './steps.js';
import type { StoryNode } from './story-node.js';

/** A setting with which a log drops its entries after a few appends. */
export const SHORT_LOG = { logTailBytesPerPartition: 8 * 1024 };

/** Returns the index of the first partition's first entry of this kind in a message, if it has one. */
export function indexOfEntry(kind: LogEntry['kind'], { group, message }: Sent): number | undefined {
  if (group !== GROUP || message?.kind !== 'append_request') return undefined;
  return message.entries.find(
    (entry) => entry.kind === 'command' && decodeLogEntry(entry.payload.encoded).kind === kind,
  )?.index;
}

export function carries(kind: LogEntry['kind'], sent: Sent): boolean {
  return indexOfEntry(kind, sent) !== undefined;
}

/** Appends one entry that is larger than a short log. The log drops it, and all before it, once it is applied. */
export function overflowLog({ node }: StoryNode, customerId: string) {
  const orders = Array.from({ length: 200 }, (_, at) => anOrder(`bulk-${at}`));
  return node.store.append(anAppend(customerId, orders), anyCall);
}

/** Makes a follower of the first partition miss entries that a short log drops, so that it needs a snapshot. */
export async function leaveBehind(
  cluster: Cluster,
  { leader, follower }: { leader: StoryNode; follower: StoryNode },
  customerId: string,
): Promise<void> {
  const lost = cluster.network.drop(({ to, group }) => to === follower.id && group === GROUP);
  const { raft } = raftOf(leader.node).groups.replicas.get(GROUP)!.log!;
  const lastReceivedIndex = raft.lastIndex;
  await cluster.run(overflowLog(leader, customerId));
  await cluster.eventually(
    "the leader's log has dropped the entries",
    () => raft.logStart.index > lastReceivedIndex,
  );
  lost.end();
}
