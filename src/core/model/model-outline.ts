import type { RecordedModel } from '../cluster/recorded-model.js';
import { isReserved } from '../reserved-names.js';
import type { Aggregate, Retain } from './aggregate.js';
import { fingerprintOf } from './fingerprint.js';
import { UNLISTED } from './known-events.js';
import { type Masks, masksOf } from './mask.js';
import type { Model } from './model.js';
import { readNames } from './reads.js';
import type { Stage } from './stage.js';
import { modelCodeFingerprint } from './state-code.js';
import type { Index, Projection } from './view-types.js';

/** A model without its code, as JSON. Nodes send it to `ringfold rehearse`, so fields may be added but not changed. */
export type ModelOutline = readonly AggregateOutline[];

export interface RunningModel {
  readonly current: ModelOutline;
  /** Set in the first step of a rollout. */
  readonly previous?: ModelOutline | undefined;
  /** What the cluster remembers, and compares with the model of a starting node. */
  readonly recorded?: RecordedModel | undefined;
  /** When the node started. */
  readonly sinceMs: number;
}

export interface AggregateOutline {
  readonly type: string;
  readonly stateVersion: number;
  readonly codeFingerprint?: number | undefined;
  readonly initial: unknown;
  readonly merge: boolean;
  readonly retain?: Retain | undefined;
  readonly upgradesState: boolean;
  /** Undefined only from a node of level 12, where masked accounts see all of an aggregate without a mask. */
  readonly masks?: MasksOutline | undefined;
  /** Includes `*` if the aggregate takes unlisted events. */
  readonly events: readonly EventOutline[];
  readonly views: readonly ViewOutline[];
  /** In the order in which they run. */
  readonly stages: readonly StageOutline[];
}

export type MasksOutline = Omit<Masks, 'events'> & {
  readonly events: readonly (readonly [type: string, paths: Masks['state']])[];
};

export interface EventOutline {
  readonly type: string;
  readonly version: number;
  /** The version that an append without one means. */
  readonly defaultVersion: number;
  /** The fingerprint of its rule, if it has one. */
  readonly rule?: string | undefined;
  /** Absent for a built-in event, and if schemas are not compared. */
  readonly schema?: SchemaOutline | undefined;
}

export interface SchemaOutline {
  readonly fingerprint: string;
  /** The stored data may have another shape than the appended data. */
  readonly transforms: boolean;
}

type DescribeSchema = (aggregate: Aggregate, event: string) => SchemaOutline | undefined;

export type ViewOutline = Pick<Index | Projection, 'kind' | 'name' | 'version' | 'fingerprint'> & {
  readonly isUnique?: true;
};

export type StageOutline = Pick<Stage, 'kind' | 'name' | 'fingerprint'>;

/** Leaves out the reserved indexes, which a node adds to every model. */
export function outlineOf(
  { aggregates, indexes, projections, intake }: Model,
  describeSchema?: DescribeSchema,
): ModelOutline {
  return aggregates.map((aggregate) => {
    const { type, stateVersion, initial, merge = false, retain, upgradeState } = aggregate;
    const masks = masksOf(aggregate);
    const isOwn = ({ aggregateType }: { aggregateType: string }) => aggregateType === type;
    return {
      type,
      stateVersion,
      codeFingerprint: aggregate.codeFingerprint,
      initial,
      merge,
      retain,
      upgradesState: upgradeState !== undefined,
      masks: { ...masks, events: [...masks.events] },
      events: eventsOf(aggregate).map((event) => ({
        ...event,
        schema: describeSchema?.(aggregate, event.type),
      })),
      views: [...indexes, ...projections]
        .filter((view) => isOwn(view) && !isReserved(view.name))
        .map(viewOutline),
      stages: intake.filter(isOwn).map(({ kind, name, fingerprint }) => ({ kind, name, fingerprint })),
    };
  });
}

/** Changes when the same events may give other states. Nodes then build all segments again. */
export function foldingFingerprint(outline: ModelOutline): string {
  const versions = outline.map(({ type, stateVersion, merge, retain, events }) => [
    type,
    stateVersion,
    merge,
    retain,
    events.map((event) => [event.type, event.version]).sort(),
  ]);
  const code = modelCodeFingerprint(outline);
  return code === 0 ? fingerprintOf(versions.sort()) : fingerprintOf(versions.sort(), code);
}

function viewOutline(view: Index | Projection): ViewOutline {
  const { kind, name, version, fingerprint } = view;
  return {
    kind,
    name,
    version,
    fingerprint,
    ...(view.kind === 'index' && view.isUnique && { isUnique: true }),
  };
}

function eventsOf(aggregate: Aggregate): EventOutline[] {
  const { eventVersions, schemaOf, defaultVersions, rules } = aggregate;
  const versions = new Map(eventVersions);
  if (schemaOf(UNLISTED) !== undefined) versions.set(UNLISTED, 1);
  return [...versions].map(([type, version]) => ({
    type,
    version,
    defaultVersion: defaultVersions?.get(type) ?? version,
    rule: rules?.has(type) ? fingerprintOf(rules.get(type), ...readNames(aggregate)) : undefined,
  }));
}
