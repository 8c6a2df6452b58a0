import { ApiError } from '../../api.js';
import { FieldError } from '../../field-error.js';

/** By the last name in the path of a built-in event's field. */
const ADVICE = new Map([
  ['email', 'type an email address, such as ana@example.com'],
  ['phone', 'type a phone number, such as +49 30 1234567'],
  ['country', 'type the two letters of the country, such as FR for France'],
  ['purpose', 'use up to 64 lower-case letters, digits and hyphens, such as email-marketing'],
]);

/**
 * For `catch`: rewords the node's refusal of a value, which is meant for programmers.
 * @param field the form's field that has the value. Default: it has the name of the event's field.
 */
export function throwAtField(field?: string): (thrown: unknown) => never {
  return (thrown) => {
    if (!(thrown instanceof ApiError)) throw thrown;
    if (thrown.taken) throw new Error(takenText(thrown.taken));
    throw thrown.invalid ? reworded(thrown.invalid, field) : thrown;
  };
}

/** It names no field, because only the model knows which fields a key comes from. */
function takenText({ index, key, holder }: NonNullable<ApiError['taken']>): string {
  const who = holder === undefined ? 'another customer' : `customer ${holder}`;
  return `nothing was saved, because ${who} already has ${key ?? 'one of these values'}, and “${index}” must be unique`;
}

function reworded({ path, reason }: NonNullable<ApiError['invalid']>, field?: string): FieldError {
  const name = path.split('.').at(-1)!;
  // A trait's path ends with its own name, and the form has one field for that and one for its value.
  if (path.startsWith('traits'))
    return reason.startsWith('must have a name')
      ? new FieldError('name', `a trait ${reason}`)
      : new FieldError(field ?? 'value', inPlainWords(reason));
  return new FieldError(field ?? name, ADVICE.get(name) ?? inPlainWords(reason));
}

/** The model's own reasons continue a sentence about the field. Those of its schema library begin with a capital. */
function inPlainWords(reason: string): string {
  const [, lengthMax] = /^Too big: .*<=(\d+) characters/.exec(reason) ?? [];
  if (lengthMax !== undefined) return `use at most ${lengthMax} characters`;
  if (/^Too small: .*>=1 characters/.test(reason)) return 'fill in this field';
  return /^[a-z]/.test(reason) ? `this ${reason}` : reason;
}
