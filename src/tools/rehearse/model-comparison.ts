import type { CallOptions, Client } from '../../client/types.js';
import { refusalOf } from '../../core/cluster/model-refusal.js';
import { conflictsOf } from '../../core/cluster/recorded-model.js';
import { outlineWithSchemas } from '../../core/describe-model.js';
import { RingfoldError } from '../../core/errors.js';
import { declarationOf } from '../../core/model/declare-model.js';
import type { Model } from '../../core/model/model.js';
import { isBackward, type ModelChange, modelChanges, needsTwoSteps } from '../../core/model/model-changes.js';
import type { ModelOutline, RunningModel } from '../../core/model/model-outline.js';
import { viewsOf } from '../../core/model/rollout.js';
import { builtInModel } from '../../core/shop/built-in-model.js';

/** Something that the rehearsal could not check. */
export interface Unchecked {
  readonly what: string;
  readonly reason: string;
}

export type Deployment = 'one-step' | 'two-steps' | 'second-step' | 'incompatible' | 'unknown';

/** The result of comparing the new model with the one that the node runs. */
export interface ModelComparison {
  readonly next: ModelOutline;
  /** Undefined if the account may not read the node's model. */
  readonly running?: RunningModel;
  readonly changes: readonly ModelChange[];
  readonly deployment: Deployment;
  readonly unchecked: readonly Unchecked[];
  /** Why a node would not start with the new model. */
  readonly refusal?: string | undefined;
  /** The views that read states, and keep their text and version. A function that a fold calls may have changed. */
  readonly ifStatesDiffer?: readonly ModelChange[];
}

const NEEDS_OUTLINE =
  'masks, indexes, projections, versions, the fields that segments use, and whether two steps are needed';

export async function compareWithNode(
  client: Client,
  callOptions: CallOptions,
  model: Model,
): Promise<ModelComparison> {
  try {
    const { outline } = await client.readableModel({ ...callOptions, withOutline: true });
    return compareModels(outline!, model);
  } catch (thrown) {
    const { code, message: reason } = RingfoldError.from(thrown);
    if (code !== 'PERMISSION_DENIED') throw thrown;
    const unchecked = [
      { what: NEEDS_OUTLINE, reason },
      { what: 'segments and fields of states that are hidden from the account', reason },
    ];
    return { next: outlineWithSchemas(model, builtInModel), changes: [], deployment: 'unknown', unchecked };
  }
}

/**
 * Compares the new model with the running one. During a rollout, the store and the running programs still follow the
 * previous model, so that is compared.
 */
export function compareModels(running: RunningModel, model: Model): ModelComparison {
  const comparison = compareOutlines(running, model);
  const { recorded } = running;
  if (recorded === undefined) return comparison;
  // An outline tells views apart by their text. The record ignores its layout, and knows which views read states.
  const declaration = declarationOf(model);
  const changedIds = conflictsOf(recorded, declaration).changed.map(({ definition }) => definition.id);
  const changes = [
    ...comparison.changes.filter(({ kind }) => kind !== 'view-changed'),
    ...viewChanges(model, changedIds),
  ];
  const keptIds = declaration.definitions
    .filter(({ id, parts }) => 'stateVersion' in parts && recorded.definitions.some((one) => one.id === id))
    .flatMap(({ id }) => (changedIds.includes(id) ? [] : id));
  const refusal = refusalOf(recorded, declaration)?.message;
  return { ...comparison, changes, refusal, ifStatesDiffer: viewChanges(model, keptIds) };
}

function viewChanges(model: Model, ids: readonly string[]): ModelChange[] {
  return viewsOf(model)
    .filter(({ kind, name, version }) => ids.includes(`${kind}/${name}/${version}`))
    .map(({ kind: view, name, version, aggregateType: aggregate }) => ({
      aggregate,
      kind: 'view-changed',
      view,
      name,
      version,
    }));
}

function compareOutlines(running: RunningModel, model: Model): ModelComparison {
  const { current, previous } = running;
  const next = outlineWithSchemas(model, builtInModel);
  const sinceCurrent = modelChanges(current, next);
  const common = { next, running, unchecked: [] };
  if (previous === undefined)
    return { ...common, changes: sinceCurrent, deployment: deploymentOf(sinceCurrent) };
  const losses = sinceCurrent.filter(({ kind }) =>
    ['masks-removed', 'view-removed', 'rule-removed'].includes(kind),
  );
  const all = [...modelChanges(previous, next), ...losses];
  const changes = [...new Map(all.map((change) => [JSON.stringify(change), change])).values()];
  // Ignore differences in stages: in the first step of a rollout, a node knows only those of the previous model.
  const isSameModel = sinceCurrent.every(({ kind }) => kind.startsWith('stage-'));
  return { ...common, changes, deployment: isSameModel ? 'second-step' : deploymentOf(changes) };
}

function deploymentOf(changes: readonly ModelChange[]): Deployment {
  if (changes.some(isBackward)) return 'incompatible';
  return changes.some(needsTwoSteps) ? 'two-steps' : 'one-step';
}
