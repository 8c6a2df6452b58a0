/**
 * Ends what `remove --person` has left of a customer whose events are back. Every step can be repeated.
 *
 * - It records a lifting instead of deleting a suppression, because removal logs and lists would add that again
 *   (`suppression.ts`).
 * - It lifts only the names that the removal has recorded for this customer (`removal-scope.ts`). Without such a
 *   record, the restored events give the names.
 * - It claims the identifiers before it lifts, so that a webhook cannot create a second customer.
 * - It applies the withdrawals, open deletion requests and deleted orders that the removal has kept, because the backup
 *   may lack them. The purposes and times of withdrawals thus outlast an erasure, without a name.
 *
 * A lifting does not cancel the removal of events. A full restore from before the removal still lacks the customer,
 * until an import or `restore --customer` adds it.
 */
import type { CallContext, UndoneRemoval } from '../../core/customer-store.js';
import type { EventOf } from '../../core/model/aggregate-definition.js';
import { untilDecided } from '../../core/retry-budget.js';
import { writeGuarded } from '../../core/shop/guarded-write.js';
import {
  eventsToAdd,
  LIFTINGS_MAX,
  latestWithdrawals,
  removalsInForce,
  suppressionOf,
} from '../../core/shop/suppression.js';
import { STREAM_EXISTS, unchanged } from '../base/reserved-streams.js';
import { claim, identity, type KeptRequest, restriction } from '../identity/aggregates.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { CUSTOMER_ID } from '../identity/identifiers.js';
import { salesToSuppress, withCustomerEvents } from '../identity/sales-for-removal.js';
import type { IdentityServices } from '../identity/services.js';
import { storedWithdrawals } from '../removal/removal-scope.js';
import { forEach, namesOf } from '../removal/remove-person.js';
import type { NodePeople } from './node-people.js';

type RestrictionEvent = EventOf<typeof restriction> & { readonly revision: number };

export class RemovalUndo {
  /** After `run`: the vendors' deletion requests that the removal has closed or answered. */
  readonly keptRequests: KeptRequest[] = [];
  readonly #people: NodePeople;
  readonly #services: IdentityServices;
  readonly #customerId: string;
  readonly #sinceMs: number;
  readonly #context: CallContext;
  /** The times of the removals to undo. Each attempt of an interrupted removal has its own. */
  readonly #removalsMs = new Set<number>();
  readonly #recordIds = new Set<string>();
  /** The hidden customers of the names that the removals have recorded. Empty if an earlier release has removed. */
  readonly #recordedIds = new Set<string>();
  readonly #partnerIds = new Set<string>();

  /** @param sinceMs the time of the backup. Earlier removals stay. */
  constructor(people: NodePeople, customerId: string, sinceMs: number, context: CallContext) {
    this.#people = people;
    this.#services = people.services;
    this.#customerId = customerId;
    this.#sinceMs = sinceMs;
    this.#context = context;
  }

