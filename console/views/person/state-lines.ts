/** Turns a state of any model into the lines of a card. */
import {
  childNames,
  childOf,
  currencyOf,
  type Field,
  fieldLabel,
  fieldText,
  inWords,
  rawText,
} from '../../format.js';

export const NO_VALUE = '–';

export interface StateLine {
  readonly name: string;
  readonly path: readonly string[];
  readonly text: string;
}

/** Returns only the named fields of a state. A mask may have removed some. */
export function addedState(state: unknown, names: readonly string[]): object {
  return Object.fromEntries(Object.entries(Object(state)).filter(([name]) => names.includes(name)));
}

export function stateLines(state: unknown): StateLine[] {
  return rawText(state) === '{}' ? [] : linesOf({ path: [], value: state }, []);
}

/** An amount with its currency takes one line, and so does a list of plain values. */
function linesOf(field: Field, labels: readonly string[]): StateLine[] {
  const line = (text: string) => [{ name: inWords(labels.join(' ') || 'value'), path: field.path, text }];
  const children = childNames(field).map((name) => childOf(field, name));
  if (children.length === 0) return line(valueText(field));
  const isList = Array.isArray(field.value);
  if (isList && children.every(({ value }) => typeof value !== 'object'))
    return line(children.map(valueText).join(', '));
  const hasMoney = children.some(currencyOf);
  const shown = children.filter(({ path }) => !hasMoney || path.at(-1) !== 'currency');
  if (hasMoney && shown.length === 1 && fieldLabel(shown[0]!) === 'amount') return line(valueText(shown[0]!));
  return shown.flatMap((child, at) => linesOf(child, [...labels, isList ? `${at + 1}` : fieldLabel(child)]));
}

function valueText(field: Field): string {
  if (typeof field.value === 'boolean') return field.value ? 'Yes' : 'No';
  return ['null', '""', '[]', '{}'].includes(JSON.stringify(field.value)) ? NO_VALUE : fieldText(field);
}
