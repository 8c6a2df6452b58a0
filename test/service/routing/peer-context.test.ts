import { expect, test, vi } from 'vitest';
import { CALLS } from '../../../src/api/calls.js';
import { Cancellation } from '../../../src/lib/async/cancellation.js';
import type { PeerHandler } from '../../../src/ports/engine.js';
import { Consumers, type ConsumersOptions } from '../../../src/service/consumers/consumers.js';

test("a consumer's forwarded call learns that its caller is gone", async () => {
  const handlers = new Map<string, PeerHandler<unknown>>();
  const engine = { nodeId: 'b', peers: { handle: handlers.set.bind(handlers) }, ownership: { follow() {} } };
  const consumers = new Consumers({ engine, admission: { check() {} } } as unknown as ConsumersOptions);
  const list = vi.spyOn(consumers, 'listConsumers');
  const peer = Object.assign(new Cancellation(), { fromNodeId: 'a', deadlineMs: 1000 });
  const request = CALLS.listConsumers.requestSerialize({ nodeId: 'b', consumer: undefined, limit: 1 });

  await handlers.get('listConsumers')!(request, 'ada', peer);
  peer.cancel();

  const [, { principal, deadlineMs, signal }] = list.mock.calls[0]!;
  expect([principal, deadlineMs, signal?.aborted]).toEqual(['ada', 1000, true]);
});
