import { invalidModel, show } from './check-fields.js';

/** Members from the outside in. `*` is any member, and a path leads through every item of a list. */
export type MaskPath = readonly string[];

/** What masked accounts do not see of an aggregate (docs/reference/access.md). */
export interface Masks {
  readonly state: readonly MaskPath[];
  /** Paths in the data of current versions, by type. Of any other event all data is hidden. */
  readonly events: ReadonlyMap<string, readonly MaskPath[]>;
}

const ANY_MEMBER = '*';

/** Undefined if neither the state nor an event has a mask. @throws INVALID_MODEL */
export function checkedMasks(where: string, stateMask: unknown, definitions: object): Masks | undefined {
  const events = new Map<string, readonly MaskPath[]>();
  for (const [type, { mask, schema }] of Object.entries(definitions)) {
    if (mask === undefined) continue;
    const place = `${where}, event '${type}'`;
    const paths = pathsOf(place, mask);
    checkMembers(place, paths, schema);
    events.set(type, paths);
  }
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
    const members = typeof path === 'string' ? path.split('.') : [''];
    if (members.some((member) => /^\d*$|[[\]]/.test(member)))
      throw invalidModel(where, `${rule}, but has ${show(path)}`);
    return members;
  });
}

/** A mistyped name would hide nothing. Only a schema that admits no other members can tell. */
function checkMembers(where: string, paths: readonly MaskPath[], schema: unknown): void {
  const { shape, catchall } = Object(Object(schema)._zod?.def);
  if (shape === undefined || (catchall !== undefined && catchall._zod.def.type !== 'never')) return;
  const unknown = paths.find(([first]) => first !== ANY_MEMBER && !Object.hasOwn(shape, first!));
  if (unknown === undefined) return;
  throw invalidModel(
    where,
    `mask has '${unknown.join('.')}', but the data has only ${Object.keys(shape).join(', ')}`,
  );
}

/** What is left of the paths inside a member, or inside an item of a list. An empty path hides all of it. */
export function pathsWithin(paths: readonly MaskPath[], member: string): MaskPath[] {
  const mayBeIndex = !Number.isNaN(Number(member));
  const within = paths.flatMap((path) => {
    const rest = path[0] === member || path[0] === ANY_MEMBER ? [path.slice(1)] : [];
    return mayBeIndex || path.length === 0 ? [path, ...rest] : rest;
  });
  if (within.length <= paths.length) return within;
  // At an index, `*` both stays and is used up. Duplicates would multiply along a path that a caller chooses.
  return [...new Map(within.map((path) => [path.join('.'), path])).values()];
}

export function hidesAll(paths: readonly MaskPath[]): boolean {
  return paths.some(({ length }) => length === 0);
}

/** A copy of a JSON value without what the paths name. */
export function masked(value: unknown, paths: readonly MaskPath[]): unknown {
  if (paths.length === 0 || typeof value !== 'object' || value === null) return value;
  const kept = Object.entries(value).flatMap(([member, inner]) => {
    const within = pathsWithin(paths, member);
    return hidesAll(within) ? [] : [[member, masked(inner, within)] as const];
  });
  return Array.isArray(value) ? kept.map(([, item]) => item) : Object.fromEntries(kept);
}
