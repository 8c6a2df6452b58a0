/**
 * The resolve stage decides which customer gets each record of a file. It collects a window of records, so that one
 * round of lookups serves them all, and takes the window through these steps:
 *
 * 1. Screen: drop the sales and shop accounts that a removal has suppressed, and the orders that are gone.
 * 2. Look up the stored customers that each record may belong to.
 * 3. Choose one of them, or a new customer (`PersonResolver`).
 * 4. Assign the final customer ids, and claim identifiers.
 * 5. Send the appends to the next stage, unless their person was removed (`Suppressions`).
 *
 * `OpaqueIds` performs steps 2 and 4. They apply to the mapped records of `customer`, and with `--identify` also to other
 * aggregates and to events as JSON. Any other line keeps its customer id, and needs only step 5.
 *
 * Invariants:
 * - Steps 1 to 3 store nothing for a record's buyer. A record that they reject creates no customer and claims no identifier.
 *   The exception is `MisreadContacts`, which corrects a buyer whose order is already stored.
 * - Identifiers are claimed before their records are written, so a second import completes an interrupted one.
 * - Records after a line that has stopped the import are ignored.
 * - The chosen ids are stored, so the rules for choosing and deriving them must find the customers of earlier releases.
 *
 * In this directory, a shop account is a buyer's customer number at a vendor. A contact is another email address on one
 * of its sales, such as a friend's address on a gift. docs/reference/import-customers.md gives the rules for users.
 */

import type { CallOptions, Client } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import type { BadLines } from '../bad-lines.js';
import { isSale } from '../compare/sales/sale-record.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { ImportStore } from '../import-store.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import type { FormerBuyers } from '../write/former-buyers.js';
import type { PeopleChecks } from '../write/guarded-writes.js';
import type { OptOuts } from '../write/opt-outs.js';
import { EvidenceFinder, type ResolvedRecord } from './candidate-customers.js';
import { forAccount } from './contact-appends.js';
import { ExportedIdentities } from './exported-identities.js';
import { remarkOnGoneOrder } from './gone-orders.js';
import { IdentifierLookup, type LookedUpRecord } from './identifier-lookup.js';
import { Identities } from './identity-calls.js';
import { withLocalContacts } from './local-contacts.js';
import { replaceLocalIds } from './local-ids.js';
import { MisreadContacts } from './misread-contacts.js';
import { NeededRights } from './needed-rights.js';
import { type AssignedRecord, type Candidates, OpaqueIds, type Outcome } from './opaque-ids.js';
import { isAfter, type PersonRecord } from './person-record.js';
import { PersonResolver, type ResolverOptions } from './person-resolver.js';
import { RecordWindow } from './record-window.js';
import type { ResolveResult } from './resolve-result.js';
import type { IdentifyingClient } from './retried-identify.js';
import { ShopifyGlobalIds } from './shopify-global-ids.js';
import { StripePayers } from './stripe-payers.js';
import { Suppressions } from './suppressions.js';

interface Parts {
  /** Undefined in a dry run that reaches no node. */
  readonly client: Client | undefined;
  readonly store: ImportStore;
  readonly people: PeopleChecks;
  readonly formerBuyers: FormerBuyers;
  readonly optOuts: OptOuts | undefined;
  readonly callOptions: CallOptions;
  readonly streams: StoredStreams;
  readonly result: ResolveResult;
  readonly badLines: BadLines;
}

interface Options extends ResolverOptions {
  readonly source: string;
  readonly dryRun?: boolean;
  readonly identify?: boolean;
}

/** The result of step 3 for a window. */
interface Choices {
  /** The records for which the resolver has chosen a customer. Some of them may be rejected nevertheless. */
  readonly resolved: readonly ResolvedRecord<LookedUpRecord>[];
  readonly rejected: ReadonlyMap<PersonRecord, 'suppressed' | RingfoldError>;
}

export class ResolveStage implements ImportTarget {
  readonly #next: ImportTarget;
  readonly #result: ResolveResult;
  readonly #badLines: BadLines;
  readonly #options: Options;
  readonly #window = new RecordWindow();
  /**
   * Records with their final ids that wait for the check of step 5. They are sent only when this buffer is full, so the
   * next window does not find them in the store. Sending them sooner would change which customers that window chooses.
   */
  readonly #unchecked = new RecordWindow();
  readonly #opaqueIds: OpaqueIds;
  readonly #resolver: PersonResolver;
  readonly #payers: StripePayers;
  readonly #streams: StoredStreams;
  readonly #people: PeopleChecks;
  readonly #formerBuyers: FormerBuyers;
  readonly #optOuts: OptOuts | undefined;
  readonly #globalIds: ShopifyGlobalIds;
  readonly #exported: ExportedIdentities;
  // These are undefined in a dry run that reaches no node.
  readonly #rights: NeededRights | undefined;
  readonly #contacts: MisreadContacts | undefined;

