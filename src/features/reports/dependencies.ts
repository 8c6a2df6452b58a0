import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import type { NodePeople } from '../identity/node-people.js';
import type { FeatureCalls } from '../reserved-streams.js';

/** What the readers and writers of sales need from their node. */
export interface SalesParts {
  readonly calls: FeatureCalls;
  readonly people: NodePeople;
  readonly model: Model;
  readonly clock: Clock;
  readonly digest: Digest;
}
