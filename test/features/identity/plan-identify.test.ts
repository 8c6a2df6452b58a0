import { expect, it } from 'vitest';
import {
  type Answers,
  type Facts,
  type Name,
  planIdentify,
  planName,
} from '../../../src/features/identify/plan-identify.js';
import { type CustomerIdentity, identityOf } from '../../../src/features/identity/customer-identities.js';
import { IDENTITY_LIMITS } from '../../../src/features/identity/limits.js';

const REMOVED_AT_MS = 5000;
const BEFORE = { occurredAtMs: REMOVED_AT_MS };
const AFTER = { occurredAtMs: REMOVED_AT_MS + 1 };
const DEVICE_ID = `anon_${'a'.repeat(32)}`;

const name = (kind: string, value: string): Name => ({ kind, value, removedAtMs: 0 });
const removed = (one: Name): Name => ({ ...one, removedAtMs: REMOVED_AT_MS });
const id = name('customer', 'ana');
const deviceId = name('customer', DEVICE_ID);
const number = name('shopify', '7');
const email = name('email', 'ana@example.com');
const contact = name('email', 'friend@example.com');
const device = name('anonymous', 'tablet');

function stored(customerId: string, more: Partial<CustomerIdentity> = {}): CustomerIdentity {
  return { ...identityOf(customerId, undefined), revision: 0, isIdentified: true, ...more };
}
const unknown = identityOf('ana', undefined);
const ana = stored('ana');
const guest = stored('cus_1', { kind: 'guest' });
const visitor = stored(DEVICE_ID, { kind: 'anonymous' });
const expired = identityOf(DEVICE_ID, undefined);
const CLAIMED = { kind: 'claimed' } as const;

type Given = Pick<Facts<Name>, 'names'> & Partial<Facts<Name>>;
const suppressed = { step: 'answer', status: 'suppressed', customerId: '', removedAtMs: REMOVED_AT_MS };

