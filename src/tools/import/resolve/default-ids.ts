import { isEmail, isJunkEmail } from '../../../core/email-address.js';
import { RingfoldError } from '../../../core/errors.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import type { AddressHolders, ResolvedRecord } from './address-claims.js';
import { type Evidence, type EvidenceFinder, NO_EVIDENCE } from './candidate-customers.js';
import { forAccount, forContact, phoneAppends } from './contact-appends.js';
import { NOT_CHECKED, PLACEHOLDER } from './match-remarks.js';
import type { PersonRecord, Resolution } from './person-record.js';
import type { PersonResolver } from './person-resolver.js';
import { RecordWindows } from './record-windows.js';
import type { ResolveOutput } from './resolve-result.js';
import type { Suppressions } from './suppressions.js';

interface Store {
  readonly finder: EvidenceFinder;
  readonly suppressions: Suppressions;
  readonly holders: AddressHolders;
}

/** Runs without `--identify`. It gives the records of a table the ids of their customers, and passes them on. */
export class MatchStage extends RecordWindows {
  readonly #resolver: PersonResolver;
  readonly #store: Store | undefined;

  /** @param store undefined without a node, in which case the file is the only evidence */
  constructor(target: ImportTarget, output: ResolveOutput, resolver: PersonResolver, store?: Store) {
    super(target, output);
    this.#resolver = resolver;
    this.#store = store;
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    return append.person === undefined ? this.target.add(append) : super.add(append);
  }

  protected async pass(window: readonly NumberedAppend[][]): Promise<void> {
    const records = window.map((appends) => ({ person: appends[0]!.person!, appends }));
    // A stream that is written during its lookup would have to be read back.
    await this.target.settle();
    const evidence = await this.#evidenceFor(records);
    const resolutions = await this.#resolver.resolve(records, evidence);
    const misdirected = await this.#store?.suppressions.misdirected(records, evidence, resolutions);
    const resolved: ResolvedRecord[] = [];
    for (const [at, resolution] of resolutions.entries()) {
      const record = records[at]!;
      if (this.isAfterStop(record.appends)) break;
      const { lineNumber, text, record: rows } = record.appends[0]!;
      if (resolution instanceof RingfoldError)
        this.badLines.add({ lineNumber, text, record: rows, error: resolution });
      else if (misdirected?.has(record)) this.result.suppressed.add(record.appends);
      else resolved.push({ record: forBuyer(record, resolution), evidence: evidence[at]!, resolution });
    }
    await this.#store?.holders.claim(resolved);
    for (const { record, resolution } of resolved) {
      if (this.isAfterStop(record.appends)) return;
      const { lineNumber } = record.appends[0]!;
      const { customerId, isNew } = resolution;
      if (isEmail(customerId) && isJunkEmail(customerId))
        this.result.remarks.add(PLACEHOLDER, { lineNumber, customerId });
      const phone = isNew && this.#store?.finder.hasPhoneIndex !== false ? phoneAppends(record) : [];
      for (const append of [...phone, ...record.appends])
        await this.target.add(append.customerId === customerId ? append : { ...append, customerId });
    }
  }

  async #evidenceFor(records: readonly PersonRecord[]): Promise<readonly Evidence[]> {
    if (this.#store === undefined) return records.map(() => NO_EVIDENCE);
    const { finder, holders } = this.#store;
    const evidence = await finder.find(records);
    if (finder.isIncomplete) this.result.remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    return await holders.addTo(evidence, records);
  }
}

function forBuyer(record: PersonRecord, { buyer, customerId }: Resolution): PersonRecord {
  if (buyer === undefined) return record;
  const appends = buyer === 'account' ? forAccount(record.appends, customerId) : forContact(record.appends);
  return { person: appends[0]!.person!, appends };
}
