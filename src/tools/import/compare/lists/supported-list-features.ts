import type { CallOptions } from '../../../../client/types.js';
import { RingfoldError } from '../../../../core/errors.js';
import { TRAITS_CHANGED } from '../../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD } from '../../../../core/shop/profile/lists/list-row.js';
import type { ImportStore } from '../../import-store.js';
import type { NumberedAppend } from '../../imported-append.js';
import { SupportedEvents } from '../supported-events.js';
import { reportOf } from './row-statement.js';

/** The checks use this made-up customer, because a row's own customer id may be invalid. */
const ANY_CUSTOMER = 'dry-run';

/** Asks once what the cluster can store of a list, with calls that write nothing. */
export class ListSupport {
  readonly #store: ImportStore;
  readonly #callOptions: CallOptions;
  readonly #asOfMs: number | undefined;
  #hasTraits: Promise<boolean> | undefined;
  #hasStatements: Promise<boolean> | undefined;
  #takesTags: Promise<boolean> | undefined;

  constructor(store: ImportStore, callOptions: CallOptions, asOfMs: number | undefined) {
    this.#store = store;
    this.#callOptions = callOptions;
    this.#asOfMs = asOfMs;
  }

  hasTraits(row: NumberedAppend): Promise<boolean> {
    this.#hasTraits ??= new SupportedEvents(this.#store, this.#callOptions)
      .ask([
        { ...row, customerId: ANY_CUSTOMER, events: [{ type: TRAITS_CHANGED, data: { traits: { a: 1 } } }] },
      ])
      .then(([isAccepted]) => isAccepted!);
    return this.#hasTraits;
  }

  /** @throws PERMISSION_DENIED if the list is dated, and only the account's rights are lacking */
  hasStatements(row: NumberedAppend): Promise<boolean> {
    this.#hasStatements ??= this.#askForStatements(row);
    return this.#hasStatements;
  }

  /** Whether the node decides on the tags of a dated list. Call it only if `hasStatements` is true. */
  takesTags(): Promise<boolean> {
    this.#takesTags ??= this.#askForTags();
    return this.#takesTags;
  }

  async #askForTags(): Promise<boolean> {
    const metadata = { [LIST_FIELD]: { name: ANY_CUSTOMER } };
    const statement = { profile: {}, consents: [], asOfMs: this.#asOfMs!, isDated: true };
    try {
      await this.#store.report(
        reportOf(ANY_CUSTOMER, statement, { tags: { kind: 'some', names: [] }, metadata, isDryRun: true }),
        this.#callOptions,
      );
      return true;
    } catch (thrown) {
      // An account may have the right for only one of `tagged` and `untagged`.
      if (['INVALID_ARGUMENT', 'PERMISSION_DENIED'].includes(RingfoldError.from(thrown).code)) return false;
      throw thrown;
    }
  }

  async #askForStatements(row: NumberedAppend): Promise<boolean> {
    if (!(await this.hasTraits(row))) return false;
    const statement = { profile: {}, consents: [], asOfMs: this.#asOfMs ?? Date.now(), isDated: true };
    try {
      await this.#store.report(
        reportOf(ANY_CUSTOMER, statement, { metadata: {}, isDryRun: true }),
        this.#callOptions,
      );
      return true;
    } catch (thrown) {
      const { code, details } = RingfoldError.from(thrown);
      if (details.reason === 'unsupported') return false;
      if (code !== 'PERMISSION_DENIED') throw thrown;
      if (this.#asOfMs === undefined) return false;
      const message =
        '--as-of compares the list with the stored dates, so it needs an account with --append customer, --read customer and --unmasked';
      throw new RingfoldError('PERMISSION_DENIED', message);
    }
  }
}
