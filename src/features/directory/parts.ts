import type { Calls } from '../../api/calls.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import type { DirectoryLimits } from './limits.js';

export interface DirectoryParts {
  /** Returns calls without rights, masks and the read log, for the counts and figures that all callers share. */
  readonly uncheckedCalls: () => Calls;
  /** Without the reserved indexes, because the search asks every index. */
  readonly model: Model;
  readonly catalog: Pick<Catalog, 'featureLevel'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: DirectoryLimits;
}

/** The parts for one request. */
export interface CallerParts extends DirectoryParts {
  /** These calls check the caller's rights, apply masks and write the read log. */
  readonly calls: Calls;
}

/** Before the upgrade there are no links or identifiers, and the cluster refuses calls about persons. */
export function hasPersons(catalog: DirectoryParts['catalog']): boolean {
  return catalog.featureLevel >= FEATURE_LEVELS.reservedAggregates;
}
