import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Calls } from '../../src/api/calls.js';
import type { AppendRequest, ProposedEvent } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { customerHash } from '../../src/core/hash.js';
import { customerModel, defineAggregate, enrich, filter, type Model, z } from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { done } from '../support/consumed-node.js';
import { aHistory, aStoredEvent } from '../support/histories.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import {
  anAppend,
  anEvent,
  anOrder,
  appendIdOf,
  aRemove,
  aWrite,
  eventsOf,
  stateOf,
  valuesOf,
} from '../support/store-requests.js';
import { type NodeOptions, newDatabase, onEmbeddedEngine, openConsumedNode, openNode } from './engine.js';

const schema = z.strictObject({ points: z.int() });
const asked: unknown[] = [];
const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { points: 0 },
  events: {
    earned: { schema, fold: (state, { data }) => ({ points: state.points + data.points }) },
    spent: {
      schema,
      allow(state, event) {
        asked.push(event);
        return event.data.points <= state.points || `only ${state.points} left`;
      },
      fold: (state, { data }) => ({ points: state.points - data.points }),
    },
    broken: { schema, fold: () => JSON.parse('{') },
  },
});
const model = customerModel.withAggregates([wallet]);
const WALLET = { aggregateType: 'wallet' };
const ANY = { kind: 'any' } as const;
const withId = { appendId: appendIdOf(1) };
const earned = (points: number) => anEvent('earned', { points });
const spent = (points: number) => anEvent('spent', { points });

function callsOf(store: Calls) {
  const append = async (events: ProposedEvent[], more: Partial<AppendRequest> = {}) =>
    await store.append(anAppend('ana', events, { ...WALLET, ...more }), anyCall);
  return {
    store,
    append,
    /** Returns `stored`, `repeated`, a refusal's reason, or the code of another error. */
    fate: (...request: Parameters<typeof append>) =>
      append(...request).then(
        ({ repeated }) => (repeated ? 'repeated' : 'stored'),
        ({ code, details }: RingfoldError) => (code === 'RULE_REFUSED' ? details.reason : code),
      ),
    points: async () => (await stateOf(store, 'ana', WALLET)).state?.points,
  };
}

async function open(options: NodeOptions = {}) {
  const node = await openNode({ model, ...options });
  onTestFinished(() => node.close());
  return { node, ...callsOf(node.store) };
}

