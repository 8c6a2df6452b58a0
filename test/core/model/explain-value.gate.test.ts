import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FoldedEvent } from '../../../src/core/model/aggregate.js';
import { type EventsBehind, eventsBehind } from '../../../src/core/model/explain-value.js';
import { type Aggregate, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { PartialFold } from '../../../src/core/model/partial-fold.js';
import { generateShop } from '../../../src/tools/generate/generate-shop.js';
import { recorded } from '../../support/given.js';
import { seededPrng } from '../../support/seeds.js';

type Path = readonly string[];

function explain(aggregate: Aggregate, events: readonly FoldedEvent[], path: Path): EventsBehind {
  return explainWith(new PartialFold(aggregate, events, path));
}

function explainWith(fold: PartialFold): EventsBehind {
  const search = eventsBehind(fold);
  for (;;) {
    const step = search.next();
    if (step.done) return step.value;
  }
}

/** The value as a lookup would show it, by the most obvious means; undefined also when folding fails. */
function valueAfter(aggregate: Aggregate, events: readonly FoldedEvent[], path: Path): unknown {
  try {
    let value = JSON.parse(
      JSON.stringify(events.reduce((state, event) => aggregate.fold(state, event), aggregate.initial)),
    );
    for (const member of path) value = value?.[member];
    return value;
  } catch {
    return NOT_FOLDED;
  }
}
const NOT_FOLDED = Symbol('not folded');

/** All paths into a value, that of the whole first. */
function pathsOf(value: unknown, path: Path = []): Path[] {
  if (typeof value !== 'object' || value === null) return [path];
  return [path, ...Object.entries(value).flatMap(([member, part]) => pathsOf(part, [...path, member]))];
}

function expectNoneMissingAndNoneTooMany(aggregate: Aggregate, events: FoldedEvent[], path: Path): void {
  const right = valueAfter(aggregate, events, path);
  const { value, places } = explain(aggregate, events, path);
  expect(value).toEqual(right);
  const named = places.map((place) => events[place]!);
  expect(valueAfter(aggregate, named, path)).toEqual(right);
  for (const one of named) {
    const others = named.filter((event) => event !== one);
    expect(valueAfter(aggregate, others, path), `without revision ${one.revision}`).not.toEqual(right);
  }
}

const notes = defineAggregate({
  type: 'notes',
  stateVersion: 1,
  initial: { open: false, pages: {}, recent: [], total: 0, level: 'none', draft: 0 } as {
    open: boolean;
    pages: Record<string, { text: string; edits: number }>;
    recent: string[];
    total: number;
    level: string;
    draft: number;
  },
  events: {
    opened: { schema: z.strictObject({}), fold: (state) => ({ ...state, open: true }) },
    written: {
      schema: z.strictObject({ page: z.string(), text: z.string() }),
      fold: (state, { data: { page, text } }) => {
        if (!state.open) throw new Error('not open');
        const edits = (state.pages[page]?.edits ?? 0) + 1;
        const recent = [...state.recent.filter((other) => other !== page), page].slice(-3);
        return { ...state, pages: { ...state.pages, [page]: { text, edits } }, recent };
      },
    },
    torn: {
      schema: z.strictObject({ page: z.string() }),
      fold: (state, { data: { page } }) => {
        const { [page]: _, ...pages } = state.pages;
        return { ...state, pages, recent: state.recent.filter((other) => other !== page) };
      },
    },
    drafted: {
      schema: z.strictObject({ words: z.int() }),
      fold: (state, { data: { words } }) => ({ ...state, draft: state.draft + words }),
    },
    published: {
      schema: z.strictObject({}),
      fold: (state) => {
        const total = state.total * 2 + state.draft;
        return { ...state, total, draft: 0, level: total > 20 ? 'much' : total > 5 ? 'some' : 'none' };
      },
    },
  },
});

const page = fc.constantFrom('a', 'b', 'c', 'd', 'e');
const notesEvent = fc.oneof(
  fc.record({ type: fc.constant('opened'), data: fc.constant({}) }),
  fc.record({ type: fc.constant('written'), data: fc.record({ page, text: fc.constantFrom('x', 'y') }) }),
  fc.record({ type: fc.constant('torn'), data: fc.record({ page }) }),
  fc.record({ type: fc.constant('drafted'), data: fc.record({ words: fc.integer({ min: -3, max: 9 }) }) }),
  fc.record({ type: fc.constant('published'), data: fc.constant({}) }),
);

describe('the events behind a value', () => {
  it('are enough, and each is needed, in the history of any customer of a shop', async () => {
    const span = { from: new Date('2025-01-01'), until: new Date('2026-01-01') };
    await fc.assert(
      fc.property(
        fc.maxSafeInteger(),
        fc.integer({ min: 1, max: 60 }),
        fc.nat(),
        fc.boolean(),
        (seed, count, pick, isToldLate) => {
          const shop = generateShop({ seed, customers: 1, eventsPerCustomer: count, ...span });
          const happened = [...shop].flatMap((append) => append.events);
          const told = isToldLate ? seededPrng(seed).shuffled(happened) : happened;
          const events = told.map(({ occurredAt, ...event }, revision) =>
            recorded({ ...event, revision, occurredAtMs: occurredAt.getTime(), isTimeGiven: true }),
          );
          const paths = pathsOf(valueAfter(customer, events, []));
          expectNoneMissingAndNoneTooMany(customer, events, paths[pick % paths.length]!);
        },
      ),
      { numRuns: 300 },
    );
  });

  it('are so with folds that depend on order, remove, and object to what comes too early', async () => {
    await fc.assert(
      fc.property(fc.array(notesEvent, { maxLength: 40 }), fc.nat(), (some, pick) => {
        const events = [{ type: 'opened', data: {} }, ...some].map((event, revision) =>
          recorded({ ...event, revision }),
        );
        const paths = pathsOf(valueAfter(notes, events, []));
        expectNoneMissingAndNoneTooMany(notes, events, paths[pick % paths.length]!);
      }),
      { numRuns: 1000 },
    );
  });

  it('are so in long histories, where sums are found out without trying each event', async () => {
    const long = fc.array(notesEvent, { minLength: 300, maxLength: 400, size: 'max' });
    await fc.assert(
      fc.property(
        long,
        fc.constantFrom([], ['pages'], ['pages', 'a'], ['recent'], ['draft'], ['total']),
        (some, path) => {
          const events = [{ type: 'opened', data: {} }, ...some].map((event, revision) =>
            recorded({ ...event, revision }),
          );
          expectNoneMissingAndNoneTooMany(notes, events, path);
        },
      ),
      { numRuns: 15 },
    );
    const drafts = Array.from({ length: 3000 }, (_, revision) =>
      recorded({ type: 'drafted', data: { words: 1 + (revision % 5) }, revision }),
    );
    const fold = new PartialFold(notes, drafts, ['draft']);
    expect(explainWith(fold).places).toHaveLength(drafts.length);
    expect(fold.foldCount).toBeLessThan(100 * drafts.length);
  });
});
