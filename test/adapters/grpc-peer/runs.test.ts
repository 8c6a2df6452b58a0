import { expect, test } from 'vitest';
import { IncomingCalls } from '../../../src/adapters/grpc-peer/calls/incoming-calls.js';
import { OutgoingCalls } from '../../../src/adapters/grpc-peer/calls/outgoing-calls.js';
import { PEER_BOUNDS } from '../../../src/adapters/grpc-peer/link-limits.js';
import { LinkWriter } from '../../../src/adapters/grpc-peer/link-writer.js';
import type { PeerMessage, PostMessage } from '../../../src/adapters/grpc-peer/message.js';
import { PacketQueue } from '../../../src/adapters/grpc-peer/packet-queue.js';
import { decodeLinkMessage } from '../../../src/codec/peer-link.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { Cancellation } from '../../../src/lib/async/cancellation.js';
import { utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import type { PeerCallContext } from '../../../src/ports/peer-transport.js';
import { ManualClock } from '../../support/manual-clock.js';
import { RecordingLogger } from '../../support/recording-logger.js';

test('the calls of one turn share a packet, and each has its own answer, deadline and cancellation', async () => {
  const clock = new ManualClock();
  const partCounts: number[] = [];
  function postTo(receive: (message: PeerMessage) => void): PostMessage {
    const queue = new PacketQueue(PEER_BOUNDS);
    const writer = new LinkWriter(queue, clock, (bytes, onTaken) => {
      const message = decodeLinkMessage(bytes);
      const parts = message.kind === 'packet' ? message.parts : [];
      partCounts.push(parts.length);
      for (const part of parts) receive(part as PeerMessage);
      onTaken();
    });
    writer.open(undefined);
    return (message, onTaken) => {
      queue.pushCall(message, onTaken);
      writer.wake();
    };
  }
  const started = new Map<string, PeerCallContext>();
  async function onCall(request: Uint8Array, context: PeerCallContext): Promise<Uint8Array> {
    const name = utf8Text(request);
    started.set(name, context);
    if (name === 'refused') throw new RingfoldError('NOT_OWNER', 'for a test');
    return name === 'quick' ? request : await new Promise(() => {});
  }
  const common = { clock, bounds: PEER_BOUNDS, isFull: () => false };
  const outgoing: OutgoingCalls = new OutgoingCalls({
    ...common,
    other: 'b',
    post: postTo((message) => incoming.receive(message)),
  });
  const incoming = new IncomingCalls({
    ...common,
    fromNodeId: 'a',
    logger: new RecordingLogger(),
    handlers: { onCall, onStream: () => expect.unreachable() },
    post: postTo((message) => outgoing.receive(message)),
  });
  const names = ['slow', 'hurried', 'cancelled', 'quick', 'refused'];
  const cancellation = new Cancellation();
  const outcomes = new Map<string, string>();
  for (const name of names) {
    const deadlineMs = clock.monotonicMs() + (name === 'hurried' ? 100 : 1000);
    outgoing
      .call(utf8Bytes(name), { deadlineMs, signal: name === 'cancelled' ? cancellation : undefined })
      .then(
        (answer) => outcomes.set(name, utf8Text(answer)),
        (error: RingfoldError) => outcomes.set(name, error.code),
      );
  }

  await clock.advance(0);
  await clock.advance(0);
  expect(partCounts).toEqual([5, 2]);
  expect([...started.keys()]).toEqual(names);
  expect(Object.fromEntries(outcomes)).toEqual({ quick: 'quick', refused: 'NOT_OWNER' });

  outcomes.clear();
  cancellation.cancel();
  await clock.advance(200);
  expect(Object.fromEntries(outcomes)).toEqual({ cancelled: 'CANCELLED', hurried: 'DEADLINE_EXCEEDED' });
  expect(names.filter((name) => started.get(name)!.isCancelled)).toEqual(['hurried', 'cancelled']);
});
