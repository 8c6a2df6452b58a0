/**
 * Extends the redaction of a profile value to the copies that Ringfold itself has made. An `identify` message is stored
 * in both `activity` and `customer`, and a value may have been appended again after a link.
 */

import { CUSTOMER } from '../../core/access/caller.js';
import type { CallContext, RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { type ValuePath, valueAt } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { rewritingModel } from '../../core/model/rollout.js';
import { metadataOf } from '../../core/model/stored-json.js';
import { eventPath, REDACTED, type RedactRequest, type RedactResult } from '../../core/redaction.js';
import { untilDecided } from '../../core/retry-budget.js';
import { CONTACT_FIELDS } from '../../core/shop/customer-profile.js';
import { RETRACTED_ADDRESS } from '../../core/shop/person-contact.js';
import { isContactKind } from '../../core/shop/possibly-related-customers.js';
import { BILLED_ON_FIELD, isBillingName, RETRACTED_NAME } from '../../core/shop/profile/billing-names.js';
import { timesOf } from '../../core/shop/profile/change.js';
import {
  type Fact,
  type Field,
  isSameValue,
  pathOf,
  type StatedTimes,
  storedFact,
} from '../../core/shop/profile/facts.js';
import { readTraits } from '../../core/shop/profile/fields.js';
import { GIVEN, WITHDRAWN } from '../../core/shop/profile/lists/list-history.js';
import { REDACTED_EMAIL } from '../../core/shop/profile/redaction-marks.js';
import { type Redactable, redactionTimes } from '../../core/shop/profile/redaction-times.js';
import { TAG_EVENTS } from '../../core/shop/profile/tags.js';
import { TRACKING_SOURCE } from '../../core/shop/write-keys.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes, utf8Text } from '../../lib/binary/bytes.js';
import { spliceJson } from '../../lib/json/splice-json.js';
import type { Clock } from '../../ports/clock.js';
import { unlessModelFailure } from '../base/model-failures.js';
import type { Updates } from '../base/optimistic-updates.js';
import {
  ANY,
  InnerContext,
  LINEARIZABLE,
  type ReservedStreams,
  STREAM_EXISTS,
} from '../base/reserved-streams.js';
import { isSameIdentifier, normalized } from '../identity/identifiers.js';
import type { IdentityServices } from '../identity/services.js';
import { statedTimes } from '../identity/stated-times.js';
import { releaseRedacted } from '../removal/release-redacted.js';
import type { ProfileStreams, ReadProfile } from './profile-streams.js';

interface RedactionParts {
  readonly streams: ReservedStreams;
  readonly updates: Updates;
  readonly profiles: ProfileStreams;
  readonly model: Model;
  readonly clock: Clock;
  /** Redacts one event on this node. It succeeds only if the node owns the customer. */
  redactOne(request: RedactRequest, context: CallContext): Promise<RedactResult>;
  readonly services: IdentityServices;
}

/** A profile's value within an event. */
interface ValueInEvent extends Field {
  readonly value: unknown;
  readonly path: ValuePath;
  readonly isRestated?: boolean;
  readonly replacement?: unknown;
}

/**
 * Copies of a profile's value that one redaction reaches. Past this limit, the error is `REQUEST_TOO_LARGE`. Remove
 * the stream `activity` first.
 */
const COPIES_MAX = 1000;
const CONTACT_EVENTS = ['registered', ...CONTACT_FIELDS.map((field) => `${field}-changed`)];

/**
 * Redacts an event and its copies, and releases an identifier with the value. The event itself comes last, so that a retry can still read the value and find the
 * copies.
 */
export async function redactWithCopies(
  parts: RedactionParts,
  request: RedactRequest,
  caller: CallContext,
): Promise<RedactResult> {
  // A name that leaves with its sale is not erased, so other sales keep theirs.
  if (utf8Text(request.replacement) === JSON.stringify(RETRACTED_NAME))
    return await parts.redactOne(request, caller);
  const context = new InnerContext(caller);
  await checkKeepsMergedTime(parts, request, context);
  const replaced = await erasedBy(parts, request, context);
  const redacted = parts.profiles.keepsTimes ? replaced : [];
  const erased = redacted.filter((one) => one.kind !== 'tags');
  // A contact that leaves a profile was somebody else's address, so the customer's own may still come.
  const isErasure = utf8Text(request.replacement) !== JSON.stringify(RETRACTED_ADDRESS);
  const redactEvent = async () => {
    const otherIds = isErasure ? await releaseContacts(parts, request, replaced, context) : [];
    return { ...(await parts.redactOne(request, caller)), ...(otherIds.length > 0 && { otherIds }) };
  };
  const times = redactionTimes(isErasure ? redacted : [], parts.clock.nowMs());
  if (redacted.length > erased.length) await recordTimes(parts, request.customerId, times, context);
  const copies = erased.length === 0 ? [] : await copiesOf(parts, request, erased, context);
  // If the redaction affects no profile value in `customer`, redact only the named event.
  if (erased.length === 0 || [request, ...copies].every(({ aggregateType }) => aggregateType !== CUSTOMER))
    return await redactEvent();
  // Removing `activity` would not help with billing names, of which each order has one.
  if (copies.length > COPIES_MAX && !copies.some(({ path }) => path[0] === 'metadata'))
    throw tooManyCopies(copies.length);
  const current = (await parts.profiles.readAll([request.customerId], context)).flatMap((read) =>
    erased.flatMap((one) =>
      [storedFact(read, one)].filter(({ isStated, value }) => isStated && isSameValue(value, one.value)),
    ),
  );
  if (isErasure) await recordTimes(parts, request.customerId, times, context);
  await outdateStatements(parts, request.customerId, current, context);
  for (const copy of copies) await parts.redactOne(copy, caller);
  const result = await redactEvent();
  await redactLateCopies(parts, request, erased, copies, context);
  // If the redaction has removed a field, an earlier event supplies its value, and that one needs the later date too.
  await outdateStatements(parts, request.customerId, current, context);
  return result;
}

/** Without its `mergedAtMs`, a restated withdrawal would give a linked customer's consent back. @throws INVALID_ARGUMENT */
async function checkKeepsMergedTime(
  { profiles }: RedactionParts,
  { customerId, aggregateType, revision, path: [part, field = 'mergedAtMs'] }: RedactRequest,
  context: CallContext,
): Promise<void> {
  if (aggregateType !== CUSTOMER || part !== 'metadata' || field !== 'mergedAtMs') return;
  const range = { fromRevision: revision, toRevision: revision };
  const [event] = await profiles.eventsOf(customerId, [GIVEN, WITHDRAWN], context, range);
  if (event?.metadata.mergedAtMs === undefined) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `the metadata of event ${revision} has nothing personal, and decides the person's consent. To erase it, remove the customer`,
  );
}

