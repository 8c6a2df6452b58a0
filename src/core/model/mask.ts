import { RingfoldError } from '../errors.js';
import { invalidModel, show } from './check-fields.js';
import { isInClass, ORDER_EVENTS } from './mask-wildcards.js';

/** Field names, the outermost first. `*` matches any field, and a path applies to every item of a list. */
export type MaskPath = readonly string[];

/** The parts of an aggregate that are hidden from masked accounts (docs/reference/access.md). */
export interface Masks {
  readonly state: readonly MaskPath[];
  /** By event type, or `*` for unlisted events: paths in the data of the current version. */
  readonly events: ReadonlyMap<string, readonly MaskPath[]>;
  /** Paths in the data of all other events. Absent: their data is hidden entirely. */
  readonly otherEvents?: readonly MaskPath[];
  /** Paths in the metadata of every event. Absent: only consent choices and the bookkeeping of sales are visible. */
  readonly metadata?: readonly MaskPath[];
}

export const ANY_FIELD = '*';

const HIDING_ALL: Masks = { state: [[ANY_FIELD]], events: new Map() };

/** Returns the masks that apply. An aggregate that declares none shows no data. */
export function masksOf({ masks }: { readonly masks?: Masks | undefined }): Masks {
  return masks ?? HIDING_ALL;
}

export function noMaskError(aggregateType: string, account: string): RingfoldError {
  const message =
    `aggregate '${aggregateType}' has no mask, so its data is hidden from the masked account '${account}'. ` +
    'In the model, give it and each of its events a `mask` with the personal fields, or `mask: []`';
  return new RingfoldError('PERMISSION_DENIED', message, { details: { account, right: '--unmasked' } });
}

/** Undefined if neither the state nor an event has a mask. @throws INVALID_MODEL */
export function checkedMasks(where: string, stateMask: unknown, definitions: object): Masks | undefined {
  const events = new Map<string, readonly MaskPath[]>();
  for (const [type, { mask }] of Object.entries(definitions))
    if (mask !== undefined) events.set(type, pathsOf(`${where}, event '${type}'`, mask));
  if (stateMask === undefined && events.size === 0) return undefined;
  if (stateMask === undefined)
    throw invalidModel(
      where,
      'an event has a mask, so the state needs one too; `mask: []` hides nothing of it',
    );
  return { state: pathsOf(where, stateMask), events };
}

function pathsOf(where: string, mask: unknown): MaskPath[] {
  const rule = "mask must be a list of paths like 'profile.email', without indexes of lists";
  if (!Array.isArray(mask)) throw invalidModel(where, `${rule}, but is ${show(mask)}`);
  return mask.map((path) => {
    const fields = typeof path === 'string' ? path.split('.') : [''];
    if (fields.some((field) => /^\d*$|[[\]]/.test(field)))
      throw invalidModel(where, `${rule}, but has ${show(path)}`);
    return fields;
  });
}

/**
 * Returns the masked paths in an event's data. Undefined if all of it is hidden.
 * @param isListed whether the aggregate has a definition with the event's name
 */
export function eventMask(
  { events, otherEvents }: Pick<Masks, 'events' | 'otherEvents'>,
  type: string,
  isListed: boolean,
): readonly MaskPath[] | undefined {
  if (isListed) return events.get(type);
  const ofOrder = isInClass(ORDER_EVENTS, type) ? events.get(ORDER_EVENTS) : undefined;
  return events.get(type) ?? ofOrder ?? events.get('*') ?? otherEvents;
}

/** Returns the rest of the paths inside a field or a list item. An empty path hides all of it. */
export function pathsWithin(paths: readonly MaskPath[], field: string): MaskPath[] {
  const isIndex = mayBeIndex(field);
  const within = paths.flatMap((path) => {
    const rest =
      path[0] === field || path[0] === ANY_FIELD || isInClass(path[0], field) ? [path.slice(1)] : [];
    return isIndex || path.length === 0 ? [path, ...rest] : rest;
  });
  if (within.length <= paths.length) return within;
  // Drop duplicates. At a list index, a path that begins with `*` is kept both with and without that step, so the paths
  // would multiply along a deep path that a caller chooses.
  return [...new Map(within.map((path) => [path.join('.'), path])).values()];
}

/** A path passes through such a field without naming it. */
export function mayBeIndex(field: string): boolean {
  return !Number.isNaN(Number(field));
}

export function hidesAll(paths: readonly MaskPath[]): boolean {
  return paths.some(({ length }) => length === 0);
}

/** Returns a copy of a JSON value without the fields that the paths name. */
export function masked(value: unknown, paths: readonly MaskPath[]): unknown {
  if (paths.length === 0 || typeof value !== 'object' || value === null) return value;
  const kept = Object.entries(value).flatMap(([field, inner]) => {
    const within = pathsWithin(paths, field);
    return hidesAll(within) ? [] : [[field, masked(inner, within)] as const];
  });
  return Array.isArray(value) ? kept.map(([, item]) => item) : Object.fromEntries(kept);
}
