import { RELEASE_OF_PREVIOUS_LEVEL } from '../support/releases.js';
import { testRaftRollingUpgrade } from './raft-rolling-upgrade.js';

testRaftRollingUpgrade(RELEASE_OF_PREVIOUS_LEVEL);
