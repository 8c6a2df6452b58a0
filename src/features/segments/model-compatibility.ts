/** Whether a stored definition still fits a model. A path that is gone would read as absent for everybody. */
import { CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { isJsonObject, type ValuePath } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { pathText } from '../../core/model/path-text.js';
import type { Condition } from '../../core/shop/segments.js';
import { shorten } from '../../lib/text/shorten.js';
import type { InitialPath, StoredDefinition } from './aggregates.js';
import { checkEventPaths } from './check-paths.js';
import { valuesAt } from './comparison.js';
import {
  invalidCondition,
  type LeafPredicate,
  leavesOf,
  type PartialPredicate,
  type Predicate,
  parsePredicate,
} from './predicate.js';

type Defined = Pick<StoredDefinition, 'name' | 'condition' | 'initialPaths'>;

interface InitialStates {
  readonly aggregates: readonly Pick<Aggregate, 'type' | 'initial'>[];
}

export interface Fit {
  /** The parsed condition, or an error if it no longer fits the model. */
  readonly predicate: Predicate | RingfoldError;
  /** The predicate even if it has lost a path. It still shows which rights the segment needs. */
  readonly parsed: Predicate | RingfoldError;
  /** The predicate with a placeholder for each single condition that does not fit. */
  readonly partial: PartialPredicate;
}

/** @param earlier shows which paths existed, if the definition has not recorded them */
export function fitOf(definition: Defined, model: Model, earlier: InitialStates = model): Fit {
  const { name, condition, initialPaths } = definition;
  const check = (json: string): Omit<Fit, 'partial'> => {
    let parsed: Predicate;
    try {
      parsed = parsePredicate(json, model);
    } catch (thrown) {
      const error = unfit(name, RingfoldError.from(thrown).message);
      return { predicate: error, parsed: error };
    }
    const paths = initialPaths?.filter((path) => readsPath(parsed, path)) ?? initialPathsOf(parsed, earlier);
    const reason = lostPathOf(paths, model) ?? lostValueOf(parsed);
    return { predicate: reason === undefined ? parsed : unfit(name, reason), parsed };
  };
  const { predicate, parsed } = check(condition);
  const partial =
    predicate instanceof RingfoldError ? partialOf(condition, (json) => check(json).predicate) : predicate;
  return { predicate, parsed, partial };
}

function partialOf(json: string, parse: (json: string) => Fit['predicate']): PartialPredicate {
  const partOf = (condition: Condition): PartialPredicate => {
    if ('all' in condition) return { kind: 'all', parts: condition.all.map(partOf) };
    if ('any' in condition) return { kind: 'any', parts: condition.any.map(partOf) };
    if ('not' in condition) return { kind: 'not', parts: [partOf(condition.not)] };
    const predicate = parse(JSON.stringify(condition));
    if (!(predicate instanceof RingfoldError)) return predicate;
    return { kind: 'unfit', aggregateType: ('aggregate' in condition && condition.aggregate) || CUSTOMER };
  };
  try {
    return partOf(JSON.parse(json));
  } catch {
    // An edited export can bring a malformed condition, which must not fail the other definitions.
    return { kind: 'unfit', aggregateType: CUSTOMER };
  }
}

function readsPath(predicate: Predicate, { aggregate, path }: InitialPath): boolean {
  return leavesOf(predicate).some(
    (leaf) =>
      leaf.kind === 'state' &&
      leaf.aggregate.type === aggregate &&
      path.every((field, at) => field === leaf.path[at]),
  );
}

/** Why the segment would fail under the model. Undefined if it would not. */
export function failureUnder(definition: Defined, model: Model, earlier?: InitialStates): string | undefined {
  const { predicate } = fitOf(definition, model, earlier);
  return predicate instanceof RingfoldError ? String(predicate.details.reason) : undefined;
}

function lostPathOf(paths: readonly InitialPath[], model: Model): string | undefined {
  const lost = paths.find(
    ({ aggregate, path }) => partInInitial(model, aggregate, path).length < path.length,
  );
  return lost && `the state of '${lost.aggregate}' no longer has '${shorten(pathText(lost.path), 200)}'`;
}

function lostValueOf(predicate: Predicate): string | undefined {
  try {
    for (const leaf of leavesOf(predicate)) checkComparedValues(leaf);
    return undefined;
  } catch (thrown) {
    return RingfoldError.from(thrown).message;
  }
}

/** @throws INVALID_ARGUMENT if the leaf compares a value that no event or state of its model can have */
export function checkComparedValues(leaf: LeafPredicate): void {
  if (leaf.kind === 'did') checkEventPaths(leaf);
  if (leaf.kind !== 'state' || leaf.comparison.exists !== undefined) return;
  if (valuesAt(leaf.aggregate.initial, leaf.path).some(isJsonObject))
    throw invalidCondition(
      leaf.place,
      `'${shorten(pathText(leaf.path), 200)}' is an object. Name one of its fields`,
    );
}

/** The predicate's paths in states, each as far as `initial` has it. The rest of a path is optional. */
export function initialPathsOf(predicate: Predicate, model: InitialStates): InitialPath[] {
  return leavesOf(predicate).flatMap((leaf) => {
    const aggregate = leaf.aggregate.type;
    const path = leaf.kind === 'state' ? partInInitial(model, aggregate, leaf.path) : [];
    return path.length === 0 ? [] : { aggregate, path };
  });
}

function partInInitial({ aggregates }: InitialStates, aggregateType: string, path: ValuePath): string[] {
  let value = aggregates.find(({ type }) => type === aggregateType)?.initial;
  const part: string[] = [];
  for (const field of path) {
    if (!isJsonObject(value) || !Object.hasOwn(value, field)) break;
    value = value[field];
    part.push(field);
  }
  return part;
}

function unfit(segment: string, reason: string): RingfoldError {
  const message =
    `the segment '${segment}' does not fit a node's model (${reason}). ` +
    'Go back to the model that it was defined for, define it again, or delete it';
  return new RingfoldError('MODEL_OUTDATED', message, { details: { segment, reason } });
}
