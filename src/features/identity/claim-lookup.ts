import type { Identifier } from '../../core/shop/people.js';
import type { Revised } from '../base/reserved-streams.js';
import type { Claim } from './aggregates.js';
import type { CustomerIdentity } from './customer-identities.js';

export interface StoredClaim extends Revised<Claim> {
  readonly hiddenId: string;
}

/** A customer whose id is an email address, and the address in its profile, which is empty if it has none. */
export interface AddressOfId {
  readonly customerId: string;
  readonly email: string;
}

interface ClaimReader {
  /** @param isFirst true until this call changes the claim, so an earlier read can be reused */
  claim(isFirst: boolean): Promise<StoredClaim | undefined>;
  holder(claim: Claim, isFirst: boolean): Promise<CustomerIdentity | undefined>;
}

/** Reads an identifier's claim and its holder once, for all steps of a call. */
export class ClaimLookup {
  /** The result of `HiddenIds.of`. */
  readonly hiddenIds: readonly string[];
  /** The identifier as a claim in the first hidden customer stores it. */
  readonly claimedAs: Identifier;
  /** Whether this call has found that no customer holds the email address by having it as its id. */
  lacksHolderById = false;
  /** The customer whose id is this email address, once this call has read it. */
  addressOfId: Promise<AddressOfId | undefined> | undefined;
  readonly #reader: ClaimReader;
  #isFirst = true;
  #claim: Promise<StoredClaim | undefined> | undefined;
  #holder: Promise<CustomerIdentity | undefined> | undefined;

  constructor(hiddenIds: readonly string[], { kind, value }: Identifier, reader: ClaimReader) {
    this.claimedAs = { kind, value };
    this.hiddenIds = hiddenIds;
    this.#reader = reader;
  }

  /** Returns the stored claim. It may be unfinished, which means that its customer does not have the identifier yet. */
  claim(): Promise<StoredClaim | undefined> {
    this.#claim ??= this.#reader.claim(this.#isFirst);
    return this.#claim;
  }

  holder(): Promise<CustomerIdentity | undefined> {
    this.#holder ??= this.claim().then(
      (stored) => stored && this.#reader.holder(stored.state, this.#isFirst),
    );
    return this.#holder;
  }

  /** Forgets the cached claim and holder. Call it in any step that may change either. */
  invalidate(): void {
    this.#isFirst = false;
    this.#claim = undefined;
    this.#holder = undefined;
  }

  /** Records the holder that this call has just given the identifier to, or that had it at the time of the call's data. */
  record(holder: CustomerIdentity): void {
    this.#holder = Promise.resolve(holder);
  }
}