describe('a rule', () => {
  it('decides concurrent appends in the order of their arrival', async () => {
    const { fate, points } = await open();
    const events = [spent(1), earned(5), spent(3), spent(3), earned(1), spent(3)];
    expect(await Promise.all(events.map((event) => fate([event])))).toEqual([
      'only 0 left',
      'stored',
      'stored',
      'only 2 left',
      'stored',
      'stored',
    ]);
    expect(await points()).toBe(0);
  });

  it('sees the earlier events of a write, and refuses all of it', async () => {
    const { store, points } = await open();
    const write = (last: number) => {
      const streams = [
        { aggregateType: 'customer', expected: ANY, events: [anOrder('1')] },
        { ...WALLET, expected: ANY, events: [earned(5), spent(3), spent(last)] },
      ];
      return store.write(aWrite('ana', [{ name: 'note', value: 1 }], { streams, ...withId }), anyCall);
    };
    await expect(write(3)).rejects.toMatchObject({
      code: 'RULE_REFUSED',
      retryable: false,
      details: { aggregate: 'wallet', eventType: 'spent', eventIndex: 2, reason: 'only 2 left' },
    });
    expect([await points(), await eventsOf(store, 'ana'), await valuesOf(store, 'ana')]).toEqual([
      undefined,
      [],
      {},
    ]);
    const first = await write(2);
    expect(await write(2)).toEqual({ ...first, repeated: true });
  });

  it('ranks after a repeat, a reused id and an expected revision', async () => {
    const { fate } = await open();
    await fate([earned(5)]);
    expect(await Promise.all([5, 5, 6].map((points) => fate([spent(points)], withId)))).toEqual([
      'stored',
      'repeated',
      'APPEND_ID_REUSED',
    ]);
    for (const points of [0, 1])
      expect(await fate([spent(points)], { expected: { kind: 'exact', revision: 0 } })).toBe(
        'REVISION_CONFLICT',
      );
    expect(await fate([spent(1)], { expected: { kind: 'exact', revision: 1 } })).toBe('only 0 left');
  });

  it('fails if the state cannot be folded, except for a repeat', async () => {
    const database = newDatabase();
    const before = await open({ database });
    await before.fate([spent(0)], withId);
    await before.fate([anEvent('broken', { points: 0 })]);
    await before.node.close();
    const { fate } = await open({ database });
    expect([await fate([spent(0)]), await fate([spent(0)], withId)]).toEqual(['RULE_FAILED', 'repeated']);
  });

  it('sees a removal, and then gets the event as it is stored', async () => {
    const { store, fate } = await open();
    await fate([earned(5), spent(1)], withId);
    const [, after] = await Promise.all([store.remove(aRemove('ana', WALLET), anyCall), fate([spent(1)])]);
    expect(after).toBe('only 0 left');
    await store.remove(aRemove('ana'), anyCall);
    expect(await fate([earned(5), spent(1)], withId)).toBe('repeated');
    await fate([spent(0)]);
    const { revision, occurredAtMs, recordedAtMs } = (await eventsOf(store, 'ana', WALLET))[0]!;
    expect(asked.at(-1)).toMatchObject({ customerId: 'ana', revision, occurredAtMs, recordedAtMs });
    await store.remove(aRemove('ana'), anyCall);
    expect(await fate([spent(1)], { notRemovedAfter: 0 })).toBe('CUSTOMER_REMOVED');
  });

  it('sees a redaction, and does not judge it', async () => {
    const { store, fate } = await open();
    await fate([earned(5), spent(1)]);
    expect(await fate([spent(5)])).toBe('only 4 left');
    await store.redact(
      { customerId: 'ana', ...WALLET, revision: 1, path: ['points'], replacement: utf8Bytes('7') },
      anyCall,
    );
    expect(await fate([spent(1)])).toBe('only -2 left');
  });

  it('does not judge a restored history, and decides again if one overtakes it', async () => {
    const { store, fate } = await open();
    await fate([earned(5)]);
    const events = [aStoredEvent('ana', 1, 7, { ...WALLET, ...spent(9), version: 1 })];
    const [, late] = await Promise.all([
      store.restore(aHistory('ana', { events }), anyCall),
      fate([spent(5)]),
    ]);
    const isRestoredFirst =
      (await stateOf(store, 'ana', { ...WALLET, asOf: { kind: 'revision', revision: 1 } })).state.points ===
      -4;
    expect(late).toBe(isRestoredFirst ? 'only -4 left' : 'stored');
  });

  it('judges what the stages have left', async () => {
    const intake = [
      filter({ name: 'no-probes', of: wallet, keep: ({ data }) => data.points !== 99 }),
      enrich({
        name: 'fee',
        of: wallet,
        events: ['spent'],
        add: async ({ data }) => ({ data: { points: data.points + 1 } }),
      }),
    ];
    const { fate, points } = await open({ model: model.withAggregates([], [], intake) });
    const fates = [
      fate([earned(5)]),
      fate([spent(5)]),
      ...[1, 2].map(() => fate([spent(99), spent(4)], withId)),
    ];
    expect(await Promise.all(fates)).toEqual(['stored', 'only 5 left', 'stored', 'repeated']);
    expect(await points()).toBe(0);
  });

  it('of the new model gets the new shape while the previous one is stored', async () => {
    const next = defineAggregate({
      type: 'wallet',
      stateVersion: 2,
      initial: 300,
      events: {
        earned: { schema, fold: (credit) => credit },
        broken: { schema, fold: (credit) => credit },
        spent: {
          version: 2,
          schema: z.strictObject({ cents: z.int() }),
          upcast: { 1: ({ points }: { points: number }) => ({ cents: points * 100 }) },
          allow: (credit, { data }) => data.cents <= credit || `${data.cents} exceeds ${credit}`,
          fold: (credit, { data }) => credit - data.cents,
        },
      },
    });
    const both: Model = withPreviousModel(model.withAggregates([next]), model);
    const { store, fate } = await open({ model: both });
    expect([await fate([spent(2), spent(2)]), await fate([spent(2)])]).toEqual(['200 exceeds 100', 'stored']);
    expect(await eventsOf(store, 'ana', { ...WALLET, asStored: true })).toMatchObject([{ version: 1 }]);
  });

  it("parks a consumer's event, with the reason", async () => {
    const consumed = await openConsumedNode({ model });
    const streams = [{ ...WALLET, expected: ANY, events: [spent(1)] }];
    await consumed.handle('ana', done({ writes: [aWrite('bob', [], { streams })] }));
    await expect.poll(consumed.view).toMatchObject({ events: [{ isParked: true }] });
    const { message } = (await consumed.view())!.events[0]!;
    expect(message).toContain("the rule of event 'spent' refused it");
    expect(message).toContain('0 left');
  });
});

