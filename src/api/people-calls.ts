/** The entries in the table of calls for identifiers, links and persons. */

import { ABSENT_IF_EMPTY, callCodec, EMPTY, each, onlyField, plain, v1 } from '../codec/plain.js';
import { getPersonCodec, IDENTIFIER_CHANGE, identifyCodec, LISTED_REFUSAL } from '../codec/shop/people.js';
import { checkedCustomerId } from '../codec/wire/checks.js';
import { explainCodec } from '../codec/wire/explain.js';
import { readCodec } from '../codec/wire/read.js';
import { ALL } from '../core/access/account.js';
import { type Caller, CUSTOMER } from '../core/access/caller.js';
import {
  type LinkRequest,
  type LinkResult,
  type Person,
  type PersonRequest,
  REMOVED_RECORD,
  type RemovePersonRequest,
  type RemovePersonResult,
} from '../core/shop/people.js';
import { DELETION_REQUEST } from '../core/shop/write-keys.js';
import { call, type Filter } from './call.js';
import { maskBatches, maskExplanation, maskPerson } from './masks.js';

/** Roughly the size of one customer or link in an answer. */
const PART_BYTES = 200;

const linkCodec = callCodec<LinkRequest, LinkResult>(plain(v1.LinkRequest), plain(v1.LinkResponse));

const needToLink = (caller: Caller) => caller.needToChange('links');

/**
 * Checks the right to dismiss a deletion request. Releasing or blocking its identifier ends the request, and nothing
 * records that the customer was not deleted.
 */
function needToDismiss(caller: Caller): void {
  if (!caller.rights.operate) caller.need('remove', ALL);
}

/**
 * Checks the right to search by a kind of identifier. Like an index query, the search reveals whether anybody has the
 * identifier.
 */
export function needToSearch(caller: Caller, kind: string): void {
  if (!caller.seesAllOf(CUSTOMER)) caller.need('indexes', kind);
}

/**
 * Logs every customer that was read. Also blanks identifiers and link evidence, which are personal data, unless the
 * caller may read `customer` unmasked.
 */
const filterPerson: Filter<PersonRequest, Person | Promise<Person>> =
  (getPerson, access) => async (request, context) => {
    const person = await getPerson(request, context);
    const customerIds = person.customers.map(({ customerId }) => customerId);
    access.logRead(context.principal, ['person', { customerIds, aggregate: request.aggregateType }]);
    if (access.callerOf(context.principal)?.seesAllOf(CUSTOMER) !== false) return person;
    return {
      ...person,
      customers: person.customers.map((customer) => ({
        ...customer,
        identifiers: customer.identifiers.map(({ kind }) => ({ kind, value: '' })),
      })),
      links: person.links.map((link) => ({ ...link, evidence: '' })),
    };
  };

/**
 * Drops the shared orders and the warnings unless the caller may read `customer` unmasked, because they come from its
 * events.
 */
const filterLink: Filter<LinkRequest, Promise<LinkResult>> = (link, access) => async (request, context) => {
  const result = await link(request, context);
  return access.callerOf(context.principal)?.seesAllOf(CUSTOMER) === false
    ? { ...result, sharedOrders: [], warnings: [] }
    : result;
};

export const PEOPLE_CALLS = {
  identify: call({
    kind: 'command',
    hasSteps: true,
    retry: 'safe',
    codec: identifyCodec,
    route: 'any_node',
    right(caller, { identifiers, contact, isDryRun }) {
      needToLink(caller);
      // A masked caller needs the right to search, because the answer reveals who has an identifier. A dry run for the
      // name of a removed record is exempt, because no customer has such a name.
      if (caller.rights.masked)
        for (const { kind } of identifiers)
          if (!isDryRun || kind !== REMOVED_RECORD) needToSearch(caller, kind);
      if (caller.rights.masked && contact) needToSearch(caller, 'email');
    },
    exchangeField: 13,
  }),

  link: call({
    kind: 'command',
    hasSteps: true,
    codec: linkCodec,
    route: 'any_node',
    right: needToLink,
    filter: filterLink,
  }),

  unlink: call({ kind: 'command', hasSteps: true, codec: linkCodec, route: 'any_node', right: needToLink }),

  getPerson: call({
    kind: 'lookup',
    codec: getPersonCodec,
    route: 'any_node',
    right(caller, { who, aggregateType, withRelated }) {
      caller.need('read', aggregateType);
      if (withRelated) needToSearch(caller, 'order');
      if (typeof who !== 'string') needToSearch(caller, who.kind);
    },
    filter: filterPerson,
    isFolded: true,
    mask: maskPerson,
    exchangeField: 14,
    answerBytes: ({ state, customers }) =>
      customers.reduce((sum, customer) => sum + customer.state.length + 2 * PART_BYTES, state.length),
  }),

  readPerson: call({
    kind: 'scan',
    codec: readCodec,
    route: 'any_node',
    right: (caller, { aggregateType }) => caller.need('read', aggregateType),
    logAs: ({ customerId, aggregateType: aggregate }) => ['readPerson', { customerId, aggregate }],
    mask: maskBatches,
  }),

  explainPerson: call({
    kind: 'report',
    codec: explainCodec,
    route: 'any_node',
    right: (caller, { aggregateType }) => caller.need('read', aggregateType),
    logAs: ({ customerId, aggregateType: aggregate }) => ['explainPerson', { customerId, aggregate }],
    isFolded: true,
    mask: maskExplanation,
  }),

  changeIdentifier: call({
    kind: 'command',
    hasSteps: true,
    codec: callCodec(IDENTIFIER_CHANGE, plain(v1.ChangeIdentifierResponse)),
    route: 'any_node',
    right(caller, { identifier }) {
      if (identifier.kind === DELETION_REQUEST) return needToDismiss(caller);
      needToLink(caller);
      needToSearch(caller, identifier.kind);
    },
  }),

  listRefusals: call({
    kind: 'subscription',
    codec: callCodec(
      EMPTY,
      onlyField('refusals', plain(v1.ListRefusalsResponse, { refusals: each(LISTED_REFUSAL) })),
    ),
    route: 'any_node',
    right(caller) {
      if (!caller.seesAllOf(CUSTOMER)) throw caller.lacks(`--read ${CUSTOMER} --unmasked`);
    },
    logAs: () => ['listRefusals', {}],
  }),

  removePerson: call({
    kind: 'command',
    hasSteps: true,
    codec: callCodec<RemovePersonRequest, RemovePersonResult>(
      plain(v1.RemovePersonRequest, { customerId: checkedCustomerId }),
      plain(v1.RemovePersonResponse, {
        leftOut: ABSENT_IF_EMPTY,
        searchFailure: {
          toWire: (text: string | undefined) => text ?? '',
          fromWire: (text) => (text ?? 'the node has an older release, which does not search') || undefined,
        },
      }),
    ),
    route: 'any_node',
    right: (caller) => caller.need('remove', ALL),
  }),
};
