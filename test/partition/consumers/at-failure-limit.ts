/** failure-limit.process.test.ts runs this test. */
import { expect, it } from 'vitest';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { TRACKED_STREAMS_MAX } from '../../../src/partition/consumers/stream-schedule.js';
import { ConsumedNode, done, failure, HOUR_MS, nameOf } from '../../support/consumed-node.js';

const PARK = failure({ isParked: true });
const REMIND = done({ later: [{ name: 'remind', afterMs: HOUR_MS, data: NO_BYTES }] });
const parkedCount = TRACKED_STREAMS_MAX;
const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, at) => `${prefix}-${at}`);

it(`failures hold up the position beyond ${parkedCount} parked events, in sight, and lose none`, async () => {
  const mail = await ConsumedNode.open();
  for (const prefix of numbered('customer', parkedCount / 500)) {
    await Promise.all(numbered(prefix, 500).map((id) => mail.append(id)));
    await mail.finish(await mail.take(500), PARK);
  }
  await mail.append('ana');
  const taken = await mail.take(1);
  expect(await mail.finish(taken, REMIND)).toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
  await mail.finish(taken, PARK);
  const view = await mail.view();
  expect(view).toMatchObject({ parkedCount, waitingCount: 1 });
  expect(view!.events[0]!.message).toMatch(/^no such address \(it holds up other customers/);
  expect(await mail.change('retry')).toBe(parkedCount + 1);
  for (const seen = new Set<string>(); seen.size <= parkedCount;) {
    const again = await mail.take(1);
    for (const delivery of again) seen.add(nameOf(delivery));
    await mail.finish(again, done());
  }
  expect(await mail.view()).toMatchObject({ parkedCount: 0, waitingCount: 0 });
});
