import { counted } from '../../../lib/printable.js';
import { accountOf } from '../../../sources/person.js';
import type { Remark } from '../../../sources/remark.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import { type Answer, holderIdOf, type Identities } from './identities.js';
import { RecordWindows } from './record-windows.js';
import type { ResolveOutput } from './resolve-result.js';
import type { Suppressions } from './suppressions.js';

const NOT_CHECKED: Remark = {
  code: 'removed-persons-not-checked',
  text: () =>
    'The import could not check for data of removed persons. That needs an account with --link or --append customer.',
};

const NUMBER_NOT_CHECKED: Remark = {
  code: 'number-not-checked',
  text: (count) =>
    `${counted(count, 'record')} of new customers had only a Shopify customer number. That identifies a removed person ` +
    'only if the removal could tell whose number it is. If you have removed persons, check these records.',
};

/** The cluster's first removal of a person may come during the import. */
const PROBE_INTERVAL_MS = 100;

/** Drops the records of removed persons. It asks about no record while the cluster has never had an identifier. */
export class SuppressStage extends RecordWindows {
  readonly #identities: Identities;
  readonly #suppressions: Suppressions;
  /** Undefined until the node has answered. */
  #isNeeded: boolean | undefined;
  #probeAtMs = 0;

  constructor(
    target: ImportTarget,
    output: ResolveOutput,
    identities: Identities,
    suppressions: Suppressions,
  ) {
    super(target, output);
    this.#identities = identities;
    this.#suppressions = suppressions;
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    if (this.#isNeeded) return super.add(append);
    if (performance.now() < this.#probeAtMs) return this.target.add(append);
    return this.#probe(append).then(() => (this.#isNeeded ? super.add(append) : this.target.add(append)));
  }

  async #probe(append: NumberedAppend): Promise<void> {
    const identities = this.#identities;
    this.#isNeeded = await (this.#isNeeded === undefined ? identities.existed() : identities.exist());
    if (identities.isDenied) this.result.remarks.add(NOT_CHECKED, { ...append, customerId: '' });
    // An export brings identifiers of its own. Its lines name customers only by id, which their guards cover.
    const isFinal = identities.isDenied || append.stored !== undefined;
    this.#probeAtMs = isFinal ? Number.POSITIVE_INFINITY : performance.now() + PROBE_INTERVAL_MS;
  }

  protected async pass(records: readonly NumberedAppend[][]): Promise<void> {
    const answers = await this.#suppressions.ask(records);
    for (const [at, appends] of records.entries()) {
      if (this.isAfterStop(appends)) return;
      if (await this.#suppressions.drops(appends, answers[at])) {
        this.result.suppressed.add(appends);
        continue;
      }
      if (isUnknownNumber(appends[0]!, answers[at])) this.result.remarks.add(NUMBER_NOT_CHECKED, appends[0]!);
      for (const append of appends) await this.target.add(append);
    }
  }
}

/** A removal does not suppress a number that may have come with a contact, and earlier releases none from orders. */
function isUnknownNumber({ person, customerId }: NumberedAppend, answer: Answer | undefined): boolean {
  if (person === undefined || person.isIdChosen || accountOf(person) === undefined) return false;
  return customerId === person.number && person.phone === '' && holderIdOf(answer) === '';
}
