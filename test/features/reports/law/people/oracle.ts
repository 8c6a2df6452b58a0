/**
 * The law about persons, judged by the true population. Each exception to it is one function under "Exceptions".
 * This file imports nothing of the product.
 */
import {
  type Human,
  markIn,
  marksOf,
  PLACEHOLDER,
  type Population,
  type Sale,
  type Statement,
  timesIn,
} from './population.js';

/** The four clauses, and their converses where the records leave no doubt. */
export const FAULTS = {
  joined: 'Clause 1, two people are one person without a review',
  mailed: "Clause 2, an address is listed without its owner's consent",
  erasedOther: 'Clause 3, a removal has erased somebody else',
  leftUnnamed: 'Clause 3, a removal has left data without naming it',
  cameBack: 'Clause 4, data from before a removal is back',
  otherContact: "Clause 2, a list has another name or address than the person's profile",
  notParted: 'Converse of 1, people with their own addresses are only listed for review',
  split: 'Converse of 1, one human is not one person',
  misplaced: 'Converse of 1, a sale does not count once for its buyer',
  notMailed: 'Converse of 2, a consenting human is not listed with the current address',
  notErased: 'Converse of 3, a removal has failed',
  keptOut: 'Converse of 4, data from after a removal is missing',
} as const;

/** How the ids of Ringfold's own customers begin. */
export const HIDDEN = '$ringfold/';

export interface SeenPerson {
  readonly id: string;
  readonly customerIds: readonly string[];
  /** Its customers' ids and identifiers, and its profile's address. */
  readonly names: readonly string[];
  readonly profile: { readonly name?: string; readonly email?: string };
  /** Its rows on the mailing list that have an address. */
  readonly listed: readonly SeenMember[];
  readonly placedMinor: number;
  readonly paidMinor: number;
}

export interface SeenEvent {
  readonly customerId: string;
  /** Identifies the event in the store. */
  readonly key: string;
  readonly isTracked: boolean;
  readonly words: ReadonlySet<string>;
}

/** A row of the mailing list. */
export interface SeenMember {
  readonly address: string;
  readonly name: string | undefined;
}

export interface ReviewEntry {
  readonly reason: string;
  readonly customerId?: string | undefined;
  readonly holderId?: string | undefined;
}

/** What the store shows of one trial at one moment. */
export interface Sight {
  readonly persons: readonly SeenPerson[];
  readonly events: readonly SeenEvent[];
  readonly mailingList: readonly string[];
  readonly review: readonly ReviewEntry[];
}

export interface Truth extends Population {
  /** The statements that have come in a file, and those of them that were imported without `--identify`. */
  readonly imported: ReadonlySet<Statement>;
  readonly importedPlainly: ReadonlySet<Statement>;
  /** The round in which each statement first arrives. */
  readonly firstRounds: ReadonlyMap<Statement, number>;
}

export interface Removal {
  readonly human: Human;
  readonly leftOut: readonly string[];
  readonly before: Sight;
  readonly after: Sight;
}

// Exceptions

/** A person may have several people if the review lists it, by two of its customers. */
function isListed({ customerIds }: SeenPerson, { review }: Sight): boolean {
  return review.some(
    ({ reason, customerId = '', holderId = '' }) =>
      ['different-addresses', 'shared-contact'].includes(reason) &&
      customerIds.includes(customerId) &&
      customerIds.includes(holderId),
  );
}

/**
 * An account that never gets an own address is one person with whoever has its contact, or has used its device. If that is
 * a guest, the review does not list them. The account's old records are erased and suppressed with that person.
 */
function standInsOf(truth: Truth, human: Human): Human[] {
  if (human.addresses.length > 0) return [];
  return statementsOf(truth, human).flatMap(({ contact, device }) => [
    ...ownersOf(truth, contact),
    ...truth.humans.filter(
      (other) =>
        other !== human &&
        device !== undefined &&
        statementsOf(truth, other).some((one) => one.device === device),
    ),
  ]);
}

