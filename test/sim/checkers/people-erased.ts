import {
  isAnswered,
  type PeopleHistory,
  placeText,
  precedes,
  type Removal,
  type ShownEvent,
  type Span,
  type TrackedMessage,
} from '../people-history.js';
import type { RemovalReach } from './removal-reach.js';
import { Violation } from './violation.js';

/** A text that is gone from the end of an acknowledged call on. */
interface Erased {
  readonly text: string;
  readonly message: TrackedMessage;
  readonly by: Span;
}

/**
 * After an acknowledged removal or redaction, no read shows the data. A removed person comes back only by a newer order
 * or `identify`, and then without its old messages. Nothing is redacted that nobody asked for.
 */
export function checkPeopleErased(history: PeopleHistory, reach: RemovalReach): void {
  for (const { text, by } of erasures(history, reach)) {
    const shown = eventsAfter(history, by).find(
      ({ messageId, secret }) => messageId === text || secret === text,
    );
    if (shown !== undefined) violated(`${text} was erased, and is shown at ${placeText(shown)}`);
    if (history.personReads.some((read) => precedes(by, read) && read.state.includes(`"${text}"`)))
      violated(`${text} was erased, and is shown in the state of a person`);
  }
  for (const removal of history.removals.filter(isAnswered)) {
    checkStaysAway(history, removal, reach);
    if (removal.kind === 'person') checkMentions(history, removal, reach);
  }
  checkReceipts(history, reach);
  checkNothingElse(history);
}

/** Returns the ids and secrets of messages that must leave all disks. */
export function erasedTexts(history: PeopleHistory, reach: RemovalReach): ReadonlySet<string> {
  return new Set(erasures(history, reach).map(({ text }) => text));
}

function erasures(history: PeopleHistory, reach: RemovalReach): Erased[] {
  const erased: Erased[] = [];
  for (const removal of history.removals.filter(isAnswered)) {
    const taken = eventsBefore(history, removal).filter(({ customerId }) =>
      removal.removedIds.includes(customerId),
    );
    const takenIds = new Set(taken.map(({ messageId }) => messageId));
    for (const message of history.messages.values()) {
      const { id, secret, userId, attempts } = message;
      // After an earlier removal, an acknowledged message may have been suppressed, and its retry may then be stored.
      const isOfUser = userId !== undefined && removal.removedIds.includes(userId);
      const isTaken = takenIds.has(id) || (isOfUser && attempts.every((one) => precedes(one, removal)));
      const isTooOld = isOfUser && removal.kind === 'person' && !reach.mayLookNewer(message, removal);
      if (!(isTaken || isTooOld) || reach.mayBeStoredAgain(message)) continue;
      for (const text of secret === undefined ? [id] : [id, secret])
        erased.push({ text, message, by: removal });
    }
  }
  for (const redaction of history.redactions.filter(isAnswered)) {
    const message = history.messages.get(redaction.messageId)!;
    if (!reach.mayBeStoredAgain(message)) erased.push({ text: message.secret!, message, by: redaction });
  }
  return erased;
}

/** A customer that nothing may have begun anew has no event of any aggregate, and no link. */
function checkStaysAway(history: PeopleHistory, removal: Removal, reach: RemovalReach): void {
  const gone = removal.removedIds.filter((customerId) => !reach.mayReturn(customerId, removal));
  const shown = eventsAfter(history, removal).find(({ customerId }) => gone.includes(customerId));
  if (shown !== undefined) violated(`a removed customer is back, with ${shown.type} at ${placeText(shown)}`);
  for (const { links } of history.personReads.filter((read) => precedes(removal, read))) {
    const linked = links.flat().find((customerId) => gone.includes(customerId));
    if (linked !== undefined) violated(`${linked} was removed, and has a link`);
  }
}

/** The former links of other customers no longer name the person. */
function checkMentions(history: PeopleHistory, removal: Removal, reach: RemovalReach): void {
  const gone = removal.removedIds.filter((customerId) => !reach.mayReturn(customerId, removal));
  const isMention = ({ data }: ShownEvent) => gone.some((customerId) => data.customerId === customerId);
  const places = new Set(eventsBefore(history, removal).filter(isMention).map(placeText));
  const left = eventsAfter(history, removal).find(
    (event) => isMention(event) && places.has(placeText(event)),
  );
  if (left !== undefined)
    violated(`${left.data.customerId} was removed, and ${placeText(left)} still names it`);
}

/** With a complete receipt the data has left the disks already, unless a retry may have brought it into a log again. */
function checkReceipts(history: PeopleHistory, reach: RemovalReach): void {
  const all = erasures(history, reach);
  for (const receipt of history.receipts) {
    for (const { text, message, by } of all.filter((erased) => erased.by === receipt.erasure)) {
      if (!message.attempts.every((attempt) => precedes(attempt, by) || precedes(receipt, attempt))) continue;
      for (const [nodeId, texts] of receipt.textsByNode)
        if (texts.has(text)) violated(`${nodeId} has confirmed an erasure, and has ${text} on its disk`);
    }
  }
}

function checkNothingElse({ eventReads, messages, redactions }: PeopleHistory): void {
  for (const { events, completedAt } of eventReads) {
    const asked = new Set(redactions.filter(({ invokedAt }) => invokedAt < completedAt).map(placeText));
    for (const event of events) {
      const isIntact = event.secret === undefined || event.secret === messages.get(event.messageId!)?.secret;
      if (!isIntact && !asked.has(placeText(event)))
        violated(`${placeText(event)} has ${event.secret}, and nobody redacted it`);
    }
  }
}

function eventsBefore({ eventReads }: PeopleHistory, call: Span): ShownEvent[] {
  return eventReads.filter((read) => precedes(read, call)).flatMap(({ events }) => events);
}

function eventsAfter({ eventReads }: PeopleHistory, call: Span): ShownEvent[] {
  return eventReads.filter((read) => precedes(call, read)).flatMap(({ events }) => events);
}

function violated(message: string): never {
  throw new Violation('people-erased', message);
}
