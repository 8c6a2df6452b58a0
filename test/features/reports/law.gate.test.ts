/**
 * The laws of docs/reference/sales.md and profiles.md: a person's sums, profile and consents depend on the set of dated
 * records and links. They do not depend on the way in, the order of arrival, repeats or concurrency.
 *
 * The test renders random histories as files, tracked messages and reports, and delivers them to one node. It then
 * compares `person`, segments and SQL with an oracle that shares no code with Ringfold. The thorough mode also runs on
 * PostgreSQL. The histories for profiles have families that share a phone number or a device. They have no shared email
 * addresses, undated lists, unlinks or removals.
 *
 * This file also runs the law of a shop's changes (law/changes), and the laws about persons of docs/reference/people.md
 * (law/people, law/years, law/opt-outs.ts). To try more histories, run:
 *
 * RINGFOLD_SEED=7 RINGFOLD_TEST_HISTORIES=400 npm run test:all -- test/features/reports/law.gate.test.ts
 */

import { it } from 'vitest';
import { STORIES } from './law/changes/generate-history.js';
import { CHANGES } from './law/changes/law.js';
import { checkMaskedSales } from './law/masked-sales.js';
import { OPT_OUTS } from './law/opt-outs.js';
import { PEOPLE } from './law/people/law.js';
import { PROFILES } from './law/profiles/law.js';
import { batches, runTrials } from './law/run-trials.js';
import { SALES } from './law/sales/law.js';
import { YEARS } from './law/years/law.js';

it.for(batches(10))('every reader gives the sums of histories $first to $last', async ({ first, last }) => {
  await runTrials(SALES, first, last, {}, checkMaskedSales);
});

it.for(batches(6))(
  'every reader gives the profiles of histories $first to $last',
  async ({ first, last }) => {
    await runTrials(PROFILES, first, last);
  },
);

it.for(batches(STORIES.length))(
  'the last word of a shop counts in histories $first to $last',
  async ({ first, last }) => {
    await runTrials(CHANGES, first, last, {}, checkMaskedSales);
  },
);

it.for(batches(6))(
  'the right people are mailed and erased in histories $first to $last',
  async ({ first, last }) => {
    await runTrials(PEOPLE, first, last);
  },
);

it.for(batches(3))('a no stays a no over the years in histories $first to $last', async ({ first, last }) => {
  await runTrials(YEARS, first, last);
});

it.for(batches(40))('an opt-out ends the mail in histories $first to $last', async ({ first, last }) => {
  await runTrials(OPT_OUTS, first, last);
});
