import { testPostgresRollingUpgrade } from './postgres-rolling-upgrade.js';
import { testReleasedShop } from './released-shop.js';

await testReleasedShop('fourth');
testPostgresRollingUpgrade('fourth');
