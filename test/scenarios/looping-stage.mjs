// The event says how the stage behaves after it has waited.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { defineAggregate, enrich, z } from 'ringfold/model';

async function loopLater() {
  await nextTurn();
  for (;;);
}

const BEHAVIOURS = {
  returns: () => nextTurn(),
  loops: () => loopLater().catch(() => undefined),
  chains: () => nextTurn().then(() => /^(a+)+$/.test(`${'a'.repeat(64)}b`)),
  async spins() {
    for (;;) await null;
  },
};

export const note = defineAggregate({
  type: 'note',
  stateVersion: 1,
  initial: {},
  events: {
    noted: { schema: z.object({ how: z.string(), seen: z.boolean() }), fold: (_, { data }) => data },
  },
});

export const intake = [
  enrich({
    name: 'wait',
    of: note,
    timeoutMs: 60_000,
    async add({ data }) {
      await nextTurn();
      await BEHAVIOURS[data.how]();
      return { data: { seen: true } };
    },
  }),
];
