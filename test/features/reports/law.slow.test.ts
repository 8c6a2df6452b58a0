/**
 * The law of docs/reference/sales.md: a person's sums depend on the set of dated reports and links, and not on the
 * entrance, the order of arrival, repeats or concurrency. RINGFOLD_TEST_HISTORIES sets the number of histories.
 */
import { it } from 'vitest';
import { batches, runTrials } from './law/run-trials.js';

it.for(batches())('every reader gives the sums of histories $first to $last', async ({ first, last }) => {
  await runTrials(first, last);
});