/** Each case lists exactly the facts that are read for it, in their order. */
const CASES: [string, Given, Partial<Answers>, object][] = [
  [
    'a known user stays as it is',
    { names: [id, device] },
    { holder: ana },
    { step: 'admit', found: ana, others: [device], isNew: false, beginsAs: undefined },
  ],
  [
    'a new user begins with its address and its device in one entry',
    { names: [id, email, device] },
    { holder: unknown, ownership: CLAIMED, isBlank: true, isFree: true },
    { step: 'create', claimed: email, partner: device },
  ],
  [
    'a new user whose address is taken gets its names one by one',
    { names: [id, email, device] },
    { holder: unknown, ownership: CLAIMED, isBlank: true, isFree: false },
    { step: 'create', claimed: undefined, partner: undefined, others: [email, device] },
  ],
  [
    'a claim does not create a user who may have had events',
    { names: [id, email] },
    { holder: unknown, ownership: CLAIMED, isBlank: null },
    { step: 'create', claimed: undefined },
  ],
  [
    'a new buyer is linked to its contact, and not to its device, in the first entry',
    { names: [number, device], contact },
    { holder: null, ownership: CLAIMED, isFree: true },
    { step: 'create', claimed: number, partner: contact },
  ],
  [
    'a new user whose id is an address is not linked to a contact',
    { names: [name('customer', 'ana@example.com')], contact },
    { holder: identityOf('ana@example.com', undefined), ownership: CLAIMED, isBlank: true },
    { step: 'create', partner: undefined },
  ],
  [
    'an unfinished claim is completed instead of creating a guest',
    { names: [email] },
    { holder: null, ownership: CLAIMED, isFree: false },
    { step: 'admit', found: undefined, isNew: true },
  ],
  [
    'a customer that has only events gets an identity',
    { names: [id] },
    { holder: unknown, isBlank: false, exists: true },
    { step: 'admit', isNew: false, beginsAs: 'account' },
  ],
  [
    'an import creates no customer in one entry',
    { names: [id], request: { isImported: true, isGuest: true } },
    { holder: unknown, exists: false },
    { step: 'admit', isNew: true, beginsAs: 'guest' },
  ],
  [
    'a page view does not turn an imported guest into an account',
    { names: [id], request: { isPassive: true }, mayCreate: false },
    { holder: { ...unknown, kind: 'guest' }, exists: true },
    { step: 'admit', beginsAs: 'guest' },
  ],
  [
    'a dry run only answers',
    { names: [id], request: { isDryRun: true } },
    { holder: unknown, exists: false },
    { step: 'answer', status: 'created', customerId: 'ana' },
  ],

  [
    "a visitor's id yields to the address that the visitor has given",
    { names: [deviceId, email] },
    { holder: visitor, nextHolder: guest, ownership: CLAIMED },
    { step: 'admit', naming: email, found: guest, others: [], visitor },
  ],
  [
    "a visitor's id with only a device stays the visitor",
    { names: [deviceId, device] },
    { holder: visitor },
    { step: 'admit', naming: deviceId, found: visitor },
  ],
  [
    "an expired visitor's id begins again as a device",
    { names: [deviceId, email] },
    { holder: expired, hadIdentity: true },
    { step: 'revive', customer: expired },
  ],
  [
    "a dry run takes an expired visitor's id for a device",
    { names: [deviceId, email], request: { isDryRun: true } },
    { holder: expired, hadIdentity: true, nextHolder: guest, ownership: CLAIMED },
    { step: 'answer', status: 'found', customerId: guest.customerId },
  ],

  [
    'old data goes to the former holder of its address',
    { names: [email] },
    { holder: guest, ownership: { kind: 'former', holder: ana } },
    { step: 'admit', found: ana },
  ],
  [
    'old data of a removed former holder stays out',
    { names: [email] },
    { holder: guest, ownership: { kind: 'removed', untilMs: REMOVED_AT_MS } },
    suppressed,
  ],
  [
    'an account does not get an address that it has lost',
    { names: [id, email, device] },
    { holder: ana, ownership: { kind: 'lost' } },
    { step: 'admit', others: [device] },
  ],
  [
    'an account does not get the contact of a removed former holder',
    { names: [id], contact },
    { holder: ana, ownership: { kind: 'removed', untilMs: REMOVED_AT_MS } },
    { step: 'admit', contact: undefined },
  ],
  [
    'a handover begins the attempt again',
    { names: [email] },
    { holder: guest, ownership: { kind: 'passed' } },
    { step: 'restart' },
  ],
  [
    'a dry run names the successor of a handover',
    { names: [email], request: { isDryRun: true } },
    { holder: guest, ownership: { kind: 'passed', successor: ana } },
    { step: 'answer', status: 'found', customerId: 'ana' },
  ],

  [
    'data from before a removal stays out',
    { names: [removed(email)], request: BEFORE },
    { holder: null },
    suppressed,
  ],
  [
    'later data brings a removed person back',
    { names: [removed(id)], request: AFTER },
    { holder: unknown, exists: false },
    { step: 'admit', isNew: true, removedAtMs: REMOVED_AT_MS, beginsAs: 'account' },
  ],
  [
    'passive data does not bring a removed person back',
    { names: [removed(email)], request: { ...AFTER, isPassive: true } },
    { holder: null },
    suppressed,
  ],
  [
    'passive data reaches a person who has come back',
    { names: [removed(id)], request: { ...AFTER, isPassive: true } },
    { holder: { ...ana, removedAtMs: REMOVED_AT_MS } },
    { step: 'admit', removedAtMs: REMOVED_AT_MS, beginsAs: undefined },
  ],
  [
    "a new customer inherits its address's suppression",
    { names: [id, removed(email)], request: BEFORE },
    { holder: unknown, exists: false },
    suppressed,
  ],
  [
    'so does a customer that has nothing but its name',
    { names: [id, removed(email)], request: BEFORE },
    { holder: ana, isBare: true },
    suppressed,
  ],
  [
    "an existing customer with a removed person's address is somebody else",
    { names: [id, removed(email)], request: BEFORE },
    { holder: ana, isBare: false },
    { step: 'admit', removedAtMs: 0 },
  ],
  [
    "a removed person's device does not keep a new user out",
    { names: [id, removed(device)], request: BEFORE },
    { holder: unknown, exists: false },
    { step: 'admit', isNew: true, removedAtMs: 0 },
  ],
  [
    'a removed contact keeps the old sale of a user without an own address out',
    { names: [id], contact: removed(contact), request: BEFORE },
    { holder: ana, hasOwnAddress: false },
    suppressed,
  ],
  [
    'a removed contact does not concern a user with an own address',
    { names: [id], contact: removed(contact), request: BEFORE },
    { holder: ana, hasOwnAddress: true },
    { step: 'admit' },
  ],
  [
    'passive data does not bring a removed contact back',
    { names: [id], contact: removed(contact), request: { ...AFTER, isPassive: true } },
    { holder: ana, ownership: CLAIMED, hasOwnAddress: false, isContactHeld: false },
    suppressed,
  ],
  [
    'passive data may use a contact who has come back',
    { names: [id], contact: removed(contact), request: { ...AFTER, isPassive: true } },
    { holder: ana, ownership: CLAIMED, hasOwnAddress: false, isContactHeld: true },
    { step: 'admit' },
  ],
];

it.each(CASES)('%s', (_, given, answers, plan) => {
  let facts: Facts<Name> = { request: {}, mayCreate: true, ...given };
  for (const [fact, answer] of Object.entries(answers)) {
    expect(planIdentify(facts).step).toBe(fact);
    facts = { ...facts, [fact]: answer };
  }
  expect(planIdentify(facts)).toMatchObject(plan);
});

const full = stored('ana', {
  identifiers: Array.from({ length: IDENTITY_LIMITS.identifiersMax }, () => ({ ...number, claimId: '' })),
});

it.each([
  ['a free address is claimed', ana, email, undefined, 'claim'],
  ['a held address leads to a link', full, email, guest, 'link'],
  ['a free device gets a customer of its own', full, device, undefined, 'create-device'],
  ['a full customer is refused a free address', full, email, undefined, 'refuse'],
  ["passive data leaves a removed person's address free", ana, removed(email), undefined, 'skip'],
  ["passive data leaves a removed person's device free", ana, removed(device), undefined, 'skip'],
  ['passive data links to a person who has come back', ana, removed(email), guest, 'link'],
  [
    'a person who has come back gets its address again',
    { ...ana, removedAtMs: REMOVED_AT_MS },
    removed(email),
    undefined,
    'claim',
  ],
])('%s', (_, subject, further, holder, plan) => {
  expect(planName({ isPassive: true }, subject, further, holder)).toBe(plan);
});
