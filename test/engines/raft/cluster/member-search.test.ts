import { beforeEach, expect, it } from 'vitest';
import type { IdentityAnswer } from '../../../../src/codec/peer-request.js';
import type { Member } from '../../../../src/core/cluster/cluster-record.js';
import { MemberSearch } from '../../../../src/engines/raft/cluster/member-search.js';
import type { Membership } from '../../../../src/ports/membership.js';
import { member, recordOf } from '../../../support/cluster-records.js';
import { anIdentity, knownCluster } from '../../../support/known-cluster.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { RecordingLogger } from '../../../support/recording-logger.js';

const OTHERS = Array.from({ length: 20 }, (_, at) => `node-${String(at).padStart(2, '0')}`);
const LOOK_EVERY_MS = 2000;

let clock: ManualClock;
let logger: RecordingLogger;
let heard: string[];
let asked: string[];
let sought: string[];
let answers: Record<string, Partial<IdentityAnswer>>;
let search: MemberSearch;
let members: readonly Member[] | undefined;
let ownAddress: string;

beforeEach(() => {
  [clock, logger, heard, asked, sought, answers] = [new ManualClock(), new RecordingLogger(), [], [], [], {}];
  members = OTHERS.map((nodeId) => member(nodeId));
  ownAddress = 'own:3';
  const membership = {
    members: () => heard.map((nodeId) => ({ nodeId, health: 'alive' })),
    seek: (addresses: readonly string[]) => sought.push(...addresses),
  } as unknown as Membership;
  search = new MemberSearch({
    clock,
    logger,
    membership,
    cluster: knownCluster('own', () => members && recordOf([member('own'), ...members])),
    introductions: {
      get profile() {
        return { ...member('own'), addresses: { client: '', control: '', peer: ownAddress } };
      },
      ask: async (target) => {
        const nodeId = (target as { address: string }).address.replace(/:3$/, '');
        asked.push(nodeId);
        const answer = answers[nodeId];
        if (answer === undefined) throw new Error('nobody is there');
        return anIdentity(nodeId, { gossipAddress: `${nodeId}:4`, ...answer });
      },
    },
  });
});

async function poll(times = 1): Promise<void> {
  for (let time = 0; time < times; time++) {
    search.poll();
    await clock.advance(LOOK_EVERY_MS);
  }
}

it('asks all that gossip does not hear, some at a time, and gossips with those that answer', async () => {
  answers = { 'node-03': {}, 'node-19': {} };
  heard = OTHERS.slice(0, 2);
  await poll();
  expect(asked.length).toBeLessThan(10);
  await poll(2);
  expect([...new Set(asked)].toSorted()).toEqual(OTHERS.slice(2));
  expect([...new Set(sought)].toSorted()).toEqual(['node-03:4', 'node-19:4']);
  [heard, asked] = [OTHERS, []];
  await poll();
  expect(asked).toEqual([]);
});

it('asks where it was itself, and not where it is now, when members have got the addresses of each other', async () => {
  members = [member('node-00'), member('node-01')];
  ownAddress = 'node-00:3';
  answers = { own: {} };
  await poll();
  expect(asked.toSorted()).toEqual(['node-01', 'own']);
  expect(sought).toEqual(['own:4']);
});

it('gossips neither with another cluster nor with a version that does not say where', async () => {
  answers = Object.fromEntries(OTHERS.map((nodeId) => [nodeId, { clusterId: 'another' }]));
  answers[OTHERS[0]!] = { gossipAddress: '' };
  await poll(4);
  expect(new Set(asked).size).toBe(OTHERS.length);
  expect(sought).toEqual([]);
});

it('tells the operator once what to do when it finds nobody', async () => {
  await poll(3);
  expect(logger.lines).toEqual([]);
  await poll(20);
  expect(logger.lines).toEqual([expect.stringMatching(/^warn: no other member .*node-00:3, .*--join/)]);
  heard = OTHERS.slice(0, 1);
  await poll(20);
  heard = [];
  await poll(20);
  expect(logger.lines).toHaveLength(2);
});

it('tells it also when the node was stopped before it was told who the others are, and not when it has none', async () => {
  members = [];
  await poll(10);
  expect(logger.lines).toEqual([]);
  members = undefined;
  await poll(10);
  expect(logger.lines).toEqual([
    expect.stringMatching(/^warn: no other member of the cluster was found\. .*--join/),
  ]);
});
