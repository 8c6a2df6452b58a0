import type { z } from 'zod';
import { code, linkTo } from './markdown.js';

export type Schema = z.core.JSONSchema.JSONSchema;

/** The type in words. A named schema becomes a link to the heading with its name. */
export function typeOf(schema: Schema): string {
  const name = schema.$ref?.split('/').at(-1);
  if (name !== undefined) return linkTo(name, name);
  if (schema.anyOf !== undefined) return schema.anyOf.map(typeOf).join(' or ');
  if (schema.enum !== undefined) return schema.enum.map((value) => code(`${value}`)).join(' or ');
  if (schema.format === 'date-time') return 'time';
  if (schema.type !== 'array') return [schema.type ?? 'any JSON'].flat().join(' or ');
  const item = typeOf(schema.items as Schema);
  return item.includes(' or ') ? `list of (${item})` : `list of ${item}`;
}

/** One row for each field: name, type and notes. Fields of nested objects get paths such as `values[].name`. */
export function fieldRows({ properties = {}, required = [] }: Schema, prefix = ''): string[][] {
  return Object.entries(properties as Record<string, Schema>).flatMap(([name, field]) => {
    const path = prefix + name;
    const notes = [
      !required.includes(name) && 'Optional.',
      field.description,
      typeof field.default === 'string' && `Default: ${code(field.default)}.`,
    ];
    const nested =
      field.type === 'array' ? fieldRows(field.items as Schema, `${path}[].`) : fieldRows(field, `${path}.`);
    return [[code(path), typeOf(field), notes.filter(Boolean).join(' ')], ...nested];
  });
}
