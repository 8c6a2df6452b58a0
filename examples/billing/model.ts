import { defineAggregate, defineIndex, type FoldedEvent, isOutdated, z } from 'ringfold/model';

const plan = z.strictObject({ plan: z.string(), cents: z.int().nonnegative() });
const none = z.strictObject({});

const initial = {
  isActive: false,
  plan: '',
  cents: 0,
  // Events can arrive late, so each fact has its time, and an older event does not replace it.
  statusAtMs: null as number | null,
  planAtMs: null as number | null,
};
type Subscription = typeof initial;

const withStatus = (state: Subscription, event: FoldedEvent, isActive: boolean): Subscription =>
  isOutdated(event, state.statusAtMs) ? state : { ...state, isActive, statusAtMs: event.occurredAtMs };

const withPlan = (state: Subscription, event: FoldedEvent & { data: z.infer<typeof plan> }): Subscription =>
  isOutdated(event, state.planAtMs) ? state : { ...state, ...event.data, planAtMs: event.occurredAtMs };

export const subscription = defineAggregate({
  type: 'subscription',
  stateVersion: 2,
  initial,
  // Nothing here is personal. Without these masks, a masked account such as an analyst would see no data.
  mask: [],
  events: {
    started: {
      schema: plan,
      mask: [],
      allow: ({ isActive }) => !isActive || 'the subscription has started already',
      fold: (state, event) => withPlan(withStatus(state, event, true), event),
    },
    'plan-changed': {
      schema: plan,
      mask: [],
      // A change from before the cancellation may arrive after it.
      allow: ({ isActive, statusAtMs }, event) =>
        isActive || isOutdated(event, statusAtMs) || 'the subscription is not active',
      fold: withPlan,
    },
    cancelled: { schema: none, mask: [], fold: (state, event) => withStatus(state, event, false) },
  },
});

export const invoices = defineAggregate({
  type: 'invoices',
  stateVersion: 1,
  initial: { centsByMonth: {} as Record<string, number> },
  mask: [],
  reads: { subscription },
  events: {
    issued: {
      schema: z.strictObject({ month: z.string().regex(/^\d{4}-\d{2}$/), cents: z.int().nonnegative() }),
      mask: [],
      allow: ({ centsByMonth }, { data }, { subscription }) => {
        if (!subscription.isActive) return 'the subscription is not active';
        return !(data.month in centsByMonth) || `${data.month} has an invoice already`;
      },
      fold: ({ centsByMonth }, { data }) => ({ centsByMonth: { ...centsByMonth, [data.month]: data.cents } }),
    },
  },
});

/** Monthly recurring revenue by plan. */
export const mrr = defineIndex({
  name: 'mrr',
  version: 2,
  of: subscription,
  amounts: ({ isActive, plan, cents }) => (isActive ? [[plan, cents]] : []),
});

export const invoiced = defineIndex({
  name: 'invoiced',
  version: 1,
  of: invoices,
  amounts: ({ centsByMonth }) => Object.entries(centsByMonth),
});
