/** Counts and logs what limits have dropped, for the cases in which no caller may read a warning. */
import type { Logger } from '../../ports/logger.js';
import type { Report } from '../../ports/metrics.js';
import { NODE_METRICS } from '../../ports/node-metrics.js';

const FIND_THEM = 'The segment {"state":"changedAtMs.leftOut","exists":true} lists such persons';

const CONSEQUENCES = {
  tags: `a person's state has no room for a tag. ${FIND_THEM}`,
  consents: `a person's state has no room for a consent, which counts as not given. ${FIND_THEM}`,
  traits: `a person's state has no room for a trait. ${FIND_THEM}`,
  'stated-fields': 'a profile has forgotten when a field was last repeated, so an older record may change it',
  unlinks: 'a customer has forgotten its oldest unlink, so `identify` may link the two again',
  handovers: 'an email address has forgotten its earliest owner, whose late records go to the next one',
  withdrawals:
    'the oldest withdrawal of an address or a removed person is forgotten, so an older consent may count',
  tombstones: 'a trashed order is forgotten, so an older webhook or file may store it',
  liftings: 'an undone removal is forgotten, so an old list of removals may suppress the person again',
  'removed-sales': "a removal or a vendor's deletion has read only the latest sales of a customer",
  'related-sales': 'the search for related customers has used only the latest sales of a customer',
} as const;

export type DroppingLimit = keyof typeof CONSEQUENCES;

export class LimitDrops {
  readonly #logger: Logger | undefined;
  /** All series begin at 0, so that an alert sees the first drop as an increase. */
  readonly #counts = new Map(Object.keys(CONSEQUENCES).map((limit) => [limit, 0]));

  constructor(logger: Logger | undefined) {
    this.#logger = logger;
  }

  /** Logs only the 1st, 10th, 100th… drop of each limit, because one import can cause millions. */
  record(limit: DroppingLimit): void {
    const count = this.#counts.get(limit)! + 1;
    this.#counts.set(limit, count);
    if (Number.isInteger(Math.log10(count)))
      this.#logger?.warn({ limit, count }, `a limit was reached: ${CONSEQUENCES[limit]}`);
  }

  scrape(report: Report): void {
    for (const [limit, count] of this.#counts) report(NODE_METRICS.limitDrops, count, { limit });
  }
}
