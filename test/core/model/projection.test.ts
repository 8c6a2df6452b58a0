import { describe, expect, expectTypeOf, it } from 'vitest';
import { LIMITS } from '../../../src/core/limits.js';
import { activity, customer, defineProjection } from '../../../src/core/model/index.js';
import { projectedEvent } from '../../../src/core/model/projected-event.js';
import type { Projection } from '../../../src/core/model/view-types.js';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { recorded } from '../../support/given.js';
import { thrownBy } from '../../support/thrown-by.js';

const paid = (amountMinor: number, state: unknown = customer.initial) =>
  projectedEvent(
    customer,
    recorded({ type: 'payment-received', data: { amount: { amountMinor, currency: 'EUR' } }, revision: 3 }),
    () => state,
  );

const right = {
  name: 'revenue',
  version: 2,
  from: { aggregate: customer, events: ['payment-received'] },
  key: (event: { data: { amount: { currency: string } } }): unknown => event.data.amount.currency,
  initial: { sum: 0 } as unknown,
  add: (total: { sum: number }, event: { data: { amount: { amountMinor: number } } }): unknown => ({
    sum: total.sum + event.data.amount.amountMinor,
  }),
  merge: (a: { sum: number }, b: { sum: number }): unknown => ({ sum: a.sum + b.sum }),
};
/** As from plain JavaScript. */
const define = (change: object) =>
  defineProjection({ ...right, ...change } as unknown as Parameters<
    typeof defineProjection
  >[0]) as Projection;

describe('a projection', () => {
  it('knows the types of its events, of states and of totals', () => {
    const revenue = defineProjection({
      name: 'revenue',
      version: 1,
      initial: 0,
      from: { aggregate: customer, events: ['payment-received', 'payment-refunded'] },
      key: (event) => {
        expectTypeOf(event.type).toEqualTypeOf<'payment-received' | 'payment-refunded'>();
        expectTypeOf(event.state).toEqualTypeOf<CustomerState>();
        return event.data.amount.currency;
      },
      add: (total, event) => {
        expectTypeOf(total).toEqualTypeOf<number>();
        return event.type === 'payment-received' ? total + event.data.amount.amountMinor : total;
      },
      merge: (a, b) => a + b,
    });
    expectTypeOf(revenue.initial).toEqualTypeOf<number>();
    defineProjection({
      name: 'seen',
      version: 1,
      initial: { count: 0 },
      from: { aggregate: activity },
      add: (total, event) => {
        expectTypeOf(event.data).toEqualTypeOf<unknown>();
        return { count: total.count + 1 };
      },
    });
    // @ts-expect-error the aggregate has no such event
    const misspelt = () => defineProjection({ ...right, from: { aggregate: customer, events: ['payed'] } });
    expect(misspelt).toThrow("'customer' has no event 'payed'");
  });

  it('counts by key, and puts totals together', () => {
    const revenue = define({});
    expect(revenue).toMatchObject({ kind: 'projection', aggregateType: 'customer', isByCustomer: false });
    expect([...revenue.eventTypes]).toEqual(['payment-received']);
    expect(revenue.keyOf(paid(5))).toBe('EUR');
    const total = revenue.add(revenue.add(revenue.initial, paid(5)), paid(7));
    expect(revenue.merge(total, { sum: 1 }, 'EUR')).toEqual({ sum: 13 });
  });

  it('may skip events, and drop totals', () => {
    const projection = define({ key: () => undefined, add: () => undefined });
    expect(projection.keyOf(paid(5))).toBeUndefined();
    expect(projection.add({ sum: 1 }, paid(5))).toBeUndefined();
  });

  it('without a key counts by customer', () => {
    const projection = define({ key: undefined, merge: undefined });
    expect(projection.isByCustomer).toBe(true);
    expect(projection.keyOf(paid(5))).toBe('c-1');
    expect(thrownBy(() => projection.merge({ sum: 1 }, { sum: 1 }, 'c-1')).message).toContain('never merged');
  });

  it('shows its functions the state after the event', () => {
    const spent = define({ key: (event: { state: CustomerState }) => event.state.tags[0] });
    expect(spent.keyOf(paid(5, { tags: ['vip'] }))).toBe('vip');
  });
});

type Total = { sum: number; list?: unknown };
type Event = { data: { amount: { currency: string } } };

