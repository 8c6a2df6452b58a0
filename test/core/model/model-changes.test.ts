import { describe, expect, it } from 'vitest';
import { runningModel } from '../../../src/core/describe-model.js';
import { defineAggregate, defineIndex, filter, z } from '../../../src/core/model/index.js';
import { createModel } from '../../../src/core/model/model.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { compareModels } from '../../../src/tools/rehearse/model-comparison.js';

const seen = { schema: z.object({ ip: z.string() }), fold: (state: object) => state };
const withEvent = (more: object) => ({ events: { seen: { ...seen, ...more } } });
const VERSION_2 = withEvent({ version: 2, upcast: { 1: (data: unknown) => data } });
const retain = { maxCount: 10 };

function modelOf({ indexes = [] as number[], stages = [] as string[], ...more }) {
  const initial: object = { home: { city: '' } };
  const of = defineAggregate({ type: 'visit', stateVersion: 1, initial, events: { seen }, ...more });
  return createModel(
    [of],
    indexes.map((version) => defineIndex({ name: 'city', version, of, keys: () => [] })),
    stages.map((name) => filter({ name, of, keep: () => true })),
  );
}

function compare(before: object, after: object) {
  return compareModels(
    JSON.parse(JSON.stringify(runningModel(modelOf(before), builtInModel, 0))),
    modelOf(after),
  );
}

describe('the comparison of two models', () => {
  it.each<[string, string, object, object]>([
    ['state-version-raised', 'one-step', {}, { stateVersion: 2 }],
    ['state-version-raised upgrade-state-missing', 'two-steps', { retain }, { retain, stateVersion: 2 }],
    ['state-version-lowered', 'incompatible', { stateVersion: 2 }, {}],
    ['retention-shortened', 'two-steps', { retain }, { retain: { maxCount: 9 } }],
    ['event-version-raised default-version-changed', 'two-steps', {}, VERSION_2],
    ['event-version-lowered', 'incompatible', VERSION_2, {}],
    ['event-removed event-added', 'incompatible', {}, { events: { left: seen } }],
    ['event-added', 'one-step', {}, { events: { '*': seen } }],
    ['schema-changed', 'one-step', {}, withEvent({ schema: seen.schema.refine(({ ip }) => ip !== '') })],
    ['rule-removed', 'one-step', withEvent({ allow: () => true }), {}],
    ['view-removed', 'one-step', { indexes: [1] }, {}],
    ['view-rebuilt', 'incompatible', { indexes: [2] }, { indexes: [1] }],
    ['view-rebuilt', 'two-steps', { indexes: [1] }, { indexes: [2] }],
    ['view-rebuilt', 'one-step', { indexes: [1] }, { indexes: [1, 2] }],
    ['stage-changed stage-changed', 'one-step', { stages: ['a', 'b'] }, { stages: ['b', 'a'] }],
    ['stage-removed stage-added', 'one-step', { stages: ['a', 'b'] }, { stages: ['b', 'c'] }],
    ['masks-removed', 'one-step', { mask: ['home'] }, { mask: ['home.city'] }],
    ['masks-removed', 'one-step', {}, { mask: [] }],
    ['masks-removed', 'one-step', { mask: [] }, { mask: [], ...withEvent({ mask: [] }) }],
  ])('finds %s: %s', (kinds, deployment, before, after) => {
    const found = compare(before, after);
    expect([found.changes.map(({ kind }) => kind).join(' '), found.deployment]).toEqual([kinds, deployment]);
  });

  let counter = 0;
  const numbered = withEvent({ schema: z.object({ id: z.int().default(() => counter++) }) });

  it.each<[string, object, object]>([
    ['no mask, which hides all', { mask: ['home'] }, {}],
    ['a wider mask', { mask: ['home.city'] }, { mask: ['home'] }],
    ['a longer retention', { retain }, { retain: { maxCount: 11 } }],
    ["a view's earlier version", { indexes: [1, 2] }, { indexes: [2] }],
    ['a computed default', numbered, numbered],
  ])('ignores %s', (_, before, after) => {
    expect(compare(before, after).changes).toEqual([]);
  });
});
