import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { normalEmail } from '../../../src/core/model/normal-forms.js';
import { emailSpellings } from '../../../src/lib/network/email-spellings.js';

it.each([
  'mailto:bo@example.com',
  ' MAILTO:Bo@Example.com',
  '<bo@example.com>',
  '<mailto:bo@example.com>',
  'mailto:<bo@example.com>',
  'Bo Berg <bo@example.com>',
  'bo@example.com.',
  'bo@example。com。',
  'b\u200bo@exam\u00adple.com',
  'bo\u200d@example.com',
])('%j is bo@example.com', (text) => expect(normalEmail(text)).toBe('bo@example.com'));

it.each([
  ['Ana@MÜLLER.example', 'ana@xn--mller-kva.example'],
  ['zoë@mu\u0308ller.example.', 'zoë@xn--mller-kva.example'],
  ['ana@straße.example', 'ana@xn--strae-oqa.example'],
  ['ana@strasse.example', 'ana@strasse.example'],
])('%j is %j', (text, normal) => expect(normalEmail(text)).toBe(normal));

it.each([
  'ana@müller.example/shop',
  'ana@müller.example:80',
  'ana@müller.example#1',
  'ana@m%c3%bcllerü.example',
  'ana@\u0301a.example',
  'ana@0x7f.1',
  'ana@example.com..',
  'ana@xn--example-.com',
  'ana <ana@example.com>, bo <bo@example.com>',
])('%j names no domain, and stays as it is', (text) => {
  expect(emailSpellings(normalEmail(text))).toEqual([text]);
});

it('changes no normal form', async () => {
  const part = fc.constantFrom(...'aZü.。<>@ ß-\u200b\u200d\u00ad\u0308ب①', 'mailto:', 'xn--', '@b.c');
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 12 }), (parts) => {
      const normal = normalEmail(parts.join(''));
      expect(normalEmail(normal)).toBe(normal);
    }),
    { numRuns: 20_000 },
  );
});
