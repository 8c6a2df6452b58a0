/** Mistakes in a model's folds, and their texts for the log and `ringfold status`. They hold no customer's data. */
import { printable } from '../lib/text/printable.js';

/** A fold that fails on stored events. */
export interface FailedFold {
  readonly aggregate: string;
  /** The event's type. Empty if the state is too large, or `upgradeState` fails. */
  readonly event: string;
}

/** A function of the model that was stopped because it did not return. */
export interface LoopingFunction {
  /** Like `the fold of aggregate 'cart'`. */
  readonly name: string;
  /** The event's type. Empty if the function gets no event. */
  readonly event: string;
}

export function loopingFunctionText({ name, event }: LoopingFunction): string {
  return (
    `${name} did not return${event === '' ? '' : ` for ${eventText(event)}`}, and was stopped. ` +
    'Each new input that makes it loop can stall the node for seconds, so correct it. For stored events, ' +
    '`ringfold rehearse` with your model files finds the customers'
  );
}

export function failedFoldText({ aggregate, event }: FailedFold): string {
  const cause =
    event === ''
      ? 'makes a state that is too large, or its upgradeState fails'
      : `fails on a stored ${eventText(event)}`;
  return (
    `the fold of aggregate '${aggregate}' ${cause}, so some states cannot be read. ` +
    'Run `ringfold rehearse` with your model files to find the streams. Then correct the fold, or replace the ' +
    'wrong value with `ringfold redact --with`'
  );
}

function eventText(type: string): string {
  return `event '${printable(type)}'`;
}
