import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { IncludedAggregate } from '../../api/directory-calls.js';
import { ALL } from '../../core/access/account.js';
import { checkCustomerId } from '../../core/check-names.js';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { parsePath } from '../../core/model/path-text.js';
import type { Person, PersonRequest } from '../../core/shop/people.js';
import { personToRemove } from '../../core/shop/person-to-remove.js';
import { isContactKind } from '../../core/shop/possibly-related-customers.js';
import { momentText } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { eventPage } from './event-page.js';
import { eventJson, orderJson, storedJson } from './json-text.js';
import { type Operation, operation } from './operation.js';
import { withHint } from './other-aggregates.js';
import * as schemas from './people-schemas.js';
import { HttpRefusal } from './problem.js';
import { RECEIPT, receiptOf } from './receipt.js';
import { invalid } from './request-input.js';
import { aggregate as aggregateName } from './schemas.js';
import { CUSTOMER, PAGE, STREAM } from './shared-parameters.js';

const READ_RIGHTS = '`--read` for the aggregate';
const NOTHING_REMOVED = { customerIds: [], removedStreams: 0, removedValues: 0 };
export const BY = {
  by: z.string().optional().describe('`id` is an identifier of this kind, such as `email`.'),
};

/** The operations on a person, that is, on all linked customers together. */
export function personOperations(environment: HttpEnvironment): Operation[] {
  return [getPerson, listPersonEvents, withHint(explainPersonValue), removePerson].map((make) =>
    make(environment),
  );
}

function getPerson({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'getPerson',
    call: 'getPersonOverview',
    method: 'GET',
    path: '/v1/persons/{id}',
    summary: 'Get linked customers, and one state for all of them',
    rights: '`--read` for each aggregate, and `--read customer` for segments and orders',
    parameters: {
      ...STREAM,
      ...BY,
      include: z
        .array(aggregateName)
        .optional()
        .describe('A further aggregate to include. It may be repeated.'),
      segments: z.boolean().default(false).describe("Include the names of the person's segments."),
      orders: z
        .int()
        .min(0)
        .max(LIMITS.pageItemsMax)
        .optional()
        .describe('Include this many of the latest orders, with the count and net sales of all.'),
    },
    answer: schemas.Person,
    async run({ id, aggregate, by, include, segments: withSegments, orders: orderLimit }, { context }) {
      const request = {
        person: { who: whoOf(id, by), aggregateType: aggregate },
        aggregateTypes: include ?? [],
        withSegments,
        orderLimit,
      };
      const { person, aggregates, segments, staleSegments, hasStaleDefinitions, orders } =
        await calls.getPersonOverview(request, context);
      found(person, by ?? (id.includes('@') ? 'email' : undefined));
      return {
        id: person.personId,
        version: versionOf(person),
        aggregate,
        state: storedJson(person.state),
        customers: person.customers.map((customer) => ({ ...customer, state: storedJson(customer.state) })),
        links: person.links.map(({ customerId, otherId, atMs, actor, by, evidence }) => ({
          customerIds: [customerId, otherId],
          linkedAt: momentText(atMs),
          actor: actor || undefined,
          by: by || undefined,
          evidence: evidence || undefined,
        })),
        conflicts: person.conflicts,
        aggregates:
          include && Object.fromEntries(aggregates.map((one) => [one.aggregateType, includedJson(one)])),
        segments: withSegments ? segments : undefined,
        staleSegments: staleSegments.length > 0 ? staleSegments : undefined,
        hasStaleDefinitions: hasStaleDefinitions || undefined,
        orders: orders && {
          latest: orders.orders.map(orderJson),
          count: orders.orderCount,
          netSales: orders.netSales,
          isPartial: orders.isPartial,
        },
      };
    },
  });
}

function includedJson({ state, customers }: IncludedAggregate) {
  return {
    state: storedJson(state),
    customers: customers.map((own) => ({ ...own, state: storedJson(own.state) })),
  };
}

function listPersonEvents({ calls, limits }: HttpEnvironment): Operation {
  return operation({
    id: 'listPersonEvents',
    call: 'readPerson',
    method: 'GET',
    path: '/v1/persons/{id}/events',
    summary: "List a person's events in order of occurrence",
    rights: READ_RIGHTS,
    parameters: {
      ...STREAM,
      direction: z.enum(['forwards', 'backwards']).default('forwards').describe('The order of the events.'),
      ...PAGE,
    },
    answer: schemas.PersonEvents,
    async run({ id, aggregate, direction, limit, pageToken = '' }, { context, memory }) {
      checkCustomerId(id);
      const request = {
        customerId: id,
        aggregateType: aggregate,
        direction,
        limit: Number.POSITIVE_INFINITY,
      };
      const { events, next } = await eventPage(
        calls.readPerson({ ...request, consistency: 'linearizable', sessionToken: '' }, context),
        { limit, bytesMax: limits.pageBytesMax, memory },
        // The token names an event, because a count would shift with every append and link.
        (event) => pageToken === '' || tokenOf(event) === pageToken,
      );
      if (pageToken !== '' && events.length === 0)
        throw invalid('the pageToken names no event of this person any more: begin with the first page');
      return { events, nextPageToken: next && tokenOf(next) };
    },
  });
}

