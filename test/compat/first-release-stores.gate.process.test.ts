import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { type Client, connect, connectAdmin, type NewEvent } from '../../src/client/index.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../src/core/feature-levels.js';
import { type RunningNode, startNode } from '../../src/embedded.js';
import { ROW_KINDS } from '../../src/partition/rows/row-kinds.js';
import { recover } from '../../src/wiring/recovery.js';
import { imageOfDirectory } from '../support/left-on-disks.js';
import { silentLogger } from '../support/open-node.js';
import { runAt } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { patiently, waitUntil } from '../support/wait-until.js';

const FIXTURES = fileURLToPath(new URL('./fixtures/first-release/', import.meta.url));

/** An event as a client was told of it, with numbers and texts for what JSON does not have. */
interface StoredEvent {
  readonly customerId: string;
  readonly aggregate: string;
  readonly revision: number;
  readonly type: string;
  readonly data: Record<string, unknown>;
  readonly appendId: string;
}

/** What the first release answered. */
interface Expected {
  readonly streams: readonly {
    readonly customerId: string;
    readonly aggregate: string;
    readonly found: { readonly status: string; readonly revision?: number; readonly stateVersion?: number };
    readonly events: readonly StoredEvent[];
  }[];
  readonly appends: readonly {
    readonly customerId: string;
    readonly aggregate: string;
    readonly appendId: string;
    readonly firstRevision: number;
    readonly lastRevision: number;
  }[];
  /** `customer aggregate revision` of the events before the checkpoint. */
  readonly seenHalfWay: readonly string[];
  /** Customers, each with one event since all was told. */
  readonly appendedAfterCaughtUp: readonly string[];
}

const text = (file: string) => readFileSync(join(FIXTURES, file), 'utf8').trimEnd();

describe.each([
  ['one-node', 1],
  ['three-nodes', 3],
])('the store of the first release: %s', (name, count) => {
  const expected = JSON.parse(text(`${name}.json`)) as Expected;

  it('is served as it was, before and after it is upgraded', async () => {
    const root = await unpacked(name);
    let cluster = await open(root, count);
    try {
      await expectAll(cluster.client, expected, name);
      expect((await cluster.nodes[0]!.admin.describeCluster(ANYBODY)).featureLevel).toBe(PREVIOUS_LEVEL);
      await appendMore(cluster.client, 'before');
      await cluster.close();

      cluster = await open(root, count);
      await expectAll(cluster.client, expected, name, ['before']);
      const { admin } = cluster.nodes[0]!;
      expect(await admin.upgrade({ checkOnly: false }, ANYBODY)).toMatchObject({
        featureLevel: FEATURE_LEVEL,
        inTheWay: [],
      });
      await appendMore(cluster.client, 'after');
      await expectAll(cluster.client, expected, name, ['before', 'after']);
      await cluster.close();

      cluster = await open(root, count);
      await expectAll(cluster.client, expected, name, ['before', 'after']);
      // A replica that a snapshot has replaced keeps its rows until they are cleared in the background.
      expect(await cluster.client.awaitErasure([])).toMatchObject({ complete: true });
    } finally {
      await cluster.close();
    }
    // That release kept its log in rows. It has moved to the write-ahead files.
    for (let number = 1; number <= count; number++) {
      const { rows } = await imageOfDirectory(join(root, `node-${number}`));
      expect(rows.filter(([key]) => key.charCodeAt(1) === ROW_KINDS.entry)).toEqual([]);
    }
  });

  it('is split, backed up and restored', async () => {
    const root = await unpacked(name);
    let cluster = await open(root, count);
    try {
      const { admin } = cluster.nodes[0]!;
      const split = (partition: number) => admin.splitPartition({ partition, atHash: undefined }, ANYBODY);
      const partitions = async () => (await admin.describeCluster(ANYBODY)).partitions;
      // The nodes have just been started, and may not have heard of each other.
      await expectStreams(cluster.client, expected, []);
      const founded = await partitions();
      // Every customer of the fixture is in one of two parts that there were not before.
      for (const { partition } of founded) await patiently(() => split(partition));
      const areThere = async (wanted: number) => (await partitions()).length === wanted;
      const splitCount = 2 * founded.length;
      await waitUntil(() => areThere(splitCount), 'the partitions are split');
      const isSplitAgain = () =>
        split(0).then(
          () => true,
          () => false,
        );
      await waitUntil(isSplitAgain, 'the record has heard of the first split');
      await waitUntil(() => areThere(splitCount + 1), 'partition 0 is split again');
      await expectAll(cluster.client, expected, name);
      await appendMore(cluster.client, 'split');
      await cluster.close();

      cluster = await open(root, count);
      await expectAll(cluster.client, expected, name, ['split']);

      const backup = join(root, 'backup');
      const run = (words: readonly string[]) => {
        const [node] = cluster.nodes;
        return runAt(node!, words, { adminAt: () => connectAdmin(node!.controlAddress) });
      };
      expect(await run(['backup', backup])).toMatchObject({ exitCode: 0 });
      await cluster.close();
      cluster = await open(join(root, 'restored'), 1);
      expect(await run(['restore', backup])).toMatchObject({ exitCode: 0 });
      await expectStreams(cluster.client, expected, ['split']);
      await expectFirstAnswers(cluster.client, expected);
    } finally {
      await cluster.close();
    }
  });

  it('is healthy to `ringfold recover`, and a node alone can go on with it', async () => {
    const root = await unpacked(name);
    for (let number = 1; number <= count; number++) {
      const dataDirectory = join(root, `node-${number}`);
      const options = { dataDirectory, acceptLoss: false, logger: silentLogger };
      expect(await recover(options)).toMatchObject({ healthy: true, lost: {} });
    }
    const dataDirectory = join(root, 'node-1');
    const options = { dataDirectory, acceptLoss: true, forceNewCluster: count > 1, logger: silentLogger };
    expect(await recover(options)).toMatchObject({ healthy: true, lost: {} });
    const alone = await open(root, 1);
    try {
      await expectStreams(alone.client, expected, []);
    } finally {
      await alone.close();
    }
  });
});

