import type { Calls } from '../../src/api/calls.js';
import type { ProposedEvent } from '../../src/core/customer-store.js';
import type { CustomerState } from '../../src/core/model/index.js';
import type { Identifier, IdentifyRequest } from '../../src/core/shop/people.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import { anyCall } from './open-node.js';
import { anAppend, anEvent } from './store-requests.js';

type Ids = Record<string, string>;
export type Who = string | Ids;

export function identifiersOf(ids: Ids): Identifier[] {
  return Object.entries(ids).map(([kind, value]) => ({ kind, value }));
}

/** Dates an `identify` after every removal, so that it brings a removed person back. */
export const SIGN_UP = { occurredAtMs: Date.UTC(2200, 0) };

export function anIdentify(
  { customerId, ...ids }: Ids,
  more: Partial<IdentifyRequest> = {},
): IdentifyRequest {
  return { customerId, identifiers: identifiersOf(ids), ...more };
}

/** An event that occurred on that day of 1970. */
export function onDay(day: number, type: string, data: unknown): ProposedEvent {
  return { ...anEvent(type, data), occurredAtMs: day * 86_400_000 };
}

export function orderOnDay(day: number, orderId: string, amountMinor: number): ProposedEvent {
  return onDay(day, 'order-placed', { orderId, itemCount: 1, total: { amountMinor, currency: 'EUR' } });
}

/** The calls about people, with short arguments and parsed states. */
export function peopleOf(store: () => Calls) {
  const pair = (customerId: string, otherId: string, evidence = '') => ({ customerId, otherId, evidence });
  const person = async <State = CustomerState>(who: Who, aggregateType = 'customer') => {
    const request = { who: typeof who === 'string' ? who : identifiersOf(who)[0]!, aggregateType };
    const found = await store().getPerson(request, anyCall);
    const state = (found.state.length === 0 ? undefined : JSON.parse(utf8Text(found.state))) as State;
    return { ...found, state, ids: found.customers.map(({ customerId }) => customerId).sort() };
  };
  return {
    person,
    identify: async (ids: Ids, more?: Partial<IdentifyRequest>) =>
      store().identify(anIdentify(ids, more), anyCall),
    link: async (...ids: Parameters<typeof pair>) => store().link(pair(...ids), anyCall),
    unlink: async (...ids: Parameters<typeof pair>) => store().unlink(pair(...ids), anyCall),
    append: async (customerId: string, ...events: ProposedEvent[]) =>
      store().append(anAppend(customerId, events), anyCall),
    change: async (action: 'release' | 'block' | 'unblock', ids: Ids) =>
      store().changeIdentifier({ action, identifier: identifiersOf(ids)[0]! }, anyCall),
    async removePerson(customerId: string) {
      const { ids: expectedCustomerIds, customers } = await person(customerId);
      const expectedIdentifiers = customers.flatMap(({ identifiers }) => identifiers).length;
      return await store().removePerson(
        { customerId, expectedCustomerIds, expectedIdentifiers, alone: true },
        anyCall,
      );
    },
    async review() {
      const listed = [];
      for await (const some of store().listRefusals({}, anyCall)) listed.push(...some);
      return listed.map(({ atMs: _, ...refusal }) => refusal);
    },
  };
}
