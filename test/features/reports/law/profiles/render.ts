/** Writes a statement as its source would: a row of a list, a webhook, an `identify` message or a report. */
import type { Prng } from '../../../../../src/lib/numbers/prng.js';
import { stripeEvent } from '../../../../support/vendor-deliveries.js';
import type { FilePart, Input } from '../trial.js';
import type { Resident } from './household.js';
import { type Answer, BEFORE_ALL_MS, LISTED_TRAITS, type Statement } from './statements.js';

export function render(statement: Statement, random: Prng): Input {
  const { entrance, resident, who, asOfMs } = statement;
  const options = ['--as-of', iso(asOfMs), '--traits', LISTED_TRAITS.join()];
  const file = { kind: 'file', vendor: entrance, format: 'csv', options } as const;
  switch (entrance) {
    case 'shopify-csv':
      return { ...file, records: [{ 'Customer ID': resident.number, ...shopifyRow(statement) }] };
    case 'shopify-api':
      return { ...file, format: 'json', records: [shopifyCustomer(statement)] };
    case 'account-list':
      return {
        ...file,
        options: [...options, '--source', 'accounts', '--customer-id', 'Account'],
        records: [{ Account: who.customerId, ...shopifyRow(statement) }],
      };
    case 'shopify-webhook': {
      const topic = asOfMs % 1000 === 0 ? 'customers/update' : 'customers/create';
      const payload = { ...shopifyCustomer(statement), updated_at: iso(Math.ceil(asOfMs / 1000) * 1000) };
      return { kind: 'webhook', vendor: 'shopify', topic, payload };
    }
    case 'shopify-tags': {
      const { kind, names } = statement.tags!;
      const payload = {
        customerId: `gid://shopify/Customer/${resident.number}`,
        tags: names,
        occurredAt: iso(asOfMs),
      };
      return { kind: 'webhook', vendor: 'shopify', topic: `customer.tags_${kind}`, payload };
    }
    case 'stripe':
      return stripeWebhook(statement);
    case 'identify':
      return identifyMessage(statement, random);
    case 'report':
      return report(statement);
  }
}

/** A row with only a phone number. Whoever gets it, it changes nothing that the law covers. */
export function rowOfCaller(phone: string): FilePart {
  const records = [{ Email: '', Phone: phone, 'Accepts Email Marketing': '' }];
  return { kind: 'file', vendor: 'till', format: 'csv', options: ['--as-of', iso(BEFORE_ALL_MS)], records };
}

/** A browser's message is later than every statement, but must change no profile. */
export function browserMessage({ accountId, devices }: Resident, random: Prng): Input {
  const traits = { name: 'Made Up', plan: 'made up' };
  const message = { userId: accountId, anonymousId: random.pick(devices), traits };
  return { kind: 'message', route: random.pick(['page', 'identify'] as const), message, isFromBrowser: true };
}

function iso(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function shopifyRow({ contact: { name, email, phone, address }, traits, answers, tags }: Statement): object {
  const cellOf = (purpose: Answer['purpose']) => {
    const answer = answers.find((one) => one.purpose === purpose);
    return answer && (answer.isGiven ? 'yes' : 'no');
  };
  return {
    'First Name': name?.split(' ')[0],
    'Last Name': name?.split(' ')[1],
    Email: email,
    Phone: phone,
    Address1: address?.street,
    City: address?.city,
    'Country Code': address?.country,
    'Accepts Email Marketing': cellOf('email-marketing'),
    'Accepts SMS Marketing': cellOf('sms-marketing'),
    Tags: `"${tags?.names.join(', ') ?? ''}"`,
    ...traits,
  };
}

function shopifyCustomer({
  resident,
  contact: { name, email, phone, address },
  traits,
  answers,
  tags,
}: Statement): object {
  const consents = answers.map(({ purpose, isGiven, atMs }) => [
    `${purpose.replace('-', '_')}_consent`,
    {
      state: isGiven ? 'subscribed' : 'unsubscribed',
      consent_updated_at: atMs === undefined ? null : iso(atMs),
    },
  ]);
  return {
    id: resident.number,
    ...(resident.number && { admin_graphql_api_id: `gid://shopify/Customer/${resident.number}` }),
    created_at: iso(BEFORE_ALL_MS),
    first_name: name?.split(' ')[0] ?? null,
    last_name: name?.split(' ')[1] ?? null,
    email,
    verified_email: true,
    phone,
    default_address: address && {
      address1: address.street,
      city: address.city,
      country_code: address.country,
    },
    ...Object.fromEntries(consents),
    tags: tags?.names.join(', '),
    ...traits,
  };
}

function stripeWebhook({ resident, who, asOfMs, stripe }: Statement): Input {
  const { createdAtMs, fields, previous } = stripe!;
  const topic = previous ? 'customer.updated' : 'customer.created';
  const object = {
    id: `cus_${resident.mark}`,
    object: 'customer',
    created: createdAtMs / 1000,
    email: who.email,
    ...fields,
  };
  const payload = { ...stripeEvent(topic, object, asOfMs), data: { object, previous_attributes: previous } };
  return { kind: 'webhook', vendor: 'stripe', topic, payload };
}

function identifyMessage({ resident, who, asOfMs, contact, traits }: Statement, random: Prng): Input {
  const hasDevice = who.customerId === undefined || random.chance(0.5);
  const message = {
    userId: who.customerId,
    ...(hasDevice && { anonymousId: random.pick(resident.devices) }),
    ...(random.chance(0.8) && { messageId: `${resident.mark}${random.below(2 ** 30)}` }),
    timestamp: iso(asOfMs),
    ...(random.chance(0.3) && { sentAt: iso(asOfMs) }),
    traits: { ...contact, ...traits },
  };
  return { kind: 'message', route: 'identify', message };
}

function report({ who, asOfMs, contact, traits, answers, source }: Statement): Input {
  const consents = answers.map(({ purpose, isGiven, atMs }) => [
    purpose,
    atMs === undefined ? isGiven : { given: isGiven, at: new Date(atMs) },
  ]);
  const profile = { ...contact, traits: Object(traits), consents: Object.fromEntries(consents) };
  return {
    kind: 'report',
    report: { source: source!, ...who, asOf: new Date(asOfMs), profile },
  };
}
