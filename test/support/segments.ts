import { systemClock } from '../../src/adapters/system-clock.js';
import type { Calls } from '../../src/api/calls.js';
import type { Condition } from '../../src/core/shop/segments.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import type { Clock } from '../../src/ports/clock.js';
import { anyCall } from './open-node.js';
import { eventsOf } from './store-requests.js';
import { waitUntil } from './wait-until.js';

export const DAY_MS = 86_400_000;

/** Real timers, and a time of day that a test can move. No two readings are equal, so events have a clear order. */
export function movableClock(): Clock & { jump(durationMs: number): void; hold(): () => void } {
  let isHeld = false;
  let [offsetMs, lastMs] = [0, 0];
  return {
    ...systemClock,
    nowMs() {
      if (!isHeld) lastMs = Math.max(lastMs + 1, Date.now() + offsetMs);
      return lastMs;
    },
    /** Only `jump` moves the time of day, until the returned function is called. */
    hold() {
      isHeld = true;
      return () => {
        isHeld = false;
      };
    },
    jump(durationMs) {
      offsetMs += durationMs;
      lastMs += durationMs;
    },
  };
}

/** The calls about segments, with short arguments. */
export function segmentsOf(store: () => Calls) {
  return {
    define: async (name: string, condition: Condition | object) =>
      store().defineSegment({ name, condition: JSON.stringify(condition) }, anyCall),
    get: async (name: string) => (await store().listSegments({ name }, anyCall))[0]!,
    of: async (customerId: string) => (await store().getPersonSegments({ customerId }, anyCall)).names,
    why: async (name: string, customerId: string) => store().explainSegment({ name, customerId }, anyCall),
    preview: async (condition: Condition) =>
      store().previewSegment({ condition: JSON.stringify(condition) }, anyCall),
    /** Each member as its sorted customer ids, joined by `+`. */
    async members(name: string, limit = 100) {
      const all: string[] = [];
      let pageToken = '';
      do {
        const page = await store().listSegmentMembers({ name, limit, pageToken }, anyCall);
        all.push(...page.members.map(({ customerIds }) => customerIds.toSorted().join('+')));
        pageToken = page.nextPageToken;
      } while (pageToken !== '');
      return all.sort();
    },
    /** A customer's entering and leaving, like `entered vip` or `backfill-left vip: import`. */
    async changes(customerId: string) {
      const events = await eventsOf(store(), customerId, { aggregateType: '$segments' });
      return events.flatMap(({ type, data }) => {
        const { segment, cause } = JSON.parse(utf8Text(data));
        return segment === undefined ? [] : `${type} ${segment}${cause ? `: ${cause}` : ''}`;
      });
    },
  };
}

export function listsOf(store: () => Calls, clock: () => Clock) {
  const { define, get } = segmentsOf(store);
  /** Waits until the lists have everything up to now. */
  const settled = async (name: string) => {
    const nowMs = clock().nowMs();
    await waitUntil(() => get(name).then(({ status, asOfMs }) => status === 'live' && asOfMs >= nowMs), name);
    return await get(name);
  };
  const built = async (name: string, condition: Condition) => {
    await define(name, condition);
    return await settled(name);
  };
  return { settled, built };
}
