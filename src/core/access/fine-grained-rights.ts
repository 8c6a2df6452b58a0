/** The parts of `--append` that can be granted by themselves. The console shares these rules with the node. */
import { ALL, covers, type ListedRight, type Rights } from './account.js';

/**
 * The aggregate whose rights also cover values, links, segments and the list of customers, which belong to no
 * aggregate.
 */
export const CUSTOMER = 'customer';

/** The name in `append` for one event type. No aggregate has a colon in its name. */
export function eventRight(aggregateType: string, eventType: string): string {
  return `${aggregateType}:${eventType}`;
}

export function parseAppendRight(name: string): { aggregateType: string; eventType?: string } {
  const colon = name.indexOf(':');
  if (colon === -1) return { aggregateType: name };
  return { aggregateType: name.slice(0, colon), eventType: name.slice(colon + 1) };
}

/** Whether a name in a list of rights allows everything that another one does. */
export function includesName(right: ListedRight, wide: string, name: string): boolean {
  return (
    wide === ALL || wide === name || (right === 'append' && wide === parseAppendRight(name).aggregateType)
  );
}

export function allowsEvent({ append }: Rights, aggregateType: string, eventType: string): boolean {
  return covers(append, aggregateType) || append.includes(eventRight(aggregateType, eventType));
}

export function allowsSomeEvent({ append }: Rights, aggregateType: string): boolean {
  return covers(append, aggregateType) || append.some((name) => includesName('append', aggregateType, name));
}

export function allowsValue({ append, writeValues }: Rights, name: string): boolean {
  return covers(append, CUSTOMER) || covers(writeValues, name);
}

export function allowsChanging(rights: Rights, what: 'links' | 'segments'): boolean {
  return rights[what] || covers(rights.append, CUSTOMER);
}

/** Whether the rights name links, segments or values to write. */
function hasCustomerParts({ links, segments, writeValues }: Rights): boolean {
  return links || segments || writeValues.length > 0;
}

/** Returns a name in `held.append` that implies one of the `narrow` rights, as `cart` implies `cart:item-added`. */
export function widerAppendRight(held: Rights, narrow: Rights): string | undefined {
  const aggregateTypes = narrow.append
    .map(parseAppendRight)
    .flatMap(({ aggregateType, eventType }) => (eventType === undefined ? [] : [aggregateType]));
  if (hasCustomerParts(narrow)) aggregateTypes.push(CUSTOMER);
  return held.append.find((wide) => aggregateTypes.some((type) => includesName('append', wide, type)));
}
