import { createJiti } from 'jiti';
import { expect, it } from 'vitest';
import { type StepRunner, withStepRunner } from '../../src/adapters/loops/async-steps.js';
import { lowerAsync } from '../../src/adapters/loops/lower-async.js';
import { fingerprintOf } from '../../src/core/model/fingerprint.js';

const parser = createJiti(import.meta.url, { fsCache: false });
const functionIn = (code: string): ((given: number) => Promise<unknown>) =>
  new Function(`${code}\nreturn f;`)();

it.each([
  [2, 'const f = async (a) => await a + await\n 2;'],
  [1, 'const f = async (a) => ({ a: await (0, a) });'],
  [3, 'async function f(a) { const g = async (b) => await b; return await await g(a) // end\n}'],
  [2, 'async function f() { try { await Promise.reject(4); } catch (e) { return e; } finally { await 0; } }'],
  [1, 'const o = { n: 5, async m() { await 0; return this.n; } }; const f = () => o.m();'],
  [1, 'const f = async (a) => Object.keys({ [await a]() {} });'],
  [3, 'const f = (a) => Promise.resolve(a).then(async (b) => await b).catch(...[]).finally(() => 1);'],
  [0, 'async function f() { await 0; return arguments[0]; }'],
  [0, 'async function f(a) { var a; await 0; return a; }'],
  [0, 'async function f(a) { l: for await (const b of [a, 1]) if (b === a) continue l; else return b; }'],
  [
    5,
    'async function f(a) { for await (const b of await [Promise.resolve(1), 2, 3]) { if (b === 2) continue; a += b; } return a; }',
  ],
  [5, 'async function f(a) { for await (const b of [[1, 2]]) for await (const c of b) a += c; return a; }'],
  ...['break', 'return seen', 'throw 1'].map((exit): [number, string] => [
    2,
    `async function f() {
      const seen = [];
      async function* g() { try { yield 1; yield 2; } finally { await 0; seen.push('closed'); } }
      try { for await (const b of g()) { seen.push(b); ${exit}; } } catch (e) { seen.push(e); }
      return [...seen];
    }`,
  ]),
  [0, 'const o = { async m() { await 0; return super.toString(); } }; const f = () => o.m();'],
  [0, 'async function* g() { yield await 3; } const f = () => g().next();'],
])('keeps the result, lines and fingerprint, with %i later steps: %s', async (stepCount, source) => {
  const code = parser.transform({ source });
  const loweredCode = lowerAsync(code, parser);
  const [original, lowered] = [functionIn(code), functionIn(loweredCode)];
  let steps = 0;
  const runner: StepRunner = (step) => {
    steps++;
    return withStepRunner(runner, step);
  };
  expect(await withStepRunner(runner, () => lowered(7))).toEqual(await original(7));
  expect(await lowered(7)).toEqual(await original(7));
  expect(steps).toBe(stepCount);
  expect(fingerprintOf(lowered)).toBe(fingerprintOf(original));
  expect(loweredCode.split('\n').length).toBe(code.split('\n').length);
});