/** Returns the linked customers whose identities had one of the values. */
async function releaseContacts(
  { services }: RedactionParts,
  request: RedactRequest,
  replaced: readonly (Redactable & Partial<Pick<ValueInEvent, 'value' | 'replacement'>>)[],
  context: CallContext,
): Promise<string[]> {
  const changedIds: string[] = [];
  for (const { kind, name, value, replacement } of replaced) {
    if (kind !== 'contact' || !isContactKind(name) || typeof value !== 'string') continue;
    const contact = normalized({ kind: name, value });
    if (!isSameIdentifier(contact, normalized({ kind: name, value: String(replacement) })))
      changedIds.push(...(await releaseRedacted(services, request, contact, context)));
  }
  return changedIds.filter((id) => id !== request.customerId);
}

/**
 * Redacts the copies that were made since the first search. An empty event in `$profile` acts as a fence: any write
 * that has read the old value then fails its revision check.
 */
async function redactLateCopies(
  parts: RedactionParts,
  request: RedactRequest,
  erased: readonly ValueInEvent[],
  redacted: readonly RedactRequest[],
  context: CallContext,
): Promise<void> {
  const keyOf = ({ aggregateType, revision, path }: RedactRequest) =>
    JSON.stringify([aggregateType, revision, path]);
  const done = new Set(redacted.map(keyOf));
  await untilDecided('the profile', context, async () => {
    await recordTimes(parts, request.customerId, {}, context);
    const late = (await copiesOf(parts, request, erased, context)).filter((copy) => !done.has(keyOf(copy)));
    for (const copy of late) {
      await parts.redactOne(copy, context);
      done.add(keyOf(copy));
    }
    return late.length === 0 || undefined;
  });
}

