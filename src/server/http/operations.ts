import { accessReportOperations } from './access-report-operations.js';
import { clusterOperations } from './cluster-operations.js';
import { consumerOperations } from './consumer-operations.js';
import { customerOperations } from './customer-operations.js';
import type { HttpEnvironment } from './environment.js';
import { feedOperations } from './feed.js';
import { identityOperations } from './identity-operations.js';
import { nodeOperations } from './node-operations.js';
import type { Operation } from './operation.js';
import { listPersons } from './person-list-operation.js';
import { personOperations } from './person-operations.js';
import { queryOperations } from './query-operations.js';
import { reportOperations } from './report-operations.js';
import { segmentOperations } from './segment-operations.js';
import { valueOperations } from './value-operations.js';
import { writeKeyOperations } from './write-key-operations.js';

/** The operations of one HTTP port, by their OpenAPI tag. */
export function operationsOf(environment: HttpEnvironment): Record<string, Operation[]> {
  const { control } = environment;
  return {
    customers: customerOperations(environment),
    people: [
      listPersons(environment),
      ...personOperations(environment),
      ...identityOperations(environment),
      ...accessReportOperations(environment),
    ],
    orders: reportOperations(environment),
    segments: segmentOperations(environment.calls),
    values: valueOperations(environment),
    queries: queryOperations(environment),
    feed: feedOperations(environment),
    consumers: consumerOperations(environment),
    node: nodeOperations(environment),
    cluster:
      control === undefined
        ? []
        : [...clusterOperations(environment, control), ...writeKeyOperations(environment.calls)],
  };
}
