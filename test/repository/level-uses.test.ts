/**
 * Each use of a feature level that does not refuse is a second behaviour, which must be kept and tested until the next release.
 * These lists make a new one a visible choice.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { FEATURE_LEVEL, FEATURE_LEVELS } from '../../src/core/feature-levels.js';
import { levelUses } from './level-uses.js';

type UsesByFlag = { [Flag in keyof typeof FEATURE_LEVELS]?: number };

const SOURCE = join(import.meta.dirname, '../../src');
const ADVICE =
  'below its level, a new feature must refuse: use `requireLevel` or `needs`. ' +
  'If an old call must behave as it did, count the use in OLD_BEHAVIOURS. Count a refusal with its own error in ' +
  'OTHER_REFUSALS, and a use that names no flag in WITHOUT_FLAG. The numbers below are the sums of these lists';

/** Below the flag's level, these uses keep an old behaviour. */
const OLD_BEHAVIOURS: UsesByFlag = {
  uniqueKeys: 4,
  evenReplicas: 2,
  countedTimes: 1,
  consentOrder: 1,
  recordedModel: 5,
  anyAggregate: 1,
  wholeSubscriptions: 1,
};

/** These uses refuse, through a table or with an error of their own. */
const OTHER_REFUSALS: UsesByFlag = {};

/** By file: uses that name no flag, such as a comparison with a parameter, a constant or another node's level. */
const WITHOUT_FLAG = {
  'apply-command.ts': 8,
  'cluster-membership.ts': 2,
  'cluster-status.ts': 1,
  'coordinator.ts': 1,
  'dispatch.ts': 1,
  'feature-levels.ts': 2,
  'findings.ts': 2,
  'identity-file.ts': 1,
  'known-cluster.ts': 1,
  'member-health-monitor.ts': 2,
  'node.ts': 1,
  'old-cluster.ts': 1,
  'older-command.ts': 1,
  'placement.ts': 1,
  'postgres-admin.ts': 2,
  'postgres-catalog.ts': 2,
  'postgres-engine.ts': 1,
  'raft-admin.ts': 2,
  'raft-catalog.ts': 1,
  'store-raise.ts': 5,
  'upgrade.ts': 3,
  'view-versions.ts': 1,
};

it('no flag is left from an earlier level', () => {
  const earlier = Object.entries<number>(FEATURE_LEVELS).filter(([, level]) => level !== FEATURE_LEVEL);
  expect(earlier, 'delete these flags, with the code for the levels below them').toEqual([]);
});

it('each use of a feature level refuses, or is listed', () => {
  const found: Record<string, number> = {};
  for (const path of readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })) {
    if (!path.endsWith('.ts')) continue;
    for (const name of levelUses(basename(path), readFileSync(join(SOURCE, path), 'utf8')))
      found[name] = (found[name] ?? 0) + 1;
  }
  const listed: Record<string, number> = { ...OLD_BEHAVIOURS, ...WITHOUT_FLAG };
  for (const [flag, count] of Object.entries<number>(OTHER_REFUSALS))
    listed[flag] = (listed[flag] ?? 0) + count;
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
  ['if (cluster.agreedLevel < PREVIOUS_LEVEL) raise();', ['a.ts']],
  ['const index = { fromLevel: 8 };', ['a.ts']],
  ["import { FEATURE_LEVELS } from './feature-levels.js'; // featureLevel < FEATURE_LEVELS.ledger", []],
  ["await catalog.requireLevel(FEATURE_LEVELS.ledger, 'keep reports');", []],
  ["checkFeatureLevel(featureLevel(), FEATURE_LEVELS.ledger, 'keep reports');", []],
  ["const row = { needs: [{ level: FEATURE_LEVELS.ledger, to: 'keep reports' }] };", []],
  ['const parts = { featureLevel: () => catalog.featureLevel };', []],
])('the check counts %j as %j', (source, names) => {
  expect(levelUses('a.ts', source)).toEqual(names);
});
