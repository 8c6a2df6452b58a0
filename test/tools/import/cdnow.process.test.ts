import { describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { finished, ringfoldJson, spawnRingfold, startRingfold } from '../../support/ringfold-process.js';
import { seededPrng } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { times } from '../../support/thorough.js';
import { CDNOW_FILE, CDNOW_TOTALS, cdnowTotals, hasCdnow } from './cdnow.js';

const KILLS = times(3, 20);

const importFile = (address: string) => ringfoldJson('import', CDNOW_FILE, '--address', address);

describe.skipIf(!hasCdnow)('the CDNOW sample', () => {
  it('imported once or twice has the totals that its description names', async () => {
    const node = await startRingfold(await temporaryDirectory());
    const { events } = CDNOW_TOTALS;
    expect(await importFile(node.address)).toEqual([
      expect.objectContaining({ lines: events, events, repeatedEvents: 0, failed: 0 }),
    ]);
    await using client = connect({ address: node.address });
    expect(await cdnowTotals(client)).toEqual(CDNOW_TOTALS);
    const most = await client.get<{ orders: { placed: number } }>('cdnow-1901');
    expect(most.status === 'found' && most.state.orders.placed).toBe(56);
    const first = await client.get<{ orders: object; spend: object }>('cdnow-0001');
    expect(first.status === 'found' && first.state).toMatchObject({
      orders: { placed: 4, itemsPlaced: 7 },
      spend: { USD: { placedMinor: 10_050 } },
    });
    expect(await importFile(node.address)).toEqual([
      expect.objectContaining({ lines: events, events: 0, repeatedEvents: events }),
    ]);
    expect(await cdnowTotals(client)).toEqual(CDNOW_TOTALS);
    expect((await node.kill('SIGTERM')).exitCode).toBe(0);
  });

  it(`has them too after ${KILLS} nodes were killed while importing it`, async () => {
    const random = seededPrng(20);
    let killedHalfway = 0;
    for (let round = 0; round < KILLS; round++) {
      const story = `round ${round}`;
      const directory = await temporaryDirectory();
      const node = await startRingfold(directory);
      const importArgs = ['import', CDNOW_FILE, '--address', node.address, '--json', '--deadline', '2s'];
      const importing = finished(spawnRingfold(importArgs));
      // On a machine with no time for it, the import gives up by itself.
      await Promise.race([eventsRecorded(node.address, random.between(1, 1501)), importing]);
      await node.kill('SIGKILL');
      const acknowledged = JSON.parse((await importing).stdout) as { events: number };

      const revived = await startRingfold(directory);
      await using client = connect({ address: revived.address });
      const { events } = await cdnowTotals(client);
      expect(events, `${story}: what was acknowledged is there`).toBeGreaterThanOrEqual(acknowledged.events);
      if (events < CDNOW_TOTALS.events) killedHalfway++;
      const rest = { events: CDNOW_TOTALS.events - events, repeatedEvents: events };
      expect(await importFile(revived.address), story).toEqual([expect.objectContaining(rest)]);
      expect(await cdnowTotals(client), story).toEqual(CDNOW_TOTALS);
      await revived.kill('SIGKILL');
    }
    // The import goes on while the kill is on its way; the test means little when it always wins.
    expect(killedHalfway).toBeGreaterThan(KILLS / 4);
    console.log(
      `${KILLS} nodes killed, ${killedHalfway} of them halfway through an import; all totals exact`,
    );
  });
});

/** Waits until a node has recorded so many events. */
async function eventsRecorded(address: string, count: number): Promise<void> {
  await using client = connect({ address });
  let seen = 0;
  for await (const item of client.subscribe({ from: 'beginning' })) {
    if (item.kind === 'event') seen++;
    if (seen === count) return;
  }
}
