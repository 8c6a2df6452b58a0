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

it('an edit goes to the open customer, and a deletion reaches all', () => {
  const bo = { name: 'Bo', email: 'bo@example.com', phone: '222' };
  const customers = new Map(Object.entries({ al: { email: 'al@example.com', phone: '111' }, bo }));
  const typed: Record<string, string> = { name: 'Bo', email: 'new@example.com' };
  const changes = contactChanges(bo, (field) => typed[field] ?? '');
  const deletion = { type: 'phone-changed', data: { phone: null } };
  expect(Object.fromEntries(eventsFor(changes, bo, customers, 'al'))).toEqual({
    al: [{ type: 'email-changed', data: { email: typed.email } }, deletion],
    bo: [deletion],
  });
});

it.each([
  ['number', '1,5'],
  ['number', '1e999'],
  ['boolean', 'null'],
  ['list', 'tea'],
] as const)('the form refuses the %s %s', (type, text) => {
  expect(() => traitValueOf(type, text)).toThrow();
});
