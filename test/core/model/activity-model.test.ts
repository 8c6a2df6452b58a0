import { describe, expect, it } from 'vitest';
import { type ActivityState, activity, customer } from '../../../src/core/model/index.js';
import { ACTIVITY_STATE_LIMITS } from '../../../src/core/shop/activity.js';
import { given, occurredAtMs, recorded } from '../../support/given.js';
import { thrownBy } from '../../support/thrown-by.js';

describe('activity', () => {
  it('takes any event and counts it, by type too', () => {
    given(activity, { type: 'page-viewed', data: { path: '/lamps' } }, { type: 'Rated', data: 5 })
      .when({ type: 'page-viewed', data: { path: '/chairs' } })
      .then({
        events: 3,
        firstAtMs: occurredAtMs(0),
        lastAtMs: occurredAtMs(2),
        types: {
          'page-viewed': {
            events: 2,
            firstAtMs: occurredAtMs(0),
            lastAtMs: occurredAtMs(2),
            lastData: { path: '/chairs' },
          },
          Rated: { events: 1, firstAtMs: occurredAtMs(1), lastAtMs: occurredAtMs(1), lastData: 5 },
        },
      });
  });

  it('has types of names that every object has', () => {
    const { types } = given(
      activity,
      { type: 'constructor', data: 1 },
      { type: '__proto__', data: 2 },
      { type: '__proto__', data: 3 },
    ).state;
    expect(Object.entries(types).map(([type, { events }]) => [type, events])).toEqual([
      ['constructor', 1],
      ['__proto__', 2],
    ]);
  });

  it('shows the data of the event that occurred last, whatever came last', () => {
    const told = [3000, 1000, 2000].map((atMs, revision) =>
      recorded({ type: 'seen', data: atMs, revision, occurredAtMs: atMs, isTimeGiven: true }),
    );
    const state = told.reduce<unknown>((sofar, event) => activity.fold(sofar, event), activity.initial);
    expect((state as ActivityState).types.seen).toEqual({
      events: 3,
      firstAtMs: 1000,
      lastAtMs: 3000,
      lastData: 3000,
    });
  });

  it('is bounded: further types count in the total alone, and long data is not shown', () => {
    const { typesMax, lastDataLengthMax } = ACTIVITY_STATE_LIMITS;
    const kinds = Array.from({ length: typesMax + 1 }, (_, at) => ({ type: `t-${at}`, data: null }));
    const long = { type: 't-0', data: 'x'.repeat(lastDataLengthMax) };
    const { events, types } = given(activity, ...kinds).when(long).state;
    expect(events).toBe(typesMax + 2);
    expect(Object.keys(types)).toEqual(kinds.slice(0, typesMax).map(({ type }) => type));
    expect(types['t-0']).toEqual({
      events: 2,
      firstAtMs: occurredAtMs(0),
      lastAtMs: occurredAtMs(typesMax + 1),
    });
  });

  it('is what an unknown event of the customer is referred to', () => {
    const error = thrownBy(() => customer.check('page-viewed', undefined, {}));
    expect(error.code).toBe('UNKNOWN_EVENT');
    expect(error.message).toMatch(
      /^'customer' has no event 'page-viewed'\. For an event of your own aggregate, name that one\. The aggregate 'activity' takes any event\. 'customer' has: registered, /,
    );
  });
});
