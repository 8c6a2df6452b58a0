import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, connect } from '../../../src/client/index.js';
import { enrich, filter } from '../../../src/core/model/index.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { account, type Booking, bookingsMapping, dumpOf, storedRows } from './account-dumps.js';

const FILTERED = 0;
const OVERDRAFT = -5000;
const INVALID = 5000;
const UNREADABLE = 'many';
/** What happens while the node runs the stages of a row. */
const duringRow = new Map<unknown, () => Promise<unknown>>();

let node: Awaited<ReturnType<typeof startRealNode>>;
let client: Client;
beforeAll(async () => {
  const intake = [
    filter({ name: 'no-zeros', of: account, keep: ({ data }) => data.points !== FILTERED }),
    enrich({
      name: 'hook',
      of: account,
      timeoutMs: 30_000,
      async add({ data }) {
        await duringRow.get(data.row)?.();
        return {};
      },
    }),
  ];
  node = await startRealNode({ partitions: 2, aggregates: [account], intake });
  client = connect({ address: node.address });
});
afterAll(() => client.close().then(() => node.stop()));

let ownerCount = 0;
const newOwner = () => `owner-${++ownerCount}`;
const rowsOf = (owner: string, ...ids: number[]) => ids.map((id): Booking => ({ id, owner, points: 1 }));
const stored = (owner: string) => storedRows(client, owner);
const book = (owner: string, row: number) =>
  client.append(owner, { type: 'booked', data: { row, points: 1 } }, { aggregate: 'account' });

async function importing(dump: readonly Booking[] | string, ...words: string[]) {
  const stdin = typeof dump === 'string' ? dump : dumpOf(dump);
  const mapping = await bookingsMapping();
  const { exitCode, stdout, stderr } = await runAt(node, ['import', '-', '--mapping', mapping, ...words], {
    stdin,
  });
  return { exitCode, stdout, notes: stderr.replace(/\s+/g, ' ') };
}

describe('a stream of a dump', () => {
  it('is stored in order up to its first refused event, whatever the order of the file', async () => {
    const points = fc.oneof(
      { weight: 12, arbitrary: fc.constant(1) },
      { weight: 4, arbitrary: fc.constantFrom(FILTERED, OVERDRAFT, INVALID, UNREADABLE) },
    );
    const table = fc.array(fc.record({ stream: fc.nat(3), points, place: fc.nat() }), {
      minLength: 12,
      maxLength: 30,
    });
    const law = fc.asyncProperty(table, fc.boolean(), fc.boolean(), async (rows, keepsGoing, skipsRules) => {
      const owners = [newOwner(), newOwner(), newOwner(), newOwner()];
      const all = rows.map(({ stream, ...row }, at) => ({ ...row, id: at + 1, owner: owners[stream]! }));
      const isRefused = ({ points }: Booking) =>
        points === INVALID || points === UNREADABLE || (points === OVERDRAFT && !skipsRules);
      const words = [...(keepsGoing ? ['--keep-going'] : []), ...(skipsRules ? ['--skip-rules'] : [])];
      const file = all.toSorted((a, b) => a.place - b.place);
      const { exitCode, stdout } = await importing(file, '--json', ...words);
      expect(exitCode === 0).toBe(!all.some(isRefused));
      let heldCount = 0;
      for (const owner of owners) {
        const own = all.filter((row) => row.owner === owner);
        const due = own.slice(0, own.some(isRefused) ? own.findIndex(isRefused) : undefined);
        const ids = due.filter((row) => row.points !== FILTERED).map(({ id }) => id);
        const actual = await stored(owner);
        expect(actual).toEqual(keepsGoing || exitCode === 0 ? ids : ids.slice(0, actual.length));
        heldCount += own.length - due.length;
      }
      if (keepsGoing) expect(JSON.parse(stdout).failed).toBe(heldCount);
    });
    await fc.assert(law, { numRuns: 25 });
  });

  it('is completed by the file of its bad lines, which lists only the cause', async () => {
    const owner = newOwner();
    const refused = join(await temporaryDirectory(), 'refused.csv');
    const dump = [...rowsOf(owner, 1, 9, 12), { id: 5, owner, points: OVERDRAFT }];
    const { exitCode, notes } = await importing(dump, '--refused', refused);
    expect([exitCode, await stored(owner)]).toEqual([1, [1]]);
    expect(notes).toMatch(/line 5: .*no overdrafts.* 2 more bad lines.* held back/);
    expect(await importing(await readFile(refused, 'utf8'), '--skip-rules')).toMatchObject({
      exitCode: 0,
      notes: '',
    });
    expect(await stored(owner)).toEqual([1, 5, 9, 12]);
  });

  it('is judged by the rules in a dry run as in the import', async () => {
    const owner = newOwner();
    const dump = [5, -5, -1, 1].map((points, at) => ({ id: at + 1, owner, points }));
    for (const words of [['--dry-run'], []]) {
      const { stdout } = await importing(dump, '--keep-going', '--json', ...words);
      expect(JSON.parse(stdout)).toMatchObject({ events: 2, failed: 2 });
    }
  });
});

