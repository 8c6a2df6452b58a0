/** Every entrance offers every call of the table, or an exemption says why it does not. */
import { beforeAll, describe, expect, it } from 'vitest';
import { CALLS, type CallName } from '../../src/api/calls.js';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import { type Entrance, offeredCalls } from './offered-calls.js';

interface Exemption {
  readonly calls: readonly CallName[];
  readonly reason: string;
}

const DIRECTORY: Exemption = {
  calls: ['listPersons', 'search'],
  reason: 'They serve the console. Programs and scripts have indexes, segments and SQL for these questions.',
};

const CONSUMER_STATES: Exemption = {
  calls: ['getConsumerStates'],
  reason: 'A handler gets its own state, and the access report has all of them.',
};

const IMPORTS: Exemption = {
  calls: ['checkAppends'],
  reason: 'It serves `ringfold import`, which uses the Node.js client.',
};

const EXEMPTIONS: Record<Entrance, readonly Exemption[]> = {
  http: [
    IMPORTS,
    { calls: ['watchRoutes'], reason: 'A caller over HTTP does not route: any node forwards its request.' },
    {
      calls: ['getReadableModel'],
      reason: 'Its fingerprints are for the local copy of `ringfold sql`. HTTP has /v1/model and /v1/me.',
    },
    {
      calls: ['takeEvents', 'finishEvents'],
      reason: 'A consumer needs a client that keeps its session alive. HTTP has the feed.',
    },
    {
      calls: [
        'export',
        'restore',
        'restoreBackup',
        'snapshot',
        'beginBackup',
        'readBackup',
        'keepBackup',
        'endBackup',
        'recordBackup',
      ],
      reason:
        'They are steps of the commands that export, back up and restore, which write and read the files.',
    },
    { calls: ['watchTopology', 'watchMembers'], reason: 'The console polls /v1/cluster instead.' },
    {
      calls: [
        'listAccounts',
        'changeAccess',
        'upgrade',
        'movePartition',
        'setReplicationFactor',
        'dismissWebhookLoss',
        'acceptWebhookSites',
      ],
      reason: 'The console has no page for them. Operators use the command line.',
    },
  ],
  node: [DIRECTORY, CONSUMER_STATES],
  python: [
    IMPORTS,
    DIRECTORY,
    CONSUMER_STATES,
    {
      calls: Object.keys(CONTROL_CALLS) as CallName[],
      reason: 'The client is for applications, and does not connect to the control port.',
    },
    {
      calls: ['export', 'restore', 'restoreBackup', 'getReadableModel'],
      reason: 'They serve the commands for exports, backups and SQL, which use the Node.js client.',
    },
    {
      calls: ['takeEvents', 'finishEvents', 'listConsumers', 'changeConsumer'],
      reason: 'The client runs no consumers. Python programs subscribe, or run under `ringfold tail --exec`.',
    },
    {
      calls: [
        'link',
        'unlink',
        'changeIdentifier',
        'listRefusals',
        'removePerson',
        'readPerson',
        'explainPerson',
        'getAccessReport',
      ],
      reason:
        'An application needs `identify` and `person`. Staff review and correct persons in the console.',
    },
  ],
  commands: [
    DIRECTORY,
    CONSUMER_STATES,
    { calls: ['listOrders'], reason: '`ringfold sql` has the table `orders`.' },
    {
      calls: ['watchTopology', 'watchMembers'],
      reason: 'Commands poll the lists of members and partitions instead.',
    },
  ],
};

const NAMES = Object.keys(CALLS) as CallName[];

let offered: ReturnType<typeof offeredCalls>;
beforeAll(() => {
  offered = offeredCalls();
});

describe.each(Object.keys(EXEMPTIONS) as Entrance[])('the entrance %s', (entrance) => {
  const exempt = EXEMPTIONS[entrance].flatMap(({ calls }) => calls);

  it('offers every call that has no exemption', () => {
    const missing = NAMES.filter((name) => !offered[entrance].has(name) && !exempt.includes(name));
    expect(missing, 'offer these calls, or add an exemption with its reason').toEqual([]);
  });

  it('has no exemption for a call that it offers', () => {
    const outdated = exempt.filter((name) => offered[entrance].has(name));
    expect(outdated, 'delete the exemptions of these calls').toEqual([]);
  });
});

it('has at least one entrance for each call', () => {
  const entrances = Object.values(offered);
  expect(NAMES.filter((name) => !entrances.some((calls) => calls.has(name)))).toEqual([]);
});
