import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import type { FeatureCalls } from '../base/reserved-streams.js';
import type { NodePeople } from '../people/node-people.js';

/** What the readers and writers of sales need from their node. */
export interface SalesParts {
  readonly calls: FeatureCalls;
  readonly people: NodePeople;
  readonly model: Model;
  readonly clock: Clock;
  readonly digest: Digest;
}