describe('a later dump', () => {
  it('continues a serial column without warnings, with or without an overlap', async () => {
    const [one, other] = [newOwner(), newOwner()];
    const dumps = [
      [...rowsOf(one, 1, 7), ...rowsOf(other, 3, 20)],
      [...rowsOf(one, 7, 31), ...rowsOf(other, 25)],
      rowsOf(one, 900),
    ];
    for (const dump of dumps) expect(await importing(dump)).toMatchObject({ exitCode: 0, notes: '' });
    expect([await stored(one), await stored(other)]).toEqual([
      [1, 7, 31, 900],
      [3, 20, 25],
    ]);
  });

  it.for([
    { name: 'after an overlap', ids: [1, 2, 3, 4] },
    { name: 'as its first row', ids: [2, 3, 4] },
  ])('is refused a row that has committed late, $name, until its stream is rebuilt', async ({ ids }) => {
    const owner = newOwner();
    await importing(rowsOf(owner, 1, 3));
    for (const words of [[], ['--dry-run'], ['--keep-going']]) {
      const { exitCode, notes } = await importing(rowsOf(owner, ...ids), ...words);
      expect([exitCode, await stored(owner)]).toEqual([words.includes('--keep-going') ? 1 : 4, [1, 3]]);
      expect(notes).toContain(`"${owner}" has a later event already`);
    }
    const whole = rowsOf(owner, 1, 2, 3, 4);
    for (const _ of ['first removal', 'second removal']) {
      await client.remove(owner, { aggregate: 'account' });
      expect([(await importing(whole)).exitCode, await stored(owner)]).toEqual([1, []]);
      expect([(await importing(whole, '--on-removed', 'skip')).exitCode, await stored(owner)]).toEqual([
        0,
        [],
      ]);
      expect(await importing(whole, '--on-removed', 'restore')).toMatchObject({ exitCode: 0, notes: '' });
      expect(await stored(owner)).toEqual([1, 2, 3, 4]);
    }
    expect(await importing(rowsOf(owner, 3, 4, 8))).toMatchObject({ exitCode: 0, notes: '' });
    expect((await importing(rowsOf(owner, 6, 8))).exitCode).toBe(4);
    expect(await stored(owner)).toEqual([1, 2, 3, 4, 8]);
  });

  it('finds a late row amid a long overlap, and continues after one without it', async () => {
    const owner = newOwner();
    const ids = Array.from({ length: 60 }, (_, at) => at + 1);
    const whole = ids.filter((id) => id !== 25);
    await importing(rowsOf(owner, ...whole.slice(0, 40)));
    expect([(await importing(rowsOf(owner, ...ids))).exitCode, await stored(owner)]).toEqual([
      4,
      whole.slice(0, 40),
    ]);
    expect([(await importing(rowsOf(owner, ...whole))).exitCode, await stored(owner)]).toEqual([0, whole]);
  });

  it('is refused if its times show that it is the older one', async () => {
    const owner = newOwner();
    const at = (id: number, time: string) => [{ id, owner, points: 1, at: `2026-03-02T${time}Z` }];
    await importing(at(50, '12:00:00'));
    // A row's time is often the start of its transaction, so only an overlap shows that an older row follows.
    expect(await importing(at(60, '11:59:00'))).toMatchObject({ exitCode: 4 });
    expect(await importing([...at(50, '12:00:00'), ...at(60, '11:59:00')])).toMatchObject({ exitCode: 0 });
    expect(await importing(at(10, '09:00:00'))).toMatchObject({
      exitCode: 4,
      notes: expect.stringContaining('seem to be later'),
    });
    expect(await stored(owner)).toEqual([50, 60]);
  });

  it.for([[], [1]].map((before) => ({ before })))(
    'adds nothing to a stream that another program has written to, after the rows $before',
    async ({ before }) => {
      const [owner, other] = [newOwner(), newOwner()];
      await importing(rowsOf(owner, ...before));
      await book(owner, -1);
      for (const overlap of [before, []]) {
        const dump = [...rowsOf(owner, ...overlap, 2, 3), ...rowsOf(other, 4)];
        const { exitCode, notes } = await importing(dump, '--keep-going');
        expect([exitCode, await stored(owner), await stored(other)]).toEqual([1, [...before, -1], [4]]);
        expect(notes).toContain('has an event from another program');
      }
    },
  );

  it('does not advise removing a stream that another program has written to', async () => {
    const owner = newOwner();
    await importing(rowsOf(owner, 1, 3));
    await book(owner, -1);
    const { notes } = await importing(rowsOf(owner, 1, 2, 3));
    expect(notes).toContain('has an event from another program');
    expect(notes).not.toContain('remove');
  });

  it('skips the new events after removed ones, also if the stream has begun again', async () => {
    const owner = newOwner();
    await importing(rowsOf(owner, 2, 3));
    await client.remove(owner);
    expect([(await importing(rowsOf(owner, 1, 2, 3, 4))).exitCode, await stored(owner)]).toEqual([1, [1]]);
  });

  it('stops a stream at an append that arrives during the import', async () => {
    const owner = newOwner();
    let booked: Promise<unknown> | undefined;
    duringRow.set(7002, async () => {
      booked ??= book(owner, -1);
    });
    const ids = Array.from({ length: 200 }, (_, at) => 7001 + at);
    expect((await importing(rowsOf(owner, ...ids))).exitCode).toBe(4);
    await booked;
    const actual = await stored(owner);
    expect(actual).toEqual([...ids.slice(0, actual.length - 1), -1]);
  });

  it('is stored once and in order by two imports at the same time', async () => {
    const owners = [newOwner(), newOwner()];
    const ids = Array.from({ length: 60 }, (_, at) => at + 1);
    const dump = ids.map((id) => ({ id, owner: owners[id % 2]!, points: 1 }));
    await importing(dump.slice(0, 4));
    const results = await Promise.all([importing(dump.slice(4)), importing(dump.slice(4))]);
    expect(results).toMatchObject([{ exitCode: 0 }, { exitCode: 0 }]);
    expect(await stored(owners[0]!)).toEqual(ids.filter((id) => id % 2 === 0));
  });
});

describe('a dump with a row that has no place', () => {
  it.for([[], ['--keep-going']].map((words) => ({ words })))(
    'stores nothing if it is cut off anywhere in its last row: $words',
    async ({ words }) => {
      const owner = newOwner();
      const whole = dumpOf([...rowsOf(owner, 1, 3), { id: 2, owner, points: 125 }]);
      for (const length of [1, 2, 4, 12, 28]) {
        const { exitCode, notes } = await importing(whole.slice(0, -length), ...words);
        expect([exitCode, await stored(owner)]).toEqual([2, []]);
        expect(notes).toMatch(/cut off.*Nothing was imported/);
      }
    },
  );

  it('stores nothing if a revision is unreadable', async () => {
    const owner = newOwner();
    const dump = dumpOf(rowsOf(owner, 1, 2, 3)).replace('\n2,', '\nx,');
    const { exitCode, notes } = await importing(dump, '--keep-going');
    expect([exitCode, await stored(owner)]).toEqual([2, []]);
    expect(notes).toContain('line 3: column "id"');
  });
});