async function recordTimes(
  { streams }: RedactionParts,
  customerId: string,
  times: StatedTimes,
  context: CallContext,
): Promise<void> {
  const change = {
    events: [{ type: 'stated', data: Object(times) }],
    expected: ANY,
    guards: [{ aggregateType: CUSTOMER, expected: STREAM_EXISTS }],
  } as const;
  await streams.append(customerId, statedTimes, change, context);
}

function tooManyCopies(count: number): RingfoldError {
  const message =
    `nothing was redacted: identify messages have ${count} copies of the value, and a redaction reaches ${COPIES_MAX}. ` +
    "Remove the customer's stream activity (--aggregate activity), then redact the value in customer";
  return new RingfoldError('REQUEST_TOO_LARGE', message);
}

/**
 * Returns the profile values or the tag that the request replaces. Returns none for an invalid request, which `redactOne` then
 * refuses.
 */
async function erasedBy(
  parts: RedactionParts,
  request: RedactRequest,
  context: CallContext,
): Promise<(ValueInEvent | Extract<Redactable, { kind: 'tags' }>)[]> {
  const { aggregateType, revision, replacement } = request;
  const [part, ...path] = eventPath(request.path);
  const mayHaveValues = part === 'data' && [CUSTOMER, ACTIVITY].includes(aggregateType);
  if (!mayHaveValues || request.path.length === 0 || !Number.isSafeInteger(revision) || revision < 0)
    return [];
  for await (const event of eventsOf(parts, request, context, revision)) {
    let data: unknown;
    try {
      data = JSON.parse(spliceJson(utf8Text(event.data), path, utf8Text(replacement) || REDACTED));
      rewritingModel(parts.model, aggregateType, event)
        .aggregate(aggregateType)
        .check(event.type, event.version, data);
    } catch {
      return [];
    }
    const before = parseJsonBytes(event.data);
    const { tag } = Object(before);
    if (aggregateType === CUSTOMER && TAG_EVENTS.includes(event.type))
      return tag === Object(data).tag ? [] : [{ kind: 'tags', name: String(tag) }];
    const isRestated = metadataOf(event).restated === true;
    return valuesIn(event)
      .map((one) => ({ ...one, isRestated, replacement: valueAt(data, one.path) }))
      .filter((one) => !isSameValue(valueAt(before, one.path), one.replacement));
  }
  return [];
}

/** Finds the events in which Ringfold itself has stored one of these values again. */
async function copiesOf(
  parts: RedactionParts,
  request: RedactRequest,
  erased: readonly ValueInEvent[],
  context: CallContext,
): Promise<RedactRequest[]> {
  const { customerId } = request;
  const byPath = new Map(erased.map((one) => [pathOf(one), one]));
  const copies: RedactRequest[] = [];
  const hasTraits =
    erased.some(({ kind }) => kind === 'traits') &&
    parts.model.aggregates.some(({ type }) => type === ACTIVITY);
  for (const aggregateType of hasTraits ? [CUSTOMER, ACTIVITY] : [CUSTOMER])
    for await (const event of eventsOf(parts, { customerId, aggregateType }, context)) {
      const { revision } = event;
      const isRequested = aggregateType === request.aggregateType && revision === request.revision;
      for (const copy of valuesIn(event)) {
        const original = byPath.get(pathOf(copy));
        if (
          original === undefined ||
          !isSameValue(original.value, copy.value) ||
          !(original.isRestated || isCopy(event))
        )
          continue;
        // This shows the writers of sales that the name was redacted, whatever replaces it.
        if (isBilled(event))
          copies.push({
            customerId,
            aggregateType,
            revision,
            path: ['metadata', BILLED_ON_FIELD],
            replacement: NO_BYTES,
          });
        if (!isRequested)
          copies.push({ customerId, aggregateType, revision, ...replacementOf(copy, original, request) });
      }
    }
  return copies;
}

