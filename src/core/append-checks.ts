/**
 * Asks a node what some appends would do, without storing them. The appends take the steps of a real write up to the
 * log: rights, stages, schemas, the lookup of the id, and rules.
 *
 * An append with an impossible expected revision reveals some of that too. But it runs no rule, and with a used id it
 * puts the event into the log, even that of a removed person. Nodes keep answering such probes, because released
 * imports send them.
 *
 * The node keeps nothing between two checks, so rules see only the stored state and the request's earlier appends.
 * Sending a stream's planned events with each check would run the stages again for every batch, and they may call other
 * services. A list of event types cannot replace the sample events, because a user's model may have the same type with
 * other fields.
 */
import type { AppendRequest, AppendResult } from './customer-store.js';
import type { RingfoldError } from './errors.js';

export interface CheckAppendsRequest {
  readonly customerId: string;
  readonly aggregateType: string;
  /** The appends to check, all for this customer and aggregate. Their expected revisions and guards are ignored. */
  readonly appends: readonly AppendRequest[];
}

export interface CheckAppendsResult {
  /** The stream's last revision, even if its events were removed. Undefined if it never had one. */
  readonly lastRevision: number | undefined;
  readonly hasEvents: boolean;
  /** One for each append, in their order. */
  readonly checks: readonly AppendCheck[];
  /** The other aggregates whose stored states the stream's rules get. */
  readonly ruleReads?: readonly string[];
}

/** A free key of a unique index, as JSON. */
export interface NewKey {
  readonly index: string;
  readonly key: string;
}

export type AppendCheck =
  /** A right, a schema, a stage, a limit or the feature level refuses the append, whatever the stream holds. */
  | { readonly status: 'refused'; readonly error: RingfoldError }
  /**
   * The append is valid, and its id is unused. Rules ran on a state that includes the request's earlier appends, except
   * the refused ones.
   */
  | {
      readonly status: 'new';
      readonly hasRules: boolean;
      readonly ruleError: RingfoldError | undefined;
      readonly newKeys?: readonly NewKey[] | undefined;
    }
  /** The append id was used before. Events that retention has dropped are `stored`, as the state includes them. */
  | {
      readonly status: 'stored' | 'removed';
      /** What the append would get: the first answer again, or APPEND_ID_REUSED. */
      readonly answer: AppendResult | RingfoldError;
    };
