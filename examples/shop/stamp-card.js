import { defineAggregate, z } from 'ringfold/model';

export const stampCard = defineAggregate({
  type: 'stamp-card',
  stateVersion: 1,
  initial: { stamps: 0, freeTeas: 0 },
  events: {
    stamped: {
      schema: z.strictObject({ orderId: z.string().min(1) }),
      fold: ({ stamps, freeTeas }) => {
        if (stamps < 2) return { stamps: stamps + 1, freeTeas };
        return { stamps: 0, freeTeas: freeTeas + 1 };
      },
    },
  },
});
