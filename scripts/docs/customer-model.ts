import { z } from 'zod';
import { customerEvents } from '../../src/core/shop/customer-events.js';
import { code, type Regions, table } from './markdown.js';

const { registered, consentGiven, tagged, orderPlaced, orderCorrected, orderItemized } = customerEvents;
const address = registered.shape.address.unwrap();
const item = orderItemized.shape.items.element;

/** Schemas that the page explains in words, by the name that it gives them. */
const TYPE_NAMES = new Map<z.core.$ZodType, string>([
  [registered.shape.email.unwrap(), 'email address'],
  [registered.shape.phone.unwrap(), 'phone number'],
  [consentGiven.shape.purpose, 'label'],
  [tagged.shape.tag, 'tag'],
  [customerEvents.traitsChanged.shape.traits, 'values by name, or `null` to delete a trait'],
  [orderPlaced.shape.total, 'money'],
  [orderCorrected.shape.total, 'money difference'],
  [customerEvents.cancellationCorrected.shape.reopened.unwrap(), '`true`'],
  [address, '[address](#address)'],
  [address.shape.country, 'ISO 3166-1 country code, such as `FR`'],
  [orderItemized.shape.items, 'list of [items](#items-of-an-order)'],
  [item.shape.price.unwrap(), 'money, for one unit'],
]);

export function customerModelRegions(): Regions {
  const events = Object.entries(customerEvents).map(([name, schema]) => [
    code(name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)),
    fieldsOf(schema)
      .map(([field, type]) => `${field}: ${type}`)
      .join('<br>'),
  ]);
  return {
    events: table(['event', 'data'], events),
    address: table(['field', 'type'], fieldsOf(address)),
    item: table(['field', 'type'], fieldsOf(item)),
  };
}

function fieldsOf({ shape }: z.ZodObject): string[][] {
  return Object.entries(shape).map(([name, schema]) =>
    schema instanceof z.ZodOptional
      ? [code(`${name}?`), typeOf(name, schema.unwrap())]
      : [code(name), typeOf(name, schema)],
  );
}

function typeOf(field: string, schema: z.core.$ZodType): string {
  const name = TYPE_NAMES.get(schema);
  if (name !== undefined) return name;
  if (schema instanceof z.ZodNullable) return `${typeOf(field, schema.unwrap())}, or \`null\` to delete it`;
  if (schema instanceof z.ZodString && schema.maxLength !== null) return `text(${schema.maxLength})`;
  if (schema instanceof z.ZodNumber) {
    const [min, max] = [schema.minValue, schema.maxValue].map((bound) => bound?.toLocaleString('en'));
    return `${schema.format === 'safeint' ? 'integer' : 'number'} from ${min} to ${max}`;
  }
  throw new Error(`the type of the field '${field}' has no name: add it to TYPE_NAMES`);
}
