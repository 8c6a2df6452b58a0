import type { EventEmitter } from 'node:events';
import { OPEN_GATE } from '../../src/core/access/authentication-gate.js';
import type { CustomerStore } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { OpenCalls } from '../../src/server/call-environment.js';
import type { Meter } from '../../src/server/grpc/call-meter.js';
import { exchange } from '../../src/server/grpc/exchange.js';
import { MemoryBudget } from '../../src/server/memory-budget.js';
import { dispatcherOf } from './fake-dispatcher.js';
import { ManualClock } from './manual-clock.js';
import { silentLogger } from './open-node.js';

/** A node's side of one stream of calls, from what answers lookups. */
export function serveExchange(store: Pick<CustomerStore, 'get'>, stream: unknown): void {
  const environment = {
    dispatcher: dispatcherOf(store),
    clock: new ManualClock(),
    logger: silentLogger,
    gate: OPEN_GATE,
    openCalls: new OpenCalls(),
  };
  exchange(environment)(asMetered(stream));
}

/** Adds what a port adds to a stream: a meter, and messages that the handler decodes. The stream emits decoded frames. */
export function asMetered(stream: unknown): Parameters<ReturnType<typeof exchange>>[0] {
  const transport = { movedBytes: () => 0, close: () => undefined };
  const memory = new MemoryBudget(new ManualClock(), silentLogger).connect(transport).openCall();
  const meter: Meter = { memory, onRefusal: undefined, releaseMessage: () => undefined };
  const emitter = stream as EventEmitter;
  const emit = emitter.emit.bind(emitter);
  const encoded = (frame: unknown) => ({
    measure: () => 0,
    decode: () => {
      if (frame instanceof RingfoldError) throw frame;
      return frame;
    },
  });
  emitter.emit = (name, ...values) => emit(name, ...(name === 'data' ? values.map(encoded) : values));
  return Object.assign(emitter, { call: { meter } }) as never;
}
