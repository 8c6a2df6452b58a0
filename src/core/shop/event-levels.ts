import { FEATURE_LEVELS } from '../feature-levels.js';
import type { Aggregate } from '../model/aggregate.js';
import { hasBuiltInFields } from '../model/built-in-versions.js';

/** The events that the built-in customer of an older node lacks, each with its feature level and its purpose. */
export const EVENT_LEVELS: ReadonlyMap<string, { readonly level: number; readonly purpose: string }> =
  new Map([
    ['order-itemized', { level: FEATURE_LEVELS.orderItems, purpose: 'keep the items of orders' }],
    ['refund-corrected', { level: FEATURE_LEVELS.refundCorrections, purpose: 'correct refunds' }],
    ['order-voided', { level: FEATURE_LEVELS.ledger, purpose: 'void orders' }],
    ['order-reported', { level: FEATURE_LEVELS.ledger, purpose: 'keep reports' }],
    ['cancellation-corrected', { level: FEATURE_LEVELS.ledger, purpose: 'correct cancellations' }],
    ['traits-changed', { level: FEATURE_LEVELS.profiles, purpose: 'keep traits' }],
    ['registration-corrected', { level: FEATURE_LEVELS.profiles, purpose: 'correct registrations' }],
  ]);

/** Whether the aggregate `customer` has an event, and a cluster of this feature level can store it. */
export function canStore(aggregate: Aggregate, featureLevel: number, type: string): boolean {
  const level = hasBuiltInFields(aggregate) ? (EVENT_LEVELS.get(type)?.level ?? 0) : 0;
  return featureLevel >= level && aggregate.eventVersions.has(type);
}
