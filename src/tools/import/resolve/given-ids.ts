import { isEmail, isJunkEmail } from '../../../core/shop/email-address.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remarks } from '../report/remarks.js';
import type { EvidenceFinder, ResolvedRecord } from './candidate-customers.js';
import type { AddressClaims } from './email-claims.js';
import type { AssignedRecord, Candidates, IdScheme } from './id-scheme.js';
import { PLACEHOLDER } from './match-remarks.js';

/** Assigns customer ids for a user's own mapping without `--identify`. A new customer gets the id that the file gives. */
export class GivenIds implements IdScheme {
  readonly #remarks: Remarks;
  readonly #finder: EvidenceFinder;
  readonly #addresses: AddressClaims;

  constructor(remarks: Remarks, finder: EvidenceFinder, addresses: AddressClaims) {
    this.#remarks = remarks;
    this.#finder = finder;
    this.#addresses = addresses;
  }

  appliesTo({ person }: NumberedAppend): boolean {
    return person !== undefined;
  }

  async lookUp(window: readonly NumberedAppend[][]): Promise<Candidates> {
    const records = window.map((appends) => ({ person: appends[0]!.person!, appends }));
    return {
      records,
      evidence: await this.#addresses.withHolders(await this.#finder.find(records), records),
    };
  }

  async assign(accepted: readonly ResolvedRecord[]): Promise<AssignedRecord[]> {
    await this.#addresses.claim(accepted);
    return accepted.map(({ record: { appends }, resolution: { customerId } }) => {
      if (isEmail(customerId) && isJunkEmail(customerId))
        this.#remarks.add(PLACEHOLDER, { lineNumber: appends[0]!.lineNumber, customerId });
      return {
        appends: appends.map((one) => (one.customerId === customerId ? one : { ...one, customerId })),
      };
    });
  }
}
