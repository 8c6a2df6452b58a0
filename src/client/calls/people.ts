import { CUSTOMER_STORE_SERVICE } from '../../api/customer-store-service.js';
import type { Method } from '../../codec/method.js';
import { checkCustomerId } from '../../core/check-names.js';
import { RingfoldError } from '../../core/errors.js';
import type * as domain from '../../core/shop/people.js';
import {
  checkArray,
  checkedArguments,
  checkedId,
  checkOptionNames,
  checkText,
  invalid,
  shown,
  timeMs,
} from '../check-arguments.js';
import type {
  AccessReport,
  Identified,
  IdentifierControl,
  Identifiers,
  IdentifyOptions,
  Linked,
  LinkOptions,
  ListedRefusal,
  Person,
  PersonLookupOptions,
  PersonOptions,
  PersonReadOptions,
  Persons,
  RemovePersonOptions,
  Unlinked,
} from '../people-types.js';
import { tracedStream } from '../tracing/call-trace.js';
import { type CallBounds, callBounds } from '../transport/call-bounds.js';
import type { ClusterConnections } from '../transport/cluster-connections.js';
import type { CalledMethod } from '../transport/connection.js';
import { callOwner } from '../transport/owner-calls.js';
import type { ResponseStream } from '../transport/response-stream.js';
import { callShared } from '../transport/shared-calls.js';
import { unlessSilent } from '../transport/silence-timeout.js';
import { StreamBreaks } from '../transport/stream-breaks.js';
import type { CallOptions, RecordedEvent } from '../types.js';
import { aggregateType } from './append-request.js';
import { CALL_OPTIONS, checkRequest } from './check-request.js';
import { explainRequest } from './explain.js';
import { parsedJson } from './json-bytes.js';
import { readRequest } from './lookup-request.js';
import { includedParts, requestedParts } from './person-includes.js';
import { callRemoval } from './removal.js';
import { recordedEvent } from './results.js';
import { type UnaryCall, unaryCall } from './unary-call.js';

const CALLS = CUSTOMER_STORE_SERVICE;
const IDENTIFY_OPTIONS = [
  ...CALL_OPTIONS,
  'guest',
  'occurredAt',
  'asOf',
  'passive',
  'dryRun',
  'imported',
  'contact',
  'namedSale',
];
const LINK_OPTIONS = [...CALL_OPTIONS, 'evidence'];
const PERSON_OPTIONS = [...CALL_OPTIONS, 'aggregate'];
const LOOKUP_OPTIONS = [...PERSON_OPTIONS, 'include', 'related'];
const READ_OPTIONS = [...PERSON_OPTIONS, 'direction', 'limit', 'asStored'];

/**
 * A hidden field of a person's list of customers: the email address that has found the person. A removal sends it to the
 * node, also through a client of another copy of the package.
 */
const LOOKUP_ADDRESS = Symbol.for('ringfold.lookupAddress');

/**
 * Implements `PeopleCalls`. Any node answers these calls. Most go to the owner of the customer that they name, which
 * needs no other node for a person with one customer.
 */
export class PeopleClient implements Persons, IdentifierControl {
  private readonly nodes: ClusterConnections;
  private readonly deadlineMs: number;
  readonly #call: UnaryCall;
  private readonly onRemoval: (customerId: string) => void;

  /** @param onRemoval is called for each customer that a removal may have removed */
  constructor(nodes: ClusterConnections, deadlineMs: number, onRemoval: (customerId: string) => void) {
    this.nodes = nodes;
    this.deadlineMs = deadlineMs;
    this.#call = unaryCall(nodes, deadlineMs);
    this.onRemoval = onRemoval;
  }

  async identify(ids: Identifiers, options: IdentifyOptions = {}): Promise<Identified> {
    let routingKey = '';
    const checked = checkRequest(options, IDENTIFY_OPTIONS, this.deadlineMs, () => {
      const given = identifiersOf(ids);
      const customerId = given.find(({ kind }) => kind === 'customerId')?.value;
      routingKey = customerId ?? given[0]?.value ?? '';
      const {
        guest: isGuest,
        passive: isPassive,
        dryRun: isDryRun,
        imported: isImported,
        occurredAt,
        contact,
        namedSale,
      } = options;
      if (contact !== undefined) checkText(contact, 'contact');
      if (namedSale !== undefined) checkText(namedSale, 'namedSale');
      return CALLS.identify.requestSerialize({
        customerId,
        isGuest,
        isPassive,
        isDryRun,
        isImported,
        contact,
        namedSale,
        identifiers: given.filter(({ kind }) => kind !== 'customerId'),
        occurredAtMs: occurredAt === undefined ? undefined : timeMs(occurredAt, 'occurredAt'),
        asOfMs: options.asOf === undefined ? undefined : timeMs(options.asOf, 'asOf'),
      });
    });
    return await callOwner(this.nodes, routingKey, 'identify', checked, ({ removedAtMs, ...result }) => ({
      ...result,
      ...(removedAtMs > 0 && { removedAt: new Date(removedAtMs) }),
    }));
  }

