/** The names of the order events in Segment's e-commerce specification, as senders spell them. */

const ORDER_EVENT = /^order[ _-]?(completed|updated|refunded|cancell?ed)$/i;
/** The first version of the specification has the verb first. */
const VERB_FIRST = /^(completed|updated|refunded|cancell?ed)[ _-]?order$/i;

/** Returns the verb in lower case, or undefined for any other event. */
export function orderVerbOf(event: string): { verb: string; isFirst: boolean } | undefined {
  const verbFirst = VERB_FIRST.exec(event);
  const verb = (verbFirst ?? ORDER_EVENT.exec(event))?.[1]?.toLowerCase();
  return verb === undefined ? undefined : { verb, isFirst: verbFirst !== null };
}
