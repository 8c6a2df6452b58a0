/**
 * Conditions, and the decisions that rest on them, are synchronous functions of facts that are in memory. A function
 * that meets a fact which is not there throws. Its caller fetches the fact, and calls the function again.
 */

/** It is no `Error`, because it is thrown often, and a stack trace would cost more than most evaluations. */
export class MissingFact {
  /** Says in a debugger or a failed test what is missing. */
  readonly name: unknown;
  /** Resolves when the fact is there. Undefined if these facts cannot get it, so that the work needs a reading. */
  readonly fetched: Promise<void> | undefined;

  constructor(name: unknown, fetched?: Promise<void>) {
    this.name = name;
    this.fetched = fetched;
  }
}

/**
 * Runs `work` until it has all its facts, so it must change nothing before its last one. Each missing fact
 * repeats the work so far, so a loop over a person's customers must be one fact.
 * @throws MissingFact if a fact cannot be fetched
 */
export async function withFacts<Result>(work: () => Result): Promise<Result> {
  for (;;) {
    try {
      return work();
    } catch (thrown) {
      if (!(thrown instanceof MissingFact) || thrown.fetched === undefined) throw thrown;
      await thrown.fetched;
    }
  }
}

/** As `withFacts`, but without a promise if no fact is missing. */
export function withFactsAtOnce<Result>(work: () => Result): Result | Promise<Result> {
  try {
    return work();
  } catch (thrown) {
    if (!(thrown instanceof MissingFact) || thrown.fetched === undefined) throw thrown;
    return thrown.fetched.then(() => withFacts(work));
  }
}

/** Turns a fact that could not be fetched into undefined. */
export function unlessMissing(thrown: unknown): undefined {
  if (!(thrown instanceof MissingFact)) throw thrown;
  return undefined;
}

/** Facts that are fetched when they are first asked for. A fact whose fetch has failed throws that error from then on. */
export class FetchedFacts<Key = string> {
  readonly #answers = new Map<Key, () => unknown>();

  /** @throws MissingFact until `fetch` has ended */
  get<Fact>(key: Key, fetch: () => Promise<Fact>): Fact {
    if (!this.#answers.has(key)) {
      const fetched = fetch().then(
        (fact) => void this.#answers.set(key, () => fact),
        (error) => void this.#answers.set(key, throwing(error)),
      );
      this.#answers.set(key, throwing(new MissingFact(key, fetched)));
    }
    return this.#answers.get(key)!() as Fact;
  }

  forget(key: Key): void {
    this.#answers.delete(key);
  }
}

function throwing(thrown: unknown): () => never {
  return () => {
    throw thrown;
  };
}
