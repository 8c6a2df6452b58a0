import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { Prng } from '../../src/lib/prng.js';
import { collect } from '../support/collect.js';
import { startRealNode } from '../support/real-node.js';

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
