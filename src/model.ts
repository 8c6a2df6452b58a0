/** `ringfold/model`. Its tests stop a looping function where `node:vm` exists, and it also loads where that does not. */

import { RememberingGuard } from './adapters/loops/remembering-guard.js';
import { Timeouts } from './adapters/loops/timeouts.js';
import { checkGuardedProjection } from './core/model/check-projection.js';
import { guardedGiven } from './core/model/given-when-then.js';
import type * as pure from './core/model/index.js';
import type { LoopGuard } from './core/model/loop-guard.js';

export * from './core/model/index.js';

/** Tests an aggregate without a node: `given(cart, history).when(event).then(state)`. See docs/guides/test-a-model.md. */
export const given: typeof pure.given = (aggregate, history, options) =>
  guardedGiven(guardOfTest(), aggregate, history, options);

/** Runs a projection in a test, and returns the total of each key. See docs/guides/test-a-model.md. */
export const checkProjection: typeof pure.checkProjection = (projection, events) =>
  checkGuardedProjection(guardOfTest(), projection, events);

/** Each test has a guard of its own, because another test may define a function of the same name. */
function guardOfTest(): LoopGuard | undefined {
  return Timeouts.areSupported() ? new RememberingGuard(new Timeouts(), { hasRests: false }) : undefined;
}
