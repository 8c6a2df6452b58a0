import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { CustomerHistory, RestoreResult } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { hexText } from '../../../src/lib/binary/bytes.js';
import { restoreAll } from '../../../src/server/grpc/batch-calls.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';
import { aHistory, aStoredEvent } from '../../support/histories.js';
import { anyCall, silentLogger } from '../../support/open-node.js';

const RESTORED: RestoreResult = {
  events: 1,
  repeatedEvents: 0,
  movedEvents: 0,
  removedEvents: 0,
  removals: 0,
  values: 0,
  repeatedValues: 0,
  removedValues: 0,
  sessionToken: '',
};

const aPiece = (customerId: string, revision: number) =>
  aHistory(customerId, { events: [aStoredEvent(customerId, revision, revision)] });

/** Keeps what it is given, as the log of a customer does: none before the append that it names. */
function aStore(refused: (history: CustomerHistory) => RingfoldError | undefined) {
  const stored: string[] = [];
  const appendIds = new Set<string>();
  const restore = async (history: CustomerHistory) => {
    const { afterAppendId, customerId, events } = history;
    const { revision, appendId } = events[0]!;
    const error = refused(history);
    if (error !== undefined) throw error;
    if (afterAppendId !== undefined && !appendIds.has(`${customerId} ${hexText(afterAppendId)}`))
      throw new RingfoldError('UNAVAILABLE', 'too early');
    appendIds.add(`${customerId} ${hexText(appendId)}`);
    stored.push(`${customerId} ${revision}`);
    return RESTORED;
  };
  return { store: { restore }, stored };
}

describe('the histories of one request', () => {
  const pieces = [aPiece('ada', 0), aPiece('ada', 1), aPiece('ada', 2), aPiece('bob', 0)];

  it.each(['INVALID_EVENT', 'RESOURCE_EXHAUSTED'] as const)(
    'stop at a piece that fails with %s',
    async (code) => {
      const { store, stored } = aStore(({ events }) =>
        events[0]!.revision === 1 ? new RingfoldError(code, 'no') : undefined,
      );
      const results = await restoreAll(
        { dispatcher: dispatcherOf(store), logger: silentLogger, clock: systemClock },
        pieces,
        anyCall,
      );
      expect(stored).toEqual(['ada 0', 'bob 0']);
      expect(results).toMatchObject([RESTORED, { code }, { code }, RESTORED]);
    },
  );

  it('are stored in their order', async () => {
    const { store, stored } = aStore(() => undefined);
    expect(
      await restoreAll(
        { dispatcher: dispatcherOf(store), logger: silentLogger, clock: systemClock },
        pieces,
        anyCall,
      ),
    ).toEqual(pieces.map(() => RESTORED));
    expect(stored).toEqual(['ada 0', 'ada 1', 'ada 2', 'bob 0']);
  });
});
