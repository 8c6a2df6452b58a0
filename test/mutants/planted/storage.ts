import { insertAfter, replace } from '../mutant.js';
import { leftOutOfSnapshots, NEW_APPEND_ID, type PlantedBug } from './planted-bug.js';

/** Bugs in applying entries, in snapshots and in the handling of failed writes. */
export const STORAGE_BUGS: readonly PlantedBug[] = [
  {
    name: 'an old copy of a disk goes on voting',
    patches: [
      replace(
        'src/engines/raft/old-copy/old-copy-guard.ts',
        '.filter((group) => !keptGroups.includes(group))',
        '.slice(0, 0)',
      ),
    ],
    caughtBy: ['leader-commits', 'log-matching', 'same-state', 'appends-kept', 'one-leader-per-term'],
    world: 'oldDisks',
  },
  {
    name: 'append ids are forgotten',
    patches: [
      insertAfter(
        'src/partition/rows/customer-rows.ts',
        'latestAppend(key: Buffer): AppendRecord | undefined {',
        'return undefined;',
      ),
    ],
    caughtBy: ['appends-kept'],
  },
  {
    name: 'after a start all append ids count as new',
    patches: [
      replace(
        'src/partition/rows/customer-rows.ts',
        'new NewAppendIdFilter(appendIdsUntilMs)',
        'new NewAppendIdFilter(0)',
      ),
    ],
    caughtBy: ['appends-kept', 'same-state'],
  },
  {
    name: 'the time of the latest append id is not stored',
    patches: [
      replace(
        'src/engines/raft/replica/replica-rows.ts',
        'encodeApplied({ index, term, appendIdsUntilMs })',
        'encodeApplied({ index, term, appendIdsUntilMs: 1 })',
      ),
    ],
    caughtBy: ['appends-kept', 'same-state'],
  },
  {
    name: 'after a snapshot all append ids count as new',
    patches: [
      insertAfter(
        'src/engines/raft/replica/replicated-log.ts',
        'this.raft.restore(metadata);',
        'rows.appendIdsUntilMs = 0;',
      ),
    ],
    caughtBy: ['appends-kept', 'same-state'],
    world: 'manySnapshots',
  },
  {
    name: 'append ids are left out of snapshots',
    patches: [leftOutOfSnapshots('appendId')],
    caughtBy: ['appends-kept', 'same-state'],
  },
  {
    name: 'a forwarded append gets another id',
    patches: [
      replace(
        'src/service/routing/forwarding.ts',
        'const bytes = call.requestSerialize(request);',
        `const bytes = call.requestSerialize(call.methodName === 'Append' ? { ...request, appendId: ${NEW_APPEND_ID} } : request);`,
      ),
    ],
    caughtBy: ['appends-kept'],
  },
  {
    name: 'expected revisions are not checked',
    patches: [
      replace(
        'src/partition/write/apply-append.ts',
        'expectationFailure(expected, head?.lastRevision, stream)',
        'undefined',
      ),
    ],
    caughtBy: ['appends-kept'],
  },
  {
    name: 'the rows of an entry are written after it counts as applied',
    patches: [
      replace(
        'src/partition/write/state-machine.ts',
        'const batch = splitting.mirrored(own);',
        `for (const write of this.held ?? []) write(own);
        const held = (this.held = []);
        const batch = splitting.mirrored({
          sizeBytes: own.sizeBytes,
          put: (...row) => {
            const [key, value] = row.map((bytes) => Buffer.from(bytes));
            held.push((next) => next.put(key, value));
          },
          delete: (reused) => {
            const key = Buffer.from(reused);
            held.push((next) => next.delete(key));
          },
        });`,
      ),
    ],
    caughtBy: ['reads-fresh', 'appends-kept', 'same-state'],
  },
  {
    name: 'a retry is not recognised while the first attempt is being written',
    patches: [replace('src/partition/rows/customer-rows.ts', '?? this.sealed.append(text)', '')],
    caughtBy: ['appends-kept', 'same-state'],
    world: 'slowDisks',
  },
  {
    name: 'rows that are staged during a write are dropped when it ends',
    patches: [
      insertAfter(
        'src/partition/rows/customer-rows.ts',
        'this.keep(address, record); this.sealed.clear();',
        'this.staged.clear();',
      ),
    ],
    caughtBy: ['appends-kept', 'same-state'],
    world: 'slowDisks',
  },
  {
    name: 'readers see rows before they are on disk',
    patches: [
      insertAfter(
        'src/partition/write/state-machine.ts',
        'this.sealed = this.applied; this.applied = [];',
        'this.publish();',
      ),
    ],
    caughtBy: ['liveness', 'reads-fresh', 'crash', 'same-state'],
    world: 'slowDisks',
  },
  {
    name: 'an incomplete snapshot is used',
    patches: [
      replace(
        'src/engines/raft/replica/snapshot-installer.ts',
        'for await (const bytes of chunks)',
        'try { for await (const bytes of chunks)',
      ),
      insertAfter(
        'src/engines/raft/replica/snapshot-installer.ts',
        "throw broken('it was cut off');",
        '} catch (thrown) { if (metadata === undefined) throw thrown; return metadata; }',
      ),
    ],
    caughtBy: ['same-state', 'appends-kept', 'reads-fresh', 'crash'],
    world: 'manySnapshots',
  },
  {
    name: 'a write that failed counts as done',
    patches: [
      replace(
        'src/adapters/checked-storage.ts',
        'async commit(batch: RowBatch): Promise<void> {',
        'commit(batch) { return this.tryCommit(batch).catch(() => undefined); } async tryCommit(batch) {',
      ),
    ],
    caughtBy: ['same-state', 'promises-kept', 'appends-kept'],
    world: 'fullDisks',
    firstSeed: 7,
  },
];
