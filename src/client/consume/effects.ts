import { checkCustomerId, checkValueName } from '../../core/check-names.js';
import { type DeliveryDone, NO_EFFECTS, type TimerRequest } from '../../core/consumers.js';
import { LIMITS } from '../../core/limits.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { similarName } from '../../lib/text/similar-name.js';
import type { TimeInput } from '../call-types.js';
import { appendRequest } from '../calls/append-request.js';
import { jsonBytes } from '../calls/json-bytes.js';
import { valueChange } from '../calls/write-request.js';
import { checkArray, checkFieldNames, checkText, invalid, shown, timeMs } from '../check-arguments.js';
import type { Effects, NewTimer } from '../consume-types.js';

const EFFECTS = ['state', 'append', 'values', 'later', 'cancel'];

/**
 * Converts a handler's result for the node. A result that is not meant as effects is ignored.
 * @param onDoubt called with the fields of an ignored result that might be effects under wrong names
 * @throws INVALID_ARGUMENT
 */
export function outcomeOf(result: unknown, onDoubt: (fields: readonly string[]) => void): DeliveryDone {
  if (typeof result !== 'object' || result === null || ArrayBuffer.isView(result)) return NO_EFFECTS;
  if (isMeantAsEffects(result)) return checkedEffects(result);
  const doubtful = (Array.isArray(result) ? result : [result]).find(isPlainObject);
  const fields = Object.keys(doubtful ?? {});
  if (fields.length > 0) onDoubt(fields);
  return NO_EFFECTS;
}

/** Throws if a handler has returned an unsuccessful response of `fetch`, which does not throw for a status itself. */
export function checkResponse(result: unknown): void {
  // Libraries have their own classes of responses, so `instanceof` would miss some.
  const { ok, status } = Object(result);
  if (ok !== false || typeof status !== 'number') return;
  throw new Error(`the handler has returned a response with status ${status}`);
}

function isMeantAsEffects(result: object): boolean {
  const names = Object.keys(result);
  const isEffect = (name: string) => EFFECTS.includes(name);
  if (!isPlainObject(result)) return names.length > 0 && names.every(isEffect);
  // Detect misspelt effects, but not another system's response. A response often has a `status` or a `value`, so every
  // field must both resemble an effect's name and hold an object.
  const isMisspelt = (name: string) =>
    similarName(name, EFFECTS) !== undefined && typeof result[name] === 'object';
  return names.some(isEffect) || names.every(isMisspelt);
}

function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || prototype === Object.prototype;
}

function checkedEffects(effects: Effects): DeliveryDone {
  checkFieldNames(effects, EFFECTS, 'what a handler returns');
  const { state, append = [], values = [], later = [], cancel = [] } = effects;
  for (const [name, list] of Object.entries({ append, values, later, cancel })) checkArray(list, name);
  return {
    kind: 'done',
    state: state === undefined ? undefined : state === null ? NO_BYTES : jsonBytes(state, 'state'),
    writes: [
      ...Array.from(append, (item, at) => {
        checkFieldNames(item, ['customerId', 'aggregate', 'events'], `append[${at}]`);
        const { customerId, ...stream } = appendRequest(item);
        const streams = [item.aggregate ? stream : { ...stream, isUnnamed: true }];
        return { customerId, appendId: NO_BYTES, streams, values: [] };
      }),
      ...Array.from(values, ({ customerId, ...change }, at) => {
        checkText(customerId, `values[${at}].customerId`);
        checkCustomerId(customerId);
        return {
          customerId,
          appendId: NO_BYTES,
          streams: [],
          values: [valueChange(change, `values[${at}]`)],
        };
      }),
    ],
    later: Array.from(later, (timer, at) => timerRequest(timer, `later[${at}]`)),
    cancelled: Array.from(cancel, (name, at) => {
      checkText(name, `cancel[${at}]`);
      return name;
    }),
  };
}

function timerRequest(timer: NewTimer, place: string): TimerRequest {
  checkFieldNames(timer, ['name', 'afterMs', 'at', 'data'], place);
  const { name, afterMs, at } = timer;
  checkText(name, `${place}.name`);
  checkValueName(name);
  const data = timer.data === undefined ? NO_BYTES : jsonBytes(timer.data, `${place}.data`);
  if ((at === undefined) === (afterMs === undefined))
    throw invalid(`the timer ${shown(name)} needs exactly one of at and afterMs`);
  if (at !== undefined)
    return { name, afterMs: 0, atMs: dateMs(at, `${place}.at of the timer ${shown(name)}`), data };
  if (!(Number.isFinite(afterMs) && afterMs <= LIMITS.valueTtlMsMax))
    throw invalid(`${place}.afterMs must be a number up to ${LIMITS.valueTtlMsMax}, not ${shown(afterMs)}`);
  // For a late event, `dueAt - Date.now()` is negative. That timer is due now.
  return { name, afterMs: Math.max(0, Math.round(afterMs)), data };
}

function dateMs(at: TimeInput | number, what: string): number {
  if (typeof at !== 'number') return timeMs(at, what);
  const atMs = new Date(at).getTime();
  if (Number.isNaN(atMs)) throw invalid(`${what} must be a time in milliseconds since 1970, not ${at}`);
  return atMs;
}
