/**
 * The multiplexed stream, `CustomerStore.Exchange`. It carries the calls of the table that have an `exchangeField`, and
 * two of its own for clients that cache states: `watch` and `confirm`.
 */
import {
  type AnswerMessage,
  type CallMessage,
  decodeAnswers,
  decodeFrame,
  encodeAnswers,
  encodeFrame,
  type Frame,
  type OutgoingCall,
  type RefusedCall,
} from '../codec/exchange-frame.js';
import { errorFromWire, errorToWire } from '../codec/wire/error-detail.js';
import type { GetRequest, GetResult } from '../core/customer-store.js';
import { RingfoldError } from '../core/errors.js';
import type { Confirmation, ConfirmRequest, WatchedLookup } from '../core/state-watch.js';
import { type AnyCall, rowsOf } from './call.js';
import { CUSTOMER_STORE_SERVICE_NAME, DATA_CALLS } from './data-calls.js';

/** The calls of the table for which the .proto has a field in the stream. */
export type ExchangedName = keyof typeof DATA_CALLS & keyof CallMessage & keyof AnswerMessage;
type CodecOf<Name extends ExchangedName> = (typeof DATA_CALLS)[Name]['codec'];

type ExchangeRequests = { [Name in ExchangedName]: ReturnType<CodecOf<Name>['request']['decode']> } & {
  confirm: ConfirmRequest;
};

/** The result of each kind of call. */
export type ExchangeResults = { [Name in ExchangedName]: ReturnType<CodecOf<Name>['response']['decode']> } & {
  /** A `get` whose answer the client caches. */
  watch: WatchedLookup;
  confirm: Confirmation;
};

export type ExchangeKind = keyof ExchangeResults;

interface IncomingCall<Kind, Request> {
  readonly id: number;
  readonly deadlineMs: number;
  readonly passOn: boolean;
  readonly kind: Kind;
  readonly request: Request;
}

/** A call as a node receives it. */
export type ExchangeCall =
  | { [Kind in keyof ExchangeRequests]: IncomingCall<Kind, ExchangeRequests[Kind]> }[keyof ExchangeRequests]
  | (IncomingCall<'watch', GetRequest> & { readonly watch: number })
  | RefusedCall;

export type ExchangeAnswer = { readonly id: number } & (
  | { [Kind in ExchangeKind]: { readonly kind: Kind; readonly result: ExchangeResults[Kind] } }[ExchangeKind]
  /** A notification that these watches have ended. It is not the answer to any call. */
  | { readonly kind: 'ended'; readonly watches: readonly number[] }
  | { readonly kind: 'error'; readonly error: RingfoldError }
);

export type ExchangeFrame = Frame<ExchangeCall>;
export type EncodedCall = OutgoingCall<ExchangeKind>;
export type EncodedExchangeFrame = Frame<EncodedCall>;

/** The calls that the stream carries. Decoding tries their fields in this order, so frequent calls come first. */
const ROWS = rowsOf(DATA_CALLS)
  .filter(([, call]) => call.exchangeField !== undefined)
  .map(([name, call]) => ({ name: name as ExchangedName, call }));

export const EXCHANGED_CALLS = Object.fromEntries(ROWS.map(({ name, call }) => [name, call])) as Readonly<
  Record<ExchangedName, AnyCall>
>;

const FIELDS = {
  ...Object.fromEntries(ROWS.map(({ name, call }) => [name, call.exchangeField])),
  watch: DATA_CALLS.get.exchangeField,
  confirm: 8,
} as Record<ExchangeKind, number>;

/** The message of the INVALID_ARGUMENT for an unknown call. Clients recognize it, and every release has this text. */
export const UNKNOWN_CALL = 'the call is none that this node knows; upgrade the node';
/** The `reason` of a REQUEST_TOO_LARGE that applies only to this stream. A separate call does not have that limit. */
export const TOO_LARGE_FOR_EXCHANGE = 'too_large_for_exchange';

/** The gRPC definition of the multiplexed stream. It is like a `Method`, but streams in both directions. */
export const EXCHANGE = {
  path: `/${CUSTOMER_STORE_SERVICE_NAME}/Exchange`,
  requestStream: true,
  responseStream: true,
  requestSerialize: (frame: EncodedExchangeFrame) => encodeFrame(frame, FIELDS),
  requestDeserialize: (bytes: Uint8Array) => decodeFrame(bytes, callFromWire),
  responseSerialize: (answers: readonly ExchangeAnswer[]) => encodeAnswers(answers.map(answerToWire)),
  responseDeserialize: (bytes: Uint8Array): readonly ExchangeAnswer[] =>
    decodeAnswers(bytes).map(answerFromWire),
} as const;

// These functions run for every call, so they avoid spreads and computed keys, which are slow.

function callFromWire(message: CallMessage): ExchangeCall {
  const { id, deadlineMs, passOn, watch } = message;
  for (const { name, call } of ROWS) {
    const field = message[name];
    if (field == null) continue;
    const request = call.codec.request.fromWire(field as never);
    if (name === 'get' && watch !== 0)
      return { id, deadlineMs, passOn, kind: 'watch', request: request as GetRequest, watch };
    return { id, deadlineMs, passOn, kind: name, request } as ExchangeCall;
  }
  if (message.confirm != null) return { id, deadlineMs, passOn, kind: 'confirm', request: message.confirm };
  throw new RingfoldError('INVALID_ARGUMENT', UNKNOWN_CALL);
}

function answerToWire(answer: ExchangeAnswer): object {
  const { id } = answer;
  switch (answer.kind) {
    case 'get':
      return { id, get: DATA_CALLS.get.codec.response.toWire(answer.result) };
    case 'watch': {
      const { found, epoch } = answer.result;
      return { id, get: DATA_CALLS.get.codec.response.toWire(found), epoch: epoch || undefined };
    }
    case 'confirm':
      return { id, confirm: answer.result };
    case 'ended':
      return { id, ended: { watches: answer.watches } };
    case 'error':
      return { id, error: errorToWire(answer.error) };
    default: {
      const message: Record<string, unknown> = { id };
      message[answer.kind] = EXCHANGED_CALLS[answer.kind].codec.response.toWire(answer.result);
      return message;
    }
  }
}

/** Decodes one answer. An unreadable answer, for example from a newer node, fails only its own call. */
function answerFromWire(message: AnswerMessage): ExchangeAnswer {
  const { id, epoch } = message;
  try {
    for (const { name, call } of ROWS) {
      const field = message[name];
      if (field == null) continue;
      const result = call.codec.response.fromWire(field as never);
      if (name === 'get' && epoch !== 0)
        return { id, kind: 'watch', result: { found: result as GetResult, epoch } };
      return { id, kind: name, result } as ExchangeAnswer;
    }
    if (message.confirm != null) return { id, kind: 'confirm', result: message.confirm };
    if (message.ended != null) return { id, kind: 'ended', watches: message.ended.watches };
    if (message.error != null) return { id, kind: 'error', error: errorFromWire(message.error) };
    throw new RingfoldError(
      'INTERNAL',
      'the node gave an answer of a kind that this client does not know; upgrade the client',
    );
  } catch (thrown) {
    return { id, kind: 'error', error: RingfoldError.from(thrown) };
  }
}