const ANYBODY = { principal: 'test', deadlineMs: Number.POSITIVE_INFINITY };
const MORE: readonly string[] = ['customer-4', 'customer-5', 'new'];

async function unpacked(name: string): Promise<string> {
  const root = await temporaryDirectory();
  const packed = brotliDecompressSync(readFileSync(join(FIXTURES, `${name}.tar.br`)));
  execFileSync('tar', ['-x', '-C', root], { input: packed });
  return root;
}

/** The nodes come back at other addresses: the first one tells the others where they are. */
async function open(root: string, count: number) {
  const nodes: RunningNode[] = [];
  for (let number = 1; number <= count; number++) {
    const options = {
      dataDir: join(root, `node-${number}`),
      listen: '127.0.0.1:0',
      logger: silentLogger,
      model: [join(FIXTURES, 'wishlist.ts')],
      join: nodes.slice(0, 1).map((one) => one.gossipAddress),
    };
    nodes.push(await startNode(options));
  }
  const client = connect({ addresses: nodes.map(({ address }) => address), deadlineMs: 60_000 });
  const close = async () => {
    await client.close();
    await Promise.all(nodes.map((node) => node.stop()));
  };
  return { nodes, client, close };
}

async function appendMore(client: Client, tag: string): Promise<void> {
  for (const id of MORE) await client.append(id, { type: 'tagged', data: { tag } });
}

/** @param tags that were appended since to each customer of `MORE` */
async function expectAll(client: Client, expected: Expected, name: string, tags: readonly string[] = []) {
  await expectStreams(client, expected, tags);
  await expectFirstAnswers(client, expected);
  const { customerId, appendId } = expected.appends[0]!;
  const other = client.append(customerId, { type: 'tagged', data: { tag: 'other' } }, { appendId });
  await expect(other).rejects.toMatchObject({ code: 'APPEND_ID_REUSED' });

  const since = tags.flatMap((tag) => MORE.map((id) => `${id} ${tag}`));
  const late = expected.appendedAfterCaughtUp.map((id) => `${id} late`);
  const caughtUp = await eventsFrom(client, text(`${name}.caught-up.checkpoint`));
  expect(caughtUp.map(({ customerId, data }) => `${customerId} ${data.tag}`).sort()).toEqual(
    [...late, ...since].sort(),
  );
  const seen = new Set(expected.seenHalfWay);
  const unseen = expected.streams
    .flatMap(({ events }) => events.map(placeOf))
    .filter((place) => !seen.has(place));
  const halfWay = await eventsFrom(client, text(`${name}.half-way.checkpoint`));
  expect(
    halfWay
      .filter(({ data }) => !tags.includes(String(data.tag)))
      .map(placeOf)
      .sort(),
  ).toEqual(unseen.sort());
  expect(halfWay).toHaveLength(unseen.length + since.length);

  const lastOne = expected.appendedAfterCaughtUp.at(-1)!;
  const found = await client.get(lastOne, { sessionToken: text(`${name}.session-token`) });
  expect(found).toMatchObject({ status: 'found', revision: 3n });
}

async function expectStreams(client: Client, { streams }: Expected, tags: readonly string[]): Promise<void> {
  for (const { customerId, aggregate, found, events } of streams) {
    const isLonger = aggregate === 'customer' && MORE.includes(customerId) && tags.length > 0;
    const now = await client.get(
      customerId,
      isLonger ? { aggregate, atRevision: found.revision! } : { aggregate },
    );
    // A later version of the built-in model tells more.
    const { stateVersion: _, ...answered } = found;
    expect(asJson(now)).toMatchObject(answered);
    const stored: unknown[] = [];
    for await (const event of client.read(customerId, { aggregate })) stored.push(asJson(event));
    // Later versions tell more of an event.
    expect(stored.slice(0, events.length)).toMatchObject(events);
    expect(stored).toHaveLength(events.length + (isLonger ? tags.length : 0));
  }
}

/** However late an append is sent again, it gets the answer that it got. */
async function expectFirstAnswers(client: Client, { streams, appends }: Expected): Promise<void> {
  const events = new Map(streams.flatMap((stream) => stream.events.map((event) => [event.appendId, event])));
  const retries = appends.map(async ({ customerId, aggregate, appendId, firstRevision, lastRevision }) => {
    const event = events.get(appendId);
    if (event === undefined || firstRevision !== lastRevision) return 0;
    const again: NewEvent = { type: event.type, data: event.data };
    const first = { firstRevision: BigInt(firstRevision), lastRevision: BigInt(lastRevision) };
    const answer = await client.append(customerId, again, { aggregate, appendId });
    expect(answer).toMatchObject({ ...first, repeated: true });
    return 1;
  });
  expect((await Promise.all(retries)).filter(Boolean).length).toBeGreaterThan(50);
}

async function eventsFrom(client: Client, checkpoint: string): Promise<StoredEvent[]> {
  const events: StoredEvent[] = [];
  for await (const item of client.subscribe({ from: { checkpoint } })) {
    if (item.kind === 'caughtUp') return events;
    events.push(asJson(item.event) as StoredEvent);
  }
  return events;
}

function placeOf({ customerId, aggregate, revision }: StoredEvent): string {
  return `${customerId} ${aggregate} ${revision}`;
}

/** As the first release's answers are kept. */
function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value), (name, part) => (name === 'revision' ? Number(part) : part));
}
