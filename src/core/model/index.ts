/** The pure part of `ringfold/model`: what a model file needs, and nothing that needs a node. */

// Re-exported so that a model file works where only ringfold is installed, and with the zod that checks it.
export { z } from 'zod';
export { type ActivityState, activity, type EventTypeActivity } from '../shop/activity.js';
export { customer, customerModel } from '../shop/customer.js';
export type { Address, Money, OrderItem } from '../shop/customer-events.js';
export type {
  ChangeTimes,
  Consent,
  CustomerState,
  Note,
  Orders,
  Profile,
  Spend,
} from '../shop/customer-state.js';
export type { Aggregate, FoldedEvent } from './aggregate.js';
export type {
  AggregateDefinition,
  Allow,
  DefinedAggregate,
  EventDefinition,
  EventOf,
  EventOfType,
  StateOf,
  StoredEventOf,
  UnlistedEventsDefinition,
  Upcaster,
} from './aggregate-definition.js';
export { checkProjection, type GivenEvent } from './check-projection.js';
export { defineAggregate } from './define-aggregate.js';
export { type DefinedIndex, defineIndex, type IndexDefinition } from './define-index.js';
export { type DefinedProjection, defineProjection, type ProjectionDefinition } from './define-projection.js';
export {
  type EnrichDefinition,
  enrich,
  type FilterDefinition,
  filter,
  type SanitizeDefinition,
  sanitize,
} from './define-stage.js';
export type { ExtensibleAggregate, ExtensionDefinition } from './extension.js';
export { type Given, given, type Outcome, type TestEventOf } from './given-when-then.js';
export { isOutdated } from './is-outdated.js';
export { createModel, type Model } from './model.js';
export type { IncomingEvent, Stage } from './stage.js';
export type { Key } from './view-types.js';
