import type { CallOptions, Client } from '../../client/types.js';
import type { Selection } from './event-selection.js';
import type { ForwardLog } from './forward-log.js';
import type { Sender } from './sender.js';

export interface ForwardSettings extends Selection {
  readonly name: string;
  /** The receiver's name in the `integrations` of tracked messages. */
  readonly destination: string | undefined;
  /** The consent categories that a tracked message must allow. Undefined if the operator has not named them. */
  readonly categories: readonly string[] | undefined;
  readonly from: 'now' | 'beginning';
  readonly imported: boolean;
  readonly concurrency: number | undefined;
  readonly retries: number;
}

/** The collaborators that events and removals share. */
export interface ForwardParts {
  readonly client: Client;
  readonly sender: Sender;
  readonly log: ForwardLog;
  /** Its signal stops the forwarder. */
  readonly callOptions: CallOptions & { readonly signal: AbortSignal };
}
