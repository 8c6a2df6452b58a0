import type { NumberedAppend } from '../imported-append.js';
import type { EvidenceFinder, ResolvedRecord } from './candidate-customers.js';
import type { AddressClaims } from './email-claims.js';
import type { AssignedRecord, Candidates, IdScheme } from './id-scheme.js';

/** Assigns customer ids for a user's own mapping without `--identify`. A new customer gets the id that the file gives. */
export class GivenIds implements IdScheme {
  readonly #finder: EvidenceFinder;
  readonly #addresses: AddressClaims;

  constructor(finder: EvidenceFinder, addresses: AddressClaims) {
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
    return accepted.map(({ record: { appends }, resolution: { customerId } }) => ({
      appends: appends.map((one) => (one.customerId === customerId ? one : { ...one, customerId })),
    }));
  }
}
