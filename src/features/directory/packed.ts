/** Compact forms of what a count keeps for each person. As objects, 500,000 persons would fill a small heap. */
import { createHash } from 'node:crypto';
import type { Figures } from './order.js';

const CHUNK_PERSONS = 1024;

export class PackedTexts {
  readonly #json: Buffer;

  constructor(texts: readonly string[]) {
    this.#json = Buffer.from(JSON.stringify(texts));
  }

  get sizeBytes(): number {
    return this.#json.length;
  }

  unpack(): string[] {
    return JSON.parse(this.#json.toString());
  }
}

interface Chunk {
  /** For each person: the id and the currencies. */
  readonly texts: PackedTexts;
  /** For each person: orders, the last order's time, the number of currencies, and three sums for each. NaN is absent. */
  readonly numbers: Float64Array;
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
  return { texts: new PackedTexts(texts), numbers: Float64Array.from(numbers) };
}

function unpack(chunk: Chunk): Figures[] {
  const texts = chunk.texts.unpack();
  let [atText, atNumber] = [0, 0];
  const text = () => texts[atText++]!;
  const number = () => chunk.numbers[atNumber++]!;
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

/** A hash table of 64-bit digests. Two of 500,000 ids have the same digest with a probability below 1 in 100 million. */
export class PackedIdSet {
  /** Zero marks a free slot. At least half of the slots are free. */
  #slots = new BigUint64Array(16);
  #size = 0;

  get sizeBytes(): number {
    return this.#slots.byteLength;
  }

  has(id: string): boolean {
    return this.#slots[this.#slotOf(digestOf(id))] !== 0n;
  }

  add(id: string): void {
    this.#put(digestOf(id));
    if (2 * ++this.#size <= this.#slots.length) return;
    const digests = this.#slots;
    this.#slots = new BigUint64Array(2 * digests.length);
    for (const digest of digests) if (digest !== 0n) this.#put(digest);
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

function digestOf(id: string): bigint {
  return createHash('sha256').update(id).digest().readBigUInt64BE() || 1n;
}
