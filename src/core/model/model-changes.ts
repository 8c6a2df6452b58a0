import type { Retain } from './aggregate.js';
import { authorStateVersion, BUILT_IN_STATE_VERSIONS_FROM, hasBuiltInFields } from './built-in-versions.js';
import { UNLISTED } from './known-events.js';
import { type LostMasks, lostMasks } from './lost-masks.js';
import type { AggregateOutline, EventOutline, ModelOutline, ViewOutline } from './model-outline.js';

/** One difference between a model and the next. `ringfold rehearse --json` prints these. */
export type ModelChange = { readonly aggregate: string } & Change;

type Versions = { readonly from: number; readonly to: number };
type View = { readonly view: ViewOutline['kind']; readonly name: string; readonly version: number };

type Change =
  | { readonly kind: 'aggregate-added' | 'aggregate-removed' | 'built-in-replaced' | 'built-in-restored' }
  | ({ readonly kind: 'state-version-raised'; readonly isRetained: boolean } & Versions)
  | ({ readonly kind: 'state-version-lowered' } & Versions)
  | { readonly kind: 'upgrade-state-missing' }
  | { readonly kind: 'retention-shortened'; readonly retain: Retain }
  | { readonly kind: 'merge-changed'; readonly merge: boolean }
  | ({ readonly kind: 'masks-removed' } & LostMasks)
  | { readonly kind: 'event-added' | 'event-removed' | 'schema-changed'; readonly event: string }
  | ({ readonly kind: 'event-version-raised' | 'event-version-lowered'; readonly event: string } & Versions)
  | ({ readonly kind: 'default-version-changed'; readonly event: string } & Versions)
  | { readonly kind: 'rule-added' | 'rule-changed' | 'rule-removed'; readonly event: string }
  | { readonly kind: 'stage-added' | 'stage-changed' | 'stage-removed'; readonly name: string }
  | ({ readonly kind: 'view-added' | 'view-removed' | 'view-changed' | 'unique-added' } & View)
  | ({ readonly kind: 'view-rebuilt'; readonly from: number; readonly keepsPrevious: boolean } & View);

/** Lists what changes when nodes go from the model `before` to the model `after`. */
export function modelChanges(before: ModelOutline, after: ModelOutline): ModelChange[] {
  const types = new Set([...before, ...after].map(({ type }) => type));
  return [...types].flatMap((aggregate) => {
    const old = before.find(({ type }) => type === aggregate);
    const next = after.find(({ type }) => type === aggregate);
    const changes = [...aggregateChanges(old, next), ...viewChanges(old?.views ?? [], next?.views ?? [])];
    return changes.map((change) => ({ aggregate, ...change }));
  });
}

/** Whether the later model cannot read something that the earlier one stores. It is then older, or unrelated. */
export function isBackward(change: ModelChange): boolean {
  const { kind } = change;
  if (kind === 'view-rebuilt')
    return change.version < change.from && change.from < BUILT_IN_STATE_VERSIONS_FROM;
  return (
    kind === 'aggregate-removed' ||
    kind === 'event-removed' ||
    kind === 'event-version-lowered' ||
    kind === 'state-version-lowered'
  );
}

/**
 * Whether the later model would store or delete something that the earlier one fails on, though no program has changed,
 * or would ask its nodes for the keys of a unique index that they lack.
 */
export function needsTwoSteps(change: ModelChange): boolean {
  if (change.kind === 'state-version-raised') return change.isRetained;
  if (change.kind === 'view-rebuilt') return !change.keepsPrevious;
  return ['event-version-raised', 'retention-shortened', 'unique-added'].includes(change.kind);
}

function aggregateChanges(before?: AggregateOutline, after?: AggregateOutline): Change[] {
  if (before === undefined) return [{ kind: 'aggregate-added' }];
  if (after === undefined) return [{ kind: 'aggregate-removed' }];
  return [...stateChanges(before, after), ...eventChanges(before, after), ...stageChanges(before, after)];
}

