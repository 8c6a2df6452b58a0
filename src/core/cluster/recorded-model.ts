/**
 * What the cluster remembers of its model (docs/internals/decisions/0105-the-cluster-remembers-its-model.md). Each node
 * declares its model before it serves. The record refuses a model that lacks a guard, or has changed a definition whose
 * stored results cannot be computed again without a new version.
 */

import { z } from 'zod';
import { partOf } from '../model/state-code.js';
import { byNodeId } from './by-node-id.js';

/**
 * Versions of views and aggregates that the cluster remembers beside those of the running model. Past this limit, it
 * forgets the oldest, and takes that one for a new version if it returns.
 */
export const EARLIER_DEFINITIONS_MAX = 128;
/** Accepted texts of one part. Past this limit, the cluster forgets the second oldest, which needs accepting again. */
export const VARIANTS_MAX = 16;

const names = z.array(z.string()).readonly();

const RECORDED_DEFINITION = z.object({
  /** Kind, name and version: `index/plan/1`, `projection/revenue/2` or `aggregate/meter/1`. */
  id: z.string(),
  /** The fingerprints that count as the same code, by the name of the part. */
  parts: z.record(z.string(), names).readonly(),
  /** The fingerprints with which this view may have begun its checkpoints. They depend on the layout of its source. */
  texts: names,
});

/** What the record keeps of each member's model. */
const RUNNING = {
  guards: names,
  hasPrevious: z.boolean(),
  /** As `modelCodeFingerprint`. */
  codeFingerprint: z.number(),
};

export const RECORDED_MODEL = z.object({
  /** What a node must have: `rules/wallet`, `masks/wallet`, `stage/no-card` or `unique/email`. */
  guards: names,
  /** Guards that `--accept-change` has dropped, and that some member still runs. */
  dropped: names,
  /** The oldest first. */
  definitions: z.array(RECORDED_DEFINITION).readonly(),
  /** Members without guards or folds of an author, and members that have left, are listed only during a rollout. */
  members: z.array(z.object({ nodeId: z.string(), ...RUNNING })).readonly(),
});

const DECLARED_DEFINITION = z.object({
  id: z.string(),
  aggregateType: z.string(),
  /** It cannot be computed again once a stream is truncated. */
  needsAllEvents: z.boolean(),
  parts: z.record(z.string(), z.string()).readonly(),
  text: z.string().optional(),
  /** An aggregate without `retain`. It matters only if it had `retain` at this version. */
  isOnlyCompared: z.boolean().optional(),
});

export const MODEL_DECLARATION = z.object({
  ...RUNNING,
  definitions: z.array(DECLARED_DEFINITION).readonly(),
  /** The names that `--accept-change` has, or whole ids. */
  accepted: names,
  /** The node may have served since before the cluster recorded models. A differing definition is then left out. */
  isServing: z.boolean().optional(),
  /** The ids of definitions whose stored results the node has deleted. */
  replaced: names.optional(),
  /** Members that have left too long ago to be restarting. */
  forgotten: names.optional(),
});

export type RecordedModel = z.infer<typeof RECORDED_MODEL>;
export type RecordedDefinition = z.infer<typeof RECORDED_DEFINITION>;
type RecordedMember = RecordedModel['members'][number];
type MemberStatus = { readonly nodeId: string; readonly status: string };
export type ModelDeclaration = z.infer<typeof MODEL_DECLARATION>;
export type DeclaredDefinition = z.infer<typeof DECLARED_DEFINITION>;

export const NO_MODEL: RecordedModel = { guards: [], dropped: [], definitions: [], members: [] };

export interface ModelConflicts {
  readonly missingGuards: readonly string[];
  /** Each with the names of its changed parts. */
  readonly changed: readonly { readonly definition: DeclaredDefinition; readonly parts: readonly string[] }[];
}

/** What the record refuses of a model. */
export function conflictsOf(recorded: RecordedModel, declared: ModelDeclaration): ModelConflicts {
  const isAccepted = (id: string) =>
    declared.accepted.some((name) => name === id || name === id.split('/')[1]);
  const known = definitionsFor(recorded, declared);
  const changed = declared.definitions.flatMap((definition) => {
    const parts = changedParts(known.get(definition.id), definition);
    // In a rollout, both models may have this version, and the cluster may know neither.
    if (!known.has(definition.id) && !definition.isOnlyCompared)
      known.set(definition.id, merged(undefined, definition));
    return parts.length === 0 || isAccepted(definition.id) || declared.isServing ? [] : { definition, parts };
  });
  return {
    missingGuards: recorded.guards.filter((id) => !declared.guards.includes(id) && !isAccepted(id)),
    changed,
  };
}

/** Adds a node's model, which must not be refused. */
export function withDeclaration(
  recorded: RecordedModel,
  nodeId: string,
  declared: ModelDeclaration,
): RecordedModel {
  const known = definitionsFor(recorded, declared);
  for (const definition of declared.definitions) {
    const { id, isOnlyCompared } = definition;
    const isSkipped = known.has(id)
      ? declared.isServing && changedParts(known.get(id), definition).length > 0
      : isOnlyCompared;
    if (!isSkipped) known.set(id, merged(known.get(id), definition));
  }
  const earlier = [...known.keys()].filter((id) => !declared.definitions.some((one) => one.id === id));
  if (known.size > recorded.definitions.length)
    for (const id of earlier.slice(0, -EARLIER_DEFINITIONS_MAX)) known.delete(id);
  const { guards, hasPrevious, codeFingerprint, forgotten = [] } = declared;
  const own = { nodeId, guards, hasPrevious, codeFingerprint };
  const members = recorded.members.filter((one) => one.nodeId !== nodeId && !forgotten.includes(one.nodeId));
  if (hasAuthorModel(own) || recorded.members.some((one) => one.nodeId === nodeId))
    members.push(hasAuthorModel(own) ? own : builtInMember(nodeId));
  return {
    guards: recorded.guards.filter((id) => guards.includes(id)),
    dropped: [...recorded.dropped, ...recorded.guards.filter((id) => !guards.includes(id))],
    definitions: [...known.values()],
    members: members.sort(byNodeId),
  };
}

