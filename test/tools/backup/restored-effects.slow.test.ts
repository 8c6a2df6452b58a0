import { describe, expect, it } from 'vitest';
import type { Effects } from '../../../src/client/consume-types.js';
import type { Client } from '../../../src/client/types.js';
import { customerHash } from '../../../src/core/hash.js';
import { customer } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { TestCluster } from '../../support/restoring.js';
import { waitUntil } from '../../support/wait-until.js';

const SHOPPERS = Array.from({ length: 12 }, (_, at) => `shopper-${at}`);
const TILLS = Array.from({ length: 6 }, (_, at) => `till-${at}`);
const PURCHASES_MAX = 10;

const note = (type: string, tag: string) => ({ type, data: { tag } });

/** Each purchase counts in the shopper's state, is reported to a till, and sets a timer that reports to another till. */
function startWorker(client: Client) {
  const tillOf = (tag: string) => TILLS[customerHash('', tag) % TILLS.length]!;
  const report = (tag: string): Effects['append'] => [
    { customerId: tillOf(tag), events: note('untagged', tag) },
  ];
  const calls = { timers: 0 };
  client.consume(
    'tills',
    {
      from: 'beginning',
      eventTypes: ['tagged'],
      onError() {},
      onTimer({ name }) {
        calls.timers++;
        return { append: report(`timer ${name}`) };
      },
    },
    ({ data }, { state }) => {
      const { tag } = data as { tag: string };
      const count = Number(state ?? 0) + 1;
      return {
        state: count,
        append: report(`event ${tag} is ${count}`),
        later: [{ name: tag, afterMs: 50 }],
      };
    },
  );
  return calls;
}

async function tagsOf(client: Client, customers: readonly string[]): Promise<string[][]> {
  const streams = await Promise.all(customers.map((id) => collect(client.read(id))));
  return streams.map((events) => events.map(({ data }) => (data as { tag: string }).tag));
}

/** Resolves with the number of purchases. */
async function expectEachOnce(client: Client): Promise<number> {
  const purchases = await tagsOf(client, SHOPPERS);
  const isDone = async () => {
    const { isBehind, kept } = (await client.consumers.inventory('tills'))!;
    const buyers = purchases.filter((tags) => tags.length > 0).length;
    return !isBehind && kept?.states === buyers && kept.timers + kept.writes === 0;
  };
  const hasCaughtUp = async () => (await client.consumers.list())[0]?.appendsBehind === 0;
  await waitUntil(async () => (await hasCaughtUp()) && (await isDone()), 'the end of all work');
  const expected = purchases.flatMap((tags) =>
    tags.flatMap((tag, at) => [`event ${tag} is ${at + 1}`, `timer ${tag}`]),
  );
  expect((await tagsOf(client, TILLS)).flat().sort()).toEqual(expected.sort());
  return expected.length / 2;
}

/** Makes a backup while purchases go on. */
async function backUpUnderLoad(source: TestCluster): Promise<string> {
  const calls = startWorker(source.client);
  let purchases = 0;
  let isOver = false;
  const load = Promise.all(
    SHOPPERS.map(async (id) => {
      for (let at = 0; !isOver && at < PURCHASES_MAX; at++, purchases++)
        await source.client.append(id, note('tagged', `${id}-${at}`));
    }),
  );
  await waitUntil(() => purchases > 30 && calls.timers > 0, 'some load');
  const directory = await source.backUp();
  isOver = true;
  await load;
  return directory;
}

describe('every event of a backup takes effect exactly once', () => {
  it.each([
    { nodes: 1, from: 5, to: 2 },
    { nodes: 3, from: 3, to: 4 },
  ])('under load, on $nodes node(s), from $from partitions to $to', async ({ nodes, from, to }) => {
    const [source, target] = await Promise.all([
      TestCluster.start({ partitions: from }, nodes),
      TestCluster.start({ partitions: to }, nodes),
    ]);
    const directory = await backUpUnderLoad(source);
    await source.destroy();
    startWorker(target.client);
    await target.restore(directory);
    expect(await expectEachOnce(target.client)).toBeGreaterThan(30);
  });
});

it('a refusal that waits in a backup is compensated for after the restore', async () => {
  const events = {
    tagged: {
      allow: (_: unknown, { customerId }: { customerId: string }) => customerId !== 'bob' || 'closed',
    },
  };
  const aggregates = [customer.extend({ stateVersion: 1, initial: {}, events })];
  const [source, target] = await Promise.all([
    TestCluster.start({ partitions: 2, aggregates }),
    TestCluster.start({ partitions: 3, aggregates }),
  ]);
  const start = ({ client }: TestCluster, isBroken: boolean) =>
    client.for(customer).consume(
      'gifts',
      {
        from: 'beginning',
        eventTypes: ['tagged'],
        onError() {},
        onRefused({ customerId, event, error }) {
          if (isBroken) throw new Error('not now');
          const data = { tag: `${event!.data.tag} ${error.details.reason}` };
          return { append: [{ customerId, events: { type: 'untagged', data } }] };
        },
      },
      ({ data }) => ({ append: [{ customerId: 'bob', events: { type: 'tagged', data } }] }),
    );
  start(source, true);
  await source.client.append('bob', note('untagged', 'old'));
  await source.client.append('ana', note('tagged', 'gift'));
  await expect.poll(() => source.client.consumers.list()).toMatchObject([{ waiting: 1 }]);
  await target.restore(await source.backUp());
  start(target, false);
  await expect.poll(() => tagsOf(target.client, ['ana', 'bob'])).toEqual([['gift', 'gift closed'], ['old']]);
});