function isCopy(event: RecordedEvent): boolean {
  const { source, restated } = metadataOf(event);
  return restated === true || source === TRACKING_SOURCE || isBilled(event);
}

function isBilled(event: RecordedEvent): boolean {
  return isBillingName({ type: event.type, metadata: metadataOf(event) });
}

/**
 * Returns the path and the replacement for a copy. The caller's own replacement is used only if the request is for
 * `customer`, because a caller who may redact `activity` need not have the right to write to `customer`.
 */
function replacementOf(
  copy: ValueInEvent,
  original: ValueInEvent,
  request: RedactRequest,
): Pick<RedactRequest, 'path' | 'replacement'> {
  const path = eventPath(request.path).slice(1);
  const within = path.slice(original.path.length);
  const chosen =
    request.aggregateType === CUSTOMER && request.replacement.length > 0
      ? valueAt(parseJsonBytes(request.replacement), original.path.slice(path.length))
      : undefined;
  const json =
    chosen === undefined
      ? copy.kind === 'contact' && within.length === 0
        ? CONTACT_REPLACEMENTS[copy.name]
        : undefined
      : JSON.stringify(chosen);
  return { path: ['data', ...copy.path, ...within], replacement: utf8Bytes(json ?? '') };
}

/** Replacements for the fields whose schemas refuse the default one. */
const CONTACT_REPLACEMENTS: Record<string, string> = {
  email: JSON.stringify(REDACTED_EMAIL),
  phone: 'null',
  address: 'null',
};

/**
 * Dates the redacted fields a millisecond later, so that a repeat of their statement is outdated, even if it is dated
 * ahead of this node's clock.
 */
async function outdateStatements(
  { profiles, updates }: RedactionParts,
  customerId: string,
  erased: readonly Fact[],
  context: CallContext,
): Promise<void> {
  if (erased.length === 0) return;
  const decide = (read: ReadProfile) => {
    const facts = erased.flatMap(({ statedAtMs, ...field }) => {
      const fact = storedFact(read, field);
      return fact.statedAtMs > statedAtMs || read.state === undefined
        ? []
        : [{ ...fact, statedAtMs: statedAtMs + 1 }];
    });
    return { streams: profiles.streamsOf({ events: [], times: timesOf(facts) }, {}) };
  };
  const wanted = profiles.wanted(customerId, (read) => read);
  await updates.update(customerId, wanted, decide, context).catch(unlessModelFailure);
}

function valuesIn({ aggregateType, type, data }: RecordedEvent): ValueInEvent[] {
  const placed = (kind: Field['kind'], values: object, ...path: string[]) =>
    Object.entries(values).map(([name, value]) => ({ kind, name, value, path: [...path, name] }));
  const parsed = () => Object(parseJsonBytes(data));
  if (aggregateType === ACTIVITY)
    return type === 'identify' ? placed('traits', readTraits(parsed()).traits) : [];
  if (type === 'traits-changed') return placed('traits', Object(parsed().traits), 'traits');
  return CONTACT_EVENTS.includes(type) ? placed('contact', parsed()) : [];
}

/** Yields a stream's events as they are stored, or only the event at `revision`. */
async function* eventsOf(
  { streams }: RedactionParts,
  { customerId, aggregateType }: Pick<RedactRequest, 'customerId' | 'aggregateType'>,
  context: CallContext,
  revision?: number,
): AsyncGenerator<RecordedEvent> {
  const range = {
    fromRevision: revision,
    toRevision: revision,
    direction: 'forwards',
    limit: Number.POSITIVE_INFINITY,
  } as const;
  for await (const { events } of streams.calls.read(
    { customerId, aggregateType, asStored: true, ...range, ...LINEARIZABLE },
    context,
  ))
    yield* events;
}
