import { customer } from '../shop/customer.js';
import type { Aggregate } from './aggregate.js';
import { invalidModel } from './check-fields.js';
import { isDefinedAggregate } from './define-aggregate.js';
import type { Index, Projection } from './view-types.js';

const METHODS = ['check', 'fold', 'isNewest', 'newest'] as const;

/**
 * Returns a result of `defineAggregate` ready for use, or undefined for any other value. It may come from another copy
 * of Ringfold, such as `ringfold-client`. Then an extension is applied to this copy's built-in customer, which may be of
 * another version.
 * @throws INVALID_MODEL if an extension does not fit that version, or the other copy is too old
 */
export function adoptAggregate(value: unknown): Aggregate | undefined {
  if (isDefinedAggregate(value)) return value;
  if (!isLikeAggregate(value)) return undefined;
  if (value.extension !== undefined) return customer.extend(value.extension as never);
  if (typeof value.schemaOf !== 'function')
    throw invalidModel(
      `aggregate '${value.type}'`,
      'it was defined with an outdated Ringfold package; update that package, and build the model again',
    );
  return value;
}

function isLikeAggregate(value: unknown): value is Aggregate {
  const { type, eventVersions, ...others } = Object(value) as Partial<Aggregate>;
  return (
    typeof type === 'string' &&
    eventVersions instanceof Map &&
    METHODS.every((name) => typeof others[name] === 'function')
  );
}

/** Like `adoptAggregate`, for a result of `defineIndex` or `defineProjection`. */
export function adoptDerived(value: unknown): Index | Projection | undefined {
  const { kind, name, keysOf, select, keyOf, add, merge } = Object(value) as Partial<Index & Projection>;
  if (typeof name !== 'string') return undefined;
  const needed = (kind as string) === 'index' ? [keysOf, select] : [keyOf, add, merge];
  const isView = ['index', 'projection'].includes(kind!) && needed.every((one) => typeof one === 'function');
  return isView ? (value as Index | Projection) : undefined;
}
