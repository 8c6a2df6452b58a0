/** Traits in CSV files, for the command line and the console. */

/** @limit segments Names of traits that get a column each in an export. All traits are in one column, as JSON. */
export const TRAIT_COLUMNS_MAX = 200;

type Traits = Readonly<Record<string, unknown>>;

export class TraitColumns {
  readonly #names = new Set<string>();

  add(names: readonly string[]): void {
    for (const name of names) if (!this.isFull) this.#names.add(name);
  }

  /** There are too many names for a column each, so further ones change nothing. */
  get isFull(): boolean {
    return this.#names.size > TRAIT_COLUMNS_MAX;
  }

  /** The column headers. The prefix `traits.` keeps a trait such as `email` apart from the built-in column. */
  get heads(): string[] {
    return this.isFull ? ['traits'] : [...this.#names].map((name) => `traits.${name}`);
  }

  cellsOf(traits: Traits | undefined): (string | number)[] {
    const own = new Map(Object.entries(traits ?? {}));
    const values = this.isFull ? [traits] : [...this.#names].map((name) => own.get(name));
    return values.map((value = '') =>
      typeof value === 'string' || typeof value === 'number' ? value : JSON.stringify(value),
    );
  }
}
