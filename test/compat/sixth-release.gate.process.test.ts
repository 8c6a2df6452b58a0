import { testPostgresRollingUpgrade } from './postgres-rolling-upgrade.js';
import { testReleasedShop } from './released-shop.js';

await testReleasedShop('sixth');
testPostgresRollingUpgrade('sixth');
