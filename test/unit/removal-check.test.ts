import { beforeEach, describe, expect, it } from 'vitest';
import type { IdentityAnswer } from '../../src/codec/peer-request.js';
import { RingfoldError } from '../../src/core/errors.js';
import { RemovalCheck } from '../../src/engines/raft/cluster/removal-check.js';

let clusterId: string;
let others: string[];
let answers: Record<string, Promise<Partial<IdentityAnswer>>>;
let asked: string[];
let removals: number;
let check: RemovalCheck;

beforeEach(() => {
  [clusterId, others, answers, asked, removals] = ['c', ['a', 'b'], {}, [], 0];
  check = new RemovalCheck({
    clusterId: () => clusterId,
    others: () => others,
    identityOf: async (nodeId) => {
      asked.push(nodeId);
      const said = await (answers[nodeId] ?? {});
      return {
        nodeId,
        clusterId: 'c',
        isBootstrapping: false,
        askerIsRemoved: false,
        gossipAddress: '',
        model: [],
        ...said,
      };
    },
    onRemoved: () => removals++,
  });
});

async function poll(): Promise<void> {
  check.poll();
  await new Promise<void>((resolve) => setImmediate(resolve));
}

describe('a node that may have been removed', () => {
  it('asks the others in turn, and hears of it from whoever knows', async () => {
    for (let i = 0; i < 4; i++) await poll();
    expect([...asked].sort()).toEqual(['a', 'a', 'b', 'b']);
    expect(removals).toBe(0);
    answers = { b: Promise.resolve({ askerIsRemoved: true }) };
    for (let i = 0; i < 2; i++) await poll();
    expect(removals).toBe(1);
  });

  it('believes its own cluster alone, and asks nobody while it belongs to none', async () => {
    others = ['a'];
    answers = { a: Promise.resolve({ askerIsRemoved: true, clusterId: 'another' }) };
    await poll();
    expect([asked, removals]).toEqual([['a'], 0]);
    clusterId = '';
    await poll();
    [clusterId, others] = ['c', []];
    await poll();
    expect([asked, removals]).toEqual([['a'], 0]);
  });

  it('waits for one answer at a time, and goes on with the next one when there is none', async () => {
    let fail: (error: RingfoldError) => void = () => undefined;
    others = ['a'];
    answers = {
      a: new Promise((_, reject) => {
        fail = reject;
      }),
    };
    for (let i = 0; i < 3; i++) await poll();
    expect(asked).toEqual(['a']);
    fail(new RingfoldError('UNAVAILABLE', 'for a test'));
    await poll();
    others = ['b'];
    await poll();
    expect(asked).toEqual(['a', 'b']);
  });
});
