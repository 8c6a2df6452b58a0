/** Catches whatever matches at a port until the story ends it. A story asserts on `caught` that it reached the place. */
export class Trap<Item> {
  readonly caught: Item[] = [];
  private readonly matches: (item: Item) => boolean;
  private readonly waiting: (() => void)[] = [];
  private isSet = true;

  constructor(matches: (item: Item) => boolean) {
    this.matches = matches;
  }

  get hasCaught(): boolean {
    return this.caught.length > 0;
  }

  /** Catches nothing more, but keeps what it holds. */
  disarm(): void {
    this.isSet = false;
  }

  /** Catches nothing more, and lets what it holds go on, in order. */
  end(): void {
    this.disarm();
    for (const resume of this.waiting.splice(0)) resume();
  }

  /** For ports: returns whether the item was caught. If so, `end` calls `resume`. */
  catches(item: Item, resume?: () => void): boolean {
    if (!this.isSet || !this.matches(item)) return false;
    this.caught.push(item);
    if (resume !== undefined) this.waiting.push(resume);
    return true;
  }
}

/** The traps of one kind at one port. The oldest one that matches gets the item. */
export class Traps<Item> {
  private readonly traps: Trap<Item>[] = [];

  add(matches: (item: Item) => boolean): Trap<Item> {
    const trap = new Trap(matches);
    this.traps.push(trap);
    return trap;
  }

  catches(item: Item, resume?: () => void): boolean {
    return this.traps.some((trap) => trap.catches(item, resume));
  }

  /** Resolves when no trap holds the item. */
  pass(item: Item): Promise<void> {
    return new Promise((resolve) => {
      if (!this.catches(item, resolve)) resolve();
    });
  }
}
