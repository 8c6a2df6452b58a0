import { type ZodType, z } from 'zod';
import { shorten } from '../../lib/text/shorten.js';

const TEXT_LENGTH_MAX = 400;
/** Deeper objects appear only by their names. */
const DEPTH_MAX = 3;

type Shape = z.core.JSONSchema.JSONSchema;

/** Caches the text for each schema, because an import may have the same mistake in a million lines. */
const texts = new WeakMap<ZodType, string>();

/** Lists a schema's fields like `{orderId, total: {amountMinor, currency}, note?}`. Empty if it describes no object. */
export function expectedFields(schema: ZodType): string {
  const text = texts.get(schema) ?? shorten(fieldsOf(shapeOf(schema), 1), TEXT_LENGTH_MAX);
  texts.set(schema, text);
  return text;
}

function shapeOf(schema: ZodType): Shape {
  try {
    return z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any', metadata: z.registry() });
  } catch {
    // The author's function for a default has thrown. The error about the event matters more.
    return {};
  }
}

function fieldsOf({ properties, required = [], items, anyOf, oneOf }: Shape, depth: number): string {
  if (depth > DEPTH_MAX) return '';
  const alternatives = (anyOf ?? oneOf)?.map((one) => fieldsOf(one, depth));
  if (alternatives !== undefined) return [...new Set(alternatives)].filter(Boolean).join(' or ');
  if (items !== undefined) {
    const item = fieldsOf(Object(items), depth);
    return item && `[${item}]`;
  }
  if (properties === undefined) return '';
  const fields = Object.entries(properties).map(([name, field]) => {
    const inner = fieldsOf(Object(field), depth + 1);
    return `${name}${required.includes(name) ? '' : '?'}${inner && `: ${inner}`}`;
  });
  return `{${fields.join(', ')}}`;
}
