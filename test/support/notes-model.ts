import { defineAggregate, defineIndex, defineProjection, z } from '../../src/core/model/index.js';

/** Random letters, so that no compression hides them. */
export const SECRET = 'qzjxkvwpfhgmbdty';

const schema = z.strictObject({ text: z.string(), cents: z.int().default(0) });

/** A model that copies the text of an event into a state, a stored state and both kinds of index. */
export const notes = defineAggregate({
  type: 'notes',
  stateVersion: 1,
  snapshotEvery: 2,
  initial: { texts: [] as string[] },
  events: { noted: { schema, fold: ({ texts }, { data }) => ({ texts: [...texts, data.text] }) } },
});

export const NOTES_VIEWS = [
  defineIndex({ name: 'first-note', version: 1, of: notes, keys: ({ texts }) => [texts[0]] }),
  defineIndex({ name: 'any-note', version: 1, of: notes, eventKeys: ({ data }) => [data.text] }),
  defineProjection({
    name: 'cents',
    version: 1,
    from: { aggregate: notes },
    initial: 0,
    key: () => 'all',
    add: (total, { data }) => total + data.cents,
    merge: (a, b) => a + b,
  }),
];
