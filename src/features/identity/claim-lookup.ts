import type { Revised } from '../own-streams.js';
import type { Claim } from './aggregates.js';
import type { Member } from './members.js';

export interface StoredClaim extends Revised<Claim> {
  readonly hiddenId: string;
}

/** Reads an identifier's claim and its holder once, for all steps of a call. */
export class ClaimLookup {
  readonly #readClaim: () => Promise<StoredClaim | undefined>;
  readonly #readHolder: (claim: Claim) => Promise<Member | undefined>;
  #claim: Promise<StoredClaim | undefined> | undefined;
  #holder: Promise<Member | undefined> | undefined;

  constructor(
    readClaim: () => Promise<StoredClaim | undefined>,
    readHolder: (claim: Claim) => Promise<Member | undefined>,
  ) {
    this.#readClaim = readClaim;
    this.#readHolder = readHolder;
  }

  /** The claim may be unfinished. */
  claim(): Promise<StoredClaim | undefined> {
    this.#claim ??= this.#readClaim();
    return this.#claim;
  }

  holder(): Promise<Member | undefined> {
    this.#holder ??= this.claim().then((stored) => stored && this.#readHolder(stored.state));
    return this.#holder;
  }

  /** A step that may change the claim or its holder must call this. */
  invalidate(): void {
    this.#claim = undefined;
    this.#holder = undefined;
  }
}
