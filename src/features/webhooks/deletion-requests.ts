import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import { remainingRecords } from '../../core/shop/remaining-records.js';
import type { DeletionRequest } from '../../core/shop/write-keys.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { hexText, utf8Bytes } from '../../lib/binary/bytes.js';
import { ANY, InnerContext, STREAM_EXISTS, unchanged } from '../base/reserved-streams.js';
import { identity, type VendorDeletion } from '../identity/aggregates.js';
import { DELETION_REQUEST } from '../identity/identifiers.js';
import { isKnown } from '../identity/person-graph.js';
import { entriesHeldBy, withCustomerEvents } from '../identity/sales-for-removal.js';
import { readPerson } from '../person-reads/person-reading.js';
import { vendorDeletionsOf } from '../removal/vendor-deletions.js';
import type { SalesParts } from '../reports/dependencies.js';
import { WEBHOOK_LIMITS } from '../write-keys/webhook-limits.js';
import { deletionList } from './deletion-list.js';

const LIST_ID = `${HIDDEN_ID_PREFIX}deletion-requests`;
const LOOKUPS_AT_ONCE_MAX = 64;
/** Each holds a person's sales in memory. */
const DETAILS_AT_ONCE_MAX = 8;

export type RequestCause = Omit<VendorDeletion, 'keyName' | 'requestId'>;

/**
 * Vendors' requests to delete customers. The customer gets the request's id as an identifier, and the list holds only that
 * id. So removing the customer, or releasing the identifier, closes the request and leaves no name behind.
 */
export class DeletionRequests {
  readonly #parts: SalesParts;

  constructor(parts: SalesParts) {
    this.#parts = parts;
  }

  /**
   * Lists a request to delete the customer. A repeat adds nothing.
   * @throws RESOURCE_EXHAUSTED, and INVALID_ARGUMENT if the customer cannot be marked
   */
  async add(keyName: string, customerId: string, context: CallContext, cause?: RequestCause): Promise<void> {
    const { people, clock } = this.#parts;
    const id = await this.#idOf(keyName, customerId, context);
    await this.#checkRoom(id, context);
    const identifiers = [{ kind: DELETION_REQUEST, value: id }];
    // Give the customer the identifier first, because `list` closes a request whose identifier nobody has.
    const { status, refusals } = await people.identify({ customerId, identifiers, isPassive: true }, context);
    if (status === 'suppressed' || refusals.length > 0) {
      const message = `the request to delete this customer cannot be listed (${refusals[0]?.reason ?? 'removed before'}); handle it now`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    if (cause !== undefined) await this.#record(customerId, { ...cause, keyName, requestId: id }, context);
    const events = [{ type: 'requested', data: { id, keyName, atMs: clock.nowMs() } }] as const;
    await people.services.streams.append(LIST_ID, deletionList, { events, expected: ANY }, context);
  }

  async #record(customerId: string, data: VendorDeletion, context: CallContext): Promise<void> {
    const { services } = this.#parts.people;
    const isSame = ({ requestId, topic, name }: VendorDeletion) =>
      requestId === data.requestId && topic === data.topic && name === data.name;
    if ((await vendorDeletionsOf(services, customerId, context)).some(isSame)) return;
    const change = { events: [{ type: 'deleted-by-vendor', data }], expected: STREAM_EXISTS } as const;
    await services.streams.append(customerId, identity, change, context);
  }

