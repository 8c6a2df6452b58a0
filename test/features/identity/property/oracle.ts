/** The rules for people, written naively: one process, no failures, and everything recomputed for each question. */
import { customer } from '../../../../src/core/model/index.js';
import type { CustomerKind } from '../../../../src/core/shop/people.js';

export interface OracleEvent {
  readonly type: string;
  readonly data: Record<string, unknown>;
  readonly occurredAtMs: number;
}

export class OracleCustomer {
  /** Empty until the test has learnt the id that Ringfold made. */
  id: string;
  readonly kind: CustomerKind;
  /** Each as `kind=value`. */
  readonly identifiers: string[] = [];
  readonly events: OracleEvent[] = [];
  readonly links = new Set<OracleCustomer>();
  readonly everLinked = new Set<OracleCustomer>();
  readonly apart = new Set<string>();

  constructor(id: string, kind: CustomerKind) {
    this.id = id;
    this.kind = kind;
  }
}

export class Oracle {
  customers: OracleCustomer[] = [];

  find(id: string): OracleCustomer | undefined {
    return this.customers.find((one) => one.id === id);
  }

  account(id: string): OracleCustomer {
    return this.find(id) ?? this.add(id, 'account');
  }

  personOf(start: OracleCustomer): OracleCustomer[] {
    const person = new Set([start]);
    for (const member of person) for (const other of member.links) person.add(other);
    return [...person];
  }

  /** Returns the customer that the call names. */
  identify({ customerId, email, anonymous }: Record<string, string | undefined>): OracleCustomer {
    const device =
      anonymous === undefined ? undefined : this.holderOrNew(`anonymous=${anonymous}`, 'anonymous');
    if (customerId === undefined && email === undefined) return device!;
    const subject =
      customerId === undefined ? this.holderOrNew(`email=${email}`, 'guest') : this.account(customerId);
    if (email !== undefined) {
      const holder = this.holder(`email=${email}`);
      if (holder === undefined) subject.identifiers.push(`email=${email}`);
      else if (this.mayJoin(subject, holder)) this.connect(subject, holder);
    }
    if (device?.links.size === 0 && this.mayJoin(subject, device)) this.connect(subject, device);
    return subject;
  }

  /** Returns whether the call succeeds. */
  link(one: OracleCustomer, other: OracleCustomer): boolean {
    const [device, ...moreDevices] = [one, other].filter(({ kind }) => kind === 'anonymous');
    if (one === other || moreDevices.length > 0) return false;
    if (device !== undefined && device.links.size > 0) return this.personOf(one).includes(other);
    if (!one.links.has(other)) this.connect(one, other);
    one.apart.delete(other.id);
    other.apart.delete(one.id);
    return true;
  }

  unlink(one: OracleCustomer, other: OracleCustomer): void {
    if (!one.links.delete(other)) return;
    other.links.delete(one);
    one.apart.add(other.id);
    other.apart.add(one.id);
  }

  remove(removed: OracleCustomer): void {
    this.customers = this.customers.filter((one) => one !== removed);
    for (const other of removed.links) other.links.delete(removed);
  }

  /** Nothing names the person afterwards, so nobody is kept apart from its ids. */
  removePerson(start: OracleCustomer): void {
    for (const removed of this.personOf(start)) {
      this.remove(removed);
      for (const other of removed.everLinked) other.apart.delete(removed.id);
    }
  }

  holder(identifier: string): OracleCustomer | undefined {
    return this.customers.find(({ identifiers }) => identifiers.includes(identifier));
  }

  private holderOrNew(identifier: string, kind: CustomerKind): OracleCustomer {
    const holder = this.holder(identifier) ?? this.add('', kind);
    if (holder.identifiers.length === 0) holder.identifiers.push(identifier);
    return holder;
  }

  private add(id: string, kind: CustomerKind): OracleCustomer {
    this.customers.push(new OracleCustomer(id, kind));
    return this.customers.at(-1)!;
  }

  private mayJoin(one: OracleCustomer, other: OracleCustomer): boolean {
    const [ours, theirs] = [this.personOf(one), this.personOf(other)];
    const hasAccount = (person: OracleCustomer[]) => person.some(({ kind }) => kind === 'account');
    // A known customer remembers its devices, so a linked device's own memory only matters after that customer's removal.
    const keepsApart = (a: OracleCustomer, b: OracleCustomer) =>
      (a.kind !== 'anonymous' || a === other) && a.apart.has(b.id);
    const areApart = ours.some((a) => theirs.some((b) => keepsApart(a, b) || keepsApart(b, a)));
    return !ours.includes(other) && !areApart && !(hasAccount(ours) && hasAccount(theirs));
  }

  private connect(one: OracleCustomer, other: OracleCustomer): void {
    one.links.add(other);
    other.links.add(one);
    one.everLinked.add(other);
    other.everLinked.add(one);
  }
}

/** Takes the earliest first event of any stream, again and again. An order that another customer had first is a copy. */
export function foldTogether(streams: readonly { id: string; events: readonly OracleEvent[] }[]): unknown {
  const left = streams
    .map(({ id, events }) => ({ id, events: [...events] }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const orderOwners = new Map<unknown, string>();
  let state: unknown;
  for (;;) {
    const [next] = left
      .filter(({ events }) => events.length > 0)
      .sort((a, b) => a.events[0]!.occurredAtMs - b.events[0]!.occurredAtMs);
    if (next === undefined) return state === undefined ? undefined : JSON.parse(JSON.stringify(state));
    const event = next.events.shift()!;
    const { orderId } = event.data;
    if (orderId !== undefined && (orderOwners.get(orderId) ?? next.id) !== next.id) continue;
    orderOwners.set(orderId, next.id);
    const stored = {
      version: 1,
      metadata: {},
      customerId: next.id,
      revision: 0,
      recordedAtMs: 0,
      isTimeGiven: true,
    };
    state = customer.fold(state ?? customer.initial, { ...stored, ...event });
  }
}
