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
    const before = this.#byCode.get(remark.code);
    const counted = {
      remark,
      count: 0,
      sums: new MoneySums(),
      firstLine: lineNumber,
      firstCustomerId: customerId,
      ...before,
    };
    // Batches are answered in any order.
    if (lineNumber < counted.firstLine)
      Object.assign(counted, { firstLine: lineNumber, firstCustomerId: customerId });
    counted.count++;
    counted.sums.add(events);
    this.#byCode.set(remark.code, counted);
  }

  get all(): CountedRemark[] {
    return [...this.#byCode.values()].sort((a, b) => a.firstLine - b.firstLine);
  }
}
