/** `ringfold`: the client library. */

export { type ErrorCode, type ErrorDetails, RingfoldError } from '../core/errors.js';
export {
  type CustomerState,
  customer,
  customerModel,
  defineAggregate,
  defineIndex,
  defineProjection,
  type Key,
  type Model,
} from '../core/model/index.js';
export { segmentEvents } from '../core/model/segment-events.js';
export type * from './access-types.js';
export type * from './admin-types.js';
export type * from './aggregate-types.js';
export { connect, connectAdmin } from './connect.js';
export type * from './consume-types.js';
export { customerDigest } from './customer-digest.js';
export { newAppendId } from './new-append-id.js';
export type * from './people-types.js';
export type * from './query-types.js';
export type * from './report-types.js';
export type * from './segment-types.js';
export type * from './types.js';
export type * from './value-types.js';
export type * from './write-key-types.js';
