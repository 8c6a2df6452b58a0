import { describe, expect, it, vi } from 'vitest';
import type { Client } from '../../../src/client/types.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerHash } from '../../../src/core/hash.js';
import { NO_BYTES, utf8Text } from '../../../src/lib/binary/bytes.js';
import { SingleCustomerReader } from '../../../src/tools/backup/merge/single-customer-reader.js';
import { checkUntil } from '../../../src/tools/backup/restore/check-until.js';
import { HistoryWriter, noTotals } from '../../../src/tools/backup/restore/history-writer.js';
import { collect } from '../../support/collect.js';
import { aHistory, aStoredEvent } from '../../support/histories.js';
import { retain } from '../../support/job-rounds.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, appendIdOf, aWrite } from '../../support/store-requests.js';
import { STOPPED, smallRepository } from './small-repository.js';

describe('a customer in a backup', () => {
  it('has the state of its truncated events', async () => {
    const { node, backUp } = await smallRepository();
    for (let at = 0; at < 30; at++)
      await node.store.append(anAppend('ana', [anEvent('seen', {})], { aggregateType: 'visits' }), anyCall);
    for (const partition of node.partitions) await retain(partition);
    const [first] = await collect(new SingleCustomerReader([await backUp()], 'ana', undefined).histories());
    const { revision, stateBefore } = first!.events[0]!;
    expect(JSON.parse(utf8Text(stateBefore!.state))).toEqual({ count: revision });
  });

  it('is untouched by the redaction of another customer with the same hash', async () => {
    const ids = ['customer-25754', 'customer-327699'] as const;
    expect(customerHash('', ids[0])).toBe(customerHash('', ids[1]));
    const { node, backUp } = await smallRepository();
    for (const id of ids)
      await node.store.append(anAppend(id, [anEvent('registered', { name: 'Ana' })]), anyCall);
    const base = await backUp();
    await node.store.redact(
      { customerId: ids[0], aggregateType: 'customer', revision: 0, path: ['name'], replacement: NO_BYTES },
      anyCall,
    );
    const chain = [base, await backUp(base)];
    const dataOf = async (id: string) =>
      utf8Text(
        (await collect(new SingleCustomerReader(chain, id, undefined).histories()))[0]!.events[0]!.data,
      );
    expect(await dataOf(ids[0])).not.toContain('Ana');
    expect(await dataOf(ids[1])).toContain('Ana');
  });

  it('keeps the append ids from before --until, although its only value was deleted', async () => {
    const { node, clock, backUp } = await smallRepository();
    for (const [at, value] of ['hat', undefined].entries())
      await node.store.write(
        aWrite('ana', [{ name: 'cart', value }], { appendId: appendIdOf(at + 1) }),
        anyCall,
      );
    const histories = await collect(
      new SingleCustomerReader([await backUp()], 'ana', clock.nowMs()).appendIds(),
    );
    expect(histories.flatMap(({ knownAppends = [] }) => knownAppends)).toHaveLength(2);
  });
});

it('no --until is too early for a backup without events', async () => {
  await expect(checkUntil([await (await smallRepository()).backUp()], 1)).resolves.toBeUndefined();
});

it('a restore ends at a refused history, and counts only the stored ones', async () => {
  const [stored, refusal] = [{ ...noTotals(), events: 1 }, new RingfoldError('UNKNOWN_EVENT', 'refused')];
  const client = { restore: async () => [refusal, stored] } as unknown as Client;
  const totals = noTotals();
  const writer = new HistoryWriter(client, { signal: STOPPED }, totals);
  for (const id of ['ana', 'ben']) await writer.add(aHistory(id, { events: [aStoredEvent(id, 0, 1)] }));
  await expect(writer.flush()).rejects.toBe(refusal);
  expect(totals).toEqual(stored);
});

it('a long history is restored in few requests, which never divide an append', async () => {
  const restore = vi.fn<Client['restore']>(async () => []);
  const writer = new HistoryWriter({ restore } as unknown as Client, {}, noTotals());
  await writer.add(
    aHistory('ana', { events: Array.from({ length: 300 }, (_, at) => aStoredEvent('ana', at, at >> 1)) }),
  );
  await writer.flush();
  expect(restore.mock.calls.map(([histories]) => histories.map(({ events }) => events.length))).toEqual([
    [198],
    [102],
  ]);
});