  /** Returns the open requests, oldest first. */
  async list(caller: CallContext): Promise<readonly DeletionRequest[]> {
    const context = new InnerContext(caller);
    const reads = new Semaphore(DETAILS_AT_ONCE_MAX);
    return await Promise.all(
      (await this.#open(context)).map((request, at) =>
        at < WEBHOOK_LIMITS.detailedRequestsMax
          ? reads.run(() => this.#withDetails(request, context))
          : request,
      ),
    );
  }

  async #withDetails(request: DeletionRequest, context: CallContext): Promise<DeletionRequest> {
    const { services } = this.#parts.people;
    const { customers } = (await readPerson(services, request.personId, context)).person;
    const deletions = await Promise.all(
      customers.filter(isKnown).map(({ customerId }) => vendorDeletionsOf(services, customerId, context)),
    );
    const deleted = deletions
      .flat()
      .filter(({ keyName }) => keyName === request.keyName)
      .sort((one, other) => Number(other.kind === 'order') - Number(one.kind === 'order'))
      .slice(-WEBHOOK_LIMITS.deletedRecordsMax)
      .map(({ kind, id, topic }) => ({ kind, id, topic }));
    if (deleted.length === 0) return request;
    // A deleted record without its number would seem to remain.
    if (deleted.some(({ id }) => id === '')) return { ...request, deleted };
    const holders = await withCustomerEvents(services, customers, context);
    const entries = await Promise.all(
      holders.map(({ customerId }) => entriesHeldBy(services, customerId, context)),
    );
    const remaining = remainingRecords(
      entries.flat(),
      customers.flatMap(({ identifiers }) => identifiers),
      deletions.flat(),
    );
    return { ...request, deleted, remaining };
  }

  /** Returns the open requests, and drops the others from the stored list. */
  async #open(context: CallContext): Promise<readonly DeletionRequest[]> {
    const { people } = this.#parts;
    const { streams } = people.services;
    const stored = await streams.get(LIST_ID, deletionList, context);
    const requests = stored?.state.requests ?? [];
    const lookups = new Semaphore(LOOKUPS_AT_ONCE_MAX);
    const persons = await Promise.all(
      requests.map(({ id }) =>
        lookups.run(() => people.customersOf({ kind: DELETION_REQUEST, value: id }, context)),
      ),
    );
    const ids = requests.filter((_, at) => persons[at]!.length === 0).map(({ id }) => id);
    if (ids.length > 0) {
      const events = [{ type: 'closed', data: { ids } }] as const;
      await streams.append(LIST_ID, deletionList, { events, expected: unchanged(stored) }, context);
    }
    return requests.flatMap(({ id, keyName, atMs }, at) => {
      const [personId] = persons[at]!;
      return personId === undefined
        ? []
        : { atMs, keyName, personId, identifier: `${DELETION_REQUEST}=${id}` };
    });
  }

  async #checkRoom(id: string, context: CallContext): Promise<void> {
    const { deletionRequestsMax } = WEBHOOK_LIMITS;
    const stored = await this.#parts.people.services.streams.get(LIST_ID, deletionList, context);
    const requests = stored?.state.requests ?? [];
    if (requests.length < deletionRequestsMax || requests.some((request) => request.id === id)) return;
    if ((await this.#open(context)).length < deletionRequestsMax) return;
    const message = `${deletionRequestsMax} deletion requests are open; see \`ringfold write-key deletions\``;
    throw new RingfoldError('RESOURCE_EXHAUSTED', message, { details: { deletionRequestsMax } });
  }

  /** Returns a keyed digest. A person who has come back gets a new one, because the removal has suppressed the old. */
  async #idOf(keyName: string, customerId: string, context: CallContext): Promise<string> {
    const { hiddenIds, identities } = this.#parts.people.services;
    await hiddenIds.loadOrCreate(context);
    const { removedAtMs } = await identities.read(customerId, context);
    const [keyed] = hiddenIds.of({
      kind: DELETION_REQUEST,
      value: `${keyName} ${removedAtMs} ${customerId}`,
    });
    return hexText(this.#parts.digest(utf8Bytes(keyed!)));
  }
}

/** Whether a request was refused because too many are open. Only an operator can end that. */
export function isListFull(thrown: unknown): thrown is RingfoldError {
  return thrown instanceof RingfoldError && thrown.details.deletionRequestsMax !== undefined;
}
