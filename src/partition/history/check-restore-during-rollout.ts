import type { CustomerHistory } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { canRead, needsSecondStep } from '../../core/model/rollout.js';

/**
 * A restore stores events unchecked. In the first step of a rollout, it must not store what only the new model reads.
 * @throws MODEL_OUTDATED
 */
export function checkFitsPreviousModel({ events }: CustomerHistory, model: Model): void {
  const { previous } = model;
  if (previous === undefined) return;
  for (const event of events) {
    const { aggregateType, type, version, stateBefore } = event;
    const refusal = (what: string) =>
      new RingfoldError('MODEL_OUTDATED', needsSecondStep(`${what} of '${aggregateType}'`), {
        details: { aggregate: aggregateType },
      });
    if (!canRead(previous, aggregateType, event)) {
      if (canRead(model, aggregateType, event)) throw refusal(`version ${version} of event '${type}'`);
    } else if (stateBefore && stateBefore.stateVersion > previous.aggregate(aggregateType).stateVersion)
      throw refusal('the state of a truncated stream');
  }
}