function tokenOf({ customerId, revision }: RecordedEvent): string {
  return `${revision}.${Buffer.from(customerId).toString('base64url')}`;
}

function explainPersonValue({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'explainPersonValue',
    call: 'explainPerson',
    method: 'GET',
    path: '/v1/persons/{id}/why',
    summary: "List the events behind a part of a person's state",
    rights: READ_RIGHTS,
    parameters: {
      ...STREAM,
      path: z.string().optional().describe('The part to explain. Default: the whole state.'),
    },
    answer: schemas.PersonExplanation,
    async run({ id, aggregate, path = '' }, { context }) {
      checkCustomerId(id);
      const request = { customerId: id, aggregateType: aggregate, path: parsePath(path) };
      const { value, events } = await calls.explainPerson(request, context);
      return { value: storedJson(value), events: events.map(eventJson) };
    },
  });
}

function removePerson(environment: HttpEnvironment): Operation {
  const { calls } = environment;
  return operation({
    id: 'removePerson',
    method: 'DELETE',
    path: '/v1/persons/{id}',
    summary: "Remove a person's customers and identifiers for good",
    advice: 'GET the person again, and remove what is left with that `version`.',
    rights: "`--remove '*'` and `--read customer`",
    parameters: {
      ...CUSTOMER,
      ...BY,
      version: z.string().describe('Read the person first, and pass its `version`.'),
      alone: z
        .boolean()
        .default(false)
        .describe(
          'Keep the customers that share an email address, a number or a sale with the person. Without it, they stop the removal with status 412.',
        ),
      ...RECEIPT,
    },
    answer: schemas.RemovedPerson,
    checkRights: (caller) => caller.need('remove', ALL),
    async run({ id, by, version, alone, receipt }, { context }) {
      const who = whoOf(id, by);
      const person = await personToRemove((aggregateType) =>
        calls.getPerson({ who, aggregateType }, context),
      );
      // The answer to an earlier request may have been lost. Its customers are no longer known, so the receipt covers
      // every removal so far.
      if (
        person.personId === '' &&
        receipt &&
        by === undefined &&
        (await wasRemoved(environment, id, context))
      )
        return { ...NOTHING_REMOVED, receipt: await receiptOf(calls, [], 'the removal is done', context) };
      found(person);
      if (versionOf(person) !== version)
        throw new RingfoldError(
          'REVISION_CONFLICT',
          '`version` does not match the person, whose customers or identifiers may have changed: get it again from GET /v1/persons/{id}',
        );
      // An interrupted removal may have removed the named customer already.
      const isLeft = person.customers.some(({ customerId }) => customerId === id);
      const { otherIds, ...removed } = await calls.removePerson(
        {
          customerId: isLeft ? id : person.personId,
          ...expectationOf(person),
          alone,
          ...(by === 'email' && { email: id }),
        },
        context,
      );
      if (!receipt) return removed;
      const ids = [...removed.customerIds, ...otherIds];
      return { ...removed, receipt: await receiptOf(calls, ids, 'the removal is done', context) };
    },
  });
}

/** A mistyped id must get no receipt, which would suggest that somebody was erased. */
async function wasRemoved(
  { calls, model }: HttpEnvironment,
  customerId: string,
  context: CallContext,
): Promise<boolean> {
  for (const { type: aggregateType } of model.aggregates) {
    const request = { customerId, aggregateType, consistency: 'linearizable', sessionToken: '' } as const;
    try {
      if ((await calls.get(request, context)).status === 'removed') return true;
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
    }
  }
  return false;
}

export function whoOf(id: string, by: string | undefined): PersonRequest['who'] {
  if (by !== undefined) return { kind: by, value: id };
  checkCustomerId(id);
  return id;
}

/**
 * Returns the person, or throws 404. For an email address or phone number, the error suggests a search of the profiles.
 * That search is not run automatically: it asks every partition, and programs often look up unknown persons.
 * @param kind the kind of identifier that the caller has meant
 */
export function found<Found extends Pick<Person, 'personId'>>(person: Found, kind?: string): Found {
  if (person.personId !== '') return person;
  const advice = isContactKind(kind)
    ? `. by=${kind} finds only identifiers. To search the profiles, use GET /v1/customers?index=${kind}&key=VALUE`
    : '';
  throw new HttpRefusal(404, `there is no such person${advice}`);
}

function expectationOf({ customers }: Person) {
  return {
    expectedCustomerIds: customers.map(({ customerId }) => customerId),
    expectedIdentifiers: customers.flatMap(({ identifiers }) => identifiers).length,
  };
}

function versionOf(person: Person): string {
  return createHash('sha256')
    .update(JSON.stringify(expectationOf(person)))
    .digest('hex')
    .slice(0, 16);
}
