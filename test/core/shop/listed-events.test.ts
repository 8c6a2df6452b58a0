import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { FoldedEvent } from '../../../src/core/model/aggregate.js';
import { customer } from '../../../src/core/shop/customer.js';
import { customerIndexes } from '../../../src/core/shop/customer-indexes.js';
import { DELETED_EMAIL } from '../../../src/core/shop/customer-profile.js';
import { BILLED_ON_FIELD } from '../../../src/core/shop/profile/billing-names.js';

const name = fc.constantFrom('Ana Lima', 'Ben');
const email = fc.constantFrom('a@example.com', 'b@example.com', DELETED_EMAIL);
const phone = fc.constantFrom('+49301111', '+49302222');
const tag = fc.constantFrom('vip', 'new');
const total = { amountMinor: 100, currency: 'EUR' };

const of = (type: string, data: fc.Arbitrary<object>, metadata = {}) =>
  fc.record({ type: fc.constant(type), data, metadata: fc.constant(metadata) });

/** Every event that changes the profile, the tags or their times, and some that do not. */
const change = fc.oneof(
  of('registered', fc.record({ name, email, phone }, { requiredKeys: [] })),
  of('registration-corrected', fc.constant({})),
  of('name-changed', fc.record({ name })),
  of('name-changed', fc.record({ name }), { [BILLED_ON_FIELD]: 'sale' }),
  of('email-changed', fc.record({ email })),
  of('phone-changed', fc.record({ phone: fc.option(phone) })),
  of('address-changed', fc.constant({ address: null })),
  of('traits-changed', fc.constant({ traits: { plan: 'pro' } })),
  of('tagged', fc.record({ tag })),
  of('untagged', fc.record({ tag })),
  of('order-placed', fc.constant({ orderId: 'A-1', itemCount: 1, total })),
  of('merged-into', fc.constant({ customerId: 'ben' })),
  of('closed', fc.constant({})),
);

const history = fc
  .array(fc.tuple(change, fc.integer({ min: 1, max: 5 }), fc.boolean()), { maxLength: 8 })
  .map((changes) =>
    changes.map(
      ([event, occurredAtMs, isTimeGiven], revision): FoldedEvent => ({
        ...event,
        version: 1,
        customerId: 'ana',
        revision,
        occurredAtMs,
        isTimeGiven,
        recordedAtMs: 10,
      }),
    ),
  );

const fold = (events: readonly FoldedEvent[]) =>
  events.reduce<unknown>((state, event) => customer.fold(state, event), customer.initial);

it('an index that reads only its listed events has the keys of a whole fold', async () => {
  const indexes = customerIndexes.filter(({ readsListedEventsOnly }) => readsListedEventsOnly);
  expect([...new Set(indexes.map((index) => index.name))]).toEqual(['email', 'phone', 'tag', 'name']);
  await fc.assert(
    fc.property(history, (events) => {
      const whole = fold(events);
      for (const { name, eventTypes, keysOf } of indexes) {
        const listed = fold(events.filter(({ type }) => eventTypes.has(type)));
        expect(keysOf(listed, 'ana'), name).toEqual(keysOf(whole, 'ana'));
      }
    }),
    { seed: 1, numRuns: 1500 },
  );
});
