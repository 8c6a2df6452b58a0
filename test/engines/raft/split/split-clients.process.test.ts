import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, connect } from '../../../../src/client/index.js';
import { type RunningNode, startNode } from '../../../../src/embedded.js';
import { silentLogger } from '../../../support/open-node.js';
import { Release } from '../../../support/releases.js';
import { finished, spawnRingfold } from '../../../support/ringfold-process.js';
import { waitUntil } from '../../../support/wait-until.js';

const NODES = 3;
const CALLERS = 8;
const CUSTOMERS = 80;
const SPLITS = [0, 1, 0, 2];
/** Of each client, between the splits. */
const CALLS_BETWEEN = 200;
const ANYBODY = { principal: 'test', deadlineMs: Number.POSITIVE_INFINITY };

let nodes: RunningNode[];

beforeAll(async () => {
  nodes = [];
  for (let number = 0; number < NODES; number++) {
    const join = nodes.slice(0, 1).map(({ gossipAddress }) => gossipAddress);
    const options = { ephemeral: true, listen: '127.0.0.1:0', partitions: 2, logger: silentLogger, join };
    nodes.push(await startNode(options));
  }
  const isComplete = async () =>
    (await nodes[0]!.admin.describeCluster(ANYBODY)).partitions.every(
      ({ replicas }) => replicas.filter(({ role }) => role === 'voter').length === NODES,
    );
  await waitUntil(isComplete, 'every node has a voter of every partition');
});
afterAll(() => Promise.all(nodes.map((node) => node.stop())));

/** Appends and reads in a session, and notes each answer that is not what the session has seen before. */
class Sessions {
  readonly wrong: string[] = [];
  count = 0;
  private isOver = false;
  private readonly running: Promise<void>[];

  constructor(client: Client, tag: string) {
    this.running = Array.from({ length: CALLERS }, (_, caller) => this.run(client, `${tag} ${caller}`));
  }

  async end(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.running);
  }

  private async run(client: Client, caller: string): Promise<void> {
    const session = client.session();
    const revisions = new Map<string, bigint>();
    for (let turn = 0; !this.isOver; turn++) {
      const customerId = `${caller} ${turn % CUSTOMERS}`;
      // Of another customer as well: what it remembers is of partitions.
      const earlier = `${caller} ${(turn * 7) % CUSTOMERS}`;
      try {
        const { lastRevision } = await session.append(customerId, { type: 'tagged', data: { tag: 'a' } });
        const expected = (revisions.get(customerId) ?? -1n) + 1n;
        if (lastRevision !== expected) this.wrong.push(`${customerId}: ${lastRevision}, not ${expected}`);
        revisions.set(customerId, lastRevision);
        for (const id of [customerId, earlier]) {
          const found = await session.get(id);
          const revision = found.status === 'found' ? found.revision : undefined;
          if (revision !== revisions.get(id)) this.wrong.push(`${id}: read ${revision}`);
        }
      } catch (error) {
        this.wrong.push(`${customerId}: ${error}`);
      }
      this.count++;
    }
  }
}

async function splitUnder(sessions: Sessions): Promise<void> {
  const goOn = async () => {
    const enough = sessions.count + CALLS_BETWEEN;
    await waitUntil(() => sessions.count >= enough, `${CALLS_BETWEEN} calls`);
  };
  const { admin } = nodes[0]!;
  for (const partition of SPLITS) {
    await goOn();
    const { child } = await admin.splitPartition({ partition, atHash: undefined }, ANYBODY);
    const isDone = async () => {
      const row = (await admin.describeCluster(ANYBODY)).partitions.find((one) => one.partition === child);
      return row !== undefined && row.end > row.start;
    };
    await waitUntil(isDone, `partition ${partition} is split`);
  }
  await goOn();
  await sessions.end();
}

/** By the program of a release: it finds nothing wrong. */
async function expectHealthy(wrapper: readonly string[] = []): Promise<void> {
  const { exitCode, stdout } = await finished(
    spawnRingfold(['status', '--control', nodes[0]!.controlAddress], wrapper),
  );
  expect(stdout).toContain('healthy');
  expect(exitCode).toBe(0);
}

describe('while partitions are split, no session fails or goes back in time', () => {
  it('with a client of this version', async () => {
    await using client = connect({ addresses: nodes.map(({ address }) => address) });
    const sessions = new Sessions(client, 'new');
    await splitUnder(sessions);
    expect(sessions.wrong).toEqual([]);
    await expectHealthy();
  });

  it('with a client of the previous release', async (test) => {
    const release = await Release.build();
    if (release === undefined) return test.skip();
    const client = (await release.client()).connect({ addresses: nodes.map(({ address }) => address) });
    const sessions = new Sessions(client, 'previous');
    await splitUnder(sessions);
    await client.close();
    expect(sessions.wrong).toEqual([]);
    await expectHealthy(release.wrapper);
  });
});
