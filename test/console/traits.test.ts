import { expect, it } from 'vitest';
import { csvLines, TRAITS } from '../../console/export-text.js';
import { contactChanges, eventsFor, traitValueOf } from '../../console/views/person/profile-changes.js';
import { choicesOf } from '../../console/views/segments/choices.js';
import { modelNames } from '../../src/core/model-names.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { TRAIT_COLUMNS_MAX } from '../../src/core/shop/trait-columns.js';

const csvText = (rows: object[]) => [...csvLines(rows)].join('');

it('the builder offers the traits of the sample', () => {
  const states = [{ 2024: true, 'a"b': ['tea'], constructor: 5 }, { constructor: '5' }].map((traits) => ({
    profile: { traits },
  }));
  const { values } = choicesOf(modelNames(builtInModel, builtInModel).aggregates, states).aggregates[0]!;
  expect(values.slice(-3)).toMatchObject([
    { path: 'profile.traits.2024', kind: 'boolean' },
    { path: 'profile.traits["a\\"b"]', kind: 'text', examples: ['tea'] },
    { path: 'profile.traits.constructor', kind: 'any', examples: ['5', '"5"'] },
  ]);
});

it('an export has a column for each trait, up to the limit', () => {
  expect(csvText([{ id: 'a' }, { id: 'b', [TRAITS]: { id: '=1', ';=x': [1] } }])).toBe(
    `id,traits.id,"traits.;'=x"\r\na,,\r\nb,"'=1",[1]\r\n`,
  );
  const rows = Array.from({ length: TRAIT_COLUMNS_MAX + 1 }, (_, id) => ({
    id,
    [TRAITS]: { [`t${id}`]: 1 },
  }));
  expect(csvText(rows.slice(1))).toMatch(/^id,traits.t1,/);
  expect(csvText(rows)).toMatch(/^id,traits\r\n0,"{""t0"":1}"\r\n/);
});

const BO = { name: 'Bo', email: 'bo@example.com', phone: '222' };

function eventsOfEdit(person: object, customers: object, devices = {}) {
  const typed: Record<string, string> = { name: 'Bo', email: 'new@example.com' };
  const changes = contactChanges(BO, (field) => typed[field] ?? '');
  const mapOf = (profiles: object) => new Map(Object.entries(profiles));
  const holdings = { person, customers: mapOf(customers), devices: mapOf(devices), mainId: 'al' };
  return Object.fromEntries(eventsFor(changes, holdings));
}

const CORRECTION = { type: 'email-changed', data: { email: 'new@example.com' } };
const DELETION = { type: 'phone-changed', data: { phone: null } };

it('a correction goes to the customers with the shown value, and a deletion reaches all', () => {
  const customers = {
    al: { email: 'al@example.com', phone: '111' },
    bo: BO,
    guest: { email: 'BO@example.com' },
  };
  expect(eventsOfEdit(BO, customers, { device: BO })).toEqual({
    al: [DELETION],
    bo: [CORRECTION, DELETION],
    guest: [CORRECTION],
  });
  expect(eventsOfEdit(BO, { al: { phone: '222' } }, { device: BO })).toEqual({
    al: [DELETION],
    device: [CORRECTION],
  });
});

it('a second attempt sends only what the first has not saved', () => {
  const saved = { name: 'Bo', email: 'new@example.com' };
  expect(eventsOfEdit(saved, { al: {}, bo: saved, guest: { email: BO.email } })).toEqual({
    guest: [CORRECTION],
  });
  expect(eventsOfEdit(saved, { al: {}, bo: saved })).toEqual({});
});

it('a correction is refused if the shown value has left the person', () => {
  const al = { email: 'al@example.com' };
  expect(() => eventsOfEdit(al, { al })).toThrow('the email was changed meanwhile');
});

it.each([
  ['number', '1,5'],
  ['number', '1e999'],
  ['boolean', 'null'],
  ['list', 'tea'],
] as const)('the form refuses the %s %s', (type, text) => {
  expect(() => traitValueOf(type, text)).toThrow();
});
