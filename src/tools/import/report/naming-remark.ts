import { shorten } from '../../../lib/shorten.js';
import type { Remark } from '../../../sources/remark.js';

const NAMES_SHOWN_MAX = 12;
const NAME_LENGTH_MAX = 50;

/** A remark that lists the columns or fields that it is about. It collects their names, so imports cannot share one. */
export class NamingRemark {
  readonly #names = new Set<string>();
  readonly #remark: Remark;

  constructor(code: string, text: (count: number, names: string) => string) {
    this.#remark = { code, text: (count) => text(count, this.#listed()) };
  }

  about(name: string): Remark {
    if (this.#names.size <= NAMES_SHOWN_MAX) this.#names.add(name);
    return this.#remark;
  }

  #listed(): string {
    return [...this.#names]
      .map((name, at) => (at < NAMES_SHOWN_MAX ? `"${shorten(name, NAME_LENGTH_MAX)}"` : '…'))
      .join(', ');
  }
}
