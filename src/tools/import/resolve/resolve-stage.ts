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
 * `--identify` selects the `IdScheme` that performs steps 2 and 4. A line that keeps its customer id needs only step 5.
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
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import type { FormerBuyers } from '../write/former-buyers.js';
import type { PeopleChecks } from '../write/guarded-writes.js';
import type { OptOuts } from '../write/opt-outs.js';
import { EvidenceFinder, type ResolvedRecord } from './candidate-customers.js';
import { forAccount } from './contact-appends.js';
import { DefaultIds } from './default-ids.js';
import { AddressClaims } from './email-claims.js';
import { ExportedIdentities } from './exported-identities.js';
import { remarkOnGoneOrder } from './gone-orders.js';
import type { AssignedRecord, Candidates, IdScheme, Outcome } from './id-scheme.js';
import { IdentifierLookup } from './identifier-lookup.js';
import { Identities } from './identity-calls.js';
import { withLocalContacts } from './local-contacts.js';
import { replaceLocalIds } from './local-ids.js';
import { MisreadContacts } from './misread-contacts.js';
import { NeededRights } from './needed-rights.js';
import { OpaqueIds } from './opaque-ids.js';
import { isAfter, type PersonRecord } from './person-record.js';
import { PersonResolver, type ResolverOptions } from './person-resolver.js';
import { RecordWindow } from './record-window.js';
import type { ResolveResult } from './resolve-result.js';
import { ShopifyGlobalIds } from './shopify-global-ids.js';
import { StripePayers } from './stripe-payers.js';
import { Suppressions } from './suppressions.js';

interface Parts {
  /** Undefined in a dry run that reaches no node. */
  readonly client: Client | undefined;
  readonly people: PeopleChecks | undefined;
  readonly formerBuyers: FormerBuyers | undefined;
  readonly optOuts: OptOuts | undefined;
  readonly callOptions: CallOptions;
  readonly streams: StoredStreams;
  readonly result: ResolveResult;
  readonly badLines: BadLines;
}

interface Options extends ResolverOptions {
  readonly source: string;
  readonly dryRun?: boolean;
}

/** The result of step 3 for a window. */
interface Choices {
  /** The records for which the resolver has chosen a customer. Some of them may be rejected nevertheless. */
  readonly resolved: readonly ResolvedRecord[];
  readonly rejected: ReadonlyMap<PersonRecord, 'suppressed' | RingfoldError>;
}

export class ResolveStage implements ImportTarget {
  readonly #next: ImportTarget;
  readonly #result: ResolveResult;
  readonly #badLines: BadLines;
  readonly #identifies: boolean;
  readonly #window = new RecordWindow();
  /**
   * Records with their final ids that wait for the check of step 5. They are sent only when this buffer is full, so the
   * next window does not find them in the store. Sending them sooner would change which customers that window chooses.
   */
  readonly #unchecked = new RecordWindow();
  readonly #ids: IdScheme;
  readonly #resolver: PersonResolver;
  readonly #payers: StripePayers;
  // These are undefined in a dry run that reaches no node.
  readonly #streams: StoredStreams | undefined;
  readonly #rights: NeededRights | undefined;
  readonly #people: PeopleChecks | undefined;
  readonly #formerBuyers: FormerBuyers | undefined;
  readonly #optOuts: OptOuts | undefined;
  readonly #globalIds: ShopifyGlobalIds | undefined;
  readonly #contacts: MisreadContacts | undefined;
  readonly #exported: ExportedIdentities | undefined;

  constructor(next: ImportTarget, parts: Parts, options: Options) {
    const { client, people, streams, callOptions, result, badLines } = parts;
    this.#next = next;
    this.#result = result;
    this.#badLines = badLines;
    this.#identifies = options.identify === true && people !== undefined;
    this.#ids = idSchemeFor(parts, options);
    this.#resolver = new PersonResolver(result.remarks, people?.identities, options);
    this.#payers = new StripePayers(result.remarks);
    this.#streams = people && streams;
    this.#rights = client && people && new NeededRights(client, people.identities, callOptions);
    this.#people = people;
    this.#formerBuyers = parts.formerBuyers;
    this.#optOuts = parts.optOuts;
    this.#globalIds = people && new ShopifyGlobalIds(people.identities, streams);
    const corrects = options.asOf !== undefined && options.onChange === 'correct';
    this.#contacts =
      client &&
      people &&
      new MisreadContacts({
        client,
        identities: people.identities,
        streams,
        callOptions,
        remarks: result.remarks,
        corrects,
      });
    this.#exported = people && new ExportedIdentities(people.identities, result.remarks);
  }

