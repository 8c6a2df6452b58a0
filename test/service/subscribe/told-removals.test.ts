import { describe, expect, it } from 'vitest';
import type { SubscriptionStep } from '../../../src/core/customer-store.js';
import { withRemovals } from '../../../src/service/subscribe/subscription-sources.js';
import { collect } from '../../support/collect.js';

async function* sent(...steps: Partial<SubscriptionStep>[]): AsyncGenerator<SubscriptionStep> {
  for (const step of steps) yield { events: [], checkpoint: '', caughtUp: false, ...step };
}

describe('steps of a node that was asked for removals', () => {
  it('pass when it says that it tells of them, if there are any or not', async () => {
    expect(
      await collect(withRemovals(sent({ tellsRemovals: true }, { tellsRemovals: true }), 'b')),
    ).toHaveLength(2);
  });

  it('fail when it does not: its version is too old, and another node may do better', async () => {
    await expect(collect(withRemovals(sent({}), 'b'))).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: expect.stringContaining('node b runs an earlier version'),
    });
  });
});
