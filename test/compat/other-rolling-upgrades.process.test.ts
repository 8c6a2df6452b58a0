import { RELEASE_OF_PREVIOUS_LEVEL } from '../support/releases.js';
import { testRaftRollingUpgrade } from './raft-rolling-upgrade.js';

for (const name of ['first', 'fourth', 'fifth', 'sixth'] as const)
  if (name !== RELEASE_OF_PREVIOUS_LEVEL) testRaftRollingUpgrade(name);