  constructor(next: ImportTarget, parts: Parts, options: Options) {
    const { client, store, people, streams, callOptions, result, badLines } = parts;
    const { identities } = people;
    const { remarks } = result;
    const { asOf, onChange, onRemoved } = options;
    this.#next = next;
    this.#result = result;
    this.#badLines = badLines;
    this.#options = options;
    this.#opaqueIds = new OpaqueIds({
      identities,
      identifiers: new IdentifierLookup(identities, streams, remarks, options),
      finder: new EvidenceFinder(client ?? store, callOptions, streams, remarks),
      remarks,
      onRemoved,
      asOf,
      keepsGoing: badLines.keepsGoing,
    });
    this.#resolver = new PersonResolver(remarks, identities, options);
    this.#payers = new StripePayers(remarks);
    this.#streams = streams;
    this.#people = people;
    this.#formerBuyers = parts.formerBuyers;
    this.#optOuts = parts.optOuts;
    this.#globalIds = new ShopifyGlobalIds(identities, streams);
    this.#exported = new ExportedIdentities(identities, remarks);
    this.#rights = client && new NeededRights(client, identities, callOptions);
    const corrects = asOf !== undefined && onChange === 'correct';
    this.#contacts =
      client && new MisreadContacts({ client, identities, streams, callOptions, remarks, corrects });
  }

  add(append: NumberedAppend): Promise<void> | undefined {
    // The lines of a Ringfold export always keep their customer ids.
    const needsCustomer =
      append.stored === undefined && (append.person !== undefined || this.#options.identify === true);
    const asking = this.#rights?.check(needsCustomer || append.row !== undefined || isSale(append));
    if (asking !== undefined) return asking.then(() => this.add(append));
    this.#optOuts?.see(append);
    if (!needsCustomer) return this.#sendUnlessRemoved(append);
    return this.#window.add(append) ? undefined : this.#flush('if-full').then(() => this.add(append));
  }

  settle(): Promise<void> {
    return this.#next.settle();
  }

  async end(): Promise<void> {
    await this.#flush('always');
    await this.#checkAndSend();
    await this.#formerBuyers.flush();
    await this.#next.end();
    await this.#opaqueIds.end();
    if (this.#badLines.stoppedAt === undefined) await this.#exported.claimAll();
    await this.#optOuts?.end();
  }

  async #flush(when: 'if-full' | 'always'): Promise<void> {
    await this.#window.screen((records) => this.#screen(records));
    // Fill the room that dropped records have left, so that the others are resolved as in a file without them.
    if (when === 'if-full' && !this.#window.isFull) return;
    const window = this.#window.take().filter((appends) => !this.#isAfterStop(appends));
    if (window.length === 0) return;
    const candidates = await this.#lookUp(window);
    const choices = await this.#choose(candidates);
    const assigned = await this.#assign(candidates.records, choices);
    await this.#send(assigned);
  }

  /** Step 1. Only the records of ready mappings have a vendor, whose sales and accounts a removal can suppress. */
  async #screen(records: NumberedAppend[][]): Promise<NumberedAppend[][]> {
    if (records[0]?.[0]?.person?.vendor === undefined) return records;
    const wanted = records.filter((appends) => !this.#isAfterStop(appends));
    const { suppressions } = this.#people;
    const screenings = await Promise.all(wanted.map((appends) => suppressions.screenRecord(appends)));
    for (const [at, appends] of wanted.entries()) {
      if (this.#isAfterStop(appends)) continue;
      const screening = screenings[at]!;
      const remark = remarkOnGoneOrder(screening);
      const events = screening.keptOutAs ? appends.flatMap((append) => append.events) : [];
      if (remark !== undefined) this.#result.remarks.add(remark, appends[0]!, events);
      if (screening.keptOutAs === 'removed') await this.#drop(appends);
      else this.#result.skippedEvents += events.length;
    }
    // A sale with a contact address is looked up by its buyer's shop account.
    return wanted
      .filter((_, at) => !screenings[at]!.keptOutAs)
      .map((appends) => (appends[0]!.person!.contact === undefined ? appends : forAccount(appends)));
  }

  /** Step 2. Finds the candidates for each record in the store. */
  async #lookUp(window: readonly NumberedAppend[][]): Promise<Candidates> {
    await this.#globalIds.applyTo(window);
    // Wait for the writes in flight. A lookup could otherwise find half of a record, and results would vary.
    await this.#next.settle();
    await replaceLocalIds(window, this.#streams);
    const candidates = await this.#opaqueIds.lookUp(window);
    // A corrected address may belong to another record of the window.
    const isMended = await this.#contacts?.mend(candidates);
    const rewritten = withLocalContacts(window, candidates);
    return isMended || rewritten !== window ? await this.#opaqueIds.lookUp(rewritten) : candidates;
  }

  /** Step 3. Rejects a record if no customer fits, or if only a removed person's address leads to one. */
  async #choose({ records, evidence }: Candidates): Promise<Choices> {
    const resolutions = await this.#resolver.resolve(records, evidence);
    const resolved: ResolvedRecord<LookedUpRecord>[] = [];
    const rejected = new Map<PersonRecord, 'suppressed' | RingfoldError>();
    for (const [at, record] of records.entries()) {
      const resolution = resolutions[at]!;
      if (resolution instanceof RingfoldError) rejected.set(record, resolution);
      else resolved.push({ record, evidence: evidence[at]!, resolution });
      if (record.failure !== undefined) rejected.set(record, record.failure);
    }
    for (const record of await this.#people.suppressions.matchedByRemovedAddress(resolved))
      if (!rejected.has(record)) rejected.set(record, 'suppressed');
    return { resolved, rejected };
  }

  /** Step 4. Returns the records to send, and reports the others in file order. */
  async #assign(
    records: readonly PersonRecord[],
    { resolved, rejected }: Choices,
  ): Promise<AssignedRecord[]> {
    const wanted = new Set(this.#upToStop(records, rejected));
    const accepted = resolved.filter(({ record }) => wanted.has(record) && !rejected.has(record));
    const outcomes = new Map<PersonRecord, Outcome>(rejected);
    for (const [at, outcome] of (await this.#opaqueIds.assign(accepted, resolved)).entries())
      outcomes.set(accepted[at]!.record, outcome);

    const assigned: AssignedRecord[] = [];
    for (const record of wanted) {
      if (this.#isAfterStop(record.appends)) break;
      const outcome = outcomes.get(record)!;
      if (outcome instanceof RingfoldError) this.#refuse(record.appends[0]!, outcome);
      else if (outcome === 'suppressed') await this.#drop(record.appends);
      else assigned.push(outcome);
    }
    return assigned;
  }

  /** Leaves out the records after a bad one that stops the import, so that they create no customers. */
  #upToStop(all: readonly PersonRecord[], rejected: Choices['rejected']): PersonRecord[] {
    const records = all.filter(({ appends }) => !this.#isAfterStop(appends));
    const badAt = records.findIndex((record) => rejected.get(record) instanceof RingfoldError);
    if (badAt < 0 || this.#badLines.keepsGoing) return records;
    return records.slice(0, badAt + 1);
  }

  /** Step 5. A record that `identify` has accepted is known not to belong to a removed person. */
  async #send(records: readonly AssignedRecord[]): Promise<void> {
    for (const { appends, clearance } of records) {
      if (appends.length === 0 || this.#isAfterStop(appends)) continue;
      if (clearance === undefined) {
        for (const append of appends) await this.#sendUnlessRemoved(append);
      } else {
        this.#people.suppressions.admit(appends[0]!.record, clearance);
        for (const append of appends) await this.#sendAppend(append);
      }
    }
  }

  #sendUnlessRemoved(append: NumberedAppend): Promise<void> | undefined {
    const needsCheck = this.#people.suppressions.needsCheck(append);
    if (needsCheck instanceof Promise) return needsCheck.then(() => this.#sendUnlessRemoved(append));
    if (!needsCheck) return this.#sendAppend(append);
    if (this.#unchecked.add(append)) return undefined;
    return this.#checkAndSend().then(() => this.#sendUnlessRemoved(append));
  }

  async #checkAndSend(): Promise<void> {
    const records = this.#unchecked.take().filter((appends) => !this.#isAfterStop(appends));
    if (records.length === 0) return;
    const { suppressions } = this.#people;
    const answers = await suppressions.ask(records);
    for (const [at, appends] of records.entries()) {
      if (this.#isAfterStop(appends)) return;
      if (await suppressions.drops(appends, answers[at])) await this.#drop(appends);
      else for (const append of appends) await this.#sendAppend(append);
    }
  }

  #sendAppend(append: NumberedAppend): Promise<void> | undefined {
    this.#exported.add(append);
    return this.#next.add(this.#payers.withFirstPayer(append));
  }

  async #drop(appends: readonly NumberedAppend[]): Promise<void> {
    this.#result.suppressed.add(appends);
    await this.#formerBuyers.add(appends);
    await this.#optOuts?.addDropped(appends);
  }

  #refuse({ lineNumber, text, record }: NumberedAppend, error: RingfoldError): void {
    this.#badLines.add({ lineNumber, text, record, error });
  }

  #isAfterStop(appends: readonly NumberedAppend[]): boolean {
    return isAfter(appends, this.#badLines.stoppedAt);
  }
}

/** Creates the clients for identities and removals, which this stage shares with the stage that writes. */
export function peopleChecks(
  client: IdentifyingClient,
  callOptions: CallOptions,
  { source, dryRun, asOf }: Options,
): PeopleChecks {
  const identities = new Identities(client, callOptions, dryRun === true);
  return { identities, suppressions: new Suppressions(identities, source, asOf) };
}
