/** Chooses what the sources say about a resident. Few dates and few values make ties and A-B-A repeats frequent. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import type { Resident } from './household.js';

const DATES_MS = [1, 2, 3, 4].map((month) => Date.UTC(2025, month, 1));
export const BEFORE_ALL_MS = Date.UTC(2025, 0, 1);
export const PURPOSES = ['email-marketing', 'sms-marketing'] as const;
/** The traits for which lists have a column. */
export const LISTED_TRAITS = ['plan', 'seats'];
const ROWS = ['shopify-csv', 'shopify-api', 'shopify-webhook', 'account-list'] as const;
const TAGS = ['gold', 'Größe L', 'wholesale'];
const TRAITS: Record<string, readonly unknown[]> = {
  plan: ['free', 'pro', 'pro', null],
  seats: [9, 10, null],
  'Größe in cm': ['tall', 180, true, false, ['a', 1], null],
};

/** Null deletes a value. */
export interface Contact {
  readonly name?: string;
  readonly email?: string;
  readonly phone?: string | null;
  readonly address?: { readonly street: string; readonly city: string; readonly country: string } | null;
}

export interface Answer {
  readonly purpose: (typeof PURPOSES)[number];
  readonly isGiven: boolean;
  /** The answer's own date, which replaces the statement's. */
  readonly atMs: number | undefined;
}

export interface Tags {
  /** `all` names every tag that the list has for the resident. */
  readonly kind: 'all' | 'added' | 'removed';
  readonly names: readonly string[];
}

/** Stripe's customer after an event, and the earlier values of the fields that the event has changed. */
export interface StripeRecord {
  readonly createdAtMs: number;
  readonly fields: { readonly name: string; readonly phone: string | null };
  readonly previous?: object;
}

export interface Statement {
  readonly resident: Resident;
  readonly entrance: (typeof ROWS)[number] | 'identify' | 'report' | 'shopify-tags' | 'stripe';
  /** Vendors send whole seconds. The milliseconds say what came first, where their records show it. */
  readonly asOfMs: number;
  /** At least one of the two is present. */
  readonly who: { readonly customerId?: string; readonly email?: string };
  readonly contact: Contact;
  readonly traits: Readonly<Record<string, unknown>>;
  readonly answers: readonly Answer[];
  /** A report's source. */
  readonly source?: string;
  readonly tags?: Tags;
  readonly stripe?: StripeRecord;
}

export function isRow({ entrance }: Pick<Statement, 'entrance'>): boolean {
  return ROWS.some((row) => row === entrance);
}

/** Such a record is taken for that of the address's next owner. The laws of law/people cover that. */
export function usesFormerAddress(one: Statement, all: readonly Statement[]): boolean {
  const { resident, who, asOfMs } = one;
  const isNamed = resident.accountId === undefined ? isRow(one) : who.customerId !== undefined;
  const statesAnother = ({ contact: { email } }: Statement) =>
    email !== undefined && email.toLowerCase() !== who.email;
  // A creation is dated a millisecond early.
  return (
    !isNamed &&
    all.some((other) => other.resident === resident && other.asOfMs <= asOfMs + 1 && statesAnother(other))
  );
}

/** Each of the resident's email addresses is stated at least once. */
export function generateStatements(resident: Resident, random: Prng): Statement[] {
  const { accountId, emails } = resident;
  const entrances: Statement['entrance'][] = ['identify', 'identify', 'report', 'report'];
  if (emails.length > 0) entrances.push('shopify-csv', 'shopify-csv', 'shopify-api');
  if (emails.length > 0 && resident.number !== undefined)
    entrances.push('shopify-webhook', 'shopify-webhook');
  if (accountId !== undefined) entrances.push('account-list');
  // Each occasion is used once, because an export has one row for a customer.
  const occasions = random.shuffled(
    entrances.flatMap((entrance) => DATES_MS.map((asOfMs) => ({ entrance, asOfMs }))),
  );
  const distinct = new Map(occasions.map((one, at) => [isRow(one) ? JSON.stringify(one) : at, one]));
  const chosen = [...distinct.values()];
  // A guest's addresses must each appear beside the customer number.
  const numbered =
    accountId === undefined && emails.length > 1 ? chosen.filter(isRow).slice(0, emails.length) : [];
  return [...new Set([...numbered, ...chosen])]
    .slice(0, random.between(2, 5))
    .map((occasion, at) => generateStatement({ resident, ...occasion }, emails[at], random));
}

/** These name only the customer number, so another statement must show whose it is. */
export function generateTagChanges(
  resident: Resident,
  others: readonly Statement[],
  random: Prng,
): Statement[] {
  const isKnown =
    resident.number !== undefined && others.some(({ entrance }) => entrance === 'shopify-webhook');
  return Array.from({ length: isKnown ? random.between(1, 3) : 0 }, () => ({
    resident,
    entrance: 'shopify-tags',
    asOfMs: random.pick(DATES_MS),
    who: {},
    contact: {},
    traits: {},
    answers: [],
    tags: {
      kind: random.pick(['added', 'removed'] as const),
      names: random.shuffled(TAGS).slice(random.between(1, 2)),
    },
  }));
}

