import { insertAfter, replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';

const CHECKS = 'src/partition/unique/key-checks.ts';
const SEARCHES = 'src/service/queries/holder-searches.ts';
const RESERVATIONS = 'src/service/queries/key-reservations.ts';

const BREAKS_LAW = { caughtBy: ['unique-keys'], world: 'uniqueKeys' } as const;

/** Bugs that give two customers one key of a unique index, or refuse a free key. */
export const UNIQUE_KEY_BUGS: readonly PlantedBug[] = [
  {
    name: 'an owner reads its index before its reservations',
    patches: [
      replace(SEARCHES, 'readReservations();', ''),
      replace(
        SEARCHES,
        'andThen(found, () => holders)',
        'andThen(found, () => (readReservations(), holders))',
      ),
    ],
    ...BREAKS_LAW,
  },
  {
    name: 'the reservation of an offered entry ends when its caller leaves',
    patches: [endsOfferedReservation('write.context.signal')],
    ...BREAKS_LAW,
  },
  {
    name: 'the reservation of an offered entry ends with a split',
    patches: [endsOfferedReservation('signal')],
    ...BREAKS_LAW,
  },
  {
    name: 'a write does not wait for rivals with higher ids',
    patches: [replace(RESERVATIONS, 'return isHeld && awaited.length === 0;', 'return isHeld;')],
    ...BREAKS_LAW,
  },
  {
    name: 'an owner ignores the keys that its index has not counted yet',
    patches: [
      insertAfter('src/partition/unique/recent-keys.ts', 'mayHave(hash: number): boolean {', 'return false;'),
    ],
    ...BREAKS_LAW,
  },
  {
    name: 'a key that is only reserved is reported as taken',
    patches: [replace(RESERVATIONS, 'others.find(({ isReserved }) => !isReserved)', 'others[0]')],
    ...BREAKS_LAW,
  },
  {
    name: 'a refused write keeps its reservation',
    patches: [replace(RESERVATIONS, 'release(); throw thrown;', 'throw thrown;')],
    caughtBy: ['liveness'],
    world: 'uniqueKeys',
  },
];

/** Releases the keys when the signal aborts, or else when the log answers. */
function endsOfferedReservation(signal: string) {
  return replace(
    CHECKS,
    'return await write.offer(entry); } finally { release(); }',
    `var end = () => { end = () => undefined; release(); };
      ${signal}?.addEventListener('abort', () => end());
      return await write.offer(entry);
    } finally { (end ?? release)(); }`,
  );
}
