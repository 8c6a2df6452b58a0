import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';

const request = z.strictObject({ id: z.string(), keyName: z.string(), atMs: z.int() });

/** The open deletion requests, oldest first. It names no customer, so a removal has nothing to erase here. */
export const deletionList = defineReserved({
  type: 'deletion-requests',
  stateVersion: 1,
  initial: { requests: [] as readonly z.output<typeof request>[] },
  events: {
    requested: {
      schema: request,
      fold: ({ requests }, { data }) => ({
        requests: requests.some(({ id }) => id === data.id) ? requests : [...requests, data],
      }),
    },
    closed: {
      schema: z.strictObject({ ids: z.array(z.string()) }),
      fold: ({ requests }, { data }) => ({ requests: requests.filter(({ id }) => !data.ids.includes(id)) }),
    },
  },
});
