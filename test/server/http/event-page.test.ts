import { expect, it } from 'vitest';
import type { RecordedEvent } from '../../../src/core/customer-store.js';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { eventPage } from '../../../src/server/http/event-page.js';
import { HTTP_LIMITS, PAGE_BUILD_BYTES } from '../../../src/server/http/limits.js';
import { MemoryBudget } from '../../../src/server/memory-budget.js';
import { ManualClock } from '../../support/manual-clock.js';
import { RecordingLogger } from '../../support/recording-logger.js';

it('charges a page from when it is long until it ends, also by a failure', async () => {
  const budget = new MemoryBudget(new ManualClock(), new RecordingLogger());
  const memory = budget.connect({ movedBytes: () => 0, close: () => undefined }).openCall();
  const charges: number[] = [];
  async function* batches() {
    for (const sizeBytes of [1000, 300_000, 300_000]) {
      const times = { occurredAtMs: 0, recordedAtMs: 0 };
      const event = {
        ...times,
        appendId: Buffer.alloc(16),
        data: Buffer.alloc(sizeBytes),
        metadata: NO_BYTES,
      };
      yield { events: [event as unknown as RecordedEvent], lastRevision: 9 };
      charges.push(budget.usage.heldBytes);
    }
    throw new Error('the leader has gone');
  }
  const bounds = { limit: 100, bytesMax: HTTP_LIMITS.pageBytesMax, memory };
  await expect(eventPage(batches(), bounds)).rejects.toThrow('the leader has gone');
  expect([...charges, budget.usage.heldBytes]).toEqual([0, PAGE_BUILD_BYTES, PAGE_BUILD_BYTES, 0]);
});
