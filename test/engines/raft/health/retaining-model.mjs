// Visits are retained for ten minutes. The short age of the glances makes the sweep for old events come round every 15 s.
import { createModel, customer, defineAggregate, z } from '../../../../dist/model.js';

const counting = (type, maxAgeMs) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: 0,
    retain: { maxAgeMs },
    events: { seen: { schema: z.strictObject({}), fold: (count) => count + 1 } },
  });

export default createModel([customer, counting('visits', 600_000), counting('glances', 60_000)]);
