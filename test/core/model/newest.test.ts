import { describe, expect, it } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';

const same = (state: null) => state;
const ticket = defineAggregate({
  type: 'ticket',
  stateVersion: 1,
  initial: null,
  events: {
    opened: {
      version: 3,
      // Neither schema nor transform may touch what is stored.
      schema: z.strictObject({ subject: z.string().max(5), urgent: z.boolean().transform(() => true) }),
      upcast: {
        1: (data: { title: string }) => ({ subject: data.title }),
        2: (data: { subject: string }) => ({ subject: data.subject.trim(), urgent: false }),
      },
      fold: same,
    },
    rated: {
      version: 2,
      schema: z.strictObject({ stars: z.int() }),
      upcast: {
        1: (data: { stars: string; rating?: number }) => {
          data.rating = Number(data.stars.replace(' stars', ''));
          return { stars: data.rating };
        },
      },
      fold: same,
    },
  },
});

describe('a stored event in its newest shape', () => {
  it.each<[number, unknown]>([
    [1, { title: ' The lamp is broken ' }],
    [2, { subject: ' The lamp is broken ' }],
  ])('has gone through every upcaster from version %d on, and through no schema', (version, data) => {
    expect(ticket.isNewest('opened', version)).toBe(false);
    expect(ticket.newest('opened', version, data)).toEqual({
      version: 3,
      data: { subject: 'The lamp is broken', urgent: false },
    });
  });

  it.each<[string, string, number]>([
    ['the current version', 'opened', 3],
    ['a version that is not known yet', 'opened', 4],
    ['a type that is not known', 'escalated', 1],
    ['a type that objects have anyway', 'constructor', 1],
  ])('is as it was stored when it has %s', (_name, type, version) => {
    const data = { any: [1] };
    expect(ticket.isNewest(type, version)).toBe(true);
    expect(ticket.newest(type, version, data)).toEqual({ version, data });
  });

  it.each<[string, unknown]>([
    ['throws', { stars: 4 }],
    ['gives what JSON cannot hold', { stars: 'four stars' }],
  ])('is as it was stored when an upcaster %s', (_name, data) => {
    const stored = structuredClone(data);
    expect(ticket.newest('rated', 1, data)).toEqual({ version: 1, data: stored });
    expect(data).toEqual(stored);
  });
});
