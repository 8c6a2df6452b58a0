import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { LocalCluster } from '../../support/local-cluster.js';
import { waitUntil } from '../../support/wait-until.js';

it('64 HTTP callers spend exactly 1,000 points while the owner is killed', async () => {
  const args = ['--model', resolve('test/server/http/models/wallet.ts')];
  const cluster = await LocalCluster.start(3, { partitionCount: 1, args });
  const urls = cluster.running.map(({ process }) => process.httpUrl);
  let attempts = 0;
  const post = async (type: string, points: number, key: string) => {
    let answer!: Record<string, unknown> & { status: number };
    await waitUntil(async () => {
      answer = await fetch(`${urls[attempts++ % urls.length]}/v1/customers/ana/events?aggregate=wallet`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'idempotency-key': key },
        body: JSON.stringify({ type, data: { points } }),
      })
        .then(async (response) => ({ ...Object(await response.json()), status: response.status }))
        .catch(() => ({ status: 503 }));
      return answer.status < 503;
    }, 'an answer');
    return answer;
  };
  await post('earned', 1000, randomUUID());
  const owner = await cluster.busiest();

  const revisions = new Set<unknown>();
  const spendAll = async () => {
    const stored = new Map<string, unknown>();
    for (;;) {
      const key = randomUUID();
      const answer = await post('spent', 1, key);
      if (answer.status !== 201) {
        expect(answer).toMatchObject({
          status: 422,
          code: 'RULE_REFUSED',
          details: { reason: 'only 0 left' },
        });
        break;
      }
      stored.set(key, answer.lastRevision);
      if (revisions.add(answer.lastRevision).size === 500) {
        const { httpUrl } = owner.process;
        await owner.kill();
        urls.splice(urls.indexOf(httpUrl), 1);
      }
    }
    for (const [key, lastRevision] of stored)
      expect(await post('spent', 1, key)).toMatchObject({ lastRevision, repeated: true });
    return stored.size;
  };
  const counts = await Promise.all(Array.from({ length: 64 }, spendAll));

  expect([owner.isRunning, revisions.size, counts.reduce((sum, count) => sum + count)]).toEqual([
    false,
    1000,
    1000,
  ]);
  expect(await cluster.running[0]!.client.get('ana', { aggregate: 'wallet' })).toMatchObject({
    revision: 1000n,
    state: { points: 0 },
  });
});
