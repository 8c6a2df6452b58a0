import { crc32 } from 'node:zlib';
import { encodedContent } from '../../src/codec/peer-frame.js';
import type { LogEntry } from '../../src/core/stream/log-entry.js';
import { CLUSTER_GROUP } from '../../src/engines/raft/group-ids.js';
import type { ReplicaObserver as NodeObserver } from '../../src/engines/raft/replica/replica-observer.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { ReplicaObserver } from './sim-node.js';

/** The digests of each group, by log index. */
export type DigestsByGroup = Map<number, (string | undefined)[]>;

/**
 * Digests of the states that replicas went through. Each is chained from the entries and their outcomes. After a
 * snapshot, a replica continues the chain of the others. All nodes of a run share one instance.
 */
export class StateDigests {
  readonly byGroup: DigestsByGroup;

  /** @param known the states that the nodes went through before this run */
  constructor(known: DigestsByGroup = new Map()) {
    this.byGroup = new Map([...known].map(([group, digests]) => [group, [...digests]]));
  }

  private digestsOf(group: number): (string | undefined)[] {
    const known = this.byGroup.get(group);
    if (known !== undefined) return known;
    const digests: (string | undefined)[] = [];
    this.byGroup.set(group, digests);
    return digests;
  }

  /** Reports to the simulation what a node's replicas do. */
  observer(simulation: ReplicaObserver): NodeObserver {
    return {
      restored: (group, replicaId, hardState, lastIndex) =>
        simulation.restored(group, replicaId, hardState, lastIndex),
      undone: (group, replicaId, term) => simulation.undone?.(group, replicaId, term),
      applied: (group, _replicaId, entry, outcome) => {
        const { index, term, kind } = entry;
        if (entry.kind === 'command' && (outcome as { isApplied?: boolean } | undefined)?.isApplied)
          simulation.tookEffect?.(group, entry.payload.value as LogEntry);
        if (entry.kind === 'command' && group !== CLUSTER_GROUP)
          simulation.dated?.(entry.payload.value as LogEntry);
        const digests = this.digestsOf(group);
        // The chain of a group that was split off begins at a later index.
        if (digests.length === 0) digests[index - 1] = 'nothing';
        const before = digests[index - 1];
        if (before === undefined && index > 1) {
          simulation.appliedUntold?.(group, entry);
          return;
        }
        // Two checksums are enough, because replicas differ by accident, not by design.
        const text = `${before} ${term} ${kind} ${JSON.stringify(outcome ?? null)}`;
        const content = encodedContent(entry) ?? NO_BYTES;
        const digest = `${crc32(text)}.${crc32(content)}`;
        simulation.applied(group, { index, term, digest });
        digests[index] ??= digest;
      },
    };
  }
}
