/** Whether a stored definition still fits a model. A path that is gone would read as absent for everybody. */
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { isJsonObject, type ValuePath } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { pathText } from '../../core/model/path-text.js';
import { shorten } from '../../lib/shorten.js';
import type { InitialPath, StoredDefinition } from './aggregates.js';
import { valuesAt } from './comparison.js';
import { invalid, type LeafRule, leavesOf, parseRule, type Rule } from './rule.js';
import { checkEventPaths } from './shapes.js';

type Defined = Pick<StoredDefinition, 'name' | 'condition' | 'initialPaths'>;

interface InitialStates {
  readonly aggregates: readonly Pick<Aggregate, 'type' | 'initial'>[];
}

export interface Fit {
  /** An error if the condition no longer fits the model. */
  readonly rule: Rule | RingfoldError;
  /** The rule even if it has lost a path. It still shows which rights the segment needs. */
  readonly parsed: Rule | RingfoldError;
}

/** @param earlier shows which paths existed, if the definition has not recorded them */
export function fitOf(
  definition: Defined,
  model: Model,
  earlier: InitialStates = model,
  featureLevel?: number,
): Fit {
  const { name, condition, initialPaths } = definition;
  let parsed: Rule;
  try {
    parsed = parseRule(condition, model, featureLevel);
  } catch (thrown) {
    const error = unfit(name, RingfoldError.from(thrown).message);
    return { rule: error, parsed: error };
  }
  const lost = (initialPaths ?? initialPathsOf(parsed, earlier)).find(
    ({ aggregate, path }) => partInInitial(model, aggregate, path).length < path.length,
  );
  if (lost === undefined) return { rule: parsed, parsed };
  const reason = `the state of '${lost.aggregate}' no longer has '${shorten(pathText(lost.path), 200)}'`;
  return { rule: unfit(name, reason), parsed };
}

/** Why the segment would fail under the model, or would compare a value that is gone. Undefined if it would not. */
export function failureUnder(definition: Defined, model: Model, earlier?: InitialStates): string | undefined {
  const { rule } = fitOf(definition, model, earlier);
  if (rule instanceof RingfoldError) return String(rule.details.reason);
  const lost = lostValueOf(rule);
  return lost && `it would stay live with wrong members. ${lost}`;
}

/** Names a value that the rule compares and the model no longer has. */
export function lostValueOf(rule: Rule): string | undefined {
  try {
    for (const leaf of leavesOf(rule)) checkComparedValues(leaf);
    return undefined;
  } catch (thrown) {
    return RingfoldError.from(thrown).message;
  }
}

/** Nodes do not fail a segment for these, because an earlier release has kept such a definition running. */
function checkComparedValues(leaf: LeafRule): void {
  if (leaf.kind === 'did') checkEventPaths(leaf);
  if (leaf.kind !== 'state' || leaf.comparison.exists !== undefined) return;
  if (valuesAt(leaf.aggregate.initial, leaf.path).some(isJsonObject))
    throw invalid(leaf.place, `'${shorten(pathText(leaf.path), 200)}' is an object. Name one of its fields`);
}

/** The rule's paths in states, each as far as `initial` has it. The rest of a path is optional. */
export function initialPathsOf(rule: Rule, model: InitialStates): InitialPath[] {
  return leavesOf(rule).flatMap((leaf) => {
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
