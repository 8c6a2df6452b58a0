/** What must hold on every engine while one node has an older model than the others. */
import { expect } from 'vitest';
import type { Calls } from '../../../src/api/calls.js';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import type { GetRequest } from '../../../src/core/customer-store.js';
import { customerHash } from '../../../src/core/hash.js';
import { customerModel, defineAggregate, type Model, z } from '../../../src/core/model/index.js';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { aGet, anAppend, anEvent, anOrder } from '../../support/store-requests.js';

const KINDS = { list: {}, merged: { merge: true }, recent: { retain: { maxCount: 2 } } } as const;

export const OLD_MODEL: Model = customerModel.withAggregates(
  Object.entries(KINDS).map(([type, options]) =>
    defineAggregate({
      type,
      stateVersion: 1,
      initial: { count: 0, sku: '' },
      mask: ['sku'],
      events: {
        added: {
          schema: z.strictObject({ sku: z.string() }),
          mask: [],
          fold: ({ count }, { data }) => ({ count: count + 1, sku: data.sku }),
        },
      },
      ...options,
    }),
  ),
);

/** It renames both fields, so the masks of each model miss the other's secret. */
export const NEW_MODEL: Model = customerModel.withAggregates(
  Object.entries({ ...KINDS, extra: {} }).map(([type, options]) =>
    defineAggregate({
      type,
      stateVersion: 2,
      initial: { items: 0, last: '' },
      mask: ['last'],
      events: {
        added: {
          version: 2,
          upcast: { 1: (data) => ({ ...Object(data), quantity: 1 }) },
          schema: z.strictObject({ sku: z.string(), quantity: z.int() }),
          mask: [],
          fold: ({ items }, { data }) => ({ items: items + data.quantity, last: data.sku }),
        },
      },
      ...options,
    }),
  ),
);

/** The old model lacks the masks of `extra`. */
export const GOING_BACK = { acceptChange: ['extra'] };

export const CUSTOMER_IDS = Array.from({ length: 12 }, (_, at) => `c${at}`);
export const MASKED = { ...anyCall, principal: 'support' };

export function add({ store }: RingfoldNode, customerId: string, aggregateType: string, count = 2) {
  const events = Array(count).fill({ ...anEvent('added', { sku: 'tea' }), version: 1 });
  return store.append(anAppend(customerId, events, { aggregateType }), anyCall);
}

/** Makes all customers one person, and gives each two events of each aggregate. */
export async function fill(node: RingfoldNode, aggregateTypes: string[]): Promise<void> {
  for (const id of CUSTOMER_IDS) {
    await node.store.append(anAppend(id, [anOrder(id)]), anyCall);
    for (const type of aggregateTypes) await add(node, id, type);
    if (id !== 'c0') await node.store.link({ customerId: 'c0', otherId: id, evidence: '' }, anyCall);
  }
  for (const [at, name] of ['root', MASKED.principal].entries()) {
    const rights = { ...NO_RIGHTS, read: ['*'], operate: at === 0, masked: at === 1 };
    const token = { hash: String(at).repeat(32), validMs: 0 };
    const grant = { kind: 'grant', name, rights, token, unmasks: false, commonName: '' } as const;
    await node.accounts.changeAccess(grant, { ...anyCall, principal: 'root' });
  }
}

export function ownedBy({ engine, map }: RingfoldNode): string[] {
  return CUSTOMER_IDS.filter((id) => engine.ownership.owns(map.numberOf(customerHash('', id))));
}

export function guarded(node: RingfoldNode, model: Model): Calls {
  return node.dispatcher({ access: { gate: node.gate, model, readLog: undefined }, meters: undefined }).calls;
}

export async function lookUp(calls: Calls, id: string, more: Partial<GetRequest> = {}, context = anyCall) {
  const result = await calls.get(aGet(id, { aggregateType: 'list', ...more }), context);
  return result.status === 'found' ? parseJsonBytes(result.state) : result.status;
}

/** Expects the state that a number of events leads to, from every call that folds. */
export async function expectStates(calls: Calls, stateOf: (count: number) => object, context = anyCall) {
  const aggregateType = 'list';
  for (const customerId of CUSTOMER_IDS) {
    const { sessionToken } = await calls.get(aGet(customerId, { aggregateType }), context);
    for (const more of [{}, { consistency: 'session', sessionToken }, { consistency: 'eventual' }] as const)
      expect(await lookUp(calls, customerId, more, context)).toEqual(stateOf(2));
    const asOf = { kind: 'revision', revision: 0 } as const;
    expect(await lookUp(calls, customerId, { asOf }, context)).toEqual(stateOf(1));
    const { value } = await calls.explain({ customerId, aggregateType, path: [] }, context);
    expect(parseJsonBytes(value)).toEqual(stateOf(2));
  }
  await expectPerson(calls, stateOf, context);
}

export async function expectPerson(calls: Calls, stateOf: (count: number) => object, context = anyCall) {
  const { customers } = await calls.getPerson({ who: 'c0', aggregateType: 'list' }, context);
  expect(customers.map(({ state }) => parseJsonBytes(state))).toEqual(CUSTOMER_IDS.map(() => stateOf(2)));
  const { state } = await calls.getPerson({ who: 'c0', aggregateType: 'merged' }, context);
  const { value } = await calls.explainPerson(
    { customerId: 'c0', aggregateType: 'merged', path: [] },
    context,
  );
  for (const json of [state, value]) expect(parseJsonBytes(json)).toEqual(stateOf(2 * CUSTOMER_IDS.length));
}

/** The new model has written all events, and both nodes own some of the customers. */
export async function expectAllReadable(outdated: RingfoldNode, current: RingfoldNode): Promise<void> {
  for (const [node, model] of [
    [outdated, OLD_MODEL],
    [current, NEW_MODEL],
  ] as const) {
    expect(ownedBy(node)).not.toEqual([]);
    await expectStates(node.store, (items) => ({ items, last: 'tea' }));
    await expectStates(guarded(node, model), (items) => ({ items }), MASKED);
    for (const id of CUSTOMER_IDS)
      expect(await lookUp(node.store, id, { aggregateType: 'extra' })).toMatchObject({ items: 2 });
    for (const id of ownedBy(node))
      expect(await lookUp(node.store, id, {}, { ...anyCall, isForOwner: true })).toMatchObject({ items: 2 });
  }
}
