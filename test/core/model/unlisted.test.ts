import { describe, expect, it } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { recorded } from '../../support/given.js';
import { thrownBy } from '../../support/thrown-by.js';

const visits = defineAggregate({
  type: 'visits',
  stateVersion: 1,
  initial: [] as readonly string[],
  events: {
    'page-viewed': {
      version: 2,
      schema: z.strictObject({ path: z.string() }),
      upcast: { 1: (data: { url: string }) => ({ path: new URL(data.url).pathname }) },
      fold: (paths, { data }) => [...paths, data.path],
    },
    '*': {
      schema: z.looseObject({ path: z.string().default('/') }),
      fold: (paths, { type, version, data }) => [...paths, `${type}@${version} ${data.path}`],
    },
  },
});

describe('events that an aggregate does not list, but takes', () => {
  it('are checked by the schema they share, and folded under their real type', () => {
    const checked = visits.check('Order Completed', undefined, { total: 5 });
    expect(checked).toEqual({ version: 1, data: { total: 5, path: '/' } });
    expect(visits.fold([], recorded({ type: 'Order Completed', ...checked }))).toEqual([
      'Order Completed@1 /',
    ]);
  });

  it('leave listed ones as they are', () => {
    expect(thrownBy(() => visits.check('page-viewed', undefined, {})).details.path).toBe('path');
    const old = recorded({ type: 'page-viewed', version: 1, data: { url: 'https://example.com/a' } });
    expect(visits.fold([], old)).toEqual(['/a']);
  });

  it('keep the version that they came with, for the day when somebody lists them', () => {
    const checked = visits.check('clicked', 7, {});
    expect(checked.version).toBe(7);
    expect(visits.fold([], recorded({ type: 'clicked', ...checked }))).toEqual(['clicked@7 /']);
    expect(visits.isNewest('clicked', 7)).toBe(true);
  });

  it('may have names that every object has', () => {
    expect(visits.check('__proto__', undefined, {}).data).toEqual({ path: '/' });
    expect(visits.check('constructor', undefined, {}).data).toEqual({ path: '/' });
  });

  it.each<[string, string, number | undefined, string]>([
    ['an empty type', '', undefined, 'its type must be text'],
    ['a type with a line break', 'page\nviewed', undefined, 'without control characters'],
    ['a type with a space at its end', 'clicked ', undefined, 'without spaces at its ends'],
    ['a version that no definition can have', 'clicked', 1001, 'version 1001 is more than 1000'],
    ['a version that is none', 'clicked', 0, 'version 0 is not a positive integer'],
  ])('are refused with %s', (_name, type, version, message) => {
    const error = thrownBy(() => visits.check(type, version, {}));
    expect(error.code).toBe('INVALID_EVENT');
    expect(error.message).toContain(message);
  });

  it('may come to be listed, or not to be taken any more, which the message then says', () => {
    const strict = defineAggregate({
      type: 'visits',
      stateVersion: 2,
      initial: 0,
      events: { clicked: { schema: z.strictObject({}), fold: (clicks) => clicks + 1 } },
    });
    expect(strict.fold(0, recorded({ type: 'clicked', data: { path: '/' } }))).toBe(1);
    const error = thrownBy(() => strict.fold(0, recorded({ type: 'scrolled', data: {} })));
    expect(error.code).toBe('MODEL_OUTDATED');
    expect(error.message).toContain(
      "event 'scrolled' version 1, and the node's model does not know it: start the node with the model that" +
        " wrote it, or let this one take the event, by name or as '*'",
    );
  });
});
