import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { customer, defineAggregate } from '../../../src/core/model/index.js';

const card = z.strictObject({ number: z.string(), brand: z.string() });
const fold = (state: unknown) => state;
const refusal = (path: string) =>
  expect.objectContaining({ code: 'INVALID_MODEL', message: expect.stringContaining(`mask has '${path}'`) });

function define(initial: unknown, mask: string[], event: object) {
  const events = { added: { fold, ...event } };
  return defineAggregate({ type: 'wallet', stateVersion: 1, initial, mask, events } as never);
}

describe("an event's mask", () => {
  const tree: z.ZodType = z.lazy(() => z.object({ card, children: z.array(tree) }));
  const other = z.object({ iban: z.string() });
  const kinds = [
    card.extend({ kind: z.literal('card') }),
    other.extend({ kind: z.literal('bank') }),
  ] as const;

  it.each<[string, z.ZodType, string, string]>([
    ['an object', z.object({ bank: other }), 'bank.iban', 'iban'],
    ['a scalar', card, 'number', 'number.last'],
    ['wrappers', z.object({ card: card.nullable().optional().readonly() }), 'card.number', 'card.numbr'],
    ['a default', z.object({ cards: z.array(card).default([]).catch([]) }), 'cards.number', 'cards.numbr'],
    ['nested lists', z.array(z.array(card)), '*.number', '*.numbr'],
    ['a tuple', z.tuple([z.string(), other], card), 'number', 'numbr'],
    ['a union', z.union([z.null(), card, other]), 'iban', 'ibn'],
    ['a discriminated union', z.discriminatedUnion('kind', kinds), 'iban', 'ibn'],
    ['an intersection', z.intersection(z.object(card.shape), other), 'iban', 'ibn'],
    ['a record', z.record(z.string(), card), '*.number', '*.numbr'],
    ['a record by number', z.record(z.string(), z.object({ card })), 'card.number', 'card.numbr'],
    ['a record of known keys', z.record(z.enum(['own', 'firm']), card), 'own.number', 'onw.number'],
    ['a catchall', z.object({}).catchall(card), 'any.number', 'any.numbr'],
    ['a recursive schema', tree, 'children.children.card.number', 'children.children.card.numbr'],
    ['a refinement', card.refine(() => true), 'number', 'numbr'],
    ['a preprocessor', z.preprocess((value) => value, card), 'number', 'numbr'],
  ])('is followed through %s', (_, schema, right, wrong) => {
    define(0, [], { schema, mask: [right] });
    expect(() => define(0, [], { schema, mask: [right, wrong] })).toThrow(refusal(wrong));
  });

  const endless = (): z.ZodType => z.array(z.lazy(endless));

  it.each<[string, z.ZodType]>([
    ['a loose object', z.looseObject({})],
    ['unknown data', z.object({ a: z.unknown() })],
    ['any JSON', z.json()],
    ['a custom schema', z.custom()],
    ['a transform', card.transform(({ number }) => ({ a: { b: number } }))],
    ['a schema without an end', endless()],
    ['a schema that is not defined yet', z.lazy(() => expect.unreachable())],
  ])('may name anything in %s', (_, schema) => {
    expect(define(null, ['a.b'], { schema, mask: ['a.b'] })).toMatchObject({ type: 'wallet' });
  });

  it('names the fields of the current version', () => {
    const event = { version: 2, schema: card, upcast: { 1: () => ({ number: '', brand: '' }) } };
    define(0, [], { ...event, mask: ['number'] });
    expect(() => define(0, [], { ...event, mask: ['pan'] })).toThrow(refusal('pan'));
  });
});

describe("the state's mask", () => {
  const schema = z.object({ card, bank: z.object({ iban: z.string() }).optional() });

  it.each<[unknown, string, string]>([
    [{ cards: [] }, 'cards.number', 'cards.numbr'],
    [{ cards: [] }, 'cards', 'card'],
    [{ cards: [{ pin: '' }] }, 'cards.pin', 'cards.pn'],
    [{ byId: {} }, 'byId.*.number', 'byId.*.numbr'],
    [{ bank: { iban: '' } }, 'bank.iban', 'iban'],
    [{ bank: null }, 'bank.iban', 'bank.ibn'],
    [{ home: { city: '' } }, '*.city', '*.town'],
    [null, 'card.number', 'card.numbr'],
  ])('of %j may have %s, but not %s', (initial, right, wrong) => {
    define(initial, [right], { schema });
    expect(() => define(initial, [right, wrong], { schema })).toThrow(refusal(wrong));
  });

  it('of an extension may name the fields of its own events, and of the built-in ones that it folds', () => {
    const events = { 'card.added': { schema: card, fold }, 'note-added': { fold } };
    const extend = (...mask: string[]) =>
      customer.extend({ stateVersion: 1, initial: { kept: [] }, mask, events } as never);
    extend('kept.number', 'kept.text');
    expect(() => extend('kept.numbr')).toThrow(refusal('kept.numbr'));
  });
});
