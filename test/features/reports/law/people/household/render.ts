/** Writes a household's records as their sources would. */
import { relative } from 'node:path';
import type { NewEvent } from '../../../../../../src/client/index.js';
import type { FilePart, Input } from '../../trial.js';
import { lastNameOf } from '../population.js';
import { iso, nameOf } from '../render.js';
import type { OptOut, Profile, Records } from './records.js';

const PURPOSE = 'email-marketing';

export function renderProfile(profile: Profile, { profiles }: Records): Input {
  const { account, address, entrance, registeredAtMs, asOfMs, yes } = profile;
  const name = nameOf(account.tag);
  const agreedAt = typeof yes === 'number' ? iso(yes) : undefined;
  if (account.system === 'shopify') {
    const payload = {
      id: Number(account.id),
      email: address,
      first_name: 'Kim',
      last_name: lastNameOf(account.tag),
      created_at: iso(registeredAtMs),
      updated_at: iso(asOfMs),
      // These two fields prove to an import that the number is Shopify's.
      verified_email: true,
      tax_exempt: false,
      ...(yes !== undefined && {
        email_marketing_consent: { state: 'subscribed', consent_updated_at: agreedAt ?? null },
      }),
    };
    if (entrance === 'list') return { ...file('shopify-customer', profile, payload), format: 'json' };
    const topic = asOfMs === registeredAtMs ? 'customers/create' : 'customers/update';
    return { kind: 'webhook', vendor: 'shopify', topic, payload };
  }
  if (entrance === 'list') {
    const row = { User: account.id, Email: address, Name: name, Created: iso(registeredAtMs) };
    return ownFile('users', profile, { ...row, Agreed: agreedAt ?? '' });
  }
  if (entrance === 'tracking') {
    const message = { userId: account.id, timestamp: iso(asOfMs), traits: { name, email: address } };
    return { kind: 'message', route: 'identify', message };
  }
  if (entrance === 'append') {
    const former = profiles.find((one) => one.account === account && one.round < profile.round);
    const events: NewEvent[] = [];
    if (former === undefined)
      events.push({ type: 'registered', data: { name, email: address }, occurredAt: iso(registeredAtMs) });
    else if (former.address !== address)
      events.push({ type: 'email-changed', data: { email: address }, occurredAt: iso(asOfMs) });
    if (agreedAt !== undefined && yes !== former?.yes)
      events.push({ type: 'consent-given', data: { purpose: PURPOSE }, occurredAt: agreedAt });
    return { kind: 'append', customerId: account.id, events };
  }
  const consents = agreedAt === undefined ? undefined : { [PURPOSE]: { given: true, at: agreedAt } };
  const reported = { name, email: address, registeredAt: iso(registeredAtMs), consents };
  return {
    kind: 'report',
    report: { source: 'app', customerId: account.id, asOf: iso(asOfMs), profile: reported },
  };
}

export function renderOptOut(optOut: OptOut): Input {
  const { account, address, atMs } = optOut;
  const at = atMs === undefined ? undefined : iso(atMs);
  switch (optOut.entrance) {
    case 'report': {
      const who = account === undefined ? { email: address } : { customerId: account.id };
      const profile = { consents: { [PURPOSE]: { given: false, at } } };
      return { kind: 'report', report: { source: 'mail', ...who, ...(at && { asOf: at }), profile } };
    }
    case 'append': {
      const event = { type: 'consent-withdrawn', data: { purpose: PURPOSE }, ...(at && { occurredAt: at }) };
      return { kind: 'append', customerId: account!.id, events: [event] };
    }
    case 'webhook': {
      const payload = {
        customer_id: account === undefined ? null : Number(account.id),
        email_address: address,
        email_marketing_consent: { state: 'unsubscribed', consent_updated_at: at },
      };
      return {
        kind: 'webhook',
        vendor: 'shopify',
        topic: 'customers_email_marketing_consent/update',
        payload,
      };
    }
    case 'own list': {
      const row = { Subscriber: account?.id ?? address, Reason: 'unsubscribed' };
      if (at === undefined) return ownFile('undated-opt-outs', optOut, row);
      return ownFile('opt-outs', optOut, { ...row, Time: at });
    }
    case 'shopify list': {
      const row = {
        ...(account && { id: Number(account.id), first_name: 'Kim', last_name: lastNameOf(account.tag) }),
        email: address,
        verified_email: true,
        email_marketing_consent: { state: 'unsubscribed', consent_updated_at: null },
      };
      return { ...file('shopify-opt-outs', optOut, row), format: 'json' };
    }
    case 'plain no':
      return file('shopify-csv', optOut, {
        'Customer ID': account!.id,
        'First Name': 'Kim',
        'Last Name': lastNameOf(account!.tag),
        Email: address,
        'Accepts Email Marketing': 'no',
      });
    case 'hubspot list': {
      const row = {
        'Record ID': '',
        'Create Date': '',
        Email: address,
        'First Name': '',
        'Unsubscribed from all email': 'true',
      };
      return file('hubspot', optOut, row, ['--mapping', 'hubspot-contacts']);
    }
  }
}

/** The path is relative, because the options decide a file's place in its round. */
function ownFile(name: string, record: Profile | OptOut, row: object): FilePart {
  return file(name, record, row, ['--mapping', relative('.', `${import.meta.dirname}/${name}.mapping.json`)]);
}

function file(
  vendor: string,
  { fileAsOfMs }: Profile | OptOut,
  row: object,
  mapping: readonly string[] = [],
): FilePart {
  const asOf =
    fileAsOfMs === undefined ? [] : ['--as-of', new Date(fileAsOfMs).toISOString(), '--on-change', 'correct'];
  const options = [...mapping, ...asOf];
  return { kind: 'file', vendor, format: 'csv', options, records: [row] };
}
