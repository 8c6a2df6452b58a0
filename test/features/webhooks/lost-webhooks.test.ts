import { expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { LostWebhooks } from '../../../src/features/webhooks/lost-webhooks.js';
import { WEBHOOK_LIMITS } from '../../../src/features/write-keys/webhook-limits.js';
import { ManualClock } from '../../support/manual-clock.js';
import { anyCall, silentLogger } from '../../support/open-node.js';
import { seededRandom } from '../../support/seeds.js';
import { openFeatureNode } from '../feature-node.js';

it('a loss whose answers are lost is tried ever less often, and counts once', async () => {
  const { calls, people } = await openFeatureNode();
  const { streams } = people.services;
  const clock = new ManualClock();
  const losses = new LostWebhooks({ streams, clock, random: seededRandom, logger: silentLogger });
  const { append } = calls;
  const attemptsMs: number[] = [];
  calls.append = async (request) => {
    const result = await append(request, anyCall);
    if (attemptsMs.push(clock.monotonicMs()) > 7) return result;
    throw new RingfoldError('UNAVAILABLE', 'the answer is lost');
  };
  const { get } = calls;
  calls.get = (request) => get(request, anyCall);

  let count = 0;
  for (; attemptsMs.length < 9; count++) {
    losses.record('shop', 'unavailable', 0);
    await losses.store();
    await clock.advance(500);
  }
  const { lossRetryMsMax } = WEBHOOK_LIMITS;
  const pausesMs = attemptsMs.slice(1).map((atMs, at) => atMs - attemptsMs[at]!);
  expect(pausesMs).toEqual([500, 1000, 2000, 4000, 8000, lossRetryMsMax, lossRetryMsMax, 500]);
  expect(losses.status).toMatchObject({ stored: [{ count }], unstored: [] });
});
