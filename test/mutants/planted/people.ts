import { insertAfter, replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

/** Bugs of tracking, links, erasure and segments. */
export const PEOPLE_BUGS: readonly PlantedBug[] = [
  {
    name: 'a tracked message has no append id, so its retry is stored again',
    patches: [
      insertAfter(
        'src/features/tracking/message-writer.ts',
        'appendIdOf({ messageId }: Message): Uint8Array {',
        'return NO_BYTES;',
      ),
    ],
    caughtBy: ['tracked-once'],
    world: 'people',
  },
  {
    name: 'an order from before the removal of its person brings the person back',
    patches: [
      insertAfter(
        'src/features/identify/plan-identify.ts',
        'removedAtMs: number,\n): boolean {',
        'return true;',
      ),
    ],
    caughtBy: ['people-erased'],
    world: 'people',
  },
  {
    name: 'two evaluations of a person both append their changes of segments',
    patches: [
      replace(
        'src/features/segments/reconcile-memberships.ts',
        'expected: unchanged(stream)',
        "expected: { kind: 'any' }",
      ),
    ],
    caughtBy: ['segment-members'],
    world: 'people',
  },
  {
    name: 'a link counts although only one of its customers has it',
    patches: [
      replace(
        'src/features/identity/customer-identities.ts',
        'level = candidates.filter((candidate) =>',
        'level = candidates.filter((candidate) => candidate.revision !== undefined ||',
      ),
    ],
    caughtBy: ['same-person'],
    world: 'people',
    firstSeed: 22,
  },
];
