/**
 * Each use of a feature level that does not refuse is a second behaviour, which every later version must keep and test.
 * These lists make a new one a visible choice.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import type { FEATURE_LEVELS } from '../../src/core/feature-levels.js';
import { levelUses } from './level-uses.js';

type UsesByFlag = { [Flag in keyof typeof FEATURE_LEVELS]?: number };

const SOURCE = join(import.meta.dirname, '../../src');
const ADVICE =
  'below its level, a new feature must refuse: use `requireLevel` or `needs`. ' +
  'If an old call must behave as it did, count the use in OLD_BEHAVIOURS. Count a refusal with its own error in ' +
  'OTHER_REFUSALS, and a use that names no flag in WITHOUT_FLAG. The numbers below are the sums of these lists';

/** Below the flag's level, these uses keep an old behaviour. */
const OLD_BEHAVIOURS: UsesByFlag = {
  accounts: 2,
  addressHandovers: 2,
  addressOptOuts: 3,
  appendChecks: 2,
  billingNames: 2,
  buildSurveys: 2,
  consentMarks: 1,
  consentSources: 1,
  consumerFilters: 2,
  customerValues: 1,
  declaredHistory: 1,
  definitionLeases: 1,
  deletedEmails: 1,
  deletionCauses: 1,
  directWrites: 1,
  diskWitnesses: 3,
  eagerIndexes: 2,
  foldFingerprints: 2,
  historyMarks: 1,
  importedEvents: 4,
  journal: 1,
  keptTags: 3,
  keptVersions: 5,
  ledger: 2,
  liftings: 5,
  lookupRuns: 1,
  meanings: 2,
  namedClaims: 1,
  namesakes: 2,
  normalKeys: 1,
  orderTimes: 2,
  orderTombstones: 2,
  partialAddresses: 1,
  partitionSplits: 2,
  personScans: 1,
  profiles: 3,
  provisionalLinks: 4,
  readings: 1,
  readLeases: 1,
  refusedWrites: 2,
  removalGuards: 3,
  removalRecords: 3,
  removedSales: 9,
  reservedAggregates: 7,
  retention: 1,
  rowBackups: 3,
  saleMarks: 3,
  searchRuns: 1,
  segmentModels: 3,
  segments: 2,
  sharedRepositories: 1,
  shortCheckpoints: 1,
  stampedAppends: 1,
  standIns: 1,
  statedTags: 1,
  storedLosses: 1,
  totalRuns: 1,
  unconfirmedLinks: 1,
  views: 1,
  visitorExpiry: 2,
  webhooks: 1,
  webhookSites: 1,
  writeAheadLog: 1,
  zonesBeforeBalance: 3,
};

/** These uses refuse, through a table or with an error of their own. */
const OTHER_REFUSALS: UsesByFlag = {
  consumerFilters: 1,
  consumerStates: 1,
  crawlerFilters: 1,
  declaredHistory: 1,
  importedEvents: 1,
  knownPersons: 1,
  ledger: 3,
  meanings: 1,
  memberLookups: 1,
  narrowRights: 1,
  orderItems: 2,
  partialAddresses: 1,
  profiles: 2,
  refundCorrections: 1,
  refusedWrites: 1,
  reservedAggregates: 1,
  restoredHistories: 1,
  reversals: 1,
  webhooks: 1,
};

/** By file: uses that name no flag, such as a comparison with a parameter, a constant or another node's level. */
const WITHOUT_FLAG = {
  'access-reports.ts': 1,
  'apply-command.ts': 7,
  'built-in-versions.ts': 2,
  'build-survey.ts': 1,
  'change-access.ts': 1,
  'checkpoints-restore-plan.ts': 1,
  'cluster-membership.ts': 2,
  'coordinator.ts': 1,
  'customer-event-levels.ts': 1,
  'customer-writes.ts': 1,
  'definitions-lease.ts': 1,
  'definitions.ts': 2,
  'dispatch.ts': 1,
  'event-consumer.ts': 1,
  'event-levels.ts': 1,
  'feature-levels.ts': 2,
  'find-customers-by-index.ts': 1,
  'findings.ts': 3,
  'identity-calls.ts': 1,
  'identity-file.ts': 1,
  'key-queries.ts': 1,
  'member-health-monitor.ts': 1,
  'node.ts': 1,
  'older-command.ts': 1,
  'postgres-admin.ts': 2,
  'postgres-catalog.ts': 2,
  'profile-streams.ts': 1,
  'raft-admin.ts': 2,
  'raft-catalog.ts': 1,
  'related-customers.ts': 2,
  'restore-history.ts': 1,
  'retention-job.ts': 1,
  'shop-hooks.ts': 1,
  'unfinished-sales-job.ts': 1,
  'upgrade.ts': 2,
  'vendor-number-lookup.ts': 1,
  'view-deriver.ts': 2,
  'view-track.ts': 1,
};

it('each use of a feature level refuses, or is listed', () => {
  const found: Record<string, number> = {};
  for (const path of readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })) {
    if (!path.endsWith('.ts')) continue;
    for (const name of levelUses(basename(path), readFileSync(join(SOURCE, path), 'utf8')))
      found[name] = (found[name] ?? 0) + 1;
  }
  const listed: Record<string, number> = { ...OLD_BEHAVIOURS, ...WITHOUT_FLAG };
  for (const [flag, count] of Object.entries(OTHER_REFUSALS)) listed[flag] = (listed[flag] ?? 0) + count;
  expect(found, ADVICE).toEqual(listed);
});

it.each([
  ['if (catalog.featureLevel < FEATURE_LEVELS.ledger) return;', ['ledger']],
  ['if (FEATURE_LEVELS.ledger > catalog.featureLevel) return;', ['ledger']],
  ['const index = { fromLevel: FEATURE_LEVELS.ledger };', ['ledger']],
  ['const NEEDED = FEATURE_LEVELS.ledger; if (level >= NEEDED) write();', ['ledger', 'a.ts']],
  ['const { ledger } = FEATURE_LEVELS;', ['a.ts']],
  ["const needed = FEATURE_LEVELS['ledger'];", ['a.ts']],
  ["import { FEATURE_LEVELS as LEVELS } from './feature-levels.js';", ['a.ts']],
  ['if ((await client.featureLevel(options)) >= 8) write();', ['a.ts']],
  ['if ((record?.featureLevel ?? 0) === 8) write();', ['a.ts']],
  ['if (8 <= this.#catalog.featureLevel) write();', ['a.ts']],
  ['if (isInUse(index, catalog.featureLevel)) search();', ['a.ts']],
  ['const index = { fromLevel: 8 };', ['a.ts']],
  ["import { FEATURE_LEVELS } from './feature-levels.js'; // featureLevel < FEATURE_LEVELS.ledger", []],
  ["await catalog.requireLevel(FEATURE_LEVELS.ledger, 'keep reports');", []],
  ["checkFeatureLevel(featureLevel(), FEATURE_LEVELS.ledger, 'keep reports');", []],
  ["const row = { needs: [{ level: FEATURE_LEVELS.ledger, to: 'keep reports' }] };", []],
  ['const parts = { featureLevel: () => catalog.featureLevel };', []],
])('the check counts %j as %j', (source, names) => {
  expect(levelUses('a.ts', source)).toEqual(names);
});
