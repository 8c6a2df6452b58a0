import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { startRealNode } from '../../support/real-node.js';
import { aRead } from '../../support/store-requests.js';

it("reads a person's history of several pages in both directions as a naive merge does", async () => {
  const node = await startRealNode({ partitions: 2 });
  onTestFinished(() => node.stop());
  await using client = connect({ address: node.address, deadlineMs: 60_000 });
  const random = Prng.seeded(1);
  // Times mostly rise, with many ties and late events.
  const streams = ['a', 'b', 'c', 'd', 'e'].map((id) =>
    Array.from({ length: 1000 }, (_, at) => ({ id, name: `${id}${at}`, atMs: 1e12 + at + random.below(20) })),
  );
  for (const stream of streams) {
    const { id } = stream[0]!;
    await client.append(
      id,
      stream.map(({ name, atMs }) => ({
        type: 'note-added',
        data: { text: name },
        occurredAt: new Date(atMs),
      })),
    );
    if (id !== 'a') await client.link('a', id);
  }
  const expected = streams.flat().map(() => {
    const open = streams.filter(({ length }) => length > 0);
    return open.sort((one, other) => one[0]!.atMs - other[0]!.atMs)[0]!.shift()!.name;
  });
  const read = async (options: object) =>
    (await collect(client.persons.read('c', options))).map(({ data }) => Object(data).text);
  expect(await read({})).toEqual(expected);
  expect(await read({ direction: 'backwards', limit: 4500 })).toEqual(expected.toReversed().slice(0, 4500));
  await client.append('b', { type: 'tagged', data: { tag: 'vip' } });
  expect(await client.persons.explain('a', 'tags')).toMatchObject({
    events: [{ customerId: 'b', type: 'tagged' }],
  });
});

it('shows a redaction between two pages, and fails after a removal although the customer has returned', async () => {
  const node = await startRealNode({ partitions: 2 });
  onTestFinished(() => node.stop());
  await using client = connect({ address: node.address, deadlineMs: 60_000 });
  const fill = async (id: string) => {
    const notes = Array(1000).fill({ type: 'note-added', data: { text: 'secret' } });
    for (let count = 0; count < 3; count++) await client.append(id, notes);
  };
  await client.append('a', { type: 'tagged', data: { tag: 'vip' } });
  await fill('b');
  await client.link('a', 'b');
  // A client would buffer the later pages before the change.
  const store = node.store as RingfoldNode['store'];
  const lastEventAfter = async (change: () => Promise<unknown>) => {
    let last: string | undefined;
    for await (const { events } of store.readPerson(aRead('a'), anyCall)) {
      if (last === undefined) await change();
      last = utf8Text(events.at(-1)!.data);
    }
    return last;
  };
  expect(await lastEventAfter(() => client.redact('b', 2999, 'text'))).not.toContain('secret');
  await expect(lastEventAfter(() => client.remove('b').then(() => fill('b')))).rejects.toMatchObject({
    code: 'CUSTOMER_REMOVED',
  });
});
