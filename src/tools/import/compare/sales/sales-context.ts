import type { NewEvent, RecordedEvent } from '../../../../client/types.js';
import type { RingfoldError } from '../../../../core/errors.js';
import type { OnChange, OnOverlap } from '../../choices.js';
import type { NumberedAppend, SourceRecord } from '../../imported-append.js';
import type { Remarks } from '../../report/remarks.js';
import type { Decision } from '../comparison.js';
import type { Versions } from './event-versions.js';
import type { ModelProbe } from './model-probe.js';

/** Tables round times to the minute. */
const TIME_TOLERANCE_MS = 60_000;

/** What the comparisons of orders and of payments share during one import. */
export interface SalesContext {
  readonly onChange: OnChange;
  readonly onOverlap: OnOverlap;
  readonly probe: ModelProbe;
  readonly remarks: Remarks;
  readonly changing: ChangingOrders;
  /** The rows whose payment waits for `--on-overlap`, each with its refusal. Their refunds wait too. */
  readonly undecided: WeakMap<SourceRecord, RingfoldError>;
}

/** The orders that the file has changed. The methods accept any append that has an `orderId`. */
export class ChangingOrders {
  readonly #names = new Set<string>();

  add(append: NumberedAppend): void {
    this.#names.add(orderNameOf(append));
  }

  has(append: NumberedAppend): boolean {
    return this.#names.size > 0 && this.#names.has(orderNameOf(append));
  }
}

function orderNameOf({ customerId, events }: NumberedAppend): string {
  return JSON.stringify([customerId, Object(events[0]?.data).orderId]);
}

/** Sends a line under the id that it is stored with. The node refuses it as changed, and `--on-change` applies. */
export function passedOn(append: NumberedAppend, { appendId }: Versions): Decision {
  const isStoredAsNamed = appendId === append.appendId || appendId === append.contentAppendId;
  return [isStoredAsNamed ? append : { ...append, appendId }];
}

export function hasOtherTime(stored: RecordedEvent, { occurredAt }: NewEvent): boolean {
  return (
    occurredAt !== undefined &&
    Math.abs(new Date(occurredAt).getTime() - stored.occurredAt.getTime()) > TIME_TOLERANCE_MS
  );
}
