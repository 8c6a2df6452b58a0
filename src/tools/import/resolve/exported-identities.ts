import { RingfoldError } from '../../../core/errors.js';
import { mapInBatches } from '../../../lib/async/batches.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';
import { type Identities, isUsable } from './identity-calls.js';
import { LINKED, refusedIdentifier } from './identity-remarks.js';

/**
 * Customers with identifiers in an export, if the export is partial or the cluster already has identifiers. Past this
 * limit, the remaining customers do not get their identifiers, and the import says so. Split the file.
 */
const CUSTOMERS_MAX = 2_000_000;
const CUSTOMERS_AT_ONCE_MAX = 1000;

const MAY_NOT_CLAIM: Remark = {
  code: 'identifiers-not-claimed',
  text: () =>
    "The file's customers cannot be found by their identifiers yet. Import it again with an account that also has " +
    '--read customer.',
};
const NOT_CLAIMED: Remark = {
  code: 'too-many-identifiers-to-claim',
  text: () =>
    `Only the identifiers of the first ${counted(CUSTOMERS_MAX, 'customer')} were claimed. Import the rest of the ` +
    'file by itself.',
};

/**
 * Claims the identifiers of the customers in a Ringfold export after it has been stored. An export of one customer
 * lacks the streams that map identifiers to it, and in this cluster an identifier may already belong to somebody else.
 */
export class ExportedIdentities {
  readonly #remarks: Remarks;
  readonly #identities: Identities;
  /** Maps a customer id to the first line that gives it an identifier. */
  readonly #lineNumbers = new Map<string, number>();
  #omitted: NumberedAppend | undefined;
  #hasClaims = false;

  constructor(identities: Identities, remarks: Remarks) {
    this.#remarks = remarks;
    this.#identities = identities;
  }

  add(append: NumberedAppend): void {
    const { aggregate, customerId, events, lineNumber } = append;
    if (aggregate === '$digest-keys') this.#hasClaims = true;
    else if (aggregate === '$identity' && events.some(({ type }) => type === 'identifier-added')) {
      if (this.#lineNumbers.size >= CUSTOMERS_MAX) this.#omitted ??= append;
      else if (!this.#lineNumbers.has(customerId)) this.#lineNumbers.set(customerId, lineNumber);
    }
  }

  /** Call it after the whole file has been stored. */
  async claimAll(): Promise<void> {
    if (this.#lineNumbers.size === 0 || this.#identities.isDryRun) return;
    if (this.#hasClaims && !(await this.#identities.existed())) return;
    const all = [...this.#lineNumbers];
    try {
      await mapInBatches(all, CUSTOMERS_AT_ONCE_MAX, (entry) => this.#claim(...entry));
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
      this.#remarks.add(MAY_NOT_CLAIM, { customerId: all[0]![0], lineNumber: all[0]![1] });
    }
    if (this.#omitted !== undefined) this.#remarks.add(NOT_CLAIMED, this.#omitted);
  }

  async #claim(customerId: string, lineNumber: number): Promise<void> {
    const identities = this.#identities;
    const remarks = this.#remarks;
    // Skip a customer that this cluster has removed, because `identify` would create it again.
    const own = await identities.ask({ customerId });
    if (!isUsable(own) || own.status !== 'found') return;
    const before = await identities.identifiersOf(customerId);
    await identities.reclaim({ customerId });
    const after = await identities.identifiersOf(customerId);
    for (const { kind, value } of before) {
      if (after.some((kept) => kept.kind === kind && kept.value === value)) continue;
      // Another customer has the identifier. The node's rules for links decide whether the two are one person.
      const answer = await identities.reclaim({ customerId, [kind]: value });
      if (answer instanceof RingfoldError) throw answer;
      if (answer.linked.length > 0) remarks.add(LINKED, { lineNumber, customerId });
      for (const { reason } of answer.refusals)
        remarks.add(refusedIdentifier(reason), { lineNumber, customerId });
    }
  }
}
