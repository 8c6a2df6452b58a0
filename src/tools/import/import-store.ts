import type { ImportedProfileReport, ReportResult } from '../../client/report-types.js';
import type { CallOptions, Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import type { Session } from '../terminal/session.js';

/** The default deadline of an import's calls. The client retries until then, so a node has time to restart. */
export const BATCH_DEADLINE_MS = 120_000;

/** The calls that an import makes. A dry run answers them without writing. */
export type ImportStore = Pick<
  Client,
  | 'appendMany'
  | 'checkAppends'
  | 'getMany'
  | 'read'
  | 'find'
  | 'subscribe'
  | 'restore'
  | 'person'
  | 'readableModel'
> & { report(report: ImportedProfileReport, options?: CallOptions): Promise<ReportResult> };

/** The part of a session that an import uses. It cannot print. */
export type Connection = Pick<Session, 'withClient' | 'callOptions' | 'stopped'>;

/**
 * Returns a cluster as an import uses it. `checkAppends` ignores an item's other fields.
 * It throws a retryable error instead of returning it, because such an error says nothing about the item.
 */
export function importStoreOf(client: Client): ImportStore {
  return {
    appendMany: (...given) => client.appendMany(...given),
    getMany: (...given) => client.getMany(...given),
    read: (...given) => client.read(...given),
    find: client.find.bind(client),
    subscribe: client.subscribe.bind(client),
    restore: (...given) => client.restore(...given),
    person: (...given) => client.person(...given),
    readableModel: (...given) => client.readableModel(...given),
    report: (...given) => client.report(...given),
    async checkAppends(appends, options) {
      if (appends.length === 0) return [];
      const items = appends.map(({ customerId, aggregate, appendId, events, skipRules }) => ({
        customerId,
        aggregate,
        appendId,
        events,
        skipRules,
      }));
      const checks = await client.checkAppends(items, options);
      for (const check of checks) if (check.status === 'refused' && check.error.retryable) throw check.error;
      return checks;
    },
  };
}

/** Ignores the node's refusal of a read that only serves the summary, such as for lack of a right. */
export function unlessRefused(thrown: unknown): undefined {
  const { retryable, code } = RingfoldError.from(thrown);
  if (retryable || code === 'CANCELLED') throw thrown;
  return undefined;
}
