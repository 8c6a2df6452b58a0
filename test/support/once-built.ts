import { RingfoldError } from '../../src/core/errors.js';

/**
 * Repeats a call while a view that it needs is being built, as a client does. A node waits only two seconds for a build,
 * and a busy machine can take longer. Every other error fails the test.
 */
export async function onceBuilt<Result>(call: () => Result | Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await call();
    } catch (thrown) {
      if (RingfoldError.from(thrown).details.isBeingBuilt === undefined) throw thrown;
    }
  }
}
