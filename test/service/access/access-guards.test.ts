/** Checks that the table of rights does not reach, because clients do not make such calls or the data is rare. */

import { expect, it, vi } from 'vitest';
import { maskedEvent } from '../../../src/api/masks.js';
import { NO_RIGHTS, type Rights } from '../../../src/core/access/account.js';
import { OPEN_GATE } from '../../../src/core/access/authentication-gate.js';
import { Caller } from '../../../src/core/access/caller.js';
import type { TakeRequest } from '../../../src/core/consumers.js';
import type { RecordedEvent, WriteRequest } from '../../../src/core/customer-store.js';
import { customerModel as model } from '../../../src/core/shop/customer.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { dispatcherOf } from '../../support/fake-dispatcher.js';

const CALL = { principal: 'shop', deadlineMs: Number.POSITIVE_INFINITY };
const LOOKUP = { customerId: 'ana', consistency: 'linearizable', sessionToken: '' } as const;

/** The checked calls of a service that has only these methods. */
function guarded(rights: Partial<Rights>, service: object = {}) {
  const caller = new Caller('shop', { ...NO_RIGHTS, ...rights });
  const gate = { ...OPEN_GATE, callerOf: () => caller };
  return dispatcherOf(service, { access: { gate, model, readLog: undefined } }).calls;
}

it('gives a consumer only aggregates that its account may read', () => {
  const consumer: TakeRequest['consumer'] = {
    name: 'mail',
    aggregateTypes: ['activity', 'customer'],
    eventTypes: [],
  };
  const { takeEvents } = guarded({ consumers: ['mail'], read: ['activity'] });
  expect(() => takeEvents({ consumer } as TakeRequest, CALL)).toThrow('--read customer');
});

it('gives the timer of an aggregate that the filter has dropped only to an account that may read it', async () => {
  const consumer: TakeRequest['consumer'] = { name: 'mail', aggregateTypes: ['activity'], eventTypes: [] };
  const deliveries = [
    { subject: { kind: 'timer', timer: { customerId: 'ana', aggregateType: 'customer' } } },
  ];
  const takeWith = (read: string[]) =>
    guarded({ consumers: ['mail'], read }, { takeEvents: () => deliveries }).takeEvents(
      { consumer } as TakeRequest,
      CALL,
    );
  await expect(takeWith(['activity'])).rejects.toThrow('--read customer');
  expect(await takeWith(['activity', 'customer'])).toEqual(deliveries);
});

it("refuses to finish another consumer's events", () => {
  const request = { nodeId: '', consumer: 'billing', sessionId: 'a', deliveries: [] };
  expect(() => guarded({ consumers: ['mail'] }).finishEvents(request, CALL)).toThrow('--consumer billing');
});

it("hides other consumers and handlers' errors from a masked account", async () => {
  const events = [{ aggregateType: 'customer', message: 'secret' }];
  const { listConsumers } = guarded(
    { consumers: ['mail'], read: ['*'], masked: true },
    { listConsumers: () => ['mail', 'billing'].map((name) => ({ name, events })) },
  );
  expect(await listConsumers({ nodeId: undefined, consumer: undefined, limit: 1 }, CALL)).toMatchObject([
    { name: 'mail', events: [{ message: 'hidden from this account' }] },
  ]);
});

it('narrows a request for all values to those granted', async () => {
  const getValues = vi.fn();
  await guarded({ values: ['cart'] }, { getValues }).getValues(
    { ...LOOKUP, names: [], namesOnly: false },
    CALL,
  );
  expect(getValues).toHaveBeenCalledWith(expect.objectContaining({ names: ['cart'] }), CALL);
});

it('checks the values of a write whose events are allowed', () => {
  const request: WriteRequest = {
    customerId: 'ana',
    appendId: NO_BYTES,
    streams: [{ aggregateType: 'activity', expected: { kind: 'any' }, events: [] }],
    values: [{ name: 'cart', ttlMs: 0 }],
  };
  expect(() => guarded({ append: ['activity'] }).write(request, CALL)).toThrow('--write-value cart');
});

it('refuses to mask a state of another version', async () => {
  const found = { status: 'found', stateVersion: 99, state: utf8Bytes('{"mail":"secret"}') };
  const { get } = guarded({ read: ['*'], masked: true }, { get: () => found });
  await expect(get({ ...LOOKUP, aggregateType: 'customer' }, CALL)).rejects.toThrow('cannot mask');
});

it.each([
  ['customer', 99],
  ['unknown', 1],
])('hides the data of an event of %s in version %i', (aggregateType, version) => {
  const secret = utf8Bytes('{"mail":"secret"}');
  const event = { aggregateType, version, type: 'registered', data: secret, metadata: secret };
  const { data, metadata } = maskedEvent(event as RecordedEvent, model);
  expect(utf8Text(data)).toBe('{}');
  expect(utf8Text(metadata)).not.toContain('secret');
});

it('hides a masked state that is a single text, also in explanations', async () => {
  const secret = utf8Bytes('"secret"');
  const found = { status: 'found', stateVersion: model.aggregate('customer').stateVersion, state: secret };
  const store = { get: () => found, explain: () => ({ value: secret, events: [] }) };
  const { get, explain } = guarded({ read: ['*'], masked: true }, store);
  const request = { ...LOOKUP, aggregateType: 'customer', path: [] };
  expect(await get(request, CALL)).toMatchObject({ state: utf8Bytes('{}') });
  expect(utf8Text((await explain(request, CALL)).value)).toBe('{}');
});
