/** Says why a model is refused, and what to type. */
import { RingfoldError } from '../errors.js';
import {
  conflictsOf,
  type ModelConflicts,
  type ModelDeclaration,
  type RecordedModel,
} from './recorded-model.js';

const NAMED_MAX = 5;

const GUARD_TEXTS: Readonly<Record<string, string>> = {
  rules: 'the rules of aggregate',
  masks: 'the masks of aggregate',
  stage: 'stage',
  unique: 'unique index',
};

/** Returns INVALID_MODEL if a node with this model must not serve. */
export function refusalOf(recorded: RecordedModel, declared: ModelDeclaration): RingfoldError | undefined {
  const text = modelRefusalText(conflictsOf(recorded, declared), recorded, 'the cluster');
  return text === undefined ? undefined : new RingfoldError('INVALID_MODEL', text);
}

/**
 * Returns undefined if nothing conflicts.
 * @param source what has the recorded model, such as `the cluster`
 */
export function modelRefusalText(
  { missingGuards, changed }: ModelConflicts,
  recorded: RecordedModel,
  source: string,
): string | undefined {
  const sentences = changed.slice(0, NAMED_MAX).map((change) => changeText(change, recorded));
  if (changed.length > 0) {
    const flags = flagsFor(changed.map(({ definition }) => definition.id));
    sentences.push(
      `To undo a change, start with the earlier --model. To keep the stored results, add ${flags} once`,
    );
  }
  if (missingGuards.length > 0) {
    const guards = missingGuards
      .map((id) => id.split('/'))
      .map(([kind, name]) => `${GUARD_TEXTS[kind!]} '${name}'`);
    sentences.unshift(
      `the node's model lacks what ${source} has enforced: ${listed(guards)}`,
      `Start the node with all --model files. To do without, add ${flagsFor(missingGuards)} once`,
    );
  }
  return sentences.length === 0 ? undefined : sentences.join('. ');
}

function changeText(
  { definition, parts }: ModelConflicts['changed'][number],
  recorded: RecordedModel,
): string {
  const [kind, name, version] = definition.id.split('/');
  const versions = recorded.definitions
    .filter(({ id }) => id.startsWith(`${kind}/${name}/`))
    .map(({ id }) => Number(id.split('/')[2]));
  const next = Math.max(Number(version), ...versions) + 1;
  const what = `${kind} '${name}' has changed (${listed(parts)})`;
  if (kind !== 'aggregate')
    return `${what}, but still has version ${version}, so it would mix old and new results. Set its version to ${next}`;
  return (
    `${what}, but still has stateVersion ${version}, and its truncated streams cannot be folded again. ` +
    'Raise its stateVersion, and add upgradeState'
  );
}

function flagsFor(ids: readonly string[]): string {
  return [...new Set(ids.map((id) => `--accept-change ${id.split('/')[1]}`))].join(' ');
}

function listed(items: readonly string[]): string {
  const named = items.slice(0, NAMED_MAX).join(', ');
  return items.length > NAMED_MAX ? `${named} and ${items.length - NAMED_MAX} more` : named;
}
