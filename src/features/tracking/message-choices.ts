/** Bounds the destinations and consent categories of messages, because each event stores a copy of them. */
import {
  type DestinationChoices,
  NO_CHOICES,
  NO_DESTINATION,
  readChoices,
} from '../../core/shop/destination-choices.js';
import { utf8SizeBytes } from '../../lib/binary/bytes.js';
import { TRACKING_LIMITS } from '../write-keys/tracking-limits.js';

type Fields = Readonly<Record<string, unknown>>;

export interface SentChoices {
  readonly choices: DestinationChoices;
  /** Each names a field, and says what has become of it. */
  readonly faults: readonly string[];
}

/** @param sent a message before its repair, which may leave out the context */
export function choicesOfMessage(sent: Fields): SentChoices {
  return choicesWithin(sent, TRACKING_LIMITS.choicesBytesMax);
}

/** The limit shrinks as the batch grows, because a small request could otherwise write very much. */
export function choicesOfBatch(body: Fields, messageCount: number): SentChoices {
  const { choicesBytesMax, sharedChoicesBytesMax } = TRACKING_LIMITS;
  return choicesWithin(body, Math.min(choicesBytesMax, Math.floor(sharedChoicesBytesMax / messageCount)));
}

function choicesWithin(sent: Fields, bytesMax: number): SentChoices {
  const faults: string[] = [];
  const choices = readChoices(sent, faults);
  if (choices === NO_CHOICES || utf8SizeBytes(JSON.stringify(choices)) <= bytesMax)
    return { choices, faults };
  const fault = `integrations and consent categories have over ${bytesMax} bytes, and allow no destination`;
  return { choices: NO_DESTINATION, faults: [fault] };
}
