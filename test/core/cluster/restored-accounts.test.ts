import { expect, it } from 'vitest';
import { type Account, NO_RIGHTS } from '../../../src/core/access/account.js';
import { applyClusterCommand } from '../../../src/core/cluster/apply-command.js';
import { clusterAfter, FOUND } from '../../support/cluster-records.js';

function anOperator(name: string, digit: number, commonName = ''): Account {
  const tokens = [{ hash: String(digit).repeat(32), expiresAtMs: 0 }];
  return { name, rights: { ...NO_RIGHTS, operate: true }, tokens, commonName };
}

const own = anOperator('ops', 1, 'laptop');
const added = anOperator('app', 5);
const accounts = [
  anOperator('ops', 2),
  anOperator('token', 1),
  anOperator('certificate', 4, 'laptop'),
  added,
];

it.each([
  [12, [added, own]],
  // An old log must give the same record when it is replayed.
  [11, [own]],
])("at level %i, a restore adds no account that clashes with the cluster's own", (featureLevel, expected) => {
  const record = { ...clusterAfter(FOUND), featureLevel, accounts: [own] };
  const command = {
    kind: 'finish_restore',
    restoreId: 'r',
    atMs: 1,
    accounts,
    origins: [],
    folds: [],
  } as const;
  expect(applyClusterCommand(record, command, 2).record?.accounts).toEqual(expected);
});
