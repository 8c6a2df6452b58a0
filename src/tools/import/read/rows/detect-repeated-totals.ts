import type Big from 'big.js';
import { BadLine } from '../../../../sources/bad-line.js';
import type { Names } from '../../../../sources/columns.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import type { Per } from '../../../../sources/mapping.js';

const LINE_HEADER = /line|item|\brow|position|extended|zeile|ligne/i;
const RECORD_HEADER = /order|invoice|grand|bestell|rechnung|commande|facture/i;
const QUANTITY_HEADER = /quantit|qty|units|menge|anzahl|cantidad|aantal/i;
const PRICE_HEADER = /price|cost|rate|preis|prix|precio|prezzo|prijs/i;
/** If this many records repeat one amount in all their rows, and none differs, the column is taken to be a total. */
const CONVINCING_RECORDS = 3;

interface Evidence {
  /** Records whose rows have different amounts. */
  differing: number;
  /** Records whose rows all have the same amount. The next two counts are among these. */
  equal: number;
  /** Records in which each row's amount is its quantity times its price. */
  products: number;
  /** Records whose rows differ in quantity or price, but not in the amount. */
  independent: number;
}

/** Infers from a whole file whether a column holds the amounts of lines, or a total that the rows repeat. */
export class AmountEvidence {
  readonly #amounts: readonly Names[];
  readonly #byColumn = new Map<string, Evidence>();

  constructor(amounts: readonly Names[]) {
    this.#amounts = [...new Map(amounts.map((names) => [`${names}`, names])).values()];
  }

  add(record: MappedRecord): void {
    for (const names of this.#amounts) {
      try {
        this.#weigh(record, names);
      } catch (thrown) {
        // The record is refused later, when it is mapped.
        if (!(thrown instanceof BadLine)) throw thrown;
      }
    }
  }

  /** Says whether the column has an amount per row or per record. Undefined if the file allows both readings. */
  perOf(column: string): Per | undefined {
    const evidence = this.#byColumn.get(column);
    if (evidence === undefined) return undefined;
    const { differing, equal, products, independent } = evidence;
    const isNamedLine = LINE_HEADER.test(column);
    const isNamedTotal = !isNamedLine && RECORD_HEADER.test(column);
    if (equal > 0 && products === equal) return 'row';
    if (isNamedTotal) return differing > equal ? undefined : 'record';
    if (differing > 0) return differing >= equal || isNamedLine ? 'row' : undefined;
    if (isNamedLine) return equal < CONVINCING_RECORDS ? 'row' : undefined;
    return independent > 0 || equal >= CONVINCING_RECORDS ? 'record' : undefined;
  }

  #weigh(record: MappedRecord, names: Names): void {
    const column = record.cells(names)?.column;
    const amounts = record.each(names, (text) => record.parseNumber(text, 0));
    if (column === undefined || amounts.length < 2 || amounts.every((amount) => amount.eq(0))) return;
    const evidence = this.#byColumn.get(column) ?? { differing: 0, equal: 0, products: 0, independent: 0 };
    this.#byColumn.set(column, evidence);
    if (!areEqual(amounts)) {
      evidence.differing++;
      return;
    }
    evidence.equal++;
    const [quantities = [], prices = []] = [QUANTITY_HEADER, PRICE_HEADER].map((header) => {
      const name = record.columns.names.find((other) => other !== column && header.test(other));
      return record.each(name ?? [], (text) => record.parseNumber(text));
    });
    const isProduct = (amount: Big, at: number) =>
      prices[at]
        ?.times(quantities[at] ?? 1)
        .round(2)
        .eq(amount);
    if (amounts.every(isProduct)) evidence.products++;
    else if (!areEqual(quantities) || !areEqual(prices)) evidence.independent++;
  }
}

function areEqual(numbers: readonly Big[]): boolean {
  return numbers.every((number) => number.eq(numbers[0]!));
}
