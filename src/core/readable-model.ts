import { ALL } from './access/account.js';
import type { Caller } from './access/caller.js';
import type { Aggregate, Retain } from './model/aggregate.js';
import { fingerprintOf } from './model/fingerprint.js';
import type { ModelSchema } from './model/json-schema.js';
import type { Model } from './model/model.js';
import type { RunningModel } from './model/model-outline.js';
import { isReserved } from './reserved-names.js';
import type { ClusterBuilds } from './view-builds.js';

/** Raise this when the same masks hide more, so that the mirrors of masked accounts are loaded again. */
const MASKING_VERSION = 2;

/** What a program that keeps a copy of the data must know to tell whether its copy is still valid. */
export interface ReadableModel {
  /** The caller's account. Empty if access control is off. */
  readonly account: string;
  /** Set if masks hide personal data and most metadata from the caller. */
  readonly masked?: true;
  /** The aggregates that the caller may read. */
  readonly aggregates: readonly ReadableAggregate[];
  /** The aggregates outside the model whose stored events the caller may read, or `*` for any. */
  readonly otherAggregates?: readonly string[] | undefined;
  /** While some nodes fold with other code than this one: its fingerprints. A copy that is made meanwhile has states of both. */
  readonly otherCode?: readonly number[] | undefined;
  /** Only with `withOutline`. */
  readonly outline?: RunningModel;
  /** Only with `withNames`. */
  readonly names?: ModelNames;
  /** Only with `withSchema`, and not from a node of an earlier release. */
  readonly schema?: ModelSchema | undefined;
  /** Only with `withBuilds`. Its form may change. */
  readonly builds?: ClusterBuilds | undefined;
}

export interface ReadableModelRequest {
  /** Asks for what `ringfold rehearse` compares. This needs the right to read every aggregate without masks. */
  readonly withOutline?: boolean | undefined;
  /** Asks for the event types, fields and indexes, as `GET /v1/model` lists them. */
  readonly withNames?: boolean | undefined;
  /** Asks for what `ringfold schema` prints. The right to append or to operate is enough for this. */
  readonly withSchema?: boolean | undefined;
  /** Asks what `ringfold import` reports at its end. The right to append or to operate is enough for this. */
  readonly withBuilds?: boolean | undefined;
}

export interface ModelNames {
  aggregates: {
    name: string;
    builtIn: boolean;
    addedFields: string[];
    eventTypes: readonly string[];
    stateFields: ModelField[];
    eventFields: Record<string, ModelField[]>;
  }[];
  indexes: { name: string; aggregate: string; hasAmounts?: true }[];
  projections: { name: string; aggregate: string }[];
}

export interface ModelField {
  path: string;
  kind: 'text' | 'number' | 'boolean' | 'any';
}

export interface ReadableAggregate {
  readonly type: string;
  /** Changes with the model's code, with the versions of the state and the events, and with the masks that apply to the caller. */
  readonly fingerprint: string;
  /** Set if the caller is masked and the aggregate has no mask, so that the caller sees none of its data. */
  readonly lacksMask?: true | undefined;
  /** Absent if all events are kept. */
  readonly retain?: Retain;
}

/**
 * @param caller undefined if access control is off
 * @param isUpgraded whether all nodes run this release. Until then, one may show a masked caller more than this node.
 */
export function readableModel(model: Model, caller: Caller | undefined, isUpgraded = true): ReadableModel {
  const aggregates = model.aggregates.filter(({ type }) => caller?.has('read', type) ?? true);
  return {
    account: caller?.name ?? '',
    ...(caller?.rights.masked && { masked: true }),
    aggregates: aggregates.map((aggregate) =>
      readable(aggregate, caller?.rights.masked ?? false, isUpgraded),
    ),
  };
}

/** @throws PERMISSION_DENIED unless the caller may read, append or operate */
export function needToSeeSchema(caller: Caller): void {
  if (!caller.rights.operate && caller.rights.append.length === 0) caller.needAny('read');
}

/** Narrows `otherAggregates` to a caller's rights. Without its masks, an aggregate is hidden from a masked account. */
export function otherAggregatesFor({ rights }: Caller, all: ReadableModel): readonly string[] | undefined {
  if (rights.masked) return undefined;
  if (rights.read.includes(ALL)) return all.otherAggregates;
  return rights.read.filter((name) => !isReserved(name) && !all.aggregates.some(({ type }) => type === name));
}

function readable(aggregate: Aggregate, isMasked: boolean, isUpgraded: boolean): ReadableAggregate {
  const { type, stateVersion, codeFingerprint, eventVersions, masks, retain } = aggregate;
  const hidden = isMasked ? [MASKING_VERSION, isUpgraded, masks?.state, [...(masks?.events ?? [])]] : [];
  const fingerprint = fingerprintOf(
    stateVersion,
    [...eventVersions],
    hidden,
    ...(codeFingerprint ? [codeFingerprint] : []),
  );
  return { type, fingerprint, ...(isMasked && !masks && { lacksMask: true }), ...(retain && { retain }) };
}
