/**
 * What masked accounts see of states and events. Data that this node's model cannot judge stays hidden.
 *
 * Events need their own masks, because a fold is a function, and nobody can tell which data reaches a masked field. A
 * state or event without a mask shows no data, so a forgotten line hides too much and leaks nothing. A lookup of such a
 * state is refused, because a program would take an empty one for the truth. Such an event says why it is empty.
 */

import { CUSTOMER, type ViewKind } from '../core/access/caller.js';
import { parsePrincipal } from '../core/access/principal.js';
import type {
  ExplainRequest,
  Explanation,
  FoldedAnswer,
  GetRequest,
  GetResult,
  ReadBatch,
  ReadRequest,
  RecordedEvent,
  SubscribeRequest,
  SubscriptionStep,
} from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Aggregate } from '../core/model/aggregate.js';
import {
  eventMask,
  hidesAll,
  type MaskPath,
  masked,
  masksOf,
  noMaskError,
  pathsWithin,
} from '../core/model/mask.js';
import type { Model } from '../core/model/model.js';
import { newestShape } from '../core/model/upcast.js';
import { isReserved } from '../core/reserved-names.js';
import { isBuiltInActivity } from '../core/shop/activity.js';
import { harmlessData, harmlessState, touchesLastData } from '../core/shop/activity-masks.js';
import { storedChoices } from '../core/shop/destination-choices.js';
import type { Person, PersonRequest } from '../core/shop/people.js';
import { entryKindOf, type Metadata } from '../core/shop/sales/report.js';
import { TRACKING_SOURCE } from '../core/shop/write-keys.js';
import { NO_BYTES, parseJsonBytes, utf8Bytes } from '../lib/binary/bytes.js';
import type { Filter } from './call.js';
import { maskedBookkeeping } from './sale-masks.js';

const NO_DATA = utf8Bytes('{}');
const WITHOUT_MASK = { masked: 'the model has no mask for this event, so its data is hidden' };

/** @throws PERMISSION_DENIED if the aggregate shows masked accounts nothing, because it has no mask */
export function needMask(model: Model, aggregateType: string, account: string): void {
  if (!model.aggregates.some(({ type, masks }) => type === aggregateType && masks === undefined)) return;
  throw noMaskError(aggregateType, account);
}

export const maskState: Filter<GetRequest, GetResult | Promise<GetResult>> =
  (get, { model }) =>
  async (request, context) => {
    const result = await withoutFoldDetails(() => get({ ...request, isMasked: true }, context));
    if (result.status !== 'found') return result;
    needMask(model, request.aggregateType, parsePrincipal(context.principal).account);
    if (isMaskedAlready(result)) return result;
    const aggregate = model.aggregate(request.aggregateType);
    return { ...result, state: maskedState(aggregate, result.state, result.stateVersion) };
  };

export const maskPerson: Filter<PersonRequest, Person | Promise<Person>> =
  (getPerson, { model }) =>
  async (request, context) => {
    const person = await withoutFoldDetails(() => getPerson({ ...request, isMasked: true }, context));
    // Lists and pages of persons read `customer` for its ids and links, so its state is only emptied.
    if (
      request.aggregateType !== CUSTOMER &&
      [person, ...person.customers].some(({ state }) => state.length > 0)
    )
      needMask(model, request.aggregateType, parsePrincipal(context.principal).account);
    if (isMaskedAlready(person)) return person;
    const aggregate = model.aggregate(request.aggregateType);
    const mask = (state: Uint8Array) =>
      state.length === 0 ? state : maskedState(aggregate, state, person.stateVersion);
    const customers = person.customers.map((customer) => ({ ...customer, state: mask(customer.state) }));
    return { ...person, state: mask(person.state), customers };
  };

function isMaskedAlready(answer: object): boolean {
  return (answer as FoldedAnswer).isMasked === true;
}

function maskedState(aggregate: Aggregate, state: Uint8Array, stateVersion: number): Uint8Array {
  if (stateVersion === aggregate.stateVersion) return maskedPart(aggregate, state, []);
  const message = `another node has another stateVersion of '${aggregate.type}', so this one cannot mask its state`;
  throw new RingfoldError('MODEL_OUTDATED', message);
}

/** Masks the part of a state that lies at this path. */
function maskedPart(aggregate: Aggregate, json: Uint8Array, path: readonly string[]): Uint8Array {
  const visible = maskedJson(json, statePathsAt(aggregate, path), path.length === 0 ? NO_DATA : json);
  if (!isBuiltInActivity(aggregate) || visible.length === 0) return visible;
  return utf8Bytes(JSON.stringify(harmlessState(parseJsonBytes(visible), path)));
}

function statePathsAt(aggregate: Aggregate, path: readonly string[]): readonly MaskPath[] {
  // The events behind a single property would reveal when a hidden value has changed.
  if (isBuiltInActivity(aggregate) && path.length > 3 && touchesLastData(path)) return [[]];
  return path.reduce<readonly MaskPath[]>(pathsWithin, masksOf(aggregate).state);
}

export const maskBatches: Filter<ReadRequest, AsyncIterable<ReadBatch>> =
  (read, { model }) =>
  (request, context) => {
    // The owner reads stored events without a model, but a masked account gets none of an unknown aggregate.
    if (!isReserved(request.aggregateType)) model.aggregate(request.aggregateType);
    const mask = storedEventMask(request, model);
    return mapped(read({ ...request, asStored: true }, context), (batch) => ({
      ...batch,
      events: batch.events.map(mask),
    }));
  };

