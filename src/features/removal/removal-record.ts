import type { CallContext } from '../../core/customer-store.js';
import type { Identifier } from '../../core/shop/people.js';
import { ANY } from '../base/reserved-streams.js';
import { removal } from '../identity/aggregates.js';
import { CUSTOMER_ID, nameOf } from '../identity/identifiers.js';
import type { IdentityServices } from '../identity/services.js';

/** The number of names in one `listed` event. This many fit even if each has the greatest length. */
const ITEMS_PER_EVENT = 25;

/** Returns the id of the person that had this name, if its removal is not finished. */
export async function unfinishedRemovalOf(
  { hiddenIds, claims, streams }: IdentityServices,
  name: Identifier,
  context: CallContext,
): Promise<string | undefined> {
  if (!(await hiddenIds.load(context))) return undefined;
  // Check the names too, because the record is reused with other names if the person returns and is removed again.
  for (const recordId of (await claims.restrictionOf(name, context)).recordIds)
    for await (const { data } of streams.events(recordId, removal, context))
      if (data.names.some((listed) => nameOf(listed) === nameOf(name))) return data.customerId;
  return undefined;
}

/** Remembers what the removal of a person deletes, so that a repeat can finish it and give a whole receipt. */
export class RemovalRecord {
  /** The hidden customer that has the record. */
  readonly id: string;
  /** The person's customer ids and identifiers, by `nameOf`. */
  readonly names = new Map<string, Identifier>();
  /** Other customers whose files must be cleared too. */
  readonly otherIds = new Set<string>();
  readonly #services: IdentityServices;
  readonly #personId: string;
  readonly #context: CallContext;

  constructor(services: IdentityServices, personId: string, context: CallContext) {
    this.id = services.hiddenIds.of({ kind: CUSTOMER_ID, value: personId })[0]!;
    this.#services = services;
    this.#personId = personId;
    this.#context = context;
  }

  get customerIds(): string[] {
    return [...this.names.values()].filter(({ kind }) => kind === CUSTOMER_ID).map(({ value }) => value);
  }

  /** Reads what earlier attempts have recorded. Returns whether there was one. */
  async load(): Promise<boolean> {
    for await (const { data } of this.#services.streams.events(this.id, removal, this.#context))
      this.#remember(data.names, data.otherIds);
    return this.names.size > 0;
  }

  async add(allNames: readonly Identifier[], allOtherIds: readonly string[]): Promise<void> {
    const names = allNames
      .filter((name) => !this.names.has(nameOf(name)))
      .map(({ kind, value }) => ({ kind, value }));
    const otherIds = allOtherIds.filter((id) => !this.otherIds.has(id));
    this.#remember(names, otherIds);
    while (names.length + otherIds.length > 0) {
      const data = {
        customerId: this.#personId,
        names: names.splice(0, ITEMS_PER_EVENT),
        otherIds: otherIds.splice(0, ITEMS_PER_EVENT),
      };
      const change = { events: [{ type: 'listed', data }], expected: ANY } as const;
      await this.#services.streams.append(this.id, removal, change, this.#context);
    }
  }

  async remove(): Promise<void> {
    await this.#services.streams.calls.remove(
      { customerId: this.id, aggregateType: removal.type },
      this.#context,
    );
    this.otherIds.add(this.id);
  }

  #remember(names: readonly Identifier[], otherIds: readonly string[]): void {
    for (const name of names) this.names.set(nameOf(name), name);
    for (const id of otherIds) this.otherIds.add(id);
  }
}
