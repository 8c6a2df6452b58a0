/** Compact forms of what a count keeps for each person. As objects, 500,000 persons would fill a small heap. */
import { hash } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { Figures } from './sort-order.js';

const CHUNK_PERSONS = 1024;
/** The number of hash tables in a `PackedIdSet`. They are resized one at a time, which keeps each pause short. */
const ID_TABLES = 256;

/** The result is copied, because zlib returns a part of a larger buffer. */
function compressed(content: string | Float64Array): Uint8Array {
  return new Uint8Array(deflateRawSync(content, { level: 1 }));
}

export class PackedTexts {
  readonly #json: Uint8Array;

  constructor(texts: readonly string[]) {
    this.#json = compressed(JSON.stringify(texts));
  }

  get sizeBytes(): number {
    return this.#json.length;
  }

  unpack(): string[] {
    return parseJsonBytes<string[]>(inflateRawSync(this.#json));
  }
}

interface Chunk {
  /** For each person: the id and the currencies. */
  readonly texts: PackedTexts;
  /** For each person: orders, the last order's time, the number of currencies, and three sums for each. NaN is absent. */
  readonly numbers: Uint8Array;
}

export class PackedFigures {
  length = 0;
  sizeBytes = 0;
  readonly #chunks: Chunk[] = [];
  #latest: Figures[] = [];

  push(figures: Figures): void {
    this.length++;
    if (this.#latest.push(figures) < CHUNK_PERSONS) return;
    const chunk = pack(this.#latest);
    this.#chunks.push(chunk);
    this.sizeBytes += chunk.texts.sizeBytes + chunk.numbers.byteLength;
    this.#latest = [];
  }

  *chunks(): Generator<readonly Figures[]> {
    for (const chunk of this.#chunks) yield unpack(chunk);
    yield this.#latest;
  }
}

function pack(persons: readonly Figures[]): Chunk {
  const texts: string[] = [];
  const numbers: number[] = [];
  for (const { id, orders, lastOrderAtMs = Number.NaN, spend = [] } of persons) {
    texts.push(id);
    numbers.push(orders, lastOrderAtMs, spend.length);
    for (const { currency, orderedMinor, paidMinor, netSalesMinor = Number.NaN } of spend) {
      texts.push(currency);
      numbers.push(orderedMinor, paidMinor, netSalesMinor);
    }
  }
  return { texts: new PackedTexts(texts), numbers: compressed(Float64Array.from(numbers)) };
}

function unpack(chunk: Chunk): Figures[] {
  const texts = chunk.texts.unpack();
  const numbers = new Float64Array(new Uint8Array(inflateRawSync(chunk.numbers)).buffer);
  let [atText, atNumber] = [0, 0];
  const text = () => texts[atText++]!;
  const number = () => numbers[atNumber++]!;
  const optional = () => {
    const value = number();
    return Number.isNaN(value) ? undefined : value;
  };
  const persons: Figures[] = [];
  while (atText < texts.length) {
    const [id, orders, lastOrderAtMs] = [text(), number(), optional()];
    const spend = [];
    for (let left = number(); left > 0; left--)
      spend.push({
        currency: text(),
        orderedMinor: number(),
        paidMinor: number(),
        netSalesMinor: optional(),
      });
    persons.push({ id, orders, lastOrderAtMs, spend });
  }
  return persons;
}

/** A set of 72-bit digests. Two of 10 million ids have the same digest with a probability of 1 in 100 million. */
export class PackedIdSet {
  /** The last byte of a digest chooses the table. */
  readonly #tables = Array.from({ length: ID_TABLES }, () => new DigestTable());

  get sizeBytes(): number {
    return this.#tables.reduce((sum, table) => sum + table.sizeBytes, 0);
  }

  has(id: string): boolean {
    const { table, digest } = this.#placeOf(id);
    return table.has(digest);
  }

  add(id: string): void {
    const { table, digest } = this.#placeOf(id);
    table.add(digest);
  }

  #placeOf(id: string) {
    const hex = hash('sha256', id);
    return {
      table: this.#tables[Number.parseInt(hex.slice(16, 18), 16)]!,
      digest: BigInt(`0x${hex.slice(0, 16)}`) || 1n,
    };
  }
}

class DigestTable {
  /** Zero marks a free slot. At least a quarter of the slots are free. */
  #slots = new BigUint64Array(16);
  #size = 0;

  get sizeBytes(): number {
    return this.#slots.byteLength;
  }

  has(digest: bigint): boolean {
    return this.#slots[this.#slotOf(digest)] !== 0n;
  }

  add(digest: bigint): void {
    this.#put(digest);
    if (++this.#size <= 0.75 * this.#slots.length) return;
    const digests = this.#slots;
    this.#slots = new BigUint64Array(2 * digests.length);
    for (const known of digests) if (known !== 0n) this.#put(known);
  }

  #put(digest: bigint): void {
    this.#slots[this.#slotOf(digest)] = digest;
  }

  #slotOf(digest: bigint): number {
    const slots = this.#slots;
    let at = Number(digest >> 32n) % slots.length;
    while (slots[at] !== 0n && slots[at] !== digest) at = (at + 1) % slots.length;
    return at;
  }
}
