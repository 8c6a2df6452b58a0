/**
 * Checks that the paths of a model's masks name fields that can exist, because a mistyped path would hide nothing. Where
 * a schema allows any field or cannot be inspected, every path passes.
 */
import { invalidModel } from './check-fields.js';
import { ANY_FIELD, type MaskPath, type Masks, mayBeIndex } from './mask.js';

/** Schemas that are inspected for one path, since a lazy one can go on for ever. Past this limit, the path passes. */
const INSPECTED_SCHEMAS_MAX = 10_000;

/** The types of zod schemas whose values have no fields. */
const SCALAR_TYPES = [
  'string',
  'template_literal',
  'number',
  'int',
  'nan',
  'bigint',
  'boolean',
  'success',
  'symbol',
  'date',
  'enum',
  'literal',
  'null',
  'undefined',
  'void',
  'never',
];

type StateShape = { readonly initial: unknown; readonly stateSchema?: unknown };

/** What lies directly inside a schema. */
interface SchemaParts {
  /** Other schemas of the same value, such as a union's options. */
  readonly alternatives?: readonly unknown[];
  readonly fields?: Readonly<Record<string, unknown>>;
  /** The schema of fields with other names. */
  readonly otherFields?: unknown;
  /** The schemas of a list's items. */
  readonly items?: readonly unknown[];
}

/**
 * @param state its `initial` as the author gave it, where a field may be undefined
 * @param schemas by event type. An event without a schema accepts any data.
 * @throws INVALID_MODEL
 */
export function checkMaskedFields(
  where: string,
  masks: Masks,
  state: StateShape,
  schemas: ReadonlyMap<string, unknown>,
): void {
  for (const [type, paths] of masks.events) {
    const unknown = paths.find((path) => !mayBeInData(path, schemas.get(type)));
    if (unknown === undefined) continue;
    throw invalidModel(
      `${where}, event '${type}'`,
      `mask has '${unknown.join('.')}', but the schema has no such field. Give the whole path from the top of the data`,
    );
  }
  const unknown = masks.state.find((path) => !mayBeInState(path, state, [...schemas.values()]));
  if (unknown === undefined) return;
  throw invalidModel(
    where,
    `mask has '${unknown.join('.')}', but the state has no such field. Give the whole path from the top of the ` +
      `state. If it is right, add the field to ${state.stateSchema ? 'state' : 'initial'}, or mask its parent`,
  );
}

export function mayBeInData(path: MaskPath, schema: unknown): boolean {
  return hasPath([schema], path, 'at_top');
}

/** @param schemas those of all the aggregate's events */
export function mayBeInState(
  path: MaskPath,
  { initial, stateSchema }: StateShape,
  schemas: readonly unknown[],
): boolean {
  if (stateSchema !== undefined) return mayBeInData(path, stateSchema);
  return isInState(initial, path, (name) => hasPath(schemas, [name], 'at_any_depth'));
}

/** Where `initial` ends, as at null or an empty list, only the events can say which names a fold may store there. */
function isInState(value: unknown, path: MaskPath, isInEvents: (name: string) => boolean): boolean {
  const [first, ...rest] = path;
  if (first === undefined) return true;
  const fields = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (fields.length === 0) return path.every((name) => name === ANY_FIELD || isInEvents(name));
  return fields.some(
    ([field, inner]) =>
      ((first === field || first === ANY_FIELD) && isInState(inner, rest, isInEvents)) ||
      (mayBeIndex(field) && isInState(inner, path, isInEvents)),
  );
}

function hasPath(schemas: readonly unknown[], path: MaskPath, start: 'at_top' | 'at_any_depth'): boolean {
  const seen = path.map(() => new Set<unknown>());
  // Each entry is a schema, and the number of steps of the path that lead to it. The loop also visits later entries.
  const queue = schemas.map((schema): [unknown, number] => [schema, 0]);
  let inspectedCount = 0;
  for (const [schema, depth] of queue) {
    if (path.slice(depth).every((name) => name === ANY_FIELD)) return true;
    if (seen[depth]!.has(schema)) continue;
    seen[depth]!.add(schema);
    const parts = partsOf(schema);
    if (parts === undefined || ++inspectedCount > INSPECTED_SCHEMAS_MAX) return true;
    const { alternatives = [], fields = {}, otherFields, items = [] } = parts;
    const step = path[depth]!;
    for (const inner of [...alternatives, ...items]) queue.push([inner, depth]);
    if (step === ANY_FIELD) for (const item of items) queue.push([item, depth + 1]);
    if (otherFields !== undefined) queue.push([otherFields, depth + 1], [otherFields, depth]);
    for (const [field, inner] of Object.entries(fields)) {
      if (step === field || step === ANY_FIELD) queue.push([inner, depth + 1]);
      if (start === 'at_any_depth' || mayBeIndex(field)) queue.push([inner, depth]);
    }
  }
  return false;
}

/** Returns undefined if the value may have any fields. */
function partsOf(schema: unknown): SchemaParts | undefined {
  try {
    const { def, innerType } = Object(schema)._zod;
    if (SCALAR_TYPES.includes(def.type)) return {};
    switch (def.type) {
      case 'object': {
        const isClosed = def.catchall === undefined || def.catchall._zod.def.type === 'never';
        return { fields: { ...def.shape }, otherFields: isClosed ? undefined : def.catchall };
      }
      case 'record': {
        if (def.mode === 'loose') return undefined;
        const keys: Set<string> | undefined = def.keyType._zod.values;
        if (keys === undefined) return { otherFields: def.valueType };
        return { fields: Object.fromEntries([...keys].map((key) => [key, def.valueType])) };
      }
      case 'array':
        return { items: [def.element] };
      case 'tuple':
        return { items: def.rest ? [...def.items, def.rest] : def.items };
      case 'union':
        return { alternatives: def.options };
      case 'intersection':
        return { alternatives: [def.left, def.right] };
      case 'pipe':
        // Readers get the output. After a transform, that can be anything.
        return { alternatives: [def.out] };
      case 'lazy':
        return { alternatives: [innerType] };
      default:
        // Wrappers such as `optional` and `default` have an inner type.
        return def.innerType && { alternatives: [def.innerType] };
    }
  } catch {
    // The event has no schema, or a lazy one refers to a constant that its module has not defined yet.
    return undefined;
  }
}
