import type { Aggregate } from './aggregate.js';
import {
  authorStateVersion,
  BUILT_IN_STATE_VERSIONS_FROM,
  hasAuthorCode,
  isExtension,
} from './built-in-versions.js';
import type { Model } from './model.js';
import type { Index, Projection } from './view-types.js';

/** The description of its model that a node sends to other nodes. */
export type ModelSummary = readonly AggregateSummary[];

export interface AggregateSummary {
  readonly type: string;
  readonly stateVersion: number;
  /** The listed events, with their current versions. An extension lists only its own events. */
  readonly events: readonly { readonly type: string; readonly version: number }[];
  readonly indexes: readonly DerivedSummary[];
  readonly projections: readonly DerivedSummary[];
  /** In the order in which they run. */
  readonly stages: readonly { readonly name: string; readonly fingerprint: string }[];
}

interface DerivedSummary {
  readonly name: string;
  readonly version: number;
}

/**
 * Something that only another model has: an aggregate, event, index, projection or stage, or a newer version of a
 * state, event, index or projection.
 */
export interface ModelGap {
  readonly aggregate: string;
  /** The other model extends this built-in aggregate. */
  readonly extension?: boolean;
  readonly stateVersion?: number;
  readonly event?: string;
  readonly eventVersion?: number;
  readonly index?: string;
  readonly projection?: string;
  /** The version of the index or projection. */
  readonly version?: number;
  readonly stage?: string;
  /** Both models have the stage, but its definition or position differs. It is unknown which is newer. */
  readonly differs?: boolean;
}

export function summaryOf({ aggregates, indexes, projections, intake }: Model): ModelSummary {
  return aggregates.map((aggregate) => {
    const { type, stateVersion } = aggregate;
    const derived = (all: readonly (Index | Projection)[]) =>
      all
        .filter(({ aggregateType }) => aggregateType === type)
        .map(({ name, version }) => ({ name, version }));
    return {
      type,
      stateVersion,
      indexes: derived(indexes),
      projections: derived(projections),
      stages: intake
        .filter(({ aggregateType }) => aggregateType === type)
        .map(({ name, fingerprint }) => ({ name, fingerprint })),
      events: listedEvents(aggregate),
    };
  });
}

/** Leaves out an extension's built-in events, which may differ between versions of Ringfold. */
export function listedEvents({ eventVersions, extension }: Aggregate): AggregateSummary['events'] {
  const isListed = (type: string) =>
    extension === undefined || Object(extension).events?.[type]?.schema !== undefined;
  return [...eventVersions].flatMap(([type, version]) => (isListed(type) ? { type, version } : []));
}

/** Returns what `other` has and `own` lacks. Built-in parts are ignored: they change only with the Ringfold version. */
export function modelGaps(own: ModelSummary, other: ModelSummary): ModelGap[] {
  return other.flatMap((theirs) => {
    const ours = own.find(({ type }) => type === theirs.type);
    const derived = [...derivedGaps(ours, theirs), ...stageGaps(ours?.stages ?? [], theirs)];
    if (!hasAuthorCode(theirs)) return derived;
    if (ours === undefined || !hasAuthorCode(ours) || isExtension(ours) !== isExtension(theirs))
      return [{ aggregate: theirs.type, ...(isExtension(theirs) && { extension: true }) }, ...derived];
    return [...aggregateGaps(ours, theirs), ...derived];
  });
}

function derivedGaps(ours: AggregateSummary | undefined, theirs: AggregateSummary): ModelGap[] {
  const aggregate = theirs.type;
  const lacking = (own: readonly DerivedSummary[] = [], other: readonly DerivedSummary[]) =>
    other.filter(
      ({ name, version }) =>
        version < BUILT_IN_STATE_VERSIONS_FROM &&
        // An old version is kept only until the new one is built, so having a newer version is no gap.
        !own.some((one) => one.name === name && one.version >= version),
    );
  return [
    ...lacking(ours?.indexes, theirs.indexes).map(({ name: index, version }) => ({
      aggregate,
      index,
      version,
    })),
    ...lacking(ours?.projections, theirs.projections).map(({ name: projection, version }) => ({
      aggregate,
      projection,
      version,
    })),
  ];
}

function stageGaps(
  ours: AggregateSummary['stages'],
  { type: aggregate, stages }: AggregateSummary,
): ModelGap[] {
  const shared = ours.filter(({ name }) => stages.some((one) => one.name === name));
  let sharedAt = 0;
  return stages.flatMap(({ name: stage, fingerprint }): ModelGap[] => {
    if (!shared.some(({ name }) => name === stage)) return [{ aggregate, stage }];
    const own = shared[sharedAt++];
    return own?.name === stage && own.fingerprint === fingerprint
      ? []
      : [{ aggregate, stage, differs: true }];
  });
}

function aggregateGaps(ours: AggregateSummary, theirs: AggregateSummary): ModelGap[] {
  const aggregate = theirs.type;
  const versions = new Map(ours.events.map(({ type, version }) => [type, version]));
  const gaps = theirs.events.flatMap(({ type: event, version: eventVersion }): ModelGap[] => {
    const own = versions.get(event);
    if (own === undefined) return [{ aggregate, event }];
    return own < eventVersion ? [{ aggregate, event, eventVersion }] : [];
  });
  const stateVersion = authorStateVersion(theirs);
  return authorStateVersion(ours) < stateVersion ? [{ aggregate, stateVersion }, ...gaps] : gaps;
}

const NAMED_MAX = 5;

/** Lists gaps like `aggregate 'cart', version 2 of event 'opened' of aggregate 'shop'`. */
export function gapsText(gaps: readonly ModelGap[]): string {
  const named = gaps.slice(0, NAMED_MAX).map(gapText).join(', ');
  return gaps.length > NAMED_MAX ? `${named} and ${gaps.length - NAMED_MAX} more` : named;
}

function gapText({
  aggregate,
  stateVersion,
  event,
  eventVersion,
  stage,
  differs,
  extension,
  ...derived
}: ModelGap): string {
  if (stage !== undefined) return `${differs ? 'another definition or position of ' : ''}stage '${stage}'`;
  if (derived.index !== undefined) return `version ${derived.version} of index '${derived.index}'`;
  if (derived.projection !== undefined)
    return `version ${derived.version} of projection '${derived.projection}'`;
  if (stateVersion !== undefined) return `state version ${stateVersion} of aggregate '${aggregate}'`;
  if (event === undefined) return `${extension ? 'the extension of' : 'aggregate'} '${aggregate}'`;
  const version = eventVersion === undefined ? '' : `version ${eventVersion} of `;
  return `${version}event '${event}' of aggregate '${aggregate}'`;
}

/** Completes a sentence that begins with "the model". */
export function lossesText(losses: readonly string[]): string {
  return `replaces the built-in customer, and so loses ${losses.join(', ')}. To keep them, use \`customer.extend\``;
}
