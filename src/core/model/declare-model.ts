/** Describes a model as the cluster record remembers it. See `cluster/recorded-model.ts`. */
import type { DeclaredDefinition, ModelDeclaration } from '../cluster/recorded-model.js';
import { definedFingerprint } from '../stream/checkpoints.js';
import type { Aggregate, StateCode } from './aggregate.js';
import {
  authorStateVersion,
  hasAuthorCode,
  isBuiltInViewVersion,
  isExtension,
  isReplacement,
} from './built-in-versions.js';
import { fingerprintOf } from './fingerprint.js';
import { functionShape, mayRead } from './function-shape.js';
import { isPlainObject } from './json.js';
import type { Model } from './model.js';
import { viewsOf } from './rollout.js';
import { modelCodeFingerprint, upcastersIn } from './state-code.js';
import { needsAllEvents } from './view-retention.js';
import type { Index, Projection } from './view-types.js';

type View = Index | Projection;

/** The position of the event among the parameters of the functions that get one. */
const EVENT_POSITIONS = { eventKeys: 0, key: 0, add: 1 };

/** @param accepted the values of `--accept-change` */
export function declarationOf(model: Model, accepted: readonly string[] = []): ModelDeclaration {
  const { previous } = model;
  const unique = model.indexes.filter(({ isUnique, version }) => isUnique && !isBuiltInViewVersion(version));
  const guards = [
    ...model.aggregates.filter(hasAuthorCode).flatMap(guardsOf),
    ...model.intake.map(({ name }) => `stage/${name}`),
    ...unique.map(({ name }) => `unique/${name}`),
  ];
  return {
    guards: [...new Set(guards)].sort(),
    hasPrevious: previous !== undefined,
    codeFingerprint: modelCodeFingerprint(model.aggregates),
    definitions: (previous === undefined ? [model] : [previous, previous.next]).flatMap(definitionsOf),
    accepted,
  };
}

/**
 * Masks are a guard if the author has hidden something, so `mask: []` is none. A replacement always is, because the
 * built-in masks would show its stored data.
 */
function guardsOf(aggregate: Aggregate): string[] {
  const { type, rules, masks, extension } = aggregate;
  const { mask, events = {} } = Object(extension);
  const declared =
    extension === undefined
      ? [masks?.state, ...(masks?.events.values() ?? [])]
      : [mask, ...Object.values(events).map((event) => Object(event).mask)];
  const guardsData = isReplacement(aggregate) || declared.some((paths) => paths?.length > 0);
  return [...(rules ? [`rules/${type}`] : []), ...(guardsData ? [`masks/${type}`] : [])];
}

function definitionsOf(model: Model): DeclaredDefinition[] {
  const folds = new Map(model.aggregates.map(({ type, code = {} }) => [type, fingerprintsOf(code)]));
  const aggregates = model.aggregates.flatMap(({ type, stateVersion, code, retain }) => {
    if (code === undefined) return [];
    const id = `aggregate/${type}/${stateVersion}`;
    return {
      id,
      aggregateType: type,
      needsAllEvents: true,
      parts: folds.get(type)!,
      isOnlyCompared: !retain,
    };
  });
  const views = viewsOf(model).flatMap((view) => {
    const { kind, name, version, aggregateType, code } = view;
    if (code === undefined) return [];
    const aggregate = model.aggregate(aggregateType);
    const ownFolds = folds.get(aggregateType)!;
    const inherited = readsFolds(view, code, aggregate)
      ? { ...ownFolds, stateVersion: String(authorStateVersion(aggregate)) }
      : upcastersIn(mayReadOfEvent(code, 'data') ? ownFolds : {}, view.eventTypes);
    const parts = { ...fingerprintsOf({ 'its definition': code }), ...inherited };
    const id = `${kind}/${name}/${version}`;
    return { id, aggregateType, needsAllEvents: needsAllEvents(view), parts, text: definedFingerprint(view) };
  });
  return [...aggregates, ...views];
}

/** Whether the author's folds can change what a view gets. They cannot change the built-in fields of an extension. */
function readsFolds(view: View, code: Readonly<Record<string, unknown>>, aggregate: Aggregate): boolean {
  if (aggregate.code === undefined) return false;
  if (isExtension(aggregate) && !view.needsExtension) {
    const words = new Set(Object.values(code).flatMap((part) => String(part).match(/[\w$]+/g) ?? []));
    if (!Object.keys(Object(aggregate.code.initial)).some((field) => words.has(field))) return false;
  }
  if (view.kind === 'index' && view.keysOfEvent === undefined) return true;
  return mayReadOfEvent(code, 'state');
}

function mayReadOfEvent(code: Readonly<Record<string, unknown>>, field: string): boolean {
  return Object.entries(EVENT_POSITIONS).some(([name, at]) => code[name] && mayRead(code[name], at, field));
}

function fingerprintsOf(code: StateCode): Record<string, string> {
  const normal = (_: string, value: unknown) => {
    if (typeof value === 'function') return functionShape(value);
    if (typeof value !== 'object' || value === null || !isPlainObject(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)));
  };
  return Object.fromEntries(
    Object.entries(code).map(([name, part]) => [name, fingerprintOf(JSON.stringify(part, normal))]),
  );
}
