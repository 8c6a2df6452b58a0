/** Compares what each reader says with the oracle, and adds the differences to the trials' faults. */
import type { Person, SegmentMember } from '../../../../../src/client/index.js';
import type { CustomerState } from '../../../../../src/core/model/index.js';
import type { TrackedShop } from '../../../../support/tracked-shop.js';
import { sqlAt } from '../../../../tools/sql.js';
import { type Compare, comparer, membersOf, personsNamed } from '../readers.js';
import type { Trial } from '../trial.js';
import { type Household, namesOf, type Resident } from './household.js';
import { type RightProfile, rightProfileOf } from './oracle.js';
import type { Statement } from './statements.js';

const PURPOSE = 'email-marketing';

export interface ProfileTrial extends Trial {
  readonly household: Household;
  readonly statements: readonly Statement[];
}

interface CustomerRow {
  readonly customer_id: string;
  readonly person_id: string;
  readonly name: string | null;
  readonly email: string | null;
  readonly phone: string | null;
  readonly consents: readonly string[];
  readonly own_consents: readonly string[];
  readonly traits: object | null;
  /** The customer's id, and the data of all events in its stream. */
  readonly stream: string;
}

/** One person, as the oracle and as `person` have it. */
interface Subject {
  readonly statements: readonly Statement[];
  readonly right: RightProfile;
  readonly person: Person<CustomerState>;
  readonly compare: Compare;
}

export async function defineSegments({ client }: TrackedShop): Promise<void> {
  await client.segments.define('mailing-list', { consent: PURPOSE });
  await client.segments.define('pro', { state: 'profile.traits.plan', eq: 'pro' });
}

export async function check(shop: TrackedShop, trials: readonly ProfileTrial[]): Promise<void> {
  // These readers go first, so that they cannot profit from anything that `person` repairs.
  const [mailingList, pros] = await Promise.all([membersOf(shop, 'mailing-list'), membersOf(shop, 'pro')]);
  const rows = await customerRows(shop);
  for (const trial of trials) {
    checkStreams(trial, rows);
    for (const residents of trial.household.persons) {
      const subject = await checkPerson(shop, trial, residents);
      if (subject === undefined) continue;
      const { right, person, compare } = subject;
      const ownRows = rows.filter(
        ({ person_id, stream }) =>
          person_id === person.id || residents.some(({ mark }) => stream.includes(mark)),
      );
      const entriesIn = (members: readonly SegmentMember[]) =>
        members.filter(({ customerIds }) => ownRows.some((row) => customerIds.includes(row.customer_id)));
      checkSql(subject, ownRows);
      checkMailingList(subject, entriesIn(mailingList), ownRows);
      compare(
        'segment of a trait',
        entriesIn(pros).map(({ personId }) => personId),
        right.traits.plan === 'pro' ? [person.id] : [],
      );
    }
  }
}

async function customerRows({ node }: TrackedShop): Promise<CustomerRow[]> {
  const rows = await sqlAt(node.address).rows(`
    select to_json(customer)::varchar from (
      select *, concat(customer_id, (
        select string_agg(data) from events where customer_id = customers.customer_id and aggregate = 'customer'
      )) as stream from customers
    ) customer`);
  return rows.map(([json]) => JSON.parse(String(json)));
}

/** Even linked people keep their own streams, because only a link can be undone. */
function checkStreams({ household, faults }: ProfileTrial, rows: readonly CustomerRow[]): void {
  for (const { customer_id, stream } of rows) {
    const marks = household.residents.map(({ mark }) => mark).filter((mark) => stream.includes(mark));
    if (marks.length > 1) faults.push(`${marks.join(' and ')} share the stream of ${customer_id}`);
  }
}

