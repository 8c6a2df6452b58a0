import { type Command, type Decider, type Event, IllegalStateError } from '@event-driven-io/emmett';

export type CartEvent = Event<'Added', { count: number }> | Event<'Confirmed', Record<string, never>>;

export const added = (count: number): CartEvent => ({ type: 'Added', data: { count } });
export const confirmed: CartEvent = { type: 'Confirmed', data: {} };

export const cartDecider: Decider<
  { items: number; isOpen: boolean },
  Command<'Add', { count: number }>,
  CartEvent
> = {
  initialState: () => ({ items: 0, isOpen: true }),
  // It changes its argument on purpose: Emmett allows that.
  evolve: (cart, event) => {
    if (event.type === 'Added') cart.items += event.data.count;
    else cart.isOpen = false;
    return cart;
  },
  decide: ({ data }, cart) => {
    if (!cart.isOpen) throw new IllegalStateError('the cart is confirmed');
    return added(data.count);
  },
};
