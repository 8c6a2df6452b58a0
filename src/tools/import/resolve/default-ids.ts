import { isEmail, isJunkEmail } from '../../../core/shop/email-address.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';
import { type EvidenceFinder, NO_EVIDENCE, type ResolvedRecord } from './candidate-customers.js';
import { forAccount, forContact, phoneAppends } from './contact-appends.js';
import type { AddressClaims } from './email-claims.js';
import type { AssignedRecord, Candidates, IdScheme } from './id-scheme.js';
import { PLACEHOLDER } from './match-remarks.js';
import type { PersonRecord } from './person-record.js';

interface Store {
  readonly finder: EvidenceFinder;
  readonly addresses: AddressClaims;
}

/** Assigns customer ids without `--identify`. A new customer gets its id from the file, most often an email address. */
export class DefaultIds implements IdScheme {
  readonly #remarks: Remarks;
  readonly #store: Store | undefined;

  /** @param store undefined in a dry run without a node, where records can only match other records of the file */
  constructor(remarks: Remarks, store?: Store) {
    this.#remarks = remarks;
    this.#store = store;
  }

  appliesTo({ person }: NumberedAppend): boolean {
    return person !== undefined;
  }

  async lookUp(window: readonly NumberedAppend[][]): Promise<Candidates> {
    const records = window.map((appends) => ({ person: appends[0]!.person!, appends }));
    if (this.#store === undefined) return { records, evidence: records.map(() => NO_EVIDENCE) };
    const { finder, addresses } = this.#store;
    const evidence = await addresses.withHolders(await finder.find(records), records);
    return { records, evidence: await addresses.withAccountHolders(evidence, records) };
  }

  async assign(accepted: readonly ResolvedRecord[]): Promise<AssignedRecord[]> {
    const resolved = accepted.map((one) => ({ ...one, record: forBuyer(one) }));
    await this.#store?.addresses.claim(resolved);
    return resolved.map((one) => this.#assigned(one));
  }

  #assigned({ record, resolution: { customerId, isNew } }: ResolvedRecord): AssignedRecord {
    if (isEmail(customerId) && isJunkEmail(customerId))
      this.#remarks.add(PLACEHOLDER, { lineNumber: record.appends[0]!.lineNumber, customerId });
    const phone = isNew && this.#store?.finder.hasPhoneIndex !== false ? phoneAppends(record) : [];
    const appends = [...phone, ...record.appends].map((append) =>
      append.customerId === customerId ? append : { ...append, customerId },
    );
    return { appends };
  }
}

/** If a sale has both a shop account and a contact address, keeps only the profile data of the one that gets the sale. */
function forBuyer({ record, resolution: { buyer, customerId } }: ResolvedRecord): PersonRecord {
  if (buyer === undefined) return record;
  const appends = buyer === 'account' ? forAccount(record.appends, customerId) : forContact(record.appends);
  return { person: appends[0]!.person!, appends };
}
