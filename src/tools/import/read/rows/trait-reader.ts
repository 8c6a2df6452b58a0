import { counted } from '../../../../lib/text/printable.js';
import { shorten } from '../../../../lib/text/shorten.js';
import { decimalSignOf } from '../../../../sources/amounts.js';
import { textOf } from '../../../../sources/cells.js';
import type { DateOrder, DecimalSign } from '../../../../sources/date-and-decimal-formats.js';
import { dateOrderOf } from '../../../../sources/dates.js';
import type { Remark } from '../../../../sources/remark.js';
import {
  holdsQuantities,
  looksLikeNumber,
  type TraitCell,
  type TraitSpelling,
  traitInCell,
} from './trait-cells.js';

const SHOWN_MAX = 40;
const KIND_WORDS = { number: 'numbers', date: 'dates', text: 'text' } as const;

/** Reads the cells of one trait, and reports cells of another kind than the rest. */
export class TraitReader {
  /** The date order and the decimal sign that the cells of this column have shown. */
  order: DateOrder | undefined;
  decimal: DecimalSign | undefined;
  readonly #name: string;
  readonly #holdsQuantities: boolean;
  #first: { readonly kind: TraitCell['kind']; readonly text: string } | undefined;
  #currency: string | undefined;

  constructor(name: string) {
    this.#name = name;
    this.#holdsQuantities = holdsQuantities(name);
  }

  /** Infers the column's formats from a cell. Call it for a sample of the cells before `read`. */
  learn(cell: string): void {
    if (!this.#holdsQuantities || !/\d[.,/-]/.test(cell)) return;
    const text = textOf(cell);
    const order = this.order ?? dateOrderOf(text);
    if (order !== 'either') this.order = order;
    if (this.decimal === undefined && looksLikeNumber(text)) this.decimal = decimalSignOf(text);
  }

  /** Returns null for an empty cell. */
  read(cell: string, spelling: TraitSpelling, remarks: Remark[]): TraitCell['value'] | null {
    const read = traitInCell(this.#name, cell, spelling);
    if (read === null) return null;
    const { value, kind, currency, problem } = read;
    const text = shorten(textOf(cell), SHOWN_MAX);
    if (problem !== undefined) {
      remarks.push(unreadable(this.#name, text, problem));
      return value;
    }
    this.#first ??= { kind, text };
    const first = this.#first;
    if (kind !== first.kind) {
      const mix = `${KIND_WORDS[first.kind]} ("${first.text}") and ${KIND_WORDS[kind]} ("${text}")`;
      remarks.push({
        code: `mixed-trait:${this.#name}`,
        text: () =>
          `The trait "${this.#name}" mixes ${mix}. A comparison with a number or a date skips the other values. If you compare this trait, give its column one type.`,
      });
    }
    this.#currency ??= currency;
    if (currency !== undefined && currency !== this.#currency)
      remarks.push({
        code: `trait-currencies:${this.#name}`,
        text: () =>
          `The trait "${this.#name}" has amounts in ${this.#currency} and in ${currency}. It keeps only the numbers, unconverted. To compare them, convert the column to one currency.`,
      });
    return value;
  }
}

function unreadable(name: string, text: string, problem: string): Remark {
  return {
    code: `trait-kept-as-text:${name}`,
    text: (count) =>
      `${counted(count, 'value')} of the trait "${name}" stored as text: "${text}" ${problem}. Correct that, and import the file again.`,
  };
}