/** Returns undefined if the person has the wrong customers. Every other reader is then wrong too. */
async function checkPerson(
  shop: TrackedShop,
  trial: ProfileTrial,
  residents: readonly Resident[],
): Promise<Subject | undefined> {
  const names = residents.flatMap(namesOf);
  const compare = comparer(names[0]!, trial.faults);
  const found = await Promise.all(names.map((name) => personsNamed(shop, name)));
  const person = found[0]![0];
  const missing = names.filter(
    (_, at) => found[at]!.length === 0 || found[at]!.some(({ id }) => id !== person?.id),
  );
  const foreign = (person?.customers ?? [])
    .flatMap(({ customerId, identifiers }) => [customerId, ...identifiers.map(({ value }) => value)])
    .filter((name) => trial.names.includes(name) && !names.includes(name));
  compare('names that miss the person', missing, []);
  compare('foreign names in the person', foreign, []);
  if (person === undefined || missing.length > 0 || foreign.length > 0) return undefined;

  const statements = trial.statements.filter(({ resident }) => residents.includes(resident));
  const right = rightProfileOf(statements);
  const { traits = {}, ...contact } = person.state?.profile ?? {};
  const inForce = Object.entries(person.state?.consents ?? {}).filter(
    ([, one]) => one.withdrawnAtMs === undefined,
  );
  compare('contact data', contact, right.contact);
  compare('traits', traits, right.traits);
  compare('consents', inForce.map(([purpose]) => purpose).sort(), right.consents);
  // The tag `member` only creates the customers that a link needs.
  compare('tags', (person.state?.tags ?? []).filter((tag) => tag !== 'member').sort(), right.tags);
  return { statements, right, person, compare };
}

function checkSql({ right, person, compare }: Subject, rows: readonly CustomerRow[]): void {
  for (const { customer_id, person_id, consents, traits } of rows)
    compare(
      `SQL row ${customer_id}`,
      [person_id, consents, traits ?? {}],
      [person.id, right.consents, right.traits],
    );
  // These columns are each customer's own, so one of the rows has the person's value.
  for (const column of ['name', 'email', 'phone'] as const) {
    const values = rows.map((row) => row[column]);
    const value = right.contact[column];
    if (value !== undefined && !values.includes(value)) compare(`SQL ${column}`, values, value);
  }
}

/**
 * A consent follows a change of address within a customer, but not across a link. So the order of arrival may decide
 * whether a consent that names another address, or only an account, covers the person's.
 */
function checkMailingList(
  { statements, right, person, compare }: Subject,
  entries: readonly SegmentMember[],
  rows: readonly CustomerRow[],
): void {
  const isMember = right.consents.includes(PURPOSE);
  compare(
    'mailing list',
    entries.map(({ personId }) => personId),
    isMember ? [person.id] : [],
  );
  if (!isMember || entries.length !== 1) return;
  const email = entries[0]!.email?.toLowerCase();
  const holdsWith = (counts: (statement: Statement, isGiven: boolean) => boolean) =>
    rightProfileOf(
      statements.map((one) => ({
        ...one,
        answers: one.answers.filter(({ isGiven }) => counts(one, isGiven)),
      })),
    ).consents.includes(PURPOSE);
  const own = person.state?.profile.email?.toLowerCase();
  if (email === undefined) {
    const hasAddress = holdsWith(
      ({ who, contact }, isGiven) =>
        !isGiven || (own !== undefined && (contact.email ?? who.email)?.toLowerCase() === own),
    );
    // With several addresses, the order of arrival decides which customer has the consent, and which the address shown.
    const addresses = new Set(statements.flatMap(({ resident }) => resident.emails));
    if (addresses.size === 1) compare('an address in the mailing list', false, hasAddress);
    return;
  }
  compare('the listed address', email, own ?? email);
  compare(
    `consent for the listed ${email}`,
    holdsWith(({ resident }) => resident.emails.includes(email)),
    true,
  );
  const givers = rows.filter(({ own_consents }) => own_consents.includes(PURPOSE));
  compare(
    `SQL consent for the listed ${email}`,
    givers.some((row) => (row.email?.toLowerCase() ?? email) === email),
    true,
  );
}