function* stateChanges(before: AggregateOutline, after: AggregateOutline): Generator<Change> {
  const [from, to] = [authorStateVersion(before), authorStateVersion(after)];
  const { retain, merge } = after;
  if (hasBuiltInFields(before) !== hasBuiltInFields(after))
    yield { kind: hasBuiltInFields(before) ? 'built-in-replaced' : 'built-in-restored' };
  else if (to < from) yield { kind: 'state-version-lowered', from, to };
  else if (to > from) {
    yield { kind: 'state-version-raised', from, to, isRetained: (before.retain ?? retain) !== undefined };
    if (before.retain !== undefined && !after.upgradesState) yield { kind: 'upgrade-state-missing' };
  }
  if (retain !== undefined && mayKeepLess(retain, before.retain))
    yield { kind: 'retention-shortened', retain };
  if (merge !== before.merge) yield { kind: 'merge-changed', merge };
  const lost = lostMasks(before, after);
  if (lost !== undefined) yield { kind: 'masks-removed', ...lost };
}

function mayKeepLess(retain: Retain, before: Retain | undefined): boolean {
  if (before === undefined) return true;
  if ('maxCount' in retain) return !('maxCount' in before) || retain.maxCount < before.maxCount;
  return !('maxAgeMs' in before) || retain.maxAgeMs < before.maxAgeMs;
}

/** Returns the definition that applies to an event: its own, or the one for unlisted events. */
export function eventOutline({ events }: AggregateOutline, event: string): EventOutline | undefined {
  return events.find(({ type }) => type === event) ?? events.find(({ type }) => type === UNLISTED);
}

function* eventChanges(before: AggregateOutline, after: AggregateOutline): Generator<Change> {
  for (const event of new Set([...before.events, ...after.events].map(({ type }) => type))) {
    const [old, next] = [eventOutline(before, event), eventOutline(after, event)];
    if (old === undefined) yield { kind: 'event-added', event };
    else if (next === undefined) yield { kind: 'event-removed', event };
    else {
      // Unlisted events are accepted in every version.
      if (next.type !== UNLISTED) yield* versionChanges(old, next);
      if (old.version === next.version && old.schema?.fingerprint !== next.schema?.fingerprint)
        yield { kind: 'schema-changed', event };
      if (old.rule === next.rule) continue;
      if (old.rule === undefined) yield { kind: 'rule-added', event };
      else yield { kind: next.rule === undefined ? 'rule-removed' : 'rule-changed', event };
    }
  }
}

function* versionChanges(before: EventOutline, after: EventOutline): Generator<Change> {
  const event = after.type;
  const [from, to] = [before.version, after.version];
  if (from !== to)
    yield { kind: to > from ? 'event-version-raised' : 'event-version-lowered', event, from, to };
  if (to >= from && before.defaultVersion !== after.defaultVersion)
    yield { kind: 'default-version-changed', event, from: before.defaultVersion, to: after.defaultVersion };
}

function* stageChanges(
  { stages: before }: AggregateOutline,
  { stages: after }: AggregateOutline,
): Generator<Change> {
  const kept = before.filter(({ name }) => after.some((stage) => stage.name === name));
  for (const stage of before) if (!kept.includes(stage)) yield { kind: 'stage-removed', name: stage.name };
  let keptAt = 0;
  for (const { name, fingerprint } of after) {
    const old = kept.some((stage) => stage.name === name) ? kept[keptAt++] : undefined;
    if (old === undefined) yield { kind: 'stage-added', name };
    else if (old.name !== name || old.fingerprint !== fingerprint) yield { kind: 'stage-changed', name };
  }
}

function* viewChanges(before: readonly ViewOutline[], after: readonly ViewOutline[]): Generator<Change> {
  const [old, next] = [newestViews(before), newestViews(after)];
  for (const [id, { kind: view, name, version }] of old)
    if (!next.has(id)) yield { kind: 'view-removed', view, name, version };
  for (const [id, { kind: view, name, version, fingerprint, isUnique }] of next) {
    const from = old.get(id)?.version;
    const stored = before.find((one) => one.name === name && one.version === version);
    if (from === undefined) yield { kind: 'view-added', view, name, version };
    else if (stored === undefined) {
      const keepsPrevious = after.some((one) => one.name === name && one.version === from);
      yield { kind: 'view-rebuilt', view, name, version, from, keepsPrevious };
    } else if (stored.fingerprint !== fingerprint && version < BUILT_IN_STATE_VERSIONS_FROM)
      yield { kind: 'view-changed', view, name, version };
    if (isUnique && !old.get(id)?.isUnique) yield { kind: 'unique-added', view, name, version };
  }
}

function newestViews(views: readonly ViewOutline[]): Map<string, ViewOutline> {
  const ascending = [...views].sort((a, b) => a.version - b.version);
  return new Map(ascending.map((view) => [`${view.kind} ${view.name}`, view]));
}
