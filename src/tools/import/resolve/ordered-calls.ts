/** Calls that share a customer or an identifier run in file order, so that the result does not depend on timing. */
export class OrderedCalls {
  readonly #lastOf = new Map<unknown, Promise<unknown>>();

  /** Empty keys are ignored. If an earlier call with one of the keys fails, this one fails too. */
  run<Result>(keys: readonly unknown[], call: () => Promise<Result>): Promise<Result> {
    const result = Promise.all(keys.map((key) => this.#lastOf.get(key))).then(call);
    for (const key of keys.filter(Boolean)) this.#lastOf.set(key, result);
    return result;
  }
}