describe('a function of a projection that fails', () => {
  const changedTotal = 'it changed total.sum, which other totals may share: return a new value instead';
  const readOnly = (member: string) =>
    ` (Cannot assign to read only property '${member}' of object '#<Object>')`;
  const change = (total: Total) => {
    total.sum++;
    return total;
  };
  const tooLarge = 'x'.repeat(LIMITS.totalBytesMax);
  it.each<[string, (total: Total, event: Event) => unknown, string]>([
    [
      'throws',
      () => {
        throw new Error('no rate');
      },
      'no rate',
    ],
    ['changes the total', change, changedTotal + readOnly('sum')],
    [
      'changes it in silence',
      new Function('total', 'total.sum++; return total') as () => unknown,
      changedTotal,
    ],
    [
      'changes the event',
      (total, { data }) => {
        data.amount.currency = 'USD';
        return total;
      },
      `it changed the event, or an object of the model, which other totals may share: return a new value instead${readOnly('currency')}`,
    ],
    ['returns a promise', async (total) => total, 'it returned a promise; it must be synchronous'],
    ['returns NaN', () => Number.NaN, 'in what it returned, total is NaN, which JSON cannot hold'],
    [
      'returns a Date',
      () => ({ at: new Date(0) }),
      'in what it returned, total.at is a Date, which JSON cannot hold',
    ],
    [
      'returns too much',
      () => tooLarge,
      `it returned a total of ${LIMITS.totalBytesMax + 2} bytes as JSON, at most ${LIMITS.totalBytesMax} are allowed`,
    ],
  ])('because it %s says where', (_what, add, reason) => {
    const total = { sum: 1 };
    const projection = define({ add, merge: add });
    const adding = thrownBy(() => projection.add(total, paid(5)));
    expect(adding.code).toBe('FOLD_FAILED');
    expect(adding.message).toBe(
      `'add' of projection 'revenue' version 2 failed for revision 3 of customer 'c-1', event 'payment-received': ${reason}`,
    );
    expect(adding.details).toMatchObject({ projection: 'revenue', version: 2, customerId: 'c-1', reason });
    const merging = thrownBy(() => projection.merge(total, paid(5), ['EUR', 1]));
    expect(merging.message).toBe(
      `'merge' of projection 'revenue' version 2 failed for key ["EUR",1]: ${reason}`,
    );
    expect(total).toEqual({ sum: 1 });
  });

  it('names the event when it returns no key', () => {
    const error = thrownBy(() => define({ key: () => null }).keyOf(paid(5)));
    expect(error.message).toContain(
      "'key' of projection 'revenue' version 2 failed for revision 3 of customer 'c-1', event 'payment-received': a key must be",
    );
  });

  it('may take totals up to the limit', () => {
    const largest = 'x'.repeat(LIMITS.totalBytesMax - 2);
    expect(define({ add: () => largest }).add({ sum: 1 }, paid(5))).toBe(largest);
  });

  it('is not to blame for a node whose model is outdated', () => {
    const event = projectedEvent(customer, recorded({ type: 'new-event', data: {} }), () =>
      customer.fold(customer.initial, recorded({ type: 'new-event', data: {} })),
    );
    const read = (_: unknown, { state }: { state: unknown }) => state;
    expect(thrownBy(() => define({ add: read }).add({ sum: 1 }, event)).code).toBe('MODEL_OUTDATED');
  });
});

describe('a definition of a projection that is wrong says so:', () => {
  const from = (events: unknown) => ({ from: { aggregate: customer, events } });
  it.each([
    [{ name: 7 }, /^the definition of a projection: name must be .* but is 7$/],
    [{ version: 1.5 }, "projection 'revenue': version must be an integer from 1 to 4294967295, but is 1.5"],
    [{ from: customer }, /^projection 'revenue': from: there is no 'type'/],
    [{ from: { aggregate: 'customer' } }, /from.aggregate must be what defineAggregate returns/],
    [from([]), /from.events must be a list of names of events: leave it out to take all events/],
    [from([1]), /from.events has 1, which is no name/],
    [from(['payment-recieved']), /from.events: 'customer' has no event .* Did you mean 'payment-received'\?/],
    [{ key: undefined }, /key must be a function \(event\) => key. To count by customer, leave out both/],
    [
      { merge: undefined },
      /merge must be a function \(a, b\) => total. To count by customer, leave out both/,
    ],
    [{ add: 1 }, /add must be a function \(total, event\) => total/],
    [{ initial: undefined }, /initial is undefined, which JSON cannot hold/],
    [{ initial: { at: new Date(0) } }, /initial.at is a Date, which JSON cannot hold/],
    [{ expiresAfterMs: 0 }, /expiresAfterMs must be an integer from 1 to/],
    [{ intial: 0 }, /there is no 'intial'. Did you mean 'initial'\?/],
  ])('%#', (change, message) => {
    const error = thrownBy(() => define(change));
    expect(error.code).toBe('INVALID_MODEL');
    expect(error.message).toEqual(typeof message === 'string' ? message : expect.stringMatching(message));
  });
});
