// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source text.
import { runInThisContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { declarationOf } from '../../../src/core/model/declare-model.js';
import { customerModel, defineProjection } from '../../../src/core/model/index.js';
import { aWallet, paid } from '../../support/wallet-model.js';

const compiled = (source: string) => runInThisContext(`(${source})`);
const walletWith = (source: string) =>
  aWallet({ retain: { maxCount: 1 }, events: { paid: { ...paid, fold: compiled(source) } } });
const partsOf = (source: string) =>
  declarationOf(customerModel.withAggregates([walletWith(source)])).definitions[0]!.parts;

describe('the fingerprint that the cluster records of a function', () => {
  it.for<[string, string]>([
    ['s => [s, "a"]', "(s) => [\n  s, // it's kept\n  /* new */ 'a',\n]"],
    ['s => { return `${s+1}` }', 's => `${s + 1}`'],
    ['s => (s.a && s.b) || 1000', 's => s.a && s.b || 1e3'],
    ['s => ({ "a": undefined, b: "ä\'" })', "s => ({ a: void 0, b: '\\xE4\\'' })"],
    ['({ plan }) => [plan]', '({ plan: plan2 }) => [plan2]'],
    [
      's => { const a = s.map((s) => s + 1); if (a) { return a } }',
      'x => { const b = x.map((y) => y + 1); if (b) return b; }',
    ],
    ['s => (0, _helpers.tax)(s, _rates.VAT)', 's => tax(s, VAT)'],
    ['s => (0, import_model.isOutdated)(s)', 's => (0, model_1.isOutdated)(s)'],
    ['s => (0, _fee.default)(s, _rates.default.vat)', 's => fee_default(s, rates_default.vat)'],
    ['s => exports.VAT * s', 's => VAT * s'],
    [
      's => { const a = 1; for (const a of s) { s += a } return s + a }',
      's => { const a = 1; for (const a2 of s) { s += a2 } return s + a }',
    ],
    ['function plus(s) { return s + 1 }', '({ fold(s) { return s + 1 } }).fold'],
  ])('takes %s for %s', ([before, after]) => {
    expect(partsOf(after)).toEqual(partsOf(before));
  });

  it.for<[string, string]>([
    ["s => s.join('')", "s => s.join(' ')"],
    ['s => `${s}${s}`', 's => `${s} ${s}`'],
    ['s => /a b/.test(s)', 's => /a  b/.test(s)'],
    ['s => (s + 1) * 2', 's => s + 1 * 2'],
    ['(a, b) => a - b', '(a, b) => b - a'],
    ['({ line1 }) => line1', '({ line2 }) => line2'],
    ['s => taxV1(s)', 's => taxV2(s)'],
    ['s => s.a', 's => s[a]'],
    ['s => (0, _fee.default)(s)', 's => (0, _tax.default)(s)'],
    ['s => { { const a = 1; s += a } return a }', 's => { { const b = 1; s += b } return b }'],
    ['s => ({ a: 1 })', 's => ({ [a]: 1 })'],
    ['s => 0', 's => "0"'],
    ['s => s++', 's => ++s'],
    ['(_, _event) => _event.a', '(_state, _) => _state.a'],
    ['s => [s].map((t) => s)', 's => [s].map((t) => t)'],
  ])('tells %s from %s', ([before, after]) => {
    expect(partsOf(after)).not.toEqual(partsOf(before));
  });

  it('never changes, because a node with another one would be refused', () => {
    const source = `function (state, { data: { items = [], ...rest } }) {
      let total = state?.total ?? 0n;
      for (const [at, item] of items.entries()) total += at % 2 ? -item.cents : Math.max(...item[rest.kind]);
      try { switch (typeof total) { case 'x': throw new Error(\`no \${total}\`); default: break; } } catch (error) { total--; }
      while (!/^a+$/u.test(total)) if (total > 1) continue; else return null;
      return { ...state, total, [rest.key]: () => true };
    }`;
    expect(partsOf(source)).toEqual({
      initial: '08d375d7',
      "the fold of 'paid'": '1ff14c30',
      "the upcasters of 'paid'": 'addd1c93',
    });
  });
});

it.for<[string, boolean]>([
  ['(total) => total + 1', false],
  ['(total, event) => total + event.data.state', false],
  ['(total, { data, customerId }) => helper(total, data, customerId)', false],
  ['(total, event) => event.state.total', true],
  ['(total, { state }) => state.total', true],
  ['(total, event) => helper(event)', true],
  ['(total, event) => event[field]', true],
  ['(total, { data, ...rest }) => helper(rest)', true],
  ['(...all) => helper(all)', true],
  ['function () { return helper(arguments) }', true],
  ['((total) => total).bind(null)', true],
])('a projection with %s changes with the folds: %s', ([source, expected]) => {
  const aggregate = aWallet();
  const view = defineProjection({
    name: 'sum',
    version: 1,
    from: { aggregate },
    initial: 0,
    add: compiled(source),
  });
  const { parts } = declarationOf(customerModel.withAggregates([aggregate], [view])).definitions.at(-1)!;
  expect("the fold of 'paid'" in parts).toBe(expected);
});
