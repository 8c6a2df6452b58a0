import type { Scenario } from '../scenario.js';
import { accessScenario } from './access.js';
import { appendsScenario } from './appends.js';
import { backupsScenario } from './backups.js';
import { besideWorkScenario } from './beside-work.js';
import { billingScenario } from './billing.js';
import { bulkScenario } from './bulk.js';
import { consumersScenario } from './consumers.js';
import { costScenario } from './cost.js';
import { derivedScenario } from './derived.js';
import { failoverScenario } from './failover.js';
import { findScenario } from './find.js';
import { growthByCustomers } from './growth-customers.js';
import { growthByEventSize } from './growth-event-size.js';
import { growthByEvents } from './growth-events.js';
import { growthByNodes } from './growth-nodes.js';
import { h2loadScenario } from './h2load.js';
import { httpScenario } from './http.js';
import { indexBuildScenario } from './index-build.js';
import { lookupPatternsScenario } from './lookup-patterns.js';
import { lookupsScenario } from './lookups.js';
import { largerThanCacheScenario, manyCustomersScenario, manyWritersScenario } from './many-customers.js';
import { nodeAddScenario } from './node-add.js';
import { onPostgresScenario, postgresTakeoverScenario } from './on-postgres.js';
import { oneNodeScenario } from './one-node.js';
import { openLoopScenario } from './open-loop.js';
import { personsScenario } from './persons.js';
import { segmentsScenario } from './segments.js';
import { shopDayScenario } from './shop-day.js';
import { sizeOnPostgresScenario, sizeOnThreeNodesScenario, sizeScenario } from './size.js';
import { slowDiskScenario } from './slow-disk.js';
import { sqlScenario } from './sql.js';
import { startupScenario } from './startup.js';
import { subscriptionScenario } from './subscription.js';
import { summaryScenario } from './summary.js';
import { threeNodesScenario } from './three-nodes.js';
import { trackingScenario } from './tracking.js';
import { uniqueOnThreeNodesScenario, uniqueScenario } from './unique.js';
import { updatesScenario } from './updates.js';
import { valuesScenario } from './values.js';

/** In the order in which they run. */
export const SCENARIOS: readonly Scenario[] = [
  summaryScenario,
  oneNodeScenario,
  threeNodesScenario,
  costScenario,
  derivedScenario,
  accessScenario,
  openLoopScenario,
  besideWorkScenario,
  lookupPatternsScenario,
  manyCustomersScenario,
  largerThanCacheScenario,
  slowDiskScenario,
  manyWritersScenario,
  httpScenario,
  h2loadScenario,
  trackingScenario,
  shopDayScenario,
  findScenario,
  billingScenario,
  uniqueScenario,
  uniqueOnThreeNodesScenario,
  personsScenario,
  indexBuildScenario,
  segmentsScenario,
  bulkScenario,
  backupsScenario,
  sqlScenario,
  updatesScenario,
  valuesScenario,
  subscriptionScenario,
  consumersScenario,
  failoverScenario,
  nodeAddScenario,
  onPostgresScenario,
  postgresTakeoverScenario,
  appendsScenario,
  lookupsScenario,
  startupScenario,
  growthByCustomers,
  growthByEvents,
  growthByEventSize,
  growthByNodes,
  sizeScenario,
  sizeOnThreeNodesScenario,
  sizeOnPostgresScenario,
];