/** An import without `--identify` may file a sale under its contact. Erasing the contact then erases the sale. */
function filedUnder(truth: Truth, sale: Sale): Human[] {
  return [...truth.importedPlainly]
    .filter((one) => one.sale === sale && one.account !== undefined)
    .flatMap(({ contact }) => ownersOf(truth, contact));
}

/** Stripe's customer id is then stored under the contact, and may lead there. */
function hasFiledCharge(truth: Truth, human: Human): boolean {
  return salesOf(truth, human).some((sale) => !sale.isOrder && filedUnder(truth, sale).length > 0);
}

/**
 * The review lists a person with filed charges only once their Stripe customers have their own addresses. It need not list
 * one payer with a bookkeeper of whom the store has nothing but the address.
 */
function isExcusedByFiledCharges(truth: Truth, person: SeenPerson, { review }: Sight): boolean {
  const payers = truth.humans.filter((human) => hasFiledCharge(truth, human));
  const humans = humansIn(truth, person).filter((human) => statementsOf(truth, human).length > 0);
  if (!humans.some((human) => payers.includes(human))) return false;
  return (
    humans.length === 1 ||
    payers.some(({ addresses }) => addresses.length === 0) ||
    review.some(
      ({ reason, customerId = '', holderId = '' }) =>
        ['different-addresses', 'shared-contact', 'shared-number'].includes(reason) &&
        [customerId, holderId].some((id) => person.customerIds.includes(id)),
    )
  );
}

/** Only a webhook or a report is sure to move an order to its latest buyer. A file may leave it under a mistyped address. */
function mayStayUnder(truth: Truth, sale: Sale): string[] {
  const versions = truth.statements.filter((one) => one.sale === sale && one.kind === 'woocommerce-order');
  const isCorrectedByFile = versions.some((one) => one.asOfMs > one.createdAtMs && truth.imported.has(one));
  return isCorrectedByFile ? versions.flatMap(({ address }) => address ?? []) : [];
}

/** An order stays out if WooCommerce's anonymised version arrives first. */
function mayStayOut({ statements, firstRounds }: Truth, sale: Sale | undefined): boolean {
  const orders = statements.filter((one) => one.sale === sale && one.kind === 'woocommerce-order');
  const anonymised = orders.find(({ address }) => address === PLACEHOLDER);
  return anonymised !== undefined && firstRounds.get(anonymised)! <= firstRounds.get(orders[0]!)!;
}

/** A charge cannot be recognised if it was never stored, and names neither the person nor one of the person's sales. */
function isUnrecognisable({ isHeldBack, account, sale }: Statement): boolean {
  return isHeldBack === true && account === undefined && !sale?.isOrder;
}

/**
 * The customers that a removal names may keep the erased person's data. That covers the customers that are linked to them,
 * and the hidden ones that record their identifiers.
 */
function isNamed({ leftOut, after }: Removal, { customerId, words }: SeenEvent): boolean {
  if (customerId.startsWith(HIDDEN)) return leftOut.some((id) => words.has(markIn(id)));
  const linked = after.persons.find(({ customerIds }) => customerIds.includes(customerId))?.customerIds;
  return (linked ?? [customerId]).some((id) => leftOut.includes(id));
}

/** An import without `--identify` may have named a buyer's customer by a contact. The removal names that id, which stays. */
function withoutNamedId({ leftOut }: Removal, event: SeenEvent): SeenEvent {
  if (!leftOut.includes(event.customerId)) return event;
  return { ...event, words: new Set([...event.words].filter((word) => word !== markIn(event.customerId))) };
}

/** A contact stays in the raw fields of other people's tracked messages. */
function isRawContact(truth: Truth, event: SeenEvent, mark: string): boolean {
  return (
    event.isTracked &&
    truth.statements.some(
      ({ kind, contact, sale }) =>
        kind === 'tracked-order' && markIn(contact ?? '') === mark && event.words.has(sale!.id),
    )
  );
}

