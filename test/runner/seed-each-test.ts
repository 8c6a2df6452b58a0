/** Runs before each test file. It seeds all property tests, and the ids of nodes in this process. */
import { basename } from 'node:path';
import * as fc from 'fast-check';
import { beforeEach, expect } from 'vitest';
import { RUN_SEED, seedIdsFor } from '../support/seeds.js';

fc.configureGlobal({ seed: RUN_SEED });
seedIdsFor(basename(expect.getState().testPath ?? ''));
beforeEach(({ task }) => seedIdsFor(task.fullTestName));