  add(append: NumberedAppend): Promise<void> | undefined {
    const isCompared = this.#ids.appliesTo(append) || append.row !== undefined || isSale(append);
    const asking = this.#rights?.check(isCompared);
    if (asking !== undefined) return asking.then(() => this.add(append));
    this.#optOuts?.see(append);
    if (!this.#ids.appliesTo(append)) return this.#sendUnlessRemoved(append);
    return this.#window.add(append) ? undefined : this.#flush('if-full').then(() => this.add(append));
  }

  settle(): Promise<void> {
    return this.#next.settle();
  }

  async end(): Promise<void> {
    await this.#flush('always');
    await this.#checkAndSend();
    await this.#formerBuyers?.flush();
    await this.#next.end();
    if (this.#badLines.stoppedAt === undefined) await this.#exported?.claimAll();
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
    const people = this.#people;
    if (people === undefined || records[0]?.[0]?.person?.vendor === undefined) return records;
    const wanted = records.filter((appends) => !this.#isAfterStop(appends));
    const screenings = await Promise.all(wanted.map((appends) => people.suppressions.screenRecord(appends)));
    const screened = await Promise.all(
      wanted.map(async (appends, at) => {
        if (screenings[at]!.keptOutAs) return undefined;
        return (await this.#prefersAccount(appends[0]!, people)) ? forAccount(appends) : appends;
      }),
    );
    for (const [at, appends] of wanted.entries()) {
      if (this.#isAfterStop(appends)) continue;
      const screening = screenings[at]!;
      const remark = remarkOnGoneOrder(screening);
      const events = screening.keptOutAs ? appends.flatMap((append) => append.events) : [];
      if (remark !== undefined) this.#result.remarks.add(remark, appends[0]!, events);
      if (screening.keptOutAs === 'removed') await this.#drop(appends);
      else this.#result.skippedEvents += events.length;
    }
    return screened.filter((appends) => appends !== undefined);
  }

  /** Whether a sale with a contact address is to be looked up by its buyer's shop account instead. */
  async #prefersAccount(append: NumberedAppend, { suppressions }: PeopleChecks): Promise<boolean> {
    const { contact, ownEmail = '' } = append.person!;
    if (contact === undefined) return false;
    // An account without an email address borrows the contact address.
    if (this.#identifies) return true;
    // Storing a gift under the address of a removed friend would bring that friend back.
    return ownEmail !== '' && (await suppressions.isContactRemoved(append));
  }

  /** Step 2. Finds the candidates for each record in the store. */
  async #lookUp(window: readonly NumberedAppend[][]): Promise<Candidates> {
    await this.#globalIds?.applyTo(window);
    // Wait for the writes in flight. A lookup could otherwise find half of a record, and results would vary.
    await this.#next.settle();
    await replaceLocalIds(window, this.#streams, this.#identifies);
    const candidates = await this.#ids.lookUp(window);
    // A corrected address may belong to another record of the window.
    const isMended = await this.#contacts?.mend(candidates);
    const rewritten = withLocalContacts(window, candidates);
    return isMended || rewritten !== window ? await this.#ids.lookUp(rewritten) : candidates;
  }

  /** Step 3. Rejects a record if no customer fits, or if only a removed person's address leads to one. */
  async #choose({ records, evidence }: Candidates): Promise<Choices> {
    const resolutions = await this.#resolver.resolve(records, evidence);
    const resolved: ResolvedRecord[] = [];
    const rejected = new Map<PersonRecord, 'suppressed' | RingfoldError>();
    for (const [at, record] of records.entries()) {
      const resolution = resolutions[at]!;
      if (resolution instanceof RingfoldError) rejected.set(record, resolution);
      else resolved.push({ record, evidence: evidence[at]!, resolution });
      if (record.failure !== undefined) rejected.set(record, record.failure);
    }
    for (const record of (await this.#people?.suppressions.matchedByRemovedAddress(resolved)) ?? [])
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
    for (const [at, outcome] of (await this.#ids.assign(accepted, resolved)).entries())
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
    if (this.#identifies) return records.slice(0, badAt + 1);
    // A JSON array may have many records on one line. Without `--identify`, the rest of that line is still imported.
    return records.filter(({ appends }) => !isAfter(appends, records[badAt]!.appends[0]));
  }

  /** Step 5. A record that `identify` has accepted is known not to belong to a removed person. */
  async #send(records: readonly AssignedRecord[]): Promise<void> {
    for (const { appends, clearance } of records) {
      if (appends.length === 0 || this.#isAfterStop(appends)) continue;
      if (clearance === undefined) {
        for (const append of appends) await this.#sendUnlessRemoved(append);
      } else {
        this.#people!.suppressions.admit(appends[0]!.record, clearance);
        for (const append of appends) await this.#sendAppend(append);
      }
    }
  }

  #sendUnlessRemoved(append: NumberedAppend): Promise<void> | undefined {
    const needsCheck = this.#people?.suppressions.needsCheck(append);
    if (needsCheck instanceof Promise) return needsCheck.then(() => this.#sendUnlessRemoved(append));
    if (!needsCheck) return this.#sendAppend(append);
    if (this.#unchecked.add(append)) return undefined;
    return this.#checkAndSend().then(() => this.#sendUnlessRemoved(append));
  }

  async #checkAndSend(): Promise<void> {
    const records = this.#unchecked.take().filter((appends) => !this.#isAfterStop(appends));
    if (records.length === 0) return;
    const { suppressions } = this.#people!;
    const answers = await suppressions.ask(records);
    for (const [at, appends] of records.entries()) {
      if (this.#isAfterStop(appends)) return;
      if (await suppressions.drops(appends, answers[at])) await this.#drop(appends);
      else for (const append of appends) await this.#sendAppend(append);
    }
  }

  #sendAppend(append: NumberedAppend): Promise<void> | undefined {
    this.#exported?.add(append);
    return this.#next.add(this.#payers.withFirstPayer(append));
  }

  async #drop(appends: readonly NumberedAppend[]): Promise<void> {
    this.#result.suppressed.add(appends);
    await this.#formerBuyers?.add(appends);
    await this.#optOuts?.addDropped(appends);
  }

  #refuse({ lineNumber, text, record }: NumberedAppend, error: RingfoldError): void {
    this.#badLines.add({ lineNumber, text, record, error });
  }

  #isAfterStop(appends: readonly NumberedAppend[]): boolean {
    return isAfter(appends, this.#badLines.stoppedAt);
  }
}

function idSchemeFor(parts: Parts, { identify, source, asOf, onRemoved }: Options): IdScheme {
  const { client, people, callOptions, streams, badLines } = parts;
  const { remarks } = parts.result;
  if (client === undefined || people === undefined) return new DefaultIds(remarks);
  const { identities } = people;
  const finder = new EvidenceFinder(client, callOptions, streams, remarks);
  if (identify === true) {
    const identifiers = new IdentifierLookup(identities, streams, remarks, source, asOf);
    return new OpaqueIds({
      identities,
      identifiers,
      finder,
      remarks,
      onRemoved,
      asOf,
      keepsGoing: badLines.keepsGoing,
    });
  }
  const addresses = new AddressClaims(identities, streams, remarks, asOf !== undefined);
  return new DefaultIds(remarks, { finder, addresses });
}

/** Creates the clients for identities and removals, which this stage shares with the stage that writes. */
export function peopleChecks(
  client: Client,
  callOptions: CallOptions,
  result: ResolveResult,
  { source, dryRun, asOf }: Options,
): PeopleChecks {
  const identities = new Identities(client, callOptions, dryRun === true);
  return { identities, suppressions: new Suppressions(identities, result.remarks, source, asOf) };
}
