/** Rules and unique indexes are a model's constraints. Every writer treats their errors alike. */
import type { RingfoldError } from '../errors.js';
import { isKeyError } from './key-errors.js';
import type { Model } from './model.js';
import { isModelFault } from './model-fault.js';
import { isRuleError } from './rule-errors.js';

export function hasConstraints(model: Model, aggregateType: string): boolean {
  const isUnique = model.indexes.some((index) => index.isUnique && index.aggregateType === aggregateType);
  return isUnique || model.aggregate(aggregateType).rules !== undefined;
}

/** Whether a constraint has stopped a write, either on purpose or because its code has failed. */
export function isConstraintError(thrown: unknown): thrown is RingfoldError {
  return isRuleError(thrown) || isKeyError(thrown);
}

/** Whether a constraint has refused a write on purpose. */
export function isViolation(thrown: unknown): thrown is RingfoldError {
  return isConstraintError(thrown) && !isModelFault(thrown);
}
