import type { DerivedStatus } from '../../core/cluster-admin.js';
import type { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { messageForLog } from '../../core/model/failure-for-log.js';
import type { Index, Projection } from '../../core/model/view-types.js';
import type { Logger } from '../../ports/logger.js';
import type { LeftOut } from './read-keys.js';

type View = Index | Projection;
type Problems = Pick<DerivedStatus, 'failures' | 'lastFailure' | 'isChanged' | 'slowestMs'>;

/** Why an index has left a customer out, and the partition's applied index at that time. */
type Reason = { readonly message: string; readonly index: number };

const REASONS_MAX = 16;
const NO_PROBLEMS: Problems = { failures: 0, lastFailure: '', isChanged: false, slowestMs: 0 };

/**
 * What is wrong with the views of a node's model, for `ringfold status`. Each kind of problem is logged once per view,
 * because the same function may fail for a million customers.
 */
export class ViewProblems {
  private readonly logger: Logger;
  private readonly byView = new Map<View, Problems>();
  private readonly withMergedRuns = new Set<View>();
  /** For each index, why it has left out some customers. */
  readonly #reasons = new Map<View, Map<string, Reason>>();
  readonly #stopped = new Set<View>();
  /** The failure of a projection's latest read on this node, if no single partition can see its cause. */
  readonly readFailures = new Map<View, RingfoldError>();

  constructor(logger: Logger) {
    this.logger = logger;
  }

  /** @param leftOut the customers that the view's rows mark, in each partition */
  of(view: View, leftOut: readonly LeftOut[] = []): Problems {
    const known = this.byView.get(view) ?? NO_PROBLEMS;
    if (leftOut.length === 0) return known;
    const reasons = leftOut.map(({ customerId, erasedAtIndex }) => {
      const reason = this.#reasons.get(view)?.get(customerId);
      // A reason from before a redaction or a removal may quote the erased data.
      return reason !== undefined && reason.index >= erasedAtIndex ? reason.message : undefined;
    });
    return {
      ...known,
      failures: leftOut.reduce((sum, { count }) => sum + count, known.failures),
      lastFailure:
        reasons.find((reason) => reason !== undefined) ?? unknownReason(view, leftOut[0]!.customerId),
    };
  }

  /** An index has left out a customer or an event, and its rows have a mark for that. */
  recordLeftOut(view: View, customerId: string, error: RingfoldError, index: number): void {
    const reasons = this.#reasons.get(view) ?? new Map<string, Reason>();
    if (reasons.size === 0) this.#warnOfFailure(view, error);
    if (reasons.size < REASONS_MAX || reasons.has(customerId))
      reasons.set(customerId, { message: error.message, index });
    this.#reasons.set(view, reasons);
  }

  /** A failure that no row records, so that only this node knows of it, until it restarts. */
  recordFailure(view: View, error: RingfoldError): void {
    const known = this.of(view);
    this.byView.set(view, { ...known, failures: known.failures + 1, lastFailure: error.message });
    if (known.failures === 0) this.#warnOfFailure(view, error);
  }

  #warnOfFailure(view: View, error: RingfoldError): void {
    this.warn(
      view,
      `left out an event or a customer: ${messageForLog(error)}. \`ringfold status\` has the details`,
    );
  }

  /** The view cannot go on in some partition. Its deriver has the reason, which names a customer. */
  recordStop(view: View): void {
    if (this.#stopped.has(view)) return;
    this.#stopped.add(view);
    this.warn(view, 'has stopped, so its reads fail. `ringfold status` has the details');
  }

  /** This is only logged, because most builds from a long history merge runs, and their totals are rarely affected. */
  recordMergedRuns(projection: View): void {
    if (this.withMergedRuns.has(projection)) return;
    this.withMergedRuns.add(projection);
    this.warn(
      projection,
      "has merged a key's oldest bursts of events. If the key last expired between them, its total is too high until it expires again",
    );
  }

  /** A function of the view blocked the node for one event. */
  recordSlow(view: View, durationMs: number): void {
    const known = this.of(view);
    const wholeMs = Math.ceil(durationMs);
    this.byView.set(view, { ...known, slowestMs: Math.max(known.slowestMs, wholeMs) });
    if (known.slowestMs > 0) return;
    this.warn(view, `took ${wholeMs} ms for one event, while the node could do nothing else`);
  }

  /** The view's functions or options were changed without a new version. */
  recordChanged(view: View): void {
    const known = this.of(view);
    this.byView.set(view, { ...known, isChanged: true });
    if (known.isChanged) return;
    this.warn(
      view,
      `was changed since it was begun, but still has version ${view.version}: what was counted before ` +
        'stays as it was. Raise its version to count everything again',
    );
  }

  private warn({ kind, name, version }: View, problem: string): void {
    this.logger.warn({ [kind]: name, version }, `${kind} '${name}' ${problem}`);
  }
}

/** The rows keep only the mark of a left-out customer, so a restart loses the reason. */
function unknownReason(view: View, customerId: string): string {
  const failed = `the model has failed for customer '${customerId}', and \`ringfold rehearse\` says why`;
  const mayBeFull = view.kind === 'index' && view.keysOfEvent !== undefined;
  return mayBeFull
    ? `${failed}; or the customer has more than ${LIMITS.eventKeysPerCustomerMax} keys`
    : failed;
}