/**
 * Records the guards that all living members run in the last step of their rollout.
 *
 * On PostgreSQL a node leaves when it stops, and returns as a new member. So during a rollout, a member that has left
 * still counts until another has taken its place. Otherwise the last node of the old model could not restart.
 * @param memberCount how many members the record listed before this change
 */
export function withAgreedGuards(
  recorded: RecordedModel,
  all: readonly MemberStatus[],
  memberCount = recorded.members.length,
): RecordedModel {
  const modelOf = ({ nodeId }: MemberStatus) =>
    recorded.members.find((one) => one.nodeId === nodeId) ?? builtInMember(nodeId);
  const present = all.filter(({ status }) => status !== 'removed').map(modelOf);
  const awaited = leftMembers(recorded, all)
    .sort((one, other) => one.guards.length - other.guards.length || +other.hasPrevious - +one.hasPrevious)
    .slice(0, Math.max(0, memberCount - present.length));
  const living = all.filter(({ status }) => status === 'active' || status === 'draining').map(modelOf);
  living.push(...awaited);
  const dropped = recorded.dropped.filter((id) => living.some(({ guards }) => guards.includes(id)));
  const agreed = (living[0]?.guards ?? []).filter(
    (id) =>
      !dropped.includes(id) && living.every(({ guards, hasPrevious }) => guards.includes(id) && !hasPrevious),
  );
  const guards = [...new Set([...recorded.guards, ...agreed])].sort();
  const listed = [...present, ...awaited];
  const isRollingOut = listed.some((one) => one.guards.some((id) => !guards.includes(id)));
  const members = isRollingOut ? listed : present.filter(hasAuthorModel);
  return { ...recorded, guards, dropped, members: members.sort(byNodeId) };
}

/** The listed members that have left the cluster. */
export function leftMembers({ members }: RecordedModel, all: readonly MemberStatus[]): RecordedMember[] {
  return members.filter(
    (one) => !all.some(({ nodeId, status }) => nodeId === one.nodeId && status !== 'removed'),
  );
}

/** Adds the definitions whose results a restore has brought. */
export function withRestoredDefinitions(
  recorded: RecordedModel,
  restored: readonly RecordedDefinition[],
): RecordedModel {
  const known = new Map(recorded.definitions.map((one) => [one.id, one]));
  for (const one of restored) known.set(one.id, joined(one, known.get(one.id) ?? one));
  return { ...recorded, definitions: [...known.values()] };
}

/** The fingerprints of other code that makes states on some member. */
export function otherCodeIn({ members }: RecordedModel, ownFingerprint: number): number[] {
  const all = new Set(members.map(({ codeFingerprint }) => codeFingerprint));
  return [...all].filter((fingerprint) => fingerprint !== ownFingerprint).sort();
}

export function isSameModel(one: RecordedModel, other: RecordedModel): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

function builtInMember(nodeId: string): RecordedMember {
  return { nodeId, guards: [], hasPrevious: false, codeFingerprint: 0 };
}

function hasAuthorModel({ guards, codeFingerprint }: RecordedMember): boolean {
  return guards.length > 0 || codeFingerprint !== 0;
}

function definitionsFor({ definitions }: RecordedModel, { replaced = [] }: ModelDeclaration) {
  return new Map(definitions.filter(({ id }) => !replaced.includes(id)).map((one) => [one.id, one]));
}

/** A part that only one side has is no change, so that events can be added. */
function changedParts(known: RecordedDefinition | undefined, { parts }: DeclaredDefinition): string[] {
  return Object.keys({ ...known?.parts, ...parts }).filter((name) => {
    const [variants, own] = [known && partOf(known.parts, name), partOf(parts, name)];
    return variants !== undefined && own !== undefined && !variants.includes(own);
  });
}

function merged(
  known: RecordedDefinition | undefined,
  { id, parts, text }: DeclaredDefinition,
): RecordedDefinition {
  const own = {
    id,
    parts: Object.fromEntries(Object.entries(parts).map(([name, fingerprint]) => [name, [fingerprint]])),
    texts: text === undefined ? [] : [text],
  };
  return joined(known ?? own, own);
}

function joined(first: RecordedDefinition, second: RecordedDefinition): RecordedDefinition {
  const union = (one: readonly string[] = [], other: readonly string[] = []) => {
    const all = [...new Set([...one, ...other])];
    return all.toSpliced(1, Math.max(0, all.length - VARIANTS_MAX));
  };
  const parts = Object.keys({ ...first.parts, ...second.parts }).map((name) => [
    name,
    union(partOf(first.parts, name), partOf(second.parts, name)),
  ]);
  return { id: first.id, parts: Object.fromEntries(parts), texts: union(first.texts, second.texts) };
}
