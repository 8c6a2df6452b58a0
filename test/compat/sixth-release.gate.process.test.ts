import { testPostgresRollingUpgrade } from './postgres-rolling-upgrade.js';
import { testReleasedIndexes } from './released-indexes.js';
import { testReleasedShop } from './released-shop.js';

await testReleasedShop('sixth');
await testReleasedIndexes('sixth');
testPostgresRollingUpgrade('sixth');
