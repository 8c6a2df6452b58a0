import { expect, it } from 'vitest';
import { type SurveyedPerson, surveyOf } from '../../console/views/person-survey.js';

const many = (count: number, personAt: (at: number) => SurveyedPerson) =>
  Array.from({ length: count }, (_, at) => personAt(at));

it('picks traits that are frequent, short and tell persons apart', () => {
  const users = many(40, (at) => ({
    traits: {
      firstName: `Ana ${at}`,
      avatar: `https://a.example/${at}`,
      token: `${at}`.padStart(36, '0'),
      locale: 'en',
      logins: at,
      role: at % 2 ? 'admin' : 'member',
      ...(at < 3 && { rare: at }),
    },
  }));
  const { traits, bestTraits } = surveyOf([...users, ...many(500, () => ({ anonymous: true }))]);
  expect(bestTraits).toEqual(['role', 'logins']);
  expect(traits).toHaveLength(7);
});

it('gives a few companies among many users a column', () => {
  const traits = (at: number) => Object.fromEntries([...'abcdef'].map((name) => [name, at % 2]));
  const users = many(85, (at) => ({ email: `${at}@example.com`, traits: traits(at) }));
  const companies = many(15, (at) => ({ traits: { plan: at % 3 } }));
  expect(surveyOf([...users, ...companies]).bestTraits).toEqual(['a', 'plan', 'b', 'c']);
});

it('tells payments without orders from a shop', () => {
  const payer = { orders: 0, spend: [{ currency: 'EUR', orderedMinor: 0, paidMinor: 900 }] };
  expect(surveyOf([payer, {}]).hasOnlyPayments).toBe(true);
  expect(surveyOf([payer, { orders: 1 }]).hasOnlyPayments).toBe(false);
});
