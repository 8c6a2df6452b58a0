import type { Remark } from '../../../sources/remark.js';
import type { NumberedAppend } from '../imported-append.js';
import { type MoneyEvent, MoneySums } from './money-sums.js';

export interface CountedRemark {
  readonly remark: Remark;
  count: number;
  readonly firstLine: number;
  readonly firstCustomerId: string;
  readonly sums: MoneySums;
}

/** Counts remarks by their codes. */
export class Remarks {
  readonly #byCode = new Map<string, CountedRemark>();

  /** @param events the events whose money the remark is about */
  add(
    remark: Remark,
    { lineNumber, customerId }: Pick<NumberedAppend, 'lineNumber' | 'customerId'>,
    events: readonly MoneyEvent[] = [],
  ): void {
    this.#count(remark, 1, lineNumber, customerId).add(events);
  }

  /** Adds up the remarks of several stages. */
  static merged(parts: readonly Remarks[]): CountedRemark[] {
    const merged = new Remarks();
    for (const { remark, count, firstLine, firstCustomerId, sums } of parts.flatMap((part) => part.all))
      merged.#count(remark, count, firstLine, firstCustomerId).addSums(sums);
    return merged.all;
  }

  #count(remark: Remark, count: number, firstLine: number, firstCustomerId: string): MoneySums {
    const counted = this.#byCode.get(remark.code) ?? {
      remark,
      count: 0,
      sums: new MoneySums(),
      firstLine,
      firstCustomerId,
    };
    // Keep the lowest line number, because batches are answered in any order.
    if (firstLine < counted.firstLine) Object.assign(counted, { remark, firstLine, firstCustomerId });
    counted.count += count;
    this.#byCode.set(remark.code, counted);
    return counted.sums;
  }

  get all(): CountedRemark[] {
    return [...this.#byCode.values()].sort((a, b) => a.firstLine - b.firstLine);
  }
}
