import { checkCustomerId } from '../../core/check-names.js';
import type { OrderTombstone } from '../../core/shop/order-tombstone.js';
import type {
  CustomerKind,
  Identifier,
  IdentifierChange,
  IdentifyRequest,
  IdentifyResult,
  ListedRefusal,
  Person,
  PersonRequest,
  Refusal,
  RefusalReason,
} from '../../core/shop/people.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { orEmpty, plain, v1 } from '../plain.js';
import { aggregateTypeOrDefault, aggregateTypeToWire } from '../wire/checks.js';
import { enumCoding, requestEnumCoding } from '../wire/enum-coding.js';

const STATUSES = enumCoding<IdentifyResult['status']>('the status', { found: 1, created: 2, suppressed: 3 });
const KINDS = enumCoding<CustomerKind>('the kind of customer', { account: 1, guest: 2, anonymous: 3 });
const ACTIONS = requestEnumCoding<IdentifierChange['action']>(
  'the action must be release, block or unblock',
  { release: 1, block: 2, unblock: 3 },
);

function identifierFromWire({ kind, value }: ringfold.v1.IIdentifier): Identifier {
  return { kind: kind ?? '', value: value ?? '' };
}

function refusalFromWire(message: ringfold.v1.IRefusal): Refusal {
  return { ...identifierFromWire(message), reason: message.reason as RefusalReason };
}

/** Written by hand for speed, as is `getPersonCodec`. */
export const identifyCodec = {
  request: coding(
    ringfold.v1.IdentifyRequest,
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
      asOfMs,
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
      ...(asOfMs != null && { asOfMs }),
    }),
  ),
  response: coding(
    ringfold.v1.IdentifyResponse,
    (result: IdentifyResult) => ({
      ...result,
      status: STATUSES.toWire(result.status),
      linked: [...result.linked],
      refusals: [...result.refusals],
      tombstones: [...(result.tombstones ?? [])],
    }),
    ({ status, customerId, linked, refusals, removedAtMs, hasIdentities, formerAddress, tombstones }) => ({
      status: STATUSES.fromWire(status),
      refusals: refusals.map(refusalFromWire),
      customerId,
      linked,
      removedAtMs,
      hasIdentities,
      ...(formerAddress && { formerAddress: formerAddress as IdentifyResult['formerAddress'] }),
      ...(tombstones.length > 0 && {
        tombstones: tombstones.map(({ asOfMs, by, placedAtMs }) => ({
          asOfMs,
          by: by as OrderTombstone['by'],
          placedAtMs: placedAtMs ?? undefined,
        })),
      }),
    }),
  ),
};

function personRequestToWire({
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
}: Pick<ringfold.v1.IGetPersonRequest, 'customerId' | 'identifier'>): PersonRequest['who'] {
  if (identifier != null) return identifierFromWire(identifier);
  checkCustomerId(customerId ?? '');
  return customerId!;
}

function personRequestFromWire(message: ringfold.v1.GetPersonRequest): PersonRequest {
  return {
    who: whoFromWire(message),
    aggregateType: aggregateTypeOrDefault(message.aggregateType),
    ...(message.withRelated && { withRelated: true }),
  };
}

function personToWire(person: Person): ringfold.v1.IGetPersonResponse {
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

function personFromWire(message: ringfold.v1.GetPersonResponse): Person {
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
  request: coding(ringfold.v1.GetPersonRequest, personRequestToWire, personRequestFromWire),
  response: coding(ringfold.v1.GetPersonResponse, personToWire, personFromWire),
};

export const IDENTIFIER_CHANGE = plain(v1.ChangeIdentifierRequest, {
  action: ACTIONS,
  identifier: orEmpty(plain(v1.Identifier)),
});

export const LISTED_REFUSAL = plain(v1.Refusal, { reason: (reason) => reason as ListedRefusal['reason'] });
