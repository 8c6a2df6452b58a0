import { z } from 'zod';
import { defineReserved } from '../../core/model/define-aggregate.js';
import { HIDDEN_ID_PREFIX } from '../../core/reserved-names.js';
import type { WebhookLoss } from '../../core/webhook-losses.js';
import { WEBHOOK_LIMITS } from '../write-keys/webhook-limits.js';

export const LOSS_LIST_ID = `${HIDDEN_ID_PREFIX}webhook-losses`;
const OTHER_KEYS = '*';

const lossSchema = z.strictObject({
  id: z.string(),
  keyName: z.string(),
  cause: z.string(),
  count: z.int(),
  fromMs: z.int(),
  untilMs: z.int(),
  site: z.string().optional(),
});

/** The losses that nobody has dismissed. It names no customer, so a removal has nothing to erase here. */
export const lossList = defineReserved({
  type: 'webhook-losses',
  stateVersion: 1,
  initial: { losses: [] as readonly WebhookLoss[] },
  events: {
    lost: {
      schema: lossSchema,
      fold: ({ losses }, { data }) => ({ losses: withLoss(losses, data) }),
    },
    dismissed: {
      schema: z.strictObject({ id: z.string() }),
      fold: ({ losses }, { data }) => ({ losses: losses.filter(({ id }) => id !== data.id) }),
    },
  },
});

/** Adds a loss to the entry of its key and cause, which takes the new id. */
export function withLoss(losses: readonly WebhookLoss[], loss: WebhookLoss): readonly WebhookLoss[] {
  const at = losses.findIndex(({ keyName, cause }) => keyName === loss.keyName && cause === loss.cause);
  const earlier = losses[at];
  if (earlier !== undefined)
    return losses.with(at, {
      ...loss,
      count: earlier.count + loss.count,
      fromMs: Math.min(earlier.fromMs, loss.fromMs),
      untilMs: Math.max(earlier.untilMs, loss.untilMs),
    });
  const fits = losses.length < WEBHOOK_LIMITS.lossesMax || loss.keyName === OTHER_KEYS;
  return fits ? [...losses, loss] : withLoss(losses, { ...loss, keyName: OTHER_KEYS });
}
