import type {
  AppendRequest,
  CustomerStore,
  GetRequest,
  GetResult,
  GetValuesRequest,
  ProposedEvent,
  ReadRequest,
  RecordedEvent,
  RemoveRequest,
  SubscribedEvent,
  SubscribeRequest,
  ValueChange,
  WriteRequest,
} from '../../src/core/customer-store.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { anyCall } from './open-node.js';

/** An order of one item over `amountMinor` cents, whose id tells it from others. */
export function anOrder(orderId: string, amountMinor = 100): ProposedEvent {
  return anEvent('order-placed', { orderId, itemCount: 1, total: { amountMinor, currency: 'USD' } });
}

export function anEvent(type: string, data: unknown): ProposedEvent {
  return { type, data: utf8Bytes(JSON.stringify(data)), metadata: NO_BYTES };
}

export function anAppend(
  customerId: string,
  events: ProposedEvent[],
  more: Partial<AppendRequest> = {},
): AppendRequest {
  return {
    customerId,
    aggregateType: 'customer',
    appendId: NO_BYTES,
    expected: { kind: 'any' },
    events,
    ...more,
  };
}

/** Of values, unless it is told of streams. */
export function aWrite(
  customerId: string,
  values: (Omit<ValueChange, 'value' | 'ttlMs'> & { value?: unknown; ttlMs?: number })[],
  more: Partial<WriteRequest> = {},
): WriteRequest {
  const changes = values.map(({ value, ttlMs = 0, ...change }) => ({
    ...change,
    ttlMs,
    ...(value !== undefined && { value: utf8Bytes(JSON.stringify(value)) }),
  }));
  return { customerId, appendId: NO_BYTES, streams: [], values: changes, ...more };
}

/** The customer's values by name, each with its version. */
export async function valuesOf(
  store: CustomerStore,
  customerId: string,
  more: Partial<GetValuesRequest> = {},
): Promise<Record<string, { value: unknown; version: number }>> {
  const request = { customerId, names: [], namesOnly: false, sessionToken: '', ...more };
  const { values } = await store.getValues({ consistency: 'linearizable', ...request }, anyCall);
  const read = (value: Uint8Array) => (value.length === 0 ? undefined : JSON.parse(utf8Text(value)));
  return Object.fromEntries(
    values.map(({ name, value, version }) => [name, { value: read(value), version }]),
  );
}

export function aGet(customerId: string, more: Partial<GetRequest> = {}): GetRequest {
  return { customerId, aggregateType: 'customer', consistency: 'linearizable', sessionToken: '', ...more };
}

export function aRead(customerId: string, more: Partial<ReadRequest> = {}): ReadRequest {
  return {
    customerId,
    aggregateType: 'customer',
    direction: 'forwards',
    limit: Number.POSITIVE_INFINITY,
    consistency: 'linearizable',
    sessionToken: '',
    ...more,
  };
}

export function aRemove(customerId: string, more: Partial<RemoveRequest> = {}): RemoveRequest {
  return { customerId, ...more };
}

/** An append id that is the same for the same number. */
export function appendIdOf(number: number): Uint8Array {
  const bytes = Buffer.alloc(16);
  bytes.writeUInt32BE(number, 12);
  return bytes;
}

export async function eventsOf(
  store: CustomerStore,
  customerId: string,
  more: Partial<ReadRequest> = {},
): Promise<RecordedEvent[]> {
  const events: RecordedEvent[] = [];
  for await (const batch of store.read(aRead(customerId, more), anyCall)) events.push(...batch.events);
  return events;
}

export async function stateOf(
  store: CustomerStore,
  customerId: string,
  more: Partial<GetRequest> = {},
): Promise<{ result: GetResult; state: { orders: { placed: number } } & Record<string, unknown> }> {
  const result = await store.get(aGet(customerId, more), anyCall);
  const state = result.status === 'found' ? JSON.parse(utf8Text(result.state)) : undefined;
  return { result, state };
}

/** The order ids of a stream's events: which appends it holds, in their order. */
export function orderIdsOf(events: readonly RecordedEvent[]): string[] {
  return events.map((event) => JSON.parse(utf8Text(event.data)).orderId);
}

/** To all that is stored, and what comes. */
export function aSubscription(more: Partial<SubscribeRequest> = {}): SubscribeRequest {
  return { start: { kind: 'beginning' }, partitions: [], aggregateTypes: [], eventTypes: [], ...more };
}

/** Of `anOrder`. */
export function orderIdOf({ event }: SubscribedEvent): string {
  return JSON.parse(utf8Text(event.data)).orderId;
}
