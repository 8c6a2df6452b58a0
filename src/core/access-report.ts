/** The calls `getAccessReport` and `getConsumerStates` in domain types. docs/guides/privacy-requests.md describes them. */
import type { ConsumerTimer } from './stream/consumer-stream-state.js';

export interface CustomerRequest {
  readonly customerId: string;
}

export interface AccessReport {
  /** The report as a complete HTML document, which loads nothing from elsewhere. */
  readonly html: string;
  /** The parts that could not be read, each with its reason. The document names them too. */
  readonly warnings: readonly string[];
}

/** What one consumer keeps for one stream. */
export interface ConsumerState {
  readonly consumer: string;
  readonly aggregateType: string;
  /** JSON in UTF-8. Empty if there are only timers. */
  readonly state: Uint8Array;
  readonly timers: readonly Pick<ConsumerTimer, 'name' | 'data' | 'dueAtMs'>[];
}
