import { expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import type { Tenure } from '../../../src/engines/postgres/partition-tenure.js';
import { RowLoader, WAITING_READS_MAX } from '../../../src/engines/postgres/row-loader.js';
import { latin1Text } from '../../../src/lib/binary/bytes.js';
import { customerAddress, SlotKeys } from '../../../src/partition/rows/keys.js';
import { READ_CONNECTIONS } from '../../../src/ports/sql-database.js';
import { ManualClock } from '../../support/manual-clock.js';

it('refuses one read more than may wait for a slow database, but no burst while a connection is free', async () => {
  const clock = new ManualClock();
  const silent = { query: () => new Promise<never>(() => undefined) };
  const loader = new RowLoader(silent, { schema: 'test', isDistributed: false }, clock);
  let failedCount = 0;
  const request = {
    tenure: { number: 0 } as Tenure,
    keyText: latin1Text(new SlotKeys(1).customer(customerAddress('', 'ada', 0))),
    onLoaded() {},
    onFailed: () => void failedCount++,
  };
  const refusalsOf = (count: number) => {
    const before = failedCount;
    for (let at = 0; at < count; at++) loader.load(request);
    return failedCount - before;
  };
  const fillConnections = async () => {
    for (let count = 0; count < READ_CONNECTIONS / 2; count++) {
      expect(refusalsOf(1)).toBe(0);
      await clock.advance(0);
    }
  };
  await fillConnections();
  expect(refusalsOf(WAITING_READS_MAX + 1)).toBe(1);
  loader.abandon(new RingfoldError('UNAVAILABLE', 'the database is gone'));
  await clock.advance(0);
  await fillConnections();
  expect(refusalsOf(WAITING_READS_MAX + 1)).toBe(1);
  loader.abandon(new RingfoldError('UNAVAILABLE', 'the database is gone'));
  await clock.advance(0);
  expect(refusalsOf(WAITING_READS_MAX + 1)).toBe(0);
});