/** An opt-out from after a removal stores no customer. It applies once the person has come back. */
function hasComeBack(sequel: Population, human: Human): boolean {
  return statementsOf(sequel, human).some(({ kind }) => kind !== 'shopify-opt-out');
}

// The law

export function faultsBeforeRemoval(truth: Truth, sight: Sight): string[] {
  const stored = { ...truth, statements: truth.statements.filter(({ isHeldBack }) => !isHeldBack) };
  return [
    ...joinFaults(stored, sight),
    ...mailFaults(stored, sight),
    ...stored.humans.flatMap((human) => humanFaults(stored, sight, human, salesOf(stored, human))),
  ];
}

export function faultsOfRemoval(truth: Truth, removal: Removal): string[] {
  const { human, before, after } = removal;
  const lost = survivorsOf(truth, removal).flatMap((other) => {
    const names = namesOf(truth, other).filter(
      (name) => personsWith(before, [name]).length > 0 && personsWith(after, [name]).length === 0,
    );
    const sales = safeSalesOf(truth, other, removal).filter(
      (sale) => holdersOf(before, sale).length > 0 && holdersOf(after, sale).length === 0,
    );
    return [...names, ...sales.map(({ id }) => `the sale ${id}`)];
  });
  const unnamed = after.events.filter((event) => !isNamed(removal, event));
  return [
    ...(lost.length > 0 ? [`${FAULTS.erasedOther}: ${lost.join(', ')} went with ${human.tag}`] : []),
    ...tracesIn(truth, unnamed, marksOfErased(truth, human)).map(
      (trace) => `${FAULTS.leftUnnamed}: ${trace}`,
    ),
    ...mailFaults({ ...truth, humans: truth.humans.filter((one) => one !== human) }, after),
  ];
}

/** @param sequel what is dated after the removal */
export function faultsAfterRemoval(
  truth: Truth,
  removal: Removal,
  sequel: Population,
  sight: Sight,
): string[] {
  const returned = sequel.humans.filter((human) => hasComeBack(sequel, human));
  const present = {
    ...truth,
    humans: [...truth.humans.filter((one) => one !== removal.human), ...returned],
    statements: [...truth.statements, ...sequel.statements],
  };
  const allowed = [
    ...returned.flatMap(({ addresses }) => addresses.map(markIn)),
    ...truth.statements.filter(isUnrecognisable).flatMap(marksOf),
  ];
  const oldMarks = marksOfErased(truth, removal.human).filter((mark) => !allowed.includes(mark));
  const left = new Set(removal.after.events.map(({ key }) => key));
  const added = sight.events
    .filter(({ key }) => !left.has(key))
    .map((event) => withoutNamedId(removal, event));
  return [
    ...tracesIn(truth, added, oldMarks).map((trace) => `${FAULTS.cameBack}: ${trace}`),
    ...joinFaults(present, sight),
    ...mailFaults(present, sight),
    ...survivorsOf(truth, removal).flatMap((human) => {
      const sales = [...safeSalesOf(truth, human, removal), ...salesOf(sequel, human)];
      return humanFaults(present, sight, human, sales);
    }),
    ...returned
      .flatMap((human) => humanFaults(present, sight, human, salesOf(sequel, human)))
      .map((fault) => `${FAULTS.keptOut}: ${fault.slice(fault.indexOf(': ') + 2)}`),
  ];
}

/** A removal may stop at a person that has several people, and finds nobody if all records have stayed out. */
export function mayRemovalFail(truth: Truth, before: Sight, human: Human): boolean {
  if (companionsOf(truth, before, human).length > 0) return true;
  return mayBeUnknown(truth, human) && personsWith(before, human.addresses).length === 0;
}

/** If a user's order with a new address arrives first, the earlier record of the move changes nothing and leaves no trace. */
export function mayKnowAddressOnlyFromSale(truth: Truth, human: Human): boolean {
  return (
    human.addresses.length > 1 &&
    statementsOf(truth, human).some(
      ({ sale, account, address }) => sale && account && address === human.addresses.at(-1),
    )
  );
}

