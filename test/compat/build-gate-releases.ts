/** `.ci/run` runs this before the gate's tests. A release that is missing here is built by the first test that needs it. */
import { builtRelease } from '../support/release-builds.js';

await Promise.all((['fourth', 'fifth', 'sixth'] as const).map(builtRelease));
