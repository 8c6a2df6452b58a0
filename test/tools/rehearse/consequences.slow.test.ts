import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin } from '../../../src/client/index.js';
import type { RunningNode } from '../../../src/embedded.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const RUNNING = `
import { customer, defineAggregate, defineIndex, defineProjection, enrich, filter, sanitize, z } from 'ringfold/model';
const MOST = 100;
export const game = defineAggregate({
  type: 'game', stateVersion: 1, initial: { score: 0, nick: '' }, mask: ['nick'],
  events: {
    won: { schema: z.strictObject({ by: z.int() }), fold: (state, { data }) => ({ ...state, score: state.score + data.by }) },
    bet: { schema: z.int(), allow: (_, { data }) => data <= MOST || 'too much', fold: (state) => state },
    said: { schema: z.string().transform((text) => text.length), fold: (state) => state },
    quit: { schema: z.null(), fold: (state) => state },
  },
});
export const byNick = defineIndex({ name: 'by-nick', version: 1, of: game, keys: ({ nick }) => [nick] });
`;

const VERSION_2 = RUNNING.replace(
  'schema: z.strictObject({ by: z.int() })',
  'version: 2, upcast: { 1: (data) => ({ ...data, level: 1 }) }, schema: z.strictObject({ by: z.int(), level: z.int() })',
).replace("name: 'by-nick', version: 1", "name: 'by-nick', version: 2");
const STRICTER = RUNNING.replace('by: z.int()', 'by: z.int().refine((by) => by < 5)');
const staged = (stage: string) => `${RUNNING} export const intake = [${stage}];`;
const ON_WON = "name: 'new', of: game, events: ['won']";

async function fileOf(text: string): Promise<string> {
  const path = join(await temporaryDirectory(), 'model.ts');
  writeFileSync(path, text);
  return path;
}

async function gameNode(model: string, previousModel: string[] = []): Promise<RunningNode> {
  const node = await startRealNode({ model: [await fileOf(model)], previousModel, partitions: 1 });
  const client = connect({ address: node.address });
  const wins = [1, 5, 9].map((by) => ({ type: 'won', data: { by } }));
  await client.append('ada', [...wins, { type: 'bet', data: 50 }, { type: 'said', data: 'hi' }], {
    aggregate: 'game',
  });
  await client.append('ada', { type: 'tagged', data: { tag: 'vip' } });
  await client.segments.define('losers', { not: { state: 'score', aggregate: 'game', gte: 1 } });
  await client.segments.define('stars', {
    did: 'won',
    aggregate: 'game',
    where: { by: { gte: 9 } },
    within: '1h',
  });
  await client.close();
  return node;
}

let shared: Promise<RunningNode> | undefined;
const sharedNode = () => (shared ??= gameNode(RUNNING));
afterAll(async () => (await shared)?.stop());

const totalsIn = (stdout: string) => JSON.parse(stdout.trimEnd().split('\n').at(-1)!).totals;

async function rehearse(model: string, node?: RunningNode) {
  const { stdout, stderr, exitCode } = await runAt(node ?? (await sharedNode()), [
    'rehearse',
    await fileOf(model),
    '--json',
  ]);
  expect(stderr).toBe('');
  return { ...totalsIn(stdout), exitCode };
}

describe('what `rehearse` names beside the states', () => {
  it('is a view that would fail for a stored event', async () => {
    const sum = `export const sum = defineProjection({
      name: 'sum', version: 1, from: { aggregate: game, events: ['won'] }, initial: 0,
      add: (total, { data }) => (data.by === 5 ? data.bonus.points : total + data.by),
    });`;
    const failing = { customerId: 'ada', version: 1 };
    expect(await rehearse(RUNNING + sum)).toMatchObject({
      failingViews: [
        { ...failing, name: 'sum', outcome: 'stops', reason: expect.stringContaining('revision 1') },
      ],
      exitCode: 1,
    });
    expect(await rehearse(RUNNING.replace('=> [nick]', '=> nick'))).toMatchObject({
      failingViews: [{ ...failing, name: 'by-nick', outcome: 'leaves-out' }],
      exitCode: 9,
    });
  });

  it('is a view that cannot be built, because a stream is truncated', async () => {
    const retaining = RUNNING.replace('stateVersion: 1,', 'stateVersion: 1, retain: { maxCount: 2 },');
    const node = await startRealNode({ model: [await fileOf(retaining)], partitions: 1 });
    onTestFinished(() => node.stop());
    const client = connect({ address: node.address });
    onTestFinished(() => client.close());
    for (let by = 0; by < 32; by++)
      await client.append('ada', { type: 'won', data: { by } }, { aggregate: 'game' });
    const firstRevision = async () => (await collect(client.read('ada', { aggregate: 'game' })))[0]!.revision;
    await waitUntil(async () => (await firstRevision()) > 0, 'the truncation');
    const counting = (retainedOnly: boolean) => `${retaining} export const wins = defineProjection({
      name: 'wins', version: 1, from: { aggregate: game, retainedOnly: ${retainedOnly} }, initial: 0, add: (n) => n + 1,
    });`;
    expect(await rehearse(counting(false), node)).toMatchObject({
      failingViews: [{ name: 'wins', outcome: 'stops', reason: expect.stringContaining('retainedOnly') }],
      exitCode: 1,
    });
    expect(await rehearse(counting(true), node)).toMatchObject({ failingViews: [], exitCode: 0 });
  });

  it('is nothing for the running model', async () => {
    expect(await rehearse(RUNNING)).toMatchObject({
      warnings: 0,
      changes: [],
      deployment: 'one-step',
      exitCode: 0,
    });
  });

  it('is a segment on a renamed field', async () => {
    expect((await rehearse(RUNNING.replaceAll('score', 'points'))).failingSegments).toEqual([
      { segment: 'losers', reason: expect.stringContaining("no longer has 'score'") },
    ]);
  });

  it.each([
    [
      'a renamed field of an event',
      RUNNING.replace('data.by', 'data.margin').replace(
        'schema: z.strictObject({ by:',
        'version: 2, defaultVersion: 1, upcast: { 1: ({ by }) => ({ margin: by }) }, schema: z.strictObject({ margin:',
      ),
      'stars',
      "the event 'won' has no 'by'",
    ],
    [
      'a number that becomes an object',
      RUNNING.replace('score: 0', 'score: { total: 0 }'),
      'losers',
      'is an object',
    ],
  ])('is a segment on %s', async (_, model, segment, reason) => {
    const failingSegments = [{ segment, reason: expect.stringContaining(reason) }];
    expect(await rehearse(model)).toMatchObject({ failingSegments, exitCode: 1 });
  });

  it.each([
    // A node would refuse this model, which is a second warning.
    ['mask', RUNNING.replace("mask: ['nick'],", 'mask: [],'), 2, 1],
    ['index', RUNNING.replace('export const byNick', 'const byNick'), 1, 9],
  ])('is a lost %s, also in the exit code', async (_, model, warnings, exitCode) => {
    expect(await rehearse(model)).toMatchObject({ different: 0, failing: 0, warnings, exitCode });
  });

  it('is why a node would not start, which a renamed variable is not', async () => {
    expect(await rehearse(RUNNING.replace('+ data.by', '- data.by'))).toMatchObject({
      refusal: expect.stringMatching(
        /index 'by-nick' has changed \(the fold of 'won'\).*--accept-change by-nick/,
      ),
      changes: [{ kind: 'view-changed', name: 'by-nick' }],
      exitCode: 9,
    });
    const renamed = await rehearse(RUNNING.replace('({ nick }) => [nick]', '({ nick: name }) => [name]'));
    expect([renamed.refusal, renamed.changes, renamed.exitCode]).toEqual([undefined, [], 0]);
  });

  it('is no number of steps while a node would not start', async () => {
    const textOf = async (model: string) =>
      (await runAt(await sharedNode(), ['rehearse', await fileOf(model)])).stdout;
    expect(await textOf(RUNNING)).toContain('One step is enough');
    const refused = await textOf(RUNNING.replace('+ data.by', '- data.by'));
    expect(refused).toMatch(/correct\sit,\sand\srehearse\sagain\.\n$/);
    expect(refused).not.toContain('One step');
  });

  it("is a view and a stateVersion that a fold's changed helper outdates", async () => {
    const model = (factor: number) =>
      `${RUNNING.replace('+ data.by', '+ FACTOR * data.by').replace('stateVersion: 1,', 'stateVersion: 1, retain: { maxAgeMs: 86400000 },')} const FACTOR = ${factor};`;
    const node = await gameNode(model(1));
    onTestFinished(() => node.stop());
    const totals = await rehearse(model(2), node);
    expect(totals).toMatchObject({
      changes: [{ kind: 'view-changed', name: 'by-nick' }],
      sameStateVersion: ['game'],
    });
    expect(totals.refusal).toBeUndefined();
  });

  it('is no reassurance if lookups would fail', async () => {
    const broken = await fileOf(RUNNING.replace('data.by', 'data.no.such'));
    const { stdout } = await runAt(await sharedNode(), ['rehearse', broken]);
    expect(stdout).not.toContain('No differences');
    expect(stdout).toMatch(/\nThe rehearsal has failed.*\n$/);
  });

  it('is the segments that a new stateVersion builds again', async () => {
    expect((await rehearse(RUNNING.replace('stateVersion: 1', 'stateVersion: 2'))).rebuiltSegments).toEqual([
      'losers',
      'stars',
    ]);
  });

  it.each([
    ['a new version', VERSION_2, 'won', 'version', 3, 'level is missing'],
    ['a stricter schema', STRICTER, 'won', 'schema', 2, 'by: Invalid'],
    [
      'a new rule',
      RUNNING.replace('won: {', "won: { allow: ({ score }) => score < 6 || 'enough',"),
      'won',
      'rule',
      1,
      'enough',
    ],
    ["a rule's changed constant", RUNNING.replace('100', '10'), 'bet', 'rule', 1, 'too much'],
    [
      'a filter',
      staged(`filter({ ${ON_WON}, keep: ({ data }) => data.by > 1 })`),
      'won',
      'stage',
      1,
      'drops',
    ],
    [
      'a removed field',
      staged(`sanitize({ ${ON_WON}, remove: ['data.by'] })`),
      'won',
      'schema',
      3,
      'by is missing',
    ],
  ])('is the appends that %s refuses', async (_, model, event, cause, count, reason) => {
    const latest = { customerId: 'ada', reason: expect.stringContaining(reason) };
    expect(await rehearse(model)).toMatchObject({
      refusedAppends: [{ event, cause, count, latest }],
      exitCode: 9,
    });
  });

  it('is two steps for a new version, and no warning if the default version stays', async () => {
    const model = VERSION_2.replace('version: 2,', 'version: 2, defaultVersion: 1,');
    expect(await rehearse(model)).toMatchObject({ deployment: 'two-steps', warnings: 0 });
  });

  it('is the second step on a node in the first, which can also go back', async () => {
    const node = await gameNode(VERSION_2, [await fileOf(RUNNING)]);
    onTestFinished(() => node.stop());
    expect(await rehearse(VERSION_2, node)).toMatchObject({
      deployment: 'second-step',
      refusedAppends: [{ cause: 'version' }],
    });
    expect(await rehearse(RUNNING, node)).toMatchObject({ deployment: 'one-step', warnings: 0 });
  });

  it('is what a replaced customer loses, and an extended one keeps', async () => {
    const own =
      'stateVersion: 1, initial: { level: 0 }, events: { rose: { schema: z.null(), fold: (state) => state } }';
    const replaced = await fileOf(
      `${RUNNING} export const own = defineAggregate({ type: 'customer', mask: [], ${own} });`,
    );
    const { stdout } = await runAt(await sharedNode(), ['rehearse', replaced]);
    expect(stdout).toMatch(
      /What would be lost:\n.*consent conditions.*customer\.extend.*\n.*no longer masks profile/,
    );
    expect(stdout).toContain("index 'email' is missing");
    expect(await rehearse(`${RUNNING} export const own = customer.extend({ ${own} });`)).toMatchObject({
      warnings: 0,
      changes: [{ message: "the extension of 'customer' is new" }, { kind: 'event-added' }],
      deployment: 'one-step',
    });
  });
});

describe('`rehearse` says that it could not check', () => {
  it.each([
    ['an enrich stage', staged(`enrich({ ${ON_WON}, add: () => undefined })`), 'runs no enrich'],
    ['a schema that transforms', RUNNING.replace('z.string()', 'z.string().max(1)'), 'transforms'],
    ['an event that was never stored', RUNNING.replace('z.null()', 'z.int()'), 'no such event'],
  ])('%s', async (_, model, reason) => {
    expect(await rehearse(model)).toMatchObject({
      warnings: 1,
      unchecked: [{ reason: expect.stringContaining(reason) }],
    });
  });

  it('the model, for lack of a right', async () => {
    const node = await gameNode(RUNNING);
    onTestFinished(() => node.stop());
    const grant = async (environment: Record<string, string>, rights: string) => {
      const words = ['access', 'grant', ...rights.split(' '), '--control', node.controlAddress];
      return (await run(words, { connect, connectAdmin, environment })).stdout.trim();
    };
    const admin = await grant({}, 'admin --operate --read *');
    const limited = await grant(
      { RINGFOLD_TOKEN: admin },
      'limited --operate --read customer --read activity --read game',
    );
    const words = ['rehearse', await fileOf(RUNNING), '--json', '--address', node.address];
    const as = async (token: string) =>
      totalsIn((await run(words, { connect, environment: { RINGFOLD_TOKEN: token } })).stdout);
    expect(await as(admin)).toMatchObject({ unchecked: [] });
    expect((await as(limited)).unchecked[0].reason).toContain("lacks the right --read '*' --unmasked");
  });
});
