/** `.ci/run` runs this before the gate's tests. Otherwise the first test that needs the release builds it. */
import { builtRelease } from '../support/release-builds.js';

await builtRelease();
