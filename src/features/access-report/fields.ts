/** Shows stored data of any shape, with times as times and money as money. */
import { isUtf8 } from 'node:buffer';
import {
  childNames,
  childOf,
  currencyOf,
  type Field,
  fieldLabel,
  inWords,
  isTime,
  rawText,
} from '../../core/display-fields.js';
import { UNDATED_AT_MS, UNDATED_TEXT } from '../../core/undated-time.js';
import { asBuffer, utf8Text } from '../../lib/binary/bytes.js';
import { parseKeepingDigits } from '../../lib/json/exact-json.js';
import { moneyText } from '../../lib/numbers/money.js';
import { momentText } from '../../lib/time/moment.js';
import { type Content, html } from './markup.js';

/** Longer JSON is shown as it is, because laying it out would block the node. */
const LAID_OUT_BYTES_MAX = 64 * 1024;

export function time(atMs: number | undefined): Content {
  if (atMs === undefined) return '';
  if (atMs === UNDATED_AT_MS) return UNDATED_TEXT;
  return html`<time>${momentText(Math.trunc(atMs))
    .replace('T', ' ')
    .replace(/(\.\d+)?Z$/, '')}</time>`;
}

export function parsed(json: Uint8Array): unknown {
  return parseKeepingDigits(utf8Text(json));
}

/** Renders stored bytes as fields if they are JSON, and otherwise as text or Base64. A value may hold any bytes. */
export function storedFields(bytes: Uint8Array): Content {
  if (!isUtf8(bytes)) return `Binary data, in Base64: ${asBuffer(bytes).toString('base64')}`;
  if (bytes.length === 0 || bytes.length > LAID_OUT_BYTES_MAX) return utf8Text(bytes);
  try {
    return fields(parsed(bytes));
  } catch {
    return utf8Text(bytes);
  }
}

export function fields(value: unknown): Content {
  return contentOf({ path: [], value });
}

function contentOf(field: Field): Content {
  const children = childNames(field).map((name) => childOf(field, name));
  if (children.length === 0) return leaf(field);
  if (Array.isArray(field.value))
    return html`<ul>${children.map((item) => html`<li>${contentOf(item)}</li>`)}</ul>`;
  const amount = childOf(field, 'amountMinor');
  if (children.length === 2 && currencyOf(amount) && currencyOf(amount) === childOf(field, 'currency').value)
    return leaf(amount);
  return html`<dl>${children.map((child) => html`<dt>${inWords(fieldLabel(child))}</dt><dd>${contentOf(child)}</dd>`)}</dl>`;
}

function leaf(field: Field): Content {
  const { value } = field;
  if (isTime(field)) return time(value as number);
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value === 'object' && Object.keys(value ?? {}).length === 0) return '–';
  const currency = currencyOf(field);
  return currency === undefined ? rawText(value) : moneyText(value as number, currency);
}
