import { RingfoldError } from '../../core/errors.js';
import { checkCustomerId } from '../../core/names.js';
import type {
  CustomerKind,
  Identifier,
  IdentifierChange,
  IdentifierChangeResult,
  IdentifyRequest,
  IdentifyResult,
  LinkRequest,
  LinkResult,
  ListedRefusal,
  Person,
  PersonRequest,
  Refusal,
  RefusalReason,
  RemovePersonRequest,
  RemovePersonResult,
} from '../../core/people.js';
import { NO_BYTES } from '../../lib/bytes.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { aggregateTypeOrDefault, aggregateTypeToWire } from './checks.js';
import { enumCoding } from './enum-coding.js';

const { v1 } = ringfold;

const STATUSES = enumCoding<IdentifyResult['status']>('the status', { found: 1, created: 2, suppressed: 3 });
const KINDS = enumCoding<CustomerKind>('the kind of customer', { account: 1, guest: 2, anonymous: 3 });
const ACTIONS = [undefined, 'release', 'block', 'unblock'] as const;

function identifierFromWire({ kind, value }: ringfold.v1.IIdentifier): Identifier {
  return { kind: kind ?? '', value: value ?? '' };
}

function refusalFromWire(message: ringfold.v1.IRefusal): Refusal {
  return { ...identifierFromWire(message), reason: message.reason as RefusalReason };
}

export const identifyCodec = {
  request: coding(
    v1.IdentifyRequest,
    (request: IdentifyRequest) => ({ ...request, identifiers: [...request.identifiers] }),
    ({
      customerId,
      identifiers,
      isGuest,
      occurredAtMs,
      isPassive,
      isDryRun,
      isImported,
      contact,
      namedSale,
    }) => ({
      customerId: customerId === '' ? undefined : customerId,
      identifiers: identifiers.map(identifierFromWire),
      occurredAtMs: occurredAtMs ?? undefined,
      isGuest,
      isPassive,
      isDryRun,
      isImported,
      ...(contact && { contact }),
      ...(namedSale && { namedSale }),
    }),
  ),
  response: coding(
    v1.IdentifyResponse,
    (result: IdentifyResult) => ({
      ...result,
      status: STATUSES.toWire(result.status),
      linked: [...result.linked],
      refusals: [...result.refusals],
    }),
    ({ status, customerId, linked, refusals, removedAtMs, hasIdentities }) => ({
      status: STATUSES.fromWire(status),
      refusals: refusals.map(refusalFromWire),
      customerId,
      linked,
      removedAtMs,
      hasIdentities,
    }),
  ),
};

export const linkCodec = {
  request: coding(
    v1.LinkRequest,
    (request: LinkRequest) => request,
    ({ customerId, otherId, evidence }) => ({ customerId, otherId, evidence }),
  ),
  response: coding(
    v1.LinkResponse,
    (result: LinkResult) => ({
      ...result,
      sharedOrders: [...result.sharedOrders],
      remainingPath: [...result.remainingPath],
      warnings: [...result.warnings],
    }),
    ({ isChanged, personId, sharedOrders, remainingPath, warnings }) => ({
      isChanged,
      personId,
      sharedOrders,
      remainingPath,
      warnings,
    }),
  ),
};

export function personRequestToWire({
  who,
  aggregateType,
  withRelated,
}: PersonRequest): ringfold.v1.IGetPersonRequest {
  const type = aggregateTypeToWire(aggregateType);
  return typeof who === 'string'
    ? { customerId: who, aggregateType: type, withRelated }
    : { identifier: who, aggregateType: type, withRelated };
}

export function whoFromWire({
  customerId,
  identifier,
}: Pick<ringfold.v1.GetPersonRequest, 'customerId' | 'identifier'>): PersonRequest['who'] {
  if (identifier != null) return identifierFromWire(identifier);
  checkCustomerId(customerId ?? '');
  return customerId!;
}

