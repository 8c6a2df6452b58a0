import { testRaftRollingUpgrade } from './raft-rolling-upgrade.js';

testRaftRollingUpgrade('first');