function mayBeUnknown(truth: Truth, human: Human): boolean {
  return statementsOf(truth, human).every(({ sale }) => mayStayOut(truth, sale));
}

/** The humans who share a person with this one by an exception. A removal may take them along. */
function companionsOf(truth: Truth, sight: Sight, human: Human): Human[] {
  return sight.persons
    .filter((person) => humansIn(truth, person).includes(human) && !joinFault(truth, sight, person))
    .flatMap((person) => humansIn(truth, person).filter((other) => other !== human));
}

function joinFaults(truth: Truth, sight: Sight): string[] {
  return sight.persons.flatMap((person) => joinFault(truth, sight, person) ?? []);
}

function joinFault(truth: Truth, sight: Sight, person: SeenPerson): string | undefined {
  if (person.names.includes(PLACEHOLDER)) return `${FAULTS.joined}: ${PLACEHOLDER} is a person`;
  const humans = humansIn(truth, person);
  if (humans.length < 2 || isExcusedByFiledCharges(truth, person, sight)) return undefined;
  const details = `${person.id} has ${humans.map(({ tag }) => tag).join(' and ')}`;
  const standIns = humans.flatMap((human) => standInsOf(truth, human));
  const isWithGuest =
    humans.length === 2 && humans.some((one) => standIns.includes(one) && isGuest(truth, one));
  if (isWithGuest) return undefined;
  if (!isListed(person, sight)) return `${FAULTS.joined}: ${details}`;
  return standIns.length > 0 ? undefined : `${FAULTS.notParted}: ${details}`;
}

function mailFaults(truth: Truth, { mailingList, persons }: Sight): string[] {
  const unasked = mailingList.filter(
    (address) => !ownersOf(truth, address).some((owner) => agrees(truth, owner)),
  );
  const others = persons.flatMap(({ listed, profile }) =>
    listed.filter(
      ({ name, address }) => name !== profile.name || address !== (profile.email?.toLowerCase() ?? address),
    ),
  );
  return [
    ...unasked.map((address) => `${FAULTS.mailed}: ${address}`),
    ...others.map(({ name, address }) => `${FAULTS.otherContact}: ${name} ${address}`),
  ];
}

/** The converses: the human is one person, who has these sales, and who is mailed if the human has agreed. */
function humanFaults(truth: Truth, sight: Sight, human: Human, sales: readonly Sale[]): string[] {
  const faults: string[] = [];
  const persons = personsWith(sight, namesOf(truth, human));
  const address = human.addresses.at(-1);
  const isCertain =
    address !== undefined && !hasFiledCharge(truth, human) && statementsOf(truth, human).length > 0;
  const isMissing = persons.length === 0 && !mayBeUnknown(truth, human);

  if (isCertain && (isMissing || persons.length > 1))
    faults.push(`${FAULTS.split}: the persons of ${human.tag} are [${persons.map(({ id }) => id)}]`);
  for (const sale of sales) {
    const buyers = [human, ...standInsOf(truth, human), ...filedUnder(truth, sale)];
    const right = personsWith(sight, [
      ...buyers.flatMap((one) => namesOf(truth, one)),
      ...mayStayUnder(truth, sale),
    ]);
    const holders = holdersOf(sight, sale);
    if (holders.length === 0 && mayStayOut(truth, sale)) continue;
    if (holders.length !== 1 || !right.includes(holders[0]!))
      faults.push(
        `${FAULTS.misplaced}: ${sale.id} of ${human.tag} counts for [${holders.map(({ id }) => id)}]`,
      );
  }
  // A person has one consent and one listed address, even if it has several people.
  const answersAlone = companionsOf(truth, sight, human).every((one) => answersOf(truth, one).length === 0);
  if (agrees(truth, human) && answersAlone) {
    const listed = new Set(sight.mailingList.filter((one) => human.addresses.includes(one)));
    if (listed.size !== 1 || !listed.has(address!))
      faults.push(`${FAULTS.notMailed}: the list has [${[...listed]}] for ${human.tag}`);
  }
  return faults;
}