onEmbeddedEngine(() => {
  it('a rule holds across a split', async () => {
    await using cluster = await MemoryCluster.start({ nodes: 3, model, settings: { partitions: 1 } });
    const { node } = cluster.leaderOf(0)!;
    const { append, fate, points } = callsOf(node.store);
    await fate([earned(1)]);
    let isSplit = false;
    let count = 0;
    // Only one caller at a time can hold the point.
    const borrow = async () => {
      const send = (event: ProposedEvent, appendId = appendIdOf(++count)) =>
        cluster.patiently(() => append([event], { appendId }));
      while (!isSplit) {
        const refusal = await send(spent(1)).then(
          () => undefined,
          (error: RingfoldError) => error,
        );
        if (refusal !== undefined) expect(refusal.details.reason).toBe('only 0 left');
        await send(earned(refusal === undefined ? 1 : 0));
      }
    };
    const split = node.admin.splitPartition({ partition: 0, atHash: customerHash('', 'ana') }).finally(() => {
      isSplit = true;
    });
    await Promise.all([split, borrow(), borrow(), borrow()]);
    expect(await cluster.patiently(points)).toBe(1);
  });

  it('a deposed owner refuses nothing, and the next one repeats its answers', async () => {
    await using cluster = await MemoryCluster.start({ nodes: 3, model, settings: { partitions: 1 } });
    const owner = cluster.leaderOf(0)!;
    const old = callsOf(owner.node.store);
    await old.append([earned(5)]);
    const first = await old.append([spent(5)], withId);
    cluster.isolate(owner);
    await cluster.until(() => (cluster.leaderOf(0) ?? owner) !== owner, 'another owner');
    const next = callsOf(cluster.leaderOf(0)!.node.store);
    expect(await next.append([spent(5)], withId)).toEqual({ ...first, repeated: true });
    await next.append([earned(5)]);
    await expect(old.append([spent(5)])).rejects.toMatchObject({ retryable: true });
  });
});

describe('checkAppends', () => {
  const intake = [
    filter({ name: 'no-zero', of: wallet, keep: ({ data }) => data.points !== 0 }),
    enrich({
      name: 'fee',
      of: wallet,
      events: ['spent'],
      add: async ({ data }) => ({ data: { points: data.points + 1 } }),
    }),
  ];
  const event = fc.constantFrom(
    earned(0),
    earned(3),
    earned(5),
    spent(1),
    spent(4),
    earned(0.5),
    anEvent('broken', { points: 1 }),
  );
  const appends = fc.uniqueArray(fc.tuple(fc.nat(7), fc.array(event, { minLength: 1, maxLength: 2 })), {
    selector: ([id]) => id,
    minLength: 1,
    maxLength: 6,
  });

  it.each([
    ['rules', model],
    ['rules and stages', model.withAggregates([], [], intake)],
  ])('predicts the appends of a model with %s, and stores nothing', async (_, model) => {
    const { store, fate } = await open({ model });
    const seen = new Set<unknown>();
    let count = 0;
    const property = fc.property(appends, appends, async (first, second) => {
      const customerId = `customer-${count++}`;
      for (const round of [first, second, first]) {
        const appends = round.map(([id, events]) =>
          anAppend(customerId, events, { ...WALLET, appendId: appendIdOf(id) }),
        );
        const { checks } = await store.checkAppends({ customerId, ...WALLET, appends }, anyCall);
        const predicted = checks.map((check) => {
          if (check.status === 'refused') return check.error.code;
          if (check.status !== 'new') return 'code' in check.answer ? check.answer.code : 'repeated';
          return check.ruleError?.code === 'RULE_REFUSED'
            ? check.ruleError.details.reason
            : (check.ruleError?.code ?? 'stored');
        });
        const real = [];
        for (const append of appends) real.push(await fate([], append));
        expect(predicted).toEqual(real);
        for (const one of real) seen.add(one);
      }
    });
    await fc.assert(property, { numRuns: 25 });
    expect([...seen]).toEqual(
      expect.arrayContaining(['stored', 'repeated', 'APPEND_ID_REUSED', 'INVALID_EVENT', 'only 0 left']),
    );
  });

  it('counts an append id once, and tells removed events from stored ones', async () => {
    const { store, append } = await open();
    const earning = anAppend('ana', [earned(3)], { ...WALLET, ...withId });
    const appends = [earning, earning, anAppend('ana', [spent(4)], WALLET)];
    const check = () => store.checkAppends({ customerId: 'ana', ...WALLET, appends }, anyCall);
    const expected = (status: string, reason: string) => [
      { status },
      { status },
      { ruleError: { details: { reason } } },
    ];
    expect(await check()).toMatchObject({
      lastRevision: undefined,
      hasEvents: false,
      checks: expected('new', 'only 3 left'),
    });
    await append([earned(3)], withId);
    expect(await check()).toMatchObject({
      lastRevision: 0,
      hasEvents: true,
      checks: expected('stored', 'only 3 left'),
    });
    await store.remove(aRemove('ana'), anyCall);
    expect(await check()).toMatchObject({
      lastRevision: 0,
      hasEvents: false,
      checks: expected('removed', 'only 0 left'),
    });
    await append([earned(1)]);
    expect(await check()).toMatchObject({
      lastRevision: 1,
      hasEvents: true,
      checks: expected('removed', 'only 1 left'),
    });
  });
});
