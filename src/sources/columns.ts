import { plainWord } from './labels-and-booleans.js';
import type { Mapping } from './mapping.js';

/** A column, or a list of columns of which the first with a value is used. */
export type Names = string | readonly string[];

/** Finds the cells of a row by the names that a mapping has for columns. */
export class Columns {
  readonly names: readonly string[];
  readonly #aliases: Readonly<Record<string, Names>>;
  readonly #places = new Map<string, number>();
  readonly #found = new Map<string, readonly number[]>();

  constructor(names: readonly string[], { columns }: Pick<Mapping, 'columns'>) {
    this.names = names;
    this.#aliases = columns;
    for (const [at, name] of names.entries()) {
      const word = headerWord(name);
      if (word !== '' && !this.#places.has(word)) this.#places.set(word, at);
    }
  }

  /** Returns the positions of the named column, or of all headers for which the name is an alias. */
  placesOf(name: string): readonly number[] {
    let places = this.#found.get(name);
    if (places === undefined) {
      const headers = Object.hasOwn(this.#aliases, name) ? [this.#aliases[name]!].flat() : [name];
      places = [...new Set(headers.flatMap((header) => this.#places.get(headerWord(header)) ?? []))];
      this.#found.set(name, places);
    }
    return places;
  }

  /** @param names alternatives, of which one is enough */
  has(names: Names): boolean {
    return [names].flat().some((name) => this.placesOf(name).length > 0);
  }
}

const HEADERS_REMEMBERED_MAX = 10_000;
const headerWords = new Map<string, string>();

/** Normalises a header. The result is cached, because every JSON record repeats nearly the same field names. */
function headerWord(header: string): string {
  let word = headerWords.get(header);
  if (word === undefined) {
    if (headerWords.size === HEADERS_REMEMBERED_MAX) headerWords.clear();
    word = plainWord(header);
    headerWords.set(header, word);
  }
  return word;
}