/** The humans whom the removal must not touch. */
function survivorsOf(truth: Truth, { human, before }: Removal): Human[] {
  const companions = companionsOf(truth, before, human);
  return truth.humans.filter(
    (one) => one !== human && !companions.includes(one) && !standInsOf(truth, one).includes(human),
  );
}

function safeSalesOf(truth: Truth, survivor: Human, removal: Removal): Sale[] {
  const survivors = survivorsOf(truth, removal);
  return salesOf(truth, survivor).filter((sale) =>
    filedUnder(truth, sale).every((one) => survivors.includes(one)),
  );
}

/** The last mark is the address under which vendors restate the old records. */
function marksOfErased(truth: Truth, human: Human): string[] {
  return [...new Set([...statementsOf(truth, human).flatMap(marksOf), `${human.tag}other`])];
}

/** Describes which customers have which of the marks. */
function tracesIn(truth: Truth, events: readonly SeenEvent[], marks: readonly string[]): string[] {
  return [...new Set(events.map(({ customerId }) => customerId))].flatMap((id) => {
    const own = events.filter(({ customerId }) => customerId === id);
    const found = marks.filter((mark) =>
      own.some((one) => one.words.has(mark) && !isRawContact(truth, one, mark)),
    );
    return found.length > 0 ? `${id} has ${found.join(', ')}` : [];
  });
}

// The population

function statementsOf({ statements }: Population, { tag }: Human): Statement[] {
  return statements.filter(({ owner }) => owner === tag);
}

function salesOf(population: Population, human: Human): Sale[] {
  return [...new Set(statementsOf(population, human).flatMap(({ sale }) => sale ?? []))];
}

function ownersOf({ humans }: Population, address: string | undefined): Human[] {
  return humans.filter(({ addresses }) => address !== undefined && addresses.includes(address));
}

/** The human's own addresses and accounts. A work address or a mistyped one may be a person by itself. */
function namesOf(population: Population, human: Human): string[] {
  const accounts = statementsOf(population, human).flatMap(({ account }) => account ?? []);
  return [...new Set([...human.addresses, ...accounts])];
}

function isGuest(population: Population, human: Human): boolean {
  return statementsOf(population, human).every(({ account }) => account === undefined);
}

function answersOf(population: Population, human: Human): boolean[] {
  return statementsOf(population, human).flatMap((one) => one.agrees ?? []);
}

/** Nobody agrees again after an opt-out. */
function agrees(population: Population, human: Human): boolean {
  const answers = answersOf(population, human);
  return answers.length > 0 && !answers.includes(false);
}

// The store

function personsWith({ persons }: Sight, names: readonly string[]): SeenPerson[] {
  return persons.filter((person) => person.names.some((name) => names.includes(name)));
}

function timesHeld({ placedMinor, paidMinor }: SeenPerson, sale: Sale): number {
  return Math.max(timesIn(placedMinor, sale), timesIn(paidMinor, sale));
}

/** Returns a person once for each time that it counts the sale. The placeholder's sums mix many trials, so it is left out. */
function holdersOf({ persons }: Sight, sale: Sale): SeenPerson[] {
  return persons
    .filter(({ names }) => !names.includes(PLACEHOLDER))
    .flatMap((person) => Array.from({ length: timesHeld(person, sale) }, () => person));
}

/** A person has a human if it has one of the human's names, or a sale that no import may have filed there. */
function humansIn(truth: Truth, person: SeenPerson): Human[] {
  return truth.humans.filter(
    (human) =>
      namesOf(truth, human).some((name) => person.names.includes(name)) ||
      salesOf(truth, human).some(
        (sale) => timesHeld(person, sale) > 0 && filedUnder(truth, sale).length === 0,
      ),
  );
}