/** A creation and up to three updates. Nothing orders three updates of one second, or two that undo each other. */
export function generateStripeHistory(resident: Resident, random: Prng): Statement[] {
  const {
    firstName,
    phones,
    emails: [email],
  } = resident;
  if (email === undefined) return [];
  const [createdAtMs = 0, laterMs = 0] = DATES_MS.slice(random.below(3));
  const timesMs = random.pick([
    [createdAtMs + 1],
    [createdAtMs + 1, createdAtMs + 2],
    [laterMs + 1, laterMs + 2],
    [createdAtMs + 1, laterMs + 1, laterMs + 2],
  ]);
  const unused = {
    name: random.shuffled(['Abel', 'Lima', 'Östberg', 'Zorn']).map((last) => `${firstName} ${last}`),
    phone: random.shuffled([...phones, null]),
  };
  let fields = { name: unused.name.pop()!, phone: unused.phone.pop() ?? null };
  const common = { resident, entrance: 'stripe', who: { email }, traits: {}, answers: [] } as const;
  const contact = { email, name: fields.name, ...(fields.phone && { phone: fields.phone }) };
  const creation = { ...common, asOfMs: createdAtMs, contact, stripe: { createdAtMs, fields } };
  const updates = timesMs.map((asOfMs) => {
    const changed = (['name', 'phone'] as const).filter(
      (name) => unused[name].length > 0 && random.chance(0.7),
    );
    const previous = Object.fromEntries(changed.map((name) => [name, fields[name]]));
    const contact = Object.fromEntries(changed.map((name) => [name, unused[name].pop()]));
    fields = { ...fields, ...contact };
    return { ...common, asOfMs, contact, stripe: { createdAtMs, fields, previous } };
  });
  return [creation, ...updates];
}

function generateStatement(
  occasion: Pick<Statement, 'resident' | 'entrance' | 'asOfMs'>,
  dueEmail: string | undefined,
  random: Prng,
): Statement {
  const { resident, entrance, asOfMs } = occasion;
  const { accountId, emails, firstName, phones, mark } = resident;
  const email = dueEmail ?? random.shuffled(emails)[0];
  const namesAccount =
    accountId !== undefined &&
    (isRow(occasion) ? entrance === 'account-list' : email === undefined || random.chance(0.7));
  // Only a report can name an address without stating that it is the current one.
  const statesEmail =
    dueEmail !== undefined || (!namesAccount && entrance !== 'report') || random.chance(0.5);
  const namesEmail = entrance === 'report' ? !namesAccount || random.chance(0.5) : statesEmail;
  // A row cannot be silent about a value that an empty cell deletes.
  const statesDeletable = () => isRow(occasion) || random.chance(0.5);
  const addresses = ['Lane', 'Road'].map((kind) => ({
    street: `${mark}${kind}`,
    city: 'Bonn',
    country: 'DE',
  }));
  const isWebhook = entrance === 'shopify-webhook';
  // Without a number, nothing shows that the rows of two customers are about the same tags. An account's address is a
  // customer of its own until they are linked, and imports that race with the link may each choose another of the two.
  const isOneCustomer = emails.length < 2 && resident.accountId === undefined;
  const hasTags = entrance === 'account-list' || resident.number !== undefined || isOneCustomer;
  const tags: Tags = { kind: 'all', names: TAGS.filter(() => hasTags && random.chance(0.4)) };
  const traitNames = isWebhook
    ? []
    : isRow(occasion)
      ? LISTED_TRAITS
      : Object.keys(TRAITS).filter(statesDeletable);
  const answerOf = (purpose: Answer['purpose']): Answer => {
    const isDated = (entrance === 'report' || entrance === 'shopify-api' || isWebhook) && random.chance(0.5);
    const atMs = isDated ? random.pick(DATES_MS.filter((dateMs) => dateMs <= asOfMs)) : undefined;
    return { purpose, isGiven: random.chance(0.65), atMs };
  };
  return {
    ...occasion,
    ...(entrance === 'report' && { source: random.pick(['crm', 'mailer']) }),
    // The topic of a creation shows that it is the first record of its second.
    ...(isWebhook && random.chance(0.3) && { asOfMs: asOfMs - 1 }),
    ...(isRow(occasion) && (!isWebhook || random.chance(0.5)) && { tags }),
    who: { ...(namesAccount && { customerId: accountId }), ...(namesEmail && email && { email }) },
    contact: {
      ...(random.chance(0.7) && { name: `${firstName} ${random.pick(['Lima', 'Östberg'])}` }),
      ...(statesEmail &&
        email && { email: random.chance(0.2) ? email.replace('example', 'Example') : email }),
      ...(statesDeletable() && { phone: random.pick([...phones, ...phones.slice(1), null]) }),
      ...(statesDeletable() && { address: random.pick([...addresses, null]) }),
    },
    traits: Object.fromEntries(traitNames.map((name) => [name, random.pick(TRAITS[name]!)])),
    answers: entrance === 'identify' ? [] : PURPOSES.filter(() => random.chance(0.7)).map(answerOf),
  };
}
