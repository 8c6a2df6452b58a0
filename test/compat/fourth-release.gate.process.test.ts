import { testPostgresRollingUpgrade } from './postgres-rolling-upgrade.js';
import { testRaftRollingUpgrade } from './raft-rolling-upgrade.js';
import { testReleasedShop } from './released-shop.js';

await testReleasedShop('fourth');
testRaftRollingUpgrade('fourth');
testPostgresRollingUpgrade('fourth');