export function personRequestFromWire(message: ringfold.v1.GetPersonRequest): PersonRequest {
  return {
    who: whoFromWire(message),
    aggregateType: aggregateTypeOrDefault(message.aggregateType),
    ...(message.withRelated && { withRelated: true }),
  };
}

export function personToWire(person: Person): ringfold.v1.IGetPersonResponse {
  return {
    personId: person.personId,
    customers: person.customers.map(({ customerId, kind, identifiers, state }) => ({
      customerId,
      kind: KINDS.toWire(kind),
      identifiers: [...identifiers],
      state: state.length === 0 ? undefined : state,
    })),
    links: [...person.links],
    conflicts: [...person.conflicts],
    state: person.state,
    stateVersion: person.stateVersion,
    relatedIds: person.relatedIds && [...person.relatedIds],
  };
}

export function personFromWire(message: ringfold.v1.GetPersonResponse): Person {
  return {
    personId: message.personId,
    customers: message.customers.map(({ customerId, kind, identifiers, state }) => ({
      customerId: customerId ?? '',
      kind: KINDS.fromWire(kind ?? 0),
      identifiers: (identifiers ?? []).map(identifierFromWire),
      state: state ?? NO_BYTES,
    })),
    links: message.links.map(({ customerId, otherId, actor, atMs, by, evidence }) => ({
      customerId: customerId ?? '',
      otherId: otherId ?? '',
      actor: actor ?? '',
      atMs: atMs ?? 0,
      by: by ?? '',
      evidence: evidence ?? '',
    })),
    conflicts: message.conflicts,
    state: message.state,
    stateVersion: message.stateVersion,
    ...(message.relatedIds.length > 0 && { relatedIds: message.relatedIds }),
  };
}

export const getPersonCodec = {
  request: coding(v1.GetPersonRequest, personRequestToWire, personRequestFromWire),
  response: coding(v1.GetPersonResponse, personToWire, personFromWire),
};

export const changeIdentifierCodec = {
  request: coding(
    v1.ChangeIdentifierRequest,
    ({ action, identifier }: IdentifierChange) => ({ action: ACTIONS.indexOf(action), identifier }),
    (message) => {
      const action = ACTIONS[message.action];
      if (action === undefined)
        throw new RingfoldError('INVALID_ARGUMENT', 'the action must be release, block or unblock');
      return { action, identifier: identifierFromWire(message.identifier ?? {}) };
    },
  ),
  response: coding(
    v1.ChangeIdentifierResponse,
    (result: IdentifierChangeResult) => result,
    ({ releasedFrom }) => ({ releasedFrom }),
  ),
};

export const listRefusalsCodec = {
  request: coding(
    v1.ListRefusalsRequest,
    (_: object) => ({}),
    () => ({}),
  ),
  response: coding(
    v1.ListRefusalsResponse,
    (refusals: readonly ListedRefusal[]) => ({ refusals: [...refusals] }),
    ({ refusals }) =>
      refusals.map((one) => ({
        ...refusalFromWire(one),
        customerId: one.customerId ?? '',
        holderId: one.holderId ?? '',
        atMs: one.atMs ?? 0,
      })),
  ),
};

export const removePersonCodec = {
  request: coding(
    v1.RemovePersonRequest,
    (request: RemovePersonRequest) => ({ ...request, expectedCustomerIds: [...request.expectedCustomerIds] }),
    ({ customerId, expectedCustomerIds, expectedIdentifiers }) => {
      checkCustomerId(customerId);
      return { customerId, expectedCustomerIds, expectedIdentifiers };
    },
  ),
  response: coding(
    v1.RemovePersonResponse,
    (result: RemovePersonResult) => ({
      ...result,
      customerIds: [...result.customerIds],
      otherIds: [...result.otherIds],
    }),
    ({ customerIds, otherIds, removedStreams, removedValues }) => ({
      customerIds,
      otherIds,
      removedStreams,
      removedValues,
    }),
  ),
};
