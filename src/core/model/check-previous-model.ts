import { RingfoldError } from '../errors.js';
import { changeText } from './change-text.js';
import type { Model } from './model.js';
import { isBackward, modelChanges } from './model-changes.js';
import { outlineOf } from './model-outline.js';

const NAMED_MAX = 5;

/** @throws INVALID_MODEL if the previous model is newer or unrelated: the node would store what it cannot read */
export function checkPreviousModel(model: Model, previous: Model): void {
  const causes = modelChanges(outlineOf(previous), outlineOf(model)).filter(isBackward).map(changeText);
  if (causes.length === 0) return;
  const more = causes.length > NAMED_MAX ? `; and ${causes.length - NAMED_MAX} more` : '';
  throw new RingfoldError(
    'INVALID_MODEL',
    `--model is not a later version of --previous-model: ${causes.slice(0, NAMED_MAX).join('; ')}${more}. ` +
      'Give --previous-model the files that the nodes ran so far, and --model all files of the new model',
  );
}