export const maskSteps: Filter<SubscribeRequest, AsyncIterable<SubscriptionStep>> =
  (subscribe, { model }) =>
  (request, context) => {
    const mask = storedEventMask(request, model);
    return mapped(subscribe({ ...request, asStored: true }, context), (step) => ({
      ...step,
      events: step.events.map((item) => ({ ...item, event: mask(item.event) })),
    }));
  };

/**
 * Returns a function that upcasts a stored event, unless `asStored` is set, and masks it. This node does the upcasting,
 * because an owner with another model may produce a shape that this node's masks do not fit.
 */
function storedEventMask({ asStored }: { asStored?: boolean }, model: Model) {
  const newest = newestShape(model);
  return (event: RecordedEvent) => maskedEvent(asStored ? event : newest(event), model);
}

export const maskExplanation: Filter<ExplainRequest, Promise<Explanation>> =
  (explain, { model }) =>
  async (request, context) => {
    const { aggregateType, path } = request;
    const aggregate = model.aggregate(aggregateType);
    const { account } = parsePrincipal(context.principal);
    needMask(model, aggregateType, account);
    if (hidesAll(statePathsAt(aggregate, path)))
      throw new RingfoldError('PERMISSION_DENIED', `${path.join('.')} is masked for account '${account}'`, {
        details: { account, right: '--unmasked' },
      });
    const explanation = await withoutFoldDetails(() => explain({ ...request, isMasked: true }, context));
    if (isMaskedAlready(explanation)) return explanation;
    const { value, events, revision } = explanation;
    return {
      revision,
      value: maskedPart(aggregate, value, path),
      events: events.map((event) => maskedEvent(event, model)),
    };
  };

/**
 * Hides the details of a fold's failure from a caller who may query an index or projection, but may not see the data
 * that it is built from.
 */
export function hideFoldFailures<Request, Page>(
  kind: ViewKind,
  viewOf: (request: Request) => string | undefined,
): Filter<Request, Promise<Page>> {
  return (query, access) => (request, context) => {
    const name = viewOf(request);
    const caller = access.callerOf(context.principal);
    if (name === undefined || caller === undefined || caller.seesSourcesOf(kind, name, access.model))
      return query(request, context);
    return withoutFoldDetails(() => query(request, context));
  };
}

export function maskedEvent(event: RecordedEvent, model: Model): RecordedEvent {
  const aggregate = model.aggregates.find(({ type }) => type === event.aggregateType);
  if (aggregate === undefined)
    return { ...event, data: NO_DATA, metadata: maskedMetadata(metadataOf(event)) };
  const masks = masksOf(aggregate);
  const version = aggregate.eventVersions.get(event.type);
  const isCurrent = version === undefined || version === event.version;
  const paths = isCurrent ? eventMask(masks, event.type, version !== undefined) : undefined;
  let data = paths === undefined ? NO_DATA : maskedJson(event.data, paths, NO_DATA);
  if (isBuiltInActivity(aggregate) && data.length > 0)
    data = utf8Bytes(JSON.stringify(harmlessData(parseJsonBytes(data)) ?? {}));
  const isSale = event.aggregateType === CUSTOMER && entryKindOf(event.type) !== undefined;
  const stored = metadataOf(event);
  const added = {
    ...(isSale && maskedBookkeeping(stored, paths && parseJsonBytes(data), model)),
    ...(paths === undefined && WITHOUT_MASK),
  };
  return { ...event, data, metadata: maskedMetadata(stored, masks.metadata, added) };
}

function metadataOf({ metadata }: RecordedEvent): Metadata {
  return metadata.length === 0 ? {} : Object(parseJsonBytes(metadata));
}

/**
 * Drops the metadata, unless the masks name paths in it: metadata has no schema, and corrections of imports copy data
 * into it. A sale's bookkeeping and a tracked message's refusals always stay, because readers need them for right sums
 * and for consent. They hold no personal data.
 */
function maskedMetadata(metadata: Metadata, paths?: readonly MaskPath[], added?: Metadata): Uint8Array {
  const visible = {
    ...(paths && Object(masked(metadata, paths))),
    ...added,
    ...(metadata.source === TRACKING_SOURCE && { source: TRACKING_SOURCE, ...storedChoices(metadata) }),
    ...(metadata.restated === true && { restated: true }),
  };
  return Object.keys(visible).length === 0 ? NO_BYTES : utf8Bytes(JSON.stringify(visible));
}

/** Runs `read`, and replaces the message of a FOLD_FAILED error, because the model's error may quote masked data. */
export async function withoutFoldDetails<Result>(read: () => Result | Promise<Result>): Promise<Result> {
  try {
    return await read();
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'FOLD_FAILED') throw thrown;
    throw new RingfoldError(
      'FOLD_FAILED',
      'a function of the model failed; an account without masks is told why',
    );
  }
}

/** @param ifScalar is returned in place of a text, number or boolean, which has no fields to leave out */
function maskedJson(json: Uint8Array, paths: readonly MaskPath[], ifScalar: Uint8Array): Uint8Array {
  if (paths.length === 0 || json.length === 0) return json;
  const value: unknown = parseJsonBytes(json);
  return typeof value === 'object' ? utf8Bytes(JSON.stringify(masked(value, paths))) : ifScalar;
}

/** Maps the items of a stream. Unlike a generator, it passes `return` on while `next` is still waiting. */
function mapped<Item>(items: AsyncIterable<Item>, change: (item: Item) => Item): AsyncIterable<Item> {
  const source = items[Symbol.asyncIterator]();
  const iterator: AsyncIterator<Item> = {
    next: async () => {
      const result = await source.next();
      return result.done ? result : { value: change(result.value) };
    },
    return: async () => (await source.return?.()) ?? { done: true, value: undefined },
  };
  return { [Symbol.asyncIterator]: () => iterator };
}
