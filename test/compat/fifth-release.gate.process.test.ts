import { testPostgresRollingUpgrade } from './postgres-rolling-upgrade.js';
import { testRaftRollingUpgrade } from './raft-rolling-upgrade.js';
import { testReleasedShop } from './released-shop.js';

await testReleasedShop('fifth');
testRaftRollingUpgrade('fifth');
testPostgresRollingUpgrade('fifth');
