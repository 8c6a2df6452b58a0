/** After so long the next command begins anyway: the one before it may be waiting for it. */
const TURN_MS_MAX = 2_000;

/** Lets the commands of a stream run one after the other. This saves conflicts; expected versions keep it correct. */
export class StreamTurns {
  private readonly lastEnds = new Map<string, Promise<void>>();

  /** Resolves when it is the caller's turn, with the function that ends it. */
  async take(streamName: string): Promise<() => void> {
    const before = this.lastEnds.get(streamName);
    let passOn = () => {};
    const ended = new Promise<void>((resolve) => {
      passOn = resolve;
    });
    this.lastEnds.set(streamName, ended);
    await before;
    const end = () => {
      clearTimeout(timer);
      if (this.lastEnds.get(streamName) === ended) this.lastEnds.delete(streamName);
      passOn();
    };
    const timer = setTimeout(end, TURN_MS_MAX);
    return end;
  }
}

/** The turns that one session has, or waits for. */
export class SessionTurns {
  private readonly turns: StreamTurns;
  private readonly taken = new Map<string, Promise<() => void>>();

  constructor(turns: StreamTurns) {
    this.turns = turns;
  }

  async take(streamName: string): Promise<void> {
    if (!this.taken.has(streamName)) this.taken.set(streamName, this.turns.take(streamName));
    await this.taken.get(streamName);
  }

  end(streamName: string): void {
    void this.taken.get(streamName)?.then((end) => end());
    this.taken.delete(streamName);
  }

  endAll(): void {
    for (const streamName of this.taken.keys()) this.end(streamName);
  }
}
