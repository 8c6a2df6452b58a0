import { describe, expect, it, onTestFinished } from 'vitest';
import { GuardedDefinitions } from '../../src/core/model/guard-definitions.js';
import {
  createModel,
  defineAggregate,
  defineIndex,
  defineProjection,
  enrich,
  filter,
  type Model,
  sanitize,
  z,
} from '../../src/core/model/index.js';
import { LoopError, type LoopGuard } from '../../src/core/model/loop-guard.js';
import { outlineOf } from '../../src/core/model/model-outline.js';
import { projectedEvent } from '../../src/core/model/projected-event.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { aGet, anAppend, anEvent, stateOf } from '../support/store-requests.js';
import { thrownBy } from '../support/thrown-by.js';

const REASON = 'it did not return';
let isInCall = false;
let hasLooped = false;

/** Stands for a loop in the function that an event names. Outside the guard, it would hang the node. */
function loopIf(isLooping: boolean): true {
  expect(isInCall).toBe(true);
  hasLooped ||= isLooping;
  return true;
}

/** Runs every batch twice, as after an interruption. */
const guard: LoopGuard = {
  call(work) {
    [isInCall, hasLooped] = [true, false];
    try {
      const result = work();
      if (hasLooped) throw new LoopError(REASON);
      return result;
    } finally {
      isInCall = false;
    }
  },
  callAsync: async (work, identify) => guard.call(work, identify),
  batch(work) {
    work();
    return work();
  },
};

const job = defineAggregate({
  type: 'job',
  stateVersion: 1,
  initial: { seen: '' },
  retain: { maxCount: 1000 },
  upgradeState: (state) => loopIf(true) && state,
  events: {
    ran: {
      version: 2,
      upcast: { 1: (data: { in: string }) => loopIf(data.in === 'upcaster') && data },
      schema: z.strictObject({ in: z.string().refine((name) => loopIf(name === 'schema')) }),
      allow: (_, { data }) => loopIf(data.in === 'rule'),
      fold: ({ seen }, { data }) => loopIf(data.in === 'fold') && { seen: seen + data.in },
    },
  },
});
const intake = [
  filter({ name: 'keep', of: job, keep: ({ data }) => loopIf(data.in === 'keep') }),
  sanitize({ name: 'hide', of: job, mask: { 'data.in': (name) => loopIf(name === 'mask') && name } }),
  enrich({ name: 'add', of: job, add: ({ data }) => loopIf(data.in === 'add') && {} }),
];
const JOB = { aggregateType: 'job' };

async function openNode(model: Model = createModel([job], [], intake)) {
  const node = await openTestNode({ settings: { partitions: 1 }, model, parts: { loopGuard: guard } });
  onTestFinished(() => node.close());
  const append = async (names: string[], version = 2) => {
    const events = names.map((name) => ({ ...anEvent('ran', { in: name }), version }));
    return await node.store.append(anAppend('ada', events, JOB), anyCall);
  };
  const listed = async () => (await node.admin.describeNode(anyCall)).modelStatus!.loopingFunctions;
  return { node, append, listed };
}