  async link(customerId: string, otherId: string, options: LinkOptions = {}): Promise<Linked> {
    const { isChanged, personId, sharedOrders, warnings } = await this.#call(
      CALLS.link,
      options,
      () => linkRequest(customerId, otherId, options),
      { known: LINK_OPTIONS, routingKey: customerId },
    );
    return { changed: isChanged, personId, sharedOrders, ...(warnings.length > 0 && { warnings }) };
  }

  async unlink(customerId: string, otherId: string, options: LinkOptions = {}): Promise<Unlinked> {
    const { isChanged, remainingPath } = await this.#call(
      CALLS.unlink,
      options,
      () => linkRequest(customerId, otherId, options),
      { known: LINK_OPTIONS, routingKey: customerId },
    );
    return { changed: isChanged, remainingPath };
  }

  async person<State>(
    given: string | Identifiers,
    options: PersonLookupOptions = {},
  ): Promise<Person<State> | undefined> {
    const who = checkedArguments(() => whoOf(given));
    const person = await this.#lookUp<State>(who, options);
    if (person && typeof who !== 'string' && who.kind === 'email')
      Object.defineProperty(person.customers, LOOKUP_ADDRESS, { value: who.value });
    return person;
  }

  async #lookUp<State>(
    who: domain.PersonRequest['who'],
    options: PersonLookupOptions,
  ): Promise<Person<State> | undefined> {
    const routingKey = typeof who === 'string' ? who : who.value;
    const request = () => ({
      who,
      aggregateType: aggregateType(options.aggregate),
      withRelated: options.related,
    });
    const include = options?.include;
    if (include !== undefined) {
      const checked = checkRequest(options, LOOKUP_OPTIONS, this.deadlineMs, () =>
        CALLS.getPersonOverview.requestSerialize({ person: request(), ...requestedParts(include) }),
      );
      const overview = await callShared(this.nodes, 'getPersonOverview', checked, routingKey);
      const person = publicPerson<State>(overview.person);
      return person && { ...person, ...includedParts(overview, include) };
    }
    const checked = checkRequest(options, LOOKUP_OPTIONS, this.deadlineMs, () =>
      CALLS.getPerson.requestSerialize(request()),
    );
    return await callOwner(this.nodes, routingKey, 'getPerson', checked, publicPerson<State>);
  }

  async *read(customerId: string, options: PersonReadOptions = {}): AsyncIterable<RecordedEvent> {
    const batches = this.stream(CALLS.readPerson, options, READ_OPTIONS, () =>
      readRequest(customerId, options),
    );
    for await (const { events } of batches) yield* events.map(recordedEvent);
  }

  async explain<Value>(
    customerId: string,
    path: string | readonly (string | number)[],
    options: PersonOptions = {},
  ) {
    const { value, events } = await this.#call(
      CALLS.explainPerson,
      options,
      () => explainRequest(customerId, path, options),
      { known: PERSON_OPTIONS, routingKey: customerId },
    );
    return {
      value: value.length === 0 ? undefined : (parsedJson(value, 'a value') as Value),
      events: events.map(recordedEvent),
    };
  }

  async accessReport(customerId: string, options: CallOptions = {}): Promise<AccessReport | undefined> {
    const request = () => ({ customerId: checkedId(customerId) });
    const report = await this.#call(CALLS.getAccessReport, options, request, { routingKey: customerId });
    return report.html === '' ? undefined : report;
  }

  async remove(
    person: Pick<Person, 'id' | 'customers'>,
    options: RemovePersonOptions = {},
  ): Promise<domain.RemovePersonResult> {
    const checked = checkRequest(options, [...CALL_OPTIONS, 'alone'], this.deadlineMs, () => {
      checkArray(person?.customers, "the person's customers");
      return CALLS.removePerson.requestSerialize({
        customerId: checkedId(person.id),
        expectedCustomerIds: person.customers.map(({ customerId }) => customerId),
        expectedIdentifiers: person.customers.reduce((sum, { identifiers }) => sum + identifiers.length, 0),
        email: Reflect.get(person.customers, LOOKUP_ADDRESS),
        alone: options.alone === true,
      });
    });
    try {
      return await callRemoval(this.nodes, person.id, CALLS.removePerson, checked);
    } finally {
      for (const { customerId } of person.customers) this.onRemoval(customerId);
    }
  }

  release(identifier: Identifiers, options?: CallOptions): Promise<string | undefined> {
    return this.change('release', identifier, options);
  }

  block(identifier: Identifiers, options?: CallOptions): Promise<string | undefined> {
    return this.change('block', identifier, options);
  }

  async unblock(identifier: Identifiers, options?: CallOptions): Promise<void> {
    await this.change('unblock', identifier, options);
  }

  async *review(options: CallOptions = {}): AsyncIterable<ListedRefusal> {
    for await (const refusals of this.stream(CALLS.listRefusals, options, CALL_OPTIONS, () => ({})))
      for (const { customerId, holderId, atMs, ...refusal } of refusals)
        yield {
          ...refusal,
          ...(customerId && { customerId }),
          ...(holderId && { holderId }),
          at: new Date(atMs),
        };
  }

  private async change(
    action: domain.IdentifierChange['action'],
    identifier: Identifiers,
    options: CallOptions = {},
  ) {
    const request = () => ({ action, identifier: oneIdentifier(identifier) });
    return (
      (await this.#call(CALLS.changeIdentifier, options, request, { routingKey: '' })).releasedFrom ||
      undefined
    );
  }

  private stream<Request, Response>(
    method: Method<Request, Request, Response>,
    options: CallOptions,
    known: readonly string[],
    requestOf: () => Request,
  ): AsyncIterable<Response> {
    const [request, bounds] = checkedArguments((): [Buffer, CallBounds] => {
      checkOptionNames(options, known);
      return [method.requestSerialize(requestOf()), callBounds(options, Number.POSITIVE_INFINITY)];
    });
    return tracedStream(method, bounds, this.#responses(method, request, bounds));
  }

  /** These streams have no position to resume from, so they are repeated only before their first answer. */
  async *#responses<Response>(
    method: CalledMethod<Response>,
    request: Buffer,
    bounds: CallBounds,
  ): AsyncGenerator<Response, void, undefined> {
    const { nodes, deadlineMs } = this;
    const breaks = new StreamBreaks(nodes, bounds);
    for (let hasBegun = false; ;) {
      const connection = nodes.any();
      try {
        const responses: ResponseStream<Response> = connection.serverStream(method, request, bounds);
        for await (const response of unlessSilent(responses, connection.address, () => deadlineMs)) {
          hasBegun = true;
          yield response;
        }
        return;
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        nodes.recordFailure(connection, error);
        if (hasBegun) throw error;
        await breaks.wait(error, deadlineMs);
      }
    }
  }
}