  /** Returns undefined if there was no such removal. */
  async run(): Promise<UndoneRemoval | undefined> {
    const { hiddenIds, identities, claims } = this.#services;
    const context = this.#context;
    if (!(await hiddenIds.load(context))) return undefined;
    await this.#readRemovals();
    const customer = await identities.read(this.#customerId, context);
    if (this.#removalsMs.size === 0 || (await identities.presence(customer, context)) !== 'found')
      return undefined;
    const allIds = [...new Set([...(await this.#restoredNameIds(customer)), ...this.#recordedIds])];
    const returned = await this.#returnedCustomers(allIds);
    await this.#applyWithdrawals(customer, allIds, returned);

    // Claim the identifiers first, or a webhook could create a second customer for a name that is free again.
    await claims.restore(customer, context);
    const isRecorded = this.#hiddenIdsOf(this.#customerId).some((id) => this.#recordedIds.has(id));
    await forEach(isRecorded ? [...this.#recordedIds] : allIds, (id) => this.#lift(id));
    for (const one of [customer, ...returned]) await this.#endInheritedRemoval(one);
    // Withdrawals were kept with the suppressions up to this point.
    await this.#applyWithdrawals(customer, allIds, []);
    const linkedIds = await this.#people.customersOf(this.#customerId, context);
    return {
      ...(await this.#removedPartners(customer)),
      returnedIds: returned.map(({ customerId }) => customerId).filter((id) => !linkedIds.includes(id)),
      hasDeletionRequest: this.keptRequests.length > 0,
      // A device has no names but its own, so only its sales are recorded.
      isRecorded: isRecorded || customer.kind === 'anonymous',
    };
  }

  async #readRemovals(): Promise<void> {
    for (const hiddenId of this.#hiddenIdsOf(this.#customerId))
      for (const { type, data } of await this.#eventsAt(hiddenId)) {
        if (type !== 'suppressed' && type !== 'lifted' && type !== 'scope-recorded') continue;
        const removedAtMs = type === 'lifted' ? data.removedAtMs : data.atMs;
        if (removedAtMs < this.#sinceMs) continue;
        this.#removalsMs.add(removedAtMs);
        if (type === 'suppressed' && data.recordId !== undefined) this.#recordIds.add(data.recordId);
        if (type !== 'scope-recorded') continue;
        for (const id of data.nameIds) this.#recordedIds.add(id);
        for (const id of data.partnerIds) this.#partnerIds.add(id);
      }
  }

  /** Returns the hidden customers of the names that the restored events have. */
  async #restoredNameIds(customer: CustomerIdentity): Promise<string[]> {
    const names = [
      ...(await namesOf(this.#services, customer, undefined, this.#context)),
      ...(await salesToSuppress(this.#services, this.#customerId, undefined, this.#context)),
    ];
    return [...new Set(names.flatMap((name) => this.#services.hiddenIds.of(name)))];
  }

  /** Returns the other customers that have begun anew with one of the names, and so have inherited the removal. */
  async #returnedCustomers(nameIds: readonly string[]): Promise<CustomerIdentity[]> {
    const { streams, identities } = this.#services;
    const claims = await forEach(nameIds, (id) => streams.get(id, claim, this.#context));
    const returned = new Map<string, CustomerIdentity>();
    for (const id of new Set(claims.flatMap((found) => found?.state.customerId ?? [])))
      for (const one of await identities.walkKnown(await identities.read(id, this.#context), this.#context))
        if (this.#removalsMs.has(one.removedAtMs)) returned.set(one.customerId, one);
    returned.delete(this.#customerId);
    return [...returned.values()];
  }

  async #applyWithdrawals(
    customer: CustomerIdentity,
    nameIds: readonly string[],
    returned: readonly CustomerIdentity[],
  ): Promise<void> {
    const [services, context] = [this.#services, this.#context];
    if (
      customer.kind === 'anonymous' &&
      (await withCustomerEvents(services, [customer], context)).length === 0
    )
      return;
    const restrictions = await forEach(nameIds, (id) => services.streams.get(id, restriction, context));
    const kept = restrictions
      .flatMap((found) => Object.entries(found?.state.withdrawals ?? {}))
      .map(([purpose, atMs]) => ({ purpose, atMs }));
    const person = await services.identities.walkKnown(customer, context);
    const stored = await storedWithdrawals(services, person, context);
    const missing = latestWithdrawals([
      ...kept,
      ...(await storedWithdrawals(services, returned, context)),
    ]).filter(({ purpose, atMs }) => !stored.some((one) => one.purpose === purpose && one.atMs >= atMs));
    await writeGuarded(context, async (guards) => {
      try {
        if ((await services.identities.presence({ ...customer, isIdentified: false }, context)) === 'found')
          await this.#people.applyWithdrawals(missing, this.#customerId, guards, context);
        return true;
      } catch (thrown) {
        if (guards.record(this.#customerId, thrown)) return undefined;
        throw thrown;
      }
    });
  }

  async #lift(hiddenId: string): Promise<void> {
    const { streams, clock } = this.#services;
    await untilDecided('the suppression', this.#context, async () => {
      const stored = await this.#eventsAt(hiddenId);
      for (const { type, data } of stored)
        if (type === 'deletion-requested' && this.#removalsMs.has(data.removedAtMs)) {
          this.keptRequests.push(data);
          // The shop has anonymised this order meanwhile, so its earlier webhooks must stay out.
          if (data.kind === 'order' && !this.#hiddenIdsOf(this.#customerId).includes(hiddenId)) return true;
        }
      const atMs = clock.nowMs();
      const liftings = stored.flatMap(({ type, data }) =>
        type === 'suppressed' && this.#isToUndo(data) ? { removedAtMs: data.atMs, atMs } : [],
      );
      const events = eventsToAdd(
        { customerId: hiddenId, atMs: 0, liftings },
        suppressionOf(hiddenId, stored),
      );
      if (events.length === 0) return true;
      if ([...stored, ...events].filter(({ type }) => type === 'lifted').length > LIFTINGS_MAX)
        this.#services.drops.record('liftings');
      const change = { events, expected: unchanged(stored.at(-1)) };
      return await streams.append(hiddenId, restriction, change, this.#context);
    });
  }

  /** An attempt may have failed before it had suppressed the customer's id. Then only its record identifies it. */
  #isToUndo({ atMs, recordId = '' }: { atMs: number; recordId?: string | undefined }): boolean {
    return this.#removalsMs.has(atMs) || (atMs >= this.#sinceMs && this.#recordIds.has(recordId));
  }

  /** A customer that was identified while it was suppressed keeps older data out by itself. */
  async #endInheritedRemoval({ customerId }: CustomerIdentity): Promise<void> {
    const { streams, identities, hiddenIds } = this.#services;
    const { removedAtMs, identifiers } = await identities.read(customerId, this.#context);
    if (!this.#removalsMs.has(removedAtMs)) return;
    const remainingMs = [0];
    for await (const { type, data } of streams.events(customerId, identity, this.#context))
      if (type === 'began' && data.removedAtMs < this.#sinceMs) remainingMs.push(data.removedAtMs);
    for (const id of [...this.#hiddenIdsOf(customerId), ...identifiers.flatMap((one) => hiddenIds.of(one))])
      remainingMs.push(...(await this.#removalsAt(id)).filter((atMs) => atMs <= removedAtMs));
    const data = { removedAtMs: Math.max(...remainingMs) };
    if (data.removedAtMs === removedAtMs) return;
    const change = { events: [{ type: 'removal-undone', data }], expected: STREAM_EXISTS } as const;
    await streams.append(customerId, identity, change, this.#context);
  }

  async #removedPartners(
    customer: CustomerIdentity,
  ): Promise<Pick<UndoneRemoval, 'removedIds' | 'unnamedCustomers'>> {
    const isRemoved = async (hiddenId: string) =>
      (await this.#removalsAt(hiddenId)).some((atMs) => this.#removalsMs.has(atMs));
    const person = await this.#services.identities.walkKnown(customer, this.#context);
    const ids = [...new Set(person.flatMap(({ links }) => links.map(({ customerId }) => customerId)))];
    const found = await forEach(ids, (id) => Promise.all(this.#hiddenIdsOf(id).map(isRemoved)));
    const namedIds = new Set(ids.flatMap((id) => this.#hiddenIdsOf(id)));
    const unnamedIds = [...this.#partnerIds].filter((id) => !namedIds.has(id));
    return {
      removedIds: ids.filter((_, at) => found[at]!.includes(true)),
      unnamedCustomers: (await forEach(unnamedIds, isRemoved)).filter(Boolean).length,
    };
  }

  #hiddenIdsOf(customerId: string): string[] {
    return this.#services.hiddenIds.of({ kind: CUSTOMER_ID, value: customerId });
  }

  async #removalsAt(hiddenId: string): Promise<number[]> {
    return removalsInForce(suppressionOf(hiddenId, await this.#eventsAt(hiddenId)));
  }

  async #eventsAt(hiddenId: string): Promise<RestrictionEvent[]> {
    const events: RestrictionEvent[] = [];
    for await (const event of this.#services.streams.events(hiddenId, restriction, this.#context))
      events.push(event);
    return events;
  }
}
