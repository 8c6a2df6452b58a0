// The event says how its fold behaves. The index makes a leader fold each stream without a lookup.
import { defineAggregate, defineIndex, z } from 'ringfold/model';

const BEHAVIOURS = {
  returns() {},
  loops() {
    for (;;);
  },
  backtracks() {
    /^(a+)+$/.test(`${'a'.repeat(64)}b`);
  },
  fills() {
    for (const list = []; ;) list.push({ at: list.length });
  },
  // It counts CPU time, so that neither a busy machine nor a frozen one shortens it.
  slow() {
    console.error('the slow fold has begun');
    const before = process.cpuUsage();
    while (process.cpuUsage(before).user < 1_300_000) for (let at = 0; at < 1e5; at++);
  },
  lingers() {
    const before = process.cpuUsage();
    while (process.cpuUsage(before).user < 400_000) for (let at = 0; at < 1e5; at++);
  },
  listens() {
    process.once('SIGINT', () => console.error('the library has seen SIGINT'));
  },
};

export const task = defineAggregate({
  type: 'task',
  stateVersion: 1,
  initial: { count: 0 },
  events: {
    run: {
      schema: z.strictObject({ how: z.enum(Object.keys(BEHAVIOURS)) }),
      fold: ({ count }, { data }) => {
        BEHAVIOURS[data.how]();
        return { count: count + 1 };
      },
    },
  },
});

export const byCount = defineIndex({ name: 'count', version: 1, of: task, keys: ({ count }) => [count] });
