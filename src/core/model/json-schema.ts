/**
 * A model as JSON Schema, from which generators make types for other languages. Teams commit the result, so it depends
 * on nothing but the model's shapes: not on the order of its definitions, nor on the time.
 */
import { type ZodType, z } from 'zod';
import type { Aggregate } from './aggregate.js';
import { fingerprintOf } from './fingerprint.js';
import { isJsonObject, isSameJson } from './json-value.js';
import { UNLISTED } from './known-events.js';
import type { Model } from './model.js';

type Shape = z.core.JSONSchema.JSONSchema;

export interface ModelSchema {
  /** By name. A name has only ASCII letters, digits and `_`. */
  readonly definitions: Readonly<Record<string, object>>;
  /** The places where the definitions allow more than their author may expect. */
  readonly warnings: readonly string[];
}

export interface SchemaOptions {
  /** Masks leave fields out of what the caller reads, so none of them is required. */
  readonly isMasked?: boolean | undefined;
  /** The start of a reference to a definition. */
  readonly prefix?: string;
}

/** A state, or the data of one version of an event. */
interface Subject {
  readonly kind: 'state' | 'event';
  /** The words of its name. */
  readonly words: readonly string[];
  readonly place: string;
  readonly schema: ZodType | undefined;
}

/** Patterns that other languages cannot compile, or that lose their meaning without their flags. */
const JAVASCRIPT_PATTERN = /\(\?<?[=!]|\\[pP1-9]|\/\w*[ims]\w*$/;
/** The variants of `z.json()`. Generators fail on its recursion, and the empty schema means the same. */
const ANY_JSON = 'string,number,boolean,null,array,record';
const TITLE_SUFFIXES: Record<string, string> = { items: 'Item', additionalProperties: 'Value' };
/** The author's descriptions and examples. An `id` or a `title` could collide with another name. */
const METADATA = Object.assign(z.registry<z.GlobalMeta>(), {
  get: (schema: ZodType) => ({ ...z.globalRegistry.get(schema), id: undefined, title: undefined }),
});

export function modelSchema({ aggregates }: Model, options: SchemaOptions = {}): ModelSchema {
  const { isMasked = false, prefix = '#/$defs/' } = options;
  const warnings = new Set(
    isMasked ? ['the account is masked, so every field that it reads is optional'] : [],
  );
  const definitions = named(aggregates.flatMap(subjectsOf)).flatMap(({ name, kind, place, schema }) => {
    const warn = (text: string) => warnings.add(`${place}: ${text}`);
    if (kind === 'state' && !schema) warn("it is any JSON. Give the aggregate a zod schema as 'state'");
    const output = shapeOf(schema, 'output', isMasked, warn);
    // Hidden data reads as `{}`, whatever its type.
    const read = isMasked && kind === 'event' && output.type !== 'object' ? {} : output;
    const sent = kind === 'state' ? read : shapeOf(schema, 'input', false, warn);
    const stored = isSameJson(sent, read)
      ? []
      : definitionsOf(`${name}Stored`, `${place}, as stored`, read, prefix);
    return [...definitionsOf(name, place, sent, prefix), ...stored];
  });
  definitions.sort(([one], [other]) => (one < other ? -1 : 1));
  return { definitions: Object.fromEntries(definitions), warnings: [...warnings] };
}

function subjectsOf({ type, stateSchema, eventVersions, schemaOf }: Aggregate): Subject[] {
  const subjects: Subject[] = [
    { kind: 'state', words: [type, 'State'], place: `the state of '${type}'`, schema: stateSchema },
  ];
  for (const [event, newest] of eventVersions) {
    for (let version = 1; version <= newest; version++) {
      // A model keeps no schema for an earlier version, only an upcaster.
      const schema = version < newest ? undefined : schemaOf(event);
      const place = `version ${version} of the event '${event}' of '${type}'${schema ? '' : ', which is upcast'}`;
      subjects.push({ kind: 'event', words: [type, event, `V${version}`], place, schema });
    }
  }
  const schema = schemaOf(UNLISTED);
  const place = `an event that '${type}' does not list`;
  return schema ? [...subjects, { kind: 'event', words: [type, 'OtherEvent'], place, schema }] : subjects;
}

/** Where two names would be equal, both get a hash of their exact words. A counter would depend on their order. */
function named(subjects: readonly Subject[]): (Subject & { name: string })[] {
  return [...Map.groupBy(subjects, ({ words }) => pascalCase(words.join(' ')))].flatMap(([name, group]) =>
    group.map((one) => ({ ...one, name: group.length > 1 ? `${name}_${fingerprintOf(one.words)}` : name })),
  );
}

function pascalCase(text: string): string {
  return text.replace(/(?:[^A-Za-z\d]+|^)([A-Za-z\d]?)/g, (_, first) => first.toUpperCase());
}

function shapeOf(
  schema: ZodType | undefined,
  io: 'input' | 'output',
  isMasked: boolean,
  warn: (text: string) => void,
): Shape {
  try {
    return z.toJSONSchema(schema ?? z.unknown(), {
      io,
      metadata: METADATA,
      unrepresentable({ path, message }) {
        const field = path.filter((_, at) => path[at - 1] === 'properties').join('.');
        warn(`${field || 'it'} is any JSON. ${message}`);
        return 'any';
      },
      override({ zodSchema, jsonSchema }) {
        const { type, shape, catchall, options = [], checks = [] } = Object(zodSchema._zod.def);
        // A function may compute another default each time, and TypeScript's `readonly` is not JSON Schema's.
        delete jsonSchema.default;
        delete jsonSchema.readOnly;
        // A transform may return undefined, which JSON drops.
        if (io === 'output' && shape && jsonSchema.required)
          jsonSchema.required = jsonSchema.required.filter(
            (field) => shape[field]._zod.def.out?._zod.def.type !== 'transform',
          );
        if (isMasked) allowMissingParts(jsonSchema);
        // Only a strict object forbids other fields, so a reader still accepts a state that has gained one.
        if (type === 'object' && catchall === undefined) delete jsonSchema.additionalProperties;
        if (options.map((option: ZodType) => option._zod.def.type).join() === ANY_JSON)
          delete jsonSchema.anyOf;
        if (![zodSchema, ...checks].some(({ _zod }) => JAVASCRIPT_PATTERN.test(_zod.def.pattern))) return;
        // A text with several patterns has them in `allOf`.
        delete jsonSchema.pattern;
        delete jsonSchema.allOf;
      },
    });
  } catch (thrown) {
    warn(`it is any JSON. ${Object(thrown).message}`);
    return {};
  }
}

/** Masks drop fields and the items of lists, so that a value may also fit several variants of a union. */
function allowMissingParts(shape: Shape): void {
  if (shape.oneOf) shape.anyOf = shape.oneOf;
  for (const keyword of ['required', 'minItems', 'oneOf']) delete shape[keyword];
}

/** Returns a shape as a definition, and beside it one for each of its recursive parts. */
function definitionsOf(name: string, place: string, shape: Shape, prefix: string): [string, object][] {
  const { $schema, $defs = {}, ...root } = shape;
  const description = `${place[0]!.toUpperCase()}${place.slice(1)}. ${root.description ?? ''}`.trim();
  const nameOf = (ref: string) => ref.replace('#/$defs/__schema', '#_Part').replace('#', name);
  /** Gives objects and enumerations a title. Otherwise generators invent names, which change with the model. */
  const rewritten = (part: unknown, title: string): unknown => {
    if (Array.isArray(part)) return part.map((inner) => rewritten(inner, title));
    if (!isJsonObject(part)) return part;
    const entries = Object.entries(part).map(([keyword, value]) => {
      if (keyword === '$ref') return [keyword, prefix + nameOf(String(value))];
      if (keyword === 'examples') return [keyword, value];
      if (keyword !== 'properties')
        return [keyword, rewritten(value, title + (TITLE_SUFFIXES[keyword] ?? ''))];
      const fields = Object.entries(Object(value)).map(([field, inner]) => [
        field,
        rewritten(inner, title + pascalCase(field)),
      ]);
      return [keyword, Object.fromEntries(fields)];
    });
    const isNamed = 'properties' in part || 'enum' in part || 'const' in part;
    return Object.fromEntries(isNamed ? [['title', title], ...entries] : entries);
  };
  const parts = Object.entries($defs).map(([id, part]) => [nameOf(`#/$defs/${id}`), part] as const);
  return [[name, { ...root, description }] as const, ...parts].map(([id, part]) => [
    id,
    rewritten(part, id) as object,
  ]);
}