function linkRequest(
  customerId: string,
  otherId: string,
  { evidence = '' }: LinkOptions,
): domain.LinkRequest {
  checkText(evidence, 'evidence');
  return { customerId: checkedId(customerId), otherId: checkedId(otherId), evidence };
}

function identifiersOf(ids: Identifiers): domain.Identifier[] {
  if (typeof ids !== 'object' || ids === null || Array.isArray(ids))
    throw invalid(`expected identifiers like { email: 'ana@example.com' }, not ${shown(ids)}`);
  return Object.entries(ids).flatMap(([kind, value]) => {
    if (value === undefined || value === null || value === '') return [];
    checkText(value, kind);
    if (kind === 'customerId') checkCustomerId(value);
    return { kind, value };
  });
}

function oneIdentifier(ids: Identifiers): domain.Identifier {
  const identifiers = identifiersOf(ids);
  if (identifiers.length === 1) return identifiers[0]!;
  throw invalid(`expected one identifier like { email: 'ana@example.com' }, but got ${identifiers.length}`);
}

export function whoOf(who: string | Identifiers): domain.PersonRequest['who'] {
  if (typeof who === 'string') return checkedId(who);
  const identifier = oneIdentifier(who);
  return identifier.kind === 'customerId' ? identifier.value : identifier;
}

function publicPerson<State>({
  personId,
  state,
  customers,
  links,
  conflicts,
  relatedIds,
}: domain.Person): Person<State> | undefined {
  if (personId === '') return undefined;
  return {
    id: personId,
    state: state.length === 0 ? undefined : (parsedJson(state, 'a state') as State),
    customers: customers.map(({ customerId, kind, identifiers, state: own }) =>
      own.length === 0
        ? { customerId, kind, identifiers }
        : { customerId, kind, identifiers, state: parsedJson(own, 'a state') as State },
    ),
    links: links.map(({ customerId, otherId, atMs, actor, by, evidence }) => ({
      customerIds: [customerId, otherId],
      linkedAt: new Date(atMs),
      ...(actor && { actor }),
      ...(by && { by }),
      ...(evidence && { evidence }),
    })),
    conflicts,
    ...(relatedIds && { relatedIds }),
  };
}