describe('on a node', () => {
  it.each([
    ['schema', 'INVALID_EVENT', "the schema of aggregate 'job'", 'ran'],
    ['upcaster', 'INVALID_EVENT', "an upcaster of aggregate 'job'", 'ran'],
    ['rule', 'RULE_FAILED', "the rule of aggregate 'job'", 'ran'],
    ['keep', 'STAGE_FAILED', "stage 'keep'", 'ran'],
    ['mask', 'STAGE_FAILED', "the mask of data.in in stage 'hide'", ''],
    ['add', 'STAGE_FAILED', "stage 'add'", 'ran'],
  ])('a loop in %s fails the append, and status names it', async (part, code, name, event) => {
    const { append, listed } = await openNode();
    await expect(append([part], part === 'upcaster' ? 1 : 2)).rejects.toMatchObject({ code });
    expect(await listed()).toEqual([{ name, event }]);
    await append(['none']);
  });

  it('the previous model of a rollout is guarded too', async () => {
    const { append } = await openNode(withPreviousModel(createModel([job]), createModel([job], [], intake)));
    await expect(append(['schema'])).rejects.toThrow(REASON);
    await expect(append(['keep'])).rejects.toThrow(REASON);
  });

  it('a loop in a fold fails the lookup at its revision', async () => {
    const { node, append } = await openNode();
    await append(['a', 'fold']);
    await expect(async () => node.store.get(aGet('ada', JOB), anyCall)).rejects.toMatchObject({
      code: 'FOLD_FAILED',
      details: { revision: 1, eventType: 'ran', reason: REASON },
    });
  });

  it('a batch of folds that is run again folds each event once', async () => {
    const { node, append } = await openNode();
    const names = Array.from({ length: 90 }, (_, at) => `${at},`);
    for (let at = 0; at < names.length; at += 3) await append(names.slice(at, at + 3));
    for (const revision of [0, 31, 34, 89]) {
      const { state } = await stateOf(node.store, 'ada', { ...JOB, asOf: { kind: 'revision', revision } });
      expect(state).toEqual({ seen: names.slice(0, revision + 1).join('') });
    }
  });
});

describe('a guarded definition', () => {
  const guarded = new GuardedDefinitions(guard);
  const stored = { type: 'ran', version: 2, data: { in: '' }, metadata: {}, customerId: 'ada', revision: 3 };
  const eventWith = (stateAfter: () => unknown) =>
    projectedEvent(job, { ...stored, occurredAtMs: 0, recordedAtMs: 0 }, stateAfter);
  const event = eventWith(() => job.initial);
  const view = { name: 'view', version: 1 };
  const index = guarded.view(
    defineIndex({
      ...view,
      of: job,
      keys: () => loopIf(true) && [],
      normalize: (text) => loopIf(true) && text,
    }),
  );
  const eventIndex = guarded.view(defineIndex({ ...view, of: job, eventKeys: () => loopIf(true) && [] }));
  const from = { aggregate: job };
  const loop = () => Number(loopIf(true));
  const sum = guarded.view(
    defineProjection({ ...view, from, initial: 0, key: loop, add: loop, merge: loop }),
  );

  it.each([
    ["'keys' of index 'view' version 1 failed for customer 'ada'", () => index.keysOf(job.initial, 'ada')],
    ["'eventKeys' of index 'view' version 1 failed for revision 3", () => eventIndex.keysOfEvent!(event)],
    ["'key' of projection 'view' version 1 failed for revision 3", () => sum.keyOf(event)],
    ["'add' of projection 'view' version 1 failed for revision 3", () => sum.add(0, event)],
    ["'merge' of projection 'view' version 1 failed for key 7", () => sum.merge(0, 0, 7)],
    ["upgradeState of 'job' failed", () => guarded.aggregate(job).upgradeState!(job.initial, 0)],
  ])('fails like one that throws: %s', (beginning, call) => {
    const { code, message } = thrownBy(call);
    expect([code, message]).toEqual(['FOLD_FAILED', expect.stringMatching(`^${beginning}.*: ${REASON}$`)]);
  });

  it('refuses a search whose normalize loops', () => {
    expect(thrownBy(() => index.select({ equals: 'a' })).code).toBe('INVALID_ARGUMENT');
  });

  it('keeps the fingerprints that nodes compare', () => {
    const model = createModel([job], [], intake);
    expect(outlineOf(guarded.model(model))).toEqual(outlineOf(model));
  });

  it('gets a state that is folded outside the call, even if it catches errors', () => {
    const add = (_: string, event: { state: { seen: string } }) => {
      try {
        return event.state.seen;
      } catch (thrown) {
        return (thrown as Error).message;
      }
    };
    const seen = guarded.view(defineProjection({ ...view, from, initial: '', add }));
    const folded = () => ({ seen: isInCall ? 'inside' : 'outside' });
    const failed = () => {
      throw new Error('the fold failed');
    };
    const totals = [folded, folded, failed].map((stateAfter) => seen.add('', eventWith(stateAfter)));
    expect(totals).toEqual(['outside', 'outside', 'the fold failed']);
  });
});
